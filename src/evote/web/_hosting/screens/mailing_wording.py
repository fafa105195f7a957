# SPDX-License-Identifier: GPL-3.0-or-later
"""What the site and `Elections` write to voters, in the active language. Nothing depends on whether one has voted."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from itertools import chain
from typing import NamedTuple

from evote._core.manifest.model import Election
from evote.web._hosting.screens.counting_notices import counting_notices
from evote.web._hosting.screens.page_locale import gettext as _
from evote.web._hosting.screens.time_formatting import day_and_time, time_with_zone, zone_words
from evote.web._hosting.screens.vote_state import VoteState
from evote.web._hosting.screens.vote_status import VoteStatus


class Wording(NamedTuple):
    """A message to a voter. The `lead` comes before an organiser's own text, names the vote and gives the link."""

    subject: str
    paragraphs: Sequence[str]
    text_message: str = ""
    lead: Sequence[str] = ()

    def body(self, event: str, name: str = "", own_text: str = "") -> str:
        """Return the text of the email to the voter of this name."""
        heading = lines("" if self.lead else event, name and _("For %(name)s") % {"name": name})
        return "\n\n".join(filter(None, (heading, *self.lead, own_text, *self.paragraphs)))


def lines(*texts: str) -> str:
    """Join those that are not empty."""
    return "\n".join(filter(None, texts))


def invitation(event: str, hours: str, link: str, paragraphs: Sequence[str], *, is_update: bool) -> Wording:
    """Word an invitation, given the sentences with its hours and its link."""
    update = _("The election has changed: check its hours. This message replaces any earlier one.")
    lead = [lines(update if is_update else "", hours), link]
    return Wording(_("Vote: %(event)s") % {"event": event}, paragraphs, lead=lead)


def reminder(event: str, hours: str, link: str, paragraphs: Sequence[str]) -> Wording:
    """Word a reminder."""
    ignore = _("If you have cast all your ballots, ignore this message.")
    subject = _("Reminder: %(event)s") % {"event": event}
    return Wording(subject, [*paragraphs, ignore], lead=[hours, link_to_vote(link)])


def results(event: str, url: str) -> Wording:
    """Say that the vote at an address has its results."""
    text = _("The results of the vote are published: %(link)s") % {"link": f"{url}results/"}
    return Wording(_("Results: %(event)s") % {"event": event}, [text], text)


def loss_subject(event: str) -> str:
    """Return the subject of the news that ballots may be lost."""
    return _("Check that your vote is recorded: %(event)s") % {"event": event}


def link_to_vote(link: str) -> str:
    """Introduce the link."""
    return _("To vote: %(link)s") % {"link": link}


def proxy_held(giver: str) -> str:
    """Tell a holder whose proxy they have."""
    return _("You also vote in place of %(name)s, who gave you a proxy.") % {"name": giver}


def proxy_given(holder: str) -> str:
    """Tell a giver who has theirs."""
    return _("%(name)s holds your proxy, and votes in your place.") % {"name": holder}


def voting_code_notice(elections: Iterable[Election]) -> str:
    """Say that a voting code is needed, if it is."""
    notice = _("You also need the voting code that the election committee sends by letter.")
    return notice if any(election.issuer for election in elections) else ""


def ballot_notices(vote: VoteState, status: VoteStatus) -> list[str]:
    """Return a vote's suspended ballots, and how it may end."""
    notices = []
    if not status.suspended:
        titles = dict.fromkeys(chain(*vote.suspended.values()))
        notices += [_("Suspended for now: %(ballot)s") % {"ballot": title} for title in titles]
    if status.phase in ("before", "open"):
        manifests = (served.manifest for served in vote.elections)
        notices += counting_notices(manifests, is_closed=bool(status.closed_early))
    return notices


def closed_notice(status: VoteStatus) -> str:
    """Say that online ballots are no longer taken; "" if they are, or will be."""
    if status.phase in ("before", "open"):
        return ""
    return _("Online voting is closed") + "." if status.open_paper else _("Voting is over.")


def hours_of(status: VoteStatus, *, closing_only: bool = False, event: str = "") -> str:
    """Return one election's hours; with `closing_only`, leave out an opening that has passed."""
    if irregular := _irregular_hours(status):
        return f"{event} – {irregular}" if event else irregular
    if not (closing_only and status.phase == "open"):
        return planned_hours(status.opens, status.closes, event)
    values = {"time": time_with_zone(status.closes), "event": event}
    if event:
        return _("Voting in “%(event)s” closes on %(time)s.") % values
    return _("Voting closes on %(time)s.") % values


def _irregular_hours(status: VoteStatus) -> str:
    """Say why an election does not take ballots at its planned hours; "" if it does."""
    closing = {"time": time_with_zone(status.closes)}
    if status.interrupted:
        return status.restore_notice
    if closed := closed_notice(status):
        return closed
    if status.suspended:
        return _("Voting is suspended for now. It is due to close on %(time)s.") % closing
    if status.missed:
        return _("Voting did not open as planned.")
    if status.held or status.late:
        return _("Voting has not opened yet. It is due to close on %(time)s.") % closing
    return ""


def planned_hours(opens: datetime, closes: datetime, event: str = "") -> str:
    """Return the hours of an election that nothing delays. With `event`, name the vote."""
    values = {"opens": day_and_time(opens), "closes": day_and_time(closes), "zone": zone_words()}
    if event:
        text = _("You are invited to vote in “%(event)s”, from %(opens)s to %(closes)s (%(zone)s).")
        return text % (values | {"event": event})
    return _("Voting runs from %(opens)s to %(closes)s (%(zone)s).") % values
