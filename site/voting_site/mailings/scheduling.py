# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts each mailing into the outbox when its date has come and the election allows it."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from typing import Literal

from django.conf import settings
from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.crypto import salted_hmac
from django.utils.module_loading import import_string
from django.utils.translation import gettext as _

from evote._core.record.amendments import HoursChange
from evote.web._hosting.screens.suspended_contests import resumed_at
from evote.web._hosting.screens.time_formatting import from_timestamp
from evote.web._hosting.screens.vote_status import vote_status_of
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.accounts.models import Account, active_accounts, getting_texts
from voting_site.batches import in_batches
from voting_site.elections.registry import log_failure, served_elections
from voting_site.mailings import control
from voting_site.mailings.reach import channel_of, provider_of
from voting_site.mailings.voting_hours import continued_phases, has_stopped_election
from voting_site.outbox import queue
from voting_site.outbox.content import Content
from voting_site.outbox.due_work import is_mailing_due
from voting_site.outbox.models import Mailing, Message, Priority, State
from voting_site.presentation.page_context import overall_status
from voting_site.sign_in.requirements import signs_in_by_link
from voting_site.unfinished_work import unfinished_work
from voting_site.votes import current_vote, using_vote, vote_with_key


def when_allowed(kind: str) -> Literal["now", "later", "never"]:
    """Tell when the state of the current vote allows a mailing of this kind."""
    vote, status = current_vote(), overall_status()
    if vote.rehearsal:
        return "never"
    if kind == Mailing.Kind.NO_RESULT or status.ending:
        return "now" if kind == Mailing.Kind.NO_RESULT and status.ending else "never"
    if kind == Mailing.Kind.RESTORE:  # a further halt will have its own
        return "now" if continued_phases() or has_stopped_election() else "never"
    if status.restore == "halted":
        return "later"
    if kind == Mailing.Kind.CLOSING:  # also once it is over: voters were given another time
        return "now" if status.closed_early else "never"
    if kind == Mailing.Kind.RESULTS:
        return "now" if status.phase == "counted" else "later"
    if status.phase not in ("before", "open"):
        return "never"
    if kind == Mailing.Kind.REMINDER:
        return "now" if status.phase == "open" and not status.suspended else "later"
    if kind == Mailing.Kind.RESUMPTION:
        return "now" if last_resumption() else "never"
    if kind == Mailing.Kind.EXTENSION:
        return "now" if last_extension() else "never"
    is_settled = not vote.desk_id or import_string(settings.DESK_IS_READY)(
        vote.folders[0], is_late=status.late
    )
    return "now" if is_settled and not (status.missed or unfinished_work()) else "later"


def last_resumption() -> datetime | None:
    """Return when the current vote resumed, if it is open and was not suspended again."""
    running = (served for served in served_elections() if vote_status_of(served).phase == "open")
    moment = max((resumed_at(served.public) for served in running), default=0)
    return from_timestamp(moment) if moment else None


def last_extension() -> str:
    """Return a digest of the current vote's last extensions, while one of their elections is not over; or "".

    It stays the same when another of them closes, so that voters who were told are not owed the news again.
    """
    digests, is_running = [], False
    for served in served_elections():
        if changes := [act for act in served.public.amendments if isinstance(act.change, HoursChange)]:
            digests.append(changes[-1].digest())
            status = vote_status_of(served)
            is_running |= status.phase in ("before", "open") and not status.closed_early
    return hashlib.sha256(b"".join(digests)).hexdigest() if is_running else ""


def untold_news() -> dict[str, bool]:
    """Return the kinds of mailing that the current vote's voters are owed, each with whether one has been ordered."""
    owed: dict[str, QuerySet[Mailing]] = {}
    if digest := last_extension():
        owed[Mailing.Kind.EXTENSION] = control.vote_mailings(Mailing.Kind.EXTENSION).filter(amendment=digest)
    if moment := last_resumption():
        owed[Mailing.Kind.RESUMPTION] = control.vote_mailings(Mailing.Kind.RESUMPTION).filter(
            start__gte=moment
        )
    ordered = {kind: mailings.exclude(stage=Mailing.Stage.STOPPED) for kind, mailings in owed.items()}
    return {kind: found.exists() for kind, found in ordered.items() if not found.exclude(sent=0).exists()}


def order(mailing: Mailing) -> None:
    """Schedule a mailing, or raise MailingRefused if it could not be sent at its date."""
    status = overall_status()
    if current_vote().rehearsal:
        raise control.MailingRefused(_("A rehearsal sends no mailing."))
    is_resumption = mailing.kind == Mailing.Kind.RESUMPTION
    if is_resumption and status.phase in ("before", "open") and not last_resumption():
        raise control.MailingRefused(_("This message can be sent only once a suspended vote has resumed."))
    if mailing.kind == Mailing.Kind.EXTENSION and status.phase in ("before", "open"):
        mailing.amendment = last_extension()
        if not mailing.amendment:
            raise control.MailingRefused(_("This message can be sent only once the vote has been extended."))
    if when_allowed(mailing.kind) == "never":
        raise control.MailingRefused(_("Voting is over."))
    if mailing.start < timezone.now() - timedelta(minutes=5):
        raise control.MailingRefused(_("This date and time have already passed."))
    if mailing.kind != Mailing.Kind.RESULTS and mailing.start >= status.closes:
        raise control.MailingRefused(_("Choose a time before the vote closes."))
    if mailing.kind == Mailing.Kind.REMINDER and mailing.start < status.opens:
        raise control.MailingRefused(_("Choose a time after the vote opens."))
    control.schedule(mailing, since=last_resumption() if is_resumption else None)


