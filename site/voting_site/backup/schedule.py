# SPDX-License-Identifier: GPL-3.0-or-later
"""Backs the site up into BACKUP_TO. The worker that holds a lock does it for all; if it dies, another takes over."""

from __future__ import annotations

import secrets
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from threading import Event, Thread
from typing import Final

from django.conf import settings
from django.utils.translation import gettext as _

from evote.box import log_for_operator
from evote.errors import EvoteError
from evote.frontend.files import remove_file, try_lock
from evote.web._hosting.backup.file import SUFFIX
from voting_site.backup.changes import SiteChanges, read_changes
from voting_site.backup.scheduled_process import back_up_in_subprocess
from voting_site.backup_state import LOCK_FILE, KeptFile, ScheduleState, outdate_backups
from voting_site.configuration import site_folder
from voting_site.health.staff_mail import email_staff

POLL_SECONDS: Final = 2
"""Short, because a vote cannot be restored between a log entry and its backup."""
VOTING_SECONDS: Final = 600
IDLE_SECONDS: Final = 86_400
RETRY_SECONDS: Final = 30
"""It doubles with each failure, up to `VOTING_SECONDS`."""
MAIL_SECONDS: Final = 6 * 3600


class BackupSchedule:
    """Decides when to back up and which files to keep. It goes on from memory if the site's disk is full."""

    def __init__(self, site: Path) -> None:
        self._site, self._state = site, ScheduleState.read(site)
        self._told: set[str] = set()

    def tick(self) -> None:
        """Back up if that is due, and report a failure."""
        state, now = self._state, int(time.time())
        changes = read_changes(self._site)  # first, so that a change during the backup brings another
        if changes.digest == state.digest and 0 <= now - state.attempted < self._interval(changes):
            return
        state.failure = " ".join(self._back_up(changes, now))
        state.attempted, state.digest, state.voter_digest = now, changes.digest, changes.voter_digest
        state.failures = state.failures + 1 if state.failure else 0
        if state.failure:
            self._report(now)
        self._save()

    def _interval(self, changes: SiteChanges) -> int:
        if failures := self._state.failures:
            return min(RETRY_SECONDS << (failures - 1), VOTING_SECONDS)
        if changes.is_voting or changes.voter_digest != self._state.voter_digest:
            return VOTING_SECONDS
        return IDLE_SECONDS

    def _back_up(self, changes: SiteChanges, now: int) -> list[str]:
        """Write a backup, delete those that it replaces, and return what went wrong."""
        state, moment = self._state, time.strftime("%Y-%m-%dT%H%M%SZ", time.gmtime(now))
        new = KeptFile(path=settings.BACKUP_TO / f"{moment}-{secrets.token_hex(3)}{SUFFIX}")
        earlier = [file for file in state.files if file.is_complete]
        state.files.append(new)
        self._save()  # the subprocess may outlive this worker, and its file must not stay for ever
        outcome = back_up_in_subprocess(new.path)
        if not outcome.is_written:
            state.files.remove(new)
            return outcome.problems
        untold: list[str] = []
        if outcome.is_complete:
            new.is_complete, state.completed = True, now
            if changes.erasures - state.erasures:
                earlier, untold = [], list(self._tell_standby(now))
            if not untold:
                state.erasures = set(changes.erasures)
        return [*outcome.problems, *untold, *self._keep_only([*earlier[-1:], new])]

    def _tell_standby(self, now: int) -> Iterator[str]:
        if settings.SHARED:
            self._save()  # first, or after a crash this server would take the new file for an outdated one
            try:
                outdate_backups(self._site, now)
            except (EvoteError, OSError) as error:
                yield f"The standby cannot be told to delete its old backups: {error}"

    def _keep_only(self, kept: list[KeptFile]) -> Iterator[str]:
        for file in [file for file in self._state.files if file not in kept]:
            try:
                remove_file(file.path)
                self._state.files.remove(file)
            except (EvoteError, OSError):
                yield f"The old backup {file.path} cannot be deleted."

    def _report(self, now: int) -> None:
        state = self._state
        log_for_operator(f"Scheduled backup: {state.failure}")

        def write() -> tuple[str, str]:
            text = _(
                "If the server were lost now, a vote might not be restored. The site keeps trying. "
                "Please pass this message to whoever runs the server:"
            )
            return _("The voting site’s backups need attention"), f"{text}\n{state.failure}"

        # A success does not reset the delay, or an unreliable disk would cause an email every few minutes.
        if abs(now - state.mailed) >= MAIL_SECONDS:
            state.mailed, self._told, state.is_mail_due = now, set(), True
        if state.is_mail_due:
            state.is_mail_due = not email_staff(write, told=self._told)

    def _save(self) -> None:
        try:
            self._state.save(self._site)
        except (EvoteError, OSError) as error:
            log_for_operator(f"The list of backups cannot be saved: {error}")


def _run(site: Path, stop: Event) -> None:
    while not stop.is_set():
        try:
            with try_lock(site / LOCK_FILE) as is_ours:
                schedule = BackupSchedule(site) if is_ours else None
                while schedule and not stop.is_set():
                    schedule.tick()
                    stop.wait(POLL_SECONDS)
        except Exception as error:  # noqa: BLE001 - backups must go on; the text may hold anything
            log_for_operator(f"Backups cannot be scheduled: {type(error).__name__}")
            stop.wait(RETRY_SECONDS)
        stop.wait(POLL_SECONDS)


@contextmanager
def scheduled_backups() -> Iterator[None]:
    """Back the site up in the background while this context is open, if BACKUP_TO is set."""
    stop = Event()
    if settings.BACKUP_TO and (site := site_folder()):
        Thread(target=_run, args=(site, stop), name="backups", daemon=True).start()
    try:
        yield
    finally:
        stop.set()
