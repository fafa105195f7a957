# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a site that was restored elsewhere away from the backups and the database that its successor uses.

A site is restored as a whole, so one replaced election shows that all of it is replaced.

Spec: BAK-40
"""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from django.db import connection

from evote.web._hosting.backup.spare import verify_may_erase_all, verify_none_has_successor
from voting_site.backup.spare import election_folders
from voting_site.vote_removal import finish_removals


def verify_site_not_replaced() -> None:
    """Raise `StateError` if the site is known to be replaced."""
    verify_none_has_successor(election_folders())


def verify_site_may_erase(folders: Iterable[Path] = ()) -> None:
    """Raise unless rows of the site's database may be deleted, and what these elections keep outside their folders."""
    verify_site_not_replaced()
    is_database_shared = connection.vendor == "postgresql"  # a restore keeps it, if it has survived
    verify_may_erase_all(election_folders() if is_database_shared else folders)


def finish_own_removals() -> None:
    """Finish the interrupted removals of votes, unless their rows may be a successor's."""
    verify_site_not_replaced()
    finish_removals()
