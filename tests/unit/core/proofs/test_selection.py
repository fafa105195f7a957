# SPDX-License-Identifier: GPL-3.0-or-later
"""SEL: selection proofs; completeness, range checks, transcript binding and batch verification."""

from __future__ import annotations

import dataclasses
import random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.crypto.big_integer_arithmetic import mpz, power, random_bits
from evote._core.crypto.fiat_shamir_transcript import challenge
from evote._core.crypto.fixed_base_exponentiation import base_table, signed_power
from evote._core.proofs import ballot_validity
from evote._core.proofs.ballot_statement import Clauses
from evote._core.proofs.ballot_validity import (
    SelectionProof,
    SelectionWitness,
    encrypt_option,
    find_invalid_selections,
    prove_selection,
    verify_selection,
    verify_selections,
)
from evote.errors import InvalidProof, ParameterError
from support.toy_keys import BITS, OPTIONS, TOY, factored_key, prove, restated, statement_of, with_move


def refused(statement, proof, check: str) -> None:
    with pytest.raises(InvalidProof) as caught:
        verify_selection(statement, proof)
    assert caught.value.check == check
    assert list(find_invalid_selections([(statement, proof)])) == [0]


@given(st.integers(0, OPTIONS - 1), st.integers(1, 2**40))
def test_selection_proof_verifies_for_every_option(option: int, weight: int) -> None:
    item = prove(factored_key()[0], option, weight=weight)
    verify_selection(*item)
    verify_selections([item])
    assert find_invalid_selections([item, item]) == {}


def test_selection_proof_with_wrong_witness_is_rejected() -> None:
    key = factored_key()[0]
    statement, _ = prove(key, 1)
    refused(
        statement,
        prove_selection(statement, SelectionWitness((2,), (mpz(5),)), base_table(key), random_bits),
        "SEL-4",
    )
    with pytest.raises(ParameterError) as caught:
        prove_selection(statement, SelectionWitness((OPTIONS,), (mpz(5),)), base_table(key), random_bits)
    assert caught.value.check == "SEL-1"


@pytest.mark.parametrize(("picks", "nonces"), [((-1,), 1), ((0, 0), 1), ((0,), 2)])
def test_witness_of_another_shape_than_the_clauses_is_refused(picks: tuple[int, ...], nonces: int) -> None:
    with pytest.raises(ParameterError) as caught:
        SelectionWitness(picks, (mpz(5),) * nonces).openings(Clauses.one_of(OPTIONS, BITS))
    assert caught.value.check == "SEL-1"


@pytest.mark.parametrize("field", ["commitments", "challenges", "responses"])
def test_selection_proof_with_missing_or_extra_element_is_rejected(field: str) -> None:
    statement, proof = prove(factored_key()[0], 0)
    moves = getattr(proof, field)
    refused(statement, dataclasses.replace(proof, **{field: moves[:-1]}), "SEL-1")
    refused(statement, dataclasses.replace(proof, **{field: (*moves, moves[0])}), "SEL-1")


def bad_numbers() -> list[tuple[str, mpz]]:
    key, p, q = factored_key()
    return [
        ("zero", mpz(0)),
        ("n", key.n),
        ("a multiple of p", p * 12345),
        ("a multiple of q", q * q),
        ("n squared", key.square),
        ("beyond n squared", key.square + 1),
    ]


@pytest.mark.parametrize(("name", "value"), bad_numbers())
def test_a25_selection_proof_with_non_invertible_ciphertext_is_rejected(name: str, value: mpz) -> None:
    key = factored_key()[0]
    statement, proof = prove(key, 0)
    verify_selection(statement, proof)
    refused(restated(statement, ciphertext=value), proof, "SEL-2")


@pytest.mark.parametrize(("name", "value"), bad_numbers())
@pytest.mark.parametrize("index", range(OPTIONS))
def test_a25_selection_proof_with_non_invertible_commitment_is_rejected(
    name: str, value: mpz, index: int
) -> None:
    statement, proof = prove(factored_key()[0], 0)
    refused(statement, with_move(proof, "commitments", index, value), "SEL-2")


