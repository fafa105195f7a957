# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import itertools
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from evote._core.crypto.merkle import leaf_hash
from evote._core.record.log_entry import Entry, Kind
from evote.errors import BoardInconsistency, ParameterError, StateError
from evote.manifest import Witness as Named
from evote.storage.election.ballot_lookup import check_reference_in
from evote.storage.election.log_reader import Bundle, LogPrefix, LogReader
from evote.storage.election.operations_journal import Journal
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.verified_log_cache import LogCache
from evote.storage.election.witness.server import Witness
from evote.verify import audit_record
from support import honest_server as office
from support.local_web import LocalWeb
from support.small_election import CLOSES, FIRST, GRACE_ENDS, OPENS, SECOND, World, encrypt

VOTES = [("ada-lovelace", "board"), ("bea", "board"), ("ada-lovelace", "council"), ("cyd", "council")]


def _entries(world: World) -> list[Entry]:
    with world.context().log() as log:
        return list(log.entries(0, log.size))


def _publications(world: World) -> list[str]:
    journal = Journal(world.directory / "private")
    return [one.detail for one in journal.events() if one.operation == "published"]


@pytest.mark.on_disk
def test_ballots_are_published_at_scheduled_times_sorted_by_hash(world: World) -> None:
    box = world.enter()
    ballots = {name: encrypt(box, *name) for name in VOTES}
    for voter, contest in VOTES[:3]:
        box.cast(voter, ballots[voter, contest].to_bytes())
    assert box.publish() == 0
    world.clock.now = FIRST
    assert box.publish() == 3
    leaves = [leaf_hash(entry.to_bytes()) for entry in _entries(world) if entry.kind == Kind.BALLOT]
    assert leaves == sorted(ballots[name].leaf_hash for name in VOTES[:3])
    box.cast("cyd", ballots["cyd", "council"].to_bytes())
    assert box.publish() == 0
    world.clock.now = SECOND
    assert box.publish() == 1
    assert box.publish() == 0
    assert [one.split(" ballots, due ")[0] for one in _publications(world)] == ["3", "1"]
    assert audit_record(world.record, until="open").verified


@pytest.mark.on_disk
def test_key_encrypting_unpublished_ballots_is_rotated_at_every_publication(world: World) -> None:
    box, path = world.enter(), world.directory / "private" / "slot.key"
    seen = {path.read_bytes()}
    box.cast("bea", encrypt(box, "bea", "board").to_bytes())
    seen.add(path.read_bytes())
    for now in (FIRST, SECOND, GRACE_ENDS):
        world.clock.now = now
        box.publish()
        seen.add(path.read_bytes())
    assert len(seen) == 4
    assert path.stat().st_mode & 0o777 == 0o600


@pytest.mark.on_disk
def test_forced_publication_is_allowed_in_test_mode(world: World) -> None:
    box = world.enter()
    ballot = encrypt(box, "bea", "board")
    receipt = box.cast("bea", ballot.to_bytes())
    assert box.publish(forced=True) == 1
    assert box.publish(forced=True) == 0
    assert box.cast("bea", ballot.to_bytes()) == receipt
    world.clock.now = FIRST
    assert box.publish() == 0
    assert sum(entry.kind == Kind.BALLOT for entry in _entries(world)) == 1
    assert _publications(world)[0] == "1 ballots, before the sealed time (mode TEST)."


def test_forced_publication_is_rejected_in_real_election(
    world_of: Callable[[Path], World], sealed_for_real: Path
) -> None:
    world = world_of(sealed_for_real)
    box = world.enter()
    assert box.publish() == 0
    world.clock.now = OPENS
    box.propose_opening()
    world.sign("open")
    box.open_vote()
    with pytest.raises(StateError) as caught:
        box.publish(forced=True)
    assert caught.value.check == "BOX-9"


@pytest.mark.parametrize("published", [0, 1, 2])
@pytest.mark.on_disk
def test_publication_resumed_after_crash_logs_no_ballot_twice(world: World, published: int) -> None:
    box = world.enter()
    for name in VOTES[:2]:
        box.cast(name[0], encrypt(box, *name).to_bytes())
    context = world.context()
    with context.log() as log:
        ballots = sorted(context.ballots.sealed(), key=lambda one: one[1].digest)[:published]
        log.append([(Entry(Kind.BALLOT, ballot.digest), ballot.body) for _, ballot in ballots])
    world.clock.now = FIRST
    assert world.enter().publish() == 2 - published
    assert sum(entry.kind == Kind.BALLOT for entry in _entries(world)) == 2
    assert len(_publications(world)) == 1


