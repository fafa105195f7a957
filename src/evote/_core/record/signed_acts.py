# SPDX-License-Identifier: GPL-3.0-or-later
"""The signed acts of an election (seal, opening, closing with its hourly turnout, minutes) and its final file list.

Spec: ACT, MIN, END
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, ClassVar, Final, Literal

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import (
    Bytes,
    Count,
    Digest,
    Field,
    Identifier,
    LongRemark,
    Remark,
    Text,
    Time,
)
from evote._core.manifest.roll_commitment import UnitCommitment
from evote._core.record.signatures import SignedAct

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
    """A contest's turnout over time, in consecutive periods.

    No period has fewer voters than the sealed minimum, unless the whole contest has. Where proxies are allowed,
    `represented` is how many of the ballots their holders cast (PRX-4).
    """

    optional: ClassVar[frozenset[str]] = frozenset({"represented"})

    contest: Identifier
    cells: Annotated[tuple[TurnoutCell, ...], Field(min_length=1, max_length=MAX_CELLS)]
    represented: Count | None = None


def turnout_span(opened: int, closed: int, grace_ends: int) -> tuple[int, int]:
    """Return the start and end, rounded to hours, of the time that turnout figures cover; needs `opened <= closed`.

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
    # A step is a whole number of hours, and long enough that the span has at most MAX_CELLS of them.
    step = -(-(end - start) // (MAX_CELLS * HOUR)) * HOUR
    steps = [0] * -(-(end - start) // step)
    for hour, voters in marks.items():
        steps[min(max((hour - start) // step, 0), len(steps) - 1)] += voters
    cells: list[tuple[int, int, int]] = []
    begun = start
    waiting = 0
    for number, voters in enumerate(steps, 1):
        waiting += voters
        if waiting >= minimum:
            until = min(start + number * step, end)
            cells.append((begun, until, waiting))
            begun = until
            waiting = 0
    if begun < end:  # merge the undersized remainder into the last cell
        first, _, before = cells.pop() if cells else (start, end, 0)
        cells.append((first, end, before + waiting))
    return tuple(TurnoutCell.make(start=since, end=until, voters=count) for since, until, count in cells)


class Seal(SignedAct):
    """`seal.json`: the signed document that fixes an election's manifest and keys before voting opens.

    The election id is the SHA-256 of its bytes, including signatures.

    Version 3 has `circle`, the digest of `circle.json`.
    """

    optional: ClassVar[frozenset[str]] = frozenset({"circle"})
    _is_read_often: ClassVar[bool] = True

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
        """Tell whether the seal names `circle.json` if, and only if, its format version is 3.

        That file is the attestation of distributed key generation; the seal names it by its digest.
        """
        return (self.version == 3) == (self.circle is not None)


class RegisterAct(SignedAct):
    """A signed act that opens or closes the vote: signed first by the voter register's key, then by trustees."""

    election: Digest
    time: Time
    early: bool
    register_signature: Annotated[Bytes, Field(max_length=64)]

    def register_bytes(self) -> bytes:
        """Return the digest that the voter register's key signs to open or close the vote.

        It covers this act without any signature.
        """
        bare = self.replace(register_signature=b"", signatures=())
        return framed_digest("evote/v1/register-act", (bare.to_bytes(),))


class Opening(RegisterAct):
    """`open.json`: the signed act that opens the vote, stating that the ballot box is empty.

    `early` says that it opened before the sealed time (mode TEST).
    """

    type: Literal["evote/open"] = "evote/open"
    version: Literal[1] = 1
    ballots: Literal[0]
    marks: Literal[0]


class UnitMarks(UnitCommitment):
    """How many voters of a counting unit voted, their total weight, and the Merkle root of their attendance."""


class BallotsHead(Part):
    """The size and Merkle root of the public log, up to and including its last ballot."""

    size: Count
    root: Digest


class Closing(RegisterAct):
    """`close.json`: the signed act that closes the vote, and fixes the ballots cast and who has voted.

    It holds the log's state at the last ballot, each counting unit's attendance totals and commitment, and the turnout.
    """

    max_bytes: ClassVar[int] = 32 << 20
    later: ClassVar[bool] = True

    type: Literal["evote/close"] = "evote/close"
    version: Literal[1, 2] = 1
    ballots: BallotsHead
    marks: Annotated[tuple[UnitMarks, ...], Field(max_length=1000)]
    turnout: Annotated[tuple[ContestTurnout, ...], Field(max_length=1000)]


class ContestMinutes(Part):
    """A reference to one contest's official minutes, by the SHA-256 of their file."""

    contest: Identifier
    digest: Digest


class MinutesAct(SignedAct):
    """`minutes.json`: the signed act by which the committee adopts all contests' minutes, with its remarks.

    Spec: MIN-2
    """

    type: Literal["evote/minutes-act"] = "evote/minutes-act"
    version: Literal[1] = 1
    election: Digest
    time: Time
    minutes: Annotated[tuple[ContestMinutes, ...], Field(min_length=1, max_length=1000)]
    remarks: LongRemark


class FileDigest(Part):
    """The path and SHA-256 of one file of the election's public record."""

    path: Annotated[str, Field(pattern=r"^[a-zA-Z0-9][a-zA-Z0-9._/-]{0,199}$")]
    digest: Digest


class End(Document):
    """`end.json`: the last document of an election's public record, with the digest of each of its files.

    The log's own tiles and checkpoint are not listed.
    """

    max_bytes: ClassVar[int] = 64 << 20

    type: Literal["evote/end"] = "evote/end"
    version: Literal[1] = 1
    election: Digest
    files: Annotated[tuple[FileDigest, ...], Field(max_length=1_000_000)]
