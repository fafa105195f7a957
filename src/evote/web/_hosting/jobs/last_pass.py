# SPDX-License-Identifier: GPL-3.0-or-later
"""The time of the scheduler's last pass, in a vote's recovery folder. A restore would stop a vote that is still alive.

Spec: BAK-17, BAK-36
"""

from __future__ import annotations

import math
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Final

from evote._core.protocol.gaps import PASS_SECONDS, WAIT_SECONDS
from evote.errors import EvoteError, StateError
from evote.storage.election.spare_folder import configured_spare, writable_spare
from evote.storage.files import read_bounded, write_durably
from evote.web._hosting.backup.survivors import has_ended, is_sealed
from evote.web._hosting.jobs.job import Job, JobRun

_FILE: Final = "last-pass"


class LastPassJob(Job):
    """Writes that time and which folder it served, from the seal until the vote has ended."""

    name = "last-pass"
    failure = None  # the job `probe` reports the recovery folder

    def run(self, run: JobRun) -> float:
        """Write it, unless the recovery folder is away, or belongs to a restored copy."""
        private, now = run.vote / "private", self.host.clock()
        if not (configured_spare(private) and is_sealed(run.vote)) or has_ended(run.vote):
            return math.inf
        if spare := writable_spare(private):
            write_durably(spare / _FILE, b"%d %s" % (now, _identity(run.vote)), mode=0o600)
        return now + PASS_SECONDS


def _identity(folder: Path) -> bytes:
    """Return what a folder keeps when it is renamed, and a copy of it lacks."""
    return b"%d" % folder.stat().st_ino


def verify_not_alive(spares: Iterable[Path], now: float, *, stopped: Iterable[Path] = ()) -> None:
    """Raise `StateError` if a scheduler has passed over the vote within two minutes, unless in a `stopped` folder."""
    excused = set()
    for folder in stopped:
        with suppress(OSError):  # a dead disk shows nothing
            excused.add(_identity(folder))
    for spare in spares:
        last = -math.inf
        with suppress(EvoteError, OSError, ValueError):  # an unreadable time shows no life
            time, served = read_bounded(spare / _FILE, 64).split()
            if served not in excused:
                last = int(time)
        if abs(now - last) < WAIT_SECONDS:
            raise StateError(
                "This vote was running less than two minutes ago, and a restore would stop it and lose its newest "
                "ballots. If its machine is lost, make sure that it is off, and try again in two minutes.",
                check="BAK-36",
            )
