# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides, when a mailing's message has its turn, whether its voter gets it. A large mailing lasts for hours."""

from __future__ import annotations

from django.utils import timezone

from evote.web._hosting.page_memo import one_page
from voting_site.accounts.models import active_accounts
from voting_site.accounts.voter_usernames import voter_id
from voting_site.batches import rows_in_batches
from voting_site.elections.registry import served_elections
from voting_site.mailings import control, scheduling, wording
from voting_site.outbox.content import Route
from voting_site.outbox.models import NOT_WRITTEN, UNREACHABLE, Mailing, Message, State
from voting_site.presentation.page_context import ballots_of
from voting_site.votes import using_vote, vote_with_key


class Skipped(Exception):
    """No message goes to this voter. If it concerns them all the same, a `state` counts them in the total.

    Were those who cannot be reached left out, comparing that total with the turnout would tell if they have voted.
    """

    def __init__(self, state: State | None = None, status: str = "") -> None:
        self.state = state
        self.status = status


def route_when_due(message: Message, account_key: int) -> Route:
    """Write a mailing's message for the account with this primary key.

    Raises:
        Skipped: It is not to be sent.
        LookupError: Its vote is offline.
    """
    mailing, vote = message.mailing, vote_with_key(message.vote)
    if not (mailing and vote):
        raise LookupError
    with using_vote(vote), one_page():  # the state of the vote is read once for each message
        # A retry is already in the totals that were shown, and must change neither them nor the mailing's stage.
        is_retry = mailing.is_confidential and message.attempts > 0 and message.status != NOT_WRITTEN
        if is_retry and scheduling.when_allowed(mailing.kind) != "now":
            raise Skipped(State.FAILED, message.status)
        _verify_still_wanted(mailing)
        account = active_accounts().filter(pk=account_key).first()
        if account is None or (mailing.is_confidential and not _is_reminded(mailing, voter_id(account.user))):
            raise Skipped(State.FAILED if is_retry else None, message.status)
        invited = Message.objects.filter(account=account).values_list("state", flat=True).first()
        routes = wording.routes_for(mailing, account, is_personal=invited is not None)
        if (
            not (routes and routes[0].channel == message.channel and account.user.is_active)
            or invited == State.BOUNCED
        ):
            raise Skipped(State.FAILED, message.status if is_retry else UNREACHABLE)
        return routes[0]


def _verify_still_wanted(mailing: Mailing) -> None:
    allowed = scheduling.when_allowed(mailing.kind)
    if allowed == "never":  # the office must be able to tell afterwards who was never invited
        unsent = mailing.messages.filter(state=State.QUEUED, account__isnull=False)
        for batch in rows_in_batches(unsent):
            batch.update(state=State.FAILED, content="", due=timezone.now())
    if allowed == "never" or mailing.stage == Mailing.Stage.STOPPED:
        control.recall(mailing)
        raise Skipped
    if allowed == "later":  # invitations know whom they have reached, and can go on; a reminder is outdated
        is_invitation = mailing.kind == Mailing.Kind.INVITATION
        control.recall(mailing, Mailing.Stage.SCHEDULED if is_invitation else Mailing.Stage.STOPPED)
        raise Skipped


def _is_reminded(mailing: Mailing, voter: str) -> bool:
    """Tell whether a voter can cast a ballot now, their own or by proxy."""
    if any(ballot.open for ballot in ballots_of(voter)):
        return True
    return mailing.includes_givers and any(
        ballot.open and ballot.voter == voter
        for served in served_elections()
        for proxy in served.box.proxies(voter)
        for ballot in ballots_of(proxy.holder)
    )
