# SPDX-License-Identifier: GPL-3.0-or-later
"""The recovery folder and the restore table in the library (BAK-1, BAK-2, BAK-3, BAK-4, BAK-5, BAK-6, BAK-7)."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote import verify_record
from evote.errors import CouldNotCheck, NotOpen, StateError, StorageError
from evote.office.box.cast_stop import STOP_FILE
from evote.office.restore import mark_read_only
from evote.office.spare import attach_spare
from evote.office.spare_erasure import detach_spare
from evote.storage import read_files
from evote.storage.election.restore_marker import continuation, last_continuation, read_restored, restriction
from evote.web._hosting.screens.restore_notices import restore_state
from support.hosted import HostedElection
from support.hosted_stages import hosted_at  # noqa: F401 - a fixture
from support.restores import back_up, restore

# ruff: noqa: F811 - that fixture


@pytest.fixture
def spare(tmp_path: Path) -> Path:
    (folder := tmp_path / "spare").mkdir()
    return folder


@pytest.fixture
def old(hosted_at, spare: Path) -> HostedElection:
    attach_spare((hosted := hosted_at("voting")).folder, spare)
    return hosted


def test_halted_vote_continues_once_the_bureau_has_signed_and_the_old_folder_stops(
    old, spare, tmp_path
) -> None:
    old.cast(["together"], first=6)
    new = back_up(old, tmp_path / "new")
    old.cast(["renewal"], first=4)
    before = read_files(spare)
    assert (restore(new, dry_run=True), read_files(spare)) == ("halted", before)
    assert [restore(new), restore(new)] == ["halted"] * 2

    taken_over = read_files(spare)
    with pytest.raises(StateError, match="knows a later log"):
        old.cast(["renewal"], first=5)
    detach_spare(old.folder)
    assert read_files(spare) == taken_over != before

    with pytest.raises(NotOpen, match="halted"):
        new.cast(["renewal"], first=4)
    with pytest.raises(StateError, match="halted"):
        new.office.close_vote()
    assert "Ballots kept: 1;" in new.exchange.continue_vote().reason
    assert restriction(new.folder) == "halted"
    new.play("alice", "bruno", "chloe")
    assert continuation(new.folder, read_restored(new.folder)).change.cause == "lost"
    assert last_continuation(new.office.election) == new.office.election.amendments[-1]
    new.cast(["renewal"], first=4)
    verify_record(new.run_until("ended").office.record)
    assert "the vote continues from a backup" in str(new.office.verify())
    assert not [*spare.rglob("slot.key*")]


def test_outdated_backup_writes_nothing_and_leaves_the_spare_to_a_later_one(old, spare, tmp_path) -> None:
    earlier = back_up(old, tmp_path / "earlier")
    old.office.take_over()
    attach_spare(old.folder, spare)
    before = read_files(spare), read_files(earlier.office.record)
    assert restore(earlier, old.folder) == restore(earlier) == "read-only"
    attach_spare(earlier.folder, spare)
    with pytest.raises(StateError, match="read-only"):
        earlier.office.cancel_vote(reason="Lost")
    assert earlier.at(earlier.clock.now + 10**7) == []
    assert (read_files(spare), read_files(earlier.office.record)) == before


def test_unmounted_spare_is_reported_and_leaves_only_cancelling(old, spare, tmp_path) -> None:
    new = back_up(old, tmp_path / "new")
    spare.rename(tmp_path / "unmounted")
    spare.mkdir()
    with pytest.raises(StorageError, match="mount the recovery folder"):
        attach_spare(old.folder, spare)
    assert not [*spare.iterdir()]
    assert restore(new, old.folder, dry_run=True) == "halted"
    assert restore(new) == "cancel-only"
    with pytest.raises(StateError, match="only be cancelled"):
        new.office.continue_vote()
    new.exchange.cancel_vote(reason="Lost")
    new.play("alice", "bruno", "chloe")
    assert new.stage == "cancelled"


def test_closed_vote_signs_nothing_unless_its_log_is_known_to_be_whole(hosted_at, tmp_path) -> None:
    new = back_up(old := hosted_at("decryption"), tmp_path / "new")
    with pytest.raises(CouldNotCheck, match="no recovery folder"):
        restore(new)
    with pytest.raises(StateError, match="finish restoring"):
        new.office.take_over()
    assert read_files(new.office.record) == read_files(old.office.record)
    assert restore(new, old.folder, dry_run=True) == restore(new, assume_latest=True) == "closed"

    for _ in range(2):  # the assumption was wrong: the old log is as long, then longer
        old.office.take_over()
        old.office.export(stick := tmp_path / "stick")
        with pytest.raises(StateError, match="later or different log"):
            new.office.export(stick)
        assert read_files(stick / "record") == read_files(old.office.record)


def test_stop_of_the_casts_does_not_hide_that_a_vote_cannot_continue(old) -> None:
    """No check reads the stores of such a vote again, so the file stays (BAK-39, SRV-38)."""
    (old.folder / "private" / STOP_FILE).touch()
    assert restore_state(old.folder, old.office.election) == "halted"
    mark_read_only(old.folder, int(old.clock.now), 0)
    assert restore_state(old.folder, old.office.election) == "stopped"
