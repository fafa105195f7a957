# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pickle

import pytest

from evote._core.crypto.fixed_base_exponentiation import plain_power
from evote._core.crypto.merkle import leaf_hash
from evote._core.record.ballot import Ballot, Slot
from evote._core.record.ballot_reference import Receipt, short_code, sign_reference
from evote._core.record.log_entry import Entry, Kind
from evote.ballot import Choice, EncryptedBallot, encrypt_ballot
from evote.errors import FaultyBoard, ParameterError, VerificationError
from support.simulator import CLOSES, OPENS, World, audit_ballots, contest, draft, sealed_manifest

SLOT = Slot("one", "x", "one-x", 2)


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    plan = draft((contest("one", sections=("x", "y")), contest("two")))
    return World(
        tmp_path_factory.mktemp("b") / "w", sealed_manifest(plan, {u.id: (5, 9) for u in plan.counting.units})
    )


def findings(world: World, *ballots: bytes) -> list[str]:
    return [check for check, _ in audit_ballots(world.election, ballots)[1]]


@pytest.mark.parametrize("choice", ["a", "b", "c", "blank"])
def test_every_choice_encrypts_to_valid_ballot(world, choice) -> None:
    ballot = encrypt_ballot(world.election, SLOT, Choice(choice))
    assert findings(world, ballot.to_bytes()) == []
    read = Ballot.from_bytes(ballot.to_bytes())
    assert (read.election, read.contest, read.unit, read.weight) == (world.election.id, "one", "one-x", 2)


def test_ballot_encrypted_without_precomputed_exponentiation_table_verifies(world) -> None:
    ballot = encrypt_ballot(world.election, SLOT, Choice.list("a"), powers=plain_power(world.election.key))
    assert findings(world, ballot.to_bytes()) == []


@pytest.mark.parametrize("choice", ["d", "A", "", "one", "Blank", "0"])
def test_encrypting_unknown_choice_raises_parameter_error(world, choice) -> None:
    with pytest.raises(ParameterError) as caught:
        encrypt_ballot(world.election, SLOT, Choice(choice))
    assert caught.value.check == "MAN-1"


@pytest.mark.parametrize("choice", ["a", "blank", None])
def test_encrypting_non_choice_object_raises_parameter_error(world, choice) -> None:
    encrypt_ballot(world.election, SLOT, Choice("a"))
    with pytest.raises(ParameterError) as caught:
        encrypt_ballot(world.election, SLOT, choice)
    assert caught.value.check == "MAN-1"


def test_encrypting_for_unknown_contest_raises_parameter_error(world) -> None:
    with pytest.raises(ParameterError) as caught:
        encrypt_ballot(world.election, Slot("three", "x", "one-x", 1), Choice.blank())
    assert caught.value.check == "MAN-1"


def test_same_choice_encrypted_twice_gives_distinct_ballots(world) -> None:
    first, second = (encrypt_ballot(world.election, SLOT, Choice.blank()) for _ in range(2))
    assert first.ballot.ciphertext != second.ballot.ciphertext
    assert first.code != second.code
    assert findings(world, first.to_bytes(), second.to_bytes()) == []
    assert findings(world, first.to_bytes(), first.to_bytes()) == ["BAL-4"]


def test_ballot_length_is_independent_of_choice(world) -> None:
    lengths = {
        len(encrypt_ballot(world.election, SLOT, Choice(one)).to_bytes())
        for one in ("a", "b", "c", "blank") * 3
    }
    assert len(lengths) == 1


def test_tracking_code_and_leaf_hash_are_known_before_casting(world) -> None:
    ballot = encrypt_ballot(world.election, SLOT, Choice.list("b"))
    leaf = leaf_hash(Entry.of(Kind.BALLOT, ballot.to_bytes()).to_bytes())
    assert (ballot.leaf_hash, ballot.code) == (leaf, short_code(world.election.id, leaf))
    ballot.check_receipt(receipt(world, ballot))


def receipt(world: World, ballot: EncryptedBallot, publish_by: int = OPENS + 3600 + 600) -> Receipt:
    reference = sign_reference(world.election, world.reference_signer, "one", ballot.leaf_hash, publish_by)
    return Receipt(reference, ballot.code)


@pytest.mark.parametrize("publish_by", [5, OPENS + 3600, OPENS + 4201, CLOSES + 86_400])
def test_receipt_with_wrong_publication_deadline_is_rejected(world, publish_by) -> None:
    ballot = encrypt_ballot(world.election, SLOT, Choice.list("b"))
    ballot.check_receipt(receipt(world, ballot))
    with pytest.raises(FaultyBoard) as caught:
        ballot.check_receipt(receipt(world, ballot, publish_by))
    assert caught.value.check == "REF-6"


def test_repr_hides_choice_and_ciphertext(world) -> None:
    ballot = encrypt_ballot(world.election, SLOT, Choice.list("b"))
    assert "b" not in repr(Choice.list("b")).removeprefix("Choice")
    assert "ciphertext" not in repr(ballot)
    assert (Choice.list("blank"), Choice.blank().id) == (Choice.blank(), "blank")


def test_encrypted_ballot_retains_neither_choice_nor_nonce(world) -> None:
    """What is left after encryption is what is sent: rebuilt from the bytes it is the same object."""
    ballot = encrypt_ballot(world.election, SLOT, Choice.list("b"))
    assert Ballot.from_bytes(ballot.to_bytes()) == ballot.ballot
    assert set(vars(ballot)) <= {"election", "ballot", "_bytes", "leaf_hash"}
    assert pickle.loads(pickle.dumps(ballot.ballot)) == ballot.ballot


@pytest.mark.parametrize(
    "slot",
    [
        Slot("one", "x", "one-z", 1),
        Slot("two", "x", "one-x", 1),
        Slot("one", "x", "two-x", 1),
        Slot("one", "x", "one-x", 0),
        Slot("one", "x", "one-x", 6),  # four others have 1 or more of the 9
    ],
)
def test_encrypting_for_invalid_unit_or_weight_is_rejected(world, slot) -> None:
    with pytest.raises(VerificationError) as caught:
        encrypt_ballot(world.election, slot, Choice.blank())
    assert caught.value.check == "BAL-3"
