# SPDX-License-Identifier: GPL-3.0-or-later
"""Integrity checks that start by themselves while the vote is open, or when the bureau asks."""

from __future__ import annotations

import asyncio
import json
import subprocess
import sys
import time
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager

from django.conf import settings
from django.db import connection
from django.utils.translation import gettext as _
from django.utils.translation import override

from evote.box import Phase
from evote.files import lock_file
from evote.record import layout
from evote.record.acts import Opening
from voting_site.box import Place, places
from voting_site.models import Report
from voting_site.office.alerts import beside, file_report, mail_overdue
from voting_site.office.examining import UNCHECKED, Finding

SERVICE = "service"
"""The actor of checks that start by themselves."""
EVERY = 15  # seconds between looks at the clock
CLEARANCE = 60  # seconds


def last_check(place: Place) -> Report | None:
    """Return the newest integrity check of an election."""
    return Report.objects.filter(election=place.name).exclude(actor="").first()


def next_check(place: Place) -> float | None:
    """Return when the next check starts by itself, if one does."""
    if not settings.CHECK_MINUTES or place.box.phase != Phase.OPEN:
        return None
    last, election = last_check(place), place.box.public
    since = last.time.timestamp() if last else place.record.read(layout.OPEN, Opening).time
    return first_free(
        max(time.time(), since + 60 * settings.CHECK_MINUTES),
        CLEARANCE + 2 * (last.seconds if last else 0),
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


@contextmanager
def _turn(place: Place) -> Iterator[bool]:
    """Yield whether no other check of this election is running, in any process."""
    with lock_file(place.folder / "private" / "checking.lock") as take:
        for _attempt in range(3):  # a page that asks `is_checking` holds it for an instant
            if free := take(wait=False):
                break
            time.sleep(0.02)
        yield free


def is_checking(place: Place) -> bool:
    """Tell whether a check is running."""
    with _turn(place) as free:
        return not free


def check(place: Place, actor: str = SERVICE) -> None:
    """Check an election and report to the bureau, unless a check is running already."""
    with _turn(place) as free:
        if not free or (actor == SERVICE and not _is_due(place)):
            return
        connection.close()  # others need it, and there are few
        begun = time.monotonic()
        findings = _examined(place, actor)
        seconds = round(time.monotonic() - begun)
        file_report(Report(election=place.name, actor=actor, findings=findings, seconds=seconds))


def _is_due(place: Place) -> bool:
    due = next_check(place)
    return due is not None and due <= time.time()


def _examined(place: Place, actor: str) -> list[Finding]:
    command = [sys.executable, "-m", "voting_site.office.examining", str(place.folder), actor]
    try:
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=True)
        return list(json.loads(done.stdout))
    except (OSError, ValueError, subprocess.CalledProcessError):
        found = {"kind": UNCHECKED}
        for code, _name in settings.LANGUAGES:
            with override(code):
                found[code] = _("The program that checks was interrupted.")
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
