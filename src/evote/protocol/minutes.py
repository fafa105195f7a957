# SPDX-License-Identifier: GPL-3.0-or-later
"""Minutes, derived from the record; the published ones must be the same bytes.

Spec: MIN
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from evote.manifest.contests import AnyContest
from evote.protocol.sums import ClosingPoint
from evote.record.acts import Closing, Opening
from evote.record.election import PublicElection
from evote.record.incidents import incidents_of
from evote.record.minutes import AnyMinutes, IncidentEntry, KeyHolder, ListShare, Ratio, minutes_kind
from evote.record.tally import AnyOutcome, DecryptionShare, Machine, SeatsRecord


@dataclass(frozen=True, slots=True)
class MinutesContext:
    """The acts, closing checkpoint and key holders that the minutes report."""

    opening: Opening
    closing: Closing
    point: ClosingPoint
    key_holders: tuple[KeyHolder, ...]


def derive_minutes(
    election: PublicElection, contest: AnyContest, course: MinutesContext, seats: AnyOutcome
) -> AnyMinutes:
    """Derive the minutes of a contest from the record.

    Spec: MIN-1
    """
    manifest = election.manifest
    units = {unit.id for unit in manifest.units_of(contest.id)}
    marks = [entry for entry in course.closing.marks if entry.unit in units]
    registered, voters = manifest.voters_of(contest.id), sum(entry.voters for entry in marks)
    return minutes_kind(contest).make(
        election=election.id,
        mode=manifest.mode,
        event=manifest.event,
        body=contest.body,
        college=contest.college,
        contest=contest.id,
        title=contest.title,
        opened=course.opening.time,
        closed=course.closing.time,
        closing_size=course.point.size,
        closing_root=course.point.root,
        manifest=election.seal.manifest,
        keys=election.seal.keys,
        software=manifest.software,
        registered=registered,
        voters=voters,
        weight=sum(entry.weight for entry in marks),
        participation=Ratio.make(numerator=voters, denominator=registered),
        turnout=next((one.cells for one in course.closing.turnout if one.contest == contest.id), ()),
        outcome=seats,
        incidents=tuple(
            IncidentEntry.make(what=one.what, number=one.number, time=max(one.time, 0), reason=one.reason)
            for one in incidents_of(election, contest.id)
            if one.number <= course.point.amendments
        ),
        key_holders=course.key_holders,
        **(_shares(contest, seats) if isinstance(seats, SeatsRecord) else {}),
    )


def _shares(contest: AnyContest, seats: SeatsRecord) -> dict[str, object]:
    """Return the figures that only the minutes of a contest of lists have."""
    shares = [
        ListShare.make(
            list=one.id, name=one.name, share=Ratio.make(numerator=won.votes, denominator=seats.votes_cast)
        )
        for one, won in zip(contest.questions[0].options, seats.lists, strict=True)
    ]
    return {"quotient": Ratio.make(numerator=seats.votes_cast, denominator=seats.seats), "shares": shares}


def key_holders(election: PublicElection, shares: Iterable[DecryptionShare]) -> tuple[KeyHolder, ...]:
    """Return the trustees of these shares in policy order, marked "common" if they ever used a shared machine.

    Spec: MIN-1, SHR-7
    """
    used: dict[str, set[Machine]] = {}
    for share in shares:
        used.setdefault(share.trustee, set()).add(share.machine)
    return tuple(
        KeyHolder.make(
            trustee=one.id,
            name=one.name,
            role=one.role,
            machine="common" if "common" in used[one.id] else "own",
        )
        for one in election.keys.trustees
        if one.id in used
    )
