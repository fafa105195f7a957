# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the ballot in a board's box that has the same squared ciphertext as another, without linking it to a voter.

A row `seen/…` is written together with a voter's mark. If a published ballot led to a query for that row, any voter
could send the log's ballots one by one, and the database would see whose each is. So before a ballot is published, it
enters the single row `published`, which every cast searches. Its `seen/…` is then never asked for again.
Once that row is long, a process keeps a sorted copy, and reads only the row's digest until that changes.

Spec: BBD-3, BBD-4, BAL-4
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable
from hashlib import sha256
from typing import Final, NamedTuple

from evote.board.context import Context
from evote.board.tables import Rows

WITH_COPIES: Final = ("vote", "close")
"""The stages at which these rows exist."""
_SEEN: Final = "seen/"
_PUBLISHED: Final = "published"
_PUBLISHED_DIGEST: Final = "published-digest"
_KEPT_FROM: Final = 1 << 14  # bytes; a shorter row is read as fast as its digest
_DIGEST: Final = 16  # bytes are enough, since passing for another voter's ballot takes a second preimage
_TIME: Final = 8
_LINE: Final = 2 * _DIGEST + _TIME


class Stored(NamedTuple):
    """A ballot in the box, with the digest of its squared ciphertext and its time of publication."""

    square: bytes
    ballot: bytes
    due: int


class Found(NamedTuple):
    """Whether the ballot in the box has the very bytes that were sent, and its time of publication."""

    is_same: bool
    due: int


def find_copy(board: Context, square: bytes, ballot: bytes) -> Found | None:
    """Look for a ballot with this square; the caller holds the lock, and the closing is not logged yet."""
    return _find(board, _published_line(board, square), square, ballot)


def find_copy_unlocked(board: Context, square: bytes, ballot: bytes) -> Found | None:
    """Look for it without the lock, which anybody could otherwise keep from the voters; None after the closing."""
    # In this order. The closing deletes `published`, so a state that was read first could be followed by an empty
    # row, and then by a query for the row `seen/…` of a published ballot.
    published = _published_line(board, square)
    if board.tables.state().stage not in WITH_COPIES:
        return None
    return _find(board, published, square, ballot)


def _find(board: Context, published: bytes, square: bytes, ballot: bytes) -> Found | None:
    if published:
        return Found(published[_DIGEST:-_TIME] == _digest(ballot), int.from_bytes(published[-_TIME:]))
    if line := board.tables.private.get(_seen_name(board, square), b""):
        return Found(line[:-_TIME] == _keyed_digest(board, ballot), int.from_bytes(line[-_TIME:]))
    return None


def seen_row(board: Context, stored: Stored) -> Rows:
    """Return the row by which the copies of a waiting ballot are found."""
    return {
        _seen_name(board, stored.square): _keyed_digest(board, stored.ballot) + stored.due.to_bytes(_TIME)
    }


def published_row(board: Context, ballots: Iterable[Stored]) -> Rows:
    """Return the row that must be committed before these ballots enter the log; nothing if it has them all."""
    old = board.tables.private.get(_PUBLISHED, b"")
    known = {old[start : start + _DIGEST] for start in range(0, len(old), _LINE)}
    new = b"".join(
        square[:_DIGEST] + _digest(ballot) + due.to_bytes(_TIME)
        for square, ballot, due in ballots
        if square[:_DIGEST] not in known
    )
    return {_PUBLISHED: old + new, _PUBLISHED_DIGEST: sha256(old + new).digest()} if new else {}


def count_seen(board: Context) -> int:
    """Return for how many ballots a copy can be found."""
    return len(board.tables.private.names(_SEEN))


def deleted_rows(board: Context) -> Rows:
    """Return the deletion of all these rows, in the order of their names."""
    return dict.fromkeys([_PUBLISHED, _PUBLISHED_DIGEST, *board.tables.private.names(_SEEN)])


def _published_line(board: Context, square: bytes) -> bytes:
    """Return a square's line of the row `published`, or b"". The queries do not depend on the square."""
    private = board.tables.private
    digest, step, ordered = board.published_copy
    # Also by the step, since a worker of 0.6.0 extends the row and leaves its digest as it was.
    now = board.tables.state().step if digest else -1
    if not digest or now != step or private.get(_PUBLISHED_DIGEST) != digest:
        row = private.get(_PUBLISHED, b"")
        if len(row) < _KEPT_FROM:
            board.published_copy = (b"", -1, b"")
            return _line_of(row, square)
        if (found := sha256(row).digest()) != digest:
            ordered = b"".join(sorted(row[start : start + _LINE] for start in range(0, len(row), _LINE)))
        board.published_copy = (found, now, ordered)
    starts = range(0, len(ordered), _LINE)
    index = bisect_left(starts, square[:_DIGEST], key=lambda start: ordered[start : start + _DIGEST])
    return _line_of(ordered[index * _LINE : (index + 1) * _LINE], square)


def _line_of(lines: bytes, square: bytes) -> bytes:
    start = lines.find(square[:_DIGEST])
    # Lines have no separator, and only a match at the start of a line is the digest of a square.
    while start > 0 and start % _LINE:
        start = lines.find(square[:_DIGEST], start + 1)
    return lines[start : start + _LINE] if start >= 0 else b""


def _seen_name(board: Context, square: bytes) -> str:
    return _SEEN + board.slot_key.square_name(square).hex()


def _digest(ballot: bytes) -> bytes:
    return sha256(ballot).digest()[:_DIGEST]


def _keyed_digest(board: Context, ballot: bytes) -> bytes:
    return board.slot_key.name(sha256(ballot).digest())
