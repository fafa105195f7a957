# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores integrity findings for the bureau's page, and emails them with retries until a mail server accepts them."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from datetime import timedelta

from django.conf import settings
from django.core.mail import EmailMessage
from django.db import DatabaseError, connection
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import override

from evote.languages import translate
from evote.office.box.integrity_problem_types import AlertKind
from evote.web._hosting.integrity.findings import NOTICE, UNCHECKED, Finding
from evote.web._hosting.integrity.problems import describe_kind
from evote.web._hosting.screens.page_locale import language
from evote.web._hosting.served_election import ELECTION_FAILURES, is_under_way
from voting_site import site_settings
from voting_site.models import IntegrityReport
from voting_site.outbox.letterhead import Letterhead
from voting_site.outbox.messaging import send_alert
from voting_site.votes import Vote, current_vote, using_vote, vote_with_key

RETRY_INTERVAL = timedelta(minutes=1)
log = logging.getLogger("voting_site")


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
    """Store an alert of the ballot box and email it to the election bureau, in the background."""
    # Rounded like the register, since the time shows when somebody voted.
    minute = timezone.now().replace(second=0, microsecond=0)
    run_in_background(
        file_report, IntegrityReport(vote=vote.key, election=election, time=minute, findings=[found])
    )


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
        told = site_settings.current().alert_addresses if _is_told_by_the_scheduler(report) else ()
        recipients = [address for address in alert_recipients() if address not in told]
        return not (report.findings and recipients) or send_alert(_alert_mail(report, recipients))


def _is_told_by_the_scheduler(report: IntegrityReport) -> bool:
    """Tell whether the job `notify` tells the organiser of these findings, who then needs no second email."""
    if current_vote().desk_id and not current_vote().rehearsal:
        with suppress(*ELECTION_FAILURES):  # better a second email than none
            is_upgrade = all(found["kind"] == AlertKind.SOFTWARE_CHANGED for found in report.findings)
            return is_upgrade or all(is_under_way(folder, time.time()) for folder in current_vote().folders)
    return False


def alert_recipients() -> list[str]:
    """Return who is emailed the current vote's alerts: the site's recipients, and the vote's own."""
    return list(dict.fromkeys([*site_settings.current().alert_addresses, *current_vote().alerts_to]))


def _alert_mail(report: IntegrityReport, recipients: list[str]) -> EmailMessage:
    subjects, bodies = [], []
    for code, _name in settings.LANGUAGES:
        with override(code):
            kinds = dict.fromkeys(finding["kind"] for finding in report.findings)
            grave = not kinds.keys() <= {UNCHECKED, NOTICE}
            subjects.append(_("Alert on the voting site") if grave else _("A check needs attention"))
            context = {
                "report": report,
                "kinds": [translate(language(), describe_kind(kind)) for kind in kinds],
                "advice": [one[code] for one in report.findings if one["kind"] == AlertKind.SOFTWARE_CHANGED],
                "address": current_vote().url,
            }
            bodies.append(render_to_string("office/alert.txt", context))
    return Letterhead.current().unsigned_mail(" / ".join(subjects), "\n".join(bodies), recipients)
