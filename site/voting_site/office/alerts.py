# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings on their way to the bureau: kept for its page, and emailed until a mail server accepts them."""

from __future__ import annotations

import logging
import math
import threading
import time
from collections.abc import Callable
from datetime import timedelta

from django.conf import settings
from django.core.mail import EmailMessage
from django.db import DatabaseError, connection
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import override

from evote.languages import say_in
from evote.record.event_translation import read_detail
from voting_site.accounts.messaging import mail_now
from voting_site.models import Report
from voting_site.office.integrity_worker import NOTICE, REFUSED, UNCHECKED, Finding
from voting_site.time_formatting import language

AGAIN = timedelta(minutes=1)
SAME_ALERT = 600  # seconds
log = logging.getLogger("voting_site")
_raising = threading.Lock()
_raised: dict[tuple[str, str, str], float] = {}


def beside(work: Callable[..., object], *given: object) -> threading.Thread:
    """Start work that no request waits for. What it raises is logged by its class alone."""

    def run() -> None:
        try:
            work(*given)
        except Exception as error:  # noqa: BLE001 - a database may be away for a while
            log.error("The bureau's watch failed: %s", type(error).__name__)  # noqa: TRY400 - no traceback
        finally:
            connection.close()

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return thread


def raise_alert(election: str, found: Finding) -> None:
    """Tell the bureau of something noticed during a vote; of the same thing, once in ten minutes per process."""

    def once() -> None:
        with _raising:
            key = (election, found["kind"], found["en"])
            if time.monotonic() < _raised.get(key, -math.inf) + SAME_ALERT:
                return
            _raised[key] = time.monotonic()
        minute = timezone.now().replace(
            second=0, microsecond=0
        )  # a voter was here: no finer than the register
        file_report(Report(election=election, time=minute, findings=[found]))

    beside(once)


def file_report(report: Report) -> None:
    """Keep a report, and email it at once if it has findings, even while the site's database is away."""
    report.mail_due = timezone.now() + AGAIN if report.findings else None
    try:
        report.save()
    except DatabaseError:
        _mail(report)
        raise
    _deliver(report)


def mail_overdue() -> None:
    """Try again to send what no mail server has accepted. Of several processes, one takes each report."""
    for report in Report.objects.filter(mail_due__lt=timezone.now()):
        if Report.objects.filter(pk=report.pk, mail_due=report.mail_due).update(
            mail_due=timezone.now() + AGAIN
        ):
            _deliver(report)


def _deliver(report: Report) -> None:
    if _mail(report):
        Report.objects.filter(pk=report.pk).update(mail_due=None)


def _mail(report: Report) -> bool:
    """Send the kinds of the findings, which the public log has too; their details stay behind the sign-in."""
    if not (report.findings and settings.ALERTS_TO):
        return True
    subjects, bodies = [], []
    for code, _name in settings.LANGUAGES:
        with override(code):
            kinds = dict.fromkeys(one["kind"] for one in report.findings)
            grave = not kinds.keys() <= {UNCHECKED, NOTICE}
            subjects.append(_("Alert on the voting site") if grave else _("A check needs attention"))
            told = {"report": report, "kinds": [*map(_in_words, kinds)], "address": settings.SITE_ADDRESS}
            bodies.append(render_to_string("office/alert.txt", told))
    return mail_now(EmailMessage(" / ".join(subjects), "\n".join(bodies), to=settings.ALERTS_TO))


def _in_words(kind: str) -> str:
    ours = {
        UNCHECKED: _("the check could not be completed, which says nothing about the election"),
        NOTICE: _("a file was repaired, or part of the check could not be made"),
        REFUSED: _("the election’s files or settings were refused"),
    }
    return ours.get(kind) or say_in(language(), read_detail(kind, str))
