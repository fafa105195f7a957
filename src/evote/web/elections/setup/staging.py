# SPDX-License-Identifier: GPL-3.0-or-later
"""The folders in which a vote is built or a change is tried, where neither pages nor the scheduler look."""

from __future__ import annotations

import secrets
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from evote.errors import EvoteError
from evote.languages import using_zone
from evote.office.box.stores.schema_removal import drop_shared_stores
from evote.office.remote.stored_state import read_state
from evote.phrases import Phrase
from evote.storage.files import hold_lock, is_folder, make_folder, paths_in, remove_tree, storing, try_lock
from evote.web.elections.database_urls import are_same_databases, saved_urls
from evote.web.elections.databases import note_schemas, shares_stores
from evote.web.elections.settings import Settings
from evote.web.elections.site_settings import is_name


@contextmanager
def staging_folder(settings: Settings, name: str) -> Iterator[Path]:
    """Lock a vote's name and yield a new folder's path. Unless the block moves it, it is erased with its schemas."""
    erase_leftovers(settings)
    # Never the same twice, so that a leftover whose databases are away does not keep the name.
    folder = settings.folder / "staging" / f"{name}.{secrets.token_hex(8)}"
    with hold_lock(settings.lock_path(name, "create")), using_zone(settings.zone.key):
        with storing(folder):
            make_folder(folder.parent, mode=0o700)
        try:
            yield folder
        finally:
            _erase(settings, folder)


def erase_leftovers(settings: Settings) -> None:
    """Erase what killed calls have left, whichever vote they were for."""
    for folder in _leftovers(settings):
        _erase(settings, folder)


def setup_warnings(settings: Settings) -> Iterator[Phrase]:
    """Yield a sentence for each leftover, and for each vote that an interrupted change keeps from opening."""
    for folder in _leftovers(settings):
        yield Phrase(
            "An interrupted call has left {path}, which may hold a roll. The next create(), change() or delete() "
            "erases it.",
            path=str(folder),
        )
    for name in settings.names():
        with suppress(EvoteError, OSError):  # the vote's own check reports what cannot be read
            if read_state(settings.folder_of(name)).submission == "withdrawn":
                with try_lock(settings.lock_path(name, "create")) as is_idle:
                    if is_idle:
                        yield Phrase(
                            "A change to the vote {name} is unfinished, so it will not open. Repeat the change.",
                            name=name,
                        )


def _leftovers(settings: Settings) -> Iterator[Path]:
    """Yield each folder that no call is using, while holding the lock of its name."""
    for folder in paths_in(settings.folder / "staging"):
        if is_name(folder.stem):
            with try_lock(settings.lock_path(folder.stem, "create")) as is_idle:
                if is_idle and is_folder(folder):
                    yield folder


def _erase(settings: Settings, folder: Path) -> None:
    with suppress(EvoteError, OSError):  # `check` reports the folder, and the next call tries again
        if not is_folder(folder):
            return
        if all(saved := saved_urls(folder)) and not shares_stores(settings, folder):
            if (urls := settings.databases) and urls != saved and are_same_databases(saved, urls):
                note_schemas(folder, urls)  # the password has changed since
            drop_shared_stores(folder)
        remove_tree(folder)
