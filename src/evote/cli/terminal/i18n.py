# SPDX-License-Identifier: GPL-3.0-or-later
"""The output language (`--lang`), translation of messages and help, and the exceptions that end a command.

`evote --help` loads this module, so it imports nothing heavy. Only the command line binds click's own messages to our
catalogues; a program that imports the library keeps its own language.

LNG-2: Commands use the language of `--lang`, or else of the first of `LANGUAGE`, `LC_ALL`, `LC_MESSAGES` and `LANG`
that is set, or else English (on Windows, that of the regional format).

Spec: LNG-2, LNG-3
"""

from __future__ import annotations

import copy
import gettext
import inspect
import os
import re
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from itertools import pairwise
from typing import Any, Final, LiteralString, cast

import click

from evote.errors import EvoteError
from evote.languages import CATALOGUES, DOMAIN, LANGUAGES, Language, language_of_locale, translate
from evote.phrases import Phrase, printable
from evote.storage.tables.open_questions import OpenQuestionError

_NO_BREAK_SPACES = ("\u00a0", "\u202f")
_SEGMENTS = re.compile("[\u00a0\u202f]|[^\u00a0\u202f]+")
_language: Language | None = None
_OPTION: Final = "--lang"


class Refusal(click.ClickException):
    """The error with which a command refuses a request: one sentence on standard error, and exit status 1.

    `reason` is its English text.
    """

    exit_code = 1

    def __init__(self, text: LiteralString | Phrase | EvoteError, **values: object) -> None:
        super().__init__(format_error(text) if isinstance(text, EvoteError) else translated(text, **values))
        self.reason = str(Phrase(text, **values) if isinstance(text, str) else text)
        self.error = text if isinstance(text, EvoteError) else None

    def show(self, file: Any = None) -> None:
        """Print this error's message to standard error, or to `file`."""
        click.echo(f"evote: {escape_controls(self.message)}", file=file or sys.stderr)


class Misuse(Refusal):
    """A wrong command-line argument, reported with exit status 2 because status 1 means that evidence is invalid.

    Spec: ANS-7
    """

    exit_code = 2


class Unchecked(Refusal):
    """The error of a command that could not finish or reach a verdict, as when a disk fails: exit status 3.

    Spec: ANS-2
    """

    exit_code = 3

    def __init__(self, text: LiteralString | Phrase | EvoteError, **values: object) -> None:
        cause = Refusal(text, **values)
        super().__init__(Phrase("Could not be checked or finished: {reason}", reason=cause.message))
        self.reason = cause.reason


def usage_error(text: LiteralString, **values: object) -> click.UsageError:
    """Return a translated error that click prints below the command's usage line, with exit status 2."""
    return click.UsageError(translated(text, **values))


def format_error(error: EvoteError) -> str:
    """Format an error as one translated line, with the file or person concerned and the id of the broken rule."""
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
    """Set the command line's output language; None selects the language of the system locale."""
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
    """Translate a template, phrase or error into the output language; `number` selects `text` or `plural`."""
    phrase = Phrase(text, plural, number, **values) if isinstance(text, str) else text
    return translate(
        language_in_use(), phrase.for_commands if isinstance(phrase, OpenQuestionError) else phrase
    )


def _on_lang_option(_context: click.Context, _option: click.Parameter, value: str | None) -> None:
    if value is not None:
        set_language(cast("Language", value))


def _lang_option() -> click.Option:
    return click.Option(
        [_OPTION],
        type=click.Choice(LANGUAGES),
        expose_value=False,
        is_eager=True,
        callback=_on_lang_option,
        help="Output language; by default that of the locale.",
    )


def _language_argument(arguments: Sequence[str]) -> Language | None:
    """Find the value of `--lang` before click parses the arguments, so that usage errors are translated too."""
    found: str | None = None
    for argument, following in pairwise([*arguments, ""]):
        if argument == "--":
            break
        if argument == _OPTION:
            found = following
        elif argument.startswith(_OPTION + "="):
            found = argument.removeprefix(_OPTION + "=")
    return next((language for language in LANGUAGES if language == found), None)


@contextmanager
def command_language(arguments: Sequence[str]) -> Iterator[None]:
    """Within the block, use the language of `--lang`, or else of the locale, for all output, including click's own.

    Spec: LNG-2
    """
    set_language(_language_argument(arguments))
    before = gettext.textdomain(), gettext.bindtextdomain(DOMAIN), os.environ.get("LANGUAGE")
    gettext.bindtextdomain(DOMAIN, str(CATALOGUES))
    gettext.textdomain(DOMAIN)
    os.environ["LANGUAGE"] = language_in_use()  # inherited by child processes
    try:
        yield
    finally:
        gettext.textdomain(before[0])
        gettext.bindtextdomain(DOMAIN, before[1])
        os.environ.pop("LANGUAGE")
        if before[2] is not None:
            os.environ["LANGUAGE"] = before[2]
        set_language(None)


def localised(command: click.Command) -> click.Command:
    """Return a copy of a command and its subcommands, with `--lang` added and the help translated.

    Spec: LNG-3
    """
    copied = copy.copy(command)
    copied.help = _translated_help(command.help)
    copied.short_help = _translated_help(command.short_help)
    copied.params = [_localised_parameter(parameter) for parameter in (*command.params, _lang_option())]
    copied.options_metavar = translated("[OPTIONS]")
    copied._help_option = None  # noqa: SLF001 - click keeps it in the language in which it was first asked for
    if isinstance(copied, click.Group):
        copied.subcommand_metavar = translated("COMMAND [ARGS]...")
        copied.commands = {name: localised(subcommand) for name, subcommand in copied.commands.items()}
    return copied


def _translated_help(text: str | None) -> str | None:
    return translated(inspect.cleandoc(text)) if text else text


def _localised_parameter(parameter: click.Parameter) -> click.Parameter:
    """Return a copy of a click option or argument with its help and placeholder translated."""
    copied: Any = copy.copy(parameter)
    if isinstance(parameter.type, click.Path):
        parameter.type.readable = False  # an unreadable file is not a usage error
    if isinstance(parameter, click.Option):
        copied.help = _translated_help(parameter.help)
        valued = not (parameter.is_flag or parameter.count or isinstance(parameter.type, click.Choice))
        if valued and not parameter.is_bool_flag:
            copied.metavar = translated(parameter.metavar or parameter.type.name.upper())
    elif not isinstance(parameter.type, click.Choice):
        copied.metavar = translated(parameter.metavar or str(parameter.name).upper())
    return cast("click.Parameter", copied)
