# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that passes the proofs of voting of a vote in a folder to `notify`."""

from __future__ import annotations

from pathlib import Path

from evote.storage.files import paths_in
from evote.web._hosting.jobs.job import BusyError, Job, JobRun
from evote.web._hosting.jobs.notify import NotifyJob
from evote.web._hosting.served_election import ELECTION_FAILURES
from evote.web.elections.host import EmbeddedHost
from evote.web.elections.proof_by_mail import ProofSender
from evote.web.elections.site_settings import is_name


class ProofJob(Job):
    """Runs at every look while a vote has a queue, since a request changes no file that the scheduler watches."""

    name = "proofs"
    host: EmbeddedHost
    writes = False
    retries_at_once = True  # each proof has its own delay
    failure = NotifyJob.failure

    def __init__(self, host: EmbeddedHost) -> None:
        super().__init__(host)
        self._senders: dict[Path, ProofSender] = {}

    def units(self) -> list[Path]:
        """Return the folders of the votes that have a queue."""
        settings = self.host.settings
        try:
            names = [file.name for file in paths_in(settings.proofs_folder)]
        except ELECTION_FAILURES:  # requests fail too, and the votes' other jobs must go on
            return []
        return [settings.folder_of(name) for name in names if is_name(name)]

    def forget(self, folder: Path) -> None:
        """Drop what is in memory."""
        self._senders.pop(folder, None)

    def run(self, run: JobRun) -> float:
        """Deliver the proofs, or erase a request that has overtaken `close_file` or `delete`."""
        settings = self.host.settings
        served = self.host.served(run.vote) if self.host.has(run.vote) else None
        if served is None or served.is_purged:
            settings.proof_queue(run.vote.name).erase()
            return 0
        sender = self._senders.setdefault(run.vote, ProofSender(settings))
        if not sender.run(served, in_background=run.in_background, renew=run.renew):
            raise BusyError  # so that the failure stands
        return 0
