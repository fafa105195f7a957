# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the amendment that awaits the trustees' signatures, and describes it for the overview and for their mail."""

from __future__ import annotations

from django.utils.translation import gettext as _

from evote._core.record.amendments import (
    Amendment,
    CancelChange,
    HoursChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
)
from evote.storage.election.restore_marker import read_restored
from evote.storage.files import is_file, read_bounded
from evote.web._hosting.contest_titles import titles_of
from evote.web._hosting.screens.paper_notices import PaperNotices
from evote.web._hosting.screens.time_formatting import day_and_time, from_timestamp
from voting_site.desk.status import ElectionStatus


def pending_amendment(status: ElectionStatus) -> Amendment | None:
    """Return the amendment that was proposed and is not in force yet (BOX-14), if any."""
    file = status.desk_election.folder / "acts" / f"{status.progress.act}.json"
    if status.progress.act.startswith("amend-") and is_file(file):
        return Amendment.from_bytes(read_bounded(file, Amendment.max_bytes))
    return None


def describe_pending_amendment(status: ElectionStatus) -> str:
    """Return what the pending amendment would change, and why; "" if there is none."""
    amendment = pending_amendment(status)
    if amendment is None:
        return ""
    if (restored := read_restored(status.desk_election.folder)) and amendment.reason == restored.reason:
        return _("Continue the vote without the ballots that may have been lost.")
    titles = titles_of(status.election)
    match change := amendment.change:
        case HoursChange() if (
            not status.progress.server_held
            and change.closes < status.desk_election.office.election.timetable.closes
        ):
            what = _(
                "Close the vote early, on %(closes)s. Unless this is signed by then, voting goes on."
            ) % {"closes": day_and_time(from_timestamp(change.closes))}
        case HoursChange():
            what = _("Close the vote on %(closes)s.") % {
                "closes": day_and_time(from_timestamp(change.closes))
            }
            if change.paper:
                what += f" {PaperNotices(change.paper).hours}"
        case SuspendChange() | ResumeChange():
            words = (
                _("Suspend voting in “%(ballots)s”.")
                if isinstance(change, SuspendChange)
                else _("Resume voting in “%(ballots)s”.")
            )
            what = words % {"ballots": ", ".join(titles[contest] for contest in change.contests or titles)}
        case CancelChange():
            what = _("Cancel the vote, with no result.")
        case SoftwareChange():
            what = _("Accept the software that is now installed.")
        case _other:
            what = _("Replace the key that signs the voters’ receipts.")
    return f"{what} " + _("Reason: %(reason)s") % {"reason": amendment.reason}
