# SPDX-License-Identifier: GPL-3.0-or-later
"""Seats and other outcomes, derived from the results; the published ones must be the same bytes.

Spec: SEA
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Final, NamedTuple

from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.contest_quorum import count_quorum
from evote._core.manifest.contests import Contest
from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject, verify_drawing
from evote._core.manifest.preference_rules import JudgmentRule, RankingRule
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import AnswerRule, MostVotesRule, SeatsRule
from evote._core.protocol.sum_verification import ContestCount
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote._core.record.tally import (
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
from evote._core.seats.allocation import Allocation
from evote._core.seats.elected_candidates import elected_names, list_substitutes
from evote._core.seats.list_election import ListVotes, elect_from_lists
from evote._core.seats.majority_and_motion_results import (
    abstention_votes,
    majority_under,
    median_grade,
    most_votes,
    winning_answer,
)
from evote._core.seats.preference_methods import borda_order, judgment_order, schulze_order
from evote._core.seats.trade_union_vote_shares import union_parts, votes_of_unions
from evote.errors import ParameterError, StateError, TallyMismatch

_VERSION_WITH_LISTS_APART: Final = 3
"""From this version of the manifest, separate lists of one affiliation count for separate unions (SEA-11)."""


class _OutcomeContext(NamedTuple):
    """What a contest's outcome depends on besides the votes.

    That is the manifest's version, the registered voters' total weight, the full members already elected, and
    whether a seat that they leave passes on to another list.
    For a quorum of people, it is also how many voted, and how many are on the roll. `is_void` says that the contest
    missed the quorum that holds for all its questions.
    """

    version: int
    registered: int
    full_members: frozenset[str]
    passes_on: bool
    ballots: int = 0
    electors: int = 0
    is_void: bool = False


def _outcome_context(
    election: PublicElection, counted: ContestCount, earlier: Mapping[str, AnyOutcome] | None = None
) -> _OutcomeContext:
    """Collect what a contest's outcome depends on besides the votes.

    Raises `ParameterError` for a contest of substitutes if the outcome for their full members is not known yet.
    """
    contest = counted.contest
    # SEA-19. Full members are counted before their substitutes.
    full_members: list[str] = []
    if contest.substitutes_of:
        if not earlier or contest.substitutes_of not in earlier:
            raise ParameterError("Count the full members before their substitutes.", check="SEA-19")
        full_members = elected_names(earlier[contest.substitutes_of])
    # PAP-6. The rules apply to the totals of both channels. Only `add_paper` sets `electronic`.
    if election.manifest.paper and contest.has_candidates and not counted.electronic:
        raise ParameterError("These counts lack the paper votes; pass them through add_paper.", check="PAP-6")
    context = _OutcomeContext(
        version=election.manifest.version,
        registered=counted.registered,
        full_members=frozenset(full_members),
        passes_on=bool(contest.passes_on),
    )
    # SEA-15, SEA-26. A quorum of people compares ballots with voters, whatever their weights.
    if contest.quorum_of or any(question.quorum_counts_people for question in contest.questions):
        if counted.ballots is None:
            raise ParameterError(
                "A quorum of people needs the number of ballots in the count.", check="SEA-1"
            )
        context = context._replace(ballots=counted.ballots, electors=election.manifest.voters_of(contest.id))
    # SEA-26. If the contest misses its own quorum, all its questions are void.
    first = counted.questions[0]  # every ballot answers every question
    quorum = count_quorum(
        contest,
        voters=context.ballots,
        electors=context.electors,
        weight=first.valid + first.blank,
        registered=counted.registered,
    )
    return context._replace(is_void=quorum is not None and not quorum.is_reached)


def counting_order(
    counts: Iterable[ContestCount], outcomes: Mapping[str, AnyOutcome]
) -> Iterator[ContestCount]:
    """Yield the contests' vote counts in the order for allocating seats: contests that elect substitutes last.

    Such a contest is skipped if the contest of its full members is not yet in `outcomes`.

    Spec: SEA-19
    """
    for counted in sorted(counts, key=lambda counted: bool(counted.contest.substitutes_of)):
        if not counted.contest.substitutes_of or counted.contest.substitutes_of in outcomes:
            yield counted


def find_ties(
    election: PublicElection, counted: ContestCount, earlier: Mapping[str, AnyOutcome] | None = None
) -> dict[str, DrawingSubject]:
    """Return the ties in a contest that must be broken by drawing lots, as drawing subjects by question name.

    For a contest of substitutes, `earlier` must hold the outcome of its full members, by contest id.

    Spec: SEA-6, SEA-12
    """
    verify_usable(election)
    return _ties_of(election, counted, earlier)


def _ties_of(
    election: PublicElection, counted: ContestCount, earlier: Mapping[str, AnyOutcome] | None = None
) -> dict[str, DrawingSubject]:
    found = {}
    context = _outcome_context(election, counted, earlier)
    for (name, question), count in zip(counted.contest.by_name.items(), counted.questions, strict=True):
        try:
            _apply_rule(question, count, context, lots=())
        except StateError as error:
            # SEA-6. Without lots, a rule stops at a tie that needs them, and names the tied options.
            found[name] = tie_subject(election, name, sorted(error.subject.split(",")))
    return found


def tie_subject(election: PublicElection, name: str, tied: Sequence[str]) -> DrawingSubject:
    """Return the subject of the drawing of lots between a question's tied options, given in ascending order.

    Spec: SEA-12
    """
    origin = election.manifest.origin
    return DrawingSubject.make(
        purpose="tie", origin=origin, election=election.id, contest=name, items=tuple(tied)
    )


def _verify_tie_drawing(name: str, tie: DrawingSubject | None, drawing: Drawing | None) -> None:
    """Check that a valid drawing of lots exists exactly when a tie needs one (SEA-6, SEA-8, SEA-12)."""
    # SEA-12. The drawing for a tie is valid, and between exactly the tied options.
    if tie and drawing:
        verify_drawing(drawing, tie)
        return
    # SEA-8. There is no drawing without a tie.
    if drawing:
        raise TallyMismatch("Lots were drawn although no tie required it.", check="SEA-8", subject=name)
    # SEA-6. There is no outcome while a tie lacks its drawing.
    if tie:
        raise StateError(
            "{contest}: there is a tie between {tied}; draw lots.",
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
    """Determine a contest's seats or winners by applying each question's result rule to its votes.

    Args:
        drawings: The untrusted drawings of lots that ties needed, by the name of their question.
        earlier: The outcomes so far, by contest id. Substitutes need that of their full members.

    Raises:
        StateError: A tie needs a drawing of lots (SEA-6); `subject` names the lists.
        TallyMismatch: Lots were drawn without a tie (SEA-8).
        VerificationError: A drawing is invalid or has another subject (LOT).

    Spec: SEA-1 to SEA-19, SEA-23 to SEA-29, RNK-9
    """
    ties = _ties_of(election, counted, earlier)
    for name in counted.contest.by_name:
        _verify_tie_drawing(name, ties.get(name), drawings.get(name))
    return _build_outcome(election, counted, drawings, earlier, ties)


def provisional_outcomes(
    election: PublicElection, counts: Sequence[ContestCount], drawings: Mapping[str, Drawing]
) -> tuple[dict[str, AnyOutcome], list[str]]:
    """Return the outcomes while drawings are missing, and the names of the questions that depend on those.

    The winners of these questions are arbitrary; only their votes may be shown.
    """
    outcomes: dict[str, AnyOutcome] = {}
    undecided: dict[str, list[str]] = {}
    for counted in counting_order(counts, outcomes):
        contest = counted.contest
        ties = _ties_of(election, counted, outcomes)
        waits = undecided.get(contest.substitutes_of or "")
        # The seats of substitutes depend on who is elected as a full member, so a tie there leaves them all open.
        open_questions = contest.by_name if waits else ties
        undecided[contest.id] = [name for name in open_questions if name not in drawings]
        outcomes[contest.id] = _build_outcome(election, counted, drawings, outcomes, ties)
    return outcomes, [name for names in undecided.values() for name in names]


def _build_outcome(
    election: PublicElection,
    counted: ContestCount,
    drawings: Mapping[str, Drawing],
    earlier: Mapping[str, AnyOutcome] | None,
    ties: Mapping[str, DrawingSubject],
) -> AnyOutcome:
    context = _outcome_context(election, counted, earlier)
    outcomes = []
    for (name, question), count in zip(counted.contest.by_name.items(), counted.questions, strict=True):
        drawing = drawings.get(name)
        lots = _order_of_lots(drawing, ties.get(name))
        decided = _apply_rule(question, count, context, lots)
        # SUM-2. A withheld contest decides nothing.
        if counted.withheld:
            decided = decided | {"quorum": False}
        outcomes.append(
            QuestionOutcome.make(
                question=question.id,
                blank=count.blank,
                votes_cast=_valid_votes(question, count),
                votes=count.votes,
                struck=count.struck,
                lots=lots,
                drawing=(drawing.digest(),) if drawing else (),
                **decided,
            )
        )
    contest = counted.contest
    head = {"election": election.id, "contest": contest.id, "withheld": counted.withheld}
    if isinstance(contest, Contest):
        shared = {name: getattr(outcomes[0], name) for name in SHARED_FIELDS}
        return SeatsRecord.make(**head, **shared, seats=contest.seats, method=contest.method)
    return QuestionsRecord.make(**head, questions=outcomes)


def _order_of_lots(drawing: Drawing | None, tie: DrawingSubject | None) -> Sequence[str]:
    """Return the order that breaks a question's tie; it is empty if there is no tie."""
    if drawing:
        return drawing.order
    # Only a provisional outcome has a tie without its drawing, and any order will do for that.
    if tie:
        return tie.items
    return ()


