# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote export` and `evote collect`: carrying files between the office and trustees' machines on a USB drive."""

from __future__ import annotations

from pathlib import Path

import click

from evote.cli.terminal.console import say, spinner
from evote.cli.terminal.options import FOLDER_PATH, actor_option, folder_argument
from evote.office.organiser_api import Office
from evote.office.wizard.file_transfer import show_collected

medium_argument = click.argument("folder", metavar="FOLDER", type=FOLDER_PATH)


@click.command()
@folder_argument
@medium_argument
def export(directory: Path, folder: Path) -> None:
    """Copy what trustees need on their own machines to a USB stick: the record, acts, the key; nothing secret.

    Run it again whenever something has changed. On the other machine, FOLDER is the DIR for every trustee command.

    Example: evote export election /media/usb/election
    """
    with spinner("Exporting the election"):
        done = Office(directory).export(folder)
    say(
        "{folder} holds {number} file of the election, {written} of them new or changed.",
        "{folder} holds {number} files of the election, {written} of them new or changed.",
        done.files,
        folder=folder,
        written=done.written,
    )
    say("None of them is secret. Eject the medium before removing it.")
    say(
        "When the trustees are done with it, run: evote collect {directory} {folder}",
        directory=directory,
        folder=folder,
    )


@click.command()
@folder_argument
@medium_argument
@click.option("--new-key", is_flag=True, help="Replace the key here with one dealt on the other machine.")
@actor_option
def collect(directory: Path, folder: Path, actor: str, *, new_key: bool) -> None:
    """Copy what trustees posted from a USB stick into the election folder. Valid files are never replaced.

    Every file is checked; an invalid one is reported and skipped. Exit status 1 if there is such a file.

    Example: evote collect election /media/usb/election
    """
    found = Office(directory, actor).collect(folder, new_key=new_key)
    show_collected(found)
    if found.refused:
        raise SystemExit(1)
