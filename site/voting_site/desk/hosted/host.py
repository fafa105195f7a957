# SPDX-License-Identifier: GPL-3.0-or-later
"""The site as the host of the library's scheduler."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from django.conf import settings
from django.db import connection

from evote.frontend.files import make_folder
from evote.office import Exchange
from evote.phrases import Phrase
from evote.storage.files import paths_in
from evote.web._hosting.file_watch import FileWatch
from evote.web._hosting.host import Host
from evote.web._hosting.integrity.problems import FINDING_KINDS
from evote.web._hosting.jobs.job import BusyError
from evote.web._hosting.notifications import Message
from evote.web._hosting.problems import Translated
from evote.web._hosting.served_election import ELECTION_FAILURES, ServedElection
from voting_site.accounts.signed_in_voters import signed_in_to
from voting_site.backup.unit import SiteBackups, email_backup_failure
from voting_site.configuration import site_folder
from voting_site.desk.election_folders import DeskElection, read_json
from voting_site.desk.hosted.alert_mail import mail_alert
from voting_site.desk.hosted.election import HostedElection
from voting_site.desk.hosted.steps import SiteSteps
from voting_site.elections.registry import SiteElection, served_elections
from voting_site.form_validation import FormError
from voting_site.health.disks import is_told_for_the_site
from voting_site.votes import all_votes, using_vote, vote_locations, vote_of


class SiteHost(Host):
    """The desk's elections, and those that are only served: rehearsals, and the ones that commands run."""

    def __init__(self) -> None:
        super().__init__(shared_files=(*vote_locations(), *filter(None, [settings.SITE_SETTINGS_FILE])))
        self.key = settings.HOST_KEY
        self._entries, self._is_one_election = list[Path](), False  # of the desk's folder
        self._votes_watch = FileWatch(*vote_locations())
        self._online: tuple[object, list[Path]] = None, []

    def folders(self) -> list[Path]:
        """Return the desk's folders, and those of every vote that is online."""
        if (version := self._votes_watch.version()) is None or version is not self._online[0]:
            self._online = version, [folder for vote in all_votes() for folder in vote.folders]
        entries = paths_in(settings.DESK, "[!.]*") if settings.DESK else []
        if entries != self._entries:
            self._entries, self._is_one_election = (
                entries,
                bool(entries) and DeskElection(settings.DESK).exists,
            )
        own = [settings.DESK] if self._is_one_election else entries
        return list(dict.fromkeys([*own, *self._online[1]]))

    def has(self, folder: Path) -> bool:
        """Tell whether the site runs or serves the election in a folder."""
        if folder.name == "lost+found" or not (folder.is_dir() and DeskElection(folder).exists):
            return False
        if vote_of(folder) or self.is_managed(folder):
            return True
        if DeskElection(folder).is_duplicate:
            raise BusyError  # that depends on another folder, whose changes wake no job of this one
        return False

    def is_managed(self, folder: Path) -> bool:
        """Tell whether the site takes an election's steps by itself."""
        return settings.DESK in (folder, folder.parent) and HostedElection(DeskElection(folder)).is_managed

    def exchange(self, folder: Path) -> Exchange:
        """Return an election's `Exchange`."""
        return DeskElection(folder).exchange if settings.DESK else Exchange(folder)

    def served(self, folder: Path) -> SiteElection | None:
        """Return an election if it is online."""
        vote = vote_of(folder)
        return served_elections(vote)[vote.folders.index(folder)] if vote else None

    @property
    def session_seconds(self) -> int:
        """How long a session lasts without a request."""
        return int(settings.SESSION_COOKIE_AGE)

    def signed_in_at_closing(self, served: ServedElection) -> Mapping[str, float]:
        """Read the sessions."""
        return signed_in_to(served.folder, served.public.timetable.closes)

    def lock_path(self, folder: Path, job: str) -> Path:
        """Return the lock file of an election's job."""
        if not (desk := folder / "private/desk").is_dir():  # an election made by commands has none
            make_folder(desk := DeskElection(folder).desk_path(""), mode=0o700)
        return desk / f"{'alerts' if job == 'notify' else job}-job.lock"

    @contextmanager
    def working_on(self, folder: Path, *, in_background: bool) -> Iterator[None]:
        """Work for the election's vote, if it is online, and close the database connection of a job's thread."""
        with ExitStack() as stack:
            if in_background:
                stack.callback(connection.close)
            with suppress(*ELECTION_FAILURES):
                if vote := vote_of(folder):
                    stack.enter_context(using_vote(vote))
            yield

    def steps(self, folder: Path) -> SiteSteps:
        """Return the steps that need the site's database."""
        return SiteSteps(DeskElection(folder))

    def describe(self, error: Exception) -> Phrase:
        """Say why a job has failed. A `FormError` is already in the organiser's language."""
        return Translated(str(error), str(error)) if isinstance(error, FormError) else super().describe(error)

    def backup_units(self) -> list[Path]:
        """Return the site's folder, if BACKUP_TO is set."""
        return [site] if settings.BACKUP_TO and (site := site_folder()) else []

    def backups(self, folder: Path) -> SiteBackups:
        """Return the site's backups."""
        return SiteBackups(folder)

    def deliver(self, folder: Path, message: Message, message_id: str) -> bool:  # noqa: ARG002
        """Email a problem or a tie. Trustees' notices and the result go with `trustee_mail`, which has the links."""
        if message.kind == "backup":  # the job itself has failed, or hangs
            return email_backup_failure(message.cause)
        if message.audience == "organiser" and not message.is_event:
            # An election that commands run has no organiser, and its committee is emailed each check's report.
            is_reported = message.kind in FINDING_KINDS and not message.cause and not self.is_managed(folder)
            return (
                is_reported or is_told_for_the_site(message.kind) or mail_alert(DeskElection(folder), message)
            )
        return False

    def told_earlier(self, folder: Path, events: Sequence[Message]) -> Mapping[str, float]:  # noqa: ARG002
        """Return the alerts that an earlier release has emailed."""
        return read_json(DeskElection(folder).desk_path("alerts-mailed.json")) or {}
