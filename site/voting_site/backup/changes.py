# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects the changes that call for a backup. A cast is none, or the backups' times would show when people vote."""

from __future__ import annotations

import hashlib
import json
import os
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Final

from django.conf import settings

from evote import RecordFolder
from evote.errors import EvoteError
from evote.frontend.files import read_bounded
from voting_site.backup_state import ERASURE_FILE, REQUEST_FILE, VOTER_REQUEST_FILE

_LOG_STATE: Final = "private/log.json"
_WATCHED: Final = (_LOG_STATE, "private/slot.key", "acts", "private/desk/accounts-loaded.json")
"""A proposed closing replaces the slot key, which the last backup needs, and may add nothing to the log."""
_PROXIES: Final = "private/proxies.json"
"""A giver revokes their proxy without an entry in the log."""
_DESTROYED_SHARES: Final = "record/destroyed"


@dataclass(frozen=True)
class SiteChanges:
    """A summary of the site's state.

    Attributes:
        digest: Changes when a backup is needed at once.
        voter_digest: Changes when a voter has revoked something, which can wait for a few minutes.
        erasures: Gains a member when earlier backups hold something that the site has erased.
        is_voting: Whether a vote is open.
    """

    digest: str
    voter_digest: str
    erasures: frozenset[str]
    is_voting: bool


def election_folders() -> list[Path]:
    """Return the folders that may hold an election of the site. Those of rehearsals are hidden."""
    desk = [settings.DESK, *sorted(settings.DESK.glob("[!.]*"))] if settings.DESK else []
    return list(dict.fromkeys([*settings.ELECTIONS, *desk]))


def read_changes(site: Path) -> SiteChanges:
    """Look at the site. While nothing changes, no file is opened."""
    stamps, is_voting = [str(settings.BACKUP_TO), str(settings.SPARE)], False
    stamps += (_stamp(site, REQUEST_FILE), _stamp(site, "site.json"))
    voter_stamps = [_stamp(site, VOTER_REQUEST_FILE)]
    erasures = {_stamp(site, ERASURE_FILE)}
    for folder in election_folders():
        log, *others = (_stamp(folder, name) for name in _WATCHED)
        stamps += filter(None, (log, *others))
        voter_stamps += filter(None, [_stamp(folder, _PROXIES)])
        erasures.add(_stamp(folder, _DESTROYED_SHARES))
        try:
            is_voting |= bool(log) and _is_voting(folder, log)
        except (EvoteError, OSError, ValueError, LookupError, TypeError):  # the backup reports it
            is_voting = True
    erasures.discard("")
    return SiteChanges(
        _digest(stamps, sorted(erasures)), _digest(voter_stamps), frozenset(erasures), is_voting
    )


def _digest(*stamps: list[str]) -> str:
    return hashlib.sha256(ascii(stamps).encode()).hexdigest()


def _stamp(folder: Path, name: str) -> str:
    try:
        found = os.stat(f"{folder}/{name}")  # noqa: PTH116 - a Path costs more than the call
    except OSError:
        return ""
    return f"{found.st_ino}-{found.st_mtime_ns}"


@lru_cache(maxsize=4096)
def _is_voting(folder: Path, _log_stamp: str) -> bool:
    phase = json.loads(read_bounded(folder / _LOG_STATE, 1 << 16))["phase"]
    return phase == "voting" and not RecordFolder(folder / "record").is_cancelled()
