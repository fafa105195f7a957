# SPDX-License-Identifier: GPL-3.0-or-later
"""Advances every hosted election by the clock. Each worker runs a scheduler; file locks keep them apart."""

from __future__ import annotations

import asyncio
import logging
import math
import time
from collections.abc import AsyncIterator, Iterator
from contextlib import ExitStack, asynccontextmanager, contextmanager, suppress
from pathlib import Path
from threading import Thread
from typing import Final

from django.conf import settings
from django.db import connection
from django.utils.translation import gettext as _
from django.utils.translation import override

from evote.errors import EvoteError, StateError
from evote.frontend.files import (
    hold_lock,
    is_destruction_requested,
    is_file,
    make_folder,
    paths_in,
    remove_file,
    try_lock,
)
from evote.web._hosting.job_runner import POLL_SECONDS, RETRY_SECONDS, JobRunner
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.election_folders import CLOSING_FILE, DeskElection, read_json, write_json
from voting_site.desk.hosted import file_closing
from voting_site.desk.hosted.alert_mail import next_expiry, send_due_alerts
from voting_site.desk.hosted.election import ACCOUNTS_FILE, HostedElection
from voting_site.desk.hosted.late_roll_change import finish_interrupted
from voting_site.desk.hosted.status import is_checking
from voting_site.desk.rendering import DISPLAYED_ERRORS
from voting_site.form_validation import as_form_error
from voting_site.votes import vote_locations

_JOBS: Final = ("advance", "mail", "alerts")
"""They run apart, so that mail delays neither the opening nor the closing."""
log = logging.getLogger("voting_site")


def failures_of(desk_election: DeskElection) -> list[str]:
    """Return why the site's last attempts at an election's steps failed, in the reader's language."""
    stored = (read_json(_failure_file(desk_election, job)) for job in _JOBS)
    return list(dict.fromkeys(failure[language()] for failure in stored if failure))


def retry_now(desk_election: DeskElection) -> None:
    """End the delay after which an election's failed steps are tried again."""
    for job in _JOBS:
        if failure := read_json(_failure_file(desk_election, job)):
            write_json(_failure_file(desk_election, job), failure | {"time": 0})
    desk_election.exchange.retry()


def _failure_file(desk_election: DeskElection, job: str) -> Path:
    return desk_election.desk_path(f"{job}-failure.json")


def _lock_file(desk_election: DeskElection, job: str) -> Path:
    return desk_election.desk_path(f"{job}-job.lock")


@contextmanager
def jobs_paused(desk_election: DeskElection) -> Iterator[None]:
    """Wait for an election's running jobs, and keep every worker from starting another within this block."""
    with ExitStack() as locks:
        for job in _JOBS:
            locks.enter_context(hold_lock(_lock_file(desk_election, job)))
        yield


def last_change(desk_election: DeskElection) -> str:
    """Return a value that changes with the election's status and with what the site has done for it."""
    names = ("notes.json", "trustee-mail.json", ACCOUNTS_FILE, CLOSING_FILE)
    progress, stamps = desk_election.exchange.status(), []
    proposal = desk_election.folder / "acts" / f"{progress.act}.json"  # a new one may have the former's name
    for file in (*map(desk_election.desk_path, names), proposal):
        with suppress(FileNotFoundError):
            found = file.stat()
            stamps.append((file.name, found.st_mtime_ns, found.st_size))
    return repr((progress, is_checking(progress), stamps))


class _BusyError(Exception):
    """A request holds the election's lock, and may end without taking the steps that are due."""


def _idle_until(desk_election: DeskElection) -> float:
    try:
        return min(desk_election.exchange.idle_until(), next_expiry(desk_election))
    except Exception:  # noqa: BLE001 - the job meets it too, and reports it
        return 0


