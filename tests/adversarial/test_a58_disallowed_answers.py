# SPDX-License-Identifier: GPL-3.0-or-later
"""A58: a malicious client casts a disallowed answer, or builds a ballot from parts of other ballots."""

from __future__ import annotations

import dataclasses
from collections import Counter

import pytest

from evote._core.crypto.big_integer_arithmetic import inverse, mpz, power, random_bits
from evote._core.crypto.fixed_base_exponentiation import base_table
from evote._core.proofs import ballot_validity
from evote._core.proofs.ballot_validity import (
    SelectionProof,
    encrypt_option,
    find_invalid_selections,
    selection_challenge,
    verify_selection,
)
from evote._core.proofs.decrypted_sum_verification import OpeningStatement, decode_counts
from evote._core.record.ballot import Ballot
from evote._core.record.tally import QuestionsRecord
from evote.ballot import Choice
from evote.errors import EvoteError, InvalidProof
from evote.verify import verify_record
from records.honest import sealed
from support import second_verifier, simulator
from support.forgery import holding, refused
from support.questions import contest, question
from support.simulator import World, audit_ballots, draft, sealed_manifest
from support.toy_keys import factored_key

M = 1 << 10
CONTESTS = (
    contest(
        question([2, 1], strike=True), id="council"
    ),  # c1: blank, A or B; c2, c3: the first and second name
    contest(question([1] * 3, most=2), id="names"),  # blank, and three names
    contest(question([0, 0], "a"), question([0, 0], "b"), id="motions"),
    contest(question([0] * 39), id="many"),  # two pages of 20: row, place in the row, page
    simulator.contest("lists"),
)
LAWFUL = {"council": (M, M, 0), "names": (0, 1, 1, 0), "motions": (M, 1), "many": (M**5, M**7, M**7)}
UNLAWFUL = {
    "two votes": ("council", (2 * M, 0, 0)),
    "two lists": ("council", (M + M**2, 0, 0)),
    "minus one vote": ("council", (-M, 0, 0)),
    "half a vote modulo n": ("council", ("half", 0, 0)),
    "no vote": ("council", (0, 0, 0)),
    "a list that does not exist": ("council", (M**3, 0, 0)),
    "a name of another list": ("council", (M, M**2, 0)),
    "a name struck twice": ("council", (M, 2 * M, 0)),
    "a name unstruck": ("council", (M, -M, 0)),
    "too many names": ("names", (0, 1, 1, 1)),
    "no name and not blank": ("names", (0, 0, 0, 0)),
    "blank and a name": ("names", (1, 1, 0, 0)),
    "one name twice": ("names", (0, 2, 0, 0)),
    "a name marked, another unmarked": ("names", (0, 2, -1, 0)),
    "two answers to one question, none to the other": ("motions", (M + M**2, 0)),
    "a place outside its row": ("many", (M**5, M**4, 0)),
    "two pages": ("many", (M**5, M**7, 2 * M**7)),
    "another place on the first page": ("many", (M**5, M**7, M**6)),
}


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    rolls = {f"{one.id}-all": Counter({1: 1000}) for one in CONTESTS}
    return World(tmp_path_factory.mktemp("world") / "w", sealed_manifest(draft(CONTESTS), rolls))


def made(world: World, contest_id: str, held=None):
    return holding(world.election, held or LAWFUL[contest_id], f"{contest_id}-all")


def second_verdict(world: World, ballot: bytes) -> str:
    return second_verifier.of_record(world.record.path).refusal(ballot)


def verdict(world: World, item) -> str:
    """Return the check that refuses a ballot, the same alone, in a batch, and in the second verifier."""
    try:
        verify_selection(*item)
        alone = ""
    except InvalidProof as error:
        alone = error.check
    found = find_invalid_selections([made(world, "council"), item, made(world, "names")])
    assert {place: error.check for place, error in found.items()} == ({1: alone} if alone else {})
    assert second_verdict(world, Ballot.of(*item, 2).to_bytes()) == alone
    return alone


@pytest.mark.parametrize("contest_id", LAWFUL)
def test_handcrafted_ballot_proof_verifies_for_allowed_answer(world: World, contest_id: str) -> None:
    assert verdict(world, made(world, contest_id)) == ""


