# SPDX-License-Identifier: GPL-3.0-or-later
"""Seats and other outcomes, derived from the results; the published ones must be the same bytes.

Spec: SEA
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from evote.errors import ParameterError, StateError, TallyMismatch
from evote.manifest import (
    AnswerRule,
    Contest,
    Drawing,
    DrawingSubject,
    MostVotesRule,
    Option,
    Question,
    SeatsRule,
    verify_drawing,
)
from evote.manifest.ballot_plan import QuestionCount
from evote.manifest.contests import AnyContest
from evote.protocol.sums import ContestCount
from evote.record.election import PublicElection
from evote.record.tally import (
    SHARED_FIELDS,
    AnyOutcome,
    Claim,
    ListOutcome,
    QuestionOutcome,
    QuestionsRecord,
    SeatsRecord,
    SeatStep,
    UnionVotes,
)
from evote.seats import Allocation, ListTally, allocate_seats, votes_of_unions
from evote.seats.majority import abstention_votes, majority_under, median_grade, most_votes, winning_answer
from evote.seats.mandates import elected_names, order_names
from evote.seats.unions import union_parts


class _Setting(NamedTuple):
    """What a question's outcome depends on besides its own votes."""

    version: int
    registered: int
    full_members: frozenset[str]


def _setting(
    election: PublicElection, counted: ContestCount, earlier: Mapping[str, AnyOutcome] | None
) -> _Setting:
    names: list[str] = []
    if full := counted.contest.substitutes_of:
        if not earlier or full not in earlier:
            raise ParameterError("Count the full members before their substitutes.", check="SEA-19")
        names = elected_names(earlier[full])
    return _Setting(election.manifest.version, counted.registered, frozenset(names))


def counting_order(
    counts: Iterable[ContestCount], outcomes: Mapping[str, AnyOutcome]
) -> Iterator[ContestCount]:
    """Yield substitutes last, and only if the caller has meanwhile put their full members into `outcomes`.

    Spec: SEA-19
    """
    for one in sorted(counts, key=lambda one: bool(one.contest.substitutes_of)):
        if not one.contest.substitutes_of or one.contest.substitutes_of in outcomes:
            yield one


def derive_outcomes(
    election: PublicElection, counts: Iterable[ContestCount], drawings: Mapping[str, Drawing] | None = None
) -> dict[str, AnyOutcome]:
    """Return the seats or winners of every contest, by id; `drawings` and the errors are those of `derive_outcome`."""
    outcomes: dict[str, AnyOutcome] = {}
    for counted in counting_order(counts, outcomes):
        outcomes[counted.contest.id] = derive_outcome(election, counted, drawings or {}, outcomes)
    return outcomes


def find_ties(
    election: PublicElection, counted: ContestCount, earlier: Mapping[str, AnyOutcome] | None = None
) -> dict[str, DrawingSubject]:
    """Return the subjects of the drawings that a contest's ties need, by the name of their question.

    `earlier` is as in `derive_outcome`.

    Spec: SEA-6, SEA-12
    """
    found, setting = {}, _setting(election, counted, earlier)
    for (name, question), count in zip(counted.contest.by_name.items(), counted.questions, strict=True):
        try:
            _decide(question, count, setting, ())
        except StateError as error:
            found[name] = tie_subject(election, name, sorted(error.subject.split(",")))
    return found


def tie_subject(election: PublicElection, name: str, tied: Sequence[str]) -> DrawingSubject:
    """Return the subject of a drawing between the tied options of a question, which are in ascending order.

    Spec: SEA-12
    """
    origin = election.manifest.origin
    return DrawingSubject.make(
        purpose="tie", origin=origin, election=election.id, contest=name, items=tuple(tied)
    )


def _verify_tie_drawing(name: str, tie: DrawingSubject | None, drawing: Drawing | None) -> None:
    """Check that a valid drawing exists exactly when a tie needs one (SEA-6, SEA-8, SEA-12)."""
    if tie and drawing:
        verify_drawing(drawing, tie)
    elif drawing:
        raise TallyMismatch("Lots were drawn although no tie required it.", check="SEA-8", subject=name)
    elif tie:
        raise StateError(
            "{contest}: the lists {tied} are tied; draw lots between them.",
            contest=name,
            tied=", ".join(tie.items),
            check="SEA-6",
            subject=",".join(tie.items),
        )


def derive_outcome(
    election: PublicElection,
    counted: ContestCount,
    drawings: Mapping[str, Drawing],
    earlier: Mapping[str, AnyOutcome] | None = None,
) -> AnyOutcome:
    """Apply the rule of each question of a contest to its votes.

    Args:
        drawings: The untrusted drawings of lots that ties needed, by the name of their question.
        earlier: The outcomes so far, by contest id. Substitutes need that of their full members.

    Raises:
        StateError: A tie needs a drawing of lots (SEA-6); `subject` names the lists.
        TallyMismatch: Lots were drawn without a tie (SEA-8).
        VerificationError: A drawing is invalid or has another subject (LOT).

    Spec: SEA-1 to SEA-19
    """
    ties, setting, outcomes = find_ties(election, counted, earlier), _setting(election, counted, earlier), []
    for (name, question), count in zip(counted.contest.by_name.items(), counted.questions, strict=True):
        drawing = drawings.get(name)
        _verify_tie_drawing(name, ties.get(name), drawing)
        lots = drawing.order if drawing else ()
        decided = _decide(question, count, setting, lots)
        outcomes.append(
            QuestionOutcome.make(
                question=question.id,
                blank=count.blank,
                votes_cast=_valid(question, count),
                votes=count.votes,
                struck=count.struck,
                lots=lots,
                drawing=(drawing.digest(),) if drawing else (),
                **(decided | {"quorum": False} if counted.withheld else decided),
            )
        )
    return _record(election, counted.contest, outcomes, withheld=counted.withheld)


