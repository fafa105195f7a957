# SPDX-License-Identifier: GPL-3.0-or-later
"""Arguments and options that many commands share."""

from __future__ import annotations

from getpass import getuser
from pathlib import Path

import click

from evote.cli.terminal.keyboard import keyboard
from evote.disk import printable

WANTS_JSON = "evote.json"


def _note_json(context: click.Context, _option: click.Parameter, wanted: bool) -> bool:
    context.meta[WANTS_JSON] = wanted
    return wanted


def _silence_keys(context: click.Context, _option: click.Parameter, code_file: Path | None) -> Path | None:
    """Show nothing of a code that is typed before it is asked for."""
    if code_file is None:
        context.find_root().with_resource(keyboard())
    return code_file


folder_argument = click.argument("directory", metavar="DIR", type=click.Path(file_okay=False, path_type=Path))


json_option = click.option(
    "--json", "as_json", is_flag=True, callback=_note_json, help="Print one JSON object."
)


share_option = click.option(
    "--share",
    "share_file",
    required=True,
    type=click.Path(dir_okay=False, path_type=Path),
    help="Share file.",
)


code_file_option = click.option(
    "--code-file",
    type=click.Path(dir_okay=False, path_type=Path),
    callback=_silence_keys,
    help="Read the activation code from a file instead of asking.",
)


signed_option = click.option(
    "--signed",
    is_flag=True,
    help="Ask for the bureau's signatures in mode TEST too; in mode REAL they are always needed.",
)


def _user() -> str:
    """Return the name under which whoever runs this is signed in on this machine."""
    try:
        return printable(getuser()) or "unknown"
    except (OSError, KeyError):  # a user without a name
        return "unknown"


actor_option = click.option(
    "--actor",
    default=_user,
    metavar="NAME",
    help="Who does this, for the log of operations, which is published; by default this machine's user.",
)


class Commands(click.Group):
    """A group of commands, listed in the order of an election."""

    def list_commands(self, ctx: click.Context) -> list[str]:  # noqa: ARG002 - click passes it
        """Return the commands in the order in which they were added."""
        return list(self.commands)


workers_option = click.option(
    "--workers",
    type=click.IntRange(1, 1024),
    default=None,
    metavar="N",
    help="Processes that verify ballots; by default one for each free core.",
)
