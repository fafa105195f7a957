# SPDX-License-Identifier: GPL-3.0-or-later
"""A restored or outdated copy of an election may not write its log (BAK-2, BAK-6)."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote.errors import StateError
from evote.storage.election.handed_over_marker import verify_not_handed_over
from evote.storage.election.log_writer_state import LOG_KEY, STATE_FILE, LogState
from evote.storage.election.restore_marker import (
    RESTORE_PENDING_FILE,
    RESTORED_FILE,
    Restored,
    verify_may_record,
)
from evote.storage.election.spare_folder import (
    SPARE_FILE,
    SPARE_MARK,
    claim_spares,
    copy_log_head,
    read_log_head,
    verify_not_restored_elsewhere,
)
from support.forgery import refused


@pytest.fixture
def private(tmp_path: Path) -> Path:
    (folder := tmp_path / "private").mkdir()
    return folder


@pytest.fixture
def spare(tmp_path: Path, private: Path) -> Path:
    (folder := tmp_path / "spare").mkdir()
    (folder / SPARE_MARK).touch()
    (private / SPARE_FILE).write_bytes(bytes(folder))
    return folder


def write_log_state(private: Path, key: bytes, size: int) -> None:
    state = LogState.make(origin="vote.example/2024", size=size, root=bytes(32), phase="sealed")
    (private / STATE_FILE).write_bytes(state.to_bytes())
    (private / LOG_KEY).write_bytes(key)


def test_snapshot_writes_no_log_until_its_restore_is_finished(private) -> None:
    (private / RESTORE_PENDING_FILE).touch()
    with refused(StateError, "BAK-6"):
        verify_not_handed_over(private)


def test_election_restored_without_its_spare_logs_an_amendment_but_no_routine_event(private) -> None:
    restored = Restored.make(outcome="cancel-only", backup_time=1_700_000_000, ballots=0, amendments=0)
    (private / RESTORED_FILE).write_bytes(restored.to_bytes())
    verify_not_handed_over(private)
    verify_may_record(private.parent, "amended")
    with refused(StateError, "BAK-6"):
        verify_may_record(private.parent, "integrity-checked")


def test_shorter_log_replaces_the_head_in_the_spare_only_under_a_new_key(private, spare) -> None:
    write_log_state(private, b"first", 2)
    copy_log_head(private)
    write_log_state(private, b"first", 1)
    with refused(StateError, "BAK-2"):
        copy_log_head(private)
    assert read_log_head(spare).size == 2
    write_log_state(private, b"resealed", 1)
    copy_log_head(private)
    assert read_log_head(spare).size == 1


def test_election_is_refused_once_a_restored_copy_claims_its_spare(private, spare, tmp_path) -> None:
    verify_not_restored_elsewhere(private)
    (restored := tmp_path / "restored").mkdir()
    claim_spares(restored, spare)
    with refused(StateError, "BAK-2"):
        verify_not_restored_elsewhere(private)
