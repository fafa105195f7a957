# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding an election's subfolder of the spare folder, and the copies of the log's state and the ballot counter in it.

The subfolder has a random name, and its path is in `private/spare`. It is away while its file `evote-spare` is not
visible. Its `restore-id` names the restore that has claimed it, and so outdates the election's other folders.

BAK-1: While an election's subfolder of the spare folder is away, the vote goes on and the integrity check raises
`spare-away`. If it is present and a write to it fails, the operation fails before anything is signed.

Spec: BAK-1, BAK-2
"""

from __future__ import annotations

import hashlib
import os
import re
import secrets
from contextlib import suppress
from pathlib import Path
from typing import Final, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Count, Digest
from evote.errors import REFUSALS, CouldNotCheck, StateError
from evote.storage.election.log_writer_state import LOG_KEY, STATE_FILE, LogState
from evote.storage.election.restore_marker import RESTORE_PENDING_FILE
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, read_document, write_durably

SPARE_FILE: Final = "spare"
"""The file in `private/` that holds the subfolder's path."""
SPARE_MARK: Final = "evote-spare"
_HEAD_FILE: Final = "log-head.json"
_BALLOTS_FILE: Final = "ballot-count"
_KEY_CHANGES_FILE: Final = "key-changes"
RESTORE_ID_FILE: Final = "restore-id"
REPLACED_FILE: Final = "replaced"
"""In `private/`, once the folder has seen another one's claim. It counts while the spare is away."""
_MAX_BYTES: Final = 4096


class LogHead(Document):
    """How far a log has been written. `log` is the digest of its key file, since a resealing starts another log."""

    type: Literal["evote/log-head"] = "evote/log-head"
    version: Literal[1] = 1
    log: Digest
    size: Count
    root: Digest


def configured_spare(private: Location) -> Path | None:
    """Return an election's subfolder of the spare folder, whether or not it is mounted."""
    path = private / SPARE_FILE
    return Path(os.fsdecode(read_bounded(path, _MAX_BYTES))) if is_file(path) else None


def _mounted_spare(private: Location) -> Path | None:
    if spare := configured_spare(private):
        with suppress(CouldNotCheck):  # the vote goes on without it; the integrity check reports that
            if is_file(spare / SPARE_MARK):
                return spare
    return None


def is_spare_away(private: Location) -> bool:
    """Tell whether the election has a subfolder that cannot be seen."""
    return configured_spare(private) is not None and _mounted_spare(private) is None


def writable_spare(private: Location) -> Path | None:
    """Return the subfolder, unless it is unmounted or a restored copy of the election has taken it over."""
    spare = _mounted_spare(private)
    return spare if spare and not is_spare_ahead(spare, private) else None


def read_log_head(folder: Location) -> LogHead | None:
    """Return what a spare subfolder, or an election's private folder, knows of the log."""
    if is_file(folder / _HEAD_FILE):
        with suppress(*REFUSALS):  # a damaged copy knows nothing, and the log's writer replaces it
            return read_document(folder / _HEAD_FILE, LogHead)
    if not (is_file(folder / STATE_FILE) and is_file(folder / LOG_KEY)):
        return None
    state = read_document(folder / STATE_FILE, LogState)
    log = hashlib.sha256(read_bounded(folder / LOG_KEY, _MAX_BYTES)).digest()
    return LogHead.make(log=log, size=state.size, root=state.root)


def claim_spares(private: Location, *spares: Path) -> None:
    """Shut every other copy of the election out of these subfolders, whatever the length of its log."""
    restore_id = secrets.token_hex(16).encode()
    for folder in (private, *spares):
        write_durably(folder / RESTORE_ID_FILE, restore_id, mode=0o600)


def read_restore_id(folder: Location) -> bytes:
    """Return the id of the last restore that a subfolder or a private folder knows; empty if there is none."""
    path = folder / RESTORE_ID_FILE
    with suppress(*REFUSALS):
        if is_file(path) and re.fullmatch(rb"[0-9a-f]{32}", found := read_bounded(path, _MAX_BYTES)):
            return found
    return b""


