# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a folder may erase what lies outside it.

A restored copy of an election has the same backups, PostgreSQL schemas and trustees as the folder that it replaces.
So whatever deletes or overwrites any of those asks here first.

A site backs its other elections up into a new subfolder. A replaced election can still be backed up by hand, to rescue
its ballots, but not into a folder that has or gets other backups. A restore without the recovery folder claims nothing,
so under `Elections` a folder also erases nothing if another has backed the vote up since its own first backup.

Spec: BAK-40
"""

from __future__ import annotations

from contextlib import suppress

from evote.errors import CouldNotCheck, EvoteError, StateError
from evote.phrases import printable
from evote.storage.election.spare_folder import (
    REPLACED_FILE,
    SPARE_MARK,
    configured_spare,
    is_restored_elsewhere,
    is_spare_ahead,
    read_restore_id,
)
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, is_folder, remove_file, write_durably


def mark_replaced(private: Location) -> None:
    """Remember that the election goes on elsewhere, for when the spare no longer says so."""
    if not is_file(private / REPLACED_FILE):
        write_durably(private / REPLACED_FILE, b"This election goes on in another folder.\n", mode=0o600)


def note_replacement(private: Location) -> bool:
    """Tell whether a restore is known to have replaced the folder, and remember it. A missing spare is no error."""
    is_known = is_restored_elsewhere(private)
    with suppress(EvoteError):  # a failing disk must not hide the answer
        if is_known:
            mark_replaced(private)
        elif is_file(private / REPLACED_FILE):  # the spare is there, and no longer has the claim
            remove_file(private / REPLACED_FILE)
    return is_known


def is_replaced(private: Location) -> bool:
    """Tell whether the election goes on in another folder. Without a spare, only `mark_replaced` can show that.

    Raises:
        CouldNotCheck: Its subfolder of the spare is missing or unreadable.
    """
    if is_restored_elsewhere(private):
        return True
    if not (spare := configured_spare(private)):
        return False
    # An empty mount point looks the same as a spare from which the successor has erased the subfolder.
    if not is_folder(spare):
        raise CouldNotCheck(
            "{folder} is missing, so this vote may have been restored elsewhere. Nothing was erased. Mount the "
            "recovery folder or, if its disk is new, create that folder. If the vote went on elsewhere, erase its old "
            "folder by hand instead.",
            folder=printable(spare),
            check="BAK-40",
        )
    read_restore_id(spare)  # raises if the claim cannot be read, which the first test took for none
    return is_file(spare / SPARE_MARK) and is_spare_ahead(spare, private)


def verify_may_erase(private: Location) -> None:
    """Raise `StateError` if the folder is replaced, and `CouldNotCheck` if it may be."""
    if is_replaced(private):
        raise _refusal(private)


def verify_no_known_successor(private: Location) -> None:
    """Raise `StateError` if the folder is known to be replaced. This is for work that must go on without the spare."""
    if note_replacement(private):
        raise _refusal(private)


def _refusal(private: Location) -> StateError:
    return StateError(
        "The vote in {folder} was restored elsewhere, or this is an old copy of it. Nothing was changed, since that "
        "could harm the vote that goes on. Stop serving this folder, and erase it by hand once it is no longer needed.",
        folder=printable(private.parent),
        check="BAK-40",
    )
