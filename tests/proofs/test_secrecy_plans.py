# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts about ballot plans that the secrecy proof uses, and its numerical bounds, for the keys of real elections."""

from __future__ import annotations

from contextlib import suppress
from fractions import Fraction
from functools import cache
from itertools import product
from math import factorial, prod
from random import Random

import pytest

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.manifest.ballot_encoding_plan import BallotPlan, _Planner, plan_ballot
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.preference_rules import MAX_GRADES
from evote._core.params import (
    COEFFICIENT_EXTRA_BITS,
    INTEGER_SHARE_EXTRA_BITS,
    MAX_CIPHERTEXTS,
    MAX_FORMS,
    MAX_GROUP_SIZE,
    MAX_OPTIONS,
    MAX_SUMS,
    PARAMETER_NAMES,
    ParameterSet,
    parameter_set,
)
from evote._core.proofs.ballot_statement import Clauses, Form, evaluate
from evote._core.proofs.ballot_validity import SelectionProof, SelectionStatement, SelectionWitness
from evote._core.proofs.small_order_and_bisection import SMALL_ORDERS
from evote._core.record.ballot import Ballot
from evote.errors import ParameterError
from evote.manifest import Contest
from proofs.secrecy.polynomials import interpolate
from support.questions import choice_of, contest, judgment, question, random_answers, ranking

pytestmark = pytest.mark.proofs
REAL_SIZES = [sizes for sizes in map(parameter_set, PARAMETER_NAMES) if not sizes.toy]
COUNTER_BITS = (1, 12, 13, 53)  # the extremes, and where a ranking stops spacing its counters
KINDS = ("lists", "one mark", "strike-outs", "marks", "ranking", "judgment", "mixed")
EXPONENT_SLACK = 12  # a picked form's exponent is below 2^(A + 12) in size
DELTA = factorial(MAX_GROUP_SIZE)
TWO = Fraction(2)
every_kind = pytest.mark.parametrize("kind", KINDS)
every_real_key = pytest.mark.parametrize("sizes", REAL_SIZES, ids=lambda sizes: sizes.name)


