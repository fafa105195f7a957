# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that moves a vote's note of the time. It runs apart from `advance`, so that a long step causes no gap.

Spec: GAP-1
"""

from __future__ import annotations

import math

from evote.office.remote import gaps
from evote.office.remote.snapshot import Snapshot
from evote.web._hosting.jobs.job import Job, JobRun


class NoteJob(Job):
    """Passes over every real vote once a minute, from its opening time until its closing is proposed."""

    name = "note"
    failure = None  # `advance` makes the same pass, and reports what stops it

    def run(self, run: JobRun) -> float:
        """Make a pass."""
        if not self.host.is_managed(run.vote):
            return math.inf
        gaps.note_pass(run.vote, self.host.clock)
        return gaps.next_pass(Snapshot(run.vote, self.host.clock()))
