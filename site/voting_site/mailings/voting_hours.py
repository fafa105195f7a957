# SPDX-License-Identifier: GPL-3.0-or-later
"""What a message or a letter says of when to vote, in the state that the vote is in as it is written."""

from __future__ import annotations

from typing import Literal

from evote.web._hosting.screens.mailing_wording import ballot_notices, hours_of
from evote.web._hosting.screens.paper_notices import PaperNotices
from evote.web._hosting.screens.vote_state import VoteState
from evote.web._hosting.screens.vote_status import vote_status_of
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
    hours = [(title, hours_of(status, closing_only=closing_only)) for title, status in statuses]
    if len({text for _title, text in hours}) > 1:
        return "\n".join(filter(None, [event, *(f"{title} – {text}" for title, text in hours)]))
    return hours_of(statuses[0][1], closing_only=closing_only, event=event)


def further_notices(paper: _PaperDetail | None = "all") -> list[str]:
    """Return the current vote's suspended ballots, how it may end, and how to vote on paper."""
    lines = ballot_notices(VoteState(served_elections()), overall_status())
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


def continued_phases() -> set[str]:
    """Return the phases of the current vote's elections that have continued after a restore."""
    return {one.phase for one in map(vote_status_of, served_elections()) if one.restore == "continued"}


def has_stopped_election() -> bool:
    """Tell whether one of the current vote's elections cannot continue after a restore or a loss of data."""
    return any(vote_status_of(served).restore == "stopped" for served in served_elections())
