# SPDX-License-Identifier: GPL-3.0-or-later
"""Backs one vote up. As a program it reads its request from its input, since that holds the key."""

from __future__ import annotations

import sys
from pathlib import Path

from pydantic import BaseModel, Field

from evote._internal.clock import Clock, system_clock
from evote.errors import EvoteError
from evote.office.remote.host_key import HostKey
from evote.storage.election.private_folder import private_folder
from evote.storage.election.spare_folder import verify_spare_not_ahead
from evote.storage.files import hold_lock
from evote.web._hosting.backup.attempt import (
    Outcome,
    attempt_in_subprocess,
    is_plainly_damaged,
)
from evote.web._hosting.backup.spare import update_spares
from evote.web._hosting.backup.vote_file import write_vote_backup


class BackupRequest(BaseModel, frozen=True, hide_input_in_errors=True):
    """A backup to write.

    Attributes:
        lock: Held while it is written, by a process that may outlive the scheduler and the job's lock.
        key: In hexadecimal.
        host_key: As `EVOTE_KEY` is written, or empty.
    """

    folder: Path
    used_keys: Path
    spare: Path | None
    target: Path
    lock: Path
    key: str = Field(repr=False)
    host_key: str = Field(default="", repr=False)

    def attempt(self, clock: Clock = system_clock) -> Outcome:
        """Bring the spare up to date, and write the backup."""
        folder, outcome = self.folder, Outcome()
        host_key = HostKey.of(self.host_key) if self.host_key else HostKey()
        try:
            with hold_lock(self.lock):
                # The file of an outdated folder would pass for the newest.
                verify_spare_not_ahead(private_folder(folder))
                outcome.spare_problems = [*map(str, update_spares("spare", self.spare, [folder], host_key))]
                taken = write_vote_backup(folder, self.used_keys, self.target, bytes.fromhex(self.key), clock)
            outcome.is_written, outcome.is_complete = True, not is_plainly_damaged(folder, taken)
        except (EvoteError, OSError) as error:  # the schedule reports it
            outcome.problems = [str(error)]
        return outcome

    def attempt_apart(self) -> Outcome:
        """Do the same in a new process."""
        outcome = attempt_in_subprocess(__name__, secret=self.model_dump_json().encode())
        return outcome or Outcome(problems=["The backup did not finish."])


if __name__ == "__main__":
    sys.stdout.write(BackupRequest.model_validate_json(sys.stdin.buffer.read()).attempt().model_dump_json())
