# SPDX-License-Identifier: GPL-3.0-or-later
"""Under the same exponents, the batch test of theorem 4 and the library's give the same verdict (SEL-5)."""

from __future__ import annotations

from dataclasses import replace
from functools import cache
from math import prod
from random import Random
from unittest.mock import patch

import pytest

from evote._core.crypto.big_integer_arithmetic import mpz, random_bits
from evote._core.crypto.fixed_base_exponentiation import signed_power
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.params import parameter_set
from evote._core.proofs import ballot_validity
from evote._core.proofs.ballot_statement import Clauses
from evote._core.proofs.ballot_validity import (
    SelectionItem,
    SelectionStatement,
    _batch_holds,
    check_selection_ranges,
    encrypt_selection,
    exponent_bits,
    prove_selection,
    selection_challenge,
)
from proofs.count_checker import Ballot, Checker, Contest, Key, judgment, lists, ranking
from support.forgery import FalseWitness
from support.toy_keys import with_move
from vectors.cases.seeded_random import PRIMES

pytestmark = pytest.mark.proofs

FACTORS = [mpz(prime, 16) for prime in PRIMES["evote-2048"]]
KEY = PublicKey(parameter_set("evote-2048"), prod(FACTORS))
BITS = 8
M = 1 << BITS
CONTESTS = {
    "lists": Contest(BITS, [lists(1)]),
    "judgment": Contest(BITS, [judgment(1, 2)]),
    "ranking": Contest(BITS, [ranking(2)]),  # gives ciphertexts negative exponents
}
D = M * M
FIRST_ABOVE_SECOND = (1, D, D, D, 0, 0)


@cache
def ballot(checker: Checker, contest: str, *plaintexts: int, factor: int = 1) -> SelectionItem:
    """Return a ballot of any plaintexts that passes SEL-3, with its first commitment multiplied by `factor`."""
    plan = checker.plan(CONTESTS[contest], 1022)
    clauses = Clauses(BITS, plan.ciphertexts, tuple(map(tuple, plan.clauses)))
    witness = FalseWitness.of(clauses, plaintexts, KEY.n)
    powers = signed_power(KEY, exponent_bits(KEY, clauses))
    ciphertexts = encrypt_selection(KEY, clauses, witness, powers)
    statement = SelectionStatement(KEY, bytes(32), contest, "unit", 1, clauses, ciphertexts)

    def altered(commitments: tuple[mpz, ...]) -> tuple[mpz, ...]:
        return commitments[0] * factor % KEY.square, *commitments[1:]

    with patch.object(
        ballot_validity, "selection_challenge", lambda s, a: selection_challenge(s, altered(a))
    ):
        proof = prove_selection(statement, witness, powers, random_bits)
    return statement, replace(proof, commitments=altered(proof.commitments))


def shifted(item: SelectionItem, equation: int, by: int) -> SelectionItem:
    """Return the ballot with one wrong response."""
    statement, proof = item
    return statement, with_move(proof, "responses", equation, proof.responses[equation] + by)


def passes(
    checker: Checker, batch: list[SelectionItem], chosen: dict[tuple[int, int], int] | None = None
) -> bool:
    """Return the verdict that both programs give. `chosen` fixes the draws for some (ballot, equation)."""
    random = Random(0)
    rho = [
        [(chosen or {}).get((j, i), random.getrandbits(128)) for i in range(statement.options)]
        for j, (statement, _) in enumerate(batch)
    ]
    draws = [mpz(r) for row in rho for r in row]

    def draw(bits: int) -> mpz:
        assert bits == 128
        return draws.pop(0)

    ballots = []
    for statement, proof in batch:
        check_selection_ranges(statement, proof)
        numbers = statement.ciphertexts, proof.commitments, proof.challenges, proof.responses
        ballots.append(
            (
                CONTESTS[statement.contest],
                Ballot(1, *map(list, numbers), selection_challenge(statement, proof.commitments)),
            )
        )
    verdict = _batch_holds(batch, draw)
    assert not draws
    assert checker.batch(Key.of(KEY.n), ballots, [[r or 1 for r in row] for row in rho]) == verdict
    return verdict


@pytest.fixture
def mixed(checker: Checker) -> list[SelectionItem]:
    return [
        ballot(checker, "lists", M),
        ballot(checker, "ranking", *FIRST_ABOVE_SECOND),
        ballot(checker, "judgment", 0, M),
    ]


def test_honest_batches_pass(checker: Checker, mixed: list[SelectionItem]) -> None:
    assert passes(checker, mixed[:1], {(0, 0): 1, (0, 1): 2**128 - 1})
    assert passes(checker, [mixed[0], ballot(checker, "lists", 1)])
    assert passes(checker, mixed)


@pytest.mark.parametrize(("j", "i"), [(0, 0), (1, 5), (2, -1)])
def test_one_wrong_response_fails_the_batch(
    checker: Checker, mixed: list[SelectionItem], j: int, i: int
) -> None:
    mixed[j] = shifted(mixed[j], i, 1)
    assert not passes(checker, mixed)


def test_a_double_vote_fails_the_batch(checker: Checker) -> None:
    assert not passes(checker, [ballot(checker, "lists", M), ballot(checker, "lists", 2 * M)])


def test_a_commitment_that_is_no_unit_fails_the_batch(checker: Checker) -> None:
    assert not passes(checker, [ballot(checker, "lists", M, factor=FACTORS[0])])


def test_a_factor_of_order_two_passes_with_an_odd_exponent(checker: Checker) -> None:
    assert passes(checker, [ballot(checker, "lists", M, factor=-1)], {(0, 0): 3})


def test_a_draw_of_zero_counts_as_one(checker: Checker) -> None:
    wrong = shifted(ballot(checker, "lists", M), 0, 1)
    assert not passes(checker, [wrong], {(0, 0): 0})
    assert passes(checker, [shifted(wrong, 1, -1)], {(0, 0): 0, (0, 1): 1})


@pytest.mark.parametrize("miss", [-1, 0, 1])
def test_a_lucky_batch_passes_only_where_its_errors_cancel(checker: Checker, miss: int) -> None:
    """The errors [a] + e [F] are 3 and -5: this is the exception in theorem 4, and why exponents must be unforeseeable."""
    batch = [
        ballot(checker, "lists", M, factor=1 + 3 * KEY.n),
        ballot(checker, "judgment", 0, M, factor=1 - 5 * KEY.n),
    ]
    assert passes(checker, batch, {(0, 0): (5 << 125) + miss, (1, 0): 3 << 125}) == (miss == 0)
