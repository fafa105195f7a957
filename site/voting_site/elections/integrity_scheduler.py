# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs integrity checks periodically while the vote is open, and when the bureau requests one."""

from __future__ import annotations

import asyncio
import json
import os
import subprocess
import sys
import threading
import time
from collections.abc import AsyncIterator, Iterator
from contextlib import ExitStack, asynccontextmanager, contextmanager, suppress
from pathlib import Path
from weakref import WeakSet

from django.conf import settings
from django.db import DatabaseError, connection
from django.utils.translation import gettext as _
from django.utils.translation import override

from evote.box import AlertKind, Phase
from evote.frontend.files import hold_lock, make_folder, try_lock
from evote.record import paths
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.elections.integrity_alert_emails import file_report, mail_overdue, run_in_background
from voting_site.elections.registry import SiteElection, unfinished_elections
from voting_site.elections.software_check import compare_software, software_finding
from voting_site.integrity_check_subprocess import UNCHECKED, Finding
from voting_site.models import IntegrityReport

SCHEDULED_ACTOR = "service"
"""The actor name recorded for scheduled checks."""
POLL_SECONDS = 15
"""How often the scheduler tests whether a check is due."""
MARGIN_SECONDS, MAX_MARGIN_SECONDS = 60, 300  # kept free of checks before a publication
TIMEOUT_SECONDS = 1800
"""A check is stopped after this time, because it keeps the log locked."""
MAX_TURN_SECONDS = 300
"""After this time the next check may start, so that one that hangs does not hold back the other votes' alerts."""


def last_check(served: SiteElection) -> IntegrityReport | None:
    """Return the report of an election's newest integrity check, or None if there has been none."""
    return (
        IntegrityReport.objects.filter(vote=served.vote.key, election=served.name).exclude(actor="").first()
    )


def is_scheduled(served: SiteElection) -> bool:
    """Tell whether an election is checked periodically now: it is open, and no rehearsal."""
    if not settings.CHECK_MINUTES or served.vote.rehearsal:
        return False
    return served.record.has(paths.OPEN) and served.phase == Phase.OPEN  # the phase opens the ballot box


def next_check(served: SiteElection) -> float | None:
    """Return the POSIX time of the next scheduled integrity check, or None if there will be none."""
    if not is_scheduled(served):
        return None
    election, now, seconds = served.public, time.time(), 0
    with suppress(DatabaseError):  # checks must still run while the database is down
        seconds = last.seconds if (last := last_check(served)) else 0
    with try_lock(_lock_path(served)):  # makes it, the first time
        since = _lock_path(served).stat().st_mtime
    clock_went_back = since > now + MARGIN_SECONDS
    return first_free_start(
        now if clock_went_back else max(now, since + 60 * settings.CHECK_MINUTES),
        min(MARGIN_SECONDS + 2 * seconds, MAX_MARGIN_SECONDS),
        election.publication_times,
        election.timetable.closes,
    )


def first_free_start(due: float, needed: float, publications: tuple[int, ...], closes: int) -> float | None:
    """Return the earliest time from `due` to start an integrity check that lasts `needed` seconds.

    The check must delay neither a scheduled publication of ballots nor the closing; None if no such time is left.

    A check keeps the log locked, and voters were promised that their ballot is published by a certain time.
    """
    for publication in sorted(publications):
        if publication - needed < due < publication + MARGIN_SECONDS:
            due = publication + MARGIN_SECONDS
    return due if due + needed < closes else None


def _lock_path(served: SiteElection) -> Path:
    """Return the file that is locked while an election's integrity check runs.

    Its modification time records the start of the last check, even if the database is down.
    """
    return served.folder / "private" / "checking.lock"


@contextmanager
def _try_check_lock(served: SiteElection) -> Iterator[bool]:
    """Try to take the lock that allows one integrity check of an election at a time; yield whether it was taken."""
    for _attempt in range(3):  # a page that asks `is_checking` holds the lock for an instant
        with try_lock(_lock_path(served)) as free:
            if free:
                yield True
                return
        time.sleep(0.02)
    yield False


