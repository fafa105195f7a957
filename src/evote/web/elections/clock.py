# SPDX-License-Identifier: GPL-3.0-or-later
"""What `Elections` does by the clock: publishing ballots, advancing each vote, and telling the host.

Each job derives what is due from the vote's folder under a lock, so any process can repeat it after a crash.

Spec: RMT-18, BOX-9
"""

from __future__ import annotations

import json
import logging
import math
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Final, NoReturn

from evote.errors import EvoteError, ParameterError
from evote.languages import using_zone
from evote.office.remote.exchange import Exchange
from evote.office.remote.status import Alert, ExchangeStatus
from evote.phrases import Phrase
from evote.record import paths
from evote.storage.files import holds, is_file, read_bounded, try_lock, write_durably
from evote.web._hosting.job_runner import POLL_SECONDS, JobRunner
from evote.web._hosting.result_publishing import is_published, publish
from evote.web.elections.embedded_election import SealedVotes
from evote.web.elections.settings import Settings

log = logging.getLogger("evote.web")
OnChange = Callable[[str, ExchangeStatus], object]
WRITING_JOBS: Final = ("publish", "advance")
"""The jobs that change a vote. The third, `report`, runs apart, so that a slow callback delays neither."""
_PUBLISHING_SECONDS: Final = 10
_REPORT_FILE: Final = "reported.json"
_NO_MEETING_FILE: Final = "no-meeting.txt"
_UNVERIFIED_FILE: Final = "unverified"
_UNVERIFIED: Final = Alert(
    "record", Phrase("The record does not verify, so no result is published. Run evote verify on it."), ""
)


class _CallbackError(Exception):
    """The host's `on_change` has raised the exception that caused this one."""


class VoteClock(JobRunner):
    """Runs the jobs of all votes."""

    def __init__(self, settings: Settings, sealed: SealedVotes, on_change: OnChange | None) -> None:
        super().__init__((*WRITING_JOBS, "report") if on_change else WRITING_JOBS, clock=settings.clock)
        self._settings, self._sealed, self._on_change = settings, sealed, on_change

    def tick(self) -> None:
        """Run every job that is due, in this thread."""
        self.run_due(self._folders())

    def run(self) -> NoReturn:
        """Start every job when it is due, in a thread of its own, for ever."""
        while True:
            try:
                self.start_due(self._folders())
                self._sealed.close_unused()
            except (EvoteError, OSError) as error:  # the disk may be away for a while
                log.error("The votes could not be listed: %s", error)  # noqa: TRY400
            time.sleep(POLL_SECONDS)

    def _folders(self) -> list[Path]:
        return [self._settings.folder_of(name) for name in self._settings.names()]

    def _run_job(self, folder: Path, job: str, *, is_unchanged: bool) -> float:
        name = folder.name
        with try_lock(self._settings.lock_path(name, job)) as free, using_zone(self._settings.zone.key):
            if not (free and self._settings.has(name)):
                return 0
            if job == "publish":
                return self._publish_ballots(name)
            exchange = self._settings.exchange(name)
            # Before the job, or a time that passes during it would be missed.
            until = exchange.idle_until() if is_unchanged else 0
            if job == "advance":
                _advance(folder, exchange)
            else:
                self._report(folder, exchange.status())
            return until

    def _publish_ballots(self, name: str) -> float:
        served = self._sealed.get(name)
        if (
            not (served and served.record.has(paths.OPEN))
            or served.record.has(paths.CLOSE)
            or served.is_finished
        ):
            return math.inf  # the opening changes a file
        served.box.publish()
        return self._clock() + _PUBLISHING_SECONDS

    def _report(self, folder: Path, status: ExchangeStatus) -> None:
        """Call `on_change` if the status is news, and note that only after it has returned."""
        if status.stage == "ended" and not is_published(folder):
            if not is_file(folder / _UNVERIFIED_FILE):
                return
            status = replace(
                status, stage="minutes", alerts=(*status.alerts, _UNVERIFIED)
            )  # `ended` promises a result
        elif _awaits_meeting(status) and is_file(folder / _NO_MEETING_FILE):
            reason = Phrase("{text}", text=read_bounded(folder / _NO_MEETING_FILE, 4096).decode())
            status = replace(status, alerts=(*status.alerts, Alert("meeting", reason, "DKG-1")))
        awaited = () if status.meeting else status.awaited  # a key meeting has hundreds of rounds
        alerts = sorted({alert.kind for alert in status.alerts})
        report = json.dumps([status.stage, status.act, awaited, alerts]).encode()
        if not self._on_change or holds(folder / _REPORT_FILE, report):
            return
        try:
            self._on_change(folder.name, status)
        except Exception as error:  # whatever the host raises, it is told apart from the library's errors
            raise _CallbackError from error
        if self._settings.has(folder.name):  # the callback may have deleted the vote
            write_durably(folder / _REPORT_FILE, report)

    def _log_failure(self, folder: Path, job: str, error: Exception) -> None:
        if isinstance(error, _CallbackError):  # the host's own code, which was told nothing about any voter
            text = "on_change failed for the vote %s, and will be called again."
            log.error(text, folder.name, exc_info=error.__cause__)
        else:
            reason = error if isinstance(error, EvoteError | OSError) else type(error).__name__
            log.error(
                "The job %s of the vote %s failed, and will be tried again: %s", job, folder.name, reason
            )


def _awaits_meeting(status: ExchangeStatus) -> bool:
    return status.stage == "preparation" and status.frozen and not status.server_held


def _advance(folder: Path, exchange: Exchange) -> None:
    exchange.advance()
    status = exchange.status()
    if _awaits_meeting(status):
        try:
            exchange.open_key_meeting()
        except ParameterError as error:  # such as too few trustees, which only the host can mend
            log.error("The vote %s: %s", folder.name, error)  # noqa: TRY400
            if not holds(folder / _NO_MEETING_FILE, reason := str(error).encode()):
                write_durably(folder / _NO_MEETING_FILE, reason)
    elif status.stage == "ended" and not is_published(folder) and not publish(folder):
        log.error("The vote %s: %s", folder.name, _UNVERIFIED.text)
        if not is_file(folder / _UNVERIFIED_FILE):  # a changed file would have it verified again at once
            write_durably(folder / _UNVERIFIED_FILE, b"")
