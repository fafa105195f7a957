# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a site away from the database that it shares with the successor of an election that was restored elsewhere.

A restore claims only the elections that it continues. The successor may hold any of the others too, as a draft or
read-only, so one replaced election stops every erasure.

Spec: BAK-40
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from pathlib import Path

from django.db import connection

from evote._core.record import paths
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.replaced_folder import note_replacement
from evote.web._hosting.backup.spare import verify_may_erase_all, verify_none_has_successor
from voting_site.backup.spare import election_folders
from voting_site.vote_removal import finish_removals


def replaced_elections() -> list[Path]:
    """Return the folders of the elections that are known to go on elsewhere."""
    return [folder for folder in election_folders() if note_replacement(folder / "private")]


def verify_site_not_replaced() -> None:
    """Raise `StateError` if any election of the site is known to be replaced."""
    verify_none_has_successor(election_folders())


def verify_may_load_accounts(folders: Sequence[Path]) -> None:
    """Raise `StateError` if the accounts of the vote with these elections may be a successor's."""
    verify_none_has_successor(folders)
    # An opened vote cannot continue elsewhere without a claim, but a draft can.
    was_opened = any(ElectionFolder(folder).record.has(paths.OPEN) for folder in folders)
    if _is_database_shared() and not was_opened:
        verify_site_not_replaced()


def _is_database_shared() -> bool:
    return connection.vendor == "postgresql"  # a restore keeps it, if it has survived


def verify_site_may_erase(folders: Iterable[Path] = ()) -> None:
    """Raise unless rows of the site's database may be deleted, and what these elections keep outside their folders."""
    verify_site_not_replaced()
    verify_may_erase_all(election_folders() if _is_database_shared() else folders)


def finish_own_removals() -> None:
    """Finish the interrupted removals of votes, unless their rows may be a successor's."""
    verify_site_not_replaced()
    finish_removals()
