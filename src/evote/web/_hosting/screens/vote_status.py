# SPDX-License-Identifier: GPL-3.0-or-later
"""An election's phase and hours as its voters are told them."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime

from evote._internal.clock import Clock, system_clock
from evote.office.box.election_phase import Phase, is_past_grace
from evote.web._hosting.page_memo import once_per_page
from evote.web._hosting.screens.endings import Ending, early_closing_reason, extension_reason
from evote.web._hosting.screens.paper_notices import PaperNotices
from evote.web._hosting.screens.restore_notices import RestoreState, restore_notice
from evote.web._hosting.screens.shown_election import ShownElection
from evote.web._hosting.screens.suspended_contests import is_wholly_suspended
from evote.web._hosting.screens.time_formatting import from_timestamp

PHASES = ("open", "grace", "before", "closed", "counted")
"""The phases that pages show, by priority. In "grace", voters who were signed in at closing time may finish."""
VOTING_PHASES = ("open", "grace")


@dataclass(frozen=True)
class VoteStatus:
    """An election's phase by this server's clock, and its current timetable.

    Attributes:
        held: Whether the organiser keeps it from opening.
        suspended: Whether it would take ballots, but all its contests are suspended, or a restore has halted it.
        ending: How it ended without a result; the phase is then "closed".
        closed_early: The published reason for which its closing was brought forward.
        provisional: Whether it is "counted", but its minutes are not signed.
        restore: What a restore means for its voters. If "stopped", the phase is "closed".
        paper: Its paper channels with the hours in force, if it has any.
        clock: The server's.
        awaits_organiser: Whether voting is over, and a gap keeps the vote from being counted.
        extended: The published reason for which its closing was put off, until voting has ended.
    """

    phase: str
    opens: datetime
    closes: datetime
    grace_ends: datetime
    held: bool = False
    suspended: bool = False
    ending: Ending | None = None
    closed_early: str = ""
    provisional: bool = False
    restore: RestoreState = ""
    paper: PaperNotices | None = None
    clock: Clock = field(default=system_clock, compare=False)
    awaits_organiser: bool = False
    extended: str = ""

    @property
    def is_notable(self) -> bool:
        """Whether every page states it: it is over, or does not run as it was sealed."""
        is_changed = self.suspended or self.restore or self.extended or self.closed_early
        return self.phase not in ("before", "open") or bool(is_changed)

    @property
    def open_paper(self) -> PaperNotices | None:
        """`paper`, as long as people can vote that way or will be able to."""
        is_off = self.ending or self.interrupted or self.missed or self.phase == "counted"
        return self.paper if self.paper and self.clock() < self.paper.voting.ends and not is_off else None

    @property
    def interrupted(self) -> bool:
        """Whether a restore keeps it from going on."""
        return self.restore in ("halted", "stopped")

    @property
    def restore_notice(self) -> str:
        """What anybody is told about a restore, or ""."""
        return restore_notice(self.restore, is_open=self.phase == "open")

    @property
    def signed_in_restore_notice(self) -> str:
        """The same for a voter who has signed in."""
        return restore_notice(self.restore, is_open=self.phase == "open", is_signed_in=True)

    @property
    def until(self) -> datetime | None:
        """When the election's current phase (before voting, open, grace period, paper) ends; None in later ones."""
        if self.phase == "closed" and (paper := self.open_paper):
            return from_timestamp(paper.voting.ends)
        return {"before": self.opens, "open": self.closes, "grace": self.grace_ends}.get(self.phase)

    @property
    def late(self) -> bool:
        """Whether the opening time has passed but the bureau has not opened the vote yet."""
        return self.phase == "before" and self.opens.timestamp() <= self.clock()

    @property
    def missed(self) -> bool:
        """Whether even the closing time has passed without an opening."""
        return self.phase == "before" and self.closes.timestamp() <= self.clock()


@once_per_page
def vote_status_of(served: ShownElection) -> VoteStatus:
    """Return an election's current phase and timetable."""
    public = served.public
    hours = public.timetable
    opens, closes, grace_ends = map(from_timestamp, (hours.opens, hours.closes, hours.grace_ends))
    paper = PaperNotices(public.in_force.paper) if public.in_force.paper else None
    if ending := served.ending:
        return VoteStatus("closed", opens, closes, grace_ends, ending=ending, paper=paper, clock=served.clock)
    if (restore := served.restore_state) == "stopped":
        return VoteStatus(
            "closed", opens, closes, grace_ends, restore=restore, paper=paper, clock=served.clock
        )
    phase = {
        Phase.DRAFT: "before",
        Phase.SEALED: "before",
        Phase.OPEN: "open",
        Phase.GRACE: "grace",
        Phase.TALLIED: "counted",
    }.get(served.phase, "closed")
    if phase == "grace" and is_past_grace(hours, served.clock()):
        phase = "closed"
    if provisional := phase == "closed" and served.is_provisional:
        phase = "counted"
    held = phase == "before" and served.is_opening_held
    suspended = phase in VOTING_PHASES and (restore == "halted" or is_wholly_suspended(public))
    return VoteStatus(
        phase,
        opens,
        closes,
        grace_ends,
        held,
        suspended,
        None,
        early_closing_reason(public),
        provisional,
        restore,
        paper,
        served.clock,
        awaits_organiser=phase == "closed" and served.is_held_up,
        extended=extension_reason(public) if phase in ("before", "open") else "",
    )
