# SPDX-License-Identifier: GPL-3.0-or-later
"""What a message or a letter says of when to vote, in the state that the vote is in as it is written."""

from __future__ import annotations

from datetime import datetime
from itertools import chain
from typing import Literal

from django.utils.translation import gettext as _

from evote.web._hosting.screens.counting_notices import counting_notices
from evote.web._hosting.screens.paper_notices import PaperNotices
from evote.web._hosting.screens.time_formatting import day_and_time, time_with_zone, zone_words
from evote.web._hosting.screens.vote_state import VoteState
from evote.web._hosting.screens.vote_status import VoteStatus, vote_status_of
from voting_site.elections.registry import served_elections
from voting_site.presentation.page_context import overall_status

_PaperDetail = Literal["all", "hours-and-secrecy", "hours"]
"""How much is said of paper voting. Text messages are billed by length, and leave the rest to the site."""


def current_hours(*, closing_only: bool = False, paper: _PaperDetail | None = "all") -> str:
    """Return `online_hours` followed by `further_notices`."""
    return "\n".join([online_hours(closing_only=closing_only), *further_notices(paper)])


def online_hours(*, closing_only: bool = False, event: str = "") -> str:
    """Return the current vote's hours in a sentence, or by election if they differ. With `event`, name the vote."""
    statuses = [(served.manifest.title, vote_status_of(served)) for served in served_elections()]
    hours = [(title, _hours_of(status, closing_only=closing_only)) for title, status in statuses]
    if len({text for _title, text in hours}) > 1:
        return "\n".join(filter(None, [event, *(f"{title} – {text}" for title, text in hours)]))
    return _hours_of(statuses[0][1], closing_only=closing_only, event=event)


def further_notices(paper: _PaperDetail | None = "all") -> list[str]:
    """Return the current vote's suspended ballots, how it may end, and how to vote on paper."""
    lines = []
    if not overall_status().suspended:
        titles = dict.fromkeys(chain(*VoteState(served_elections()).suspended.values()))
        lines += [_("Suspended for now: %(ballot)s") % {"ballot": title} for title in titles]
    if overall_status().phase in ("before", "open"):
        lines += counting_notices(
            (served.manifest for served in served_elections()), is_closed=bool(overall_status().closed_early)
        )
    return lines + paper_lines(paper) if paper else lines


def paper_lines(detail: _PaperDetail = "all") -> list[str]:
    """Return what voters are told of paper voting while it is possible, by election if that differs."""
    papers = [(served.manifest.title, vote_status_of(served).open_paper) for served in served_elections()]
    differ = len({paper and paper.hours for _title, paper in papers}) > 1
    lines = (
        f"{title} – " * differ + line for title, paper in papers if paper for line in _told(paper, detail)
    )
    return list(dict.fromkeys(lines))


def _told(paper: PaperNotices, detail: _PaperDetail) -> list[str]:
    if detail == "all":
        return paper.lines
    return [paper.hours] if detail == "hours" else [paper.hours, paper.secrecy]


def closed_notice(status: VoteStatus) -> str:
    """Say that online ballots are no longer taken; "" if they are, or will be."""
    if status.phase in ("before", "open"):
        return ""
    return _("Online voting is closed") + "." if status.open_paper else _("Voting is over.")


def continued_phases() -> set[str]:
    """Return the phases of the current vote's elections that have continued after a restore."""
    return {one.phase for one in map(vote_status_of, served_elections()) if one.restore == "continued"}


def has_stopped_election() -> bool:
    """Tell whether one of the current vote's elections cannot continue after a restore or a loss of data."""
    return any(vote_status_of(served).restore == "stopped" for served in served_elections())


def _hours_of(status: VoteStatus, *, closing_only: bool = False, event: str = "") -> str:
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
