# SPDX-License-Identifier: GPL-3.0-or-later
"""Whom voters contact for help: the one source for pages, messages, letters and the Reply-To header."""

from __future__ import annotations

import re
from dataclasses import dataclass

from django.conf import settings
from django.utils.translation import gettext as _

from voting_site import site_settings
from voting_site.bilingual_settings import in_language
from voting_site.votes import Vote, current_vote


@dataclass(frozen=True)
class Support:
    """A vote's contact details. It is false if there are none, as for some votes of earlier releases."""

    email: str
    phone: str

    def __bool__(self) -> bool:
        return bool(self.email or self.phone)

    def __str__(self) -> str:
        return ", ".join(filter(None, (self.email, self.phone)))

    @property
    def dial(self) -> str:
        """The phone number for a `tel:` link."""
        return re.sub(r"\(0\)|[^+0-9]", "", self.phone)

    @property
    def hours(self) -> str:
        """When the phone is answered, in the active language; may be empty."""
        return in_language(settings.SUPPORT_HOURS)


def support_for(vote: Vote | None = None) -> Support:
    """Return the contact details of a vote, by default the current one. Its own address replaces the site's."""
    email = (vote or current_vote()).support_email or settings.SUPPORT_EMAIL
    return Support(email, site_settings.current().support_phone)


def help_line() -> str:
    """Return the last line of the current vote's emails and letters."""
    if not (support := support_for()):
        return _("Need help? Contact the organiser.")
    hours = f" ({support.hours})" if support.phone and support.hours else ""
    question = _("Need help?")
    return f"{question} {support}{hours}"