def _record(
    election: PublicElection, contest: AnyContest, outcomes: Sequence[QuestionOutcome], *, withheld: bool
) -> AnyOutcome:
    head = {"election": election.id, "contest": contest.id, "withheld": withheld}
    if isinstance(contest, Contest):
        shared = {name: getattr(outcomes[0], name) for name in SHARED_FIELDS}
        return SeatsRecord.make(**head, **shared, seats=contest.seats, method=contest.method)
    return QuestionsRecord.make(**head, questions=outcomes)


def _decide(
    question: Question, count: QuestionCount, setting: _Setting, lots: Sequence[str]
) -> dict[str, Any]:
    """Return the fields of an outcome that depend on the question's rule."""
    rule, votes = question.result, dict(zip(question.ids, count.votes, strict=True))
    if isinstance(rule, SeatsRule):
        return _share_seats(question, rule, count, setting, lots)
    if not isinstance(rule, AnswerRule | MostVotesRule):
        return {"median": median_grade(votes) if rule.grades else ()}
    voters = count.valid + count.blank
    needed = majority_under(rule, _valid(question, count), voters, setting.registered).needed
    if isinstance(rule, AnswerRule):
        quorum = voters >= rule.quorum.fraction * setting.registered
        answers = {one: number for one, number in votes.items() if one not in question.abstentions}
        return {"quorum": quorum, "winners": winning_answer(answers, needed) if quorum else ()}
    winners, tied = most_votes(
        rule.seats, votes, needed, lots if "lot" in rule.tie_rule else _by_age(question)
    )
    return {"winners": winners, "tied": tied, "vacant": rule.seats - len(winners)}


def _valid(question: Question, count: QuestionCount) -> int:
    return count.valid - abstention_votes(question, count.votes)


def _by_age(question: Question) -> list[str]:
    oldest = {one.id: min(candidate.age_rank for candidate in one.candidates) for one in question.options}
    return sorted(oldest, key=oldest.__getitem__)


def _share_seats(
    question: Question, rule: SeatsRule, count: QuestionCount, setting: _Setting, lots: Sequence[str]
) -> dict[str, Any]:
    """Order each list's names, then allocate; without the quorum, no vote wins a seat (SEA-13 to SEA-15, SEA-19)."""
    lists, quorum = question.options, count.valid >= rule.quorum.fraction * setting.registered
    youngest = max((candidate.age_rank for one in lists for candidate in one.candidates), default=0)
    tallies, names = [], []
    for index, (one, votes) in enumerate(zip(lists, count.votes, strict=True)):
        struck = count.struck[index] if count.struck else [0] * len(one.candidates)
        people = [one.candidates[place] for place in order_names(struck, votes, rule.struck)]
        free = [candidate for candidate in people if candidate.name not in setting.full_members]
        # Full members still count in the list's mean and length, but their age must not win it a seat.
        last = [youngest + each.age_rank for each in people if each.name in setting.full_members]
        ranks = (*(candidate.age_rank for candidate in free), *last)
        tallies.append(ListTally(one.id, votes * quorum, len(people), ranks, sum(struck) * quorum))
        names.append([candidate.name for candidate in free])
    allocation = allocate_seats(
        rule.seats, tallies, rule.tie_rule, method=rule.method, incomplete=rule.incomplete, lots=lots
    )
    outcomes = tuple(_outcomes(lists, count.votes, names, allocation))
    return {
        "quorum": quorum,
        "lists": outcomes,
        "steps": tuple(_steps(allocation)),
        "unions": tuple(_unions(union_parts(question, add_up=setting.version < 3), count.votes)),
        "vacant": rule.seats - sum(one.seats for one in outcomes),
    }


def _unions(parts: Sequence[Mapping[str, int]], votes: Sequence[int]) -> Iterable[UnionVotes]:
    for union, share in votes_of_unions(list(zip(votes, parts, strict=True))).items():
        yield UnionVotes.make(union=union, numerator=share.numerator, denominator=share.denominator)


def _outcomes(
    lists: Sequence[Option], votes: Sequence[int], names: Sequence[Sequence[str]], allocation: Allocation
) -> Iterable[ListOutcome]:
    for index, one in enumerate(lists):
        elected = tuple(names[index][: allocation.won[index]])
        yield ListOutcome.make(
            list=one.id,
            votes=votes[index],
            by_quotient=allocation.by_quotient[index],
            won=allocation.won[index],
            seats=len(elected),
            elected=elected,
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
