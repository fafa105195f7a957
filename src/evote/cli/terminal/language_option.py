# SPDX-License-Identifier: GPL-3.0-or-later
"""The language of the command line: `--lang` before or after a command's name, help in the reader's language.

Our catalogues include click's own messages. Only the command line binds them to the process; a program that imports the
library keeps its own language.

Spec: LNG-2, LNG-3
"""

from __future__ import annotations

import copy
import gettext
import inspect
import os
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from itertools import pairwise
from typing import Any, Final, cast

import click

from evote.cli.terminal.i18n import language_in_use, set_language, translated
from evote.languages import CATALOGUES, DOMAIN, LANGUAGES, Language

_OPTION: Final = "--lang"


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
    """Find `--lang` before the arguments are parsed, so that usage errors are translated too."""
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
    """Use the language of the arguments or the locale in this block, including for click's messages.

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
    spoken = copy.copy(command)
    spoken.help = _translated_help(command.help)
    spoken.short_help = _translated_help(command.short_help)
    spoken.params = [_localised_parameter(parameter) for parameter in (*command.params, _lang_option())]
    spoken.options_metavar = translated("[OPTIONS]")
    spoken._help_option = None  # noqa: SLF001 - click keeps it in the language in which it was first asked for
    if isinstance(spoken, click.Group):
        spoken.subcommand_metavar = translated("COMMAND [ARGS]...")
        spoken.commands = {name: localised(subcommand) for name, subcommand in spoken.commands.items()}
    return spoken


def _translated_help(text: str | None) -> str | None:
    return translated(inspect.cleandoc(text)) if text else text


def _localised_parameter(parameter: click.Parameter) -> click.Parameter:
    spoken: Any = copy.copy(parameter)
    if isinstance(parameter.type, click.Path):
        parameter.type.readable = False  # an unreadable file is not a usage error
    if isinstance(parameter, click.Option):
        spoken.help = _translated_help(parameter.help)
        valued = not (parameter.is_flag or parameter.count or isinstance(parameter.type, click.Choice))
        if valued and not parameter.is_bool_flag:
            spoken.metavar = translated(parameter.metavar or parameter.type.name.upper())
    elif not isinstance(parameter.type, click.Choice):
        spoken.metavar = translated(parameter.metavar or str(parameter.name).upper())
    return cast("click.Parameter", spoken)
