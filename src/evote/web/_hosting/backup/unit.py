# SPDX-License-Identifier: GPL-3.0-or-later
"""What one backup file holds: the whole site, or one vote of `Elections`."""

from __future__ import annotations

from abc import ABC, abstractmethod
from pathlib import Path

from evote.web._hosting.backup.attempt import Outcome
from evote.web._hosting.backup.changes import Changes
from evote.web._hosting.backup.state import ScheduleState


class BackupUnit(ABC):
    """What the schedule needs to know of the site or vote in `folder`."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def read_state(self) -> ScheduleState:
        """Return what the schedule has saved."""
        return ScheduleState.read(self.folder)

    @abstractmethod
    def changes(self) -> Changes:
        """Look for what calls for a backup."""

    @abstractmethod
    def next_file(self, now: int) -> Path:
        """Return the path of a new backup."""

    @abstractmethod
    def write(self, target: Path, *, in_subprocess: bool) -> Outcome:
        """Bring the spare up to date, and write a backup."""

    @abstractmethod
    def erase_unlisted(self, replacement: Path, now: int, /) -> None:
        """After an erasure, see to the earlier backups that the schedule does not list; raise if that fails."""

    def report_failure(self, state: ScheduleState, outcome: Outcome) -> None:  # noqa: B027 - optional
        """Tell of a failed attempt, if the unit is no vote and so has no alerts. `state` is saved afterwards."""
