# SPDX-License-Identifier: GPL-3.0-or-later
"""A person at a real terminal: types into `evote`, reads what is there, and keeps a transcript."""

from __future__ import annotations

import os
import re
import signal
import sys
from pathlib import Path

import pexpect

_SECONDS = 60
_CONTROL = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")


class Terminal:
    """One command in a terminal of its own.

    Args:
        folder: Where it is run.
        arguments: Of `evote`.
        term: The kind of terminal.
        environment: What is different from this process's environment.
        program: What Python runs.
    """

    def __init__(
        self,
        folder: Path,
        *arguments: object,
        term: str = "dumb",
        environment: dict[str, str] | None = None,
        program: tuple[str, ...] = ("-m", "evote"),
    ) -> None:
        self._parts: list[str] = []
        self._child: pexpect.spawn[str] = pexpect.spawn(
            sys.executable,
            [*program, *map(str, arguments)],
            cwd=str(folder),
            env={**os.environ, "TERM": term, "TZ": "Europe/Paris", "COLUMNS": "80", **(environment or {})},  # type: ignore[arg-type]
            encoding="utf-8",
            timeout=_SECONDS,
            dimensions=(50, 80),
        )
        self._child.delaybeforesend = 0.0
        self.echoes = True
        """After the end: whether the terminal shows what is typed."""

    @property
    def text(self) -> str:
        """What was shown up to now, without control sequences and with plain line ends."""
        return _CONTROL.sub("", "".join(self._parts)).replace("\r\n", "\n").replace("\r", "")

    def see(self, *texts: str) -> str:
        """Wait until one of several texts is shown, however it is broken into lines; return which."""
        found = self._child.expect([re.escape(text).replace(r"\ ", r"\s+") for text in texts])
        self._parts.append(self._child.before + self._child.after)
        return texts[found]

    def type(self, line: str = "") -> None:
        """Type a line."""
        self._child.sendline(line)

    def answer(self, question: str, line: str = "") -> None:
        """Wait for a question and answer it."""
        self.see(question)
        self.type(line)

    def answer_hidden(self, question: str, secret: str) -> None:
        """Wait for a question whose answer is not shown."""
        self.see(question)
        self._child.waitnoecho()
        self.type(secret)

    def press_control_c(self) -> None:
        """Press Ctrl-C."""
        self._child.sendintr()

    def quit(self) -> None:
        r"""Press Ctrl-\\."""
        self._child.sendcontrol("\\")

    def end_input(self) -> None:
        """Press Ctrl-D."""
        self._child.sendeof()

    def kill(self) -> None:
        """Kill the process with all that belongs to it, as a power cut does."""
        os.killpg(os.getpgid(self._child.pid), signal.SIGKILL)
        self._child.wait()

    def hang_up(self) -> None:
        """Close the terminal."""
        self._child.close(force=False)

    def end(self) -> int:
        """Wait for the end of the command; return its exit status, or the negative number of the signal that ended it."""
        self._child.expect(pexpect.EOF)
        self._parts.append(self._child.before)
        self.echoes = self._child.getecho()
        self._child.close()
        return -self._child.signalstatus if self._child.signalstatus else self._child.exitstatus or 0
