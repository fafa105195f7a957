# SPDX-License-Identifier: GPL-3.0-or-later
"""Emails the site's alert addresses when a hosted election needs a person: an alert, a failing step or a tie.

Spec: RMT-15
"""

from __future__ import annotations

import math
import time
from collections.abc import Iterable
from typing import Final

from django.conf import settings
from django.utils import translation
from django.utils.translation import gettext as _

from evote.errors import EvoteError
from evote.frontend.files import read_restored
from evote.software import software
from voting_site import site_settings
from voting_site.desk.election_folders import DeskElection, read_json, write_json
from voting_site.desk.hosted.restore_summary import describe_backup
from voting_site.desk.hosted.status import alert_text, tie_notice
from voting_site.elections.software_check import describe_software_change, proposed_software
from voting_site.form_validation import FormError, translated
from voting_site.office.organisers.accounts import organisers
from voting_site.outbox.letterhead import Letterhead
from voting_site.outbox.messaging import send_alert

_FILE: Final = "alerts-mailed.json"
_SOFTWARE: Final = "software RMT-15"
_RESTRICTED: Final = "restricted"
_QUIET_SECONDS: Final = 3600
"""A problem that goes and comes back within this time of its email is not reported again."""


def send_due_alerts(desk_election: DeskElection, failed_jobs: Iterable[str]) -> None:
    """Email each problem once while it lasts. Raise `FormError` unless the mail server accepts the message."""
    recipients = site_settings.current().alert_addresses
    if not recipients and not read_restored(desk_election.folder):
        return
    with translation.override(desk_election.notes.language or settings.LANGUAGE_CODE):
        event, problems = _problems(desk_election, failed_jobs)
        before, now = read_json(desk_election.desk_path(_FILE)) or {}, time.time()
        mailed = {key: when for key, when in before.items() if key in problems or now < when + _QUIET_SECONDS}
        new = {key: text for key, text in problems.items() if key not in mailed}
        if any(key.startswith(_RESTRICTED) for key in new):  # they must decide before the closing time
            staff = [*(one.email for one in organisers()), *desk_election.notes.trustee_emails.values()]
            recipients = tuple(dict.fromkeys(filter(None, [*recipients, *staff])))
        if new and recipients:
            subject = _("An election needs attention: %(event)s") % {"event": event}
            lines = (event, *dict.fromkeys(new.values()), f"{settings.SITE_ADDRESS}{desk_election.url}")
            letterhead = Letterhead.of_folders([desk_election.folder])
            if not send_alert(letterhead.unsigned_mail(subject, "\n\n".join(lines), recipients)):
                raise FormError(_("The alert may not have been emailed."))
            mailed |= dict.fromkeys(new, now)
    if mailed != before:
        write_json(desk_election.desk_path(_FILE), mailed)


def next_expiry(desk_election: DeskElection) -> float:
    """Return when `send_due_alerts` must next forget an emailed problem, so as to report it if it comes back."""
    mailed: dict[str, float] = read_json(desk_election.desk_path(_FILE)) or {}
    ends = (when + _QUIET_SECONDS for when in mailed.values())
    return min((end for end in ends if end > time.time()), default=math.inf)


def _problems(desk_election: DeskElection, failed_jobs: Iterable[str]) -> tuple[str, dict[str, str]]:
    """Return the election's name, and a sentence for each problem by a key. Causes stay behind the sign-in."""
    failing = _("The server could not take the next step, and keeps trying.")
    problems = {f"job {job}": failing for job in failed_jobs}
    try:
        progress = desk_election.exchange.status()
    except (EvoteError, OSError):  # the other jobs fail on it too, and that is what is reported
        return desk_election.name, problems
    if progress.abandoned:  # the organiser has given up on what was wrong
        return progress.event, problems
    problems |= {f"{alert.kind} {alert.check}": alert_text(alert, progress) for alert in progress.alerts}
    if progress.restriction and (restored := read_restored(desk_election.folder)):
        text = problems.pop(f"{progress.restriction} BAK-20")
        # A backup may remember the email about an earlier restore.
        problems[f"{_RESTRICTED} {restored.backup_time}"] = f"{text} {describe_backup(desk_election)}"
    if _SOFTWARE in problems:
        if _is_being_accepted(desk_election):
            del problems[_SOFTWARE]
        elif (approved := desk_election.office.election.software) != software():
            problems[_SOFTWARE] += f" {describe_software_change(approved, software())}"
            if progress.key_notice:
                problems[_SOFTWARE] += f" {translated(progress.key_notice)}"
    if progress.stage == "tie":
        problems["tie"] = tie_notice(progress)
    return progress.event, problems


def _is_being_accepted(desk_election: DeskElection) -> bool:
    """Tell whether the server, which holds the key, is about to accept the installed software or has just done so.

    The job that signs runs beside this one, and notes the difference a moment before it removes it.
    """
    before = desk_election.office.election
    if not before.manifest.policy.is_server_held:
        return False
    proposed = proposed_software(desk_election.folder, before)
    return software() in (proposed, desk_election.office.election.software)
