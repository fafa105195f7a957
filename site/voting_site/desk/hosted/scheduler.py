# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the library's scheduler, with the site's job of trustees' mail. Each worker has one; locks keep them apart."""

from __future__ import annotations

import asyncio
import logging
import math
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, suppress
from pathlib import Path
from typing import Final

from django.conf import settings

from evote.errors import EvoteError, StateError
from evote.office.remote.stored_state import retry_failed_steps
from evote.storage.election.file_closure_markers import is_destruction_requested
from evote.storage.files import hold_lock
from evote.web._hosting.host import Host
from evote.web._hosting.job_runner import POLL_SECONDS
from evote.web._hosting.jobs.job import Job, JobRun
from evote.web._hosting.jobs.publish import PublishJob
from evote.web._hosting.problems import Problems
from evote.web._hosting.vote_scheduler import VoteScheduler
from voting_site.configuration import site_folder
from voting_site.desk.election_folders import CLOSING_FILE, DeskElection
from voting_site.desk.hosted.election import ACCOUNTS_FILE, HostedElection
from voting_site.desk.hosted.host import SiteHost
from voting_site.desk.hosted.status import is_checking
from voting_site.serving_lock import marked_as_running

log = logging.getLogger("voting_site")
_STOPPING_SECONDS: Final = 120
"""How long a worker that stops waits for its publications. The next one finishes any that is cut short."""


def retry_now(desk_election: DeskElection) -> None:
    """End the delay after which an election's failed steps are tried again."""
    Problems().retry_now(desk_election.folder)
    retry_failed_steps(desk_election.folder)


@contextmanager
def jobs_paused(desk_election: DeskElection) -> Iterator[None]:
    """Wait for an election's running jobs, and keep every worker from starting another within this block."""
    scheduler, folder = Scheduler(), desk_election.folder
    # Here `notify` calls nothing that deletes, and must not queue a mailing for voters who are being erased.
    with scheduler.paused(folder), hold_lock(scheduler.host.lock_path(folder, "notify")):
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


class MailJob(Job):
    """Queues the trustees' links and notices. It runs apart, so that mail delays neither opening nor closing."""

    name = "mail"

    def __init__(self, host: Host) -> None:
        super().__init__(host)
        self._mailed: dict[Path, str] = {}
        self.is_finished: dict[Path, bool] = {}

    def run(self, run: JobRun) -> float:
        """Queue what is due, unless the file is closed."""
        self.is_finished[run.vote] = is_destruction_requested(run.vote)
        if self.is_finished[run.vote] or not self.host.is_managed(run.vote):
            return math.inf
        until = self.next_step_time(run)
        try:
            self._queue(DeskElection(run.vote))
        except StateError:  # a new seal may have replaced the record between two reads, which needs no alert
            self._queue(DeskElection(run.vote))
        progress = self.host.exchange(run.vote).status()
        self.is_finished[run.vote] = progress.stage in ("ended", "cancelled") and not progress.alerts
        return until

    def _queue(self, desk_election: DeskElection) -> None:
        change = last_change(desk_election)
        if self._mailed.get(desk_election.folder) != change:
            HostedElection(desk_election).send_mail()
            self._mailed[desk_election.folder] = change


class Scheduler(VoteScheduler):
    """The site's scheduler. It stops watching finished elections, of which a site gathers hundreds."""

    def __init__(self) -> None:
        host = SiteHost()
        self._mail, self._unwatched = MailJob(host), set[Path]()
        super().__init__(host, [self._mail])

    def _work(self) -> dict[Path, list[str]]:
        work = super()._work()
        # A later election may take a name, and another worker may have been interrupted while closing a file.
        self._unwatched = {folder for folder in self._unwatched & work.keys() if not _is_being_erased(folder)}
        for folder in work.keys() - self._unwatched:
            if self._mail.is_finished.get(folder) and self._are_idle(folder, work[folder]):
                self._unwatched.add(folder)
        return {folder: jobs for folder, jobs in work.items() if folder not in self._unwatched}

    def _are_idle(self, folder: Path, jobs: list[str]) -> bool:
        versions = self._versions(folder)
        return all(self._is_idle((folder, job), versions) for job in jobs)


def _is_being_erased(folder: Path) -> bool:
    try:
        return DeskElection(folder).is_being_erased
    except (EvoteError, OSError):  # its jobs will say why, and the other elections go on
        return True


@asynccontextmanager
async def advancing_elections() -> AsyncIterator[None]:
    """Run the scheduler in the background while this context is open."""
    scheduler = Scheduler()

    async def watch() -> None:
        while True:
            try:
                await asyncio.to_thread(scheduler.start_due)
            except (EvoteError, OSError) as error:
                log.error("The elections could not be listed: %s", type(error).__name__)  # noqa: TRY400
            await asyncio.sleep(POLL_SECONDS)
            await asyncio.to_thread(mark_again)

    with marked_as_running(None if settings.SHARED else site_folder()) as mark_again:
        task = asyncio.create_task(watch())
        try:
            yield
        finally:
            task.cancel()
        await asyncio.to_thread(scheduler.wait_for, PublishJob.name, _STOPPING_SECONDS)
