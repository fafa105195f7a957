# SPDX-License-Identifier: GPL-3.0-or-later
"""Ballot serialisation, and validation against the election (BAL-1 to BAL-3)."""

from __future__ import annotations

import json

import pytest

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.params import MAX_OPTIONS
from evote._core.proofs.ballot_validity import verify_selection
from evote._core.record.ballot import Ballot, BallotProof, Slot, proof_bytes
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import EncodingError, VerificationError
from support.forgery import opened, refused, written
from support.simulator import World, contest, draft, sealed_manifest


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    plan = draft((contest("one"), contest("two", sections=("x", "y"))))
    rolls = {"one-all": (3, 9), "two-x": (2, 2), "two-y": (2, 5)}
    return World(tmp_path_factory.mktemp("ballot") / "w", sealed_manifest(plan, rolls))


@pytest.fixture(scope="module")
def ballot(world) -> Ballot:
    return Ballot.from_bytes(world.encrypt("two-x", "b"))


def test_ballot_round_trips_between_bytes_and_numbers(world, ballot) -> None:
    parts, ciphertext, proof = opened(world.election, ballot.to_bytes())
    assert parts == ballot
    assert written(world.election, parts, ciphertext, proof) == ballot.to_bytes()
    assert proof_bytes(world.election.key, proof) == ballot.proof
    sizes = {name: {len(move) for move in getattr(ballot.proof, name)} for name in ("a", "e", "z")}
    assert sizes == {"a": {128}, "e": {32}, "z": {80}}


def test_ballot_parses_only_up_to_maximum_option_count(ballot) -> None:
    def of(options: int) -> bytes:
        moves = ["AA"] * options
        return canonical_json(
            {
                **json.loads(ballot.to_bytes()),
                "proof": {"a": moves, "e": moves, "z": moves},
            }
        )

    assert len(Ballot.from_bytes(of(MAX_OPTIONS)).proof.a) == MAX_OPTIONS
    with pytest.raises(EncodingError) as caught:
        Ballot.from_bytes(of(MAX_OPTIONS + 1))
    assert caught.value.check == "ENC-5"


def test_ballot_serialises_to_canonical_json(ballot) -> None:
    assert list(Ballot.model_fields) == sorted(Ballot.model_fields)
    assert list(BallotProof.model_fields) == sorted(BallotProof.model_fields)
    assert ballot.to_bytes() == canonical_json(ballot.model_dump(mode="json", exclude_none=True))


def test_ballot_proof_statement_is_rebuilt_from_election(world, ballot) -> None:
    statement, proof = world.election.selection_item(ballot)
    verify_selection(statement, proof)
    assert (statement.election, statement.contest, statement.unit) == (world.election.id, "two", "two-x")
    assert (statement.weight, statement.options, statement.digit_bits) == (1, 4, 3)
    assert statement.key == world.election.key


@pytest.mark.parametrize(
    ("change", "check"),
    [
        ({"election": b"f" * 32}, "BAL-2"),
        ({"contest": "three"}, "BAL-3"),
        ({"unit": "two-z"}, "BAL-3"),
        ({"contest": "one"}, "BAL-3"),
        ({"unit": "one-all"}, "BAL-3"),
        ({"weight": 2}, "BAL-3"),
        ({"unit": "two-y", "weight": 5}, "BAL-3"),
    ],
    ids=str,
)
def test_ballot_with_wrong_election_contest_unit_or_weight_is_rejected(
    world, ballot, change: dict[str, object], check: str
) -> None:
    heaviest = ballot.replace(unit="two-y", weight=4)  # the other voter there has 1 or more
    world.election.selection_item(heaviest)
    with refused(VerificationError, check):
        world.election.selection_item(ballot.replace(**change))


@pytest.mark.parametrize(
    "change", [{"weight": 0}, {"weight": -1}, {"weight": 1 << 53}, {"weight": True}, {"election": b""}]
)
def test_ballot_rejects_invalid_field_values(ballot, change: dict[str, object]) -> None:
    with refused(EncodingError, "ENC-5"):
        ballot.replace(**change)


@pytest.mark.parametrize("count", [0, 1, 257])
@pytest.mark.parametrize("field", ["a", "e", "z"])
def test_ballot_proof_with_too_few_or_too_many_elements_is_rejected(ballot, field: str, count: int) -> None:
    moves = {name: getattr(ballot.proof, name) for name in ("a", "e", "z")}
    assert BallotProof.make(**moves) == ballot.proof
    with refused(EncodingError, "ENC-5"):
        ballot.replace(proof=BallotProof.make(**{**moves, field: moves[field][:1] * count}))


def test_election_with_mismatched_seal_manifest_or_keys_is_rejected(world) -> None:
    election = world.election
    assert election.id == election.seal.digest()
    other = election.manifest.replace(title="Another")
    with refused(VerificationError, "ACT-1"):
        PublicElection(election.seal, other, election.keys)
    with refused(VerificationError, "ACT-1"):
        PublicElection(election.seal.replace(manifest=other.digest()), election.manifest, election.keys)
    with refused(VerificationError, "ACT-1"):
        PublicElection(election.seal, election.manifest, election.keys.replace(share_bits=8))
    resealed = PublicElection(election.seal.replace(manifest=other.digest()), other, election.keys)
    assert resealed.id != election.id


def test_answer_needs_a_slots_fields_and_names_no_other_contest_or_voter() -> None:
    answer = {"contest": "one", "section": "all", "unit": "one-all", "weight": 1}
    assert Slot.from_answer(answer, contest="one", voter="ada") == Slot("one", "all", "one-all", 1)
    malformed = (None, [], {}, {"error": "NotOpen"}, answer | {"roll_path": 1})
    for wrong in (*malformed, answer | {"contest": "two"}, answer | {"voter": "bea"}):
        with refused(VerificationError, "WGT-4"):
            Slot.from_answer(wrong, contest="one", voter="ada")