def is_restored_elsewhere(private: Location) -> bool:
    """Tell whether a restore has claimed the election's subfolder for another folder."""
    with suppress(CouldNotCheck):
        if (spare := configured_spare(private)) and (claimed := read_restore_id(spare)):
            return claimed != read_restore_id(private)
    return _remembers_claim(private)


def _remembers_claim(private: Location) -> bool:
    with suppress(CouldNotCheck):
        return is_file(private / REPLACED_FILE) and not _mounted_spare(private)
    return False


def verify_not_restored_elsewhere(private: Location) -> None:
    """Raise `StateError` if so. Unlike `verify_spare_not_ahead`, it is cheap enough for every cast."""
    if is_restored_elsewhere(private):
        verify_spare_not_ahead(private)


def is_spare_ahead(spare: Path, private: Location) -> bool:
    """Tell whether a subfolder belongs to a restored copy, or knows entries of the log that this folder lacks."""
    if is_restored_elsewhere(private):
        return True
    # The spare is written last, so it is read first: an append under way then never looks like a rollback.
    known, own = read_log_head(spare), read_log_head(private)
    return bool(known and own and known.log == own.log and known.size >= own.size and known != own)


def verify_spare_not_ahead(private: Location) -> None:
    """Raise `StateError` if the spare folder knows entries of the log that this folder lacks."""
    spare = _mounted_spare(private)
    if is_spare_ahead(spare, private) if spare else _remembers_claim(private):
        raise StateError(
            "The recovery folder knows a later log than this one: the election has been restored elsewhere, or this "
            "folder is an old copy. Nothing was written.",
            check="BAK-2",
        )


def copy_log_head(private: Location) -> None:
    """Bring the spare folder's copy of the log's state up to date. The caller holds the writer's lock."""
    verify_spare_not_ahead(private)
    if (spare := _mounted_spare(private)) and (own := read_log_head(private)) and own != read_log_head(spare):
        write_durably(spare / _HEAD_FILE, own.to_bytes(), mode=0o600)


def spare_ballot_count(private: Location) -> int:
    """Return the spare's copy of the ballot counter; 0 if it is unreadable, or a restore has stated the loss since."""
    with suppress(CouldNotCheck, *REFUSALS):
        spare = _mounted_spare(private)
        if spare and not is_file(private / RESTORE_PENDING_FILE):
            count, restore_id = read_ballot_counter(spare)
            if restore_id == read_restore_id(private):
                return count
    return 0


def read_ballot_counter(spare: Location) -> tuple[int, bytes]:
    """Return a subfolder's ballot counter, or 0 if it is damaged, and the restore id under which it was written."""
    path = spare / _BALLOTS_FILE
    with suppress(*REFUSALS):
        text = read_bounded(path, _MAX_BYTES) if is_file(path) else b""
        if found := re.fullmatch(rb"([0-9]{1,20}) ?((?:[0-9a-f]{32})?)", text):
            return int(found[1]), found[2]
    return 0, b""


def write_spare_ballot_count(private: Location, ballots: int) -> None:
    """Replace the spare's copy of the ballot counter. It holds until the next restore."""
    if spare := writable_spare(private):
        write_durably(spare / _BALLOTS_FILE, b"%d %s" % (ballots, read_restore_id(private)), mode=0o600)


def spare_key_changes(spare: Path) -> int:
    """Return a subfolder's count of the changes to who holds the key; 0 if it has none that can be read."""
    with suppress(CouldNotCheck, *REFUSALS):
        path = spare / _KEY_CHANGES_FILE
        if is_file(path) and re.fullmatch(rb"[0-9]{1,20}", count := read_bounded(path, _MAX_BYTES)):
            return int(count)
    return 0


def write_spare_key_changes(private: Location, changes: int) -> None:
    """Replace the spare's count of the changes to who holds the key."""
    if (spare := writable_spare(private)) and changes != spare_key_changes(spare):
        write_durably(spare / _KEY_CHANGES_FILE, b"%d" % changes, mode=0o600)
