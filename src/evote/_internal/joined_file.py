# SPDX-License-Identifier: GPL-3.0-or-later
"""One read-only, seekable file made of parts, of which only one is open at a time."""

from __future__ import annotations

import io
from bisect import bisect_right
from collections.abc import Callable, Sequence
from errno import EIO
from itertools import accumulate
from typing import Any, BinaryIO, cast


def join_parts(sizes: Sequence[int], open_part: Callable[[int], BinaryIO]) -> BinaryIO:
    """Return the parts of these sizes as one file. `open_part` is given an index when that part is read."""
    return cast("BinaryIO", io.BufferedReader(_Joined(sizes, open_part)))


class _Joined(io.RawIOBase):
    def __init__(self, sizes: Sequence[int], open_part: Callable[[int], BinaryIO]) -> None:
        self._starts = list(accumulate(sizes, initial=0))
        self._open_part = open_part
        self._position = 0
        self._index = -1
        self._part: BinaryIO = io.BytesIO()

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = io.SEEK_SET) -> int:
        origin = {io.SEEK_SET: 0, io.SEEK_CUR: self._position, io.SEEK_END: self._starts[-1]}[whence]
        self._position = max(origin + offset, 0)
        return self._position

    def readinto(self, buffer: Any) -> int:
        if self._position >= self._starts[-1]:
            return 0
        index = bisect_right(self._starts, self._position) - 1
        if index != self._index:
            self._part.close()
            self._index = -1  # in case the next one cannot be opened
            self._part = self._open_part(index)
            self._index = index
        length = min(len(buffer), self._starts[index + 1] - self._position)
        self._part.seek(self._position - self._starts[index])
        data = self._part.read(length)
        if len(data) != length:
            raise OSError(EIO, "A part of the file is shorter than it was")
        buffer[:length] = data
        self._position += length
        return length

    def close(self) -> None:
        self._part.close()
        super().close()
