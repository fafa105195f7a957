# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import hashlib
import json

import pytest

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.protocol import ballot_verification as ballots
from evote._core.record.ballot import Ballot
from evote.verify.log_audit import DuplicateFinder
from support.simulator import World, audit_ballots, contest, draft, in_memory, sealed_manifest


@pytest.fixture(scope="module")
def world() -> World:
    plan = draft((contest("one", sections=("x", "y")),))
    return World(in_memory(), sealed_manifest(plan, {"one-x": (9, 12), "one-y": (9, 9)}))


@pytest.mark.parametrize("batch_bytes", [1, 2000, 5000, 1 << 20])
def test_ballot_audit_result_is_independent_of_batch_size(world, batch_bytes) -> None:
    ballots = [
        world.encrypt("one-x", "a", 2),
        world.encrypt("one-y", "b"),
        world.encrypt("one-x", "blank", 3),
    ]
    moved = canonical_json({**json.loads(world.encrypt("one-x", "c")), "unit": "one-y"})
    auditor, found = audit_ballots(world.election, [*ballots, moved, ballots[1]], batch_bytes=batch_bytes)
    assert sorted(found) == [("BAL-4", 4), ("SEL-3", 3)]
    counted = {unit: (tally.ballots, tally.weight) for unit, tally in auditor.tallies.items()}
    assert counted == {"one-x": (2, 5), "one-y": (2, 2)}  # a copy is found afterwards, and refuses the record


def test_proved_ballot_vouches_only_for_its_own_bytes(world) -> None:
    """BBD-17"""
    valid, other = (world.encrypt("one-x", choice) for choice in "ab")
    forged = Ballot.from_bytes(valid).replace(proof=Ballot.from_bytes(other).proof).to_bytes()
    with ballots.verifying_proofs_once():
        assert audit_ballots(world.election, [valid])[1] == []
        for _ in range(2):  # nor is a refused ballot remembered
            auditor, found = audit_ballots(world.election, [forged])
            assert found == [("SEL-3", 0)]
            assert auditor.tallies["one-x"].ballots == 0
        assert audit_ballots(world.election, [valid])[0].tallies["one-x"].ballots == 1


def test_encrypted_tally_applies_each_ballot_weight(world) -> None:
    ballots = [world.encrypt("one-x", "a", 2), world.encrypt("one-x", "b", 3)]
    square, expected = world.election.key.square, 1
    for data, weight in zip(ballots, (2, 3), strict=True):
        expected = (
            expected * pow(Ballot.from_bytes(data).numbers(world.election.key)[0], weight, square) % square
        )
    assert audit_ballots(world.election, ballots)[0].tallies["one-x"].products == (expected,)
    assert audit_ballots(world.election, ballots[::-1])[0].tallies["one-x"].products == (expected,)
    assert audit_ballots(world.election, [])[0].tallies["one-x"].products == ()


@pytest.mark.parametrize("at_once", [1, 3, 7, 1000])
def test_duplicate_ballots_are_found_in_any_number_of_passes(monkeypatch, at_once) -> None:
    monkeypatch.setattr(ballots, "_SQUARES_AT_ONCE", at_once)
    digests = [hashlib.sha256(bytes([number])).digest() for number in range(40)]
    order = [*range(40), 7, 39, 7]
    records = [index.to_bytes(8, "big") + digests[number] for index, number in enumerate(order)]
    with DuplicateFinder(lambda: [b"".join(records[:10])]) as squares:
        squares.add(b"".join(records[10:25]))
        squares.add(b"".join(records[25:]))
        found = sorted((one.index, one.check, one.detail) for one in squares.duplicates())
    assert [index for index, _, _ in found] == [40, 41, 42]
    assert [detail for _, _, detail in found] == [
        f"The ballot is a copy of ballot {first}." for first in (7, 39, 7)
    ]


def test_duplicate_check_without_new_ballots_does_not_read_earlier_digests() -> None:
    def never():
        raise AssertionError

    with DuplicateFinder(never) as squares:
        squares.add(b"")
        assert list(squares.duplicates()) == []
