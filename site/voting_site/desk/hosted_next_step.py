# SPDX-License-Identifier: GPL-3.0-or-later
"""What must be done next in an election on the server."""

from __future__ import annotations

from typing import TYPE_CHECKING

from django.utils.translation import gettext as _

from voting_site.desk.next_step import NextStep
from voting_site.desk.wizard_thread import running_wizard
from voting_site.result_publishing import is_published

if TYPE_CHECKING:
    from voting_site.desk.election_stage_and_next_step import ElectionStatus


def next_on_server(status: ElectionStatus) -> NextStep:
    """Return what the organiser or the trustees must do next on the server, with the button for it."""
    if running_wizard(status.desk_election):
        return NextStep(_("A session is under way."), _("Return to the session"), page="session")
    if status.desk_election.is_copy:
        text = _(
            "These files come from the bureau. Have your share of the key and your activation code ready."
        )
        return NextStep(text, _("See what is due from me"), action="trustee")
    if status.notes.away:
        return NextStep(_("The bureau has this election."), _("Receive it back"), page="receive")
    if status.stage == 0:
        return NextStep(
            _("Finish preparing the election."), _("Continue preparing"), page=status.notes.to_do[0]
        )
    if status.is_in_grace:
        text = _(
            "Voters who were signed in at the closing can still finish. The count can start at %(count)s."
        )
        return NextStep(text % status.hours)
    counted = status.stage == 5 and is_published(status.desk_election.folder)
    if counted and status.is_online:
        if status.notes.rehearsal:
            return NextStep(_("The rehearsal is over. Read its results and minutes, then leave it."))
        return NextStep(_("Print the minutes, and have the bureau sign them by hand."))
    return _next_by_stage(status)


def _next_by_stage(status: ElectionStatus) -> NextStep:
    hand_back = _("Hand over to the bureau")
    if status.stage == 1:
        return NextStep(
            _("The bureau creates the key and seals the election, on its own laptop."),
            hand_back,
            action="hand-over",
        )
    if status.stage == 5 and not is_published(status.desk_election.folder):
        return NextStep(_("The bureau has yet to prepare the minutes."), hand_back, action="hand-over")
    if status.stage != 4 and not status.is_online:
        return NextStep(_("Voters cannot see this election yet."), _("Put it online"), action="put-online")
    if status.stage == 2:
        return NextStep(
            _("The bureau opens the vote on %(opens)s, on its own laptop.") % status.hours,
            hand_back,
            action="hand-over",
        )
    if status.stage == 3:
        text = _("Nothing to do until the vote closes on %(closes)s. The count can start at %(count)s.")
        return NextStep(text % status.hours)
    return NextStep(_("Voting is over. The bureau counts on its own laptop."), hand_back, action="hand-over")