@pytest.mark.parametrize("index", range(OPTIONS))
def test_a26_selection_proof_with_out_of_range_value_is_rejected(index: int) -> None:
    key = factored_key()[0]
    statement, proof = prove(key, 0)
    e, z, a = proof.challenges[index], proof.responses[index], proof.commitments[index]
    refused(statement, with_move(proof, "challenges", index, e + (mpz(1) << 256)), "SEL-2")
    refused(statement, with_move(proof, "challenges", index, e - (mpz(1) << 256)), "SEL-2")
    refused(statement, with_move(proof, "responses", index, z + (mpz(1) << TOY.response_bits)), "SEL-2")
    refused(statement, with_move(proof, "responses", index, mpz(-1)), "SEL-2")
    refused(statement, with_move(proof, "commitments", index, a + key.square), "SEL-2")


@pytest.mark.parametrize("index", range(OPTIONS))
def test_selection_proof_with_any_altered_element_is_rejected(index: int) -> None:
    statement, proof = prove(factored_key()[0], 2)
    refused(statement, with_move(proof, "challenges", index, proof.challenges[index] ^ 1), "SEL-3")
    refused(statement, with_move(proof, "responses", index, proof.responses[index] ^ 1), "SEL-4")
    refused(statement, with_move(proof, "commitments", index, proof.commitments[index] ^ 1), "SEL-3")


def test_a04_selection_proof_with_permuted_elements_is_rejected() -> None:
    statement, proof = prove(factored_key()[0], 0)
    swap = lambda moves: (moves[1], moves[0], *moves[2:])  # noqa: E731
    refused(statement, dataclasses.replace(proof, commitments=swap(proof.commitments)), "SEL-3")
    refused(statement, dataclasses.replace(proof, challenges=swap(proof.challenges)), "SEL-4")
    refused(statement, dataclasses.replace(proof, responses=swap(proof.responses)), "SEL-4")


CHANGES = {
    "election": b"f" * 32,
    "contest": "contest2",
    "unit": "unit2",
    "weight": 2,
    "digit_bits": BITS + 1,
}


@pytest.mark.parametrize("field", sorted(CHANGES))
def test_a05_selection_challenge_binds_every_statement_field(field: str) -> None:
    key = factored_key()[0]
    statement, proof = prove(key, 0)
    verify_selection(statement, proof)
    refused(restated(statement, **{field: CHANGES[field]}), proof, "SEL-3")


def test_a05_selection_challenge_binds_option_count_and_ciphertext() -> None:
    key = factored_key()[0]
    statement, proof = prove(key, 0)
    more = SelectionProof(
        (*proof.commitments, key.base), (*proof.challenges, mpz(0)), (*proof.responses, mpz(1))
    )
    refused(restated(statement, options=OPTIONS + 1), more, "SEL-3")
    other = statement.ciphertext * key.base % key.square
    refused(restated(statement, ciphertext=other), proof, "SEL-3")


def test_a05_selection_challenge_hashes_every_transcript_item(monkeypatch) -> None:
    """A verifier that hashes one item less refuses honest proofs: each item is really hashed."""
    statement, proof = prove(factored_key()[0], 0)
    honest = ballot_validity.challenge
    seen: list[int] = []

    def counting(domain, items):
        items = list(items)
        seen.append(len(items))
        return honest(domain, items)

    monkeypatch.setattr(ballot_validity, "challenge", counting)
    verify_selection(statement, proof)
    assert seen == [8 + OPTIONS]
    for dropped in range(8 + OPTIONS):
        monkeypatch.setattr(
            ballot_validity,
            "challenge",
            lambda domain, items, dropped=dropped: honest(
                domain, [item for place, item in enumerate(items) if place != dropped]
            ),
        )
        with pytest.raises(InvalidProof) as caught:
            verify_selection(statement, proof)
        assert caught.value.check == "SEL-3"


