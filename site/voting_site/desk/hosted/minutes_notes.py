# SPDX-License-Identifier: GPL-3.0-or-later
"""What the site adds to the minutes: complaints about the roll, and blocked accounts. Only numbers are published."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import AbstractContextManager
from typing import Final

from django.utils import translation
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from evote._core.encoding.text_decoding import name_key
from evote.errors import StateError
from evote.storage.files import hold_lock
from evote.web._hosting.result_publishing import is_published
from voting_site.desk.election_folders import DeskElection, read_json, write_json
from voting_site.models import HelpDeskAction
from voting_site.votes import vote_of

_FILE: Final = "complaints.json"


def read_complaints(desk_election: DeskElection) -> dict[str, int]:
    """Return who has complained of being left off the roll, and when that was recorded, in POSIX seconds."""
    return dict(read_json(desk_election.desk_path(_FILE)) or {})


def set_complaint(desk_election: DeskElection, name: str, *, withdrawn: bool = False) -> None:
    """Record or withdraw a person's complaint; raise `StateError` once the minutes are proposed."""
    with _lock(desk_election):
        complaints = read_complaints(desk_election)
        if withdrawn:
            complaints.pop(name, None)
        elif name_key(name) not in map(name_key, complaints):
            complaints[name] = int(time.time())
        _set_remarks(desk_election, len(complaints))  # first, so that none is listed that the minutes lack
        write_json(desk_election.desk_path(_FILE), complaints)


def update_remarks(desk_election: DeskElection) -> None:
    """Bring the organiser's remarks up to date; call it before any step that may propose the minutes."""
    if not desk_election.was_opened or desk_election.is_purged or is_published(desk_election.folder):
        return
    with _lock(desk_election):
        try:
            _set_remarks(desk_election, len(read_complaints(desk_election)))
        except StateError as error:
            if error.check != "MIN-2":  # the minutes are proposed, and stay as they are
                raise


def _lock(desk_election: DeskElection) -> AbstractContextManager[None]:
    return hold_lock(desk_election.desk_path("complaints.lock"))


def _set_remarks(desk_election: DeskElection, complaints: int) -> None:
    with translation.override(desk_election.election.languages[0]):
        text = "\n".join(_sentences(desk_election, complaints))
    desk_election.exchange.set_remarks(text)


def _sentences(desk_election: DeskElection, complaints: int) -> Iterator[str]:
    if complaints:
        yield ngettext(
            "%(count)s person complained of being left off the electoral roll, which could no longer be changed.",
            "%(count)s people complained of being left off the electoral roll, which could no longer be changed.",
            complaints,
        ) % {"count": complaints}
    if blocked := _blocked_accounts(desk_election):
        yield _(
            "Voters’ accounts blocked during the vote: %(count)s. Still blocked at the closing: %(still)s."
        ) % {
            "count": len(blocked),
            "still": sum(blocked.values()),
        }


def _blocked_accounts(desk_election: DeskElection) -> dict[int, bool]:
    """Map each account that was blocked at some time during the vote to whether it still was at the closing."""
    vote, kind = vote_of(desk_election.folder), HelpDeskAction.Kind
    if vote is None:
        return {}
    actions = HelpDeskAction.objects.filter(vote=vote.key, deed__in=(kind.STOPPED, kind.OPENED))
    hours, blocked = desk_election.office.election.timetable, dict[int, bool]()
    for account, deed, moment in actions.order_by("pk").values_list("account", "deed", "time"):
        if deed == kind.STOPPED:
            if moment.timestamp() < hours.grace_ends:
                blocked[account] = True
        elif moment.timestamp() < hours.opens:
            blocked.pop(account, None)
        elif moment.timestamp() < hours.closes and account in blocked:
            blocked[account] = False
    return blocked