class Scheduler(JobRunner):
    """Runs the jobs of the desk's elections."""

    def __init__(self) -> None:
        super().__init__(_JOBS, (*vote_locations(), *filter(None, [settings.SITE_SETTINGS_FILE])))
        self._finished: set[Path] = set()
        self._mailed: dict[Path, str] = {}

    def tick(self) -> list[Thread]:
        """Start the jobs that are due, and return their threads."""
        is_one = DeskElection(settings.DESK).exists
        folders = [settings.DESK] if is_one else list(paths_in(settings.DESK, "[!.]*"))
        self._finished &= set(folders)  # a later election may take the name of one that was removed
        # A closing of the file may have been interrupted in another worker.
        return self.start_due(
            folder
            for folder in folders
            if folder not in self._finished or DeskElection(folder).is_being_erased
        )

    def _run_job(self, folder: Path, job: str, *, is_unchanged: bool) -> float:
        try:
            return self._run_if_managed(DeskElection(folder), job, is_unchanged=is_unchanged)
        finally:
            connection.close()

    def _log_failure(self, folder: Path, job: str, error: Exception) -> None:  # noqa: ARG002
        log.error("A step of %s failed: %s", folder.name, type(error).__name__)

    def _run_if_managed(self, desk_election: DeskElection, job: str, *, is_unchanged: bool) -> float:
        """Run a job unless another worker does, and return the time before which it need not run again."""
        if not (desk_election.folder.is_dir() and desk_election.exists):
            return math.inf
        if not HostedElection(desk_election).is_managed:
            return 0 if desk_election.is_duplicate else math.inf  # that depends on another folder
        make_folder(desk_election.desk_path(""), mode=0o700)  # an election made by commands has none
        with try_lock(_lock_file(desk_election, job)) as free:
            # Before the job, or a time that passes during it would be missed.
            until = _idle_until(desk_election) if free and is_unchanged else 0
            return until if free and self._run_locked(desk_election, job) else 0

    def _run_locked(self, desk_election: DeskElection, job: str) -> bool:
        """Run a job, store or clear its failure, and tell whether it is done.

        All workers wait out the same delay after a failure.
        """
        run = {"advance": self._advance, "mail": self._mail, "alerts": self._alert}[job]
        if is_destruction_requested(desk_election.folder):  # no account is loaded again, and nobody reminded
            if not (job == "advance" and desk_election.is_being_erased):
                return True
            run = self._resume_closing
        file = _failure_file(desk_election, job)
        failure = read_json(file)
        if failure and abs(time.time() - failure["time"]) < RETRY_SECONDS:
            return False
        try:
            run(HostedElection(desk_election))
        except _BusyError:
            return False
        except Exception as error:  # noqa: BLE001 - whatever it is, the organiser is told
            write_json(file, {"time": time.time(), **_in_both_languages(error)})
            self._log_failure(desk_election.folder, job, error)
            return False
        if failure:
            remove_file(file)
        return True

    def _advance(self, hosted: HostedElection) -> None:
        if is_finished := hosted.advance():
            self._finished.add(hosted.desk_election.folder)
            for job in ("mail", "alerts"):  # they will not run again
                remove_file(_failure_file(hosted.desk_election, job))
        finish_interrupted(hosted.desk_election)
        if is_finished is None:
            raise _BusyError

    def _resume_closing(self, hosted: HostedElection) -> None:
        file_closing.resume(hosted.desk_election)

    def _alert(self, hosted: HostedElection) -> None:
        failed = [job for job in ("advance", "mail") if is_file(_failure_file(hosted.desk_election, job))]
        send_due_alerts(hosted.desk_election, failed)

    def _mail(self, hosted: HostedElection) -> None:
        try:
            self._queue_mail(hosted)
        except StateError:  # a new seal may have replaced the record between two reads, which needs no alert
            self._queue_mail(HostedElection(DeskElection(hosted.desk_election.folder)))

    def _queue_mail(self, hosted: HostedElection) -> None:
        """Queue what is due, unless nothing has changed since the last time."""
        desk_election = hosted.desk_election
        change = last_change(desk_election)
        if self._mailed.get(desk_election.folder) != change:
            hosted.send_mail()
            self._mailed[desk_election.folder] = change


def _in_both_languages(error: Exception) -> dict[str, str]:
    """Describe a failure for the organiser. The text of an unknown exception may hold a voter's data."""
    found = {}
    for code, _name in settings.LANGUAGES:
        with override(code):
            unknown = _("The site could not take the next step (%(error)s).") % {
                "error": type(error).__name__
            }
            found[code] = str(as_form_error(error)) if isinstance(error, DISPLAYED_ERRORS) else unknown
    return found


@asynccontextmanager
async def advancing_elections() -> AsyncIterator[None]:
    """Advance the desk's elections in the background while this context is open."""
    scheduler = Scheduler()

    async def watch() -> None:
        while settings.DESK:
            try:
                await asyncio.to_thread(scheduler.tick)
            except (EvoteError, OSError) as error:
                log.error("The elections could not be listed: %s", type(error).__name__)  # noqa: TRY400
            await asyncio.sleep(POLL_SECONDS)

    task = asyncio.create_task(watch())
    try:
        yield
    finally:
        task.cancel()
