# SPDX-License-Identifier: GPL-3.0-or-later
"""A terminal window with a real shell, in which somebody reads what `evote` asks."""

from __future__ import annotations

import os
import re
import shlex
import sys
from collections.abc import Iterable
from functools import cache
from pathlib import Path

import pexpect

from evote.languages import translate
from support.waiting import DEADLINE

SHELL = "shell"
KEYS = {"Ctrl-Z": "\x1a", "Ctrl-C": "\x03", "Ctrl-D": "\x04", "Ctrl-\\": "\x1c", "window closed": ""}
_CONTROL = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")
_EVOTE = (  # the installed program, on a clock that is some seconds ahead
    "import os, time; now = time.time; time.time = lambda: now() + float(os.environ['AHEAD']);"
    "from evote.__main__ import main; main()"
)


@cache
def pattern(language: str, template: str) -> str:
    """Return what a message looks like on the screen; its values are groups."""
    text = re.escape(flat(translate(language, template)))
    text = re.sub(r"\b(d|qu)e\\ (?=\\\{)", r"\1(?:e |’)", text)  # French elides before a vowel: «d’Anne»
    return re.sub(r"\\\{\w+\\\}", "(.{1,400}?)", text)


def flat(text: str) -> str:
    return " ".join(text.split())


class Window:
    """Everything that it ever showed is in `text`."""

    def __init__(self, folder: Path, language: str, ahead: float, machine: str) -> None:
        self.text, self.status, self._language = "", 0, language
        surroundings = {
            "TERM": "xterm",
            "LC_ALL": "C.UTF-8",
            "LANGUAGE": language,
            "AHEAD": str(ahead),
            "PS1": "<status $?> ",
        }
        surroundings |= {"EVOTE_STATE_HOME": str(folder / "state" / machine), "HISTFILE": "", "EVOTE": _EVOTE}
        self._shell = pexpect.spawn(
            "bash",
            ["--norc", "--noprofile", "-i"],
            cwd=str(folder),
            env=os.environ | surroundings,
            encoding="utf-8",
            dimensions=(50, 80),
        )
        self._shell.delaybeforesend = None
        self.question(())

    def run(self, *words: str) -> None:
        self.send(f'{shlex.quote(sys.executable)} -c "$EVOTE" {shlex.join(words)}\r')

    def send(self, keys: str) -> None:
        self._shell.send(keys)

    def question(self, known: Iterable[str]) -> tuple[str, str]:
        """Wait for one of some questions, or for the shell; return which, and what was shown up to it."""
        raw = screen = ""
        after = r"(?: \([^()]*\))?(?: \[.*\])?(?: >)?$"  # «(yes/no)», «(0 = back)», a default
        try:
            while True:
                raw += self._shell.read_nonblocking(1 << 16, float(os.environ.get("PATIENCE", DEADLINE)))
                screen = _CONTROL.sub("", raw).replace("\r", "")
                if found := re.search(r"<status (\d+)> \Z", screen):
                    self.status = int(found[1])
                    return SHELL, screen
                end = flat(screen[-500:])
                for one in known if screen.endswith(" ") else ():
                    if re.search(pattern(self._language, one) + after, end):
                        return one, screen
        except pexpect.TIMEOUT:
            raise AssertionError(f"Nobody knows what is wanted:\n{(self.text + screen)[-2500:]}") from None
        finally:
            self.text += screen

    def see(self, text: str) -> None:
        """Wait until what was typed is on the screen."""
        raw = ""
        while text not in raw:
            raw += self._shell.read_nonblocking(1 << 16, DEADLINE)
        self.text += raw

    def close(self) -> None:
        self._shell.close(force=True)
