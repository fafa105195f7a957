# SPDX-License-Identifier: GPL-3.0-or-later
"""The plans of the theorems are the library's: every coefficient of every clause and sum, and every label."""

from __future__ import annotations

import json
import random
from collections.abc import Iterator
from itertools import product

import pytest

from evote._core.manifest import plan_builder
from evote._core.manifest.ballot_encoding_plan import plan_ballot
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.preference_rules import MAX_GRADES
from evote._core.manifest.question_validation import _marking_errors
from evote._core.params import _SETS
from evote._core.proofs.ballot_statement import add_forms
from evote.errors import ParameterError
from evote.manifest import MostVotesRule, Question
from proofs.count_checker import Checker, Contest
from support import simulator
from support.questions import contest, judgment, options, question, ranking

pytestmark = pytest.mark.proofs
SIZES = list(product(range(1, 54), sorted({one.capacity_bits for one in _SETS.values()})))
"""Every length of a counter, with the room of every key."""


def compared(checker: Checker, asked: AnyContest, sizes: list[tuple[int, int]]) -> int:
    """Compare the plans at those sizes that the manifest's rules allow, and return how many they are."""
    document, allowed = json.loads(asked.to_bytes()), 0
    in_one_sum = [one for one in asked.questions if one.strike or "lists" in document]  # QST-4, MAN-6
    for b, room in sizes:
        if any(b * (len(one.options) + 1) > room for one in in_one_sum):
            continue
        try:
            used = plan_ballot(asked, b, room)
        except ParameterError:  # QST-6
            continue
        proved = checker.plan(shape := Contest.of(document, b), room)
        same = proved[1:] == (used.clauses.ciphertexts, used.clauses.clauses, used.sums)
        assert same, f"The plans differ for {shape} in {room} bits."
        assert proved.ok, f"The theorems do not cover {shape} in {room} bits."
        allowed += 1
    return allowed


def questions(kind: str) -> list[Question]:
    source, many = random.Random(kind), options([0] * 255)
    match kind:
        case "one mark":
            made = [
                question([0], options=many[:size], blank=blank)
                for size in range(1, 256)
                for blank in (False, True)
            ]
        case "strike-outs":
            names = [[source.randint(1, 9) for _ in range(size)] for size in (*range(1, 41), 100, 255)]
            made = [question(one, strike=True) for one in (*names, [199], [60, 1, 35])]
        case "marks":
            limits = [
                *product(range(1, 8), range(8), range(1, 8)),
                *product((30, 199, 200), (0, 1, 17), (17, 30, 199)),
            ]
            made = [
                question([0], options=many[:size], least=least, most=most, blank=blank)
                for (size, least, most), blank in product(limits, (False, True))
            ]
        case "ranking":
            made = [ranking(size) for size in range(2, 23)]
        case "judgment":
            shapes = product((*range(2, 13), 40, 74, 199), range(2, MAX_GRADES + 1))
            made = [judgment(size, grades=[f"Grade {g}" for g in range(grades)]) for size, grades in shapes]
        case "no candidates":
            usual = (
                question([1], result=MostVotesRule.make(seats=1)),
                question([1], strike=True),
                ranking(2),
                judgment(2),
            )
            made = [one.replace(options=()) for one in usual]
    return [one for one in made if not any(_marking_errors(one))]


def contests(kind: str) -> Iterator[AnyContest]:
    if kind == "lists":
        small = simulator.contest("one", 2, seats=1)
        many = [small.lists[1].replace(id=f"list-{place}") for place in range(255)]
        yield from (small.replace(lists=many[:size]) for size in (*range(1, 41), 127, 253, 255))
    elif kind == "mixed":
        source = random.Random(kind)
        largest = {"one mark": 60, "strike-outs": 20, "marks": 7, "ranking": 6, "judgment": 6}
        pools = [
            [one for one in questions(name) if len(one.options) <= most] for name, most in largest.items()
        ]
        for _ in range(200):
            chosen = map(source.choice, source.choices(pools, k=source.randint(2, 7)))
            yield contest(*(one.replace(id=f"q{place}") for place, one in enumerate(chosen)))
        yield contest(*(question([0, 0], f"q{place}") for place in range(50)))
    else:
        yield from map(contest, questions(kind))


@pytest.mark.sample(
    "mixed-3-400",
    "ranking-25-250",
    "judgment-3-300",
    "strike-outs-10-200",
    "lists-8-200",
    "no candidates-3-16",
)
@pytest.mark.parametrize(
    ("kind", "sample", "at_least"),
    [
        ("lists", 8, 200),
        ("one mark", 2, 1000),
        ("strike-outs", 10, 200),
        ("marks", 2, 500),
        ("ranking", 25, 250),
        ("judgment", 3, 300),
        ("no candidates", 3, 16),
        ("mixed", 3, 400),
    ],
)
def test_proved_plans_equal_the_librarys(checker: Checker, kind: str, sample: int, at_least: int) -> None:
    source, roomiest = random.Random(kind), (1, SIZES[-1][1])
    total = sum(compared(checker, one, [roomiest, *source.sample(SIZES, sample)]) for one in contests(kind))
    print(f"{kind}: {total} plans")
    assert total >= at_least


def test_plans_are_equal_for_every_counter_length_and_key(checker: Checker) -> None:
    asked = contest(ranking(3, "a"), question([2, 1], "b", strike=True), judgment(2, "c"))
    assert compared(checker, asked, SIZES) >= len(SIZES) - 53  # a toy key cannot hold the longest


@pytest.mark.parametrize(
    "asked",
    [
        simulator.contest("one", 2),
        contest(question([0] * 6)),
        contest(question([2, 1], strike=True)),
        contest(question([0] * 3, most=2)),
        contest(ranking(3)),
        contest(judgment(2)),
    ],
    ids=["lists", "pages", "strike-outs", "marks", "ranking", "judgment"],
)
def test_one_changed_coefficient_in_the_library_is_noticed(
    checker: Checker, asked: AnyContest, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Each form that the library's builder adds to a clause or a sum is wrong in turn."""
    calls, wrong = 0, 0

    def faulty(left, right, times=1):
        nonlocal calls
        calls += 1
        form = add_forms(left, right, times)
        return add_forms(form, {max(form): 1}) if calls == wrong else form

    monkeypatch.setattr(plan_builder, "add_forms", faulty)
    assert compared(checker, asked, [(13, 52)])
    assert calls
    for step in range(calls):
        calls, wrong = 0, step + 1
        with pytest.raises(AssertionError, match="plans differ"):
            compared(checker, asked, [(13, 52)])
