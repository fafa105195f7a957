# SPDX-License-Identifier: GPL-3.0-or-later
"""Maps between a voter's id on the roll of one vote and the name of their Django user, which is unique on the site.

At the root the two are equal. Elsewhere the name begins with the vote's key, so that authenticating a cast needs no
further query.
"""

from __future__ import annotations

from typing import Final

from django.contrib.auth.models import User
from django.db.models import QuerySet

from voting_site.votes import Vote, current_vote

_SEPARATOR: Final = "\x1f"  # a control character, which no imported id has


def username_of(voter: str, vote: Vote | None = None) -> str:
    """Return the user name of the voter with this id in a vote, by default the current one."""
    key = (vote or current_vote()).key
    return f"{key}{_SEPARATOR}{voter}" if key else voter


def voter_id(user: object, vote: Vote | None = None) -> str:
    """Return a user's id on the roll of a vote, by default the current one; "" unless they are its voter."""
    if not isinstance(user, User) or user.is_staff:
        return ""
    prefix = username_of("", vote)
    is_own = user.username.startswith(prefix) if prefix else _SEPARATOR not in user.username
    return user.username.removeprefix(prefix) if is_own else ""


def voter_users() -> QuerySet[User]:
    """Return the users who are voters of the current vote."""
    voters = User.objects.filter(is_staff=False)
    if prefix := username_of(""):
        return voters.filter(username__startswith=prefix)
    return voters.exclude(username__contains=_SEPARATOR)


def full_name_of(voter: str) -> str:
    """Return the name of the current vote's voter with this id; "" if they have no account."""
    user = voter_users().filter(username=username_of(voter)).first()
    return user.get_full_name() if user else ""
