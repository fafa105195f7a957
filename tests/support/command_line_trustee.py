# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee who uses `evote trustee`, in a real process and terminal, beside trustees in browsers.

    with CommandLineTrustee(link, tmp_path / "chloe", environment={"SSL_CERT_FILE": ...}) as chloe:
        chloe.start()  # types the command and pastes the link; then answers in a thread, so the test goes on
        chloe.hear_number(chairs_number)  # as the chair: `chloe.number()`
        chloe.finish()  # key, drill and, if they are proposed, seal and opening
        chloe.start()  # once the closing is proposed
        chloe.receive_fingerprint(from_a_page)  # `chloe.fingerprint()` is hers
        chloe.finish()  # closing, decryption, minutes; the command ends with the log
    assert chloe.screens <= 12

A quorum does not wait for her: to have her sign or decrypt, let the others wait for `chloe.has_shown(...)`.
"""

from __future__ import annotations

import re
import threading
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from pathlib import Path
from typing import Self

import pexpect

from support.terminal import Terminal
from support.waiting import DEADLINE, wait_until

_HEADING = re.compile(r"^-{78}\n.*\n(.+)\n-{78}$", re.MULTILINE)


class TrusteeAnswers:
    """What a careful trustee types at each question. An answer is None while they wait to hear from the others.

    Attributes:
        heard_number: What the chair has read out.
        received_fingerprint: What the other trustees have sent, or "none".
        remarks: To send before signing the minutes.
        ends_log: As the chair, whether to end the log without waiting for the last signature.
        overrides: Question -> answers to give first, one at a time.
    """

    def __init__(self, link: str, *, remarks: str = "", ends_log: bool = False) -> None:
        self.link, self.remarks, self.ends_log = link, remarks, ends_log
        self.code = self.number = self.fingerprint = ""
        self.heard_number: str | None = None
        self.received_fingerprint: str | None = None
        self.overrides: dict[str, list[str]] = {}
        self._answers: dict[str, Callable[[], str | None]] = {
            "Paste your link (hidden):": lambda: self.link,
            "reads out:": lambda: self.heard_number,
            "to see your code.": lambda: "",
            "Write the code down, then press Enter.": lambda: "",
            "it will never be shown again.": lambda: "",
            "(hidden):": lambda: self.code,
            "or type 'none':": lambda: self.received_fingerprint,
            "Nobody can then add remarks or sign. (yes/no)": lambda: "yes" if self.ends_log else "no",
            "(yes/no)": lambda: "yes",
            "Your choice (number):": lambda: "2" if self.remarks else "1",
            "just press Enter. >": lambda: "",
            "sent before. >": self._take_remarks,
        }
        self.questions = tuple(self._answers)

    def _take_remarks(self) -> str:
        remarks, self.remarks = self.remarks, ""
        return f"{remarks}\n"

    def read(self, text: str) -> None:
        """Note the latest code, number and fingerprint that the terminal shows."""
        self.number = ""  # only that of the current attempt
        text = text.rpartition("Making the key\n---")[2]
        for name, pattern in (
            ("code", r"Code for .*:\s+(\w{4} \w{4} \w{4} \w{4})"),
            ("number", r"(?m)^ {4}(\d{3} \d{3} \d{3})$"),
            ("fingerprint", r"(?m)^ {4}([0-9a-f]{64})$"),
        ):
            setattr(self, name, [getattr(self, name), *re.findall(pattern, text)][-1])

    def answer(self, text: str) -> str | None:
        """Return the answer to the question with which the terminal's text ends."""
        self.read(text)
        asked = " ".join(text[-400:].split())
        for question, answers in self.overrides.items():
            if answers and asked.endswith(question):
                return answers.pop(0)
        return next(answer for question, answer in self._answers.items() if asked.endswith(question))()


def headings_in(text: str) -> list[str]:
    """Return the title of each step that a session has shown."""
    return _HEADING.findall(text)


