# SPDX-License-Identifier: GPL-3.0-or-later
"""Deriving a contest's minutes from the record; the published minutes must be the same bytes.

Spec: MIN
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Final

from evote._core.manifest.contests import AnyContest, Contest
from evote._core.protocol.sum_verification import ClosingPoint, ContestCount
from evote._core.record.minutes import AnyMinutes, IncidentEntry, KeyHolder, ListShare, Ratio, minutes_kind
from evote._core.record.paper import PaperAct, PaperEntry, PaperMinutes, PaperQuestion
from evote._core.record.reseal_and_amendment_incidents import incidents_of
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing, Opening
from evote._core.record.tally import AnyOutcome, DecryptionShare, Machine, SeatsRecord
from evote._core.seats.allocation import admitted_votes

_VERSION_WITH_PAPER: Final = 4


@dataclass(frozen=True, slots=True)
class MinutesContext:
    """The facts that an election's official minutes report: signed acts, closing log checkpoint and key holders.

    With `paper` acts, `counts` must be the totals of `add_paper`.
    """

    opening: Opening
    closing: Closing
    point: ClosingPoint
    key_holders: tuple[KeyHolder, ...]
    paper: Sequence[PaperAct] = ()
    counts: Sequence[ContestCount] = ()


def derive_minutes(
    election: PublicElection, contest: AnyContest, context: MinutesContext, seats: AnyOutcome
) -> AnyMinutes:
    """Derive a contest's official minutes (its report of results) from the election's public record.

    Spec: MIN-1
    """
    manifest = election.manifest
    units = {unit.id for unit in manifest.units_of(contest.id)}
    marks = [entry for entry in context.closing.marks if entry.unit in units]
    registered = manifest.voters_of(contest.id)
    voters = sum(entry.voters for entry in marks)
    turnout = (entry.cells for entry in context.closing.turnout if entry.contest == contest.id)
    # The fields that only some minutes have.
    optional: dict[str, object] = {}
    envelopes = 0
    if context.paper and contest.has_candidates:
        paper = _paper_figures(contest, context, voters)
        optional |= {"version": _VERSION_WITH_PAPER, "paper": paper}
        # The last paper act counts (PAP-3), and each of its envelopes is a voter of weight 1 (PAP-1).
        envelopes = paper.last.count.envelopes
    if isinstance(contest, Contest) and isinstance(seats, SeatsRecord):
        optional |= _list_figures(contest, seats)
    return minutes_kind(contest).make(
        election=election.id,
        mode=manifest.mode,
        event=manifest.event,
        body=contest.body,
        college=contest.college,
        contest=contest.id,
        title=contest.title,
        opened=context.opening.time,
        closed=context.closing.time,
        closing_size=context.point.size,
        closing_root=context.point.root,
        manifest=election.seal.manifest,
        keys=election.seal.keys,
        software=manifest.software,
        registered=registered,
        voters=voters + envelopes,
        weight=sum(entry.weight for entry in marks) + envelopes,
        participation=Ratio.make(numerator=voters + envelopes, denominator=registered),
        turnout=next(turnout, ()),
        outcome=seats,
        incidents=_incident_entries(election, contest, context.point),
        key_holders=context.key_holders,
        **optional,
    )


def _incident_entries(
    election: PublicElection, contest: AnyContest, point: ClosingPoint
) -> tuple[IncidentEntry, ...]:
    """Return a contest's incidents up to the closing."""
    return tuple(
        IncidentEntry.make(
            what=incident.what, number=incident.number, time=max(incident.time, 0), reason=incident.reason
        )
        for incident in incidents_of(election, contest.id)
        if incident.number <= point.amendments
    )


def _paper_figures(contest: AnyContest, context: MinutesContext, ballots: int) -> PaperMinutes:
    """Return a contest's figures by channel, including those that were corrected."""
    online = next(counted.electronic for counted in context.counts if counted.contest.id == contest.id)
    return PaperMinutes.make(
        ballots=ballots,
        electronic=[
            PaperQuestion.make(blank=one.blank, votes=one.votes, struck=one.struck) for one in online
        ],
        acts=[
            PaperEntry.make(
                number=act.number,
                time=act.time,
                reason=act.reason,
                opened=act.opened,
                closed=act.closed,
                count=count,
            )
            for act in context.paper
            for count in act.contests
            if count.contest == contest.id
        ],
    )


def _list_figures(contest: Contest, seats: SeatsRecord) -> dict[str, object]:
    """Return the electoral quotient and each candidate list's share of the vote, for a list contest's minutes."""
    shares = [
        ListShare.make(
            list=option.id,
            name=option.name,
            share=Ratio.make(numerator=won.votes, denominator=seats.votes_cast),
        )
        for option, won in zip(contest.questions[0].options, seats.lists, strict=True)
    ]
    admitted = sum(admitted_votes([won.votes for won in seats.lists], contest.threshold))
    quotient = Ratio.make(numerator=admitted, denominator=seats.seats - (contest.bonus_seats or 0))
    return {"quotient": quotient, "shares": shares}


def key_holders(election: PublicElection, shares: Iterable[DecryptionShare]) -> tuple[KeyHolder, ...]:
    """Return, for the minutes, the trustees who gave these decryption shares, in the key policy's order.

    A trustee is marked "common" if they ever used a shared machine.

    Spec: MIN-1, SHR-7
    """
    machines: dict[str, Machine] = {}
    for share in shares:
        if machines.get(share.trustee) != "common":
            machines[share.trustee] = share.machine
    return tuple(
        KeyHolder.make(trustee=trustee.id, name=trustee.name, role=trustee.role, machine=machines[trustee.id])
        for trustee in election.keys.trustees
        if trustee.id in machines
    )
