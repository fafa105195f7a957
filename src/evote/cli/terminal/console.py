# SPDX-License-Identifier: GPL-3.0-or-later
"""What all commands share: refusals as one sentence, hidden codes, progress on terminals, spoken fingerprints."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any, LiteralString

import click
from rich.console import Console
from rich.progress import BarColumn, MofNCompleteColumn, Progress, TextColumn, TimeRemainingColumn

from evote.disk import is_file, printable
from evote.errors import EvoteError, ParameterError
from evote.languages import Language, hour_in_words, language_of_locale, say_in
from evote.phrases import Phrase
from evote.record import layout


class _Console(Console):
    def on_broken_pipe(self) -> None:
        """Leave the exit status to us."""
        raise BrokenPipeError


console = _Console(highlight=False, soft_wrap=True, emoji=False)
_GROUPS_A_LINE = 4
_KEPT = ("\u00a0", "\u202f")
_SPACES = re.compile("[\u00a0\u202f]|[^\u00a0\u202f]+")
_language: Language | None = None


class Refusal(click.ClickException):
    """A refusal: one sentence on standard error, exit status 1.

    Args:
        text: A template, a phrase, or an error of this library.
        values: What fills a template.
    """

    exit_code = 1

    def __init__(self, text: LiteralString | Phrase | EvoteError, **values: object) -> None:
        super().__init__(sentence_of(text) if isinstance(text, EvoteError) else spoken_text(text, **values))

    def show(self, file: Any = None) -> None:
        """Print the sentence."""
        click.echo(f"evote: {visible(self.message)}", file=file or sys.stderr)


class Unchecked(Refusal):
    """The third answer: one sentence on standard error, exit status 3.

    Attributes:
        reason: In English, for programs.

    Spec: ANS-2
    """

    exit_code = 3

    def __init__(self, text: LiteralString | Phrase | EvoteError, **values: object) -> None:
        super().__init__(
            Phrase("Could not be checked or finished: {reason}", reason=Refusal(text, **values).message)
        )
        self.reason = str(Phrase(text, **values) if isinstance(text, str) else text)


def sentence_of(error: EvoteError) -> str:
    """Write an error as one line, with its subject and check."""
    text = spoken_text(error)
    told = error.subject in text or error.subject in str(error)
    where = "" if told else f"{error.subject}: "
    return f"{where}{text}" + (f" [{error.check}]" if error.check else "")


def visible(text: str) -> str:
    """Return a text without characters that a terminal would obey; the spaces of French punctuation stay."""
    return _SPACES.sub(lambda found: found[0] if found[0] in _KEPT else printable(found[0]), text)


def use_language(language: Language | None) -> None:
    """Speak this language from now on; None for the locale's."""
    global _language  # noqa: PLW0603 - one process speaks to one person
    _language = language


def language_chosen() -> Language | None:
    """Return the language of `--lang`; None where it was not given."""
    return _language


def language_in_use() -> Language:
    """Return the language that commands speak: `--lang`, or the locale's."""
    return _language or language_of_locale()


def spoken_text(
    text: LiteralString | Phrase | Exception, plural: LiteralString = "", number: int = 1, /, **values: object
) -> str:
    """Return a text in the language in use.

    Args:
        text: A template, a phrase, or an error.
        plural: The template for any other number than one.
        number: What decides between the two.
        values: What fills a template.
    """
    phrase = Phrase(text, plural, number, **values) if isinstance(text, str) else text
    return say_in(language_in_use(), phrase)


def say(
    text: LiteralString | Phrase = "", plural: LiteralString = "", number: int = 1, /, **values: object
) -> None:
    """Print a line in the language in use; arguments as for `spoken_text`."""
    console.print(spoken_text(text, plural, number, **values), markup=False)


def say_json(answer: Mapping[str, object]) -> None:
    """Print an object for programs: one line, the same in every language."""
    console.print(json.dumps(answer, sort_keys=True, ensure_ascii=False, default=str), markup=False)


def spoken(digest: bytes) -> str:
    """Write a digest in groups of four for reading aloud."""
    text = digest.hex()
    return " ".join(text[start : start + 4] for start in range(0, len(text), 4))


def say_digest(digest: bytes) -> None:
    """Print a digest for reading aloud: groups of four, four groups a line."""
    groups = spoken(digest).split()
    for start in range(0, len(groups), _GROUPS_A_LINE):
        console.print("    " + "  ".join(groups[start : start + _GROUPS_A_LINE]), markup=False)


def moment(seconds: int) -> str:
    """Write POSIX seconds in words, in the language in use."""
    return spoken_text(hour_in_words(seconds))


def verify_is_no_record(directory: Path) -> None:
    """Check that this is not the record itself where an election folder is asked for.

    Raises:
        ParameterError: It is.
    """
    if is_file(directory / layout.SEAL):
        raise ParameterError(
            "{directory} is a record; give the folder that contains it.", directory=printable(directory)
        )


@contextmanager
def progress_bar(title: LiteralString | Phrase) -> Iterator[Callable[[str, int, int], None]]:
    """Show progress with the time left on a terminal; yield what to call with (what, done, total).

    A dumb terminal is told what goes on, once, on a line of its own.
    """
    terminal = Console(stderr=True)
    if terminal.is_terminal and terminal.is_dumb_terminal:
        terminal.print(spoken_text(title), markup=False)
    columns = (TextColumn("{task.description}"), BarColumn(), MofNCompleteColumn(), TimeRemainingColumn())
    with Progress(*columns, console=terminal, transient=True, disable=not terminal.is_terminal) as progress:
        task = progress.add_task(spoken_text(title), total=None)
        yield lambda _what, done, total: progress.update(task, completed=done, total=total)


@contextmanager
def waiting(title: LiteralString | Phrase) -> Iterator[Callable[[], None]]:
    """Show on a terminal that something of unknown length goes on; yield what to call now and then."""
    terminal = Console(stderr=True)
    if not terminal.is_terminal:
        yield lambda: None
        return
    if terminal.is_dumb_terminal:
        terminal.print(spoken_text(title), markup=False)
        yield lambda: None
        return
    with terminal.status(spoken_text(title)):
        yield lambda: None