@contextmanager
def _site_turn() -> Iterator[None]:
    """Wait until no process of the site runs a check, each of which takes a process and its memory."""
    folder = settings.DESK / ".desk" if settings.DESK else settings.ELECTIONS[0] / "private"
    with ExitStack() as lock:
        with suppress(*ELECTION_FAILURES):  # a failing disk is no reason to leave out the check
            make_folder(folder, mode=0o700)
            lock.enter_context(hold_lock(folder / "site-check.lock"))
        limit = threading.Timer(MAX_TURN_SECONDS, lock.close)
        limit.daemon = True
        limit.start()
        try:
            yield
        finally:
            limit.cancel()
            limit.join()


def is_checking(served: SiteElection) -> bool:
    """Tell whether an integrity check of the election is running."""
    with _try_check_lock(served) as free:
        return not free


def run_check(served: SiteElection, officer: str = "") -> None:
    """Run an election's integrity check and report the findings, unless a check is already running.

    If no `officer` requested it, it runs only when a scheduled check is due. The site runs one check at a time.
    """
    connection.close()  # return the database connection to the small pool while waiting
    with ExitStack() as turn, ExitStack() as running:
        if not officer:  # it waits first: by its turn, a publication may be too near
            turn.enter_context(_site_turn())
        if not running.enter_context(_try_check_lock(served)) or not (officer or _is_due(served)):
            return
        if officer:  # their page shows it as running while it waits
            turn.enter_context(_site_turn())
        os.utime(_lock_path(served))
        connection.close()
        actor, started = officer or SCHEDULED_ACTOR, time.monotonic()
        findings = _run_worker(served, actor)
        seconds = round(time.monotonic() - started)
        turn.close()  # the next check need not wait for a mail server
        with suppress(*ELECTION_FAILURES):
            findings = [
                software_finding(served) if found["kind"] == AlertKind.SOFTWARE_CHANGED else found
                for found in findings
            ]
        file_report(
            IntegrityReport(
                vote=served.vote.key, election=served.name, actor=actor, findings=findings, seconds=seconds
            )
        )


def _is_due(served: SiteElection) -> bool:
    due = next_check(served)
    return due is not None and due <= time.time()


def _run_worker(served: SiteElection, actor: str) -> list[Finding]:
    """Run an integrity check in a subprocess and return its findings; one "unchecked" finding if the process fails."""
    command = [
        sys.executable,
        "-m",
        "voting_site.integrity_check_subprocess",
        str(served.folder),
        actor,
    ]
    try:
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True, check=True, timeout=TIMEOUT_SECONDS
        )
        return list(json.loads(done.stdout))
    except (OSError, ValueError, subprocess.SubprocessError):
        found = {"kind": UNCHECKED}
        for code, _name in settings.LANGUAGES:
            with override(code):
                found[code] = _("The checking program was interrupted, or took too long.")
        return [found]


def _check_if_due(served: SiteElection, compared: WeakSet[SiteElection]) -> None:
    try:
        if served not in compared:
            with suppress(DatabaseError):  # the email has left all the same
                compare_software(served)
            compared.add(served)
    finally:
        if _is_due(served):
            run_check(served)


def _has_interval_passed(served: SiteElection) -> bool:
    """Tell whether a check may be due, without opening a database."""
    with suppress(OSError):
        return not 0 <= time.time() - _lock_path(served).stat().st_mtime < 60 * settings.CHECK_MINUTES
    return True


@asynccontextmanager
async def scheduled_checks() -> AsyncIterator[None]:
    """While this context is open, start every vote's scheduled integrity checks and retry unsent alert emails."""
    threads: dict[SiteElection | None, threading.Thread] = {}  # None stands for the emails
    compared = WeakSet[SiteElection]()

    def start_due_work() -> None:
        for subject in [subject for subject, thread in threads.items() if not thread.is_alive()]:
            del threads[subject]
        if None not in threads:  # what hangs gets no second thread, and holds up nothing else
            threads[None] = run_in_background(mail_overdue)
        for served in unfinished_elections():
            if served not in threads and (served not in compared or _has_interval_passed(served)):
                threads[served] = run_in_background(_check_if_due, served, compared)

    async def watch() -> None:
        while True:
            with suppress(OSError):  # the list of votes cannot be read now; ballot publication logs that
                await asyncio.to_thread(start_due_work)
            await asyncio.sleep(POLL_SECONDS)

    task = asyncio.create_task(watch())
    yield
    task.cancel()
