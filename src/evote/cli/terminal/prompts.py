# SPDX-License-Identifier: GPL-3.0-or-later
"""Terminal dialogue: paragraphs, questions, menus and secrets.

Everything is plain text in reading order. Colour, frames and cursor movement carry no meaning, so nothing is lost on a
dumb terminal or with a screen reader.
"""

from __future__ import annotations

import os
import re
import shlex
import signal
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from textwrap import wrap
from typing import TYPE_CHECKING, Final, LiteralString
from urllib.parse import unquote

from rich.text import Text

from evote.cli.terminal.console import console, say
from evote.cli.terminal.i18n import translated
from evote.cli.terminal.raw_keyboard_input import Echo, keyboard, signal_handler
from evote.errors import REFUSALS, StorageError
from evote.office.wizard.ui import GoBack
from evote.phrases import Phrase, printable
from evote.storage.files import exists

if TYPE_CHECKING:  # every command loads this module
    from evote._core.manifest.model import Mode

_WIDTH: Final = 78
_YES: Final = ("y", "yes", "o", "oui")
_NO: Final = ("n", "no", "non")
_NUMBER: Final = re.compile(r"[0-9]{1,4}\.?")
_BACK: Final = "0"


def heading(title: LiteralString | Phrase, mode: Mode) -> None:
    """Print a heading between two horizontal lines: whether this is a rehearsal or a real election, then the title."""
    line = "-" * _WIDTH
    say()
    say(line)
    say_mode(mode)
    for part in _wrap(translated(title)):
        console.print(Text(part, style="bold"), markup=False)
    say(line)


def say_mode(mode: Mode) -> None:
    """Show prominently whether this is a rehearsal or a real election."""
    line = translated("*** REHEARSAL / TEST: THIS DOES NOT COUNT ***" if mode == "TEST" else "REAL ELECTION")
    console.print(Text(line, style="bold"), markup=False)


def tell(text: LiteralString | Phrase, **values: object) -> None:
    """Print a paragraph; on a terminal, wrap it and keep its indentation."""
    body = translated(text, **values)
    for line in _wrap(body):
        console.print(line, markup=False)


def _wrap(body: str) -> list[str]:
    """Split text into lines, wrapping between words on a terminal."""
    lines = body.splitlines() or [""]
    if not console.is_terminal:
        return lines
    width = min(_WIDTH, console.width)
    broken = []
    for line in lines:
        inner = " " * (len(line) - len(line.lstrip()))
        broken += wrap(
            line, width, subsequent_indent=inner, break_long_words=False, break_on_hyphens=False
        ) or [""]
    return broken


def show_command(text: LiteralString | Phrase, **values: object) -> None:
    """Print a command for the user to type, indented and never wrapped."""
    console.print("    " + translated(text, **values), markup=False)


def ask_line(prompt: str, fits: Callable[[str], object] = bool) -> str:
    """Show an already translated prompt, and return the line that the user types, which may be empty.

    Input that `fits` rejects as the start of an answer is shown as stars, since it may be a secret activation code.
    """
    return _read(prompt, lambda typed: typed if fits(typed.strip()) else "*" * len(typed)).strip()


def ask_text(question: Phrase) -> str:
    """Ask for typed or pasted lines, up to an empty one; the text may be empty."""
    typed = [""]
    tell(question)
    with keyboard() as keys:
        if keys is not None:
            keys.text("> ", partial(typed.__setitem__, 0))
    return typed[0]


def _read(prompt: str, shown: Echo) -> str:
    """Read a line from the user, asking again if it cannot be decoded."""
    prompt = "\n".join(_wrap(prompt)) + " "
    while True:
        with keyboard() as keys, suppress(UnicodeDecodeError):
            found = keys.line(prompt, shown) if keys else input(prompt)
            if "\ufffd" not in found:
                return found
        tell("This cannot be read; type it again.")


def ask_path(question: Phrase, default: Path | None = None, *, before_a_code: bool = False) -> Path:
    """Ask for a path, typed or pasted from a file manager; raise `GoBack` if the user cancels.

    With `before_a_code`, input that does not look like a path is masked: it may be an activation code typed too early.
    """
    prompt = translated("{question} (0 = back)", question=question)
    prompt += f" [{printable(default)}]" if default else ""
    fits: Callable[[str], bool] = _looks_like_a_path if before_a_code else bool
    while (typed := ask_line(prompt, fits)) != _BACK:
        if typed and fits(typed):
            return pasted_path(typed)
        if default and not typed:
            return default
        tell("Type the path of the file or folder, or drag it into this window; 0 goes back.")
    raise GoBack


def _looks_like_a_path(typed: str) -> bool:
    """Tell whether typed text looks like a path rather than a secret activation code, and so may be shown.

    It does if it ends in `.share`, starts with an existing file or folder, or is the answer that means "back".
    """
    path = pasted_path(typed)
    first = Path(*path.parts[: 1 + path.is_absolute()])
    return typed == _BACK or path.suffix == ".share" or _may_exist(first)


