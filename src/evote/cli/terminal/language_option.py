# SPDX-License-Identifier: GPL-3.0-or-later
"""The `--lang` option, accepted before or after a command's name, and the translation of help texts.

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
    """Set the output language when click parses `--lang`."""
    if value is not None:
        set_language(cast("Language", value))


def _lang_option() -> click.Option:
    """Return a new `--lang` option, which is added to every command."""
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
    """Translate a help text, if there is one."""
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
