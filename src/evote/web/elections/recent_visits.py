# SPDX-License-Identifier: GPL-3.0-or-later
"""Who has loaded a page in the last ten minutes, so that they can finish if the closing is brought forward.

This stands in for the host's sessions, which are unknown here. It says who came when, so it lies outside the vote's
folder and its backups. It is one file that is overwritten in place: a replaced file would leave its blocks behind,
and a file for each member would leave their order. A file system that copies on write may keep old blocks all the
same, and a host should leave `visits` out of its own backups. The scheduler erases a visit when it ends, and the whole
note when the vote has ended or its folder is gone.

Spec: BOX-8
"""

from __future__ import annotations

import math
from bisect import bisect_left
from dataclasses import dataclass
from pathlib import Path
from struct import Struct
from typing import Final

from evote.office.box.service import BallotBox
from evote.office.box.voter_names import sorted_voter_ids
from evote.storage.files import file_info, hold_lock, is_file, make_folder, open_plain, overwrite, remove_file

SESSION_SECONDS: Final = 600
"""How long a visit lasts after its last page."""
_LONGEST_SECONDS: Final = SESSION_SECONDS + 60  # its end is rounded up to the minute
_ID_BYTES: Final = 8
_ENTRY: Final = Struct(f">{_ID_BYTES}sII")
"""The start of the election id, a position among its sorted voter ids, and the minute at which the visit ends."""
_MAX_BYTES: Final = _ENTRY.size << 20
_Ends = dict[tuple[bytes, int], int]


@dataclass(frozen=True)
class RecentVisits:
    """One vote's note of visits, which all processes share. No other lock is taken under its `lock`."""

    file: Path
    lock: Path

    def note(self, box: BallotBox, voter: str, now: float) -> None:
        """Begin or prolong a member's visit, if they are on the roll. Call it only before the closing time."""
        roll = sorted_voter_ids(box)
        position = bisect_left(roll, voter)
        if roll[position : position + 1] != (voter,):
            return
        visit = {(box.public.id[:_ID_BYTES], position): math.ceil((now + SESSION_SECONDS) / 60) * 60}
        for folder in (self.file.parent, self.lock.parent):
            make_folder(folder, mode=0o700)
        with hold_lock(self.lock):
            stored = self._read()
            self._replace(stored, _unexpired(stored, now) | visit)

    def at_closing(self, box: BallotBox) -> dict[str, float]:
        """Return the members whose visit lasts beyond the closing time, each with the minute of their last page."""
        if not is_file(self.file):
            return {}
        public, roll = box.public, sorted_voter_ids(box)
        with hold_lock(self.lock):
            stored = self._read()
        return {
            roll[position]: end - _LONGEST_SECONDS
            for (election, position), end in stored.items()
            if public.id.startswith(election) and position < len(roll) and end > public.timetable.closes
        }

    def erase(self, ended_by: float = math.inf) -> float:
        """Erase the visits that have ended, by default all, and return when the next one ends."""
        if not is_file(self.file):
            return math.inf
        make_folder(self.lock.parent, mode=0o700)
        with hold_lock(self.lock):
            stored = self._read()
            self._replace(stored, kept := _unexpired(stored, ended_by))
        return min(kept.values(), default=math.inf)

    def _read(self) -> _Ends:
        """Read the whole entries. A crash may have cut the file short, which must not keep the vote from closing."""
        if not is_file(self.file):
            return {}
        with open_plain(self.file) as file:
            data = file.read(min(self._size(), _MAX_BYTES))
        entries = _ENTRY.iter_unpack(data[: len(data) - len(data) % _ENTRY.size])
        return {(election, position): minute * 60 for election, position, minute in entries if minute}

    def _replace(self, stored: _Ends, ends: _Ends) -> None:
        if ends and ends == stored:
            return
        data = b"".join(_ENTRY.pack(*visitor, ends[visitor] // 60) for visitor in sorted(ends))
        is_erasure = not ends or not stored.keys() <= ends.keys()
        overwrite(self.file, data.ljust(self._size(), b"\0"), sync=is_erasure)
        if not ends:
            remove_file(self.file)

    def _size(self) -> int:
        return info.size if (info := file_info(self.file)) else 0


def _unexpired(ends: _Ends, now: float) -> _Ends:
    # A visit that ends much later was noted by a clock that has been set back since.
    return {visitor: end for visitor, end in ends.items() if now < end < now + 2 * _LONGEST_SECONDS}
