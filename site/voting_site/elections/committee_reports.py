# SPDX-License-Identifier: GPL-3.0-or-later
"""Files the committee's reports: of each integrity check, and of the software that a worker starts with."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from functools import partial
from threading import Thread
from weakref import WeakSet

from django.db import DatabaseError

from evote.box import AlertKind, log_for_operator
from evote.web._hosting.integrity.findings import Finding
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.elections.integrity_alert_emails import file_report, mail_overdue, run_in_background
from voting_site.elections.registry import SiteElection, unfinished_elections
from voting_site.elections.software_check import compare_software, software_finding
from voting_site.models import IntegrityReport

POLL_SECONDS = 15


def report_check(served: SiteElection, findings: list[Finding], actor: str, seconds: int) -> None:
    """File a check's report. A finding about the software gets both releases, and the next step."""
    with suppress(*ELECTION_FAILURES):
        findings = [
            software_finding(served) if found["kind"] == AlertKind.SOFTWARE_CHANGED else found
            for found in findings
        ]
    subject = {"vote": served.vote.key, "election": served.name}
    try:
        file_report(IntegrityReport(actor=actor, findings=findings, seconds=seconds, **subject))
    except DatabaseError as error:  # the check itself has not failed, and the email has left
        log_for_operator(f"The report of a check could not be stored: {type(error).__name__}")


def compare_new_elections(compared: WeakSet[SiteElection]) -> None:
    """Compare the software of each election that this worker has not seen yet."""
    for served in set(unfinished_elections()).difference(compared):
        with suppress(*ELECTION_FAILURES):  # the clock reports those, and this is tried again
            with suppress(DatabaseError):  # the email has left all the same
                compare_software(served)
            compared.add(served)


@asynccontextmanager
async def reporting_to_committees() -> AsyncIterator[None]:
    """While this context is open, compare the software of new elections, and retry unsent emails."""
    threads = dict.fromkeys((mail_overdue, partial(compare_new_elections, WeakSet())), Thread())

    async def watch() -> None:
        while True:
            for work, thread in threads.items():
                if not thread.is_alive():  # what hangs gets no second thread
                    threads[work] = run_in_background(work)
            await asyncio.sleep(POLL_SECONDS)

    task = asyncio.create_task(watch())
    yield
    task.cancel()
