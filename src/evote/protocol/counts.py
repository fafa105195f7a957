# SPDX-License-Identifier: GPL-3.0-or-later
"""From the counters of opened sums to the votes of each question.

Spec: OPN-4, RES-4
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from evote.errors import InvalidProof
from evote.manifest.ballot_plan import BallotPlan, Label, QuestionCount
from evote.manifest.contests import AnyContest
from evote.record.election import PublicElection
from evote.record.tally import Result, Sum


@dataclass(frozen=True, slots=True)
class ContestCount:
    """The votes of a contest over all its units; all are 0 if it is `withheld`. `registered` is the roll's weight."""

    contest: AnyContest
    questions: tuple[QuestionCount, ...]
    registered: int
    withheld: bool


def opened_in_full(
    election: PublicElection, sums: Mapping[str, Sum], results: Mapping[str, Result]
) -> list[Sum]:
    """Return the first sum of each group of units whose sums all have a result."""
    firsts = (one for one in sums.values() if one.unit == one.units[0])
    return [one for one in firsts if election.plan(one.contest).sums_of(one.unit).keys() <= results.keys()]


def _count(
    plan: BallotPlan, groups: Iterable[Sum], results: Mapping[str, Result]
) -> tuple[QuestionCount, ...]:
    counters, weight = Counter[Label](), 0
    for group in groups:
        weight += group.weight
        for name, planned in plan.sums_of(group.unit).items():
            for label, number in zip(planned.labels, results[name].counts, strict=True):
                counters[label] += number
    return plan.count(counters, weight)


def verify_counters(election: PublicElection, group: Sum, results: Mapping[str, Result]) -> None:
    """Check that lawful ballots can give the counters of all sums of a group; raise `InvalidProof` (OPN-4)."""
    plan = election.plan(group.contest)
    counts = zip(_count(plan, [group], results), plan.contest.questions, strict=True)
    if group.weight >> plan.clauses.digit_bits or not all(count.adds_up(one) for count, one in counts):
        raise InvalidProof(
            "The counters do not add up to the weight of the ballots.", check="OPN-4", subject=group.unit
        )


def count_contests(
    election: PublicElection, sums: Mapping[str, Sum], results: Mapping[str, Result]
) -> list[ContestCount]:
    """Add up verified results, contest by contest.

    Spec: RES-4
    """
    manifest, opened = election.manifest, {one.contest for one in sums.values()}
    groups: dict[str, list[Sum]] = {one.id: [] for one in manifest.contests}
    for group in opened_in_full(election, sums, results):
        groups[group.contest].append(group)
    return [
        ContestCount(
            one,
            _count(election.plan(one.id), groups[one.id], results),
            manifest.weight_of(one.id),
            withheld=one.id not in opened,
        )
        for one in manifest.contests
    ]
