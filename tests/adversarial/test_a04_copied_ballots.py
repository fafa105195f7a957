# SPDX-License-Identifier: GPL-3.0-or-later
"""A4: a ballot that copies another, in every way that an observer of the record could try."""

from __future__ import annotations

import dataclasses

import pytest

from evote._core.crypto.big_integer_arithmetic import mpz, power, random_bits
from evote._core.crypto.fixed_base_exponentiation import base_table
from evote._core.proofs import ballot_validity
from evote._core.proofs.ballot_validity import (
    SelectionWitness,
    prove_selection,
    verify_selection,
)
from evote._core.protocol.ballot_verification import square_digest
from support.forgery import made_with, opened, prove_another, written
from support.simulator import World, audit_ballots, contest, draft, sealed_manifest


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    plan = draft((contest("one", sections=("x", "y")),))
    return World(
        tmp_path_factory.mktemp("a04") / "w", sealed_manifest(plan, {"one-x": (9, 9), "one-y": (9, 9)})
    )


def audit(world: World, *ballots: bytes) -> list[tuple[str, str]]:
    """Return (check, subject) of everything that is wrong with a list of ballots, numbered from 0."""
    return [(check, str(index)) for check, index in audit_ballots(world.election, ballots)[1]]


def test_two_honest_ballots_with_same_choice_are_both_accepted(world) -> None:
    assert audit(world, world.encrypt("one-x", "a"), world.encrypt("one-x", "a")) == []


def test_audit_rejects_verbatim_ballot_copy(world) -> None:
    ballot = world.encrypt("one-x", "a")
    assert audit(world, ballot, world.encrypt("one-x", "b"), ballot) == [("BAL-4", "2")]


def test_audit_rejects_reused_ciphertext_with_new_proof(world) -> None:
    nonce = random_bits(world.election.key.parameters.nonce_bits)
    one, two = made_with(world.election, 1, nonce), made_with(world.election, 1, nonce)
    assert one != two
    assert audit(world, one) == audit(world, two) == []
    assert audit(world, one, two) == [("BAL-4", "1")]


def test_audit_rejects_ciphertext_reused_in_another_unit(world) -> None:
    """The collision of c^2 is looked for in the whole box, not in one unit."""
    election, nonce = world.election, random_bits(256)
    powers = base_table(election.key)
    one = made_with(world.election, 1, nonce)
    ballot, ciphertext, _ = opened(election, one)
    statement = election.statement("one", "one-y", 1, ciphertext)
    proof = prove_selection(statement, SelectionWitness((1,), (nonce,)), powers, random_bits)
    other = written(election, ballot.replace(unit="one-y"), ciphertext, proof)
    assert audit(world, other) == []
    assert audit(world, one, other) == [("BAL-4", "1")]


def test_audit_rejects_negated_ciphertext_as_duplicate(world) -> None:
    """-c encrypts the same vote under the nonce -r; a fresh proof of it would verify, its square is the same."""
    election, key = world.election, world.election.key
    ballot, ciphertext, proof = opened(election, world.encrypt("one-x", "a"))
    negative = key.square - ciphertext
    assert square_digest(election, negative) == square_digest(election, ciphertext)
    copy = written(election, ballot, negative, proof)
    assert audit(world, ballot.to_bytes(), copy) == [("BAL-4", "1")]
    assert audit(world, copy) == [("SEL-3", "0")]


def test_negated_ciphertext_with_valid_proof_is_rejected_as_duplicate(world) -> None:
    """Squared equations cannot tell c from -c, so the copy rule must."""
    election, key, nonce = world.election, world.election.key, random_bits(256)
    one = made_with(world.election, 1, nonce)
    ballot, ciphertext, _ = opened(election, one)
    statement = election.statement("one", "one-x", 1, key.square - ciphertext)
    forged = prove_another(statement, ciphertext, SelectionWitness((1,), (nonce,)))
    verify_selection(statement, forged)
    other = written(election, ballot, key.square - ciphertext, forged)
    assert audit(world, other) == []
    assert audit(world, one, other) == [("BAL-4", "1")]


@pytest.mark.parametrize("exponent", [1, 2, 12345])
def test_audit_rejects_rerandomised_ballot_copy(world, exponent: int) -> None:
    """c r^n is another ciphertext of the same vote; the proof does not move with it."""
    election, key = world.election, world.election.key
    ballot, ciphertext, proof = opened(election, world.encrypt("one-x", "a"))
    shifted = ciphertext * power(key.base, mpz(exponent), key.square) % key.square
    copy = written(election, ballot, shifted, proof)
    assert audit(world, ballot.to_bytes(), copy) == [("SEL-3", "1")]
    # nor if every response is shifted as the equations want it
    moved = dataclasses.replace(
        proof,
        responses=tuple(z + e * exponent for z, e in zip(proof.responses, proof.challenges, strict=True)),
    )
    if max(z.bit_length() for z in moved.responses) <= key.parameters.response_bits:
        statement = election.statement("one", "one-x", 1, shifted)
        ballot_validity._verify_equations((statement, moved))
        assert audit(world, ballot.to_bytes(), written(election, ballot, shifted, moved)) == [("SEL-3", "1")]


@pytest.mark.parametrize("field", ["commitments", "challenges", "responses", None])
def test_audit_rejects_ballot_proof_with_permuted_branches(world, field: str | None) -> None:
    election = world.election
    ballot, ciphertext, proof = opened(election, world.encrypt("one-x", "a"))
    fields = [field] if field else ["commitments", "challenges", "responses"]
    permuted = dataclasses.replace(proof, **{name: getattr(proof, name)[::-1] for name in fields})
    copy = written(election, ballot, ciphertext, permuted)
    check = "SEL-3" if "commitments" in fields else "SEL-4"
    assert audit(world, copy) == [(check, "0")]
    assert audit(world, ballot.to_bytes(), copy) == [("BAL-4", "1")]


def test_squared_ciphertext_is_rejected_as_invalid_proof_not_as_duplicate(world) -> None:
    election, key = world.election, world.election.key
    ballot, ciphertext, proof = opened(election, world.encrypt("one-x", "a"))
    doubled = written(election, ballot, ciphertext * ciphertext % key.square, proof)
    assert audit(world, ballot.to_bytes(), doubled) == [("SEL-3", "1")]
