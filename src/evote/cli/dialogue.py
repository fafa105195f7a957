# SPDX-License-Identifier: GPL-3.0-or-later
"""What is said and asked on a terminal: paragraphs, fingerprints, questions, menus, secrets.

Everything is plain text in reading order: no colour, frame or cursor movement carries a meaning, so a dumb terminal
and a screen reader tell as much as any other. A text is broken between words.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from getpass import getpass
from pathlib import Path
from textwrap import wrap
from typing import Final, LiteralString

from rich.text import Text

from evote.cli.console import console, say, say_digest, sentence_of, spoken_text
from evote.cli.keyboard import keyboard
from evote.disk import exists, printable
from evote.errors import REFUSALS, EvoteError, reason_of
from evote.manifest import Mode
from evote.phrases import Phrase

_WIDTH: Final = 78
_YES: Final = ("y", "yes", "o", "oui")
_NO: Final = ("n", "no", "non")
_BACK: Final = "0"
BACK: Final = Phrase("Back")


class Back(Exception):
    """Whoever was asked for a file goes back to where they came from."""


def say_failure(error: EvoteError | OSError) -> None:
    """Say in one sentence why something did not work."""
    say()
    if isinstance(error, EvoteError):
        reason: Phrase | str = sentence_of(error)
    else:
        reason = Phrase("{path}: {reason}.", path=str(error.filename or ""), reason=reason_of(error))
    tell("It did not work: {reason}", reason=reason)


def heading(title: LiteralString | Phrase, mode: Mode) -> None:
    """Open a screen: the mode, and a title between two lines."""
    line = "-" * _WIDTH
    say()
    say(line)
    say_mode(mode)
    for part in _broken(spoken_text(title)):
        console.print(Text(part, style="bold"), markup=False)
    say(line)


def say_mode(mode: Mode) -> None:
    """Say, so that nobody can overlook it, whether this counts."""
    if mode == "TEST":
        line = spoken_text("*** REHEARSAL / TEST: THIS DOES NOT COUNT ***")
    else:
        line = spoken_text("REAL ELECTION")
    console.print(Text(line, style="bold"), markup=False)


def tell(text: LiteralString | Phrase, **values: object) -> None:
    """Say a paragraph; on a terminal it is broken between words, and each line indented as far as the first."""
    body = spoken_text(text, **values)
    for line in _broken(body):
        console.print(line, markup=False)


def _broken(body: str) -> list[str]:
    """Break a text between words, on a terminal."""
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
    """Show a command to type, on a line of its own, unbroken."""
    console.print("    " + spoken_text(text, **values), markup=False)


def tell_each(items: Iterable[Phrase | str]) -> None:
    """Say a list, an item a line."""
    for item in items:
        tell("    {item}", item=item)


def read_aloud(what: LiteralString | Phrase, digest: bytes, compare: LiteralString | Phrase) -> None:
    """Show a fingerprint for reading aloud: groups of four, four groups a line.

    Args:
        what: What it is the fingerprint of.
        digest: Bytes.
        compare: With whom or what it is compared.
    """
    tell("{what}, to be read aloud:", what=_phrase(what))
    say_digest(digest)
    tell(compare)


def ask(question: LiteralString | Phrase, default: str = "") -> str:
    """Ask for a line; an empty one is the default."""
    shown = f" [{default}]" if default else ""
    while not (found := ask_line(spoken_text(question) + shown) or default):
        pass
    return found


def ask_line(prompt: str) -> str:
    """Ask for a line that may be empty; what was typed before is forgotten.

    Args:
        prompt: What is asked, in the reader's language.
    """
    while True:
        try:
            with keyboard(heard=True):
                return input(_unbroken_words(prompt)).strip()
        except UnicodeDecodeError:
            tell("This cannot be read; type it again.")


def _unbroken_words(prompt: str) -> str:
    return "\n".join(_broken(prompt)) + " "


def ask_path(question: LiteralString | Phrase, default: Path | None = None) -> Path:
    """Ask for a file or folder; `~` is the home folder, quotation marks around it are dropped.

    Raises:
        Back: Neither is wanted.
    """
    asked = Phrase("{question} (0 = back)", question=_phrase(question))
    typed = ask(asked, str(default) if default else "")
    if typed == _BACK:
        raise Back
    return Path(typed.strip("'\"")).expanduser()


def ask_folder(question: LiteralString | Phrase) -> Path:
    """Ask for a folder to write to; one that does not exist is asked for again, unless it is to be made.

    Raises:
        Back: None is wanted.
    """
    while True:
        folder = ask_path(question)
        missing = Phrase(
            "There is no folder {folder}. If the stick is not plugged in, it would be made on this computer. Make it?",
            folder=printable(folder),
        )
        if exists(folder) or confirm(missing):
            return folder


def confirm(question: LiteralString | Phrase) -> bool:
    """Ask a question of yes or no; there is no default."""
    while True:
        found = ask(Phrase("{question} (yes/no)", question=_phrase(question))).lower()
        if found in _YES + _NO:
            return found in _YES
        tell("Type yes or no.")


def choose(question: LiteralString | Phrase, ways: Sequence[Phrase]) -> int:
    """Show a small numbered menu and return the place of what was chosen, from 0."""
    say()
    tell(question)
    for number, way in enumerate(ways, 1):
        tell("  {number}. {way}", number=number, way=way)
    while True:
        found = ask("Your choice (number):")
        if found.isdecimal() and 1 <= int(found) <= len(ways):
            return int(found) - 1
        tell("Type a number from 1 to {most}.", most=len(ways))


def ask_hidden(question: LiteralString | Phrase) -> str:
    """Ask for a secret, which is not shown while it is typed."""
    while True:
        try:
            return getpass(_unbroken_words(spoken_text(question)))
        except UnicodeDecodeError:
            tell("This cannot be read; type it again.")


def ask_new_secret(question: LiteralString | Phrase, verify: Callable[[str], None]) -> str:
    """Ask for a new secret twice, without showing it, until both are the same and good enough.

    Args:
        question: What is asked.
        verify: Raises an `EvoteError` whose sentence says why it is not good enough.
    """
    while True:
        first = ask_hidden(question)
        try:
            verify(first)
        except REFUSALS as error:
            tell(error.phrase)
            continue
        if ask_hidden(Phrase("The same once more:")) == first:
            return first
        tell("The two are not the same; type both again.")


def _phrase(text: LiteralString | Phrase) -> Phrase:
    return Phrase(text) if isinstance(text, str) else text


def press_enter(what: LiteralString | Phrase) -> None:
    """Wait for the Enter key."""
    ask_line(spoken_text(what))
