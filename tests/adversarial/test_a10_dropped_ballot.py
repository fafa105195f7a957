# SPDX-License-Identifier: GPL-3.0-or-later
"""A10: a ballot whose reference was issued is dropped; reference and closed record convince a third party."""

from __future__ import annotations

import hashlib
from dataclasses import replace

import pytest

from evote.storage.election.ballot_lookup import check_reference_in
from evote.storage.election.record_folder import RecordFolder
from evote.verify import audit_record
from support.folders import copy_folder
from support.honest_server import close_office, encrypt, enter, open_office, tree
from support.simulator import CLOSES, OPENS


def judge(record, reference) -> tuple[bool, str]:
    """What a third party finds, who has nothing but the published record and the reference."""
    folder = RecordFolder(record)
    verdict = check_reference_in(folder, folder.election(), str(reference), CLOSES + 10**6)
    return verdict.signature, verdict.presence


@pytest.fixture(scope="module")
def dropped(tmp_path_factory):
    """A server that takes two ballots and makes one disappear, with its mark; the published record, the receipts."""
    base = tmp_path_factory.mktemp("a10")
    folder = open_office(base / "e")
    with enter(folder) as box:
        receipts = {}
        for voter in ("ada", "bea"):
            ballot = encrypt(box, voter, "one", "a")
            receipts[voter] = box.cast(voter, ballot.to_bytes())
            ballot.check_receipt(receipts[voter])
            last = ballot
        context = box._context
        key = context.ballots.keys.current()
        name = key.name(hashlib.sha256(last.to_bytes()).digest())
        with context.register.transaction() as connection:
            connection.exec_driver_sql(
                "UPDATE entitlements SET state = 0, voted_at = 0 WHERE voter = 'bea' AND contest = 'one'"
            )
        with context.ballots.store.transaction() as connection:
            connection.exec_driver_sql("DELETE FROM sealed WHERE key = ?", (name,))
        (folder / "private" / "ballots.most").write_bytes(b"1")
    close_office(folder)
    copy_folder(folder / "record", base / "published")
    return base / "published", receipts


def test_audit_alone_misses_ballot_dropped_with_its_attendance_mark(dropped) -> None:
    """The server has taken care: marks and ballots agree, and the record verifies."""
    record, _ = dropped
    assert audit_record(record, until="closed").verified


def test_reference_check_reports_dropped_ballot_as_missing(dropped) -> None:
    record, receipts = dropped
    assert judge(record, receipts["ada"].reference) == (True, "found")
    assert judge(record, receipts["bea"].reference) == (True, "missing")


def test_altered_reference_is_reported_as_invalid_not_missing(dropped) -> None:
    """So that «missing» accuses the server and nobody else."""
    record, receipts = dropped
    true = receipts["bea"].reference
    for made_up in (
        replace(true, leaf_hash=bytes(32)),
        replace(true, contest_number=1),
        replace(true, publish_by=true.publish_by + 60),
        replace(true, election_prefix=bytes(8)),
        replace(receipts["ada"].reference, leaf_hash=true.leaf_hash),
    ):
        assert judge(record, made_up) == (False, "unknown")


def test_reference_check_is_read_only_and_needs_only_public_record(dropped) -> None:
    record, receipts = dropped
    before = tree(record)
    assert not (record.parent / "private").exists()
    judge(record, receipts["bea"].reference)
    assert tree(record) == before


def test_ballot_is_reported_pending_before_publication_deadline(tmp_path) -> None:
    folder = open_office(tmp_path / "e")
    with enter(folder) as box:
        ballot = encrypt(box, "ada", "one", "a")
        receipt = box.cast("ada", ballot.to_bytes())
    with enter(folder, OPENS + 120) as box:
        verdict = box.check_reference(str(receipt.reference))
    assert (verdict.signature, verdict.presence) == (True, "pending")
