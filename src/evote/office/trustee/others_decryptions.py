# SPDX-License-Identifier: GPL-3.0-or-later
"""Who has already decrypted, as a server said when a copy was last updated. One trustee's id on each line.

It is only the server's word, so it can add a question before a share is used, and never spares one.

Spec: RMT-11
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from evote._core.record.keys import KeyRecord
from evote.storage.election.received_copy import SYNC
from evote.storage.file_location_type import Location
from evote.storage.files import holds, is_file, read_bounded, remove_file, write_durably

_FILE: Final = "decrypted"
_MAX_BYTES: Final = 1 << 20


def note_decrypted(copy: Location, trustees: Sequence[str]) -> None:
    """Replace the note in a copy from a server."""
    file = copy / SYNC / _FILE
    data = "\n".join(trustees).encode()
    if not trustees:
        if is_file(file):
            remove_file(file)
    elif not holds(file, data):
        write_durably(file, data)


def read_decrypted(copy: Location, keys: KeyRecord) -> tuple[str, ...]:
    """Return the ids of the key's trustees that a folder's note names."""
    file = copy / SYNC / _FILE
    noted = read_bounded(file, _MAX_BYTES).decode(errors="replace").split() if is_file(file) else []
    return tuple(trustee.id for trustee in keys.trustees if trustee.id in noted)
