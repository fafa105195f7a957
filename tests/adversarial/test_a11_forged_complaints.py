# SPDX-License-Identifier: GPL-3.0-or-later
"""A10, A11: a dropped ballot's reference is evidence; a made-up one is invalid, never missing."""

from __future__ import annotations

import hashlib
import secrets
import sqlite3
from dataclasses import replace

import pytest
from click.testing import CliRunner

from evote._core.crypto.merkle import leaf_hash
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.record.ballot_reference import Reference, sign_reference
from evote.cli import main
from evote.storage.election.ballot_lookup import check_reference_in
from support.honest_server import encrypt, enter, open_office
from support.simulator import CLOSES, OPENS, dated, small_world

PUBLISH_BY = OPENS + 4200


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    return dated(
        small_world(tmp_path_factory.mktemp("a11") / "w", votes={"one-all": ["a", "b"], "two-x": ["c"]}),
        PUBLISH_BY + 60,
    )


def published(world) -> bytes:
    return next(
        leaf for item in world.reader().items() if (leaf := leaf_hash(item.entry.to_bytes())) and item.ballot
    )


def verdict(world, reference: Reference | str, now: float = PUBLISH_BY + 1):
    found = check_reference_in(world.record, world.election, str(reference), now)
    return found.signature, found.presence


def test_published_ballot_is_found_and_dropped_ballot_is_reported_missing(world) -> None:
    good = sign_reference(world.election, world.reference_signer, "one", published(world), PUBLISH_BY)
    assert verdict(world, good) == (True, "found")
    dropped = sign_reference(world.election, world.reference_signer, "one", b"d" * 32, PUBLISH_BY)
    assert verdict(world, dropped, PUBLISH_BY) == (True, "pending")
    assert verdict(world, dropped) == (True, "missing")


def test_forged_reference_is_reported_invalid_never_missing(world) -> None:
    good = sign_reference(world.election, world.reference_signer, "one", b"d" * 32, PUBLISH_BY)
    assert verdict(world, good) == (True, "missing")
    stranger = NoteSigner.generate(world.election.manifest.origin + "/reference")
    forged = sign_reference(world.election, stranger, "one", b"d" * 32, PUBLISH_BY)
    for made_up in (
        forged,
        replace(forged, key_id=good.key_id),
        replace(good, leaf_hash=b"e" * 32),
        replace(good, publish_by=PUBLISH_BY - 1),
        replace(good, contest_number=1),
        replace(good, contest_number=99),
        replace(good, election_prefix=b"x" * 8),
        replace(good, signature=secrets.token_bytes(64)),
        str(good)[:-1],
        "4Z38-PvjZ",
        "",
    ):
        assert verdict(world, made_up) == (False, "unknown")
        assert verdict(world, made_up, now=CLOSES * 2) == (False, "unknown")


def test_reference_signed_with_log_or_register_key_is_invalid(world) -> None:
    for signer in (world.log_signer, world.register_signer):
        other = sign_reference(world.election, signer, "one", b"d" * 32, PUBLISH_BY)
        good_id = sign_reference(world.election, world.reference_signer, "one", b"d" * 32, PUBLISH_BY).key_id
        assert verdict(world, other) == (False, "unknown")
        assert verdict(world, replace(other, key_id=good_id)) == (False, "unknown")


def test_unpublished_ballot_is_reported_missing_instead_of_pending_after_closing(world, tmp_path) -> None:
    closed = world.copy(tmp_path / "w")
    dropped = sign_reference(world.election, world.reference_signer, "one", b"d" * 32, CLOSES + 1200)
    assert verdict(closed, dropped, OPENS + 1) == (True, "pending")
    closed.close()
    assert verdict(closed, dropped, OPENS + 1) == (True, "missing")


def test_reference_check_detects_ballot_deleted_from_database(tmp_path) -> None:
    folder = open_office(tmp_path / "e")
    with enter(folder) as box:
        hers, his = encrypt(box, "ada", "one", "a"), encrypt(box, "bea", "one", "b")
        receipts = [box.cast("ada", hers.to_bytes()), box.cast("bea", his.to_bytes())]
        urn = box._context.ballots
        name = urn.keys.current().name(hashlib.sha256(hers.to_bytes()).digest())
        with sqlite3.connect(folder / "private" / "box.db") as stolen:
            stolen.execute("DELETE FROM sealed WHERE key = ?", (name,))
        stolen.close()
        (folder / "private" / "ballots.most").write_bytes(b"1")
        assert box.publish(forced=True) == 1
        box._context.clock.now = OPENS + 7200
        verdicts = [box.check_reference(str(one.reference)) for one in receipts]
    assert [(one.signature, one.presence) for one in verdicts] == [(True, "missing"), (True, "found")]
    run = CliRunner().invoke(main, ["check", str(receipts[0].reference), "--record", str(folder / "record")])
    assert run.exit_code == 1
    assert "The signature is valid" in run.stdout
    assert "NOT in the published log" in run.stdout
