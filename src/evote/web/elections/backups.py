# SPDX-License-Identifier: GPL-3.0-or-later
"""The backups of `Elections`: each vote is a unit, with a subfolder of `backup_to`.

The backups' key is not stretched, so a password or a pattern is refused. That test cannot recognise the hash of a
password.

Spec: BAK-31, BAK-34
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

from evote._core.record import paths
from evote.errors import CouldNotCheck, EvoteError, StorageError
from evote.office.remote import stored_state
from evote.phrases import Phrase
from evote.storage.election.file_closure_markers import DESTRUCTION_REQUESTED
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.replaced_folder import verify_may_erase, verify_no_known_successor
from evote.storage.files import (
    hold_lock,
    is_folder,
    make_folder,
    open_plain,
    paths_in,
    remove_empty_folder,
    remove_file,
)
from evote.web._hosting.backup.attempt import Outcome
from evote.web._hosting.backup.changes import Changes, read_changes, stamp
from evote.web._hosting.backup.file import VOTE_FORMAT, BackupError, read_header
from evote.web._hosting.backup.folders import why_unwritable
from evote.web._hosting.backup.key import key_fingerprint
from evote.web._hosting.backup.readiness import setting_problems, unit_problems
from evote.web._hosting.backup.schedule import BackupSchedule
from evote.web._hosting.backup.spare import leftover_keys
from evote.web._hosting.backup.state import STATE_FILE, ScheduleState
from evote.web._hosting.backup.survivors import is_sealed
from evote.web._hosting.backup.unit import BackupUnit
from evote.web._hosting.backup.vote_file import (
    USED_KEYS,
    backup_number,
    list_backups,
    next_backup,
    own_backups,
)
from evote.web._hosting.backup.vote_process import BackupRequest
from evote.web.elections.settings import SETTING_NAMES, Settings
from evote.web.elections.site_settings import is_name


class VoteBackups(BackupUnit):
    """The backups of one vote."""

    def __init__(self, settings: Settings, folder: Path, backup_to: Path, key: bytes) -> None:
        super().__init__(folder)
        self._settings, self._backup_to, self._key = settings, backup_to, key
        self._subfolder = backup_to / folder.name

    @classmethod
    def of(cls, settings: Settings, folder: Path) -> VoteBackups | None:
        """Return the backups of the vote in this folder; None if the host keeps none."""
        if not (settings.backup_to and settings.backup_key):
            return None
        return cls(settings, folder, settings.backup_to, settings.backup_key)

    def read_state(self) -> ScheduleState:
        """Forget files that lie elsewhere: a copy of a vote's folder must not delete the original's backups."""
        state = super().read_state()
        state.files = [file for file in state.files if file.path.parent == self._subfolder]
        return state

    def changes(self) -> Changes:
        """Look at the vote, and at the settings. A new draft, key meeting or link is backed up at once."""
        urgent = [str(self._subfolder), str(self._settings.spare), key_fingerprint(self._key)]
        urgent += (stamp(self.folder, name) for name in (DRAFT_FILE, "private/stores.json"))
        with suppress(EvoteError):  # other jobs report a damaged state
            state = stored_state.read_state(self.folder)
            urgent += [str(state.key_changes), *(token.digest.hex() for token in state.tokens)]
        return read_changes([self.folder], urgent=urgent, erased=self._erased_shares())

    def _erased_shares(self) -> Iterator[str]:
        if stamp(self.folder, DESTRUCTION_REQUESTED) or stamp(self.folder, f"record/{paths.END}"):
            for trustee in paths_in(self.folder / "private/exchange/shares"):
                if not paths_in(trustee):
                    yield trustee.name

    def next_file(self, now: int) -> Path:
        """Return the path of a new backup, in a folder that exists."""
        verify_no_known_successor(self.folder / "private")
        if unwritable := why_unwritable(SETTING_NAMES.backup_to, self._backup_to):
            raise CouldNotCheck(unwritable[0])
        self._verify_mounted()
        make_folder(self._subfolder, mode=0o700)
        return next_backup(self._backup_to, self.folder, now)

    def _verify_mounted(self) -> None:
        """Refuse an empty mount point: files written there would be lost with the vote, and the others not erased."""
        if not is_folder(self._subfolder) and self.read_state().files:
            raise CouldNotCheck(
                "{folder} is missing: mount the disk of the backups or, if it is new, create that folder.",
                folder=self._subfolder,
            )

    def write(self, target: Path, *, in_subprocess: bool) -> Outcome:
        """Bring the spare up to date, and write a backup."""
        request = BackupRequest(
            folder=self.folder,
            used_keys=self._settings.folder / USED_KEYS,
            spare=self._settings.spare,
            target=target,
            lock=self._writing_lock(),
            key=self._key.hex(),
            host_key=self._settings.key.to_secret_text(),
        )
        return request.attempt_apart() if in_subprocess else request.attempt(self._settings.clock)

    def key_problems(self) -> Iterator[Phrase]:
        """Yield a sentence if this process could not open the newest backup, as when the scheduler has another key."""
        for path in [file.path for file in self.read_state().files if file.is_complete][-1:]:
            try:
                with open_plain(path) as file:
                    read_header(file, self._key, VOTE_FORMAT)
            except BackupError as error:
                yield Phrase("{file} cannot be restored. {reason}", file=path, reason=error.phrase)

    def _writing_lock(self) -> Path:
        return self._settings.lock_path(self.folder.name, "writing-backup")

    def erase_unlisted(self, replacement: Path | None, _now: int = 0, /) -> None:
        """Delete every other backup of the vote, also those from before a restore."""
        with hold_lock(self._writing_lock()):
            files = own_backups(self._backup_to, self.folder)
            written_here = {replacement, *(file.path for file in self.read_state().files)}
            if not written_here.issuperset(files):  # any other may be a successor's
                self.verify_may_erase()
            for file in files:
                if file != replacement:
                    remove_file(file)

    def verify_may_erase(self) -> None:
        """Raise if the folder is replaced, or another has backed this vote up since this one began to.

        A restore without the spare claims nothing, so the backups are its only trace. They cannot show which of the
        two folders goes on, since both may write them.
        """
        verify_may_erase(self.folder / "private")
        state = self.read_state()
        written_here = {file.path for file in state.files}
        if state.first and state.first.parent == self._subfolder:
            written_here.add(state.first)
        if not written_here:
            return
        began = min(
            map(backup_number, written_here)
        )  # earlier files date from before this folder's own restore
        own = own_backups(self._backup_to, self.folder)
        for file in list_backups(self._backup_to, self.folder.name):
            if file in own and file not in written_here and backup_number(file) > began:
                raise CouldNotCheck(
                    "{file} was written by another copy of this vote, so it may have been restored elsewhere. Nothing "
                    "was erased. If the vote went on elsewhere, erase its folder here by hand. Otherwise stop the "
                    "other copy, and delete that file.",
                    file=file,
                    check="BAK-40",
                )

    def erase(self) -> None:
        """Delete all the backups of a vote that is being deleted. Safe to repeat."""
        self._verify_mounted()
        self.erase_unlisted(None)
        remove_file(self.folder / STATE_FILE)
        with suppress(StorageError):  # it holds somebody else's files
            remove_empty_folder(self._subfolder)


def erase_backups(settings: Settings, folder: Path) -> None:
    """Delete the backups of the vote in this folder, if the host keeps any."""
    if backups := VoteBackups.of(settings, folder):
        backups.erase()


def back_up_now(settings: Settings, name: str) -> list[Phrase]:
    """Back a vote up in this thread, and return what went wrong. The caller holds the job's lock."""
    if not (backups := VoteBackups.of(settings, settings.folder_of(name))):
        return []
    (schedule := BackupSchedule(backups, settings.clock)).back_up()
    return [Phrase("{text}", text=schedule.state.failure)] if schedule.state.failure else []


