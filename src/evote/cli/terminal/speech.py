# SPDX-License-Identifier: GPL-3.0-or-later
"""The language of the command line: `--lang` before or after a command's name, help in the reader's language.

Texts of click are in our catalogues too. Only the command line binds the catalogues to the process; a program that
imports the library keeps its own language.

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

from evote.cli.terminal.voice import language_in_use, spoken_text, use_language
from evote.languages import CATALOGUES, DOMAIN, LANGUAGES, Language

_OPTION: Final = "--lang"


def _chosen(_context: click.Context, _option: click.Parameter, value: str | None) -> None:
    if value is not None:
        use_language(cast("Language", value))


def _lang_option() -> click.Option:
    return click.Option(
        [_OPTION],
        type=click.Choice(LANGUAGES),
        expose_value=False,
        is_eager=True,
        callback=_chosen,
        help="Output language; by default that of the locale.",
    )


def _asked_for(arguments: Sequence[str]) -> Language | None:
    """Return the language that the arguments ask for, before they are parsed: wrong usage is told in it too."""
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
def speaking(arguments: Sequence[str]) -> Iterator[None]:
    """Speak the language that the arguments or the locale ask for, in this block; click speaks it too.

    Args:
        arguments: What was typed after the program's name.

    Spec: LNG-2
    """
    use_language(_asked_for(arguments))
    before = gettext.textdomain(), gettext.bindtextdomain(DOMAIN), os.environ.get("LANGUAGE")
    gettext.bindtextdomain(DOMAIN, str(CATALOGUES))
    gettext.textdomain(DOMAIN)
    os.environ["LANGUAGE"] = language_in_use()  # processes that are started speak it too
    try:
        yield
    finally:
        gettext.textdomain(before[0])
        gettext.bindtextdomain(DOMAIN, before[1])
        os.environ.pop("LANGUAGE")
        if before[2] is not None:
            os.environ["LANGUAGE"] = before[2]
        use_language(None)


def localised(command: click.Command) -> click.Command:
    """Return a command with `--lang`, whose help speaks the language in use; a group's commands likewise.

    Args:
        command: As its module wrote it; it stays as it is.

    Spec: LNG-3
    """
    spoken = copy.copy(command)
    spoken.help = _translated(command.help)
    spoken.short_help = _translated(command.short_help)
    spoken.params = [_localised_parameter(one) for one in (*command.params, _lang_option())]
    spoken.options_metavar = spoken_text("[OPTIONS]")
    spoken._help_option = None  # noqa: SLF001 - click keeps it in the language in which it was first asked for
    if isinstance(spoken, click.Group):
        spoken.subcommand_metavar = spoken_text("COMMAND [ARGS]...")
        spoken.commands = {name: localised(one) for name, one in spoken.commands.items()}
    return spoken


def _translated(text: str | None) -> str | None:
    return spoken_text(inspect.cleandoc(text)) if text else text


def _localised_parameter(parameter: click.Parameter) -> click.Parameter:
    spoken: Any = copy.copy(parameter)
    if isinstance(parameter.type, click.Path):
        parameter.type.readable = False  # what cannot be read is no mistake of usage
    if isinstance(parameter, click.Option):
        spoken.help = _translated(parameter.help)
        valued = not (parameter.is_flag or parameter.count or isinstance(parameter.type, click.Choice))
        if valued and not parameter.is_bool_flag:
            spoken.metavar = spoken_text(parameter.metavar or parameter.type.name.upper())
    elif not isinstance(parameter.type, click.Choice):
        spoken.metavar = spoken_text(parameter.metavar or str(parameter.name).upper())
    return cast("click.Parameter", spoken)
