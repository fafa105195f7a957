# SPDX-License-Identifier: GPL-3.0-or-later
"""Publishes ballots between two backups, and keeps the slot key of the first in the spare until the second exists.

Spec: BAK-3, BAK-32
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from threading import BoundedSemaphore, Thread
from typing import Final

from evote._internal.clock import system_clock
from evote.office.box import locks
from evote.office.box.stores.ballot_sealing_key import erase_held_key, hold_key, is_key_held
from evote.storage.files import hold_lock, try_lock
from evote.web._hosting.backup.schedule import BackupSchedule
from evote.web._hosting.host import Host
from evote.web._hosting.jobs.backup import MAX_AT_ONCE, BackupJob
from evote.web._hosting.jobs.job import JobRun

WAIT_SECONDS: Final = 120
_LOCK: Final = "private/between-backups.lock"
_PROCESSES: Final = BoundedSemaphore(MAX_AT_ONCE)
"""If more votes close at once, the others are backed up in threads: they cannot wait."""
log = logging.getLogger("evote.web")


@contextmanager
def between_backups(
    host: Host, run: JobRun, *, cast_by: float, seconds: float = WAIT_SECONDS
) -> Iterator[None]:
    """Run the block whether or not the backups succeed. The caller holds no lock but its job's.

    Args:
        cast_by: A backup that began after this time has every ballot that the block publishes, and serves as the first.
        seconds: How long the block can wait for the first.
    """
    private = run.vote / "private"

    def needs_first(schedule: BackupSchedule) -> bool:
        return bool(schedule.state.failure) or not cast_by < schedule.state.attempted <= host.clock()

    with hold_lock(run.vote / _LOCK):
        _finish(host, run)
        _back_up(host, run, needs_first, min(seconds, WAIT_SECONDS))
        with locks.exclusive_lock(private):
            hold_key(private)
        try:
            yield
        finally:
            _finish(host, run)


def finish_interrupted_publication(host: Host, run: JobRun) -> None:
    """Make the second backup and erase the key, if a process was killed before that or the spare was away."""
    if is_key_held(run.vote / "private"):
        with try_lock(run.vote / _LOCK) as is_free:
            if is_free:
                _finish(host, run)


def _finish(host: Host, run: JobRun) -> None:
    # Even if the backup fails: with the earlier backups, the key links voters to their published ballots.
    if is_key_held(run.vote / "private"):
        _back_up(host, run, lambda schedule: not schedule.due_at(), WAIT_SECONDS)
        erase_held_key(run.vote / "private")


def _back_up(host: Host, run: JobRun, is_needed: Callable[[BackupSchedule], bool], seconds: float) -> None:
    """Back up the vote or its site in a thread, which a hung disk may keep for longer than these seconds."""

    def attempt(folder: Path) -> None:
        try:
            with host.working_on(folder, in_background=True), hold_lock(BackupJob(host).lock_path(folder)):
                unit = host.backups(folder) if host.has(run.vote) else None
                if unit and is_needed(schedule := BackupSchedule(unit, host.clock)):
                    # A subprocess has only the system's clock.
                    _write(schedule, may_start_process=run.in_background and host.clock is system_clock)
        except Exception as error:  # noqa: BLE001 - the job `backup` meets it too, and tells the organiser
            log.error("The vote %s was not backed up: %s", run.vote.name, host.describe(error))  # noqa: TRY400

    units = host.backup_units()
    for folder in [run.vote] if units is None else units:
        thread = Thread(target=attempt, args=(folder,), name="backup", daemon=True)
        thread.start()
        thread.join(seconds)


def _write(schedule: BackupSchedule, *, may_start_process: bool) -> None:
    in_subprocess = may_start_process and _PROCESSES.acquire(blocking=False)
    try:
        schedule.back_up(in_subprocess=in_subprocess)
    finally:
        if in_subprocess:
            _PROCESSES.release()
