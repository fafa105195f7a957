# SPDX-License-Identifier: GPL-3.0-or-later
"""What the overview and the trustees' mail say while an election on the server waits for its paper count."""

from __future__ import annotations

from django.utils.translation import gettext as _

from evote._core.record import paths
from evote.storage.election.record_folder import ElectionFolder
from voting_site.desk.status import ElectionStatus


def describe_paper_step(status: ElectionStatus) -> str:
    """Return what the paper count waits for; "" if the election is at another step."""
    progress = status.progress
    if not progress.paper or status.desk_election.is_file_closed:
        return ""
    if progress.paper == "awaited":
        return " ".join(_before_the_figures(status))
    if progress.server_held:
        if progress.stage == "minutes" and progress.can_end and not progress.remarks_closed:
            return _(
                "Read the result below. Once you confirm it, the paper count can no longer be corrected."
            )
    elif progress.stage == "paper":
        return _("The trustees compare the figures with the count sheets, sign them and decrypt.")
    elif progress.paper == "proposed":
        return _(
            "The correction of the paper count is waiting for the trustees’ signatures. The minutes follow."
        )
    return ""


def _before_the_figures(status: ElectionStatus) -> list[str]:
    progress = status.progress
    if progress.server_held:
        printing = _("Print the attendance list, which shows who may still vote on paper.")
    elif progress.sheets_fetched:
        printing = _("A trustee has fetched the attendance list.")
    else:
        printing = _("One trustee must open their page, and print the attendance list and count sheets.")
    return [
        _("Online voting is over."),
        printing,
        _("Once the paper ballots are counted, enter the figures here."),
    ]


def paper_notice(status: ElectionStatus) -> str:
    """Return the kind of notice that is due while figures are awaited or proposed, or ""."""
    progress = status.progress
    if progress.paper == "proposed":
        return "paper" if progress.stage == "paper" else "correction"
    if not progress.sheets_fetched:
        return "print"
    if not status.election.checking_minutes:
        return ""
    is_closed = ElectionFolder(status.desk_election.folder).record.has(paths.CLOSE)
    return "list" if is_closed else "close-before-paper"
