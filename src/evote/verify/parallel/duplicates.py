# SPDX-License-Identifier: GPL-3.0-or-later
"""Collecting the digests of all ballots of a log, to find duplicates.

Spec: BAL-4
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from tempfile import SpooledTemporaryFile
from typing import Final, Self

from evote.protocol.ballots import BallotFinding, find_duplicates

_SQUARES_IN_MEMORY: Final = 8 << 20  # bytes; more go to a file


class DuplicateFinder:
    """Collects the ciphertext digests of a log's ballots to find duplicates; many are spilled to a temporary file.

    Args:
        earlier: Yields the digests of ballots that an earlier run verified.
        spill: False keeps everything in memory.
    """

    def __init__(self, earlier: Callable[[], Iterable[bytes]] = tuple, *, spill: bool = True) -> None:
        self._earlier = earlier
        self._file = SpooledTemporaryFile(max_size=_SQUARES_IN_MEMORY if spill else 0)  # noqa: SIM115 - closed by __exit__
        self._lengths: list[int] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._file.close()

    def add(self, squares: bytes) -> None:
        """Add the indexed ciphertext digests of one part of the log."""
        self._file.write(squares)
        self._lengths.append(len(squares))

    def __iter__(self) -> Iterator[bytes]:
        yield from self._earlier()
        self._file.seek(0)
        for length in self._lengths:
            yield self._file.read(length)

    def duplicates(self) -> Iterator[BallotFinding]:
        """Yield a finding for each ballot that duplicates an earlier one, in bounded memory.

        Spec: BAL-4
        """
        if any(self._lengths):  # otherwise there are no new ballots since the last comparison
            yield from find_duplicates(self.__iter__)
