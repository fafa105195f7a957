# SPDX-License-Identifier: GPL-3.0-or-later
"""Shortcuts for showing text and asking questions through the current `WizardUI`."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from contextlib import AbstractContextManager, nullcontext
from pathlib import Path
from typing import Final, LiteralString

from evote._core.encoding.allowed_characters import is_visible
from evote._core.encoding.text_decoding import strip_invisible_marks
from evote.errors import EvoteError, ParameterError
from evote.languages import describe_error
from evote.office.wizard.ui import PathPurpose, current_ui
from evote.phrases import Phrase, printable
from evote.storage.election.outside_record import verify_outside_record
from evote.storage.files import exists

_MAX_ANSWER_LENGTH: Final = 500
MenuEntry = tuple[Phrase, Callable[[], object]]
"""A menu entry: its label and action."""
BACK: Final = Phrase("Back")


def _phrase(text: LiteralString | Phrase, **values: object) -> Phrase:
    return Phrase(text, **values) if isinstance(text, str) else text


def tell(text: LiteralString | Phrase, **values: object) -> None:
    """Show a paragraph to the user, given a phrase or a template and its values."""
    current_ui().show_text(_phrase(text, **values))


def tell_in_terminal(text: LiteralString | Phrase, **values: object) -> None:
    """Show a paragraph only if the interface is a terminal, such as advice on which command to type."""
    if current_ui().is_terminal:
        tell(text, **values)


def wording_for_ui(*, terminal: Phrase, page: Phrase) -> Phrase:
    """Return the terminal's or the web page's version of a sentence, according to the current interface."""
    return terminal if current_ui().is_terminal else page


def tell_each(items: Iterable[Phrase | str]) -> None:
    """Show several items to the user, one per line."""
    current_ui().show_list(list(items))


def show_lines(lines: Iterable[Phrase | bytes]) -> None:
    """Show lines of text to the user: each phrase as a paragraph, and each digest as a fingerprint to read aloud."""
    for line in lines:
        current_ui().show_digest(line) if isinstance(line, bytes) else tell(line)


def show_fingerprint(what: LiteralString | Phrase, digest: bytes, compare: LiteralString | Phrase) -> None:
    """Show a labelled fingerprint to read aloud, followed by instructions for comparing it."""
    show_lines([Phrase("{what}, to be read aloud:", what=_phrase(what)), digest, _phrase(compare)])


def show_failure(error: EvoteError | OSError) -> None:
    """Show the user an error as one sentence."""
    current_ui().show_failure(Phrase("That did not work: {reason}", reason=describe_error(error)))


def waiting(title: LiteralString | Phrase) -> AbstractContextManager[None]:
    """Show a busy indicator for the duration of a `with` block."""
    return current_ui().waiting(_phrase(title))


def working(sentence: LiteralString | Phrase) -> AbstractContextManager[None]:
    """Say that a short task is running: a terminal prints the sentence, a web page shows it until the block ends."""
    tell_in_terminal(sentence)
    return nullcontext() if current_ui().is_terminal else waiting(sentence)


def progress_bar(title: LiteralString | Phrase) -> AbstractContextManager[Callable[[str, int, int], None]]:
    """Return a context manager that shows a progress bar and yields its callback (what, done, total)."""
    return current_ui().progress(_phrase(title))


def confirm(question: LiteralString | Phrase) -> bool:
    """Ask a yes/no question, with no default."""
    return current_ui().confirm(_phrase(question))


def choose(question: LiteralString | Phrase, entries: Sequence[Phrase]) -> int:
    """Show a menu and return the zero-based index of the choice."""
    return current_ui().choose(_phrase(question), entries)


def choose_entry(question: LiteralString | Phrase, entries: Sequence[MenuEntry]) -> MenuEntry:
    """Show a menu and return the chosen entry, without running its action."""
    return entries[choose(question, [label for label, _ in entries])]


def offer(question: LiteralString | Phrase, entries: Sequence[MenuEntry]) -> object:
    """Show a menu, run the chosen action and return its result."""
    return choose_entry(question, entries)[1]()


def ask(question: LiteralString | Phrase) -> str:
    """Ask for a line of text, repeating the question if the answer is empty, too long or has invisible characters."""
    while True:
        found = " ".join(strip_invisible_marks(current_ui().ask(_phrase(question))).split())
        if not found:
            tell(
                wording_for_ui(
                    terminal=Phrase("Type an answer, then press Enter; Ctrl-C quits."),
                    page=Phrase("Type an answer."),
                )
            )
        elif not is_visible(found) or len(found) > _MAX_ANSWER_LENGTH:
            tell(
                "This contains an invisible character or more than {most} characters; type it again.",
                most=_MAX_ANSWER_LENGTH,
            )
        else:
            return found


def ask_folder(question: LiteralString | Phrase, wanted: PathPurpose) -> Path:
    """Ask for an output folder, with a confirmation if it does not exist; raise `GoBack` if the user cancels."""
    while True:
        folder = current_ui().ask_path(_phrase(question), wanted)
        try:
            verify_outside_record(folder)
        except ParameterError as error:
            tell(error.phrase)
            continue
        missing = Phrase(
            "There is no folder {folder}. If the stick is not plugged in, the folder will be created on "
            "this computer. Create it?",
            folder=printable(folder),
        )
        if exists(folder) or confirm(missing):
            return folder
