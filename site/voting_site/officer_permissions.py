# SPDX-License-Identifier: GPL-3.0-or-later
"""The permissions of election officers."""

from __future__ import annotations

from django.contrib.auth.models import User

from voting_site.models import OfficerVote
from voting_site.votes import Vote

BUREAU = "voting_site.see_turnout"
HELP_DESK = "voting_site.help_voters"
ORGANISER = "voting_site.prepare_elections"


def has_permission(user: object, permission: str, vote: Vote) -> bool:
    """Tell whether a user is an officer with this permission, and is not limited to another vote."""
    if not isinstance(user, User) or not user.has_perm(permission):
        return False
    return not OfficerVote.objects.filter(officer=user).exclude(vote=vote.key).exists()