@pytest.mark.on_disk
def test_record_and_databases_do_not_depend_on_ballot_arrival_order(
    world_of: Callable[[Path], World], world: World, tmp_path: Path
) -> None:
    box = world.enter()
    ballots = {name: encrypt(box, *name).to_bytes() for name in VOTES}
    outcomes = []
    for order in list(itertools.permutations(VOTES))[::5]:
        copy = world_of(world.directory)
        copy.clock.now = OPENS + 120
        with copy.enter() as there:
            for voter, contest in order:
                there.slot(voter, contest)
                there.cast(voter, ballots[voter, contest])
            copy.clock.now = CLOSES
            there.close_vote()
        stores = [
            (copy.directory / "private" / name).read_bytes()[100:] for name in ("register.db", "box.db")
        ]
        outcomes.append((copy.files(), stores))
        shutil.rmtree(copy.directory)
    assert all(outcome == outcomes[0] for outcome in outcomes)


def test_ballot_is_found_by_reference_and_tracking_code_only_after_publication(world: World) -> None:
    box = world.enter()
    receipt = box.cast("cyd", encrypt(box, "cyd", "council").to_bytes())
    text = str(receipt.reference)
    pending = box.check_reference(text)
    assert (pending.signature, pending.presence, pending.code) == (True, "pending", receipt.code)
    assert box.find(receipt.code) == ()
    world.clock.now = FIRST
    box.publish()
    found = box.check_reference("https://vote.example/r#" + text[:50] + "\n" + text[50:])
    contest = box.public.manifest.contest("council")
    assert (found.presence, found.section, found.contest) == ("found", "Sud", contest.title)
    assert (found.event, found.college) == (box.public.manifest.event, contest.college)
    place = [entry.kind for entry in _entries(world)].index(Kind.BALLOT)
    assert found.to_dict()["index"] == place
    (match,) = box.find(receipt.code.lower())
    assert (match.index, match.unit, match.section) == (place, "council-south", "Sud")


def test_ballot_not_published_by_deadline_is_reported_missing(world: World) -> None:
    box = world.enter()
    text = str(box.cast("cyd", encrypt(box, "cyd", "council").to_bytes()).reference)
    world.clock.now = FIRST + 600
    assert box.check_reference(text).presence == "pending"
    world.clock.now = FIRST + 660
    assert box.check_reference(text).overdue
    box.check_integrity()  # which dates the log
    verdict = box.check_reference(text)
    assert (verdict.signature, verdict.presence) == (True, "missing")


@pytest.mark.parametrize("text", ["", "AAAA", "é", "0" * 159])
def test_malformed_ballot_reference_is_reported_invalid_not_missing(world: World, text: str) -> None:
    verdict = world.enter().check_reference(text)
    assert (verdict.signature, verdict.presence, verdict.event) == (False, "unknown", "")


def test_ballot_reference_with_changed_character_is_invalid(world: World) -> None:
    box = world.enter()
    text = str(box.cast("cyd", encrypt(box, "cyd", "council").to_bytes()).reference)
    world.clock.now = GRACE_ENDS
    for place in range(0, len(text), 7):
        changed = text[:place] + ("A" if text[place] != "A" else "B") + text[place + 1 :]
        verdict = box.check_reference(changed)
        assert (verdict.signature, verdict.presence) == (False, "unknown")


def test_lookup_of_invalid_tracking_code_raises_parameter_error(world: World) -> None:
    with pytest.raises(ParameterError) as caught:
        world.enter().find("0000-0000-0001")
    assert caught.value.check == "REF-5"


