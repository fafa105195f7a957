# SPDX-License-Identifier: GPL-3.0-or-later
"""What is left of the lost machine: an election's spare subfolders and old folders, and what they hold beyond a backup.

BAK-30: A restore exits with status 1 if an election is `read-only` or `cancel-only`, is missing from the backup, or
is a draft there although it was sealed since. The site is restored all the same.

Spec: BAK-4, BAK-29, BAK-30
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from evote.errors import EvoteError
from evote.office.box.rollback_detection import HighWaterMark
from evote.office.box.stores.old_box import count_old_box
from evote.storage.election.lost_ballots import ballots_ever_cast, read_lost_ballots
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.spare_folder import SPARE_MARK, configured_spare, read_log_head
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded


def find_sources(private: Location, spares: Sequence[Path]) -> list[Path]:
    """Return the election's spare subfolders and old private folders that can be reached."""
    known = configured_spare(private)
    subfolders = [*(spare / known.name for spare in spares), known] if known else []
    return [*(one for one in subfolders if is_file(one / SPARE_MARK)), *_old_folders(private, spares)]


def _old_folders(private: Location, folders: Sequence[Path]) -> list[Path]:
    place = read_owner(private)
    olds = (one / "private" for one in folders if place and read_owner(one / "private") == place)
    # The restored folder must not vouch for itself.
    return [old for old in olds if not (isinstance(private, Path) and old.samefile(private))]


def read_owner(private: Location) -> bytes:
    """Return the id that all copies of an election share, unchecked; empty before its roll and after its purge."""
    return read_bounded(private / "place", 64) if is_file(private / "place") else b""


def count_old_ballots(directory: Location, folders: Sequence[Path], *, on_server: bool = True) -> int:
    """Return how many ballots the election's old box still holds, or 0 if it is lost. Nothing is changed.

    A restore drops those beyond the number that `load_snapshot` returned; serving the old folder keeps them.

    Args:
        directory: The restored folder.
        folders: Where the election's old folder may be. Those of other elections are ignored.
        on_server: Whether to count a box in PostgreSQL. A restore that keeps that database drops nothing.

    Spec: BAK-29
    """
    counts = [0]
    for old in _old_folders(ElectionFolder(directory).private, folders):
        count = count_old_box(old, on_server=on_server)
        counts.append(HighWaterMark(old).read_offline() if count is None else count)
    return max(counts)


def count_lost_ballots(private: Location, sources: Sequence[Path], kept: int) -> int:
    """Return how many ballots are lost at least, by this and any earlier restore, if the box keeps so many.

    Spec: BAK-41
    """
    lost = read_lost_ballots(private)
    for source in sources:
        with suppress(EvoteError):  # a damaged counter knows nothing
            if is_file(source / SPARE_MARK):
                cast = ballots_ever_cast(source)
            else:
                cast = HighWaterMark(source).read_offline() + read_lost_ballots(source)
            lost = max(lost, cast - kept)
    return lost


def is_sealed_elsewhere(directory: Location, spares: Sequence[Path]) -> bool:
    """Tell whether a spare or an old folder knows a log of this election. Ask it before a draft is restored.

    `spares` are those of `restore_election`.

    Spec: BAK-30
    """
    heads = map(read_log_head, find_sources(ElectionFolder(directory).private, spares))
    return any(head and head.size for head in heads)
