# SPDX-License-Identifier: GPL-3.0-or-later
"""The slot key: the only link between voters, sealed ballots and published ballots.

It encrypts unpublished ballots and derives the tickets of unfinished casts. It is kept outside both databases, their
archives and their backups, and is replaced after every publication. After that, no copy of the databases can show which
sealed ballot became which published one.

Spec: BOX-4, BOX-15
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Final

from evote._core.protocol.slot_key import KEY_BYTES, VERSIONED_KEY_BYTES, SlotKey
from evote.errors import CouldNotCheck, StateError, WrongFile
from evote.phrases import printable
from evote.storage.election.spare_folder import (
    SPARE_MARK,
    configured_spare,
    is_restored_elsewhere,
    writable_spare,
)
from evote.storage.file_location_type import Location
from evote.storage.files import (
    exists,
    is_file,
    is_folder,
    overwrite,
    paths_in,
    read_bounded,
    remove_file,
    write_durably,
)

FILE: Final = "slot.key"
_NEXT: Final = "slot.key.next"
_HELD: Final = "slot.key.held"


class SlotKeyFiles:
    """The files of the slot key, which encrypts stored ballots until they are published.

    They are `slot.key`, plus `slot.key.next` during replacement, in the private and spare folders.

    The box's state identifies the valid key, and `settle` recovers it after a crash. The spare folder, on another disk,
    is never created here; it is skipped while the marker written by `mark_spare` is not visible.

    Spec: BOX-15
    """

    def __init__(self, private: Location, spare: Location | None = None) -> None:
        self._private = private
        self._spare = spare

    @property
    def _folders(self) -> tuple[Location, ...]:
        folders = [self._private, writable_spare(self._private)]
        with suppress(CouldNotCheck):  # vote on without the spare; the integrity check reports it
            if (
                self._spare is not None
                and is_file(self._spare / SPARE_MARK)
                and not is_restored_elsewhere(self._private)
            ):
                folders.append(self._spare)
        return tuple(filter(None, folders))

    @property
    def spare_is_away(self) -> bool:
        """Whether the folder for spare copies of the slot key is configured but unavailable.

        It may still hold an old key.
        """
        spares = filter(None, (self._spare, configured_spare(self._private)))
        return not all(is_file(spare / SPARE_MARK) for spare in spares)

    def current(self) -> SlotKey:
        """Return the key for unpublished ballots from `slot.key`, not checked against the box's state.

        Raises `StateError` if it is missing (BOX-15).
        """
        if (key := self.find()) is None:
            raise _missing()
        return key

    def find(self) -> SlotKey | None:
        """Return the key for unpublished ballots from `slot.key`, or None if the file holds none.

        After a crash, `settle` may still recover it.
        """
        if key := _read(self._private / FILE):  # a cast must not wait for another disk
            return key
        return next(filter(None, (_read(path) for path in _paths(self._folders, FILE))), None)

    def prepare(self, key: SlotKey | None = None) -> SlotKey:
        """Write the next key for unpublished ballots (a fresh one by default), and return it.

        The current key stays until `settle`.
        """
        key = key or SlotKey.generate()
        for path in _paths(self._folders, _NEXT):
            write_durably(path, key.key, mode=0o600)
        return key

    def settle(self, mark: bytes) -> None:
        """Make the key with this identifier the current key for unpublished ballots, and erase all others.

        Raises `StateError` if it is missing, since the sealed ballots cannot be read without it (BOX-15).
        """
        folders = self._folders
        found = {path: _read(path) for path in _paths(folders, FILE, _NEXT)}
        key = next((key for key in found.values() if key is not None and key.mark == mark), None)
        if key is None:
            raise _missing()
        _erase_unfinished(folders)
        if [found[path] for path in _paths(folders, FILE)] != [key] * len(folders):
            # A copy of the valid key exists at every step, so a crash cannot lose it.
            for path, other in found.items():
                if other != key:
                    _erase(path)
            for path in _paths(folders, FILE):
                write_durably(path, key.key, mode=0o600)
        for path in _paths(folders, _NEXT):
            _remove(path)

    def destroy(self) -> None:
        """Erase every copy of the slot key, which encrypts unpublished ballots."""
        _erase_unfinished(self._folders)
        for path in _paths(self._folders, _HELD, FILE, _NEXT):
            _remove(path)


def slot_keys_in(folder: Location) -> dict[str, SlotKey]:
    """Return the slot keys in a private or spare folder, by file name."""
    return {name: key for name in (FILE, _NEXT) if (key := _read(folder / name))}


def hold_key(private: Location) -> None:
    """Keep the present slot key in the spare beyond its replacement (BAK-3). The caller holds the exclusive lock."""
    erase_held_key(private)
    if (spare := writable_spare(private)) and (key := _read(private / FILE)):
        write_durably(spare / _HELD, key.key, mode=0o600)


def held_key(spare: Location) -> SlotKey | None:
    """Return the key that `hold_key` has kept."""
    return _read(spare / _HELD)


def is_key_held(private: Location) -> bool:
    """Tell whether the election's spare has the file of `hold_key`."""
    spare = writable_spare(private)
    return spare is not None and exists(spare / _HELD)


def erase_held_key(private: Location) -> None:
    """Erase the key that `hold_key` has kept."""
    if (spare := writable_spare(private)) and exists(spare / _HELD):
        _remove(spare / _HELD)


def erase_slot_keys_in(folder: Location) -> None:
    """Erase the slot keys in one folder, and not those in its spare."""
    _erase_unfinished([folder])
    for path in _paths([folder], _HELD, FILE, _NEXT):
        _remove(path)


def _paths(folders: Sequence[Location], *names: str) -> Iterator[Location]:
    yield from (folder / name for name in names for folder in folders)


def _erase_unfinished(folders: Sequence[Location]) -> None:
    """Erase temporary key files left by a crash."""
    for folder in folders:
        for path in paths_in(folder, f".{FILE}*.tmp", leftovers=True):
            _remove(path)


def _remove(path: Location) -> None:
    """Overwrite a key file with zeros, then remove it."""
    _erase(path)
    remove_file(path)


def _missing() -> StateError:
    return StateError(
        "The box's slot key is missing: restore private/slot.key or its recovery copy. If the register or box "
        "was restored from a backup, restore the latest version.",
        check="BOX-15",
    )


def mark_spare(folder: Location) -> None:
    """Mark an existing folder as the place for spare copies of the key that encrypts unpublished ballots (BOX-15)."""
    if not is_folder(folder):
        raise WrongFile(
            "{folder} is not a folder; create it first.", folder=printable(folder), check="BOX-15"
        )
    write_durably(folder / SPARE_MARK, b"Spare copies of the slot key; in no backup.\n", mode=0o600)


def _read(path: Location) -> SlotKey | None:
    """Read the key for unpublished ballots from a file; return None if the file is missing, truncated or erased."""
    if not is_file(path):
        return None
    try:
        data = read_bounded(path, VERSIONED_KEY_BYTES)
    except WrongFile:  # too long for a key; another copy may be whole
        return None
    return SlotKey(data) if len(data) >= KEY_BYTES and any(data) else None


def _erase(path: Location) -> None:
    """Overwrite a key file with zeros, in place as far as the storage allows."""
    if exists(path):
        overwrite(path, bytes(VERSIONED_KEY_BYTES), sync=True)
