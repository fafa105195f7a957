# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the organiser how many electors cannot sign in at the site's identity provider."""

from __future__ import annotations

from collections.abc import Iterator

from django.conf import settings
from django.utils.translation import gettext as _

from voting_site.desk.roll.voter_table import VoterTable


def provider_warnings(table: VoterTable) -> Iterator[str]:
    """Yield a warning if the site has a provider, and that cannot match all the electors of a table."""
    if not getattr(settings, "OPENID", ""):
        return
    from voting_site.sign_in.openid_matching import count_unmatched  # the laptop has no accounts

    doctors = table.are_doctors
    accounts = ((row["voter_id"] if doctors else "", row.get("email", ""), "") for row in table.rows.values())
    if count := count_unmatched(accounts):
        yield describe_unmatched(count)


def describe_unmatched(count: int) -> str:
    """Word a number of unmatched electors, with what they lack; "" for none."""
    if not count:
        return ""
    if settings.PRO_SANTE_CONNECT:
        words = _(
            "Electors who cannot use Pro Santé Connect, since the site has no RPPS number for them: %s."
        )
    else:
        words = _(
            "Electors who cannot use the identity provider, since they have no email address of their own: %s."
        )
    return words % count + " " + _("They sign in with their voter ID.")
