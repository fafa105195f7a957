# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends sign-in codes, identifiers and notices to voters by SMS or email.

Messages are sent in background threads, so that response times do not reveal whether an account exists. A code goes
by email if SMS fails or hangs. A message that could not be sent does not count against a rate limit.
"""

from __future__ import annotations

import logging
import sys
from collections.abc import Callable, Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from functools import partial
from smtplib import SMTPServerDisconnected
from typing import Final, NamedTuple

from django.conf import settings
from django.core.mail import EmailMessage
from django.db import connection
from django.utils.module_loading import import_string
from django.utils.translation import gettext as _

from voting_site import site_settings
from voting_site.accounts.models import Account, SignInCode
from voting_site.accounts.provider_circuit_breaker import ExternalService
from voting_site.accounts.rate_limits import refund_attempt
from voting_site.accounts.rehearsal_messages import keep_message
from voting_site.setting_dependent_phrases import organiser_name, support_contact
from voting_site.votes import current_vote

SENT: Final = "sent"
FAILED: Final = "failed"
UNKNOWN: Final = "unknown"
"""The outcomes of a message. It is unknown if the provider gave no answer, so that the message may still arrive."""
log = logging.getLogger("voting_site")
_texts, _mails = ExternalService(at_once=40, seconds=8), ExternalService(at_once=40, seconds=12)
_code_pools = {
    service: ThreadPoolExecutor(16) for service in (_texts, _mails)
}  # a hung service blocks only its pool
_notice_pool = ThreadPoolExecutor(4)
_rehearsals = ExternalService(at_once=40, seconds=8)  # apart, so that they say nothing of a provider's health


class Delivery(NamedTuple):
    """One way to deliver a message: the external service, and the function and arguments that send it."""

    service: ExternalService
    send: Callable[..., object]
    args: tuple[str, ...] = ()


def to_console(phone: str, text: str) -> None:
    """Print an SMS on standard output instead of sending it; demonstrations use this as the `SEND_TEXT` setting."""
    sys.stdout.write(f"Text message to {phone}: {text}\n")
    sys.stdout.flush()


def send_code(account: Account, code: SignInCode, digits: str, limit_key: str) -> None:
    """Send a one-time sign-in code in the background by SMS, or by email if SMS is unavailable or fails.

    A fallback to email, or a failure to send at all, is recorded on `code`.

    Args:
        code: The stored code.
        digits: The code as the voter must type it.
        limit_key: The rate-limit key to refund if nothing can be sent.
    """
    text = _("Your sign-in code for the vote: %(code)s") % {"code": digits}
    deliveries = _by_text(account, text) + _by_mail(account, _("Your sign-in code"), text)
    first = min(deliveries, key=_is_unresponsive).service if deliveries else _rehearsals
    pool = _code_pools.get(first, _notice_pool)
    pool.submit(_deliver_code, code, deliveries, limit_key)


def _deliver_code(code: SignInCode, deliveries: list[Delivery], limit_key: str) -> None:
    sent = _first_that_works(deliveries)
    if sent and sent is deliveries[0]:
        return
    try:
        news = SignInCode.DeliveryStatus.MAILED if sent else SignInCode.DeliveryStatus.NOT_SENT
        SignInCode.objects.filter(account=code.account, digest=code.digest).update(news=news)
        if not sent:
            refund_attempt(limit_key)
    finally:
        connection.close()


def send_notice(account: Account, subject: str, text: str, *, phone_first: bool = False) -> None:
    """Send a voter a notice in the background by email, or by SMS if that fails; `phone_first` reverses the order."""
    by_mail, by_text = _by_mail(account, subject, text), _by_text(account, text)
    _notice_pool.submit(_first_that_works, by_text + by_mail if phone_first else by_mail + by_text)


def send_identifier(account: Account, limit_key: str = "") -> Future[str]:
    """Email a voter their sign-in identifier and tell them so by SMS; with no email address, send it by SMS.

    Returns:
        The future outcome: SENT, FAILED or UNKNOWN.
    """
    text = _("Your voter ID is %(identifier)s.") % {"identifier": account.identifier}
    notice = _(
        "Your voter ID has been emailed to you. If you did not ask for it, contact %(assistance)s."
    ) % {"assistance": support_contact()}
    by_mail, by_text = _by_mail(account, _("Your voter ID"), text), _by_text(account, text)
    return _notice_pool.submit(
        _send, next(iter(by_mail or by_text), None), limit_key, _by_text(account, notice) if by_mail else []
    )


def send_mail(mail: EmailMessage, limit_key: str = "") -> Future[str]:
    """Send an email in the background; if that fails, it does not count against the rate limit `limit_key`."""
    return _notice_pool.submit(_send, _mail_delivery(mail), limit_key, [])


def mail_now(mail: EmailMessage) -> str:
    """Send an email synchronously, bypassing the queue; return SENT, FAILED or UNKNOWN."""
    return _attempt(_mail_delivery(mail))


def _send(delivery: Delivery | None, limit_key: str, follow_up: list[Delivery]) -> str:
    """Send a message, if there is a way to, and then its follow-up message; return the outcome of the first.

    A message that could not be sent does not count against the rate limit `limit_key`.
    """
    outcome = _attempt(delivery) if delivery else FAILED
    if outcome == SENT:
        _first_that_works(follow_up)
    elif limit_key:
        try:
            refund_attempt(limit_key)
        finally:
            connection.close()
    return outcome


def with_signature(text: str) -> str:
    """Append the organiser's name, the vote's address and the help desk's number to an email's text."""
    call = site_settings.current().support_phone and _("Help desk: %(phone)s") % {
        "phone": site_settings.current().support_phone
    }
    return "\n".join(filter(None, (f"{text}\n\n-- ", organiser_name(), current_vote().url.rstrip("/"), call)))


def _mail_delivery(mail: EmailMessage) -> Delivery:
    """Return how an email is delivered: by the mail server or, in a rehearsal, to the desk."""
    if (vote := current_vote()).rehearsal:
        return Delivery(_rehearsals, partial(keep_message, vote), (", ".join(mail.to), str(mail.body)))
    return Delivery(_mails, mail.send)


def _by_mail(account: Account, subject: str, text: str) -> list[Delivery]:
    address = account.user.email
    return [_mail_delivery(EmailMessage(subject, with_signature(text), to=[address]))] if address else []


def _by_text(account: Account, text: str) -> list[Delivery]:
    if account.phone and (vote := current_vote()).rehearsal:
        return [Delivery(_rehearsals, partial(keep_message, vote), (account.phone, text))]
    return (
        [
            Delivery(
                _texts,
                _send_text,
                (account.phone, " – ".join(filter(None, (organiser_name(), text)))),
            )
        ]
        if account.phone and settings.SEND_TEXT
        else []
    )


def _send_text(phone: str, text: str) -> None:
    import_string(settings.SEND_TEXT)(phone, text)


def _is_unresponsive(delivery: Delivery) -> bool:
    return delivery.service.is_unresponsive


def _first_that_works(deliveries: Iterable[Delivery]) -> Delivery | None:
    """Try each way of sending a message, and return the first that succeeds, or None if all fail.

    Services that timed out recently are tried last.
    """
    ordered = sorted(deliveries, key=_is_unresponsive)
    return next((delivery for delivery in ordered if _attempt(delivery) == SENT), None)


def _attempt(delivery: Delivery) -> str:
    """Try one way of sending a message, and return the outcome. No recipient is logged."""
    try:
        delivery.service.call(delivery.send, *delivery.args)
    except Exception as error:  # noqa: BLE001 - of any provider; its text may hold the address
        log.error("A message could not be sent: %s", type(error).__name__)  # noqa: TRY400 - no traceback
        # smtplib reports its own time-out as a disconnection.
        return UNKNOWN if isinstance(error, TimeoutError | SMTPServerDisconnected) else FAILED
    return SENT
