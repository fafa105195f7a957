# SPDX-License-Identifier: GPL-3.0-or-later
"""What a voter is told between casting and the closing (REF-4, CKP-1)."""

from __future__ import annotations

import secrets
from collections.abc import Iterator
from dataclasses import replace
from itertools import combinations_with_replacement
from typing import Any

import pytest

from evote._core.protocol.slot_key import SlotKey
from evote._core.record import paths
from evote._core.record.ballot_reference import Receipt
from evote._core.record.signed_acts import Closing
from evote.box import BallotBox
from evote.errors import StorageError, VerificationError
from evote.manifest import KeyPolicy
from evote.office.box.stores.encrypted_ballot_store import SealedBallots
from evote.storage.election.ballot_lookup import check_reference_in
from evote.storage.election.closed_box import describe_found, expected_signer
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.record_folder import RecordFolder
from support.honest_server import encrypt, enter, open_office
from support.simulator import CLOSES, OPENS, in_memory

UNCONFIRMED = "The ballot was found in the server's list. Not yet confirmed by the trustees."


@pytest.fixture
def box() -> Iterator[BallotBox]:
    with enter(open_office(in_memory())) as opened:
        yield opened


def cast(box: BallotBox, voter: str = "ada") -> Receipt:
    return box.cast(voter, encrypt(box, voter, "one", "a").to_bytes())


def test_ballot_is_found_at_once_without_reading_other_ballots(
    box: BallotBox, monkeypatch: pytest.MonkeyPatch
) -> None:
    receipt, _ = cast(box), cast(box, "bea")
    monkeypatch.delattr(type(box._context.ballots.store), "sealed_heads")
    verdict = box.check_reference(receipt.reference)
    assert (verdict.presence, verdict.waiting, verdict.confirmed) == ("pending", "found", False)
    assert verdict
    assert verdict.presence_sentence == UNCONFIRMED
    assert box.find(receipt.code) == ()
    monkeypatch.undo()
    box.publish(forced=True)
    assert box.check_reference(receipt.reference).section == verdict.section != ""


def test_invalid_reference_learns_nothing_about_a_waiting_ballot(box: BallotBox) -> None:
    verdict = box.check_reference(replace(cast(box).reference, signature=bytes(64)))
    assert (verdict.signature, verdict.waiting, verdict.section) == (False, "unknown", "")


def test_ballot_removed_from_the_box_is_absent(box: BallotBox) -> None:
    receipt, store = cast(box), box._context.ballots.store
    store.forget([head.key for head in store.sealed_heads()])
    verdict = box.check_reference(receipt.reference)
    assert (verdict.presence, verdict.waiting) == ("pending", "absent")
    assert "NOT in the box" in verdict.presence_sentence
    assert not verdict


def test_closing_is_verified_once_until_it_changes(box: BallotBox, monkeypatch: pytest.MonkeyPatch) -> None:
    receipt, record, verified = cast(box), box._context.record, list[object]()
    box._context.clock.now = CLOSES
    box.close_vote()
    monkeypatch.setattr(
        "evote.storage.election.closed_box.verify_signed_act", lambda *given: verified.append(given)
    )
    assert box.check_reference(receipt.reference).confirmed
    assert box.find(receipt.code)[0].confirmed
    assert len(verified) == 1
    record.write(paths.CLOSE, record.read(paths.CLOSE, Closing).replace(election=bytes(32)))
    with pytest.raises(VerificationError, match="another election"):
        box.check_reference(receipt.reference)


def test_ballot_published_during_the_check_is_found(box: BallotBox, monkeypatch: pytest.MonkeyPatch) -> None:
    receipt, look = cast(box), SealedBallots.waiting
    monkeypatch.setattr(SealedBallots, "waiting", lambda *given: box.publish(forced=True) and look(*given))
    verdict = box.check_reference(receipt.reference)
    assert (verdict.presence, verdict.waiting) == ("found", "unknown")


def test_ballot_renamed_during_the_check_is_not_absent(
    box: BallotBox, monkeypatch: pytest.MonkeyPatch
) -> None:
    receipt, ballots = cast(box), box._context.ballots
    old_key = ballots.keys.current()
    ballots.rotate_key(frozenset(), 0, box._context.record.log(box.public).checkpoint)
    assert box.check_reference(receipt.reference).waiting == "found"
    monkeypatch.setattr(ballots.keys, "find", lambda: old_key)
    assert box.check_reference(receipt.reference).waiting == "unknown"


def test_failing_database_is_no_verdict(box: BallotBox, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(*_: object) -> None:
        raise StorageError("The database is down.")

    receipt = cast(box)
    monkeypatch.setattr(type(box._context.ballots.store), "sealed", fail)
    verdict = box.check_reference(receipt.reference)
    assert (verdict.presence, verdict.waiting) == ("pending", "unknown")


def test_ballot_under_a_slot_key_of_an_earlier_release_is_not_absent(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(SlotKey, "generate", lambda: SlotKey(secrets.token_bytes(32)))
    with enter(open_office(in_memory())) as box:
        receipt = cast(box)
        monkeypatch.undo()
        assert box.check_reference(receipt.reference).waiting == "unknown"
        box.publish(forced=True)
        assert box.check_reference(receipt.reference).presence == "found"
        assert box.check_reference(cast(box, "bea").reference).waiting == "found"


def test_no_moment_of_an_honest_closing_alarms_a_voter(
    box: BallotBox, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The voter reads the log at any step of the closing, and `close.json` at that step or a later one."""
    record, append = box._context.record, LogWriter.append
    receipts, steps = [cast(box)], list[dict[str, bytes]]()
    box.publish(forced=True)
    receipts.append(cast(box, "bea"))

    def keep_copy() -> None:
        steps.append({name: record.bytes_of(name) for name in record.files()})

    def watched(*given: Any) -> Any:
        keep_copy()
        return append(*given)

    monkeypatch.setattr(LogWriter, "append", watched)
    box._context.clock.now = CLOSES
    box.close_vote()
    keep_copy()
    seen = set()
    for files, later in combinations_with_replacement(steps, 2):
        read = RecordFolder(files | {name: later[name] for name in later.keys() & {paths.CLOSE}})
        for receipt in receipts:
            verdict = check_reference_in(read, box.public, str(receipt.reference), OPENS + 60)
            assert not verdict.closing_unread
            seen.add((verdict.presence, verdict.confirmed))
    assert seen == {("pending", False), ("found", False), ("found", True)}
    assert box.check_reference(receipts[1].reference).presence_sentence.endswith("its closing is unsigned.")
    assert [(found.confirmed, found.closing_signer) for found in box.find(receipts[1].code)] == [
        (True, "nobody")
    ]


@pytest.mark.parametrize("confirmed", [False, True])
def test_server_held_key_names_no_trustees(box: BallotBox, *, confirmed: bool) -> None:
    manifest = box.public.manifest.replace(policy=KeyPolicy.server_held("The server"))
    election = replace(
        box.public, manifest=manifest, seal=box.public.seal.replace(manifest=manifest.digest())
    )
    assert "trustees" not in str(describe_found(expected_signer(election), confirmed=confirmed))
