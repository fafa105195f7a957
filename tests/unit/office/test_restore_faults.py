# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores with damaged files, crashes and an old machine that still runs (BAK-2, BAK-3, BAK-4, BAK-6)."""

from __future__ import annotations

import os
import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from evote import BallotBox, Choice, KeyPolicy, encrypt_ballot
from evote.errors import CouldNotCheck, StateError
from evote.office.archive.purge import delete_due
from evote.office.box.channel_changes import record_channel_change
from evote.office.remote.file_closure import FileClosure
from evote.office.spare import attach_spare, unused_spares
from evote.storage import read_files
from evote.storage.election.restore_marker import restriction
from support.dying import Died, SimulatedDying
from support.folders import copy_folder
from support.hosted import GRACE_ENDS, HostedElection, hosted_draft
from support.hosted_crashes import _Imaging
from support.hosted_stages import hosted_at  # noqa: F401 - a fixture
from support.restores import back_up, check, restore

# ruff: noqa: F811 - that fixture


@pytest.fixture
def spare(tmp_path: Path) -> Path:
    (folder := tmp_path / "spare").mkdir()
    return folder


@pytest.fixture
def old(hosted_at, spare: Path) -> HostedElection:
    attach_spare((hosted := hosted_at("voting")).folder, spare)
    return hosted


def test_backup_of_an_interrupted_append_is_restored(old, tmp_path) -> None:
    with BallotBox.open(old.folder, clock=old.clock) as box, pytest.MonkeyPatch.context() as patch:
        SimulatedDying(1, "after replace log.json").watch(patch.setattr)
        with pytest.raises(Died):
            box.check_integrity()
    assert restore(back_up(old, tmp_path / "new")) == "halted"


@pytest.mark.parametrize(
    "damage", ["DELETE FROM sealed", "UPDATE sealed SET sealed = zeroblob(length(sealed))"]
)
def test_damaged_box_fails_the_dry_run_and_leaves_the_spare_alone(damage, old, spare, tmp_path) -> None:
    old.cast(["renewal"])
    with closing(sqlite3.connect(old.folder / "private/box.db")) as box, box:
        box.execute(damage)
    new, before = back_up(old, tmp_path / "new"), read_files(spare)
    for dry_run in (True, False):
        with pytest.raises(StateError, match="is damaged") as refusal:
            restore(new, dry_run=dry_run)
        assert refusal.value.check == "BAK-5"
    assert read_files(spare) == before


def test_old_machine_gives_no_receipt_and_cannot_take_the_spare_back(old, spare, tmp_path) -> None:
    with BallotBox.open(old.folder, clock=old.clock) as box:
        ballot = encrypt_ballot(box.public, box.slot("1", "council"), Choice.list("renewal"))
        restore(back_up(old, tmp_path / "new"))
        with pytest.raises(StateError, match="restored elsewhere"):
            box.cast("1", ballot.to_bytes())
        away = spare.rename(tmp_path / "unmounted")
        for _ in range(2):  # its log is now the longer one
            record_channel_change(old.folder, "mail-server-changed", actor="organiser")
        before = read_files(away.rename(spare))
    with pytest.raises(StateError, match="restored elsewhere"):
        attach_spare(old.folder, spare)
    assert read_files(spare) == before


@pytest.mark.parametrize("name", ["log-head.json", "slot.key"])
def test_damaged_spare_stops_neither_vote_nor_restore_and_is_repaired(name, old, spare, tmp_path) -> None:
    old.cast(["renewal"])
    new = back_up(old, tmp_path / "new")
    next(spare.rglob(name)).write_bytes(b"x" * 100)
    assert restore(new, dry_run=True) == "cancel-only"
    attach_spare(old.folder, spare)
    assert restore(new, dry_run=True) == "halted"


def test_damaged_slot_key_does_not_replace_its_spare_copy(old, spare) -> None:
    key = old.read("private/slot.key")
    (old.folder / "private/slot.key").write_bytes(key[::-1])
    attach_spare(old.folder, spare)
    assert next(spare.rglob("slot.key")).read_bytes() == key == old.read("private/slot.key")


def test_read_only_vote_has_its_keys_reported_and_its_file_closed(old, spare, tmp_path) -> None:
    new = back_up(old, tmp_path / "new")
    old.office.take_over()
    assert restore(new) == "read-only"
    assert (unused_spares(spare, [old.folder]), unused_spares(spare, [new.folder])) == (
        [],
        [*spare.iterdir()],
    )
    FileClosure.read(new.exchange).close(by="Ada")
    assert not (new.folder / "private/register.db").exists()
    assert restriction(new.folder) == "read-only"
    assert FileClosure.read(new.exchange).purged_at


