# SPDX-License-Identifier: GPL-3.0-or-later
"""When the site backs itself up, which files it keeps, and what it says when that fails."""

from __future__ import annotations

import json
import shutil
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest
import time_machine
from django.core import mail
from django.test import override_settings

from evote._core.manifest.templates import small_list_election
from evote.frontend.files import write_durably
from evote.storage.election.spare_folder import RESTORE_ID_FILE, SPARE_FILE, SPARE_MARK
from evote.storage.files import try_lock
from evote.web._hosting.backup.attempt import Outcome
from evote.web._hosting.backup.state import ScheduleState
from support.backed_up_site import backup_scheduler, make_site
from support.django_in_process import configured
from voting_site.backup.key import backup_key, record_dry_run
from voting_site.backup_state import last_backup_time, record_erasure, request_backup
from voting_site.configuration import SettingError

START, DAY = 1_800_000_000, 86_400
COMPLETE = Outcome(is_written=True, is_complete=True)
INCOMPLETE = Outcome(is_written=True, problems=["club is not in the backup."])
FAILED = Outcome(problems=["The disk is full."])


class Running:
    """A schedule whose backups are empty files."""

    def __init__(self, root: Path, clock: time_machine.Traveller) -> None:
        self.root, self.site, self.clock = root, root / "site", clock
        self.outcome, self.attempts = COMPLETE, []
        self.restart()

    def restart(self) -> None:
        self.schedule = backup_scheduler()

    def write(self, target: Path) -> Outcome:
        self.attempts.append(target)
        if self.outcome.is_written:
            target.touch()
        return self.outcome

    def backs_up(self, after: int = 0) -> bool:
        before = len(self.attempts)
        self.clock.shift(after)
        self.schedule.tick()
        return len(self.attempts) > before

    def log(self, phase: str) -> None:
        (private := self.site / "elections/club/private").mkdir(parents=True, exist_ok=True)
        write_durably(private / "log.json", json.dumps({"phase": phase}).encode())

    @property
    def kept(self) -> set[Path]:
        return set((self.root / "backups").iterdir())


@pytest.fixture
def running(tmp_path: Path) -> Iterator[Running]:
    with configured(make_site(tmp_path)), time_machine.travel(START, tick=False) as clock:
        found = Running(tmp_path, clock)
        with patch("voting_site.backup.unit.attempt_backup", found.write):
            assert found.backs_up()
            yield found


@pytest.mark.parametrize("spare", ["spare", ".", "..", "../backups", "../backups/keys", "../link/keys"])
def test_spare_must_be_apart_from_site_and_backups(tmp_path: Path, spare: str) -> None:
    (tmp_path / "link").symlink_to(tmp_path / "site")
    with pytest.raises(SettingError, match="SPARE"), configured(make_site(tmp_path, SPARE=spare)):
        pass


def test_backups_are_daily_follow_the_log_and_come_every_ten_minutes_in_a_vote(running: Running) -> None:
    running.restart()
    assert [running.backs_up(DAY - 1), running.backs_up(1)] == [False, True]
    assert last_backup_time(running.site) == START + DAY
    running.log("voting")
    assert [running.backs_up(), running.backs_up(599), running.backs_up(1)] == [True, False, True]
    running.log("closed")
    assert [running.backs_up(), running.backs_up(600), running.backs_up(-DAY)] == [True, False, True]


def test_revocation_is_backed_up_once_committed_and_a_voters_within_ten_minutes(running: Running) -> None:
    from django.db import transaction

    with transaction.atomic():
        request_backup()
        assert not running.backs_up()
    assert [running.backs_up(), running.backs_up()] == [True, False]
    write_durably(running.site / "site.json", b"{}")
    assert running.backs_up()
    request_backup(by_voter=True)
    assert [running.backs_up(599), running.backs_up(1), running.backs_up(600)] == [False, True, False]
    (private := running.site / "elections/club/private").mkdir(parents=True)
    write_durably(private / "proxies.json", b"{}")
    assert running.backs_up()


def test_last_two_files_are_kept_and_no_other_is_deleted(running: Running) -> None:
    (running.site / "backups.json").write_text("damaged")
    for _ in range(4):
        running.restart()
        assert running.backs_up(DAY)
    assert running.kept == {running.attempts[0], *running.attempts[-2:]}