def _may_exist(path: Path) -> bool:
    """Tell whether a path exists or cannot be examined."""
    try:
        return exists(path)
    except StorageError:  # opening it will say why
        return True


def pasted_path(typed: str) -> Path:
    """Turn pasted text into a path, removing quotes, escapes or `file://`; prefer a reading that exists on disk."""
    bare = typed.strip("'\"«»“”‘’ \u00a0\u202f\u202a\u202c")
    if bare.startswith("file://"):
        bare = re.sub(r"^/(?=[A-Z]:)", "", unquote(bare.removeprefix("file://").removeprefix("localhost")))
    readings = [typed, bare]
    with suppress(ValueError):  # not a single shell word
        (word,) = shlex.split(typed)
        readings += [word] if re.search(r"""\\\W|'"'""", typed) else []
    paths = [Path(os.path.expanduser(reading)) for reading in readings]  # noqa: PTH111 - leaves an unknown user as it is
    return next(filter(_may_exist, paths), paths[-1])


def confirm(question: Phrase) -> bool:
    """Ask a yes/no question, with no default."""
    while True:
        prompt = translated("{question} (yes/no)", question=question)
        found = ask_line(
            prompt, lambda typed: any(word.startswith(typed.lower()) for word in _YES + _NO)
        ).lower()
        if found in _YES + _NO:
            return found in _YES
        tell("Type yes or no.")


def choose(question: LiteralString | Phrase, entries: Sequence[Phrase]) -> int:
    """Show a numbered menu and return the zero-based index of the choice."""
    say()
    tell(question)
    for number, entry in enumerate(entries, 1):
        tell("  {number}. {way}", number=number, way=entry)
    while True:
        found = ask_line(translated("Your choice (number):"), _NUMBER.fullmatch).removesuffix(".")
        if found.isdecimal() and _NUMBER.fullmatch(found) and 1 <= int(found) <= len(entries):
            return int(found) - 1
        tell("Type a number from 1 to {most}.", most=len(entries))


def ask_hidden(question: LiteralString | Phrase) -> str:
    """Ask for a secret without echoing it."""
    return _read(translated(question), lambda _: "")


def ask_new_secret(question: LiteralString | Phrase) -> str:
    """Ask for a new secret twice, without echo, until both entries match."""
    while (first := ask_hidden(question)) != ask_hidden("Type it again:"):
        tell("The entries do not match; type both again.")
    return first


def press_enter(what: LiteralString | Phrase) -> None:
    """Print a prompt and wait for the Enter key; anything typed is masked."""
    ask_line(translated(what), lambda _: False)


def ask_new_code(
    name: str | Phrase,
    verify: Callable[[str], None],
    ask: Callable[[Phrase], str] = ask_hidden,
    *,
    question: Phrase | None = None,
) -> str:
    """Let a person choose a new code or get a random one; return it once it is accepted and typed twice.

    Args:
        verify: Raises an `EvoteError` that explains why a code is refused.
        ask: Reads a line without echo.
        question: The prompt; by default, it asks for an activation code.

    Spec: KEY-13
    """
    # Every command loads this module, and few need `evote.keys`.
    from evote.keys.activation_codes import as_new_code, random_code, readings_of

    can_hide = _has_second_screen()
    if can_hide:
        tell("A random code is best: just press Enter to get one, and write it down.")
    else:
        tell("A random code is best; this command prints some: evote ceremony codes")
    while True:
        code = as_new_code(ask(question or Phrase("New activation code for {name} (hidden):", name=name)))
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
        if code in readings_of(ask(Phrase("Type it again:"))):
            return code
        tell("The entries do not match; type both again.")


def _has_second_screen() -> bool:
    """Tell whether the terminal has an alternate screen, which is needed to hide a code again."""
    return console.is_terminal and not (console.is_dumb_terminal or console.legacy_windows)


def show_new_code(name: str, code: str) -> None:
    """Show a random activation code when its trustee is ready, and hide it again if the terminal can."""
    press_enter(Phrase("Stop sharing your screen, take pen and paper, then press Enter to see your code."))
    if _has_second_screen():
        _show_once(name, code)
        return
    tell("Code for {name}:", name=name)
    tell("    {code}", code=code)
    press_enter(
        Phrase(
            "This terminal cannot hide it again: close the window afterwards. Write the code down, then press Enter."
        )
    )


def _show_once(name: str | Phrase, code: str) -> None:
    """Show a new activation code on the terminal's alternate screen, so that it leaves no trace in the scrollback."""
    # Ctrl-Z would leave the code on the screen.
    with signal_handler("SIGTSTP", signal.SIG_IGN), console.screen(hide_cursor=False):
        try:
            tell("Code for {name}:", name=name)
            tell("    {code}", code=code)
            press_enter(
                Phrase(
                    "Write it down; spaces and capitals do not matter. Then press Enter: it will never be "
                    "shown again."
                )
            )
        finally:
            console.clear()
