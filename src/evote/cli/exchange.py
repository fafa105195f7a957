# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands that carry files between the office and trustees' own machines: export, collect."""

from __future__ import annotations

from pathlib import Path

import click

from evote.cli.sessions.carrying import say_collected
from evote.cli.terminal.console import say
from evote.cli.terminal.options import A_FOLDER, actor_option, folder_argument
from evote.office.office import Office
from evote.phrases import Phrase

medium_argument = click.argument("folder", metavar="FOLDER", type=A_FOLDER)


@click.command()
@folder_argument
@medium_argument
def export(directory: Path, folder: Path) -> None:
    """Copy what trustees need on machines of their own to a USB stick: the record, acts, the key; nothing secret.

    Run it again whenever something has changed. On the other machine, FOLDER is the DIR of every command of
    a trustee.

    Example: evote export election /media/usb/election
    """
    done = Office(directory).export(folder)
    say(
        Phrase(
            "{folder} holds {number} file of the election, {written} of them new or changed.",
            "{folder} holds {number} files of the election, {written} of them new or changed.",
            done.files,
            folder=folder,
            written=done.written,
        )
    )
    say("Nothing secret is among them. Take the medium out only after it was ejected.")
    say(
        "When trustees have worked with it, run: evote collect {directory} {folder}",
        directory=directory,
        folder=folder,
    )


@click.command()
@folder_argument
@medium_argument
@click.option(
    "--new-key", is_flag=True, help="Take a key that was dealt on the other machine in the place of ours."
)
@actor_option
def collect(directory: Path, folder: Path, actor: str, *, new_key: bool) -> None:
    """Bring what trustees posted from a USB stick into the election folder. Nothing good is ever replaced.

    Every file is checked; one that is wrong is named and left out. Exit status 1 if there is such a file.

    Example: evote collect election /media/usb/election
    """
    found = Office(directory, actor).collect(folder, new_key=new_key)
    say_collected(found)
    if found.refused:
        raise SystemExit(1)
