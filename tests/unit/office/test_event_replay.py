# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores from a backup that is older than routine events, none of which may fork the log (BAK-1, BAK-8, BAK-9)."""

from __future__ import annotations

import shutil
from pathlib import Path
from unittest.mock import patch

import pytest

from evote import BallotBox, verify_record
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Entry, Kind
from evote.errors import StateError, StorageError
from evote.office.box.channel_changes import record_channel_change
from evote.office.box.shared_box_resources import BoxContext
from evote.office.spare import attach_spare
from evote.storage import read_files
from evote.storage.election.log_writer import open_log
from evote.storage.election.operations_journal import Journal, publish_events
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.restore_marker import Restored, restriction
from support.dying import Died, SimulatedDying
from support.folders import copy_folder
from support.hosted import OPENS, HostedElection, hosted_draft
from support.hosted_crashes import _Imaging
from support.hosted_stages import hosted_at  # noqa: F401 - a fixture
from support.restores import back_up, check, restore
from support.witnesses import name_witnesses, reserved_ports, serving

# ruff: noqa: F811 - that fixture


@pytest.fixture
def spare(tmp_path: Path) -> Path:
    (folder := tmp_path / "spare").mkdir()
    return folder


@pytest.fixture
def old(hosted_at, spare: Path) -> HostedElection:
    attach_spare((hosted := hosted_at("voting")).folder, spare)
    return hosted


def log_of(hosted: HostedElection):
    return ElectionFolder(hosted.folder).record.log(hosted.office.election)


def signed(hosted: HostedElection) -> Checkpoint:
    return log_of(hosted).checkpoint


def verify_continues(new: HostedElection, last: Checkpoint) -> None:
    log_of(new).verify_log()
    log_of(new).verify_extends(last)
    assert signed(new).size > last.size


def alert(hosted: HostedElection) -> None:
    record_channel_change(hosted.folder, "mail-server-changed", actor="organiser")


def test_checks_and_alerts_are_replayed_once_and_the_old_machine_stops(old, spare, tmp_path) -> None:
    new, again = back_up(old, tmp_path / "new"), back_up(old, tmp_path / "again")
    check(old)
    alert(old)
    before = read_files(spare), read_files(new.office.record)
    assert restore(new, dry_run=True) == "halted"
    assert (read_files(spare), read_files(new.office.record)) == before
    assert restore(new) == "halted"
    verify_continues(new, signed(old))
    assert read_files(old.folder / "record/events").items() < read_files(new.folder / "record/events").items()
    with pytest.raises(StateError, match="restored elsewhere"):
        alert(old)
    alert(new)
    assert restore(again, dry_run=True) == "read-only"  # the restore's own entry is not routine


def test_check_waits_for_a_spare_that_is_away_so_that_a_restore_forks_nothing(old, spare, tmp_path) -> None:
    new = back_up(old, tmp_path / "new")
    alert(old)
    away, last = spare.rename(tmp_path / "unmounted"), signed(old)
    assert [found.kind for found in check(old).alerts] == ["spare-away"]
    assert signed(old) == last
    away.rename(spare)
    assert restore(new, dry_run=True) == "halted"
    attach_spare(old.folder, spare)
    assert signed(old).size == last.size + 2
    assert restore(new) == "halted"
    verify_continues(new, signed(old))


@pytest.mark.sample("voting")
@pytest.mark.e2e
@pytest.mark.parametrize("stage", ["scheduled", "voting", "decryption"])
def test_restore_of_a_restore_replays_too(stage, hosted_at, spare, tmp_path) -> None:
    attach_spare((current := hosted_at(stage)).folder, spare)
    for name in ("second", "third"):
        new = back_up(current, tmp_path / name)
        check(current)
        assert restore(new) == {"scheduled": "not-open", "voting": "halted", "decryption": "closed"}[stage]
        verify_continues(new, signed(current))
        current = new
    assert not check(current).alerts


