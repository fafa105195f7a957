# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells whether the current vote's accounts are half loaded or half erased, and says so to officers and operators."""

from __future__ import annotations

from contextlib import nullcontext

from django.utils.translation import gettext as _
from django.utils.translation import override

from evote.web._hosting.screens.number_formatting import number
from voting_site.models import UnfinishedWork
from voting_site.votes import Vote, current_vote


def unfinished_work(vote: Vote | None = None) -> UnfinishedWork | None:
    """Return the import or erasure of a vote's accounts that is under way or was interrupted, if there is one."""
    return UnfinishedWork.objects.filter(vote=(vote or current_vote()).key).first()


def unfinished_notice(vote: Vote | None = None, *, language: str = "") -> str:
    """Return how far such work has come, what waits for it, and who resumes it; "" if there is none."""
    if not (work := unfinished_work(vote)):
        return ""
    with override(language) if language else nullcontext():
        return _describe(work)


def _describe(work: UnfinishedWork) -> str:
    counts = {"done": number(work.done), "total": number(work.total)}
    if work.kind not in (UnfinishedWork.Kind.DESK_IMPORT, UnfinishedWork.Kind.IMPORT):
        return _("The erasure of the voters’ accounts is unfinished: %(done)s of %(total)s.") % counts
    if work.kind == UnfinishedWork.Kind.DESK_IMPORT:
        advice = _("The site goes on by itself; you can leave this page.")
    else:
        advice = _(
            "If the command has stopped, the site’s administrator must run it again: evote-site load-accounts"
        )
    state = _(
        "The loading of the voters’ accounts is unfinished: %(done)s of %(total)s. "
        "The opening, the mailings and the letters wait for it."
    )
    return f"{state % counts} {advice}"
