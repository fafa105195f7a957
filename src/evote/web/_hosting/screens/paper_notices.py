# SPDX-License-Identifier: GPL-3.0-or-later
"""What pages, messages and letters tell voters of paper voting.

Spec: PAP-2, PAP-5
"""

from __future__ import annotations

from dataclasses import dataclass

from evote._core.manifest.timetable import PaperVoting
from evote.web._hosting.screens.page_locale import gettext as _
from evote.web._hosting.screens.time_formatting import day, day_and_time, from_timestamp, time_of_day


@dataclass(frozen=True)
class PaperNotices:
    """The sentences for an election's paper channels, in the current language and time zone."""

    voting: PaperVoting

    @property
    def hours(self) -> str:
        """When each channel takes votes."""
        opens, ends = from_timestamp(self.voting.opens), from_timestamp(self.voting.ends)
        if day(opens) == day(ends):
            values = {"day": day(opens), "first": time_of_day(opens), "last": time_of_day(ends)}
            station = _("Polling station: on %(day)s, from %(first)s to %(last)s.") % values
        else:
            values = {"opens": day_and_time(opens), "ends": day_and_time(ends)}
            station = _("Polling station: from %(opens)s to %(ends)s.") % values
        post = _("Postal votes must arrive by %(ends)s.") % {"ends": day_and_time(ends)}
        return " ".join(station if channel == "station" else post for channel in self.voting.channels)

    @property
    def offer(self) -> str:
        """Who may vote on paper, and when. It holds before and after the electronic closing."""
        return _("Those who have not voted online can vote on paper.") + f" {self.hours}"

    @property
    def precedence(self) -> str:
        """Which vote counts."""
        if "post" in self.voting.channels:
            return _("An online vote is final, and replaces a postal one.")
        return _("An online vote is final.")

    @property
    def secrecy(self) -> str:
        """The warning that a channel with very few votes can reveal them."""
        return _(
            "Electronic and paper votes are counted separately. If very few people vote the way you do, online or "
            "on paper, the result may show your choice."
        )

    @property
    def lines(self) -> list[str]:
        """All that a voter needs to choose a channel."""
        return [self.offer, self.precedence, self.secrecy]
