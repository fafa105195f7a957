# SPDX-License-Identifier: GPL-3.0-or-later
"""Arguments and options that many commands share, and checks of path arguments.

ANS-7: A mistyped path or id, or a call out of order, is the caller's mistake and no verdict. In a command whose exit
status 1 is a verdict, a mistyped path gives status 2.

Spec: ANS-7
"""

from __future__ import annotations

from collections.abc import Callable
from functools import reduce
from getpass import getuser
from os import PathLike
from pathlib import Path
from typing import Any, ClassVar

import click

from evote._core.manifest.regime import REGIMES
from evote._core.record import paths
from evote.cli.terminal.i18n import Misuse, translated
from evote.cli.terminal.raw_keyboard_input import keyboard
from evote.errors import NoRecord, ParameterError, StateError, TooEarly
from evote.phrases import printable
from evote.storage.election.outside_record import verify_outside_record
from evote.storage.election.packed_record import open_if_packed
from evote.storage.election.record_folder import ElectionFolder, RecordFolder
from evote.storage.files import exists
from evote.storage.folder_or_address import is_address


class _Path(click.Path):
    """A path that is no database's address. The commands that may meet a web address have their own answer to it."""

    def convert(
        self, value: str | PathLike[str], param: click.Parameter | None, ctx: click.Context | None
    ) -> Any:
        if is_address(value) and not str(value).lower().startswith(("http:", "https:")):
            raise Misuse("An address was given where the path of a file or folder is expected.")
        return super().convert(value, param, ctx)


class _OutputPath(_Path):
    """A path to which a command writes what the user asks for."""

    def convert(
        self, value: str | PathLike[str], param: click.Parameter | None, ctx: click.Context | None
    ) -> Any:
        path = super().convert(value, param, ctx)
        try:
            verify_outside_record(path)
        except ParameterError as error:
            raise Misuse(error) from error
        return path


FILE_PATH = _Path(dir_okay=False, path_type=Path)
FOLDER_PATH = _Path(file_okay=False, path_type=Path)
FILE_OR_FOLDER_PATH = _Path(path_type=Path)
OUT_FILE = _OutputPath(dir_okay=False, path_type=Path)
OUT_FOLDER = _OutputPath(file_okay=False, path_type=Path)
OUT_FILE_OR_FOLDER = _OutputPath(path_type=Path)
Decorator = Callable[[Callable[..., None]], Callable[..., None]]


def combined(*parameters: Decorator) -> Decorator:
    """Return one decorator that adds these arguments and options to a command, in this order."""
    return lambda command: reduce(lambda inner, add: add(inner), reversed(parameters), command)


def disable_echo(context: click.Context, _option: click.Parameter, code_file: Path | None) -> Path | None:
    """Turn terminal echo off unless `--code-file` is given, in case an activation code is typed before its prompt."""
    if code_file is None:
        context.find_root().with_resource(keyboard())
    return code_file


folder_argument = click.argument("directory", metavar="DIR", type=FOLDER_PATH)


json_option = click.option("--json", "as_json", is_flag=True, help="Print one JSON object.")


code_file_option = click.option(
    "--code-file",
    type=FILE_PATH,
    callback=disable_echo,
    help="Read the activation code from a file instead of asking.",
)


share_arguments = combined(
    folder_argument,
    click.option("--share", "share_file", required=True, type=FILE_PATH, help="Share file."),
    code_file_option,
)
"""The parameters of every command that unlocks a trustee's key share."""


signed_option = click.option(
    "--signed",
    is_flag=True,
    help="Ask for the committee's signatures in TEST mode too; in REAL mode they are always needed.",
)


_SHARED_ACCOUNTS = ("", "root", "admin", "administrator", "administrateur", "evote", "www-data")


def _default_actor() -> str:
    """Return the user's login name, or "organiser" if that names no person."""
    try:
        name = printable(getuser())
    except (OSError, KeyError, ImportError):  # a user without a name, or no `pwd` module to look it up
        name = ""
    return "organiser" if name.lower() in _SHARED_ACCOUNTS else name


actor_option = click.option(
    "--actor",
    default=_default_actor,
    metavar="NAME",
    help="Name to enter in the published log of operations; by default this machine's user.",
)


class OrderedGroup(click.Group):
    """A click group that lists its commands in the order of their definition, not alphabetically."""

    def list_commands(self, ctx: click.Context) -> list[str]:  # noqa: ARG002 - click passes it
        """Return the commands in the order in which they were added."""
        return list(self.commands)


workers_option = click.option(
    "--workers",
    type=click.IntRange(1, 1024),
    default=None,
    metavar="N",
    help="Processes that verify ballots; by default one per free core.",
)


class DefaultCommandGroup(OrderedGroup):
    """A click group that runs its `DEFAULT` subcommand if the first argument, such as a folder, names no subcommand."""

    DEFAULT: ClassVar[str] = "guided"

    def collect_usage_pieces(self, ctx: click.Context) -> list[str]:
        """Add DIR to the usage line as an alternative to a command."""
        options, *others = super().collect_usage_pieces(ctx)
        return [options, "DIR |", *others]

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Resolve a command name, falling back on the default command."""
        is_folder = bool(args) and not args[0].startswith("-") and args[0] not in self.commands
        return super().resolve_command(ctx, [self.DEFAULT, *args] if is_folder else args)


out_option = click.option(
    "--out",
    type=OUT_FOLDER,
    help="Post to FOLDER/inbox instead, for evote collect, if DIR is read-only.",
)


record_option = click.option(
    "--record", required=True, type=FILE_OR_FOLDER_PATH, help="The record's folder, or its tar file."
)


def open_record_argument(path: Path) -> RecordFolder:
    """Open the record in the folder or tar file that the user has given; raise `Misuse` if there is none."""
    try:
        folder = RecordFolder(open_if_packed(path))
        folder.verify_is_record()
    except (NoRecord, TooEarly) as error:
        raise Misuse(error) from error
    return folder


def verify_exist(*given_paths: Path | None) -> None:
    """Raise `Misuse` if one of the paths does not exist; None stands for an omitted option."""
    for path in given_paths:
        if path is not None and not exists(path):
            raise Misuse("{folder} does not exist.", folder=printable(path))


def verify_is_election(directory: Path, *, sealed: bool = False) -> None:
    """Raise `Misuse` unless `directory` is an election folder or a trustee's copy; with `sealed`, it must be sealed."""
    verify_exist(directory)
    folder = ElectionFolder(directory)
    is_record = exists(directory / paths.SEAL)
    if is_record or not (folder.is_office or folder.is_sealed or exists(directory / paths.MANIFEST)):
        error = StateError(
            "{directory} is not an election folder.", directory=printable(directory), check="BOX-12"
        )
        raise Misuse(error)
    if sealed:
        open_record_argument(folder.record.path)


def parse_assignments(
    _context: click.Context, _option: click.Parameter, given: tuple[str, ...]
) -> dict[str, str]:
    """Turn repeated `NAME=VALUE` arguments into a dictionary; a callback for click."""
    found = {
        name.strip(): value.strip() for name, sign, value in (item.partition("=") for item in given) if sign
    }
    if len(found) < len(given) or "" in found:
        raise click.BadParameter(translated("Write NAME=VALUE, and each name only once."))
    return found


regime_option = click.option(
    "--regime",
    type=click.Choice(list(REGIMES)),
    help="The rules under which the election is held: the organisation's own, or those of a French works council or "
    "civil service election.",
)
