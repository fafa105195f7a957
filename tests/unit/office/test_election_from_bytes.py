# SPDX-License-Identifier: GPL-3.0-or-later
"""`PublicElection.from_bytes` builds and verifies an election from the files that a device fetched."""

from __future__ import annotations

import pytest

from evote import Choice, EncodingError, Office, PublicElection, VerificationError, encrypt_ballot
from evote.storage import read_files
from support.forgery import refused
from support.small_election import World


def fetched(world: World) -> list[bytes]:
    return [read_files(world.record)[name] for name in ("seal.json", "manifest.json", "keys.json")]


def test_election_loaded_from_bytes_encrypts_acceptable_ballot(world: World) -> None:
    box = world.enter()
    election = PublicElection.from_bytes(*fetched(world), election=box.public.id.hex())
    ballot = encrypt_ballot(election, box.slot("bea", "board"), Choice.blank())
    ballot.check_receipt(box.cast("bea", ballot.to_bytes()))


def test_election_from_bytes_verifies_and_applies_amendments(world: World) -> None:
    office = Office(world.directory, clock=world.clock)
    office.suspend("board", reason="A mistake")
    amendment = office.amend()
    assert PublicElection.from_bytes(*fetched(world), [amendment.to_bytes()]).is_suspended("board")
    with pytest.raises(VerificationError) as caught:
        PublicElection.from_bytes(*fetched(world), [amendment.replace(number=2).to_bytes()])
    assert caught.value.check == "ACT-7"


def test_election_from_bytes_rejects_wrong_files_or_election_id(world: World) -> None:
    seal, manifest, keys = fetched(world)
    with pytest.raises(EncodingError):
        PublicElection.from_bytes(manifest, seal, keys)
    with pytest.raises(VerificationError, match="another manifest"):
        PublicElection.from_bytes(seal, manifest.replace(b'"Nord"', b'"Nort"'), keys)
    with pytest.raises(VerificationError, match="expected election"):
        PublicElection.from_bytes(seal, manifest, keys, election=bytes(32))


@pytest.mark.parametrize(
    "answer", [b"<html>", b"[]", b"{}", b'{"amendments":true}', b'{"amendments":-1}', b'{"amendments":101}']
)
def test_fetch_refuses_an_answer_without_a_possible_number_of_amendments(world: World, answer: bytes) -> None:
    files = read_files(world.record)
    election = PublicElection.from_bytes(*fetched(world)).id
    honest = {**files, "election": b'{"amendments":0}'}
    assert PublicElection.fetch(honest.__getitem__, election=election).id == election
    with refused(EncodingError, "WEB-1"):
        PublicElection.fetch({**files, "election": answer}.__getitem__, election=election)
