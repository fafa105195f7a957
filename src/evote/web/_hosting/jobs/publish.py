# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that publishes ballots. It also logs a hung box and a clock that jumps.

Spec: BOX-9, BOX-20
"""

from __future__ import annotations

import math
from contextlib import ExitStack
from typing import Final

from evote._core.record import paths
from evote.office.box.store_probe import due_publication
from evote.office.box.stores.throttled_problem_logging import ClockJumpDetector, log_if_slow
from evote.storage.election.spare_folder import configured_spare
from evote.web._hosting.backup.publication import between_backups, finish_interrupted_publication
from evote.web._hosting.host import Host
from evote.web._hosting.jobs.job import Job, JobRun

_EVERY_SECONDS: Final = 60
_SLOW_SECONDS: Final = 120
_MARGIN_SECONDS: Final = 30


class PublishJob(Job):
    """Publishes the ballots of an open vote, settles interrupted casts, and asks silent witnesses again."""

    name = "publish"
    deadline = 6 * 3600  # a large publication is slow; `probe` finds a late one, and a hung database

    def __init__(self, host: Host) -> None:
        super().__init__(host)
        self._jumps = ClockJumpDetector()

    def run(self, run: JobRun) -> float:
        """Publish what is due."""
        self._jumps.check()
        served = self.host.served(run.vote)
        if not served or served.is_finished or served.is_purged:
            return math.inf
        if not served.record.has(paths.OPEN) or served.record.has(paths.CLOSE):
            return math.inf  # the opening changes a file
        now = self.host.clock()  # before publishing, or a time that passes meanwhile would be missed
        coming = min((time for time in served.public.publication_times if time > now), default=math.inf)
        hung = f"The box of {run.vote.name} does not answer. Does a database hang, or a disk?"
        with ExitStack() as backups:
            if configured_spare(run.vote / "private"):
                finish_interrupted_publication(self.host, run)
                if (due := due_publication(served.box)) is not None:
                    seconds = served.public.manifest.publication.delay / 2
                    backups.enter_context(between_backups(self.host, run, cast_by=due, seconds=seconds))
                elif coming - self.host.clock() < _MARGIN_SECONDS:
                    return coming  # or that time might pass just now, and its ballots go out without a backup
            with log_if_slow(_SLOW_SECONDS, hung):
                served.box.publish()
        return min(self.host.clock() + _EVERY_SECONDS, coming)
