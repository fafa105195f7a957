# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects the changes that call for a backup. A cast is none, or the backups' times would show when people vote."""

from __future__ import annotations

import hashlib
import json
import os
from collections.abc import Iterable
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Final

from evote._core.record import paths
from evote._core.record.operations_audit_log import Event
from evote.errors import EvoteError
from evote.storage.election.file_closure_markers import VOTER_DATA_PURGED
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.restore_marker import restriction
from evote.storage.election.routine_events import is_routine
from evote.storage.files import paths_in, read_bounded, read_document

_LOG_STATE: Final = "private/log.json"
_WATCHED: Final = (
    _LOG_STATE,
    "private/slot.key",
    "acts",
    "draws",
    "record/checkpoints",
    "private/desk/accounts-loaded.json",
)
"""A proposed closing replaces the slot key, which the last backup needs, and may add nothing to the log."""
_PROXIES: Final = "private/proxies.json"
"""A giver revokes their proxy without an entry in the log."""
_DESTROYED_SHARES: Final = "record/destroyed"
_UNREADABLE: Final = (EvoteError, OSError, ValueError, LookupError, TypeError)


@dataclass(frozen=True)
class Changes:
    """A summary of what a backup would hold.

    Attributes:
        digest: Changes when a backup is needed at once.
        voter_digest: Changes when a voter has revoked something, which can wait for a few minutes.
        erasures: Gains a member when earlier backups hold something that has been erased.
        voting: The folders of the open votes.
    """

    digest: str
    voter_digest: str
    erasures: frozenset[str]
    voting: tuple[Path, ...]


def read_changes(
    folders: Iterable[Path], *, urgent: Iterable[str], by_voters: Iterable[str] = (), erased: Iterable[str]
) -> Changes:
    """Look at some elections, and add the host's own stamps. While nothing changes, no file is opened."""
    stamps, voter_stamps, erasures, voting = [*urgent], [*by_voters], {*erased}, []
    for folder in folders:
        log, *others = (stamp(folder, name) for name in _WATCHED)
        stamps += filter(None, (log, *others))
        voter_stamps += filter(None, [stamp(folder, _PROXIES)])
        erasures.add(stamp(folder, _DESTROYED_SHARES))
        if purged := stamp(folder, VOTER_DATA_PURGED):  # an interrupted purge writes it again
            erasures.add(purged)
        elif is_voting(folder, log):
            voting.append(folder)
    erasures.discard("")
    return Changes(
        _digest(stamps, sorted(erasures)), _digest(voter_stamps), frozenset(erasures), tuple(voting)
    )


def replay_period(voting: Iterable[Path]) -> str:
    """Return a text that lasts while these votes log only routine events, which a restore can replay (BAK-9)."""
    return _digest([_other_entries(folder) for folder in voting])


def is_voting(folder: Path, log_stamp: str | None = None) -> bool:
    """Tell whether a vote is open or halted, or cannot be read."""
    log_stamp = stamp(folder, _LOG_STATE) if log_stamp is None else log_stamp
    try:
        return bool(log_stamp) and _is_voting(folder, log_stamp)
    except _UNREADABLE:  # the backup reports it
        return True


def _other_entries(folder: Path) -> str:
    """Return how many of the log's entries are no events, and the number of its last event that is not routine."""
    try:
        size, record = json.loads(read_bounded(folder / _LOG_STATE, 1 << 16))["size"], folder / "record"
        events = last = len(paths_in(record / paths.EVENTS, "[0-9]*.json", leftovers=True))
        while last and is_routine(read_document(record / paths.event_path(last), Event)):
            last -= 1
        return f"{size - events}-{last}"
    except _UNREADABLE:  # the backup reports it
        return ""


def _digest(*stamps: list[str]) -> str:
    return hashlib.sha256(ascii(stamps).encode()).hexdigest()


def stamp(folder: Path, name: str) -> str:
    """Return a text that changes when a file or folder does; "" if it cannot be seen."""
    try:
        found = os.stat(f"{folder}/{name}")  # noqa: PTH116 - a Path costs more than the call
    except OSError:  # its return is then a change
        return ""
    return f"{found.st_ino}-{found.st_mtime_ns}"


@lru_cache(maxsize=4096)
def _is_voting(folder: Path, _log_stamp: str) -> bool:
    phase = json.loads(read_bounded(folder / _LOG_STATE, 1 << 16))["phase"]
    return (
        phase == "voting"
        and restriction(folder) in ("", "halted")
        and not RecordFolder(folder / "record").is_cancelled()
    )
