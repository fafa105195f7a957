# SPDX-License-Identifier: GPL-3.0-or-later
"""A prepared ballot is audited or cast, and a checker holds the device to its commitment."""

from __future__ import annotations

import copy
import pickle
from collections.abc import Callable
from dataclasses import replace

import pytest

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.manifest.answers import Answer
from evote._core.manifest.ballot_encoding_plan import plan_ballot
from evote._core.record.ballot import Slot
from evote._core.record.sealed_election_data import PublicElection
from evote.ballot import (
    AuditedBallot,
    BallotChecker,
    Choice,
    PreparedBallot,
    prepare_ballot,
    sign_receipt,
    verify_ballot,
)
from evote.ballot.prepare import seed_stream
from evote.errors import EvoteError
from fuzz.corpus import elections
from support.questions import contest, question

TOY = elections()["toy-512"]
SIGNER = NoteSigner.generate(f"{TOY.manifest.origin}/reference")
SEAL = TOY.seal.replace(reference_key=SIGNER.note_key.to_text(), signatures=())
ELECTION = PublicElection(SEAL, TOY.manifest, TOY.keys)
SLOT = Slot("council", "north", "mainland", 2)


def prepare(choice: str = "renewal") -> PreparedBallot:
    return prepare_ballot(ELECTION, SLOT, Choice.list(choice))


def scanned(ballot: PreparedBallot) -> BallotChecker:
    checker = BallotChecker(ELECTION)
    checker.record_commitment(ballot.commitment)
    return checker


def cast(ballot: PreparedBallot) -> str:
    return str(sign_receipt(ELECTION, SIGNER, verify_ballot(ELECTION, ballot.release().to_bytes())).reference)


def refusal(call: Callable[..., object], *arguments: object) -> str:
    with pytest.raises(EvoteError) as caught:
        call(*arguments)
    return caught.value.check


def test_stream_begins_as_specified() -> None:
    draw = seed_stream(bytes([7]) * 32)
    assert (draw(16), draw(24)) == (0x88C4, 0xC20875)


def test_voter_audits_one_ballot_and_casts_the_next() -> None:
    """The same choice has a new commitment (CHK-2), so a second ballot is never silent (CHK-4)."""
    first, second = prepare(), prepare()
    checker = scanned(first)
    held = checker.verify_opening(first.audit())
    assert held == AuditedBallot("council", "mainland", 2, {"council": Answer(("renewal",))}, held.leaf_hash)
    assert "renewal" not in repr(held) + repr(second)
    checker.record_commitment(second.commitment)
    assert checker.verify_reference(f"https://elsewhere.example/r#{cast(second)}").contest == "council"


def test_named_opening_that_is_cut_off_is_incomplete_and_not_another_ballots() -> None:
    ballot = prepare_ballot(
        ELECTION, SLOT, Choice.list("renewal"), label="Marie-Hélène de La Tour d'Auvergne"
    )
    code = ballot.audit()
    assert {refusal(scanned(ballot).verify_opening, code[:end]) for end in range(len(code))} == {"CHK-5"}


@pytest.mark.parametrize("first", [PreparedBallot.audit, PreparedBallot.release])
def test_ballot_is_audited_or_released_once(first: Callable[[PreparedBallot], object]) -> None:
    first(ballot := prepare())
    assert refusal(ballot.audit) == refusal(ballot.release) == "CHK-3"


def test_seed_cannot_be_copied_or_stored() -> None:
    assert {refusal(call, prepare()) for call in (copy.copy, copy.deepcopy, pickle.dumps)} == {"CHK-1"}


def test_preparing_checks_place_and_choice() -> None:
    assert refusal(prepare, "purple") == "MAN-1"
    assert refusal(prepare_ballot, ELECTION, replace(SLOT, unit="none"), Choice.blank()) == "BAL-3"
    assert refusal(prepare_ballot, ELECTION, replace(SLOT, voter="ada"), Choice.blank()) == "WGT-4"


def test_commitment_comes_first_and_serves_once() -> None:
    ballot = prepare()
    checker, opening = scanned(ballot), ballot.audit()
    assert refusal(BallotChecker(ELECTION).verify_opening, opening) == "CHK-5"
    checker.verify_opening(opening)
    assert refusal(checker.verify_opening, opening) == "CHK-5"
    assert refusal(checker.record_commitment, ballot.commitment) == "CHK-5"
    assert refusal(checker.verify_reference, cast(prepare())) == "CHK-5"


def test_device_that_shows_one_ballot_and_uses_another_is_caught() -> None:
    assert refusal(scanned(prepare("together")).verify_opening, prepare().audit()) == "CHK-6"
    assert refusal(scanned(prepare()).verify_reference, cast(prepare("together"))) == "CHK-7"


def test_invalid_reference_is_refused() -> None:
    reference = cast(ballot := prepare())
    for text in ("", reference[:-1], reference[:-40] + "A" * 40):
        assert refusal(scanned(ballot).verify_reference, text) == "CHK-7"


def test_no_ballot_has_a_number_too_large_for_an_opening_code() -> None:
    assert refusal(lambda: question([0] * 256))
    assert refusal(lambda: plan_ballot(contest(question([200], strike=True)), 1, 2046)) == "QST-6"
