# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores integrity findings for the bureau's page, and emails them with retries until a mail server accepts them."""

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

from evote.box import AlertKind
from evote.frontend.text import translate, translate_event_detail
from evote.web._hosting.screens.page_locale import language
from voting_site import site_settings
from voting_site.integrity_check_subprocess import NOTICE, REFUSED, UNCHECKED, Finding
from voting_site.models import IntegrityReport
from voting_site.outbox.letterhead import Letterhead
from voting_site.outbox.messaging import send_alert
from voting_site.votes import Vote, current_vote, using_vote, vote_with_key

RETRY_INTERVAL = timedelta(minutes=1)
DUPLICATE_ALERT_SECONDS = 600
"""The time during which a process does not repeat the same alert."""
log = logging.getLogger("voting_site")
_alert_lock = threading.Lock()
_last_raised: dict[tuple[str, str, str], float] = {}


def run_in_background(work: Callable[..., object], *args: object) -> threading.Thread:
    """Run a function in a daemon thread and return the thread. Only the class of an exception is logged."""

    def run() -> None:
        try:
            work(*args)
        except Exception as error:  # noqa: BLE001 - a database may be away for a while
            log.error("The committee's watch failed: %s", type(error).__name__)  # noqa: TRY400 - no traceback
        finally:
            connection.close()

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return thread


def raise_alert(election: str, found: Finding, vote: Vote) -> None:
    """Store an integrity alert and email it to the election bureau, in the background.

    Each process drops duplicates of an alert for ten minutes.
    """

    def report_unless_duplicate() -> None:
        with _alert_lock:
            key = (election, found["kind"], found["en"])
            if time.monotonic() < _last_raised.get(key, -math.inf) + DUPLICATE_ALERT_SECONDS:
                return
            _last_raised[key] = time.monotonic()
        # Rounded like the register, since the time shows when somebody voted.
        minute = timezone.now().replace(second=0, microsecond=0)
        file_report(IntegrityReport(vote=vote.key, election=election, time=minute, findings=[found]))

    run_in_background(report_unless_duplicate)


def file_report(report: IntegrityReport) -> None:
    """Save an integrity report and email any findings to the bureau at once, even if the database is down."""
    report.mail_due = timezone.now() + RETRY_INTERVAL if report.findings else None
    try:
        report.save()
    except DatabaseError:
        _mail(report)
        raise
    _deliver(report)


def mail_overdue() -> None:
    """Retry the integrity alert emails that no mail server has accepted yet. Only one process retries each."""
    for report in IntegrityReport.objects.filter(mail_due__lt=timezone.now()):
        if IntegrityReport.objects.filter(pk=report.pk, mail_due=report.mail_due).update(
            mail_due=timezone.now() + RETRY_INTERVAL
        ):
            _deliver(report)


def _deliver(report: IntegrityReport) -> None:
    if _mail(report):
        IntegrityReport.objects.filter(pk=report.pk).update(mail_due=None)


def _mail(report: IntegrityReport) -> bool:
    """Email the bureau which kinds of problem an integrity report found; return False if sending failed.

    The details are left out: reading them needs a sign-in. Only the software's releases, which are public, are named.
    """
    with using_vote(vote_with_key(report.vote) or Vote()):
        return not (report.findings and alert_recipients()) or send_alert(_alert_mail(report))


def alert_recipients() -> list[str]:
    """Return who is emailed the current vote's alerts: the site's recipients, and the vote's own."""
    return list(dict.fromkeys([*site_settings.current().alert_addresses, *current_vote().alerts_to]))


def _alert_mail(report: IntegrityReport) -> EmailMessage:
    subjects, bodies = [], []
    for code, _name in settings.LANGUAGES:
        with override(code):
            kinds = dict.fromkeys(finding["kind"] for finding in report.findings)
            grave = not kinds.keys() <= {UNCHECKED, NOTICE}
            subjects.append(_("Alert on the voting site") if grave else _("A check needs attention"))
            context = {
                "report": report,
                "kinds": [*map(_describe_kind, kinds)],
                "advice": [one[code] for one in report.findings if one["kind"] == AlertKind.SOFTWARE_CHANGED],
                "address": current_vote().url,
            }
            bodies.append(render_to_string("office/alert.txt", context))
    return Letterhead.current().unsigned_mail(" / ".join(subjects), "\n".join(bodies), alert_recipients())


def _describe_kind(kind: str) -> str:
    ours = {
        UNCHECKED: _("the check could not be completed, which says nothing about the election"),
        NOTICE: _("a file was repaired, or part of the check could not be made"),
        REFUSED: _("the election’s files or settings were refused"),
    }
    return ours.get(kind) or translate(language(), translate_event_detail(kind, str))
