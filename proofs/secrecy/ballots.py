# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps 2 and 5: honest ballots, which depend on beta only through c* = g^beta y^2."""

from __future__ import annotations

from evote import Choice
from evote._core.crypto.big_integer_arithmetic import mpz, power
from evote._core.manifest.ballot_encoding_plan import BallotPlan
from evote._core.proofs.ballot_validity import (
    SelectionProof,
    SelectionStatement,
    SelectionWitness,
    selection_challenge,
)
from evote._core.record.ballot import Ballot

from .game import BallotRequest
from .oracle import Oracle, Query, query_of


class HonestDevices:
    """Answers move 3 in one run of the game. It has c*, and not beta.

    Attributes:
        roots: For each ballot, by the input of its challenge, the numbers h^(nu_k). They are the roots of its
            ciphertexts but for the powers of c*, which cancel in every sum of a balanced box.
    """

    def __init__(self, oracle: Oracle, c_star: mpz) -> None:
        self._oracle, self._c_star = oracle, c_star
        self.roots: dict[Query, list[mpz]] = {}

    def vote(self, request: BallotRequest) -> Ballot:
        """Step 5. Return a ballot with c_k = g^(m0_k) c*^(m1_k - m0_k) H^(nu_k)."""
        key, plan = request.election.key, request.election.plan(request.contest)
        long_bits = key.parameters.modulus_bits + key.parameters.slack_bits  # as step 4 allows
        ciphertexts, roots = [], []
        for m0, m1 in zip(*(plaintexts(plan, answer) for answer in request.answers), strict=True):
            nu = mpz(self._oracle.coins.getrandbits(long_bits))
            message = key.message_power(m0) * power(self._c_star, m1 - m0, key.square)
            ciphertexts.append(message * power(key.base, nu, key.square) % key.square)
            roots.append(power(key.root_base, nu, key.n))
        statement = request.election.statement(request.contest, request.unit, request.weight, *ciphertexts)
        proof = _simulate_proof(self._oracle, statement)
        self.roots[ballot_query(statement, proof)] = roots
        return Ballot.of(statement, proof, plan.version)


def _simulate_proof(oracle: Oracle, statement: SelectionStatement) -> SelectionProof:
    """Step 2. Draw the e_i and z_i, set a_i = H^(z_i) F_i^(-e_i), and program the challenge.

    This needs no witness, so it also proves the false statements that a uniform y gives.
    """
    key, sizes, forms = statement.key, statement.key.parameters, statement.clauses.forms
    total = mpz(oracle.coins.getrandbits(sizes.challenge_bits))
    challenges: list[mpz] = []
    for clause in statement.clauses.clauses:
        free = [mpz(oracle.coins.getrandbits(sizes.challenge_bits)) for _ in clause[1:]]
        challenges += [*free, (total - sum(free)) % (1 << sizes.challenge_bits)]
    responses = tuple(mpz(oracle.coins.getrandbits(sizes.response_bits)) for _ in forms)
    commitments = tuple(
        power(key.base, z, key.square) * power(statement.encrypted(form), -e, key.square) % key.square
        for form, e, z in zip(forms, challenges, responses, strict=True)
    )
    proof = SelectionProof(commitments, tuple(challenges), responses)
    oracle.program(ballot_query(statement, proof), total)
    return proof


def ballot_query(statement: SelectionStatement, proof: SelectionProof) -> Query:
    """Return the input of a ballot's challenge, by which the game tells honest ballots from foreign ones."""
    return query_of(lambda: selection_challenge(statement, proof.commitments))


def plaintexts(plan: BallotPlan, answer: Choice) -> list[mpz]:
    """Return m_1, ..., m_K, which an honest device encrypts for a lawful answer (SEL-P2)."""
    witness = SelectionWitness(
        plan.picks(answer.answers_to(plan.contest)), (mpz(0),) * plan.clauses.ciphertexts
    )
    return witness.openings(plan.clauses)[0][1:]