@pytest.mark.parametrize("name", UNLAWFUL)
def test_ballot_proof_for_disallowed_answer_is_rejected(world: World, name: str) -> None:
    contest_id, held = UNLAWFUL[name]
    key = world.election.key
    statement, proof = made(
        world, contest_id, [M * (key.n + 1) // 2 if one == "half" else one for one in held]
    )
    assert verdict(world, (statement, proof)) == "SEL-4"
    moves = zip(statement.clauses.forms, proof.challenges, proof.responses, strict=True)
    fitted = [
        base_table(key)(z) * power(statement.encrypted(form), -e, key.square) % key.square
        for form, e, z in moves
    ]
    assert verdict(world, (statement, dataclasses.replace(proof, commitments=tuple(fitted)))) == "SEL-3"


def test_forged_proof_with_oversized_partial_challenge_fails_range_check(world: World) -> None:
    key, modulus = world.election.key, mpz(1) << 256
    ciphertexts = [key.message_power(mpz(one)) for one in (5 * M, -M, 7)]
    statement = world.election.statement("council", "council-all", 1, *ciphertexts)
    responses = tuple(random_bits(key.parameters.response_bits) for _ in statement.clauses.forms)
    commitments = tuple(map(base_table(key), responses))
    long = key.n * (selection_challenge(statement, commitments) * inverse(key.n, modulus) % modulus)
    challenges = tuple(
        one for clause in statement.clauses.clauses for one in (long, *[mpz(0)] * (len(clause) - 1))
    )
    forged = SelectionProof(commitments, challenges, responses)
    ballot_validity._verify_equations((statement, forged))
    with refused(InvalidProof, "SEL-2"):
        verify_selection(statement, forged)


def test_plaintext_mixing_answers_modulo_p_and_q_is_rejected(world: World) -> None:
    key, p, q = factored_key()
    idempotent = p * inverse(p, q)  # 0 modulo p, 1 modulo q
    election = dataclasses.make_dataclass("Dealt", ["key", "manifest", "plan", "statement"])(
        key,
        world.election.manifest,
        world.election.plan,
        lambda *place: dataclasses.replace(world.election.statement(*place), key=key),
    )
    verify_selection(*holding(election, LAWFUL["council"], "council-all"))
    with refused(InvalidProof, "SEL-4"):
        verify_selection(*holding(election, (M, M * idempotent, 0), "council-all"))


def test_struck_name_forged_with_small_modulus_factor_passes_proof_but_fails_tally(
    world: World,
) -> None:
    """The dealer knows p, and tries hashes until p divides the challenge. MOD would want a p above 2^20."""
    honest, _, q = factored_key()
    p, plan = mpz(1031), world.election.plan("council")
    key = dataclasses.replace(honest, n=p * q)
    held, powers = (M, q, 0), lambda exponent: power(key.base, exponent, key.square)
    ciphertexts = tuple(encrypt_option(key, mpz(one), mpz(0), powers) for one in held)
    statement = dataclasses.replace(made(world, "council")[0], key=key, ciphertexts=ciphertexts)
    responses, commitments = [mpz(0)] * 7, [mpz(1)] * 7
    while (challenge := selection_challenge(statement, commitments)) % p:
        responses[0], commitments[0] = responses[0] + 1, commitments[0] * key.base % key.square
    challenges = tuple(challenge * (form in (1, 3, 5)) for form in range(7))
    verify_selection(statement, SelectionProof(tuple(commitments), challenges, tuple(responses)))
    form, labels = plan.sums[0]
    total = sum(multiple * held[k - 1] for k, multiple in form.items()) % key.n
    with refused(InvalidProof, "OPN-3"):
        decode_counts(OpeningStatement(key, statement.encrypted(form), len(labels), 10, None), total)


@pytest.mark.parametrize("k", range(3))
@pytest.mark.parametrize("how", ["copied", "copied with its proof", "negated", "swapped"])
def test_ballot_with_swapped_negated_or_copied_ciphertext_is_rejected(world: World, how: str, k: int) -> None:
    (statement, proof), (other, others) = made(world, "council"), made(world, "council")
    ciphertexts, span = list(statement.ciphertexts), statement.clauses.spans[k]
    if how == "swapped":
        ciphertexts[k], ciphertexts[k - 1] = ciphertexts[k - 1], ciphertexts[k]
    else:
        ciphertexts[k] = statement.key.square - ciphertexts[k] if how == "negated" else other.ciphertexts[k]
    if how == "copied with its proof":
        pairs = zip(dataclasses.astuple(proof), dataclasses.astuple(others), strict=True)
        proof = SelectionProof(
            *((*own[: span.start], *taken[span], *own[span.stop :]) for own, taken in pairs)
        )
    assert verdict(world, (dataclasses.replace(statement, ciphertexts=tuple(ciphertexts)), proof)) == "SEL-3"


def test_proof_with_challenges_swapped_between_clauses_is_rejected(world: World) -> None:
    statement, proof = made(world, "council")
    e = list(proof.challenges)
    e[0], e[3] = e[3], e[0]
    assert verdict(world, (statement, dataclasses.replace(proof, challenges=tuple(e)))) == "SEL-3"


def checks(world: World, *ballots: bytes) -> list[str]:
    return [check for check, _ in audit_ballots(world.election, ballots)[1]]


def test_duplicate_multi_ciphertext_ballot_is_rejected(world: World) -> None:
    ballot = world.encrypt("council-all", Choice.list("o1", struck=[2]))
    assert checks(world, ballot, ballot) == ["BAL-4"]


def test_both_verifiers_reject_any_changed_field_of_multi_ciphertext_ballot(world: World) -> None:
    ballot = Ballot.from_bytes(world.encrypt("council-all", Choice.list("o1", struck=[2])))
    proof, ciphertexts = ballot.proof, ballot.ciphertexts

    def flipped(values: tuple[bytes, ...], at: int) -> tuple[bytes, ...]:
        return (*values[:at], values[at][:-1] + bytes([values[at][-1] ^ 1]), *values[at + 1 :])

    changes = [
        ({}, ""),
        ({"election": bytes(32)}, "BAL-2"),
        ({"unit": "names-all"}, "BAL-3"),
        ({"weight": 2}, "BAL-3"),
        ({"contest": "lists", "unit": "lists-all"}, "BAL-3"),
        ({"contest": "names", "unit": "names-all"}, "SEL-1"),
        ({"version": 1, "ciphertexts": None, "ciphertext": ciphertexts[0]}, "BAL-3"),
        ({"ciphertexts": ciphertexts[:2]}, "SEL-1"),
        ({"ciphertexts": (*ciphertexts, ciphertexts[0])}, "SEL-1"),
        ({"ciphertexts": (*ciphertexts[:2], bytes(128))}, "SEL-2"),
        ({"ciphertexts": (*ciphertexts[:2], ciphertexts[2][1:])}, "PAR-3"),
        *(({"ciphertexts": flipped(ciphertexts, at)}, "SEL-3") for at in range(3)),
        *(
            ({"proof": proof.replace(**{name: flipped(getattr(proof, name), at)})}, check)
            for name, check in (("a", "SEL-3"), ("e", "SEL-3"), ("z", "SEL-4"))
            for at in range(7)
        ),
    ]
    for change, check in changes:
        data = ballot.replace(**change).to_bytes()
        assert checks(world, data) == [check] * bool(check), change.keys()
        assert second_verdict(world, data) == check, change.keys()
    for change in (
        {"version": 1},
        {"ciphertext": ciphertexts[0]},
        {"ciphertexts": None},
        {"ciphertexts": ()},
    ):
        with pytest.raises(EvoteError) as caught:
            ballot.replace(**change)
        assert caught.value.check == "ENC-5"


def test_ballot_striking_out_nonexistent_candidates_does_not_block_tally(tmp_path) -> None:
    """A second name is struck on a list of one, and both names on a blank vote."""
    world = sealed(tmp_path / "w", {"council-all": Counter({1: 1000})}, CONTESTS[:1])
    world.open()
    world.publish(
        [Ballot.of(*made(world, "council", held), 2).to_bytes() for held in ((M**2, 0, M**2), (1, 1, 1))]
    )
    world.finish()
    verify_record(world.record.path)
    (outcome,) = world.record.read("seats/council.json", QuestionsRecord).questions
    assert (outcome.blank, outcome.votes, outcome.struck) == (1, (0, 1), ((0, 0), (0,)))
