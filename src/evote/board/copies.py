# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the ballot in a board's box that has the same squared ciphertext as another, without linking it to a voter.

A row `seen/…` is written together with a voter's mark. If a published ballot led to a query for that row, any voter
could send the log's ballots one by one, and the database would see whose each is. So before a ballot is published, it
enters the single row `published`, which every cast searches. Its `seen/…` is then never asked for again, and is
deleted with its batch's key.
Once that row is long, a process keeps a sorted copy, and reads only the row's digest until that changes.

Spec: BBD-3, BAL-4
"""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter
from collections.abc import Iterable
from hashlib import sha256
from typing import Final, NamedTuple

from evote._core.protocol.slot_key import SlotKey
from evote.board.batch_keys import present_batch_keys, with_lasting_key
from evote.board.context import Context, PublishedCopy
from evote.board.tables import NO_ROWS, Rows

WITH_COPIES: Final = ("vote", "close")
"""The stages at which these rows exist."""
_SEEN: Final = "seen/"
_PUBLISHED: Final = "published"
_PUBLISHED_DIGEST: Final = "published-digest"
_KEPT_FROM: Final = 1 << 14  # bytes; a shorter row is read as fast as its digest
_DIGEST: Final = 16  # bytes are enough, since passing for another voter's ballot takes a second preimage
_TIME: Final = 8
_LINE: Final = (
    2 * _DIGEST + _TIME
)  # of the row `published`: digests of the square and of the ballot, then the time


class Stored(NamedTuple):
    """A ballot in the box, with the digest of its squared ciphertext and its time of publication."""

    square: bytes
    ballot: bytes
    due: int


class Found(NamedTuple):
    """Whether the ballot in the box has the very bytes that were sent, and its time of publication."""

    is_same: bool
    due: int


def find_copy(board: Context, keys: Iterable[SlotKey], square: bytes, ballot: bytes) -> Found | None:
    """Look for a ballot with this square, given the waiting ballots' keys. The caller holds the lock."""
    # A published ballot must not lead to a query for its row `seen/…` (BBD-3).
    return _find_published(board, square, ballot) or _find_waiting(board, keys, square, ballot)


def find_copy_unlocked(board: Context, square: bytes, ballot: bytes) -> Found | None:
    """Look for it without the lock, which anybody could otherwise keep from the voters; None after the closing."""
    # In this order. The closing deletes `published`, so a state that was read first could be followed by an empty
    # row, and then by a query for the row `seen/…` of a published ballot.
    published = _find_published(board, square, ballot)
    state = board.tables.state()
    if state.stage not in WITH_COPIES:
        return None
    if published:
        return published
    keys = with_lasting_key(board, state, *present_batch_keys(board).values())
    # Its batch may have been published in between.
    return _find_waiting(board, keys, square, ballot) or _find_published(board, square, ballot)


def _find_published(board: Context, square: bytes, ballot: bytes) -> Found | None:
    if line := _published_line(board, square):
        digest, due = _digest_and_time(line[_DIGEST:])
        return Found(is_same=digest == _digest(ballot), due=due)
    return None


def _find_waiting(board: Context, keys: Iterable[SlotKey], square: bytes, ballot: bytes) -> Found | None:
    for key in keys:
        if seen := board.tables.private.get(_seen_name(key, square)):
            digest, due = _digest_and_time(seen)
            return Found(is_same=digest == _keyed_digest(key, ballot), due=due)
    return None


def _digest_and_time(data: bytes) -> tuple[bytes, int]:
    return data[:-_TIME], int.from_bytes(data[-_TIME:])


def seen_row(key: SlotKey, stored: Stored) -> dict[str, bytes]:
    """Return the row by which the copies of a waiting ballot are found."""
    return {_seen_name(key, stored.square): _keyed_digest(key, stored.ballot) + stored.due.to_bytes(_TIME)}


def seen_rows_until(board: Context, time: int) -> list[str]:
    """Return the names of those rows for the batches that are due by a time, in order."""
    rows = board.tables.private.rows(_SEEN)
    return [name for name, data in rows.items() if _digest_and_time(data)[1] <= time]


def published_row(board: Context, ballots: Iterable[Stored]) -> Rows:
    """Return the row that must be committed before these ballots enter the log; nothing if it has them all."""
    old = board.tables.private.get(_PUBLISHED, b"")
    known = {old[start : start + _DIGEST] for start in range(0, len(old), _LINE)}
    new = b"".join(
        square[:_DIGEST] + _digest(ballot) + due.to_bytes(_TIME)
        for square, ballot, due in ballots
        if square[:_DIGEST] not in known
    )
    if not new:
        return NO_ROWS
    row = old + new
    return {_PUBLISHED: row, _PUBLISHED_DIGEST: sha256(row).digest()}


def count_published(board: Context) -> int:
    """Return how many ballots are in the log, or about to enter it."""
    return board.tables.private.sizes(_PUBLISHED).get(_PUBLISHED, 0) // _LINE


def count_findable(board: Context) -> int:
    """Return for how many ballots a copy can be found."""
    private = board.tables.private
    row = private.get(_PUBLISHED, b"")
    published = Counter(
        _digest_and_time(row[start : start + _LINE])[1] for start in range(0, len(row), _LINE)
    )
    seen = Counter(_digest_and_time(data)[1] for data in private.rows(_SEEN).values())
    # While a batch is being published, first the one and then the other has all of it.
    return (published | seen).total()


def deleted_rows(board: Context) -> Rows:
    """Return the deletion of all these rows, in the order of their names."""
    return dict.fromkeys([_PUBLISHED, _PUBLISHED_DIGEST, *board.tables.private.names(_SEEN)])


def _published_line(board: Context, square: bytes) -> bytes:
    """Return a square's line of the row `published`, or b"". The queries do not depend on the square."""
    private = board.tables.private
    kept = board.published_copy

    # The copy serves while the row's digest is unchanged (BBD-3).
    if kept and private.get(_PUBLISHED_DIGEST) == kept.digest:
        return _line_of_sorted(kept.lines, square)

    row = private.get(_PUBLISHED, b"")
    if len(row) < _KEPT_FROM:
        board.published_copy = None
        return _line_of(row, square)

    digest = sha256(row).digest()
    if kept and kept.digest == digest:
        lines = kept.lines
    else:
        lines = b"".join(sorted(row[start : start + _LINE] for start in range(0, len(row), _LINE)))
    board.published_copy = PublishedCopy(digest, lines)
    return _line_of_sorted(lines, square)


def _line_of_sorted(lines: bytes, square: bytes) -> bytes:
    starts = range(0, len(lines), _LINE)
    index = bisect_left(starts, square[:_DIGEST], key=lambda start: lines[start : start + _DIGEST])
    return _line_of(lines[index * _LINE : (index + 1) * _LINE], square)


def _line_of(lines: bytes, square: bytes) -> bytes:
    start = lines.find(square[:_DIGEST])
    # Lines have no separator, and only a match at the start of a line is the digest of a square.
    while start > 0 and start % _LINE:
        start = lines.find(square[:_DIGEST], start + 1)
    return lines[start : start + _LINE] if start >= 0 else b""


def _seen_name(key: SlotKey, square: bytes) -> str:
    return _SEEN + key.square_name(square).hex()


def _digest(ballot: bytes) -> bytes:
    return sha256(ballot).digest()[:_DIGEST]


def _keyed_digest(key: SlotKey, ballot: bytes) -> bytes:
    return key.name(sha256(ballot).digest())