def _apply_rule(
    question: Question, count: QuestionCount, context: _OutcomeContext, lots: Sequence[str]
) -> dict[str, Any]:
    """Apply a question's result rule to its votes, and return the `QuestionOutcome` fields that the rule decides."""
    rule = question.result
    votes = dict(zip(question.ids, count.votes, strict=True))
    # Seats for lists. This comes before SEA-26, since a void question still states its lists and unions.
    if isinstance(rule, SeatsRule):
        return _allocate_to_lists(question, rule, count, context, lots)
    # SEA-26. A void question has no winner.
    if context.is_void:
        return {"quorum": False, "vacant": question.seats, **_table_and_order(question, count)}
    # RNK-9. A ranking or a judgment.
    if isinstance(rule, RankingRule | JudgmentRule):
        if not question.options:
            return {"vacant": rule.seats}
        return _elect_by_tiers(question, count, lots)
    # SEA-18. The rule `counts` has no winner, and gives at most a median grade.
    if not isinstance(rule, AnswerRule | MostVotesRule):
        return {"median": median_grade(votes) if rule.grades else ()}
    # SEA-16. The other two need a majority.
    voters = count.valid + count.blank
    needed = majority_under(rule, _valid_votes(question, count), voters, context.registered).needed
    # SEA-17. The options with most votes win.
    if isinstance(rule, MostVotesRule):
        return _elect_highest(question, votes, needed, lots)
    # SEA-15. An answer needs its quorum, towards which blank votes and abstentions count.
    if question.quorum_counts_people:
        has_quorum = context.ballots >= rule.quorum.quorum_needed(context.electors)
    else:
        has_quorum = voters >= rule.quorum.quorum_needed(context.registered)
    if not has_quorum:
        return {"quorum": False, "winners": ()}
    # SEA-16. An abstention never wins.
    answers = {answer: number for answer, number in votes.items() if answer not in question.abstentions}
    return {"quorum": True, "winners": winning_answer(answers, needed)}


