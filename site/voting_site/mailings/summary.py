# SPDX-License-Identifier: GPL-3.0-or-later
"""What the desk and the office say of the current vote's mailings."""

from __future__ import annotations

from typing import Any, Final

from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from voting_site.accounts.models import active_accounts
from voting_site.accounts.voter_usernames import voter_id
from voting_site.mailings import reach, scheduling
from voting_site.mailings.progress import progress_of, unsent_messages
from voting_site.outbox.models import UNREACHABLE, Mailing, Message, State
from voting_site.outbox.outcomes import content_of
from voting_site.votes import current_vote

TITLES: Final = {
    "invitation": _("Invitation"),
    "reminder": _("Reminder"),
    "extension": _("Announcement of the extension"),
    "resumption": _("Announcement of the resumption"),
    "results": _("Announcement of the results"),
    "closing": _("Announcement of the early closing"),
    "restore": _("Announcement that ballots may be lost"),
    "no-result": _("Announcement that there is no result"),
}
_NAMES_SHOWN: Final = 200


def describe(mailing: Mailing) -> dict[str, Any]:
    """Return what pages show of a mailing."""
    is_scheduled = mailing.stage == Mailing.Stage.SCHEDULED
    return {
        "mailing": mailing,
        "title": TITLES[mailing.kind],
        "progress": progress_of(mailing),
        "is_future": is_scheduled and mailing.start > timezone.now(),
        "is_held": is_scheduled and scheduling.when_allowed(mailing.kind) != "now",
    }


def latest_mailings() -> list[Mailing]:
    """Return the last reminder or announcement of each kind that has begun, and those that are still to come."""
    mailings = Mailing.objects.filter(vote=current_vote().key).exclude(kind=Mailing.Kind.INVITATION)
    begun = mailings.exclude(stage=Mailing.Stage.SCHEDULED).exclude(stage=Mailing.Stage.STOPPED, cursor="")
    latest = {mailing.kind: mailing for mailing in begun.order_by("start", "pk")}
    return [*latest.values(), *mailings.filter(stage=Mailing.Stage.SCHEDULED).order_by("start", "pk")]


def voters_without(mailing: Mailing) -> list[tuple[str, str]]:
    """Name some who did not get a mailing, each with the reason; nobody if that would show who has not voted."""
    if mailing.is_confidential or mailing.kind == Mailing.Kind.INVITATION:
        return []
    messages = unsent_messages(mailing).order_by("pk")[:_NAMES_SHOWN]
    by_account = {content_of(message).account: message for message in messages}
    return sorted(
        (account.user.get_full_name() or voter_id(account.user), _reason(by_account[account.pk]))
        for account in active_accounts().filter(pk__in=by_account)
    )


def _reason(message: Message) -> str:
    if message.status == UNREACHABLE:
        return str(_("Blocked, or without a working address"))
    label = reach.LABELS["deferred" if message.state == State.QUEUED else message.state]
    return f"{label} ({message.status})" if message.status else str(label)