def test_purge_of_an_abandoned_vote_erases_the_spare_slot_key(old, spare) -> None:
    old.clock.now = GRACE_ENDS
    old.office.abandon_vote(reason="Nobody signs")
    delete_due(old.folder, by="Ada", now=GRACE_ENDS + 10**8)
    assert not [*spare.rglob("slot.key*")]


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_subfolder_made_by_root_belongs_to_the_owner_of_the_election(hosted_at, spare) -> None:
    folder = hosted_at("voting").folder
    for path in (folder, *folder.rglob("*")):
        os.chown(path, 12345, 12345)
    attach_spare(folder, spare)
    key = next(spare.rglob("slot.key"))
    assert key.stat().st_uid == key.parent.stat().st_uid == 12345


@pytest.mark.e2e
def test_damaged_server_key_counts_as_gone_and_only_a_whole_one_is_copied(spare, tmp_path) -> None:
    old = HostedElection.create(tmp_path / "old", hosted_draft(KeyPolicy.server_held("The server")))
    attach_spare(old.run_until("voting").folder, spare)
    new = back_up(old, tmp_path / "new")
    for damaged, outcome in ((spare, "read-only"), (old.folder, "halted")):
        next(damaged.rglob("code*")).write_bytes(b"damaged")
        assert restore(new, dry_run=True) == outcome
        attach_spare(old.folder, spare)
        assert restore(new, dry_run=True) == "halted"


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("stage", "outcome"), [("seal", "draft"), ("voting", "halted"), ("closing", "closed")]
)
def test_restore_can_be_repeated_after_a_crash_at_any_step(stage, outcome, hosted_at, tmp_path) -> None:
    old, root, images = hosted_at(stage), tmp_path / "new", []
    old.cast() if stage == "voting" else old.exchange.advance()
    (root / "spare").mkdir(parents=True)
    attach_spare(old.folder, root / "spare")
    new = back_up(old, root)
    if outcome != "draft":
        check(old)  # the restore replays it

    def take(where: str) -> None:
        if where.startswith("after"):
            images.append((where, copy_folder(root, tmp_path / str(len(images)))))

    with pytest.MonkeyPatch.context() as patch:
        _Imaging(take).watch(patch.setattr)
        restore(new)
    for where, image in images:
        shutil.rmtree(root)
        again = HostedElection(image.rename(root), old.clock.now)
        assert restore(again) == outcome, where
        if outcome == "draft":
            assert again.stage == "ready", where
            assert not (again.folder / "private/frozen").exists(), where
        else:
            assert not check(again).alerts, where
            assert (
                read_files(old.folder / "record/events").items()
                < read_files(again.folder / "record/events").items()
            )
            keys = {file.read_bytes() for file in root.rglob("*slot.key*")}
            assert keys == {again.read("private/slot.key")} != {old.read("private/slot.key")}, where


def test_spare_that_was_disconnected_before_the_backup_proves_nothing(old, spare, tmp_path) -> None:
    away = spare.rename(tmp_path / "unmounted")
    check(old)
    assert restore(back_up(old, tmp_path / "new"), away) == "cancel-only"


@pytest.mark.e2e
def test_restore_does_not_make_a_lagging_spare_look_current(old, spare, tmp_path) -> None:
    away = spare.rename(tmp_path / "unmounted")
    record_channel_change(old.folder, "mail-server-changed", actor="organiser")
    before = read_files(away)
    assert restore(back_up(old, tmp_path / "new"), away) == "cancel-only"
    assert read_files(away) == before


@pytest.mark.e2e
def test_read_only_folder_does_not_vouch_for_a_closed_vote(hosted_at, spare, tmp_path) -> None:
    attach_spare((old := hosted_at("decryption")).folder, spare)
    first, second = back_up(old, tmp_path / "first"), back_up(old, tmp_path / "second")
    old.office.take_over()
    assert restore(first) == "read-only"
    shutil.rmtree(spare)
    with pytest.raises(CouldNotCheck, match="no recovery folder"):
        restore(second, first.folder)


@pytest.mark.e2e
def test_read_only_vote_is_counted_beside_its_record(hosted_at, spare, tmp_path) -> None:
    attach_spare((old := hosted_at("decryption")).folder, spare)
    new = back_up(old, tmp_path / "new")
    shutil.copytree(old.run_until("minutes").folder / "inbox", new.folder / "inbox", dirs_exist_ok=True)
    shutil.rmtree(next(spare.glob("*/appends")))  # as an earlier release left it
    before = read_files(new.office.record)
    assert restore(new) == "read-only"
    new.office.count()
    assert read_files(new.office.record) == before
    assert read_files(new.folder / "opened")


def test_spare_is_kept_by_a_take_over_in_place_and_erased_by_a_hand_over(old, spare) -> None:
    old.office.take_over()
    assert next(spare.rglob("slot.key")).read_bytes() == old.read("private/slot.key")
    old.office.hand_over()
    assert not [*spare.iterdir()]
