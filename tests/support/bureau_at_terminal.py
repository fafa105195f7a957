# SPDX-License-Identifier: GPL-3.0-or-later
"""A bureau that answers the guided sessions by what the terminal says, in English, and counts the prompts."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from pathlib import Path

from support.terminal import BaseTerminal

_MENU, _YES_OR_NO, _PATH = "Your choice (number):", "(yes/no)", "(0 = back)"
_HIDDEN, _WORDS, _AGAIN, _NAMES = "(hidden):", "may be empty):", "Type it again:", "separated by commas):"
_RECEIPTS = "with none, just press Enter. >"  # what is typed before the prompt is discarded
_DONE = "Done: "
_USUAL = (
    "Each participant types secret words",
    "To each trustee's USB stick",
    "Trustees work at this machine",
)
KEEP_SHARES = "Keep the remaining shares"
DESTROY_SHARES = "Every trustee in turn"


def code_of(name: str) -> str:
    """Return a trustee's activation code."""
    return f"{name[::-1].lower().replace(' ', '')} nuage cuivre tambour"


class BureauAtTerminal:
    """Everybody is present, agrees, and has no observation. The first two trustees draw the lots.

    Args:
        sticks: Gets a folder for each trustee, which stands for their USB stick.
        names: The trustees' names, as the sessions show them.

    Attributes:
        prompts: How often somebody had to type, by kind.
    """

    def __init__(self, sticks: Path, names: Sequence[str]) -> None:
        self.names, self.prompts = list(names), Counter()
        self.sticks = {name: sticks / name for name in names}
        for stick in self.sticks.values():
            stick.mkdir(parents=True, exist_ok=True)
        self._secret = ""

    def sit(self, terminal: BaseTerminal, *ways: str) -> None:
        """Answer a session to its end, which must be a success; `ways` are words of the menu entries to prefer."""
        while self.answer(terminal, *ways):
            pass
        assert terminal.end() == 0, terminal.text[-2000:]

    def answer(self, terminal: BaseTerminal, *ways: str) -> bool:
        """Answer the next prompt; return False if the session is done instead."""
        read = len(terminal.text)
        ending = terminal.see(_MENU, _YES_OR_NO, _PATH, _HIDDEN, _WORDS, _AGAIN, _NAMES, _RECEIPTS, _DONE)
        if ending == _DONE:
            return False
        screen = terminal.text[read:]
        assert "That did not work" not in screen, screen
        assert self.prompts.total() < 400, screen
        kind, line = self._reply(ending, screen, ways)
        self.prompts[kind] += 1
        terminal.type(line)
        return True

    def _reply(self, ending: str, screen: str, ways: Sequence[str]) -> tuple[str, str]:
        """Return the kind of a prompt, and the answer to it."""
        text = " ".join(screen.split())
        named = max(self.names, key=text.rfind)
        if ending == _MENU:
            entries = screen.rpartition("\n\n")[2].splitlines()
            chosen = [entry for way in (*ways, *_USUAL) for entry in entries if way in entry]
            assert chosen, screen
            return "menu", chosen[0].partition(".")[0].strip()
        if ending == _YES_OR_NO:
            return "yes or no", "no" if "Are there observations" in text[-100:] else "yes"
        if ending == _RECEIPTS:
            return "receipts", ""
        if ending == _PATH:
            return "file or folder", str(self.sticks[named])
        if ending == _NAMES:
            return "lots", ", ".join(self.names[:2])
        if ending == _WORDS or text.endswith(f"Secret words of {named} {_HIDDEN}"):
            self._secret = f"words of {named}"
            return "lots", self._secret
        if ending == _AGAIN:
            return "new code" if self._secret.endswith("tambour") else "lots", self._secret
        self._secret = code_of(named)
        return "new code" if "New activation code" in text[-100:] else "code", self._secret
