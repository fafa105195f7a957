# SPDX-License-Identifier: GPL-3.0-or-later
"""The theorems on the count are not vacuous: the library's ballots meet their hypotheses under a key of real size."""

from __future__ import annotations

import json
import math
import random
from collections import Counter
from dataclasses import asdict

import pytest
from gmpy2 import is_prime, mpz, powmod

from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.manifest.ballot_encoding_plan import BallotPlan, plan_ballot
from evote._core.params import parameter_set
from evote._core.proofs.ballot_statement import evaluate
from evote._core.proofs.ballot_validity import (
    SelectionStatement,
    SelectionWitness,
    encrypt_selection,
    prove_selection,
    selection_challenge,
)
from evote.testing.demo.synthetic_voters import _count_answers
from proofs.check_record import by_label
from proofs.count_checker import Ballot, Checker, Contest, Form, Key, Opening
from support import simulator
from support.questions import choice_of, contest, judgment, question, random_answers, ranking
from vectors.cases.seeded_random import PRIMES

pytestmark = pytest.mark.proofs
P, Q = sorted(int(prime, 16) for prime in PRIMES["evote-2048"])
N, SIZES = P * Q, parameter_set("evote-2048")
WEIGHTS = 1, 2
KINDS = {
    "lists": (simulator.contest("one"), 2),
    "one mark": (contest(question([0, 0])), 2),
    "rows and pages": (contest(question([0] * 34)), 53),
    "strike-outs": (contest(question([3, 2], strike=True)), 2),
    "marks": (contest(question([0] * 3, most=2)), 2),
    "ranking": (contest(ranking(3)), 2),
    "judgment": (contest(judgment(2)), 2),
    "mixed": (contest(judgment(2, "a"), ranking(2, "b"), question([0] * 8, "c")), 53),
}
"""Contests, each with the length of its counters."""


def encrypted(key: PublicKey, plan: BallotPlan, answers, weight: int, source: random.Random) -> Ballot:
    def powers(exponent: mpz) -> mpz:
        return powmod(key.base, exponent, key.square)

    def draw(bits: int) -> mpz:
        return mpz(source.getrandbits(bits))

    witness = SelectionWitness(
        plan.picks(answers), tuple(draw(1024) for _ in range(plan.clauses.ciphertexts))
    )
    ciphertexts = encrypt_selection(key, plan.clauses, witness, powers)
    statement = SelectionStatement(key, bytes(32), "one", "one", weight, plan.clauses, ciphertexts)
    proof = prove_selection(statement, witness, powers, draw)
    numbers = ciphertexts, proof.commitments, proof.challenges, proof.responses
    return Ballot(weight, *map(list, numbers), selection_challenge(statement, proof.commitments))


def held(x: int) -> int:
    """Solve `holds x m` for m."""
    m = (1 - (power := powmod(x, Q - 1, Q * Q))) // Q * pow(P, -1, Q) % Q
    assert (power - (1 - m * N)) % (Q * Q) == 0
    return m


def opened(form: Form, ballots: list[Ballot]) -> Opening:
    total = math.prod(
        powmod(one.ciphertexts[k - 1], x * one.weight, N * N) for one in ballots for k, x in form.items()
    )
    return Opening(held(total), powmod(total, pow(N, -1, (P - 1) * (Q - 1)), N))


def test_key_meets_what_the_checker_cannot_see() -> None:
    assert Key.of(N).bits == 2048
    assert is_prime(Q)
    assert 0 < P < Q


@pytest.mark.parametrize("kind", KINDS)
def test_honest_ballots_meet_the_hypotheses_and_the_conclusion(checker: Checker, kind: str) -> None:
    (asked, b), source, key = KINDS[kind], random.Random(kind), PublicKey(SIZES, mpz(N))
    plan, shape = plan_ballot(asked, b, SIZES.capacity_bits), Contest.of(json.loads(asked.to_bytes()), b)
    votes = {weight: choice_of(random_answers(asked, source)).answers_to(asked) for weight in WEIGHTS}
    ballots = [encrypted(key, plan, answers, weight, source) for weight, answers in votes.items()]
    openings = [opened(total.form, ballots) for total in plan.sums]
    by_question = zip(*(answers for weight, answers in votes.items() for _ in range(weight)), strict=True)
    meant = by_label([asdict(count) for count in map(_count_answers, asked.questions, by_question)])
    assert meant.total()

    for rho in (None, [[source.getrandbits(128) for _ in one.a] for one in ballots]):
        assert Counter(checker.count(Key.of(N), shape, ballots, openings, rho)) == meant
    for one in ballots:  # every clause is true, so the conclusion holds without its exception for luck
        plaintexts = [1, *map(held, one.ciphertexts)]
        assert all(
            any(evaluate(form, plaintexts) % Q == 0 for form in clause) for clause in plan.clauses.clauses
        )
