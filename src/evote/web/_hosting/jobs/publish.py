# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that publishes ballots."""

from __future__ import annotations

import math

from evote.record import paths
from evote.web._hosting.jobs.job import Job, JobRun


class PublishJob(Job):
    """Publishes the ballots of an open vote."""

    name = "publish"

    def run(self, run: JobRun) -> float:
        """Publish what is due."""
        served = self.host.served(run.folder)
        if (
            not (served and served.record.has(paths.OPEN))
            or served.record.has(paths.CLOSE)
            or served.is_finished
        ):
            return math.inf  # the opening changes a file
        served.box.publish()
        return self.host.clock() + 10
