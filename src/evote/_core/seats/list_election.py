# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is elected from each list of a question, given its votes and the full members who take no seat in it.

Spec: SEA-13, SEA-14, SEA-19, SEA-22, SEA-23, SEA-29
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.model import Election
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import SeatsRule
from evote._core.record.tally import AnyOutcome, QuestionOutcome
from evote._core.seats.allocation import Allocation, ListTally, allocate_seats
from evote._core.seats.elected_candidates import elected_names, order_names
from evote._core.seats.reserved_seats import contenders, fill_reserved_seats
from evote.errors import StateError
from evote.phrases import Phrase


class ListVotes(NamedTuple):
    """Each list's ballots, the strike-outs of its names if there can be any, and whether the quorum is reached."""

    votes: Sequence[int]
    struck: Sequence[Sequence[int]]
    quorum: bool


def elect_from_lists(
    question: Question,
    rule: SeatsRule,
    counted: ListVotes,
    full_members: Collection[str],
    *,
    passes_on: bool,
    lots: Sequence[str],
) -> tuple[Allocation, list[list[str]]]:
    """Return how the seats are allocated, and the names that each list elects. Without the quorum no seat is won.

    Raises:
        StateError: A tie needs a drawing of lots (SEA-6).
    """
    lists = question.options
    quorum = counted.quorum
    youngest = max((candidate.age_order for option in lists for candidate in option.candidates), default=0)
    tallies = []
    names = []
    for index, (option, votes) in enumerate(zip(lists, counted.votes, strict=True)):
        struck = counted.struck[index] if counted.struck else [0] * len(option.candidates)
        people = [option.candidates[place] for place in order_names(struck, votes, rule.struck)]
        free = [candidate for candidate in people if candidate.name not in full_members]
        # Full members still count in the list's mean and length, but their age must not win it a seat.
        last = [youngest + each.age_order for each in people if each.name in full_members]
        ranks = (*(candidate.age_order for candidate in free), *last)
        ineligible = len(last) if passes_on else 0
        tallies.append(
            ListTally(option.id, votes * quorum, len(people), ranks, sum(struck) * quorum, ineligible)
        )
        names.append([candidate.name for candidate in free])
    allocation = allocate_seats(
        rule.seats,
        tallies,
        rule.tie_rule,
        method=rule.method,
        incomplete=rule.incomplete,
        lots=lots,
        threshold=rule.threshold,
        bonus_seats=rule.bonus_seats,
    )
    elected = [in_order[:won] for in_order, won in zip(names, allocation.won, strict=True)]
    if rule.reserved and quorum:
        able = contenders(question, counted.votes, counted.struck, full_members)
        elected, _ = fill_reserved_seats(question, able, allocation.won)
    return allocation, elected


def with_seats_due(
    question: Question, outcome: QuestionOutcome, ineligible: Collection[str]
) -> QuestionOutcome:
    """Return an outcome in which each list has `won` the seats that it would have if none of its own were `ineligible`.

    Under `passes_on`, a list wins only the seats that it fills. To explain the result, one must know which it lost.
    """
    rule = question.result
    counted = ListVotes(outcome.votes, outcome.struck, outcome.quorum)
    if not (ineligible and isinstance(rule, SeatsRule)):
        return outcome
    lists = list(outcome.lists)
    for index, option in enumerate(question.options):
        others = set(ineligible) - {person.name for person in option.candidates}
        # A seat for which lots would have been drawn is not counted as lost.
        lots = [*(other for other in question.ids if other != option.id), option.id]
        allocation, _ = elect_from_lists(question, rule, counted, others, passes_on=True, lots=lots)
        lists[index] = lists[index].replace(won=max(lists[index].won, allocation.won[index]))
    return outcome.replace(lists=lists)


def describe_seats_not_passed_on(
    election: Election, outcomes: Mapping[str, AnyOutcome], contest_id: str = ""
) -> Iterator[Phrase]:
    """Yield a note for each contest sealed without `passes_on` in which that rule would elect somebody else.

    `outcomes` are by contest id. With `contest_id`, only that contest is looked at.
    """
    for contest in election.contests:
        is_counted = contest.id in outcomes and contest.substitutes_of in outcomes
        if is_counted and not contest.passes_on and contest_id in ("", contest.id):
            yield from _describe_other_winners(contest, outcomes)


def _describe_other_winners(contest: AnyContest, outcomes: Mapping[str, AnyOutcome]) -> Iterator[Phrase]:
    question = contest.questions[0]
    outcome = outcomes[contest.id].questions[0]
    rule = question.result
    if not isinstance(rule, SeatsRule) or rule.incomplete != "second":
        return
    counted = ListVotes(outcome.votes, outcome.struck, outcome.quorum)
    full_members = elected_names(outcomes[contest.substitutes_of or ""])
    try:
        _, elected = elect_from_lists(
            question, rule, counted, full_members, passes_on=True, lots=outcome.lots
        )
    except StateError:
        consequence = Phrase("Here, that would need a drawing of lots.")
    else:
        names = [
            f"{name} ({option.name})"
            for option, party, due in zip(question.options, outcome.lists, elected, strict=True)
            for name in due
            if name not in party.elected
        ]
        if not names:
            return
        consequence = Phrase("Here, that would elect: {names}.", names=", ".join(names))
    yield Phrase(
        "Caution: '{contest}' was sealed with an earlier rule, by which a list keeps a substitute's seat that it "
        "cannot fill because its candidates are full members. Published guides give such a seat to a competing list. "
        "{consequence} The result is given as counted, and the committee must settle this before any second round.",
        contest=contest.title,
        consequence=consequence,
    )
