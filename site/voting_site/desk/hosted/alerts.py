# SPDX-License-Identifier: GPL-3.0-or-later
"""The alerts of a hosted election, each with its remedy and the button that applies it.

Spec: RMT-15
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from typing import NamedTuple

from django.conf import settings
from django.urls import reverse
from django.utils.translation import gettext as _

from evote.office.remote.status import Alert
from evote.storage.election.restore_marker import read_restored
from evote.web._hosting.problems import exchange_alerts
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.hosted.restore_summary import describe_backup
from voting_site.desk.roll import voter_import
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import translated, without_rule_id
from voting_site.outbox import status as outbox
from voting_site.support import support_for


class Remedy(NamedTuple):
    """What to do about an alert. The button, if any, posts an `action`, or else leads to `link`."""

    text: str
    button: str
    action: str = ""
    link: str = ""


class DeskAlert(NamedTuple):
    """A problem that the overview shows. One that is not grave stops nothing."""

    text: str
    remedy: Remedy
    is_grave: bool = True


def alerts_of(status: ElectionStatus, offered: set[str]) -> Iterator[DeskAlert]:
    """Yield everything that needs the organiser's attention, given the actions on offer."""
    desk_election, progress = status.desk_election, status.progress
    is_missed = "hours" in offered and time.time() >= status.election.timetable.closes
    if is_missed:
        text = _("The closing time has passed, and the vote was never opened.")
        yield DeskAlert(text, Remedy(_("Choose later hours."), _("Change the hours"), "hours"))
    elif "hours" in offered and _was_submitted_late(status):
        yield DeskAlert(
            _("The opening time has passed, but the vote is not open."), _later_hours(status), is_grave=False
        )
    given_up = exchange_alerts(progress) if progress.abandoned else []
    alerts = {  # several jobs may fail for one cause
        (_with_detail(alert), alert.check): alert for alert in progress.alerts if alert not in given_up
    }
    for (text, _check), alert in alerts.items():
        if not (is_missed and alert.kind == "late"):
            yield DeskAlert(text, _remedy_for(alert, status, offered))
    if progress.closing_lapsed and not progress.restriction:
        text = _(
            "The early closing did not take effect in time. The vote is still open, and closes on %(closes)s."
        )
        again = Remedy("", _("Close now"), link="#close-early-reason")
        yield DeskAlert(text % status.hours, again if "close-early" in offered else Remedy("", ""))
    restored = read_restored(desk_election.folder)
    if restored and restored.cause and restored.outcome == "ended":
        yield DeskAlert(describe_backup(desk_election), Remedy("", ""))
    elif restored and restored.outcome != "draft" and "invite" in offered:
        yield DeskAlert(describe_backup(desk_election), Remedy("", ""), is_grave=False)
    for text in outbox.problems():
        yield DeskAlert(text, _mail_remedy())
    if "contact" in offered and progress.stage != "ended" and not support_for(status.vote):
        text = _("Voters have no way to contact you. Give them an email address.")
        yield DeskAlert(text, Remedy("", _("Enter an address"), link="#support_email"), is_grave=False)
    is_preparing = not (status.to_do or desk_election.was_opened or status.notes.away or status.ending)
    if is_preparing and (text := _sign_in_warning(status)):
        yield DeskAlert(text, _edit(status, "", "electors"), is_grave=False)


def _with_detail(alert: Alert) -> str:
    failing = _("The server could not take the next step, and keeps trying.")
    text = failing if alert.kind == "failure" else translated(alert.text)
    return f"{text} {without_rule_id(alert.detail(language()))}".strip()


def _sign_in_warning(status: ElectionStatus) -> str:
    """Say who cannot sign in. A submitted roll cannot change, so it is not read again for each view of the page."""
    if status.progress.frozen and status.notes.without_account:
        return voter_import.describe_without_account(*status.notes.without_account)
    return voter_import.sign_in_warning(status.desk_election)


def _remedy_for(alert: Alert, status: ElectionStatus, offered: set[str]) -> Remedy:
    if alert.check == "BAK-20":  # the next step gives the choices
        return Remedy(describe_backup(status.desk_election), "")
    match alert.kind:
        case "lapsed":  # it is too late for any remedy
            return Remedy("", "")
        case "gap":
            return Remedy("", _("Continue the vote"), link="#restored")
        case "late" if "hours" in offered or status.may_change:
            return _later_hours(status)
        case "software" if "software" in offered:
            text = _("Ask the site’s administrator whether it was upgraded.")
            return Remedy(text, _("Accept the new software"), link="#software-reason")
        case "software" if {"withdraw", "remind"} <= offered:
            text = _("The trustees must first sign the pending proposal.")
            return Remedy(text, _("Remind them by email"), "remind")
        case "draft" | "key" | "roll" if "unfreeze" in offered or status.may_change:
            return _edit(status, _("Check the election, then submit it for sealing."), "review")
        case "software" | "draft" | "key" | "roll":
            text = _("Ask the site’s administrator to restore what was sealed.")
            return Remedy(text, _("Check again"), "retry")
    if (alert.kind == "meeting" or alert.check == "RMT-22") and "new-key" in offered:
        return Remedy(_("Every trustee then gets a new link."), _("Open a new key meeting"), "new-key")
    return _retry()


def _was_submitted_late(status: ElectionStatus) -> bool:
    """Tell whether trustees are awaited past the opening time with no alert, as after replacing one of them."""
    progress = status.progress
    is_explained = progress.hold or any(alert.kind == "late" for alert in progress.alerts)
    return bool(progress.awaited) and not is_explained and time.time() >= status.election.timetable.opens


def _later_hours(status: ElectionStatus) -> Remedy:
    text = _("It opens as soon as it is ready. If that leaves voters too little time, choose later hours.")
    action = "" if status.may_change else "hours"
    return Remedy(text, _("Change the hours"), action, status.desk_election.page("hours"))


def _edit(status: ElectionStatus, text: str, page: str) -> Remedy:
    if status.may_change:
        return Remedy(text, _("Change the election"), link=status.desk_election.page(page))
    return Remedy(text, _("Return to preparation"), "unfreeze")


def _retry() -> Remedy:
    return Remedy(
        _("If it fails again, pass this message to the site’s administrator."), _("Try again now"), "retry"
    )


def _mail_remedy() -> Remedy:
    if settings.SITE_SETTINGS_FILE:
        text = _("If this lasts, check the account and its limits in the settings.")
        return Remedy(text, _("Open the settings"), link=reverse("site-settings"))
    return _retry()