class CommandLineTrustee:
    """Runs `evote trustee` in English, with `folder` as the only place for its files.

    Attributes:
        answers: Has the activation `code`, once it was shown.
        commands: How many commands were typed.
        typed: How many questions were answered.
        program: What Python runs.
    """

    def __init__(
        self, link: str, folder: Path, *, environment: dict[str, str] | None = None, remarks: str = ""
    ) -> None:
        self.folder, self.answers = folder, TrusteeAnswers(link, remarks=remarks)
        self.commands = self.typed = 0
        self.program: tuple[str, ...] = ("-m", "evote")
        self._environment = {"EVOTE_STATE_HOME": str(folder), "LANGUAGE": "en", **(environment or {})}
        self._terminals: list[Terminal] = []
        self._status: Future[int] = Future()
        self._heard, self._is_closed = threading.Condition(), False

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    @property
    def text(self) -> str:
        """All that the terminal has shown, up to the last question or confirmation."""
        return "\n".join(terminal.text for terminal in self._terminals)

    @property
    def screens(self) -> int:
        """The commands typed, and the steps that they have shown, each under a heading of its own."""
        return self.commands + len(headings_in(self.text))

    def start(self) -> None:
        """Type the command, and go on answering its questions in a thread."""
        self.folder.mkdir(parents=True, exist_ok=True)
        terminal = Terminal(
            self.folder, "trustee", "--workers", 1, environment=self._environment, program=self.program
        )
        terminal._child.timeout = None  # it waits as long as the test's other trustees take
        self._terminals.append(terminal)
        self.commands, self._status, self._is_closed = self.commands + 1, Future(), False
        threading.Thread(target=self._converse, args=[terminal, self._status], daemon=True).start()

    def _converse(self, terminal: Terminal, status: Future[int]) -> None:
        try:
            with suppress(pexpect.EOF):
                while not self._is_closed:
                    if terminal.see(*self.answers.questions, "has been sent.") in self.answers.questions:
                        self._answer(terminal)
            status.set_result(terminal.end())
        except Exception as error:  # noqa: BLE001 - `finish` raises it
            status.set_exception(error)

    def _answer(self, terminal: Terminal) -> None:
        with self._heard:
            while (answer := self.answers.answer(terminal.text)) is None and not self._is_closed:
                self._heard.wait()
        if answer is not None:
            terminal.type(answer)
            self.typed += 1

    def _wait_for(self, found: Callable[[], object], what: str) -> None:
        wait_until(lambda: found() or self._status.done(), what)
        assert found(), f"The command ended before {what}:\n{self.text[-3000:]}"

    def number(self) -> str:
        """Wait for the nine digits that the terminal shows: at once to the chair, else after `hear_number`."""
        self._wait_for(lambda: self.answers.number, "the number")
        return self.answers.number

    def hear_number(self, number: str) -> None:
        """Let the trustee type what the chair reads out, and tick every name."""
        with self._heard:
            self.answers.heard_number = number
            self._heard.notify()

    def fingerprint(self) -> str:
        """Wait for the ballot box's fingerprint."""
        self._wait_for(lambda: self.answers.fingerprint, "the fingerprint")
        return self.answers.fingerprint

    def receive_fingerprint(self, fingerprint: str) -> None:
        """Let the trustee paste this for each of the others."""
        with self._heard:
            self.answers.received_fingerprint = fingerprint
            self._heard.notify()

    def has_shown(self, text: str, times: int = 1) -> None:
        """Wait until the running command has shown a text, such as "Your signature has been sent." twice."""
        self._wait_for(lambda: " ".join(self._terminals[-1].text.split()).count(text) >= times, repr(text))

    def finish(self, expected: int = 0) -> None:
        """Wait for the command to end, and check its exit status."""
        wait_until(self._status.done, "the end of the command")
        assert self._status.result() == expected, self.text[-3000:]

    def kill(self) -> None:
        """Kill the command, if it still runs."""
        if self._terminals and not self._status.done():
            with suppress(ProcessLookupError):
                self._terminals[-1]._child.ptyproc.kill(9)
            with self._heard:
                self._is_closed = True
                self._heard.notify()
            self._status.exception(DEADLINE)
