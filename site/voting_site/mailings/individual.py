# SPDX-License-Identifier: GPL-3.0-or-later
"""Invites chosen voters outside the mailing: one by message, or any number by letter."""

from __future__ import annotations

from collections.abc import Sequence

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from voting_site.accounts.models import Account, active_accounts, by_last_name
from voting_site.batches import in_batches
from voting_site.mailings import control, reach, wording
from voting_site.outbox import queue
from voting_site.outbox.models import Message, Priority


@transaction.atomic
def invite_again(account: Account) -> str:
    """Queue a voter's invitation ahead of all mailings, in place of any earlier one; return its reference."""
    control.lock_mailings()
    Message.objects.filter(account=account).delete()
    routes = wording.routes_for(control.invitation(), account)[:1]
    return queue.enqueue(
        routes, Priority.REQUESTED, account=account, provider=reach.provider_of(account), is_tracked=True
    )


def letter_accounts(*, everybody: bool) -> QuerySet[Account]:
    """Return by name the voters whom only a letter can reach, or all voters."""
    accounts = by_last_name(active_accounts())
    return accounts if everybody else accounts.filter(reach.needing_letter())


def letters_of(accounts: Sequence[Account]) -> bytes:
    """Return the voters' letters as a PDF."""
    return wording.letters_for(control.invitation(), accounts)


def mark_letters_made(accounts: Sequence[Account]) -> None:
    """Note that these voters' letters exist, unless their identifier has changed meanwhile."""
    for batch in in_batches(accounts):
        identifiers = [account.identifier for account in batch]
        active_accounts().filter(identifier__in=identifiers, letter_made=None).update(
            letter_made=timezone.now()
        )
