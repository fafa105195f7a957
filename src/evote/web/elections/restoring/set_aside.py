# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore replaces is kept until somebody erases it, and `check` names it meanwhile.

Spec: BAK-36, BAK-37
"""

from __future__ import annotations

import os
import secrets
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Final

from evote.errors import EvoteError
from evote.office.box.stores.ballot_sealing_key import erase_slot_keys_in
from evote.office.box.stores.database_locations import has_database_owner
from evote.office.box.stores.surviving_tables import database_name, schemas_set_aside
from evote.office.remote.server_key import erase_server_key_in
from evote.office.restore_sources import read_owner
from evote.phrases import Phrase, printable
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.files import (
    exists,
    make_folder,
    move,
    paths_in,
    read_bounded,
    storing,
    try_lock,
    write_durably,
)
from evote.web.elections.database_urls import saved_urls
from evote.web.elections.settings import Settings
from evote.web.elections.site_settings import is_name

WORK_FOLDER: Final = "restoring"
SET_ASIDE: Final = "set-aside"
UNFINISHED: Final = "private/restore-unfinished"
"""Moves into place with a restored vote, and stays until the call returns."""
_NOTE: Final = ".path"


def holds_vote(folder: Path) -> bool:
    """Tell whether a vote, even a damaged one, can be seen in a folder."""
    with suppress(EvoteError):  # a dead disk
        return exists(folder / DRAFT_FILE) or has_database_owner(folder / "private")
    return False


def _new_path(settings: Settings, name: str, suffix: str = "") -> Path:
    with storing(parent := settings.folder / SET_ASIDE):
        make_folder(parent, mode=0o700)
    return parent / f"{name}.{secrets.token_hex(4)}{suffix}"


def set_folder_aside(settings: Settings, name: str, *, note: Path | None = None) -> None:
    """Move a vote's folder, if there is one, to where it is not served. Its new path is first written to `note`."""
    if exists(folder := settings.folder_of(name)):
        aside = _new_path(settings, name)
        if note:
            write_durably(note, os.fsencode(aside), mode=0o600)
        with storing(folder):
            move(folder, aside)


def noted_folder(note: Path) -> Path | None:
    """Return the folder that a note names, if a vote is there."""
    if exists(note) and holds_vote(folder := Path(os.fsdecode(read_bounded(note, 4096)))):
        return folder
    return None


def erase_keys_set_aside(settings: Settings, name: str) -> None:
    """Erase the keys in the former folders of a vote that continues: with two backups, they link voters to ballots."""
    owner = read_owner(settings.folder_of(name) / "private")
    for folder in paths_in(settings.folder / SET_ASIDE, f"{name}.*"):
        with suppress(EvoteError):  # it may be damaged, and `check` asks for its erasure
            if folder.suffix != _NOTE and read_owner(private := folder / "private") == owner:
                erase_slot_keys_in(private)
                erase_server_key_in(private)


def note_old_folder(settings: Settings, name: str, folder: Path) -> None:
    """Remember a replaced folder that lies elsewhere, perhaps on a disk that cannot be written."""
    if folder not in old_folders(settings, name):
        write_durably(_new_path(settings, name, _NOTE), os.fsencode(folder), mode=0o600)


def old_folders(settings: Settings, name: str = "*") -> Iterator[Path]:
    """Yield the folders that restores have replaced, and that are still there."""
    for path in paths_in(settings.folder / SET_ASIDE, f"{name}.*"):
        if path.suffix != _NOTE:
            yield path
        elif noted := noted_folder(path):
            yield noted


def restore_leftovers(settings: Settings) -> Iterator[Phrase]:
    """Yield a sentence for each copy of the voters' data that a restore has left."""
    with suppress(EvoteError):  # the probes report a disk or a database that fails
        for folder in old_folders(settings):
            yield Phrase(
                "A restore has replaced {folder}, which holds secrets: erase it once it is no longer needed.",
                folder=printable(folder),
            )
        yield from _interrupted(settings)
    urls = set(settings.databases or ())
    with suppress(EvoteError):  # as above
        for name in settings.names():
            urls.update(filter(None, saved_urls(settings.folder_of(name))))
    for url in sorted(urls):
        with suppress(EvoteError):  # as above
            for schema in schemas_set_aside(url):
                yield Phrase(
                    "A restore has set tables aside in the schema {schema} of the database {name}: drop that schema "
                    "once it is no longer needed.",
                    schema=printable(schema),
                    name=database_name(url),
                )


def _interrupted(settings: Settings) -> Iterator[Phrase]:
    for folder in paths_in(settings.folder / WORK_FOLDER):
        if is_name(folder.name):
            with try_lock(settings.lock_path(folder.name, "restore")) as is_free:
                if is_free and exists(folder):
                    yield Phrase(
                        "A restore or a dry run was interrupted, and {folder} holds secrets: repeat that call.",
                        folder=printable(folder),
                    )
    for name in settings.names():
        if exists(marker := settings.folder_of(name) / UNFINISHED):
            with try_lock(settings.lock_path(name, "restore")) as is_free:
                if is_free and exists(marker):
                    yield Phrase(
                        "A restore of {name} was interrupted after the vote was in place: repeat that call.",
                        name=name,
                    )
