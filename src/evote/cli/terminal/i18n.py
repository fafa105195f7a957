# SPDX-License-Identifier: GPL-3.0-or-later
"""The output language, translation of messages, and the exceptions that end a command with a message.

`evote --help` loads this module, so it imports nothing heavy.
"""

from __future__ import annotations

import re
import sys
from typing import Any, LiteralString

import click

from evote.errors import EvoteError
from evote.languages import Language, language_of_locale, translate
from evote.phrases import Phrase, printable

_NO_BREAK_SPACES = ("\u00a0", "\u202f")
_SEGMENTS = re.compile("[\u00a0\u202f]|[^\u00a0\u202f]+")
_language: Language | None = None


class Refusal(click.ClickException):
    """A command's refusal: one sentence on standard error, exit status 1. `reason` is its English text."""

    exit_code = 1

    def __init__(self, text: LiteralString | Phrase | EvoteError, **values: object) -> None:
        super().__init__(format_error(text) if isinstance(text, EvoteError) else translated(text, **values))
        self.reason = str(Phrase(text, **values) if isinstance(text, str) else text)
        self.error = text if isinstance(text, EvoteError) else None

    def show(self, file: Any = None) -> None:
        """Print the message to standard error, or to `file`."""
        click.echo(f"evote: {escape_controls(self.message)}", file=file or sys.stderr)


class Misuse(Refusal):
    """A wrong argument, reported with exit status 2 because the command uses 1 for "invalid".

    Spec: ANS-7
    """

    exit_code = 2


class Unchecked(Refusal):
    """A command that could not finish or reach a verdict, as when a disk fails: exit status 3.

    Spec: ANS-2
    """

    exit_code = 3

    def __init__(self, text: LiteralString | Phrase | EvoteError, **values: object) -> None:
        cause = Refusal(text, **values)
        super().__init__(Phrase("Could not be checked or finished: {reason}", reason=cause.message))
        self.reason = cause.reason


def format_error(error: EvoteError) -> str:
    """Format an error as one translated line, with the file or person concerned and the rule's id."""
    text = translated(error)
    told = error.subject in text or error.subject in str(error)
    where = "" if told else f"{error.subject}: "
    return f"{where}{text}" + (f" [{error.check}]" if error.check else "")


def escape_controls(text: str) -> str:
    """Escape terminal control characters, keeping the non-breaking spaces of French punctuation."""
    return _SEGMENTS.sub(
        lambda found: found[0] if found[0] in _NO_BREAK_SPACES else printable(found[0]), text
    )


def set_language(language: Language | None) -> None:
    """Set the output language; None selects the locale's."""
    global _language  # noqa: PLW0603 - one process speaks to one person
    _language = language


def language_chosen() -> Language | None:
    """Return the language given with `--lang`, if any."""
    return _language


def language_in_use() -> Language:
    """Return the output language: `--lang`, or else the locale's."""
    return _language or language_of_locale()


def translated(
    text: LiteralString | Phrase | Exception, plural: LiteralString = "", number: int = 1, /, **values: object
) -> str:
    """Return a template, phrase or error in the output language; `number` selects `text` or `plural`."""
    phrase = Phrase(text, plural, number, **values) if isinstance(text, str) else text
    return translate(language_in_use(), phrase)
