# SPDX-License-Identifier: GPL-3.0-or-later
"""What the current vote asks of a voter who signs in. Forms, pages, messages and letters all ask here."""

from __future__ import annotations

from typing import Final

from django.http import HttpRequest

from voting_site import sql
from voting_site.elections.registry import served_elections
from voting_site.outbox.models import Mailing
from voting_site.votes import current_vote


def signs_in_by_link() -> bool:
    """Tell whether the personal link is enough. A session opens all the vote's elections, so each must allow it."""
    return {served.manifest.sign_in for served in served_elections()} == {"link"}


def asks_number() -> bool:
    """Tell whether voters type their number. One that the desk assigned can be guessed, and proves nothing."""
    vote = current_vote()
    assigned: Final = "SELECT 1 FROM outbox_mailing WHERE vote = %s AND kind = %s AND gives_number"
    return not (vote.desk_id and sql.exists(assigned, vote.key, Mailing.Kind.INVITATION))


def letters_need_number() -> bool:
    """Tell whether an assigned number follows a letter's password, as an earlier release promised the organiser."""
    promised = Mailing.objects.filter(vote=current_vote().key, gives_number=True, letters_need_number=True)
    return promised.exists() and not signs_in_by_link()


def page_context(_request: HttpRequest) -> dict[str, object]:
    """Django context processor. Each function is called only by a page that depends on it."""
    return {
        "by_link": signs_in_by_link,
        "asks_number": asks_number,
        "letters_need_number": letters_need_number,
    }
