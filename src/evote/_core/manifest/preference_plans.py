# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballot plans of a ranking and of a majority judgment. `number` is the question's, from 0.

Spec: RNK-3, RNK-4
"""

from __future__ import annotations

from functools import reduce
from itertools import pairwise
from typing import Final

from evote._core.manifest.answers import Answer
from evote._core.manifest.plan_builder import Label, PlanBuilder
from evote._core.manifest.questions import Question
from evote._core.proofs.ballot_statement import ONE, Form, add_forms

_DIGIT_BITS: Final = 13  # no digit of the rows' total overflows, however small the roll and so the counters


def plan_ranking(plan: PlanBuilder, number: int, question: Question, answer: Answer) -> None:
    """Add a ranking: a permutation, its ties, and from them each option's row of the pairwise table.

    Proving the order instead of the transitivity of the table takes about 2 m^2 forms, not m^3.
    """
    m = len(question.options)
    stride = -(-_DIGIT_BITS // plan.bits)
    plan.require_room(m * stride)
    digits = plan.powers(range(0, m * stride, stride))
    ranks = [dict(answer.ranks).get(option, m + 1) for option in question.ids]
    order = sorted(range(m), key=ranks.__getitem__)
    strict = [ranks[i] < ranks[j] for i, j in pairwise(order)]

    places = [plan.choose(ONE, digits, option) for option in order]
    plan.add_clause([add_forms(reduce(add_forms, places), ONE, -sum(digits))], 0)

    later = [reduce(add_forms, places[t + 1 :]) for t in range(m - 1)]
    below: list[Form] = [{}] * m
    for t in reversed(range(m - 1)):
        below[t] = plan.one_of([later[t], below[t + 1]], not strict[t])

    # A row that takes another option's place is off by a multiple of m that no other row can cancel.
    rows = []
    for i, digit in enumerate(digits):
        forms = (add_forms(below[t], add_forms(places[t], ONE, -digit), m * (i + 1)) for t in range(m))
        rows.append(plan.one_of(forms, order.index(i)))
        labels: list[Label] = [()] * (m * stride)
        labels[::stride] = [() if j == i else (number, i + 1, j) for j in range(m)]
        plan.add_counters(rows[i], labels)
    plan.add_clause([add_forms(reduce(add_forms, rows), reduce(add_forms, below), -1)], 0)

    blank = plan.choose(ONE, (0, 1), not any(strict))
    plan.add_counters(blank, [(number, 0)])
    some_preference = [add_forms(add_forms(later[t], below[t], -1), blank) for t in range(m - 1)]
    all_equal = add_forms(add_forms(below[0], ONE), blank, -1)
    plan.add_clause([*some_preference, all_equal], [*strict, True].index(True))


def plan_judgment(plan: PlanBuilder, number: int, question: Question, answer: Answer) -> None:
    """Add a judgment: one grade for every option, or for none, so that all merit profiles have the same total."""
    scale = question.scale
    given = dict(answer.grades)
    plan.require_room(len(scale))
    blank = plan.choose(ONE, (0, 1), not given)
    plan.add_counters(blank, [(number, 0)])
    valid = add_forms(ONE, blank, -1)
    grades = range(len(scale))
    for row, option in enumerate(question.ids, 1):
        vote = plan.choose(valid, plan.powers(grades), scale.index(given.get(option, scale[-1])))
        plan.add_counters(vote, [(number, row, grade) for grade in grades])
