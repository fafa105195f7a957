# SPDX-License-Identifier: GPL-3.0-or-later
"""Schedules and stops the current vote's mailings. The sender puts them into the outbox when they are due."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Final

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from evote.web._hosting.screens.time_formatting import time_with_zone
from voting_site.batches import rows_in_batches
from voting_site.mailings.progress import progress_of
from voting_site.outbox.models import Mailing, Message, State
from voting_site.votes import current_vote

LEAST_APART: Final = timedelta(hours=1)
"""Between two mailings of one kind, so that a double click or two officers do not write to everybody twice."""


class MailingRefused(Exception):
    """A mailing cannot be scheduled; the message says why."""


def vote_mailings(kind: str) -> QuerySet[Mailing]:
    """Return the current vote's mailings of one kind, by date."""
    return Mailing.objects.filter(vote=current_vote().key, kind=kind).order_by("start", "pk")


def invitation() -> Mailing:
    """Return the current vote's invitation, which begins stopped and in the site's own words."""
    return Mailing.objects.get_or_create(vote=current_vote().key, kind=Mailing.Kind.INVITATION)[0]


def change_invitation(**fields: object) -> None:
    """Change only these fields of the invitation, since the sender may be changing others."""
    Mailing.objects.filter(pk=invitation().pk).update(**fields)


def draft(kind: str) -> Mailing:
    """Return the mailing to write: the vote's invitation, its announcement that has not started, or a new one."""
    if kind == Mailing.Kind.RESULTS and (waiting := _not_started(kind).last()):
        return waiting
    found = invitation()
    return found if kind == found.kind else Mailing(vote=found.vote, kind=kind, language=found.language)


def _not_started(kind: str) -> QuerySet[Mailing]:
    return vote_mailings(kind).filter(stage=Mailing.Stage.SCHEDULED, cursor="")


def save_wording(mailing: Mailing) -> None:
    """Store the text of the invitation, for letters and for messages that have yet to leave."""
    Mailing.objects.filter(pk=mailing.pk).update(
        subject=mailing.subject, text=mailing.text, language=mailing.language
    )


def schedule(mailing: Mailing, *, since: datetime | None = None) -> None:
    """Store a mailing, to start at its date. Raise MailingRefused if another, not before `since`, is too near."""
    if mailing.kind == Mailing.Kind.INVITATION:
        save_wording(mailing)
        if mailing.start > timezone.now():
            recall(mailing)
        change_invitation(stage=Mailing.Stage.SCHEDULED, start=mailing.start)
    else:
        _add(mailing, since)


@transaction.atomic
def _add(mailing: Mailing, since: datetime | None) -> None:
    lock_mailings()
    if mailing.kind == Mailing.Kind.RESULTS:  # it replaces the one that waits
        _not_started(mailing.kind).delete()
        mailing.pk = None
    near = {"start__gt": mailing.start - LEAST_APART, "start__lt": mailing.start + LEAST_APART}
    if since:
        near["start__gte"] = since
    others = vote_mailings(mailing.kind).exclude(stage=Mailing.Stage.STOPPED)
    for other in others.filter(amendment=mailing.amendment, **near):
        if not progress_of(other).has_failed:
            words = _(
                "This message will not be sent: there is already one of this kind for %(time)s. Choose a time at "
                "least an hour from that one."
            )
            raise MailingRefused(words % {"time": time_with_zone(other.start)})
        recall(other)  # a filter may have refused its wording
    mailing.stage = Mailing.Stage.SCHEDULED
    mailing.save()


def recall(mailing: Mailing, stage: str = Mailing.Stage.STOPPED) -> None:
    """Take a mailing's unsent messages out of the outbox, and leave it stopped, or scheduled for later."""
    Mailing.objects.filter(pk=mailing.pk).exclude(stage=Mailing.Stage.STOPPED).update(stage=stage)
    delete_messages(mailing, mailing.messages.filter(state=State.QUEUED))


def delete_messages(mailing: Mailing, messages: QuerySet[Message]) -> None:
    """Delete some of a mailing's messages, in batches."""
    for batch in rows_in_batches(messages):
        with transaction.atomic():
            # If the sender has queued the invitation meanwhile, it took these voters for invited.
            started = Mailing.objects.filter(
                pk=mailing.pk, kind=Mailing.Kind.INVITATION, stage=Mailing.Stage.STARTED
            )
            started.update(stage=Mailing.Stage.SCHEDULED)
            batch.delete()


def invite_newcomers() -> None:
    """If invitations were sent, send one to every voter who has none now."""
    invitations = vote_mailings(Mailing.Kind.INVITATION).exclude(stage=Mailing.Stage.STOPPED)
    invitations.update(stage=Mailing.Stage.SCHEDULED)


def repeat_invitations(*, bounced: bool = False) -> None:
    """Invite again the voters whose invitation was not sent, or may not have been; or else those whose bounced."""
    change_invitation(stage=Mailing.Stage.SCHEDULED)
    states = (State.BOUNCED,) if bounced else (State.FAILED, State.UNKNOWN)
    delete_messages(invitation(), Message.objects.filter(account__vote=current_vote().key, state__in=states))


def lock_mailings() -> None:
    """Wait for whoever changes the vote's mailings or invitations, and keep others out until the transaction ends."""
    Mailing.objects.select_for_update().get(pk=invitation().pk)
