# SPDX-License-Identifier: GPL-3.0-or-later
"""What the scheduler needs from whoever serves the votes: `Elections`, or the site."""

from __future__ import annotations

import math
from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager
from pathlib import Path
from typing import TYPE_CHECKING

from evote._internal.clock import Clock, system_clock
from evote.errors import EvoteError
from evote.languages import describe_error
from evote.office.remote.exchange import Exchange
from evote.office.remote.host_key import HostKey
from evote.phrases import Phrase
from evote.web._hosting.notifications import Message
from evote.web._hosting.served_election import ServedElection

if TYPE_CHECKING:
    from evote.web._hosting.backup.unit import BackupUnit
    from evote.web._hosting.jobs.advance import HostSteps


class Host(ABC):
    """Says where the votes are, and delivers messages. The jobs decide what is due and what is wrong.

    Args:
        clock: Returns the time in POSIX seconds.
        shared_files: What every job depends on, besides its vote's folder.
        heartbeat_file: Where the scheduler shows other processes that it runs; None if each has its own scheduler.
    """

    def __init__(
        self,
        clock: Clock = system_clock,
        shared_files: Sequence[Path] = (),
        heartbeat_file: Path | None = None,
    ) -> None:
        self.clock, self.shared_files, self.heartbeat_file = clock, shared_files, heartbeat_file

    # The votes

    key = HostKey()
    """What the host has given as `EVOTE_KEY`."""

    @abstractmethod
    def folders(self) -> list[Path]:
        """Return the folders that may hold votes. It reads none of them, so that a damaged one hides no other."""

    @abstractmethod
    def has(self, folder: Path) -> bool:
        """Tell whether a folder holds a vote that this host runs or serves. No job touches any other."""

    @abstractmethod
    def is_managed(self, folder: Path) -> bool:
        """Tell whether the scheduler takes a vote's steps. If not, commands do, and it is only served."""

    @abstractmethod
    def exchange(self, folder: Path) -> Exchange:
        """Return a vote's `Exchange`."""

    @abstractmethod
    def served(self, folder: Path) -> ServedElection | None:
        """Return a vote as it is served, or None if it is not sealed and online."""

    # Who is signed in

    @property
    @abstractmethod
    def session_seconds(self) -> int:
        """How long a voter stays signed in after their last page."""

    @abstractmethod
    def signed_in_at_closing(self, served: ServedElection) -> Mapping[str, float]:
        """Return the voters whose session lasts beyond the closing time, each with the POSIX time of its start."""

    def erase_sessions(self, folder: Path, *, ended_by: float) -> float:  # noqa: ARG002
        """Erase a vote's ended sessions, unless the host does so by itself, and return when the next may end."""
        return math.inf

    # Running jobs

    @abstractmethod
    def lock_path(self, folder: Path, job: str) -> Path:
        """Return the lock file of a vote's job. It must not change between releases, whose workers overlap."""

    @abstractmethod
    def working_on(self, folder: Path, *, in_background: bool) -> AbstractContextManager[object]:
        """Return the context of each job, such as its time zone. It must work even if the folder is unreadable."""

    @abstractmethod
    def steps(self, folder: Path) -> HostSteps:
        """Return what this host adds to the job `advance`."""

    def describe(self, error: Exception) -> Phrase:
        """Say why a job has failed."""
        return describe_failure(error)

    # Backups

    def backup_units(self) -> Sequence[Path] | None:
        """Return the folders that are backed up as a whole; None if each vote has its own backups."""
        return None

    @abstractmethod
    def backups(self, folder: Path) -> BackupUnit | None:
        """Return the backups of such a folder or vote, if it is to have any."""

    # Messages

    @abstractmethod
    def deliver(self, folder: Path, message: Message, message_id: str) -> bool:
        """Send a message, or raise. Return False if it has nobody to go to; it is then offered again later."""

    @abstractmethod
    def told_earlier(self, folder: Path, events: Sequence[Message]) -> Mapping[str, float]:
        """Return the keys of what must not be told of a vote from an earlier release, each with a POSIX time.

        `events` have happened before the scheduler first saw the vote.
        """


def describe_failure(error: Exception) -> Phrase:
    """Say why a job has failed. The text of an unforeseen error may hold a voter's data, so it is left out."""
    if isinstance(error, EvoteError | OSError):
        return describe_error(error)
    return Phrase("The server had an unexpected error ({kind}).", kind=type(error).__name__)
