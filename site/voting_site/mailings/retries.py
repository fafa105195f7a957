# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends a reminder or an announcement again, to the voters who did not get it."""

from __future__ import annotations

from django.db import transaction
from django.db.models import F, QuerySet
from django.utils import timezone

from voting_site.accounts.models import active_accounts
from voting_site.batches import rows_in_batches
from voting_site.mailings import control, scheduling
from voting_site.mailings.progress import progress_of, unsent_messages
from voting_site.mailings.reach import channel_of
from voting_site.outbox import queue
from voting_site.outbox.models import UNREACHABLE, Mailing, Message, State
from voting_site.outbox.outcomes import REMINDER_LIFETIME, content_of


def can_retry(mailing: Mailing) -> bool:
    """Tell whether to offer a retry. For a reminder to those who have not voted, that does not show if one failed."""
    if mailing.kind == Mailing.Kind.INVITATION or mailing.stage != Mailing.Stage.STARTED:
        return False
    later = control.vote_mailings(mailing.kind).filter(stage=Mailing.Stage.STARTED, start__gt=mailing.start)
    if later.exists() or scheduling.when_allowed(mailing.kind) != "now":
        return False
    progress = progress_of(mailing)
    if progress.has_failed:
        return True
    if mailing.is_confidential:
        is_worth_it = progress.unconfirmed > 0 or not progress.is_pending
        return is_worth_it and timezone.now() < mailing.start + REMINDER_LIFETIME
    return unsent_messages(mailing).exists()


def retry(mailing: Mailing) -> None:
    """Queue a mailing again for those who did not get it, or may not have."""
    # Failed messages are not in backups, and those of a reminder expire. So a mailing that nobody got starts
    # afresh, but not while the sender may deliver one of its messages, which would then go twice.
    progress = progress_of(mailing)
    if progress.has_failed and not progress.is_pending:
        control.delete_messages(mailing, unsent_messages(mailing))
        started = Mailing.objects.filter(pk=mailing.pk, stage=Mailing.Stage.STARTED)
        started.update(stage=Mailing.Stage.SCHEDULED, cursor="", addressed=0, unconfirmed=0, sent=0)
        return
    for batch in rows_in_batches(unsent_messages(mailing)):
        _queue_again(mailing, batch)


@transaction.atomic
def _queue_again(mailing: Mailing, batch: QuerySet[Message]) -> None:
    totals = Mailing.objects.filter(pk=mailing.pk)
    totals.select_for_update().exists()
    messages = list(batch.select_for_update())
    counted = [message for message in messages if message.state != State.QUEUED]
    totals.update(
        addressed=F("addressed") - len(counted),
        unconfirmed=F("unconfirmed") - sum(message.status != UNREACHABLE for message in counted),
    )
    keys = [content_of(message).account for message in messages]
    accounts = active_accounts().in_bulk(keys)
    for message, key in zip(messages, keys, strict=True):
        if key in accounts:  # their address may have been corrected
            message.channel = channel_of(accounts[key])
    Message.objects.bulk_update(messages, ["channel"])
    # With its status and an attempt to its name, a confidential message stays in the totals that were shown.
    Message.objects.filter(pk__in=[message.pk for message in messages]).update(
        state=State.QUEUED,
        status=F("status") if mailing.is_confidential else "",
        attempts=int(mailing.is_confidential),
        due=timezone.now(),
        expires=None,
    )
    transaction.on_commit(queue.wake_sender)