@pytest.mark.e2e
@pytest.mark.parametrize("fault", ["missing", "cut", "altered", "earlier release", "no slot key"])
def test_incomplete_spare_gives_read_only_and_is_repaired_or_replaced_by_the_old_folder(
    fault, old, spare, tmp_path
) -> None:
    old.cast(["renewal"])
    new = back_up(old, tmp_path / "new")
    check(old)
    alert(old)
    last = max(spare.rglob("events/*.json"), key=lambda path: int(path.stem))
    {
        "missing": last.unlink,
        "cut": lambda: last.write_bytes(last.read_bytes()[:-9]),
        "altered": lambda: last.write_bytes(last.read_bytes().replace(b"organiser", b"operator")),
        "earlier release": lambda: shutil.rmtree(last.parent),
        "no slot key": next(spare.rglob("slot.key")).unlink,
    }[fault]()
    refused = new.copy_to(tmp_path / "refused")
    assert restore(refused) == "read-only"
    assert read_files(refused.office.record) == read_files(new.office.record)
    assert restore(new, old.folder, dry_run=True) == "halted"
    check(old)
    assert restore(new) == "halted"
    verify_continues(new, signed(old))


@pytest.mark.e2e
@pytest.mark.parametrize("entry", ["ballots", "cancellation", "reception", "proxy", "unknown"])
def test_step_with_private_data_gives_read_only_even_with_the_whole_old_journal(entry, old, tmp_path) -> None:
    new = back_up(old, tmp_path / "new")
    check(old)
    if entry == "ballots":
        old.cast()
        with BallotBox.open(old.folder, clock=old.clock) as box:
            box.publish(forced=True)
    elif entry == "cancellation":
        old.exchange.cancel_vote(reason="A list is missing.")
        old.play("alice", "bruno", "chloe")
    elif entry == "reception":
        with patch("evote.office.box.stores.encrypted_ballot_store.SealedBallots.rotate_key"):
            old.office.take_over()
    elif entry == "proxy":
        Journal(old.folder / "private").record("proxies-changed", actor="alice", now=old.clock.now)
    else:
        with open_log(old.folder) as log:
            log.append([(Entry.of(Kind.AMEND, b"no event announces it"), b"")])
    check(old)
    assert restore(new, dry_run=True) == restore(new, old.folder) == "read-only"


@pytest.mark.e2e
def test_replay_starts_with_events_that_wait_in_the_backup_and_crosses_a_tile(old, tmp_path) -> None:
    folder = ElectionFolder(old.folder)
    journal = Journal(folder.private)
    journal.record("act-withdrawn", actor="alice", now=old.clock.now)
    new = back_up(old, tmp_path / "new")
    for _ in range(256):
        journal.record("settled", actor="service", now=old.clock.now)
    with open_log(old.folder) as log:
        publish_events(folder.record, journal, log)
    assert restore(new) == "halted"
    verify_continues(new, signed(old))


@pytest.mark.e2e
def test_publication_time_without_ballots_replaces_the_slot_key_but_loses_nothing(spare, tmp_path) -> None:
    draft = hosted_draft()
    draft = draft.replace(publication=draft.publication.replace(times=[OPENS + 3600]))
    old = HostedElection.create(tmp_path / "old", draft).run_until("voting")
    attach_spare(old.folder, spare)
    new, key = back_up(old, tmp_path / "new"), old.read("private/slot.key")
    old.clock.now = new.clock.now = OPENS + 3700
    with BallotBox.open(old.folder, clock=old.clock) as box:
        assert box.publish() == 0
    assert next(spare.rglob("slot.key")).read_bytes() != key
    check(old)
    assert restore(new) == "halted"
    new.exchange.continue_vote()
    new.play("alice", "bruno", "chloe")
    verify_record(new.run_until("ended").office.record)


