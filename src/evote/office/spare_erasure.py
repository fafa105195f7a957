# SPDX-License-Identifier: GPL-3.0-or-later
"""Erasing an election's subfolder of the spare folder.

Spec: BAK-3
"""

from __future__ import annotations

from pathlib import Path

from evote.office.box.stores.ballot_sealing_key import SlotKeyFiles
from evote.office.remote.stored_shares import erase_files
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.replaced_folder import mark_replaced
from evote.storage.election.spare_folder import (
    SPARE_FILE,
    configured_spare,
    is_restored_elsewhere,
    is_spare_away,
    writable_spare,
)
from evote.storage.file_location_type import Location
from evote.storage.files import remove_file, remove_tree


def detach_spare(directory: Location) -> None:
    """Erase an election's subfolder of the spare folder, before the election is deleted or after it was handed over.

    A subfolder that is unmounted, or that a restored copy has taken over, is left as it is.
    """
    private = ElectionFolder(directory).private
    if spare := writable_spare(private):
        erase_spare(spare)
    elif is_restored_elsewhere(private) or (configured_spare(private) and not is_spare_away(private)):
        mark_replaced(private)  # nothing else would tell the deletion that follows (BAK-40)
    remove_file(private / SPARE_FILE)


def erase_spare(spare: Path) -> None:
    """Overwrite the keys in a subfolder, and remove it."""
    SlotKeyFiles(spare).destroy()
    erase_files(spare / "exchange/server-key")
    remove_tree(spare)
