# SPDX-License-Identifier: GPL-3.0-or-later
"""The opening, the closing, the act that adopts the minutes, and the record's end. The trustees have yet to sign them.

Spec: ACT-2 to ACT-4, ACT-9, MIN-2, END-2
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from typing import Final

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.manifest.model import Election
from evote._core.manifest.roll_commitment import total_weight
from evote._core.record import paths
from evote._core.record.log_tiles import CHECKPOINT
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import (
    BallotsHead,
    Closing,
    ContestMinutes,
    ContestTurnout,
    End,
    FileDigest,
    MinutesAct,
    Opening,
    UnitMarks,
    merge_hours,
)
from evote._internal.translatable_count_phrases import ballots_in_words, marks_in_words
from evote.errors import StateError

MAX_CLOCK_SKEW: Final = 300
"""By how many seconds an act may be dated after a trustee's own clock (ACT-12)."""
DigestOf = Callable[[str], bytes]
"""Returns the SHA-256 of a file of the record, given its name."""


def verify_can_open(election: PublicElection, now: float) -> None:
    """Raise `StateError` if it is too late to open the vote (ACT-2)."""
    if now >= election.timetable.closes:
        raise StateError(
            "The sealed closing time has passed; set new times and seal again.",
            check="ACT-2",
            subject="timetable",
        )


def make_opening(election: PublicElection, register: NoteSigner, time: int) -> Opening:
    """Build the act that opens the vote at a given time, signed only by the voter register's key."""
    bare = Opening.make(
        election=election.id,
        time=time,
        early=time < election.timetable.opens,
        signatures=(),
        register_signature=b"",
        ballots=0,
        marks=0,
    )
    return bare.replace(register_signature=register.key.sign(bare.register_bytes()))


def verify_marks_match(unit: str, marked: Counter[int], ballots: Counter[int]) -> None:
    """Raise `StateError` if a counting unit's attendance marks and ballots differ in number, for any weight.

    Spec: ACT-4
    """
    if marked != ballots:
        raise StateError(
            "{unit}: {marks} of weight {their_weight}, but {ballots} of weight "
            "{weight}; the closing must wait until this is explained.",
            unit=unit,
            marks=marks_in_words(marked.total()),
            their_weight=total_weight(marked),
            ballots=ballots_in_words(ballots.total()),
            weight=total_weight(ballots),
            check="ACT-4",
            subject=unit,
        )


def make_turnout(
    election: Election, hours: Mapping[str, Counter[int]], span: tuple[int, int]
) -> tuple[ContestTurnout, ...]:
    """Return each contest's turnout by period, given its voters by hour; sparse hours are merged.

    `span` is the first and last hour of the vote.

    Spec: ACT-9
    """
    minimum = election.counting.minimum
    return tuple(
        ContestTurnout.make(contest=contest.id, cells=merge_hours(hours[contest.id], span, minimum))
        for contest in election.contests
    )


def make_closing(
    election: PublicElection,
    register: NoteSigner,
    time: int,
    ballots: BallotsHead,
    marks: Mapping[str, tuple[Counter[int], bytes]],
    turnout: tuple[ContestTurnout, ...],
) -> Closing:
    """Build the act that closes the vote at a given time, signed only by the voter register's key.

    `marks` gives for each counting unit, in the order of the plan, who has voted by weight, and the attendance root.
    """
    manifest = election.manifest
    bare = Closing.make(
        election=election.id,
        time=time,
        early=time < election.timetable.closes,
        signatures=(),
        register_signature=b"",
        ballots=ballots,
        version=manifest.closing_version,
        marks=tuple(
            UnitMarks.of(unit, marked, root, sealed=manifest.seals_weights)
            for unit, (marked, root) in marks.items()
        ),
        turnout=turnout,
    )
    return bare.replace(register_signature=register.key.sign(bare.register_bytes()))


def minutes_digests(election: PublicElection, digest_of: DigestOf) -> tuple[ContestMinutes, ...]:
    """Return the digest of each contest's minutes, in manifest order.

    Spec: MIN-2
    """
    return tuple(
        ContestMinutes.make(contest=contest.id, digest=digest_of(paths.minutes_path(contest.id)))
        for contest in election.manifest.contests
    )


def make_minutes_act(
    election: PublicElection, closing: Closing, now: float, digest_of: DigestOf, remarks: str
) -> MinutesAct:
    """Build the unsigned act that adopts the record's minutes."""
    return MinutesAct.make(
        election=election.id,
        time=max(int(now), closing.time),
        minutes=minutes_digests(election, digest_of),
        remarks=remarks,
        signatures=(),
    )


def file_digests(names: Iterable[str], digest_of: DigestOf) -> tuple[FileDigest, ...]:
    """Return path and digest of those of a record's files that `end.json` commits to: all but itself and the log.

    Spec: END-2
    """
    committed = sorted(name for name in names if not _is_exempt_from_end(name))
    return tuple(FileDigest.make(path=name, digest=digest_of(name)) for name in committed)


def _is_exempt_from_end(name: str) -> bool:
    return name in (CHECKPOINT, paths.END) or name.startswith(("tile/", "ballots/"))


def make_end(election: PublicElection, names: Iterable[str], digest_of: DigestOf) -> End:
    """Build `end.json` for a record with these files."""
    return End.make(election=election.id, files=file_digests(names, digest_of))
