# SPDX-License-Identifier: GPL-3.0-or-later
"""Records how an attempt to send ended: the message is finished, tried again later, or takes its other route."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import Final

from cryptography.fernet import InvalidToken
from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils import timezone

from voting_site import sql
from voting_site.accounts.models import SignInCode
from voting_site.accounts.rate_limits import hour_of, refund_attempt, this_hour
from voting_site.outbox import channels
from voting_site.outbox.content import Content
from voting_site.outbox.models import EMAIL, PENDING, TEXT, UNREACHABLE, Mailing, Message, Priority, State
from voting_site.outbox.queue import LIFETIMES
from voting_site.providers.outcomes import (
    Deferred,
    DeliveryError,
    MessageRefused,
    NotAuthorised,
    OutcomeUnknown,
    Rejected,
    Unavailable,
    Unexplained,
)

MAX_DEFERRALS: Final = 16
"""About six hours of them."""
SILENT_GATEWAY_SECONDS: Final = 30
OUTCOME_LIFETIME: Final = timedelta(days=366)
REMINDER_LIFETIME: Final = timedelta(days=1)
"""How long a reminder that did not leave is kept: it names somebody who had not voted."""
_News = SignInCode.DeliveryStatus


def content_of(message: Message) -> Content:
    """Return a message's content; it has no route if the site's secret has changed since."""
    try:
        return Content.decrypt(message.content)
    except InvalidToken:
        return Content()


@transaction.atomic
def record_failure(message: Message, error: DeliveryError) -> None:
    """Record that a provider did not accept a message, or did not say."""
    status, is_code = str(error)[:100], message.priority == Priority.CODE
    # If it is itself the cause, its retries would keep the channel paused for everybody.
    waits_alone = isinstance(error, Unexplained) and message.attempts > 1 and message.status == status
    if not waits_alone:
        _hold_channel(message, error, status)
    is_brief = isinstance(error, Unavailable) and 0 < error.retry_after <= channels.DOWN_SECONDS
    if not is_brief and fall_back(message, even_if_down=isinstance(error, Rejected | MessageRefused)):
        if is_code and isinstance(error, OutcomeUnknown):  # it may arrive, whatever the other route does
            _pending(message).update(was_repeated=True)
        return
    if isinstance(error, Rejected):
        finish(message, State.BOUNCED, status)
    elif isinstance(error, OutcomeUnknown):
        record_unknown(message, status)
    elif isinstance(error, MessageRefused) or (
        isinstance(error, Deferred) and message.attempts >= MAX_DEFERRALS and not is_code
    ):
        finish(message, State.FAILED, status)
    elif isinstance(error, Deferred):
        record_delay(message, status, longest=3600)
    else:
        record_delay(message, status, longest=channels.MAX_BACK_OFF_SECONDS if waits_alone else 0)


def _hold_channel(message: Message, error: DeliveryError, status: str) -> None:
    if isinstance(error, NotAuthorised):
        channels.stop(message.channel, status)
    elif isinstance(error, Unavailable):
        channels.pause(message.channel, status, error.retry_after)
    elif isinstance(error, OutcomeUnknown):  # or a provider that has stopped answering would use up the queue
        can_be_mailed = message.priority == Priority.CODE and message.channel == TEXT and message.has_fallback
        channels.pause(message.channel, status, SILENT_GATEWAY_SECONDS if can_be_mailed else 0)


def record_unknown(message: Message, status: str) -> None:
    """Record that a message may have left. Only a sign-in code is repeated unasked, once: its voter is waiting."""
    if message.priority == Priority.CODE and not message.was_repeated:
        _pending(message).update(was_repeated=True)
        record_delay(message, status)
        SignInCode.objects.filter(reference=message.reference).update(news=_News.UNKNOWN)
    else:
        finish(message, State.UNKNOWN, status)


def fall_back(message: Message, *, even_if_down: bool = False) -> bool:
    """Move a message to its other route, if it has one whose channel works; return whether it was moved."""
    other = EMAIL if message.channel == TEXT else TEXT
    if not message.has_fallback or (not even_if_down and channels.is_down(channels.health_of(other))):
        return False
    content = content_of(message)
    moved = replace(content, routes=content.routes[1:], is_fallback=True)
    _pending(message).update(
        state=State.QUEUED,
        channel=other,
        has_fallback=False,
        content=moved.encrypt(),
        due=min(message.due, timezone.now()),
    )
    return True


def record_delay(message: Message, status: str, *, longest: int = 0) -> None:
    """Queue a message again, behind those that have not failed, in case it is itself the cause.

    It waits twice as long each time, up to `longest` seconds.
    """
    if message.priority == Priority.CODE:
        longest = min(longest, 30)
    delay = min(2 ** min(message.attempts + 1, 12), longest)
    _pending(message).update(
        state=State.QUEUED,
        status=status,
        attempts=F("attempts") + 1,
        due=timezone.now() + timedelta(seconds=delay),
    )
    if message.priority == Priority.CODE:
        codes = SignInCode.objects.filter(reference=message.reference)
        if message.was_repeated:
            codes.filter(news__in=("", _News.DELAYED)).update(news=_News.UNKNOWN)
        else:
            codes.update(news=_News.DELAYED)


@transaction.atomic
def finish(message: Message, state: State, status: str = "") -> None:
    """Erase a message's content, and record its outcome where it is wanted. Repeating this changes nothing."""
    if message.mailing and not message.account_id:
        _finish_for_mailing(message, message.mailing, state, status)
        return
    content, now = content_of(message), timezone.now()
    expires = None if message.account_id else now + OUTCOME_LIFETIME
    is_kept = message.is_tracked and _pending(message).filter(is_tracked=True).update(
        state=state, status=status, content="", due=now, expires=expires
    )
    if not is_kept and not _delete_pending(message):
        return
    if message.priority == Priority.CODE:
        _settle_code(message, content, state)
    elif content.limit_key and state != State.SENT:
        refund_attempt(content.limit_key)


