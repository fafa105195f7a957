# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports to each committee if a worker starts with other software, and retries the reports' emails."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, suppress
from functools import partial
from threading import Thread
from weakref import WeakSet

from django.db import DatabaseError

from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.elections.integrity_alert_emails import mail_overdue, run_in_background
from voting_site.elections.registry import SiteElection, unfinished_elections
from voting_site.elections.software_check import compare_software

POLL_SECONDS = 15


def compare_new_elections(compared: WeakSet[SiteElection]) -> None:
    """Compare the software of each election that this worker has not seen yet."""
    for served in set(unfinished_elections()).difference(compared):
        with suppress(*ELECTION_FAILURES):  # the scheduler reports those, and this is tried again
            with suppress(DatabaseError):  # the email has left all the same
                compare_software(served, served.vote)
            compared.add(served)


@asynccontextmanager
async def reporting_to_committees() -> AsyncIterator[None]:
    """While this context is open, compare the software of new elections, and retry unsent emails."""
    threads: dict[Callable[[], None], Thread] = dict.fromkeys(
        (mail_overdue, partial(compare_new_elections, WeakSet())), Thread()
    )

    async def watch() -> None:
        while True:
            for work, thread in threads.items():
                if not thread.is_alive():  # what hangs gets no second thread
                    threads[work] = run_in_background(work)
            await asyncio.sleep(POLL_SECONDS)

    task = asyncio.create_task(watch())
    yield
    task.cancel()