def contests(kind: str) -> list[AnyContest]:
    """From the smallest of a kind to the largest that the limits allow."""
    most = MAX_OPTIONS - 1
    match kind:
        case "lists":
            return [
                Contest.of_lists("Vote", {f"L{i}": [f"N{i}"] for i in range(size)}, seats=1)
                for size in (1, 16, most)
            ]
        case "mixed":
            one_of_each = (
                ranking(9, "a"),
                question([3, 2], "b", strike=True),
                judgment(5, "c"),
                question([0] * 9, "d", most=4),
            )
            return [contest(*one_of_each), contest(*(question([0] * 14, f"q{i}") for i in range(50)))]
        case "one mark":
            made = [
                question([0] * size, blank=blank)
                for size in (2, 16, 17, 150, most)
                for blank in (False, True)
            ]
        case "strike-outs":
            made = [
                question(names, strike=True)
                for names in ([2, 1], [12] * 17, [MAX_CIPHERTEXTS - 1], [2] * most)
            ]
        case "marks":
            shapes = (
                (3, 1, 2, True),
                (30, 17, 17, False),
                (199, 1, 199, True),
                (200, 0, 200, False),
                (200, 1, 199, False),
            )
            made = [
                question([0] * size, least=low, most=high, blank=blank) for size, low, high, blank in shapes
            ]
        case "ranking":
            made = [ranking(size) for size in range(2, 23)]
        case "judgment":
            shapes = (2, 2), (MAX_CIPHERTEXTS - 1, 3), ((MAX_FORMS - 2) // MAX_GRADES, MAX_GRADES)
            made = [judgment(size, grades=[f"Grade {g}" for g in range(grades)]) for size, grades in shapes]
    return [contest(one) for one in made]


@cache
def plans(kind: str) -> list[tuple[ParameterSet, BallotPlan]]:
    found = []
    for asked, bits, sizes in product(contests(kind), COUNTER_BITS, REAL_SIZES):
        with suppress(ParameterError):  # QST-6
            plan = plan_ballot(asked, bits, sizes.capacity_bits)
            if all(bits * len(total.labels) <= plan.room for total in plan.sums):  # QST-4, MAN-6
                found.append((sizes, plan))
    assert {sizes for sizes, _ in found} == set(REAL_SIZES)
    return found


def exponent_bound(clauses: Clauses) -> int:
    """Bound the size of every picked form's exponent, in units of 2^A, for all picks and nonces (SEL-P2).

    This is interval arithmetic, so it also covers picks that no answer gives.
    """
    intervals, bound = [(0, 0)], 1

    def interval(form: Form) -> tuple[int, int]:
        ends = [sorted(x * end for end in intervals[k]) for k, x in form.items() if k < len(intervals)]
        return sum(low for low, _ in ends), sum(high for _, high in ends)

    for clause in clauses.clauses:
        lows, highs = zip(*map(interval, clause), strict=True)
        if len(intervals) in clause[0]:  # the picked form has a fresh delta, and c_k has delta minus the rest
            intervals.append((-max(highs), 1 - min(lows)))
        else:
            bound = max(bound, -min(lows), *highs)
    return bound


def test_plans_reach_every_limit() -> None:
    tried = [plan for kind in KINDS for _, plan in plans(kind)]
    assert max(len(plan.clauses.forms) for plan in tried) == MAX_FORMS
    assert max(plan.clauses.ciphertexts for plan in tried) == MAX_CIPHERTEXTS
    assert max(len(plan.sums) for plan in tried) == MAX_SUMS
    # Rankings have the largest exponents, and every size up to the first that is refused is tried.
    assert {len(plan.contest.questions[0].options) for _, plan in plans("ranking")} == set(range(2, 19))


@every_kind
def test_clause_that_makes_a_ciphertext_has_it_once_in_every_form_and_no_later_one(kind: str) -> None:
    """Lemma 1 finds the roots in turn, and step 4 gives each ciphertext a fresh exponent."""
    for _, plan in plans(kind):
        made = 0
        for clause in plan.clauses.clauses:
            if any(k > made for form in clause for k in form):
                made += 1
                assert all(max(form) == made and form[made] == 1 for form in clause)
        assert made == plan.clauses.ciphertexts


@every_kind
def test_picked_exponents_are_short_whatever_is_picked(kind: str) -> None:
    """Step 2. The library's exponents for one answer check the interval arithmetic itself."""
    source, largest = Random(kind), 0
    for sizes, plan in plans(kind):
        clauses, bound = plan.clauses, exponent_bound(plan.clauses)
        assert bound < 2**EXPONENT_SLACK
        picks = plan.picks(choice_of(random_answers(plan.contest, source)).answers_to(plan.contest))
        nonces = (mpz(2**sizes.nonce_bits - 1),) * clauses.ciphertexts
        _, exponents = SelectionWitness(picks, nonces).openings(clauses)
        for clause, pick in zip(clauses.clauses, picks, strict=True):
            assert abs(evaluate(clause[pick], exponents)) < bound << sizes.nonce_bits
        largest = max(largest, bound)
    print(f"{kind}: below {largest} * 2^A")


@every_kind
def test_length_of_a_ballot_does_not_depend_on_its_answer(kind: str) -> None:
    """An answer changes only the values of a ballot's numbers, and the smallest take as much room as the largest."""
    source = Random(kind)
    for _, plan in plans(kind):
        answers = choice_of(random_answers(plan.contest, source)).answers_to(plan.contest)
        answered = _Planner(plan.contest, plan.clauses.digit_bits, plan.room, answers)
        assert (tuple(answered.clauses), tuple(answered.sums)) == (plan.clauses.clauses, plan.sums)
    for sizes, plan in dict(plans(kind)).items():
        key, clauses, lengths = PublicKey(sizes, mpz(2**sizes.modulus_bits - 1)), plan.clauses, set()
        for c, e, z in ((1, 0, 0), (key.square - 1, 2**sizes.challenge_bits - 1, 2**sizes.response_bits - 1)):
            statement = SelectionStatement(
                key, bytes(32), "one", "one", 1, clauses, (mpz(c),) * clauses.ciphertexts
            )
            proof = SelectionProof(*((mpz(value),) * len(clauses.forms) for value in (c, e, z)))
            lengths.add(len(Ballot.of(statement, proof, plan.version).to_bytes()))
        assert len(lengths) == 1


@every_real_key
def test_lemma_1_divides_by_no_factor_of_n(sizes: ParameterSet) -> None:
    assert factorial(1 << 10) % (2 * SMALL_ORDERS) == 0
    assert 10 < sizes.challenge_bits == 256 < sizes.nonce_bits - 1


@every_real_key
def test_step_2_responses_are_close_to_uniform(sizes: ParameterSet) -> None:
    response = TWO ** (sizes.challenge_bits + sizes.nonce_bits + EXPONENT_SLACK - sizes.response_bits)
    assert response <= TWO**-116
    assert (MAX_FORMS + MAX_FORMS) * response < TWO**-105  # each form may also cause a restart
    for share_bits in (sizes.modulus_bits, sizes.modulus_bits + INTEGER_SHARE_EXTRA_BITS):
        assert sizes.challenge_bits + share_bits - sizes.mask_bits(share_bits) <= -128


@every_real_key
def test_step_2_bases_have_large_orders(sizes: ParameterSet) -> None:
    """If H or v has an order up to 2^256, the hashed unit has one up to L = 4 * 2^256 or 2 Delta * 2^256 modulo p."""
    units = sum((factor << 256) ** 2 for factor in (4, 2 * DELTA))
    assert units / TWO ** (sizes.nonce_bits - 1) < TWO**-300


@every_real_key
def test_step_3_draws_are_close_to_the_dealers(sizes: ParameterSet) -> None:
    bits, a = sizes.modulus_bits, sizes.nonce_bits
    p = q = 2 ** (a - 1) + 3  # m' is furthest from n/4 for the smallest factors
    assert 1 - Fraction((p // 2) * (q // 2), p * q // 4) < TWO ** (3 - a)
    # The sizes of U's coefficients add up to the product of 1 + 1/i over C, so the lowest positions are the worst.
    unknown = interpolate({0: 1} | dict.fromkeys(range(1, MAX_GROUP_SIZE), 0))
    shift = DELTA * 2 ** (bits - 2) * sum(map(abs, unknown))
    assert shift < 2 ** (bits + 64)
    assert shift / 2 ** (bits + COEFFICIENT_EXTRA_BITS) < TWO**-144


@every_real_key
def test_shares_over_the_integers_fit_their_bound(sizes: ParameterSet) -> None:
    bits = sizes.modulus_bits
    powers = sum(MAX_GROUP_SIZE**degree for degree in range(1, MAX_GROUP_SIZE))
    largest = DELTA * 2 ** (bits - 2) + powers * 2 ** (bits + COEFFICIENT_EXTRA_BITS)
    assert largest < 2 ** (bits + 291) < 2 ** (bits + INTEGER_SHARE_EXTRA_BITS)


def test_step_3_delta_clears_the_denominators_of_one_interpolation() -> None:
    """The denominator for some of the points 0 to k divides that for all of them."""
    for k in range(1, MAX_GROUP_SIZE + 1):
        for i in range(k + 1):
            assert factorial(k) % prod(i - j for j in range(k + 1) if j != i) == 0
        for i in range(1, k + 1):  # case (b) with t_g = k_g: K_g(0) is an integer
            assert prod(Fraction(j, j - i) for j in range(1, k + 1) if j != i).denominator == 1
