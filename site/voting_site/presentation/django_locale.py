# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the library's screens and sentences follow Django's active language and time zone."""

from __future__ import annotations

from zoneinfo import ZoneInfo

from django.utils.timezone import get_current_timezone
from django.utils.translation import get_language


class DjangoLocale:
    """The `PageLocale` of the request, message or command that the site is working on."""

    @property
    def language(self) -> str:
        """Django's active language."""
        return get_language() or "en"

    @property
    def zone(self) -> ZoneInfo:
        """Django's current time zone."""
        return get_current_timezone()

    @property
    def title_language(self) -> str:
        """The first language of the current vote's election."""
        from voting_site.votes import current_vote

        if not current_vote().folders:  # the desk shows ballots without an election
            return self.language
        # It needs the site's database, which a laptop lacks.
        from voting_site.elections.registry import served_elections

        return served_elections()[0].manifest.languages[0]
