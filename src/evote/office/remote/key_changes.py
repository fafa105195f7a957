# SPDX-License-Identifier: GPL-3.0-or-later
"""Counting the changes to who holds a hosted election's key, and how, so that no restore undoes one in silence.

The log shows such a change only once a new seal is signed. Until then, an earlier backup would look up to date.

Spec: BAK-4
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from evote.errors import CouldNotCheck, EvoteError
from evote.office.remote.stored_state import read_state, set_state, update_state
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.spare_folder import SPARE_MARK, spare_key_changes, write_spare_key_changes
from evote.storage.file_location_type import Location
from evote.storage.files import is_file


def note_key_change(directory: Location) -> None:
    """Count a change that is about to be made. An election that no server runs has no scheduled backups."""
    if ElectionFolder(directory).is_hosted:
        update_state(directory, lambda state: state.replace(key_changes=(state.key_changes or 0) + 1))
        with suppress(
            CouldNotCheck
        ):  # the next backup repeats it, and reports a spare that cannot be written
            copy_key_changes(directory)


def copy_key_changes(directory: Location) -> None:
    """Bring the spare's copy of the count up to date."""
    write_spare_key_changes(ElectionFolder(directory).private, _key_changes(directory))


def has_missed_key_change(directory: Location, sources: Sequence[Path]) -> bool:
    """Tell whether a spare subfolder, or an old private folder, knows of a change that a restored election lacks."""
    return _most_known(sources) > _key_changes(directory)


def accept_missed_key_changes(directory: Location, sources: Sequence[Path]) -> None:
    """Let a restored draft go on from the highest count, or its later backups would look outdated too."""
    if has_missed_key_change(directory, sources):
        set_state(directory, key_changes=_most_known(sources))


def _most_known(sources: Sequence[Path]) -> int:
    known = (
        spare_key_changes(source) if is_file(source / SPARE_MARK) else _key_changes(source.parent)
        for source in sources
    )
    return max(known, default=0)


def _key_changes(directory: Location) -> int:
    with suppress(EvoteError):  # a damaged state shows nothing, and the scheduler reports it
        return read_state(directory).key_changes or 0
    return 0
