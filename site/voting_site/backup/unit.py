# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole site as the one unit that the library's schedule backs up."""

from __future__ import annotations

import secrets
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from django.conf import settings
from django.utils.translation import gettext as _

from evote.cli.terminal.i18n import translated
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.standby import SharedFolder
from evote.storage.election.spare_folder import REPLACED_FILE
from evote.web._hosting.backup.attempt import Outcome
from evote.web._hosting.backup.changes import Changes, read_changes, stamp
from evote.web._hosting.backup.file import SUFFIX
from evote.web._hosting.backup.readiness import setting_problems, unit_problems
from evote.web._hosting.backup.state import ScheduleState
from evote.web._hosting.backup.unit import BackupUnit
from evote.web._hosting.notifications import ROOT_CAUSES
from evote.web._hosting.problems import Problems
from voting_site.backup.destination import is_wholly_replaced, prepare_subfolder
from voting_site.backup.folders import SETTING_NAMES
from voting_site.backup.replaced_site import replaced_elections
from voting_site.backup.scheduled_process import attempt_backup, back_up_in_subprocess
from voting_site.backup.spare import election_folders
from voting_site.backup_state import ERASURE_FILE, REQUEST_FILE, VOTER_REQUEST_FILE, outdate_backups
from voting_site.configuration import site_folder
from voting_site.health.staff_mail import email_staff

MAIL_SECONDS: Final = 6 * 3600


class SiteBackups(BackupUnit):
    """The backups in BACKUP_TO."""

    def __init__(self, site: Path) -> None:
        super().__init__(site)
        self._told: set[str] = set()
        self._state = ScheduleState()

    def read_state(self) -> ScheduleState:
        """Return what the schedule has saved, as the object that `next_file` amends."""
        self._state = super().read_state()
        return self._state

    def changes(self) -> Changes:
        """Look at the elections, the settings, and what the site's pages have asked for."""
        site = self.folder
        return read_changes(
            # A replaced vote is never checked again, and so would keep earlier backups for ever.
            [folder for folder in election_folders() if not stamp(folder / "private", REPLACED_FILE)],
            urgent=[
                str(settings.BACKUP_TO),
                str(settings.SPARE),
                stamp(site, REQUEST_FILE),
                stamp(site, "site.json"),
            ],
            by_voters=[stamp(site, VOTER_REQUEST_FILE)],
            erased=[stamp(site, ERASURE_FILE)],
        )

    def next_file(self, now: int) -> Path:
        """Return the path of a new backup."""
        if subfolder := prepare_subfolder(self.folder):
            # A successor was restored from the earlier files, and may need them again: they are never deleted.
            self._state.files = [file for file in self._state.files if file.path.parent == subfolder]
        moment = time.strftime("%Y-%m-%dT%H%M%SZ", time.gmtime(now))
        return Path(subfolder or settings.BACKUP_TO, f"{moment}-{secrets.token_hex(3)}{SUFFIX}")

    def write(self, target: Path, *, in_subprocess: bool) -> Outcome:
        """Bring the spare up to date, and write a backup."""
        return back_up_in_subprocess(target) if in_subprocess else attempt_backup(target)

    def erase_unlisted(self, _replacement: Path, now: int, /) -> None:
        """Have the standby delete its backups (SRV-35)."""
        if settings.SHARED:
            outdate_backups(self.folder, now)

    def report_failure(self, state: ScheduleState, outcome: Outcome) -> None:
        """Log a failure, and email it unless an election's own alert accounts for it."""
        log_for_operator(f"Scheduled backup: {state.failure}")
        remaining = set(election_folders()).difference(replaced_elections())
        known = {problem.kind for folder in remaining for problem in Problems().of(folder)}
        lacks_election = outcome.is_written and outcome.problems
        if (
            is_wholly_replaced(self.folder)
            or (state.is_spare_failure and "spare" in known)
            or (lacks_election and known.intersection(ROOT_CAUSES))
        ):
            return
        # A success does not reset the delay, or an unreliable disk would cause an email every few minutes.
        if abs(state.attempted - state.mailed) >= MAIL_SECONDS:
            state.mailed, self._told, state.is_mail_due = state.attempted, set(), True
        if state.is_mail_due:
            state.is_mail_due = not email_backup_failure(state.failure, self._told)


def email_backup_failure(cause: str, told: set[str] | None = None) -> bool:
    """Email the site's alert addresses, as `email_staff` does."""

    def write() -> tuple[str, str]:
        text = _(
            "If the server were lost now, a vote might not be restored. The site keeps trying. "
            "Please pass this message to whoever runs the server:"
        )
        return _("The voting site’s backups need attention"), f"{text}\n{cause}"

    return email_staff(write, told=told)


def schedule_problems() -> Iterator[str]:
    """Yield why an open vote could not be restored from a scheduled backup, if the site is meant to have any."""
    if (settings.SPARE or settings.BACKUP_TO) and (site := site_folder()):
        has_spare = bool(settings.SPARE or SharedFolder.find(site))
        yield from map(translated, setting_problems(SETTING_NAMES, settings.BACKUP_TO, has_spare=has_spare))
        if settings.BACKUP_TO:
            yield from map(translated, unit_problems(SiteBackups(site), time.time()))