@pytest.mark.e2e
def test_restore_neither_lifts_the_halt_of_a_closed_vote_nor_replays_its_loss(
    hosted_at, spare, tmp_path
) -> None:
    attach_spare((old := hosted_at("decryption")).folder, spare)
    earlier = back_up(old, tmp_path / "earlier")
    with BoxContext.open(old.folder, clock=old.clock) as context:
        context.record_operation("alert", detail="ballot-lost")
    halt = Restored.make(outcome="halted", backup_time=0, ballots=3, amendments=0)
    (old.folder / "private/restored.json").write_bytes(halt.to_bytes())
    assert restore(earlier) == "read-only"
    assert restore(later := back_up(old, tmp_path / "later")) == restriction(later.folder) == "halted"


@pytest.mark.e2e
def test_nothing_is_signed_while_the_spare_cannot_be_written(old, spare, tmp_path) -> None:
    new, last = back_up(old, tmp_path / "new"), signed(old)
    (blocked := next(spare.iterdir()) / "events").touch()
    with pytest.raises(StorageError):
        alert(old)
    assert signed(old) == last
    old.cast()
    with patch("os.access", return_value=False), pytest.raises(StorageError, match="cannot be written"):
        restore(new, dry_run=True)
    blocked.unlink()
    assert restore(new) == "halted"
    verify_continues(new, last)


@pytest.mark.e2e
def test_backup_continues_whichever_step_of_a_check_was_the_last(old, spare, tmp_path) -> None:
    backup, images = back_up(old, tmp_path / "backup"), []

    def take(where: str) -> None:
        if where.startswith("after"):
            images.append((where, copy_folder(spare, tmp_path / f"spare-{len(images)}"), signed(old)))

    with pytest.MonkeyPatch.context() as patches:
        _Imaging(take).watch(patches.setattr)
        check(old)
    shutil.rmtree(spare)
    assert len({last for _, _, last in images}) == 2
    for where, image, last in images:
        new = backup.copy_to(image.with_name(f"new-{image.name}"))
        assert restore(new, image) == "halted", where
        verify_continues(new, last)
        later = back_up(new, image.with_name(f"later-{image.name}"))
        alert(new)  # beside any copy that was never signed
        assert restore(later, dry_run=True) == "halted", where


@pytest.mark.e2e
def test_backup_of_an_interrupted_append_is_replayed_from_its_state(old, tmp_path) -> None:
    with pytest.MonkeyPatch.context() as patches, pytest.raises(Died):  # noqa: PT012
        SimulatedDying(1, "after replace log.json").watch(patches.setattr)
        alert(old)
    new = back_up(old, tmp_path / "new")
    check(old)
    assert restore(new) == "halted"
    verify_continues(new, signed(old))


@pytest.mark.e2e
def test_witness_agrees_with_a_replay_but_stops_one_from_a_stale_spare(spare, tmp_path) -> None:
    (port,) = reserved_ports(1)
    named = name_witnesses(tmp_path, [f"http://127.0.0.1:{port}"])
    old = HostedElection.create(tmp_path / "old", hosted_draft(witnesses=named, witness_quorum=1))
    attach_spare(old.run_until("opening").folder, spare)
    with serving(tmp_path / "w0", old.office.record, port=port):
        backup = back_up(old.run_until("voting"), tmp_path / "backup")
        check(old)
        stale = copy_folder(spare, tmp_path / "stale")
        check(old)
        moved = spare.rename(tmp_path / "moved")
        assert restore(backup.copy_to(tmp_path / "refused"), stale) == "read-only"
        assert restore(new := backup.copy_to(tmp_path / "new"), moved) == "halted"
        assert not check(new).alerts

        # A copy of the spare, with another history that is no shorter than the witness's.
        other = backup.copy_to(tmp_path / "other")
        (old.folder / "private/spare").write_bytes(bytes(next(stale.iterdir())))
        for _ in range(3):
            alert(old)
        with pytest.raises(StateError, match="ANOTHER HISTORY"):
            restore(other, stale)
        assert signed(other) == signed(old)
        assert restore(other, stale) == "read-only"