def _elect_highest(
    question: Question, scores: Mapping[str, int], needed: int, lots: Sequence[str]
) -> dict[str, Any]:
    """Give the seats to the options with the highest scores of at least `needed` (SEA-17, SEA-24, SEA-25)."""
    # SEA-24. An option must be ahead of "none of the above".
    if question.none_of_the_above:
        needed = max(needed, scores.get(question.none_of_the_above, 0) + 1)
    tie_order = _tie_order(question, lots)
    winners, tied = most_votes(question.seats, scores, needed, tie_order)
    return {"winners": winners, "tied": tied, "vacant": question.seats - len(winners)}


def _tie_order(question: Question, lots: Sequence[str]) -> Sequence[str] | None:
    """Return the order in which tied options win (SEA-17); None if none of them does, as before a run-off (SEA-25)."""
    if "run-off" in question.tie_rule:
        return None
    if "lot" in question.tie_rule:
        return lots
    return _oldest_first(question)


def _table_and_order(question: Question, count: QuestionCount) -> dict[str, Any]:
    """Return the table of a ranking or judgment, and its options in tiers; nothing for another question (RNK-9)."""
    rule = question.result
    if isinstance(rule, JudgmentRule):
        tiers = judgment_order(count.table)
    elif isinstance(rule, RankingRule):
        tiers = schulze_order(count.table) if rule.method == "schulze" else borda_order(count.table)
    else:
        return {}
    return {"table": count.table, "order": [[question.options[index].id for index in tier] for tier in tiers]}