def test_a05_weak_fiat_shamir_forgery_is_rejected(monkeypatch) -> None:
    """With the ciphertext outside the hash it can be chosen after the challenge: a proof for a random plaintext."""
    key = factored_key()[0]
    powers = base_table(key)
    masks = [random_bits(TOY.response_bits - 1) for _ in range(2)]
    offset = random_bits(300)
    commitments = (powers(masks[0]), key.message_power(offset) * powers(masks[1]) % key.square)

    def weak_challenge(_, commitments):
        return challenge("evote/v1/selection", [key.ciphertext_bytes(a) for a in commitments])

    e = weak_challenge(None, commitments)
    plaintext = ((1 << BITS) - offset * power(e, mpz(-1), key.n)) % key.n
    assert plaintext not in (1, 1 << BITS)
    statement = statement_of(key, encrypt_option(key, plaintext, mpz(5), powers), options=2)
    forged = SelectionProof(commitments, (mpz(0), e), (masks[0], masks[1] + 5 * e))
    with monkeypatch.context() as patch:
        patch.setattr(ballot_validity, "selection_challenge", weak_challenge)
        verify_selection(statement, forged)
    refused(statement, forged, "SEL-3")


def test_a06_selection_proof_under_other_key_is_rejected() -> None:
    statement, proof = prove(factored_key()[0], 0)
    other = factored_key(1)[0]
    with pytest.raises(InvalidProof) as caught:
        verify_selection(dataclasses.replace(statement, key=other), proof)
    assert caught.value.check in ("SEL-2", "SEL-3")


def forbidden_plaintexts() -> list[tuple[str, mpz]]:
    key = factored_key()[0]
    m = [mpz(1) << (BITS * option) for option in range(OPTIONS)]
    return [
        ("nothing", mpz(0)),
        ("minus one", key.n - 1),
        ("two", mpz(2)),
        ("both of two lists", m[0] + m[1]),
        ("twice a list", 2 * m[1]),
        ("beyond the last list", m[-1] << BITS),
        ("minus a list", key.n - m[2]),
    ]


@pytest.mark.parametrize(("name", "plaintext"), forbidden_plaintexts())
def test_a28_selection_proof_for_invalid_vote_is_rejected(name: str, plaintext: mpz) -> None:
    key = factored_key()[0]
    powers = base_table(key)
    nonce = random_bits(TOY.nonce_bits)
    statement = statement_of(key, encrypt_option(key, plaintext, nonce, powers))
    forged = prove_selection(statement, SelectionWitness((0,), (nonce,)), powers, random_bits)
    refused(statement, forged, "SEL-4")


def test_a44_selection_proof_forged_with_oversized_challenge_is_rejected() -> None:
    """e_i = n k makes every equation true for any plaintext; only the range refuses it."""
    key = factored_key()[0]
    powers = base_table(key)
    nonce = mpz(7)
    statement = statement_of(key, encrypt_option(key, mpz(3), nonce, powers))
    masks = [random_bits(TOY.response_bits) for _ in range(OPTIONS)]
    commitments = tuple(powers(mask) for mask in masks)
    total = ballot_validity.selection_challenge(statement, commitments)
    inverse = power(key.n, mpz(-1), mpz(1) << 256)
    challenges = (key.n * (total * inverse % (mpz(1) << 256)), *[mpz(0)] * (OPTIONS - 1))
    responses = (masks[0] + challenges[0] * nonce, *masks[1:])
    forged = SelectionProof(commitments, challenges, responses)
    ballot_validity._verify_equations((statement, forged))
    assert sum(challenges) % (mpz(1) << 256) == total
    refused(statement, forged, "SEL-2")


def test_a33_selection_prover_retry_uses_fresh_randomness() -> None:
    """When the true branch's response would be too long, everything is drawn again."""
    key = factored_key()[0]
    powers = base_table(key)
    nonce = (mpz(1) << TOY.nonce_bits) - 1
    statement = statement_of(key, encrypt_option(key, mpz(1), nonce, powers))
    drawn: list[mpz] = []
    limit = (mpz(1) << TOY.response_bits) - 1

    def source(bits: int) -> mpz:
        first_round = len(drawn) < 2 * OPTIONS - 1
        value = limit if first_round and bits == TOY.response_bits else random_bits(bits)
        drawn.append(value)
        return value

    proof = prove_selection(statement, SelectionWitness((0,), (nonce,)), powers, source)
    verify_selection(statement, proof)
    assert len(drawn) == 2 * (2 * OPTIONS - 1)
    assert len(set(drawn[2 * OPTIONS - 1 :])) == 2 * OPTIONS - 1
    assert not set(proof.responses) & {limit}


