# SPDX-License-Identifier: GPL-3.0-or-later
"""Seats, derived from the results; the published ones must be the same bytes.

Spec: SEA
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from evote.errors import StateError, TallyMismatch
from evote.manifest import CandidateList, Contest, Drawing, DrawingSubject, verify_drawing
from evote.record.election import PublicElection
from evote.record.tally import Claim, ListOutcome, SeatsRecord, SeatStep, UnionVotes
from evote.seats import Allocation, ListTally, allocate_seats, votes_of_unions


def tied_lists(contest: Contest, counts: Sequence[int] | None) -> tuple[str, ...]:
    """Return the sorted ids of the lists that must draw lots, if any; `counts` is as in `derive_seats`.

    Spec: SEA-6
    """
    try:
        _allocate(contest, counts, ())
    except StateError as error:
        return tuple(sorted(error.subject.split(",")))
    return ()


def tie_subject(election: PublicElection, contest: Contest, tied: Sequence[str]) -> DrawingSubject:
    """Return the subject of a drawing between the lists from `tied_lists`.

    Spec: SEA-12
    """
    return DrawingSubject.make(
        purpose="tie",
        origin=election.manifest.origin,
        election=election.id,
        contest=contest.id,
        items=tuple(tied),
    )


def verify_tie_drawing(
    election: PublicElection, contest: Contest, counts: Sequence[int] | None, drawing: Drawing | None
) -> None:
    """Check that a valid drawing exists exactly when a tie needs one; it is untrusted. Raises as `derive_seats`.

    Spec: SEA-6, SEA-8, SEA-12
    """
    tied = tied_lists(contest, counts)
    if tied and drawing is None:
        raise StateError(
            "{contest}: the lists {tied} are tied; draw lots between them.",
            contest=contest.id,
            tied=", ".join(tied),
            check="SEA-6",
            subject=",".join(tied),
        )
    if drawing is None:
        return
    if not tied:
        raise TallyMismatch("Lots were drawn although no tie required it.", check="SEA-8", subject=contest.id)
    verify_drawing(drawing, tie_subject(election, contest, tied))


def derive_seats(
    election: PublicElection, contest: Contest, counts: Sequence[int] | None, drawing: Drawing | None
) -> SeatsRecord:
    """Allocate a contest's seats.

    Args:
        counts: Counts over all units, blank first; None if the contest is withheld.
        drawing: The drawing of lots that a tie needed, or None.

    Raises:
        StateError: A tie needs a drawing of lots (SEA-6); `subject` names the lists.
        TallyMismatch: Lots were drawn without a tie (SEA-8).
        VerificationError: The drawing is invalid or has another subject (LOT).

    Spec: SEA-1 to SEA-12
    """
    verify_tie_drawing(election, contest, counts, drawing)
    blank, *votes = counts if counts is not None else [0] * contest.options
    lots = drawing.order if drawing else ()
    allocation = _allocate(contest, counts, lots)
    return SeatsRecord.make(
        election=election.id,
        contest=contest.id,
        withheld=counts is None,
        blank=blank,
        votes_cast=sum(votes),
        seats=contest.seats,
        method=contest.method,
        lists=tuple(_outcomes(contest.lists, votes, allocation)),
        steps=tuple(_steps(allocation)),
        vacant=allocation.vacant,
        unions=tuple(_unions(contest.lists, votes)),
        lots=lots,
        drawing=(drawing.digest(),) if drawing else (),
    )


def _allocate(contest: Contest, counts: Sequence[int] | None, lots: Sequence[str]) -> Allocation:
    votes = counts[1:] if counts is not None else [0] * len(contest.lists)
    tallies = [
        ListTally(
            one.id, count, len(one.candidates), tuple(candidate.age_rank for candidate in one.candidates)
        )
        for one, count in zip(contest.lists, votes, strict=True)
    ]
    return allocate_seats(
        contest.seats,
        tallies,
        contest.tie_rule,
        method=contest.method,
        incomplete=contest.incomplete,
        lots=lots,
    )


def _unions(lists: Sequence[CandidateList], votes: Sequence[int]) -> Iterable[UnionVotes]:
    keys = [{union.name: union.parts for union in one.unions} or {one.affiliation: 1} for one in lists]
    for union, share in votes_of_unions(list(zip(votes, keys, strict=True))).items():
        yield UnionVotes.make(union=union, numerator=share.numerator, denominator=share.denominator)


def _outcomes(
    lists: Sequence[CandidateList], votes: Sequence[int], allocation: Allocation
) -> Iterable[ListOutcome]:
    for index, one in enumerate(lists):
        filled = allocation.seats[index]
        yield ListOutcome.make(
            list=one.id,
            votes=votes[index],
            by_quotient=allocation.by_quotient[index],
            won=allocation.won[index],
            seats=filled,
            elected=tuple(candidate.name for candidate in one.candidates[:filled]),
        )


def _steps(allocation: Allocation) -> Iterable[SeatStep]:
    for step in allocation.steps:
        yield SeatStep.make(
            seat=step.seat,
            claims=tuple(
                Claim.make(list=one.id, numerator=one.numerator, denominator=one.denominator)
                for one in step.claims
            ),
            winner=step.winner,
            decided_by=step.how,
            tied=step.tied,
        )