def test_repeated_reference_checks_read_log_only_once(world: World, monkeypatch) -> None:
    box = world.enter()
    receipts = [box.cast(voter, encrypt(box, voter, "council").to_bytes()) for voter in ("cyd", "bea")]
    read, bundles = [], LogReader.bundles

    def noted(log: LogReader, prefix: LogPrefix) -> Iterator[Bundle]:
        read.append(prefix.size)
        return bundles(log, prefix)

    monkeypatch.setattr(LogReader, "bundles", noted)
    for receipt in receipts * 2:
        assert box.check_reference(str(receipt.reference)).presence == "pending"
    assert read == [0]
    size = box._known_log._prefix.size
    box.publish(forced=True)
    box.follow_log()
    assert read == [0, size]  # before anybody asks
    for receipt in receipts * 2:
        assert box.check_reference(str(receipt.reference)).presence == "found"
        assert len(box.find(receipt.code)) == 1
    assert read == [0, size]  # only what has come since


@pytest.mark.on_disk
def test_reference_check_on_damaged_log_raises_board_inconsistency(world: World) -> None:
    box = world.enter()
    text = str(box.cast("cyd", encrypt(box, "cyd", "council").to_bytes()).reference)
    box.cast("bea", encrypt(box, "bea", "board").to_bytes())
    world.clock.now = GRACE_ENDS + 10**4
    box.publish()
    assert box.check_reference(text).presence == "found"
    (tile,) = (world.record / "tile" / "0").rglob("000.p/*")
    tile.write_bytes(tile.read_bytes()[:-64] + bytes(64))
    for known, check in ((LogCache(), "BRD-10"), (None, "BRD-10"), (box._known_log, "BRD-2")):
        with pytest.raises(BoardInconsistency) as caught:
            check_reference_in(RecordFolder(world.record), box.public, text, world.clock.now, known)
        assert caught.value.check == check


@pytest.mark.on_disk
def test_reference_is_still_found_after_ballot_bundles_are_removed(world: World) -> None:
    box = world.enter()
    text = str(box.cast("cyd", encrypt(box, "cyd", "council").to_bytes()).reference)
    box.publish(forced=True)
    shutil.rmtree(world.record / "ballots")
    verdict = box.check_reference(text)
    assert (verdict.presence, verdict.section) == ("found", "")


def test_ballot_reference_check_does_not_reread_already_cached_log(world: World, monkeypatch) -> None:
    box = world.enter()
    reference = str(box.cast("bea", encrypt(box, "bea", "board").to_bytes()).reference)
    box.publish(forced=True)
    other, read = world.enter(), []
    bundles = LogReader.bundles
    monkeypatch.setattr(
        LogReader, "bundles", lambda *given, **named: read.append(1) or bundles(*given, **named)
    )
    other.follow_log()
    followed = len(read)
    assert other.check_reference(reference).presence == "found"
    assert len(read) == followed > 0


@pytest.mark.on_disk
def test_late_publication_does_not_publish_ballots_that_are_not_yet_due(world: World) -> None:
    box = world.enter()
    box.cast("bea", encrypt(box, "bea", "board").to_bytes())
    world.clock.now = FIRST + 1
    later = encrypt(box, "cyd", "council")
    box.cast("cyd", later.to_bytes())
    assert box.publish() == 1
    assert [one.body for _, one in world.context().ballots.sealed()] == [later.to_bytes()]
    assert _publications(world) == ["1 ballots, due 2027-01-15T10:00:00Z."]


def test_missing_cosignatures_are_requested_again_once_a_minute(
    tmp_path: Path, local_web: LocalWeb, monkeypatch: pytest.MonkeyPatch
) -> None:
    key = Witness.create(tmp_path / "witness", "witness.example/1").to_text()
    plan = office.two_contests(witnesses=(Named.make(key=key, url=local_web.nobody()),), witness_quorum=1)
    with office.enter(office.open_office(tmp_path / "election", plan)) as box:
        monkeypatch.setattr(
            "evote.office.box.shared_box_resources.time", SimpleNamespace(monotonic=(clock := office.Clock()))
        )
        monkeypatch.setattr("evote.office.box.shared_box_resources.cosign_published", ask := Mock())
        for clock.now, forced, asked in ((0, False, 1), (59, False, 1), (60, False, 2), (61, True, 3)):
            box.publish(forced=forced)
            assert ask.call_count == asked
        box.close_vote()
        clock.now = 1000
        box.publish()
        assert (ask.call_count, box.cosigned) == (4, ask.return_value)
