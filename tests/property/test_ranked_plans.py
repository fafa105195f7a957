# SPDX-License-Identifier: GPL-3.0-or-later
"""RNK-3, RNK-4: the solutions of the plans are exactly the weak orders, and the complete judgments."""

from __future__ import annotations

import random
from dataclasses import replace
from itertools import product

import pytest

from evote._core.manifest.answers import Answer
from evote._core.manifest.ballot_encoding_plan import plan_ballot
from evote._core.proofs.ballot_validity import SelectionWitness
from property.test_ballot_plans import counted, solutions, value
from support.questions import contest, judgment, question, ranking

BLANK = frozenset({(0, 0)})


def cells(ranks) -> frozenset:
    """The counters that a ranking raises; 0 is unranked."""
    pairs = product(enumerate(ranks), repeat=2)
    return (
        frozenset((0, i + 1, j) for (i, own), (j, other) in pairs if own and (own < other or not other))
        or BLANK
    )


def witness(plan, *answers: Answer, nonce: int = 0) -> SelectionWitness:
    return SelectionWitness(plan.picks(answers), (nonce,) * plan.clauses.ciphertexts)


def encoded(plan, *answers: Answer) -> frozenset:
    return counted(plan, witness(plan, *answers).openings(plan.clauses)[0])


def ranked(ranks) -> Answer:
    return Answer(ranks=tuple((f"o{i}", rank) for i, rank in enumerate(ranks, 1) if rank))


@pytest.mark.parametrize("bits", [1, 5, 13, 17])
@pytest.mark.parametrize(("size", "weak_orders"), [(2, 3), (3, 13), (4, 75)])
def test_ranking_plan_admits_exactly_the_weak_orders(size: int, weak_orders: int, bits: int) -> None:
    plan = plan_ballot(contest(ranking(size)), bits, 254)
    lawful = set(map(cells, product(range(1, size + 1), repeat=size)))
    found = solutions(plan)
    assert {counted(plan, held) for held in found} == lawful
    assert len(lawful) == weak_orders
    for held in found:  # no counter that counts nothing can carry a tag
        assert sum(value(form, held).bit_count() for form, _ in plan.sums) == len(counted(plan, held))


@pytest.mark.parametrize("step", [9, 11], ids=["rows", "blank"])
def test_enumeration_finds_more_solutions_without_a_constraint(step: int) -> None:
    plan = plan_ballot(contest(ranking(3)), 13, 254)
    fewer = plan.clauses.clauses[:step] + plan.clauses.clauses[step + 1 :]
    found = solutions(replace(plan, clauses=replace(plan.clauses, clauses=fewer)))
    assert found > solutions(plan)


def test_every_ranking_of_four_and_some_of_seventeen_are_encoded_as_their_table() -> None:
    source = random.Random(1)
    for size, rankings in (
        (4, product(range(5), repeat=4)),
        (17, [source.choices(range(18), k=17) for _ in range(5)]),
    ):
        plan = plan_ballot(contest(ranking(size)), 12, 1534)
        for ranks in rankings:
            assert encoded(plan, ranked(ranks)) == cells(ranks)


def test_secret_exponents_of_the_largest_ranking_stay_within_the_stated_bound() -> None:
    """SEL: a picked form's exponent is a combination of the nonces, whose coefficients total less than 2^12."""
    plan = plan_ballot(contest(ranking(18)), 13, 1534)
    clauses, count = plan.clauses, plan.clauses.ciphertexts
    for ranks in (range(1, 19), [0] * 18, [1] * 17 + [2]):
        picks = plan.picks([ranked(ranks)])
        units = [
            SelectionWitness(picks, tuple(k == i for i in range(count))).openings(clauses)[1]
            for k in range(count)
        ]
        for clause, pick in zip(clauses.clauses, picks, strict=True):
            assert sum(abs(value(clause[pick], exponents)) for exponents in units) < 2**12


@pytest.mark.parametrize(("bits", "room"), [(1, 5), (17, 254)])
def test_judgment_plan_admits_exactly_one_grade_for_every_option_or_a_blank(bits: int, room: int) -> None:
    plan = plan_ballot(contest(asked := judgment(4)), bits, room)
    lawful = {BLANK: Answer()}
    for grades in product(range(3), repeat=4):
        vote = frozenset((0, row, grade) for row, grade in enumerate(grades, 1))
        lawful[vote] = Answer(grades=tuple((f"o{row}", asked.scale[grade]) for _, row, grade in vote))
    assert {counted(plan, held) for held in solutions(plan)} == set(lawful)
    assert all(encoded(plan, answer) == vote for vote, answer in lawful.items())


def test_questions_of_one_ballot_stay_independent() -> None:
    plan = plan_ballot(contest(question([0, 0], "a"), ranking(2, "b"), judgment(2, "c")), 3, 40)
    assert len({counted(plan, held) for held in solutions(plan)}) == 3 * 3 * 10
    answers = Answer(("o2",)), ranked([0, 1]), Answer(grades=(("o1", "Fair"),))
    assert encoded(plan, *answers) == {(0, 2), (1, 2, 0), (2, 1, 1), (2, 2, 2)}
