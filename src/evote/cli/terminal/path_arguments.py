# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking path arguments, so that a mistyped path exits with status 2 (usage) and never with 1 (invalid).

Spec: ANS-7
"""

from __future__ import annotations

from pathlib import Path

import click

from evote.board.record_folder import ElectionFolder, RecordFolder
from evote.cli.terminal.i18n import Misuse
from evote.cli.terminal.options import FOLDER_PATH
from evote.errors import NoRecord, StateError, TooEarly
from evote.phrases import printable
from evote.record import layout
from evote.storage.files import exists

record_option = click.option("--record", required=True, type=FOLDER_PATH, help="The record's folder.")


def open_record_argument(path: Path) -> RecordFolder:
    """Return the record folder at a path given by the user; raise `Misuse` if there is none."""
    folder = RecordFolder(path)
    try:
        folder.verify_is_record()
    except (NoRecord, TooEarly) as error:
        raise Misuse(error) from error
    return folder


def verify_exist(*paths: Path | None) -> None:
    """Raise `Misuse` if one of the paths does not exist; None stands for an omitted option."""
    for path in paths:
        if path is not None and not exists(path):
            raise Misuse("{folder} does not exist.", folder=printable(path))


def verify_is_election(directory: Path, *, sealed: bool = False) -> None:
    """Raise `Misuse` unless `directory` is an election folder or a copy; with `sealed`, a sealed one."""
    verify_exist(directory)
    folder = ElectionFolder(directory)
    is_record = exists(directory / layout.SEAL)
    if is_record or not (folder.is_office or folder.is_sealed or exists(directory / layout.MANIFEST)):
        error = StateError(
            "{directory} is not an election folder.", directory=printable(directory), check="BOX-12"
        )
        raise Misuse(error)
    if sealed:
        open_record_argument(folder.record.path)
