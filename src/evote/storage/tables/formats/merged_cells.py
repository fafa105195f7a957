# SPDX-License-Identifier: GPL-3.0-or-later
"""Merged cells. A workbook may keep old values under them, which nobody sees and which must never be read."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final, NamedTuple

from evote.storage.tables.formats.sheet import MAX_COLUMNS, TOO_LARGE, Rows, Unreadable

MAX_MERGES: Final = 1_000_000
_MAX_TOTAL_WIDTH: Final = 3 * MAX_MERGES


class Merge(NamedTuple):
    """A merged range: its first and last line, the index of its first column, and that of the one after its last."""

    top: int
    bottom: int
    left: int
    end: int


class Covered(str):
    """An empty cell below the first of a merged range, which is on line `top` and has the text `shown`."""

    __slots__ = ("shown", "top")
    shown: str
    top: int


def without_covered(rows: Rows, merges: Iterable[Merge]) -> Rows:
    """Empty the cells that merged ranges hide; raise `Unreadable` if there are too many."""
    ranges, width = [], 0
    for merge in merges:
        ranges.append(merge)
        width += max(1, min(merge.end, MAX_COLUMNS) - merge.left)
        if width > _MAX_TOTAL_WIDTH or len(ranges) > MAX_MERGES:
            raise Unreadable(TOO_LARGE)
    return _emptied(rows, sorted(ranges, reverse=True)) if ranges else rows


def _emptied(rows: Rows, waiting: list[Merge]) -> Rows:
    active: dict[int, tuple[Merge, str]] = {}  # by column, so that overlapping ranges add no work per row
    for line, stored in rows:
        cells = list(stored)
        while waiting and waiting[-1].top <= line:
            merge = waiting.pop()
            if merge.bottom >= line:
                active |= dict.fromkeys(range(merge.left, min(merge.end, MAX_COLUMNS)), (merge, ""))
        for place, (merge, filler) in list(active.items()) if cells else ():
            if merge.bottom < line:
                del active[place]
            elif (merge.top, merge.left) == (line, place):
                active[place] = merge, (covered := Covered())
                covered.top, covered.shown = line, "".join(cells[place : place + 1])
            elif place < len(cells) or isinstance(filler, Covered):
                cells += [""] * (place + 1 - len(cells))
                cells[place] = filler
        yield line, cells
