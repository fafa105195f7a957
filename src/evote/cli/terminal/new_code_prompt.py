# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking for a new activation code, with the offer of a random one that is shown only once."""

from __future__ import annotations

import signal
from collections.abc import Callable

from evote.cli.terminal.console import console
from evote.cli.terminal.keyboard import signal_handler
from evote.cli.terminal.prompts import ask_hidden, confirm, press_enter, tell
from evote.errors import REFUSALS
from evote.keys.activation_codes import random_code
from evote.phrases import Phrase


def ask_new_code(
    name: str | Phrase, verify: Callable[[str], None], ask: Callable[[Phrase], str] = ask_hidden
) -> str:
    """Return a person's new secret code, random or chosen, once it is accepted and typed twice.

    Args:
        verify: Raises an `EvoteError` that explains why a code is refused.
        ask: Reads a line without echo.

    Spec: KEY-13
    """
    can_hide = console.is_terminal and not (
        console.is_dumb_terminal or console.legacy_windows
    )  # needs a second screen
    if can_hide:
        tell("A random code is best: just press Enter to get one, and write it down.")
    else:
        tell("A random code is best; this command prints some: evote ceremony codes")
    while True:
        code = ask(Phrase("New activation code for {name} (hidden):", name=name))
        if can_hide and not code:
            if not confirm(
                Phrase("Is the projector off, and is {name} the only one who can see the screen?", name=name)
            ):
                continue
            code = random_code()
            _show_once(name, code)
        try:
            verify(code)
        except REFUSALS as error:
            tell(error.phrase)
            continue
        if ask(Phrase("Type it again:")) == code:
            return code
        tell("The entries do not match; type both again.")


def _show_once(name: str | Phrase, code: str) -> None:
    """Show a code on the alternate screen, so that it leaves no trace in the scrollback."""
    # Ctrl-Z would leave the code on the screen.
    with signal_handler("SIGTSTP", signal.SIG_IGN), console.screen(hide_cursor=False):
        try:
            tell("Code for {name}:", name=name)
            tell("    {code}", code=code)
            press_enter(
                Phrase("Write it down, with its spaces. Then press Enter: it will never be shown again.")
            )
        finally:
            console.clear()
