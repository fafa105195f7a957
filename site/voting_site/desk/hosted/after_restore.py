# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser's choices for a vote that was restored from a backup.

BAK-21: After a restore, the desk offers only what BAK-6 allows, and emails organisers and trustees once for each
restriction.

Spec: BAK-21
"""

from __future__ import annotations

import time

from django.utils.translation import gettext as _

from evote.storage.election.restore_marker import read_restored
from voting_site.desk.hosted.amendment_text import pending_amendment
from voting_site.desk.status import ElectionStatus, NextStep


def next_after_restore(status: ElectionStatus) -> NextStep:
    """Return the organiser's choices for a vote that is halted, can only be cancelled, or is read-only."""
    progress = status.progress
    if progress.restriction == "read-only":
        text = _(
            "Ask the site’s administrator for a later backup and the recovery folder. Failing that, trustees who have "
            "a copy of the closed ballot box can count it. Otherwise, hold the vote again."
        )
        if (restored := read_restored(status.desk_election.folder)) and restored.cause:
            text = _(
                "Trustees who have a copy of the closed ballot box can count it. Otherwise, hold the vote again."
            )
        if status.desk_election.is_purged:
            text = _("The voters’ accounts and personal data have been erased.")
        return NextStep(text, _("Hold it again"), page="copy")
    if pending_amendment(status):
        return NextStep(
            _("The server is putting your change into force.")
            if progress.server_held
            else _("The trustees must first sign the pending proposal.")
        )
    if progress.restriction == "cancel-only":
        return NextStep(
            _(
                "Ask the site’s administrator whether the backup can be restored with the recovery folder. If not, "
                "cancel this vote, and hold it again."
            )
        )
    if time.time() < status.desk_election.office.election.timetable.closes:
        button = _("Continue the vote")
        text = (
            _(
                "Continue the vote, or cancel it. Voters whose ballot was lost can vote again until %(closes)s. "
                "If that is too soon, extend the vote first."
            )
            % status.hours
        )
    else:
        button = _("Count the ballots that were kept")
        text = _(
            "The closing time has passed, so nobody can vote again. If the lost ballots could change the result, "
            "cancel the vote."
        )
    sentences = [text, _("The minutes will mention this incident.")]
    if not progress.server_held:
        sentences.append(_("Your choice takes effect once the trustees have signed it."))
    return NextStep(" ".join(sentences), button, action="continue")