def mutate(item, source: random.Random):
    """Change one thing of a ballot, or pair two errors that could cancel in a careless batch."""
    statement, proof = item
    key = statement.key
    kind = source.randrange(6)
    index = source.randrange(OPTIONS)
    if kind == 0:
        return statement, with_move(
            proof, "responses", index, proof.responses[index] ^ (1 << source.randrange(200))
        )
    if kind == 1:
        return statement, with_move(proof, "commitments", index, key.square - proof.commitments[index])
    if kind == 2:
        other = (index + 1) % OPTIONS
        e = proof.challenges
        moved = with_move(proof, "challenges", index, (e[index] + 1) % (mpz(1) << 256))
        return statement, with_move(moved, "challenges", other, (e[other] - 1) % (mpz(1) << 256))
    if kind == 3:
        return restated(statement, ciphertext=key.square - statement.ciphertext), proof
    if kind == 4:
        return dataclasses.replace(statement, weight=statement.weight + 1), proof
    return item


@pytest.mark.parametrize("count", [200, pytest.param(1000, marks=pytest.mark.exhaustive)])
def test_a30_batch_and_individual_proof_verification_agree(count: int) -> None:
    source = random.Random(30)
    honest = [prove(factored_key()[0], option % OPTIONS) for option in range(20)]
    items = [mutate(source.choice(honest), source) for _ in range(count)]

    def holds(item) -> bool:
        try:
            verify_selection(*item)
        except InvalidProof:
            return False
        return True

    expected = {index for index, item in enumerate(items) if not holds(item)}
    assert 0.6 * count < len(expected) < 0.95 * count
    for start in range(0, count, 100):
        found = find_invalid_selections(items[start : start + 100])
        assert set(found) == {index - start for index in expected if start <= index < start + 100}


def test_a30_batch_verification_finds_both_proofs_with_altered_responses() -> None:
    key = factored_key()[0]
    for _ in range(20):
        items = []
        for option in (0, 1):
            statement, proof = prove(key, option)
            items.append((statement, with_move(proof, "responses", option, proof.responses[option] + 1)))
        assert set(find_invalid_selections(items)) == {0, 1}


@pytest.mark.parametrize("negated", [1, 2, 3])
def test_a30_proof_with_negated_commitment_is_accepted_alone_and_in_every_batch(
    negated: int, monkeypatch
) -> None:
    """-1 is an n-th power, so -a_i proves the same. Without squares, a batch's verdict would depend on its exponents."""
    key = factored_key()[0]

    def negate_first(commitments):
        return key.square - commitments[0], *commitments[1:]

    with monkeypatch.context() as prover:
        honest = ballot_validity.selection_challenge
        prover.setattr(
            ballot_validity, "selection_challenge", lambda statement, a: honest(statement, negate_first(a))
        )
        made = [prove(key, option % OPTIONS) for option in range(negated)]
    items = [
        (s, dataclasses.replace(proof, commitments=negate_first(proof.commitments))) for s, proof in made
    ]
    for statement, proof in items:
        a, e, z = proof.commitments[0], proof.challenges[0], proof.responses[0]
        right = a * power(statement.encrypted(statement.clauses.forms[0]), e, key.square) % key.square
        assert power(key.base, z, key.square) == key.square - right
        verify_selection(statement, proof)
    for exponent in (mpz(2), mpz(3)):  # the factors -1 cancel under even exponents, or in pairs
        assert ballot_validity._batch_holds(items, lambda _, exponent=exponent: exponent)
    assert find_invalid_selections(items) == {}


def test_prover_restarts_when_a_response_is_negative() -> None:
    """SEL-P4: the second clause's exponent is -5, and the first attempt masks it with 0."""
    key, clauses = factored_key()[0], Clauses(BITS, 1, (({1: 1},), ({1: -1},)))
    witness, powers = (
        SelectionWitness((0, 0), (mpz(5),)),
        signed_power(key, ballot_validity.exponent_bits(key, clauses)),
    )
    ciphertexts = ballot_validity.encrypt_selection(key, clauses, witness, powers)
    statement = dataclasses.replace(prove(key, 0)[0], clauses=clauses, ciphertexts=ciphertexts)
    first = [mpz(0)] * 2
    proof = prove_selection(
        statement, witness, powers, lambda bits: first.pop() if first else random_bits(bits)
    )
    verify_selection(statement, proof)
