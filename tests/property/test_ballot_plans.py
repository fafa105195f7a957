# SPDX-License-Identifier: GPL-3.0-or-later
"""QST: a ballot plan's clauses admit exactly the answers that the manifest allows, for small questions."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from itertools import combinations, product

import pytest

from evote._core.manifest.ballot_encoding_plan import BallotPlan, plan_ballot
from evote._core.manifest.questions import Answer
from evote.manifest import Question
from support.questions import contest, question

Vote = frozenset[tuple[int, ...]]
"""The counters that one ballot raises by 1."""


def lawful(one: Question, number: int) -> Iterator[tuple[Vote, Answer]]:
    """List the answers to a question from its words alone. The proof also allows a list with every name struck."""
    if one.blank:
        yield frozenset({(number, 0)}), Answer()
    for size in range(one.least, one.most + 1):
        for marked in combinations(range(1, len(one.options) + 1), size):
            names = range(len(one.options[marked[0] - 1].candidates) if one.strike else 0)
            for struck in (some for count in range(len(names) + 1) for some in combinations(names, count)):
                vote = {(number, option) for option in marked} | {
                    (number, marked[0], name) for name in struck
                }
                yield (
                    frozenset(vote),
                    Answer(tuple(f"o{option}" for option in marked), tuple(n + 1 for n in struck)),
                )


def value(form, held) -> int:
    return sum(multiple * held[k] for k, multiple in form.items())


def solutions(plan: BallotPlan) -> set[tuple[int, ...]]:
    """Solve the clauses in whole numbers, one after the other."""
    found = {(1,)}
    for clause in plan.clauses.clauses:
        known = len(next(iter(found)))
        if any(known in form for form in clause):
            assert all(form[known] == 1 and max(form) == known for form in clause)
            found = {(*held, -value(form, (*held, 0))) for held in found for form in clause}
        else:
            found = {held for held in found if any(value(form, held) == 0 for form in clause)}
    assert {len(held) for held in found} == {plan.clauses.ciphertexts + 1}
    return found


def counted(plan: BallotPlan, held: tuple[int, ...]) -> Vote:
    """Open the sums of one ballot."""
    bits, raised = plan.clauses.digit_bits, Counter()
    for form, labels in plan.sums:
        total = value(form, held)
        assert 0 <= total < 1 << bits * len(labels) <= 1 << plan.room
        for place, label in enumerate(labels):
            digit = total >> bits * place & (1 << bits) - 1
            assert digit <= 1, "W ballots could carry into the next counter"
            raised[label] += digit
    del raised[()]
    assert set(raised.values()) <= {0, 1}
    return frozenset(+raised)


ONE_MARK = [
    question([0] * size, blank=blank) for size in (2, 3, 5, 16, 17, 26, 34, 41) for blank in (True, False)
]
SEVERAL = [
    question([0] * size, least=least, most=most, blank=blank)
    for size in range(2, 6)
    for most in range(1, size + 1)
    for least in range(most + 1)
    for blank in (True, False)
    if (least or not blank) and (blank or least < size) and (least, most) != (1, 1)
]
STRIKES = [question(names, strike=True) for names in ([1], [2, 1], [3, 3], [1, 4, 2], [2] * 17)]
SINGLE = [question([0]), *ONE_MARK, *SEVERAL, *STRIKES]
TOGETHER = [
    (question([0, 0], "a"), question([0, 0], "b"), question([0, 0, 0], "c", blank=False)),
    (
        question([2, 1], "a", strike=True),
        question([0] * 3, "b", most=2),
        question([0] * 2, "c", least=0, most=2),
    ),
    (question([0] * 3, "a", least=2, most=2), question([0] * 19, "b")),
]


@pytest.mark.parametrize(("bits", "room"), [(1, 20), (2, 37), (3, 254), (17, 1534)])
@pytest.mark.parametrize("group", [[(one,) for one in SINGLE], TOGETHER], ids=["single", "together"])
def test_ballot_proof_constraints_admit_exactly_the_allowed_answers(group, bits: int, room: int) -> None:
    for questions in group:
        plan = plan_ballot(contest(*questions), bits, room)
        answers = list(product(*(lawful(one, number) for number, one in enumerate(questions))))
        allowed = {frozenset().union(*(vote for vote, _ in ballot)) for ballot in answers}
        assert {counted(plan, held) for held in solutions(plan)} == allowed, questions


@pytest.mark.parametrize(("bits", "room"), [(1, 20), (2, 37)])
def test_ballot_encoding_represents_each_allowed_answer_correctly(bits: int, room: int) -> None:
    for one in SINGLE:
        plan = plan_ballot(contest(one), bits, room)
        for vote, answer in lawful(one, 0):
            held = (1,)
            for clause, pick in zip(plan.clauses.clauses, plan.picks([answer]), strict=True):
                held += (-value(clause[pick], (*held, 0)),) if len(held) in clause[pick] else ()
                assert value(clause[pick], held) == 0
            names = len(one.options[int(answer.marked[0][1:]) - 1].candidates) if answer.struck else None
            assert counted(plan, held) == ({(0, 0)} if len(answer.struck) == names else vote)


@pytest.mark.parametrize(
    "one",
    [
        question([0, 0]),
        question([1, 2], strike=True),
        question([0, 0], most=2),
        question([0] * 3, least=0, most=2),
    ],
)
def test_ballot_proof_constraints_have_no_extra_solutions_modulo_a_prime(one: Question) -> None:
    """Every vector is tried, so nothing is assumed about the shape of the clauses."""
    plan, prime = plan_ballot(contest(one), 1, 4), 17
    vectors = ((1, *rest) for rest in product(range(prime), repeat=plan.clauses.ciphertexts))
    clauses = plan.clauses.clauses
    found = {
        held for held in vectors if all(any(value(form, held) % prime == 0 for form in c) for c in clauses)
    }
    assert found == solutions(plan)


def test_sample_questions_cover_uneven_ballot_encodings_and_one_to_three_sums() -> None:
    plans = [plan_ballot(contest(one), 2, 37) for one in SINGLE]
    assert any(
        len(set(labels)) < len(labels) and () not in labels for plan in plans for _, labels in plan.sums
    )
    assert any(plan.clauses.multiple_bits > 8 for plan in plans)
    assert {len(plan.sums) for plan in plans} >= {1, 2, 3}
