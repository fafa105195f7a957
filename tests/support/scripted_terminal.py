# SPDX-License-Identifier: GPL-3.0-or-later
"""A terminal without a process: `evote` runs in a thread, which takes turns with the test.

The command runs until it waits for a key or ends, and the test runs only then, so nothing depends on timing. Prompts,
menus, line editing and terminal modes are the product's own; only the source of the keys is replaced.
"""

from __future__ import annotations

import gettext
import io
import os
import re
import signal
import sys
import termios
import threading
from contextlib import ExitStack
from pathlib import Path

from evote.cli import main
from evote.cli.terminal import i18n, raw_keyboard_input
from support.terminal import SURROUNDINGS, BaseTerminal
from support.waiting import DEADLINE

_LOCAL_MODES = 3


class Killed(BaseException):
    """Stands for SIGKILL: no command catches it. Unlike the signal, it lets `finally` blocks run."""


class _Stream(io.StringIO):
    encoding = "utf-8"

    def isatty(self) -> bool:
        return True


class _ProcessState:
    """The global state that a command would have to itself in a process."""

    def __init__(
        self, folder: Path, environment: dict[str, str], attributes: dict[tuple[object, str], object]
    ) -> None:
        self._folder, self._domain = folder, gettext.textdomain()
        self._environment: dict[str, str | None] = {"LANGUAGE": os.environ.get("LANGUAGE"), **environment}
        self._attributes = attributes

    def swap(self) -> None:
        """Exchange it with that of this process."""
        for (owner, name), value in self._attributes.items():
            self._attributes[owner, name] = getattr(owner, name)
            setattr(owner, name, value)
        for name, value in self._environment.items():
            self._environment[name] = os.environ.pop(name, None)
            if value is not None:
                os.environ[name] = value
        folder, domain = Path.cwd(), gettext.textdomain()
        os.chdir(self._folder)
        gettext.textdomain(self._domain)
        self._folder, self._domain = folder, domain


class ScriptedTerminal(BaseTerminal):
    """One command in this process, with the arguments and methods of `Terminal`."""

    def __init__(
        self, folder: Path, *arguments: object, term: str = "dumb", environment: dict[str, str] | None = None
    ) -> None:
        super().__init__()
        self._screen, self._seen = _Stream(), 0
        self._input: bytes | BaseException = b""
        self._was_idle = False
        self._ending: BaseException | None = None
        self._pty = os.openpty()  # holds the terminal modes; no key passes through it
        self._commands_turn, self._tests_turn = threading.Semaphore(0), threading.Semaphore(0)
        self._state = _ProcessState(
            folder,
            {**SURROUNDINGS, "TERM": term, **(environment or {})},
            {
                (sys, "stdin"): _Stream(),
                (sys, "stdout"): self._screen,
                (sys, "stderr"): self._screen,
                (i18n, "_language"): None,
                (raw_keyboard_input, "_open_keyboard"): self._find_keyboard,
            },
        )
        threading.Thread(target=self._run, args=[[str(one) for one in arguments]], daemon=True).start()
        self._send(b"")

    # In the command's thread

    def _run(self, arguments: list[str]) -> None:
        self._commands_turn.acquire()
        try:
            main(arguments, prog_name="evote")
        except BaseException as ending:  # noqa: BLE001 - `_send` passes it on
            self._ending = ending
        self._tests_turn.release()

    def _find_keyboard(self, _: ExitStack, **__: bool) -> raw_keyboard_input.Keyboard:
        found = raw_keyboard_input.PosixKeyboard(self._pty[1], self._screen.write)
        found._read = self._take_input
        return found

    def _take_input(self) -> bytes | None:
        """Report one pause without keys, which ends a pasted text; at the next, let the test type."""
        if not self._input and self._was_idle:
            self._tests_turn.release()
            self._commands_turn.acquire()
        self._was_idle = not self._input
        typed, self._input = self._input, b""
        if isinstance(typed, BaseException):
            raise typed
        return typed or None

    # In the test's thread

    def _send(self, typed: bytes | BaseException) -> None:
        """Let the command run until it waits for the next key, or ends."""
        assert self._ending is None, f"The command has ended:\n{self._screen.getvalue()[-2000:]}"
        self._input = typed
        self._state.swap()
        try:
            self._commands_turn.release()
            assert self._tests_turn.acquire(timeout=DEADLINE), "The command hangs."
        finally:
            self._state.swap()
        if not isinstance(self._ending, SystemExit | Killed | None):
            raise self._ending

    def _read_until(self, patterns: list[str]) -> int:
        unread = self._screen.getvalue()[self._seen :]
        found = re.search("|".join(f"({one})" for one in patterns), unread)
        assert found, f"None of {patterns} is shown:\n{unread}"
        self._parts.append(unread[: found.end()])
        self._seen += found.end()
        return found.lastindex - 1

    def _is_echo_off(self) -> bool:
        return not termios.tcgetattr(self._pty[1])[_LOCAL_MODES] & termios.ECHO

    def type(self, line: str = "") -> None:
        """Type a line."""
        self._send(f"{line}\n".encode())

    def press_control_c(self) -> None:
        """Press Ctrl-C."""
        self._send(KeyboardInterrupt())

    def end_input(self) -> None:
        """Press Ctrl-D."""
        self._send(b"\x04")

    def kill(self) -> None:
        """End the command where it waits, without a word."""
        self._send(Killed())

    def hang_up(self) -> None:
        """Close the terminal."""
        self._send(EOFError())

    def end(self) -> int:
        """Return the exit status of the command, which must have ended."""
        self._read_until([r"\Z"])
        assert self._ending is not None, f"The command still waits:\n{self.text[-2000:]}"
        self.echoes = not self._is_echo_off()
        return -signal.SIGKILL if isinstance(self._ending, Killed) else self._ending.code or 0

    def close(self) -> None:
        """End the command if it still waits, and release the terminal."""
        if self._ending is None:
            self.kill()
        for descriptor in self._pty:
            os.close(descriptor)
