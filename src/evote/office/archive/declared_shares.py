# SPDX-License-Identifier: GPL-3.0-or-later
"""Unsigned declarations that a share was destroyed: one that does not open cannot sign its own statement.

They are kept in `purge.json`. Nothing proves them, so they enter no record and change no decision.

Spec: KEY-12, ARC-5
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from evote._core.record.archive import PURGE_FILE, Purge
from evote.phrases import Phrase
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document

SHARE_ITEM: Final = "share"
"""The item of such an entry, whose remark begins with the trustee's id."""
HOW_TO_DECLARE: Final = Phrase(
    "A share that does not open cannot sign its statement. If no copy opens, destroy its stick after the count, in "
    "front of the committee. The organiser then declares it with: evote purge FOLDER --done share:TRUSTEE"
)


def describe_declared_shares(folder: Location) -> Mapping[str, Phrase]:
    """Return, by trustee id, the words that say who declared the share destroyed."""
    path = folder / PURGE_FILE
    entries = read_document(path, Purge).done if is_file(path) else ()
    return {
        entry.remark.partition(" ")[0]: Phrase(
            "declared destroyed by {by}, without its trustee's signature", by=entry.by
        )
        for entry in entries
        if entry.item == SHARE_ITEM
    }