def test_erased_data_leaves_the_kept_files_but_the_last_complete_one_is_never_lost(running: Running) -> None:
    record_erasure()
    for running.outcome in (FAILED, INCOMPLETE, INCOMPLETE):
        assert running.backs_up(60)
    assert running.kept == {running.attempts[0], running.attempts[-1]}
    assert last_backup_time(running.site) == START
    running.outcome = COMPLETE
    assert running.backs_up(600)
    assert running.kept == {running.attempts[-1]}
    assert running.backs_up(DAY)
    assert running.kept == set(running.attempts[-2:])


def test_failures_are_retried_and_emailed_every_six_hours(running: Running) -> None:
    running.outcome = FAILED
    with patch.object(mail.EmailMessage, "send", side_effect=ConnectionRefusedError):
        assert running.backs_up(DAY)
    assert [running.backs_up(29), running.backs_up(1)] == [False, True]
    for running.outcome in (FAILED, COMPLETE, FAILED):
        running.restart()
        running.log("voting")
        assert running.backs_up(600)
    assert [(sent.to, "The disk is full." in sent.body) for sent in mail.outbox] == [
        (["it@example.org"], True)
    ]
    assert running.backs_up(6 * 3600)
    assert len(mail.outbox) == 2


def test_schedule_goes_on_when_its_state_cannot_be_saved(running: Running) -> None:
    with patch.object(ScheduleState, "save", side_effect=OSError):
        assert [running.backs_up(DAY), running.backs_up(2), running.backs_up(DAY)] == [True, False, True]
    assert running.kept == set(running.attempts[-2:])


def test_only_the_worker_with_the_lock_backs_up(running: Running) -> None:
    running.log("sealed")
    with try_lock(running.site / "backups.lock"):
        assert not running.backs_up()
    backup_scheduler().tick()
    assert (len(running.attempts), running.backs_up()) == (2, False)


def test_check_names_what_would_prevent_a_restore(running: Running) -> None:
    from voting_site.command.backup_readiness_check import backup_advice, backup_problems

    def said(**changed: object) -> str:
        with override_settings(**changed):
            return " ".join(backup_problems())

    with override_settings(SPARE=None, BACKUP_TO=None):
        assert not said()
        assert "If this machine is lost" in next(backup_advice())
    assert "--dry-run" in said()
    record_dry_run(running.site, backup_key(running.site))
    assert not said()
    assert "same disk" in next(backup_advice())
    for name in ("SPARE", "BACKUP_TO"):
        assert f"{name} is empty" in said(**{name: None})
        assert "unmounted is not a folder" in said(**{name: running.root / "unmounted"})
    running.clock.shift(2 * DAY)
    assert "no recent" in said()
    running.outcome = FAILED
    assert running.backs_up()
    assert "The disk is full." in said()


def add_election(running: Running, name: str) -> Path:
    from evote import Office

    folder = running.site / "elections" / name
    Office.create(folder, small_list_election(START + 30 * DAY))
    return folder


def restore_elsewhere(running: Running, folder: Path) -> None:
    """Leave the claim that a restore leaves in the recovery folder."""
    spare = running.root / "spare" / folder.name
    write_durably(spare / SPARE_MARK, b"")
    write_durably(folder / "private" / SPARE_FILE, bytes(spare))
    write_durably(spare / RESTORE_ID_FILE, b"5" * 32)


def test_other_elections_are_backed_up_apart_from_the_successor_of_a_restored_one(running: Running) -> None:
    first, second, third = (add_election(running, name) for name in ("a", "b", "c"))
    assert running.backs_up(DAY)
    folders = {running.root / "backups"}
    for restored in (first, second):
        theirs = set(running.root.rglob("*.evote-backup"))
        restore_elsewhere(running, restored)
        for _ in range(4):
            record_erasure()
            assert running.backs_up(DAY)
        own = set(running.root.rglob("*.evote-backup")) ^ theirs
        assert own == {running.attempts[-1]}
        assert running.attempts[-1].parent not in folders
        folders.add(running.attempts[-1].parent)
        running.restart()
    assert not mail.outbox
    running.outcome = FAILED
    assert running.backs_up(DAY)
    assert len(mail.outbox) == 1
    running.outcome = COMPLETE
    for restored in (first, second):  # the successors still use their folders
        shutil.rmtree(restored)
    assert running.backs_up(DAY)
    assert running.attempts[-1].parent == own.pop().parent
    restore_elsewhere(running, third)
    assert not running.backs_up(DAY)
