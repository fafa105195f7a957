# SPDX-License-Identifier: GPL-3.0-or-later
"""The signed acts of an election (seal, opening, closing with its hourly turnout, minutes) and its final file list.

Spec: ACT, MIN, END
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, ClassVar, Final, Literal

from evote.crypto.fiat_shamir_transcript import framed_digest
from evote.encoding import (
    Bytes,
    Count,
    Digest,
    Document,
    Field,
    Identifier,
    LongRemark,
    Part,
    Remark,
    Text,
    Time,
)
from evote.manifest import UnitCommitment
from evote.record.signatures import SignedAct

HOUR: Final = 3600
MAX_CELLS: Final = 400
"""Maximum cells per contest; a longer vote is reported in steps of several hours."""

FullHour = Annotated[Time, Field(multiple_of=HOUR)]


class TurnoutCell(Part):
    """The number of voters who voted in the period [`start`, `end`), both on the hour."""

    start: FullHour
    end: FullHour
    voters: Count


class ContestTurnout(Part):
    """A contest's turnout in consecutive periods; none is below the sealed minimum unless the total is."""

    contest: Identifier
    cells: Annotated[tuple[TurnoutCell, ...], Field(min_length=1, max_length=MAX_CELLS)]


def turnout_span(opened: int, closed: int, grace_ends: int) -> tuple[int, int]:
    """Return the start and end, on the hour, of the period that turnout covers; requires `opened <= closed`.

    Spec: ACT-9
    """
    start = opened // HOUR * HOUR
    last = max(opened, min(closed, grace_ends))
    return start, last // HOUR * HOUR + HOUR


def merge_hours(marks: Mapping[int, int], span: tuple[int, int], minimum: int) -> tuple[TurnoutCell, ...]:
    """Group hourly turnout into periods, merging each hour with the next until it has `minimum` voters.

    Args:
        marks: Start of an hour -> how many voted in it. Hours outside the span count at its ends.
        span: From `turnout_span`.

    Returns:
        At least one cell. None has fewer voters than the minimum unless it is the only one.

    Spec: ACT-9
    """
    start, end = span
    step = -(-(end - start) // (MAX_CELLS * HOUR)) * HOUR
    steps = [0] * -(-(end - start) // step)
    for hour, voters in marks.items():
        steps[min(max((hour - start) // step, 0), len(steps) - 1)] += voters
    cells: list[tuple[int, int, int]] = []
    begun, waiting = start, 0
    for number, voters in enumerate(steps, 1):
        waiting += voters
        if waiting >= minimum:
            until = min(start + number * step, end)
            cells.append((begun, until, waiting))
            begun, waiting = until, 0
    if begun < end:  # merge the undersized remainder into the last cell
        first, _, before = cells.pop() if cells else (start, end, 0)
        cells.append((first, end, before + waiting))
    return tuple(TurnoutCell.make(start=since, end=until, voters=count) for since, until, count in cells)


class Seal(SignedAct):
    """`seal.json`: the election id is the SHA-256 of its bytes, including signatures.

    Version 3 has `circle`, the digest of `circle.json`.
    """

    optional: ClassVar[frozenset[str]] = frozenset({"circle"})

    type: Literal["evote/seal"] = "evote/seal"
    version: Literal[1, 3] = 1
    manifest: Digest
    keys: Digest
    drill: Digest
    log_key: Text
    reference_key: Text
    register_key: Text
    supersedes: Annotated[tuple[Digest, ...], Field(max_length=1)]
    reason: Remark
    circle: Digest | None = None

    def fits_version(self) -> bool:
        """Tell whether the seal has a `circle` digest if, and only if, its version is 3."""
        return (self.version == 3) == (self.circle is not None)


class RegisterAct(SignedAct):
    """An opening or closing act: signed first by the voter register's key, then by trustees."""

    election: Digest
    time: Time
    early: bool
    register_signature: Annotated[Bytes, Field(max_length=64)]

    def register_bytes(self) -> bytes:
        """Return the message that the register's key signs: a digest of this act without any signature."""
        bare = self.replace(register_signature=b"", signatures=())
        return framed_digest("evote/v1/register-act", (bare.to_bytes(),))


class Opening(RegisterAct):
    """`open.json`: the signed statement that the box is empty. `early`: before the sealed time (mode TEST)."""

    type: Literal["evote/open"] = "evote/open"
    version: Literal[1] = 1
    ballots: Literal[0]
    marks: Literal[0]


class UnitMarks(UnitCommitment):
    """How many voters of a counting unit voted, their total weight, and the Merkle root of their attendance."""


class BallotsHead(Part):
    """The size and root of the log up to and including its last ballot."""

    size: Count
    root: Digest


class Closing(RegisterAct):
    """`close.json`: which ballots were cast, attendance marks by unit, commitments to the attendance list, turnout."""

    max_bytes: ClassVar[int] = 32 << 20
    later: ClassVar[bool] = True

    type: Literal["evote/close"] = "evote/close"
    version: Literal[1, 2] = 1
    ballots: BallotsHead
    marks: Annotated[tuple[UnitMarks, ...], Field(max_length=1000)]
    turnout: Annotated[tuple[ContestTurnout, ...], Field(max_length=1000)]


class ContestMinutes(Part):
    """The minutes of one contest, by the SHA-256 of their file."""

    contest: Identifier
    digest: Digest


class MinutesAct(SignedAct):
    """`minutes.json`: the bureau's adoption of the minutes of all contests, with its remarks.

    Spec: MIN-2
    """

    type: Literal["evote/minutes-act"] = "evote/minutes-act"
    version: Literal[1] = 1
    election: Digest
    time: Time
    minutes: Annotated[tuple[ContestMinutes, ...], Field(min_length=1, max_length=1000)]
    remarks: LongRemark


class FileDigest(Part):
    """A file of the record and its SHA-256."""

    path: Annotated[str, Field(pattern=r"^[a-zA-Z0-9][a-zA-Z0-9._/-]{0,199}$")]
    digest: Digest


class End(Document):
    """`end.json`: the digest of every file of the finished record, except the log's own tiles and checkpoint."""

    max_bytes: ClassVar[int] = 64 << 20

    type: Literal["evote/end"] = "evote/end"
    version: Literal[1] = 1
    election: Digest
    files: Annotated[tuple[FileDigest, ...], Field(max_length=1_000_000)]
