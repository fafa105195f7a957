# SPDX-License-Identifier: GPL-3.0-or-later
"""The backups that the scheduler makes can be restored, and trying one harms nothing."""

from __future__ import annotations

import errno
import shutil
import threading
from collections.abc import Callable
from threading import Event
from unittest.mock import Mock, patch

import pytest

from evote import BallotBox
from evote.office.box.stores.ballot_sealing_key import hold_key
from evote.web._hosting.backup import publication
from evote.web._hosting.backup.local_buffer import LocalBuffer
from evote.web._hosting.jobs.backup import BackupJob
from hosting import faults
from hosting.drivers.host import CLEO, DAN, GIVER, HOLDER, MINUTE, PUBLISHES, Host, Refused
from hosting.ending import continue_halted_votes, finish
from hosting.matrix import ALL, folder_setups
from support.hosted_desk import CLOSES, DAY, HOUR
from support.postgres import files_under
from support.waiting import DEADLINE


def lose_and_restore_after(host: Host, change: Callable[[], object]) -> None:
    """Cleo votes just before the change, too soon for a periodic backup. Dan votes after it, and loses his ballot."""
    host.vote(CLEO)
    change()
    host.settle()
    host.vote(DAN)
    with host.stopped():
        faults.lose_machine(host)
        host.restore()
    with pytest.raises(Refused):
        host.vote(DAN)
    continue_halted_votes(host)
    with pytest.raises(Refused):
        host.vote(CLEO)


@folder_setups("embedded-postgresql-trustees", only=ALL)
def test_restore_after_an_extension(host: Host) -> None:
    lose_and_restore_after(
        host, lambda: host.exchange().office.extend_vote(CLOSES + DAY, reason="A power cut.")
    )
    host.wait_until(PUBLISHES)
    host.wait_until(CLOSES + HOUR)
    host.vote(DAN)
    finish(host, lost=[DAN])


@folder_setups("embedded-sqlite-server")
def test_restore_after_a_revoked_proxy(host: Host) -> None:
    lose_and_restore_after(host, lambda: host.exchange().office.revoke_proxy(GIVER))
    with pytest.raises(Refused):
        host.cast(host.visit(HOLDER), giver=GIVER)
    host.vote(GIVER)
    assert any("revoked" in text for text in host.messages(HOLDER))
    finish(host, lost=[DAN])


@folder_setups("site-sqlite-server")
def test_restore_after_a_publication(host: Host) -> None:
    host.wait_until(PUBLISHES - MINUTE)
    lose_and_restore_after(host, lambda: host.wait_until(PUBLISHES))
    finish(host, lost=[DAN])


@folder_setups("embedded-sqlite-server")
def test_good_backup_outlasts_an_hour_of_damaged_ones(host: Host) -> None:
    host.wait(HOUR + MINUTE)
    faults.alter_ballots(host)
    host.vote(CLEO)
    host.wait(77 * MINUTE, ticks=7)
    (told,) = host.messages()
    assert "restore" in told.lower()
    assert "halted" in host.rehearse()
    with host.stopped():
        host.restore(accept_loss=True)
    continue_halted_votes(host)
    finish(host, lost=[CLEO])


@folder_setups("embedded-postgresql-trustees", "site-sqlite-server")
def test_rehearsal_and_restore_beside_the_live_folder_leave_the_vote_alone(host: Host) -> None:
    host.vote(CLEO)
    before = files_under(host.spare), files_under(host.backups)
    assert "halted" in host.rehearse()
    with pytest.raises(Refused, match="running"):
        host.restore_beside()
    assert (files_under(host.spare), files_under(host.backups)) == before
    host.vote(DAN)
    finish(host)
    assert host.messages() == []


def extend_and_count_without_backups(host: Host) -> None:
    host.exchange().office.extend_vote(CLOSES + HOUR, reason="A power cut.")
    host.settle()
    finish(host)
    assert host.exchange().office.election.timetable.closes == CLOSES + HOUR
    assert "might not be restored" in host.messages()[0]
    assert not list(host.spare.rglob("slot.key*"))


@folder_setups("embedded-sqlite-server")
@pytest.mark.parametrize("fault", ["full", pytest.param("missing", marks=pytest.mark.exhaustive)])
def test_vote_is_extended_closed_and_counted_while_backups_fail(host: Host, fault: str, monkeypatch) -> None:
    if fault == "missing":
        shutil.rmtree(host.backups)
    else:
        monkeypatch.setattr(LocalBuffer, "drain", Mock(side_effect=OSError(errno.ENOSPC, "No space left")))
    extend_and_count_without_backups(host)


@folder_setups("embedded-sqlite-server")
def test_vote_is_extended_closed_and_counted_while_a_backup_hangs(host: Host, monkeypatch) -> None:
    hanging, released, real_open = Event(), Event(), open

    def open_on_hung_disk(*arguments, **options):
        def write(data: bytes) -> int:
            if file.tell() + len(data) > 20_000:  # within the snapshot
                hanging.set()
                released.wait()
            return real_write(data)

        file = real_open(*arguments, **options)
        real_write, file.write = file.write, write
        return file

    monkeypatch.setattr("evote.web._hosting.backup.file.open", open_on_hung_disk, raising=False)
    monkeypatch.setattr(publication, "WAIT_SECONDS", 0)
    monkeypatch.setattr("evote.web._hosting.backup.schedule.can_start_python", lambda: False)
    monkeypatch.setattr(BackupJob, "deadline", 0)
    others, worker = set(threading.enumerate()), host.new_scheduler()
    worker.jobs = {"backup": worker.jobs["backup"]}
    host.set_time(host.now + 11 * MINUTE)
    worker.start_due()
    try:
        assert hanging.wait(DEADLINE)
        extend_and_count_without_backups(host)
    finally:
        released.set()
        for thread in set(threading.enumerate()) - others:
            if thread.name == "backup" or thread in worker._threads.values():
                thread.join(DEADLINE)


@folder_setups("embedded-sqlite-server")
def test_failing_closing_does_not_repeat_its_backups(host: Host) -> None:
    host.wait_until(PUBLISHES)
    with patch.object(BallotBox, "propose_closing", side_effect=OSError) as proposing:
        host.wait_until(CLOSES + 15 * MINUTE)
        files = host.backup_files()
        host.wait(2 * MINUTE, ticks=2)
    assert (proposing.call_count, host.backup_files()) == (3, files)
    finish(host)


@folder_setups("embedded-sqlite-server")
def test_key_that_a_killed_worker_has_kept_is_erased(host: Host) -> None:
    hold_key(host.folder() / "private")
    assert list(host.spare.rglob("slot.key.held"))
    host.wait(MINUTE)
    assert not list(host.spare.rglob("slot.key.held"))