def _elect_by_tiers(question: Question, count: QuestionCount, lots: Sequence[str]) -> dict[str, Any]:
    """Fill the seats of a ranking or judgment tier by tier (RNK-9)."""
    found = _table_and_order(question, count)
    # A better tier is a higher score. Without valid votes nobody has one, so nobody wins or is tied.
    scores: dict[str, int] = {}
    if count.valid:
        worst_first = reversed(found["order"])
        scores = {option: score for score, tier in enumerate(worst_first) for option in tier}
    return found | _elect_highest(question, scores, needed=0, lots=lots)


def _valid_votes(question: Question, count: QuestionCount) -> int:
    """Return the number of votes that are neither blank nor a declared abstention."""
    return count.valid - abstention_votes(question, count.votes)


def _oldest_first(question: Question) -> list[str]:
    """Return the option ids ordered by the age of their oldest candidate, for breaking ties."""
    oldest = {
        option.id: min(candidate.age_order for candidate in option.candidates)
        for option in question.contenders
    }
    return sorted(oldest, key=oldest.__getitem__)


def _allocate_to_lists(
    question: Question, rule: SeatsRule, count: QuestionCount, context: _OutcomeContext, lots: Sequence[str]
) -> dict[str, Any]:
    """Allocate a question's seats among the candidate lists, and order each list's candidates for election.

    If a quorum is not met, no seat is won (SEA-13 to SEA-15, SEA-19, SEA-26).
    """
    # SEA-26, SEA-15. The quorum of the contest, and then that of the question, in which blank votes do not count.
    quorum = not context.is_void and count.valid >= rule.quorum.fraction * context.registered
    counted = ListVotes(count.votes, count.struck, quorum)
    allocation, elected = elect_from_lists(
        question, rule, counted, context.full_members, passes_on=context.passes_on, lots=lots
    )
    outcomes = tuple(_list_outcomes(question, count.votes, elected, allocation))
    parts = union_parts(question, add_up=context.version < _VERSION_WITH_LISTS_APART)
    return {
        "quorum": quorum,
        "lists": outcomes,
        "steps": tuple(_seat_steps(allocation)),
        "unions": tuple(_union_votes(parts, count.votes)),
        "vacant": rule.seats - sum(outcome.seats for outcome in outcomes),
    }


def _union_votes(parts: Sequence[Mapping[str, int]], votes: Sequence[int]) -> Iterable[UnionVotes]:
    """Yield each trade union's votes, with those of joint lists split by their declared parts."""
    for union, share in votes_of_unions(list(zip(votes, parts, strict=True))).items():
        yield UnionVotes.make(union=union, numerator=share.numerator, denominator=share.denominator)


def _list_outcomes(
    question: Question, votes: Sequence[int], names: Sequence[Sequence[str]], allocation: Allocation
) -> Iterable[ListOutcome]:
    """Yield each list's votes, seats and elected candidates in published form."""
    per_seat = question.substitutes_per_seat
    for index, option in enumerate(question.options):
        elected = tuple(names[index])
        yield ListOutcome.make(
            list=option.id,
            votes=votes[index],
            by_quotient=allocation.by_quotient[index],
            won=allocation.won[index],
            seats=len(elected),
            elected=elected,
            substitutes=list_substitutes(option, len(elected), per_seat) if per_seat else None,
            by_bonus=allocation.by_bonus[index] if allocation.by_bonus else None,
        )


def _seat_steps(allocation: Allocation) -> Iterable[SeatStep]:
    """Yield, in published form, how each seat left over after the electoral quotient was awarded."""
    for step in allocation.steps:
        claims = tuple(
            Claim.make(list=claim.id, numerator=claim.numerator, denominator=claim.denominator)
            for claim in step.claims
        )
        yield SeatStep.make(
            seat=step.seat, claims=claims, winner=step.winner, decided_by=step.how, tied=step.tied
        )