def start_due_mailings() -> None:
    """Queue the messages of every mailing that is due. After an interruption it goes on where it was."""
    if not is_mailing_due():
        return
    due = Mailing.objects.filter(stage=Mailing.Stage.SCHEDULED, start__lte=timezone.now())
    for mailing in due.order_by("start", "pk"):
        if not (vote := vote_with_key(mailing.vote)):
            continue
        try:
            with using_vote(vote):
                # Of several that have waited for the election, only the latest goes.
                latest = due.filter(vote=mailing.vote, kind=mailing.kind).order_by("start", "pk").last()
                if (allowed := when_allowed(mailing.kind)) == "never" or (latest and latest != mailing):
                    control.recall(mailing)
                elif allowed == "now" and not unfinished_work():
                    is_invitation = mailing.kind == Mailing.Kind.INVITATION
                    (_queue_invitations if is_invitation else _queue_for_all)(mailing)
        except ELECTION_FAILURES as error:
            log_failure(vote, error)


def _queue_invitations(mailing: Mailing) -> None:
    sealed = served_elections()[0].public.manifest
    # An invitation also says whether a voting code is needed, and how to sign in.
    hours = f"{sealed.timetable.opens} {sealed.timetable.closes}" + " codes" * bool(sealed.issuer)
    hours += " link" * signs_in_by_link()
    hours += "e" * bool(sealed.early_closing) + f"c{sealed.checking_minutes}" * bool(sealed.checking_minutes)
    if sealed.paper:  # too long for the column
        hours = hashlib.sha256(f"{hours} {sealed.paper.model_dump_json()}".encode()).hexdigest()[:32]
    if hours != mailing.hours:
        outdated = Message.objects.filter(account__vote=mailing.vote).exclude(state=State.BOUNCED)
        if mailing.hours and outdated.exists():  # those sent before the first mailing stay
            control.change_invitation(is_update=True)
            control.delete_messages(mailing, outdated)
        control.change_invitation(hours=hours)  # last, so that an interruption leaves no outdated one
    uninvited = active_accounts().filter(
        Q(user__email__gt="") | getting_texts(), invitation=None, user__is_active=True
    )
    for accounts in _in_batches(list(uninvited.order_by("pk").values_list("pk", flat=True))):
        messages = [
            _message(mailing, account, account_id=account.pk, provider=provider_of(account), is_tracked=True)
            for account in accounts
        ]
        if not _store(mailing, messages):
            return
    with transaction.atomic():
        if _store(mailing, []) and not uninvited.exists():
            _store(mailing, [], stage=Mailing.Stage.STARTED)


def _queue_for_all(mailing: Mailing) -> None:
    """Queue a message for every voter, in a secret order, so that neither rows nor progress show who has voted."""

    def rank(account: int) -> str:
        return salted_hmac("mailing order", f"{mailing.pk} {account}", algorithm="sha256").hexdigest()

    ranks = sorted((rank(account), account) for account in active_accounts().values_list("pk", flat=True))
    for accounts in _in_batches([account for place, account in ranks if place > mailing.cursor]):
        if not _store(
            mailing, [_message(mailing, account) for account in accounts], cursor=rank(accounts[-1].pk)
        ):
            return
    _store(mailing, [], stage=Mailing.Stage.STARTED)


def _in_batches(keys: Sequence[int]) -> Iterator[list[Account]]:
    for batch in in_batches(keys):
        if found := Account.objects.select_related("user").in_bulk(batch):
            yield [found[key] for key in batch if key in found]


def _message(mailing: Mailing, account: Account, **fields: object) -> Message:
    return Message(
        vote=mailing.vote,
        mailing=mailing,
        channel=channel_of(account),
        priority=Priority.BULK,
        content=Content(account=account.pk).encrypt(),
        **fields,
    )


@transaction.atomic
def _store(mailing: Mailing, messages: list[Message], **changes: object) -> bool:
    """Add messages and change their mailing, unless it was stopped or postponed, or an import has begun."""
    control.lock_mailings()
    unchanged = Mailing.objects.filter(pk=mailing.pk, stage=Mailing.Stage.SCHEDULED, start=mailing.start)
    if unfinished_work() or not unchanged.update(start=mailing.start, **changes):
        return False
    Message.objects.bulk_create(messages, ignore_conflicts=True)  # the help desk may just have invited one
    transaction.on_commit(queue.wake_sender)
    return True
