# SPDX-License-Identifier: GPL-3.0-or-later
"""Texts and refusals in the language in use. `evote --help` loads this module, so it imports nothing heavy."""

from __future__ import annotations

import re
import sys
from typing import Any, LiteralString

import click

from evote.errors import EvoteError
from evote.languages import Language, language_of_locale, say_in
from evote.phrases import Phrase, printable

_NO_BREAK_SPACES = ("\u00a0", "\u202f")
_SEGMENTS = re.compile("[\u00a0\u202f]|[^\u00a0\u202f]+")
_language: Language | None = None


class Refusal(click.ClickException):
    """A refusal: one sentence on standard error, exit status 1. `reason` holds it in English, for programs."""

    exit_code = 1

    def __init__(self, text: LiteralString | Phrase | EvoteError, **values: object) -> None:
        super().__init__(format_error(text) if isinstance(text, EvoteError) else translated(text, **values))
        self.reason = str(Phrase(text, **values) if isinstance(text, str) else text)
        self.error = text if isinstance(text, EvoteError) else None

    def show(self, file: Any = None) -> None:
        """Print the sentence."""
        click.echo(f"evote: {escape_controls(self.message)}", file=file or sys.stderr)


class Misuse(Refusal):
    """A mistake in the arguments of a command whose exit status 1 is a verdict: exit status 2.

    Spec: ANS-7
    """

    exit_code = 2


class Unchecked(Refusal):
    """The "could not check" answer: exit status 3.

    Spec: ANS-2
    """

    exit_code = 3

    def __init__(self, text: LiteralString | Phrase | EvoteError, **values: object) -> None:
        cause = Refusal(text, **values)
        super().__init__(Phrase("Could not be checked or finished: {reason}", reason=cause.message))
        self.reason = cause.reason


def format_error(error: EvoteError) -> str:
    """Format an error as one line, with its subject and check."""
    text = translated(error)
    told = error.subject in text or error.subject in str(error)
    where = "" if told else f"{error.subject}: "
    return f"{where}{text}" + (f" [{error.check}]" if error.check else "")


def escape_controls(text: str) -> str:
    """Neutralise terminal control characters, keeping the non-breaking spaces of French punctuation."""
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
    """Translate a template, phrase or error; `number` selects between `text` and `plural`."""
    phrase = Phrase(text, plural, number, **values) if isinstance(text, str) else text
    return say_in(language_in_use(), phrase)