def _finish_for_mailing(message: Message, mailing: Mailing, state: State, status: str) -> None:
    """Count a reminder or an announcement, and keep it if it did not leave. Its content is only the account's key."""
    # The mailing before its message, as when it is stopped; the other order could deadlock.
    totals = Mailing.objects.filter(pk=mailing.pk)
    totals.select_for_update().exists()
    is_sent, is_unreachable = state == State.SENT, status == UNREACHABLE
    if is_sent:
        is_new = _delete_pending(message)
    else:
        expires = timezone.now() + (REMINDER_LIFETIME if mailing.is_confidential else OUTCOME_LIFETIME)
        is_new = bool(_pending(message).update(state=state, status=status, expires=expires))
    if is_new:
        totals.update(
            addressed=F("addressed") + 1,
            sent=F("sent") + int(is_sent),
            unconfirmed=F("unconfirmed") + int(not (is_sent or is_unreachable)),
        )


def skip(message: Message, state: State | None, status: str) -> None:
    """Drop a mailing's message, or record why it was not sent. A voter whose invitation is dropped is uninvited."""
    if state and not message.account_id:
        finish(message, state, status)
    else:
        _delete_pending(message)


def _settle_code(message: Message, content: Content, state: State) -> None:
    """Record an outcome for the page that asks for the code. One that may have left stays valid, and so counts."""
    codes = SignInCode.objects.filter(reference=message.reference)
    if state != State.SENT:
        # A gateway that reports on a text had it, whatever it answered.
        if state == State.UNKNOWN or message.was_repeated or codes.filter(is_reported=True).exists():
            codes.update(news=_News.UNKNOWN)
        elif code := codes.first():
            _void(code, content.limit_key)
        return
    if content.is_fallback or message.attempts:
        codes.update(news=_News.MAILED if content.is_fallback and message.channel == EMAIL else "")
    # The voter's 15 minutes begin when the code leaves. One that was used has an earlier time, and stays used.
    queued, margin = (message.expires or message.due) - LIFETIMES[Priority.CODE], timedelta(seconds=30)
    if timezone.now() > queued + margin:
        codes.filter(made__gt=queued - margin, trials=0).update(made=timezone.now())


def _void(code: SignInCode, limit_key: str) -> None:
    """Make a code that was not sent match nothing. Its row stays, so that the page can say what happened."""
    # Its request may be refunded, so a code that still worked would give whoever causes failures more to guess.
    # Other browsers have a copy of a long code, which would also keep a new one from being sent.
    same = Q(account=code.account_id, digest=code.digest) if code.long else Q(pk=code.pk)
    SignInCode.objects.filter(same).update(digest="", news=_News.NOT_SENT)
    # The limit bounds the guesses in an hour. So a code that was guessed at while it waited must count, and one of
    # the last hour must not make room in this one. The attempts are read only now that no further one can succeed.
    is_untried = SignInCode.objects.filter(pk=code.pk, trials=0).exists()
    if limit_key and is_untried and hour_of(code.made.timestamp()) == this_hour():
        refund_attempt(limit_key)


def _delete_pending(message: Message) -> bool:
    return bool(
        sql.change(
            "DELETE FROM outbox_message WHERE reference = %s AND state IN (%s, %s)",
            message.reference,
            *PENDING,
        )
    )


def _pending(message: Message) -> QuerySet[Message]:
    return Message.objects.filter(reference=message.reference, state__in=PENDING)
