# SPDX-License-Identifier: GPL-3.0-or-later
"""Integrity checks that start by themselves while the vote is open, or when the bureau asks."""

from __future__ import annotations

import asyncio
import json
import os
import subprocess
import sys
import time
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, suppress
from pathlib import Path

from django.conf import settings
from django.db import DatabaseError, connection
from django.utils.translation import gettext as _
from django.utils.translation import override

from evote.box import Phase
from evote.storage.files import lock_file
from voting_site.ballot_boxes import Place, places
from voting_site.models import Report
from voting_site.office.alerts import beside, file_report, mail_overdue
from voting_site.office.integrity_worker import UNCHECKED, Finding

SERVICE = "service"
"""The actor of checks that start by themselves."""
EVERY = 15  # seconds between looks at the clock
CLEARANCE, MOST_CLEARANCE = 60, 300  # seconds that are kept free before a publication
LONGEST = 1800  # seconds, after which a check is stopped: it keeps the log locked


def last_check(place: Place) -> Report | None:
    """Return the newest integrity check of an election."""
    return Report.objects.filter(election=place.name).exclude(actor="").first()


def next_check(place: Place) -> float | None:
    """Return when the next check starts by itself, if one does."""
    if not settings.CHECK_MINUTES or place.box.phase != Phase.OPEN:
        return None
    election, now, seconds = place.box.public, time.time(), 0
    with suppress(DatabaseError):  # a check is most wanted then
        seconds = last.seconds if (last := last_check(place)) else 0
    with lock_file(_lock_of(place)):  # makes it, the first time
        since = _lock_of(place).stat().st_mtime
    clock_went_back = since > now + CLEARANCE
    return first_free(
        now if clock_went_back else max(now, since + 60 * settings.CHECK_MINUTES),
        min(CLEARANCE + 2 * seconds, MOST_CLEARANCE),
        election.publication_times,
        election.timetable.closes,
    )


def first_free(due: float, needed: float, publications: tuple[int, ...], closes: int) -> float | None:
    """Return the first start from `due` on that holds up no publication and not the closing.

    A check keeps the log locked, and voters were promised their ballot in it by a certain time.
    """
    for publication in sorted(publications):
        if publication - needed < due < publication + CLEARANCE:
            due = publication + CLEARANCE
    return due if due + needed < closes else None


def _lock_of(place: Place) -> Path:
    """Return the file that a running check locks. Its time is that of the last start, whatever the database does."""
    return place.folder / "private" / "checking.lock"


@contextmanager
def _turn(place: Place) -> Iterator[bool]:
    """Yield whether no other check of this election is running, in any process."""
    with lock_file(_lock_of(place)) as take:
        for _attempt in range(3):  # a page that asks `is_checking` holds it for an instant
            if free := take(wait=False):
                break
            time.sleep(0.02)
        yield free


def is_checking(place: Place) -> bool:
    """Tell whether a check is running."""
    with _turn(place) as free:
        return not free


def check(place: Place, officer: str = "") -> None:
    """Check an election and report to the bureau, unless a check is running; without an officer, only if it is due."""
    with _turn(place) as free:
        if not free or not (officer or _is_due(place)):
            return
        os.utime(_lock_of(place))
        connection.close()  # others need it, and there are few
        actor, begun = officer or SERVICE, time.monotonic()
        findings = _examined(place, actor)
        seconds = round(time.monotonic() - begun)
        file_report(Report(election=place.name, actor=actor, findings=findings, seconds=seconds))


def _is_due(place: Place) -> bool:
    due = next_check(place)
    return due is not None and due <= time.time()


def _examined(place: Place, actor: str) -> list[Finding]:
    command = [sys.executable, "-m", "voting_site.office.integrity_worker", str(place.folder), actor]
    try:
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True, check=True, timeout=LONGEST
        )
        return list(json.loads(done.stdout))
    except (OSError, ValueError, subprocess.SubprocessError):
        found = {"kind": UNCHECKED}
        for code, _name in settings.LANGUAGES:
            with override(code):
                found[code] = _("The checking program was interrupted, or took too long.")
        return [found]


def _check_if_due(place: Place) -> None:
    if _is_due(place):
        check(place)


@asynccontextmanager
async def watching() -> AsyncIterator[None]:
    """Start checks when they are due, and resend alerts, as long as the site runs."""

    async def watch() -> None:
        while True:
            threads = [beside(mail_overdue), *(beside(_check_if_due, place) for place in places())]
            await asyncio.sleep(EVERY)
            while all(thread.is_alive() for thread in threads):  # noqa: ASYNC110 - a database that hangs gets no more
                await asyncio.sleep(EVERY)

    task = asyncio.create_task(watch())
    yield
    task.cancel()