def backup_warnings(
    settings: Settings, is_explained: Callable[[Path], bool] = lambda _folder: False
) -> Iterator[Phrase]:
    """Yield what would prevent a restore, and what lost votes have left behind.

    A failed backup is left out if `is_explained` says that its vote has an alert for it.
    """
    if not (settings.backup_to or settings.spare):
        if settings.backups:
            yield Phrase("If this machine is lost, so are its votes. Set backup_to, backup_key and spare.")
        return
    folders = [*map(settings.folder_of, settings.names())]
    yield from setting_problems(SETTING_NAMES, settings.backup_to, has_spare=bool(settings.spare))
    if settings.spare:
        yield from why_unwritable(SETTING_NAMES.spare, settings.spare)
    try:
        for backups in filter(None, (VoteBackups.of(settings, folder) for folder in folders)):
            state = backups.read_state()
            if not (state.attempted or is_sealed(backups.folder)):  # the scheduler has yet to see a new vote
                continue
            if state.failure and is_explained(backups.folder):
                continue
            for problem in [*unit_problems(backups, settings.clock())] or backups.key_problems():
                yield Phrase("{vote}: {problem}", vote=backups.folder.name, problem=problem)
        if settings.backup_to:
            yield from _backups_of_lost_votes(settings, settings.backup_to)
    except StorageError as error:  # reported instead
        yield error.phrase
    yield from leftover_keys(settings.spare, folders)  # after the advice to restore, which needs them


def _backups_of_lost_votes(settings: Settings, backup_to: Path) -> Iterator[Phrase]:
    for name in filter(is_name, (folder.name for folder in paths_in(backup_to, leftovers=True))):
        listed, own = list_backups(backup_to, name), own_backups(backup_to, settings.folder_of(name))
        # The scheduler may have deleted a file between the two listings.
        if others := [file for file in listed if file not in own and stamp(file.parent, file.name)]:
            yield Phrase(
                "{file} is a backup of a vote that is not here. If its machine is lost, restore that vote, or erase "
                "its backups. A restore stops a vote that still runs elsewhere, so rehearse only with dry_run=True.",
                file=others[0],
            )
