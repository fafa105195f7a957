# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections` as the host of a scheduler."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, suppress
from pathlib import Path
from typing import NoReturn

from evote.errors import EvoteError
from evote.office.remote.exchange import Exchange
from evote.office.remote.snapshot import Snapshot
from evote.storage.files import paths_in
from evote.web._hosting.deliveries import Deliveries
from evote.web._hosting.host import Host
from evote.web._hosting.job_runner import POLL_SECONDS
from evote.web._hosting.jobs.advance import HostSteps
from evote.web._hosting.notifications import Message, Notification
from evote.web._hosting.served_election import ServedElection
from evote.web._hosting.vote_scheduler import VoteScheduler
from evote.web.elections.backups import VoteBackups
from evote.web.elections.callbacks import call_notify, job_context, make_notification
from evote.web.elections.embedded_election import EmbeddedElection, SealedVotes
from evote.web.elections.known_votes import KnownVotes
from evote.web.elections.link_requests import TOLD_FILE, must_wait_for_link
from evote.web.elections.meeting_choices import repeat_meeting
from evote.web.elections.recent_visits import SESSION_SECONDS
from evote.web.elections.settings import Settings
from evote.web.elections.site_settings import is_name
from evote.web.elections.trustee_accounts import read_accounts

log = logging.getLogger("evote.web")


class _EmbeddedSteps(HostSteps):
    def open_key_meeting(self) -> None:
        repeat_meeting(self.exchange)


class EmbeddedHost(Host):
    """The votes of one `Elections`."""

    def __init__(
        self, settings: Settings, sealed: SealedVotes, notify: Callable[[Notification], object] | None
    ) -> None:
        super().__init__(settings.clock, heartbeat_file=settings.folder / "locks" / "heartbeat")
        self.settings, self._sealed, self._notify = settings, sealed, notify
        self.known = KnownVotes(settings)
        self.key = settings.key

    def folders(self) -> list[Path]:
        """Return the folders whose names a vote could have, and those of missing votes."""
        self._erase_visits_of_lost_votes()
        names = {folder.name for folder in paths_in(self.settings.folder / "elections")} | self.known.names()
        return [self.settings.folder_of(name) for name in sorted(names) if is_name(name)]

    def has(self, folder: Path) -> bool:
        """Tell whether a folder holds a vote; raise `MissingVoteError` if it should."""
        if not (found := self.settings.has(folder.name)):
            self.known.verify_not_missing(folder.name)
        return found

    def is_managed(self, folder: Path) -> bool:  # noqa: ARG002
        """Return True, since no vote here is run by commands."""
        return True

    def exchange(self, folder: Path) -> Exchange:
        """Return a vote's `Exchange`."""
        return self.settings.exchange(folder.name)

    def served(self, folder: Path) -> EmbeddedElection | None:
        """Return a vote as it is sealed now, if it is."""
        return self._sealed.get(folder.name)

    @property
    def session_seconds(self) -> int:
        """The length of a visit, since the host's own sessions are unknown here."""
        return SESSION_SECONDS

    def signed_in_at_closing(self, served: ServedElection) -> Mapping[str, float]:
        """Return the members whose visit lasts beyond the closing time."""
        return self.settings.visits(served.folder.name).at_closing(served.box)

    def erase_sessions(self, folder: Path, *, ended_by: float) -> float:
        """Erase the visits that have ended. A new one wakes no job, but cannot end before the returned time."""
        return min(self.settings.visits(folder.name).erase(ended_by), ended_by + SESSION_SECONDS)

    def _erase_visits_of_lost_votes(self) -> None:
        """No job runs for a vote whose folder is gone."""
        with suppress(EvoteError, OSError):  # the next look tries again
            for note in paths_in(self.settings.folder / "visits"):
                if is_name(note.name) and not self.settings.has(note.name):
                    self.settings.visits(note.name).erase()

    def lock_path(self, folder: Path, job: str) -> Path:
        """Return the lock file of a vote's job."""
        return self.settings.lock_path(folder.name, job)

    def working_on(self, folder: Path, *, in_background: bool) -> AbstractContextManager[None]:  # noqa: ARG002
        """Return the context of each job."""
        return job_context(self.settings, in_background=in_background)

    def steps(self, folder: Path) -> HostSteps:
        """Return steps that keep the choices of a key meeting."""
        return _EmbeddedSteps(folder, self.exchange(folder))

    def backups(self, folder: Path) -> VoteBackups | None:
        """Return a vote's backups, if there is a `backup_to`."""
        return VoteBackups.of(self.settings, folder)

    def deliver(self, folder: Path, message: Message, message_id: str) -> bool:
        """Call `notify`. Without one, an event counts as told, so that adding it later announces nothing old."""
        if not self._notify:
            return message.is_event
        title = folder.name
        with suppress(EvoteError, OSError):  # a damaged vote goes by its name
            if message.kind != "deletion" and not self.has(folder):  # the last call has deleted it
                return False
            title = self.exchange(folder).office.draft.event
            if message.audience == "trustees" and self._awaits_link(folder, message):
                return False
        notification = make_notification(
            self.settings, folder.name, title, message, message_id, lambda: read_accounts(folder)
        )
        call_notify(self._notify, notification)
        return True

    def _awaits_link(self, folder: Path, message: Message) -> bool:
        (told := Deliveries(folder, TOLD_FILE)).load()  # by another job, which may run at the same time
        return must_wait_for_link(message, Snapshot(folder, self.clock()), read_accounts(folder), told)

    def told_earlier(self, folder: Path, events: Sequence[Message]) -> Mapping[str, float]:  # noqa: ARG002
        """Count everything that has happened as told."""
        return {event.key: 0 for event in events}


def run_for_ever(scheduler: VoteScheduler, sealed: SealedVotes) -> NoReturn:
    """Start every job when it is due, in a thread of its own."""
    while True:
        try:
            scheduler.start_due()
            sealed.close_unused()
        except (EvoteError, OSError) as error:  # the disk may be away for a while
            log.error("The votes could not be listed: %s", error)  # noqa: TRY400
        time.sleep(POLL_SECONDS)
