# SPDX-License-Identifier: GPL-3.0-or-later
"""Run one part of a guided session with prepared answers."""

from __future__ import annotations

import io
import sys
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stdout

import pytest

from evote.cli.terminal.i18n import command_language
from evote.cli.terminal.wizard_ui import TerminalUI
from evote.office.wizard.ui import using_ui


class Dialogue(io.StringIO):
    """Standard input that gives prepared answers; at a menu, an answer may be words of an entry."""

    def __init__(self, answers: tuple[object, ...]) -> None:
        super().__init__()
        self.left, self.screen = [str(one) for one in answers], io.StringIO()

    @property
    def text(self) -> str:
        """Everything that was shown."""
        return self.screen.getvalue()

    def readline(self, *_: object) -> str:
        assert self.left, f"A question too many:\n{self.text}"
        answer = self.left.pop(0)
        if self.text.endswith("(number): ") and answer[:1].isalpha():
            entries = [line for line in self.text.rpartition("\n\n")[2].splitlines() if answer in line]
            assert entries, f"'{answer}' is not offered:\n{self.text}"
            answer = entries[0].partition(".")[0]
        self.screen.write("\n")
        return f"{answer}\n"


@contextmanager
def answering(*answers: object) -> Iterator[Dialogue]:
    """Answer the questions of this block, which must ask for exactly these answers."""
    dialogue = Dialogue(answers)
    dialogue.screen.write("\n")
    with pytest.MonkeyPatch.context() as patch, redirect_stdout(dialogue.screen):
        patch.setattr(sys, "stdin", dialogue)
        with command_language(["--lang", "en"]), using_ui(TerminalUI()):
            yield dialogue
    assert not dialogue.left, f"{dialogue.left} was not asked for:\n{dialogue.text}"
