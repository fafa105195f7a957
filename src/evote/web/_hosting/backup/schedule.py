# SPDX-License-Identifier: GPL-3.0-or-later
"""When a site or vote is backed up, and the deletion of the files that a backup replaces.

A backup that runs in a process of its own is stopped after 30 minutes.

Spec: BAK-32, BAK-34
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from evote._internal.clock import Clock, system_clock
from evote._internal.host_process import can_start_python
from evote.errors import EvoteError
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.storage.files import exists, is_folder, remove_file
from evote.web._hosting.backup.attempt import Outcome, unseen_damage
from evote.web._hosting.backup.changes import Changes, replay_period, stamp
from evote.web._hosting.backup.retention import files_to_keep
from evote.web._hosting.backup.state import STATE_FILE, KeptFile
from evote.web._hosting.backup.unit import BackupUnit
from evote.web._hosting.integrity.state import last_sound_check

VOTING_SECONDS: Final = 600
IDLE_SECONDS: Final = 86_400
RETRY_SECONDS: Final = 30
"""It doubles with each failure, up to `VOTING_SECONDS`."""


class BackupSchedule:
    """Backs one unit up. It goes on from memory if its state cannot be saved. The caller holds the job's lock."""

    def __init__(self, unit: BackupUnit, clock: Clock = system_clock) -> None:
        self._unit, self._clock = unit, clock
        self._stamp, self.state = stamp(unit.folder, STATE_FILE), unit.read_state()

    def due_at(self) -> float:
        """Return when the next backup is due unless something changes; 0 if it is due now."""
        if (saved := stamp(self._unit.folder, STATE_FILE)) != self._stamp:  # by another process
            self._stamp, self.state = saved, self._unit.read_state()
        state, changes = self.state, self._unit.changes()
        due = state.attempted + self._interval(changes)
        return due if changes.digest == state.digest and state.attempted <= self._clock() < due else 0

    def _interval(self, changes: Changes) -> int:
        if failures := self.state.failures:
            return min(RETRY_SECONDS << (failures - 1), VOTING_SECONDS)
        if changes.voting or changes.voter_digest != self.state.voter_digest:
            return VOTING_SECONDS
        return IDLE_SECONDS

    def back_up(self, *, in_subprocess: bool = False) -> None:
        """Write a backup, delete those that it replaces, and note in `state` what went wrong."""
        state, now = self.state, int(self._clock())
        changes = self._unit.changes()  # first, so that a change during the backup brings another
        try:
            new = KeptFile(path=self._unit.next_file(now), period=replay_period(changes.voting))
        except (EvoteError, OSError) as error:  # reported, and tried again
            outcome, unreplaced = Outcome(problems=[str(error)]), []
        else:
            # A worker that died in this same second has listed the same name, whose entry would get the file deleted.
            state.files = [*(file for file in state.files if file.path != new.path), new]
            if not state.first or state.first.parent != new.path.parent:
                state.first = state.files[0].path
            self._save()  # a subprocess may outlive this one, and its file must not stay for ever
            outcome = self._unit.write(new.path, in_subprocess=in_subprocess and can_start_python())
            new.is_complete = outcome.is_complete
            # A process that was stopped at the last moment may have written its file all the same.
            unreplaced = [*(self._replace(new, changes, now) if outcome.is_written else self._delete([new]))]
        state.failure = " ".join([*outcome.problems, *unreplaced, *outcome.spare_problems])
        state.is_spare_failure = bool(outcome.spare_problems) and not (outcome.problems or unreplaced)
        state.failures = state.failures + 1 if state.failure else 0
        state.attempted, state.digest, state.voter_digest = now, changes.digest, changes.voter_digest
        if state.failure:
            self._unit.report_failure(state, outcome)
        self._save()

    def _replace(self, new: KeptFile, changes: Changes, now: int) -> Iterator[str]:
        state, has_erasure = self.state, bool(changes.erasures - self.state.erasures)
        new.finished, new.checks = int(self._clock()), {one: last_sound_check(one) for one in changes.voting}
        earlier = state.files[:-1]
        if has_erasure and new.is_complete:  # it is about to become the only file
            damage = [*unseen_damage(changes.voting)]
            new.is_complete = not damage
            yield from damage
        if new.is_complete:
            state.completed = now
        if has_erasure and not new.is_complete:
            yield "Earlier backups hold erased data, and stay until a complete one replaces them."
        elif has_erasure:
            for file in earlier:
                file.is_complete = False  # so that one which cannot be deleted now is not kept later
            self._save()  # first, or after a crash a shared site would take the new file for an outdated one
            try:
                self._unit.erase_unlisted(new.path, now)
                state.erasures = set(changes.erasures)
            except (EvoteError, OSError) as error:  # reported, and tried again
                yield f"Backups that hold erased data remain: {error}"
        kept = files_to_keep(earlier, new)
        yield from self._delete([file for file in earlier if file not in kept])

    def _delete(self, files: list[KeptFile]) -> Iterator[str]:
        for file in files:
            try:
                if exists(file.path):  # a read-only disk refuses even to remove what is not there
                    remove_file(file.path)
                self.state.files.remove(file)
            except (EvoteError, OSError):  # reported, and tried again
                yield f"The backup {file.path} cannot be deleted."

    def _save(self) -> None:
        try:
            if is_folder(self._unit.folder):  # a lost folder must stay free for its restore
                self.state.save(self._unit.folder)
            self._stamp = stamp(self._unit.folder, STATE_FILE)
        except (EvoteError, OSError) as error:  # the state is still in memory
            log_for_operator(f"The list of backups cannot be saved: {error}")
