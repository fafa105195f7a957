# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes sign-in codes, identifiers and notices to voters, and emails to the bureau, into the outbox."""

from __future__ import annotations

import logging
import sys
from contextlib import closing
from typing import Final

from django.core.mail import EmailMessage
from django.db import DatabaseError
from django.utils.translation import gettext as _

from voting_site import sql
from voting_site.accounts.models import Account, SignInCode, name_of_addressee
from voting_site.outbox import queue
from voting_site.outbox.content import Route
from voting_site.outbox.letterhead import Letterhead
from voting_site.outbox.mail import MailConnection
from voting_site.outbox.models import Priority, State, new_reference
from voting_site.providers.outcomes import DeliveryError
from voting_site.setting_dependent_phrases import link_warning, support_contact

ALERT_WAIT_SECONDS: Final = 45
PAGE_WAIT_SECONDS: Final = 5
"""How long a page waits in order to say that a message was sent."""
log = logging.getLogger("voting_site")


def to_console(phone: str, text: str) -> None:
    """Print an SMS on standard output instead of sending it; demonstrations use this as the `SEND_TEXT` setting."""
    sys.stdout.write(f"Text message to {phone}: {text}\n")
    sys.stdout.flush()


def send_code(code: SignInCode, digits: str, limit_key: str) -> None:
    """Queue a sign-in code by text message, or by email if the voter has no phone or a text has just been lost.

    Args:
        digits: The code as the voter must type it; empty if there is nothing to send.
        limit_key: The rate-limit key to refund if nothing can be sent.
    """
    account, text = code.account, _("Your sign-in code for the vote: %(code)s") % {"code": digits}
    letterhead, routes = Letterhead.current(), []  # read for an unknown voter too, to take as long (A54)
    if account and digits:
        # Phones and voters copy the digits from the text, so it has no others. The page shows the contact.
        routes = letterhead.by_text(account, text, with_contact=False)
        routes += letterhead.by_mail(account, letterhead.subject(_("Your sign-in code")), text)
    was_lost = sql.exists(
        "SELECT 1 FROM accounts_code WHERE account_id = %s AND news = %s",
        account.pk if account else 0,
        SignInCode.DeliveryStatus.LOST,
    )
    is_fallback = was_lost and len(routes) > 1
    queue.enqueue(
        routes[is_fallback:],
        Priority.CODE,
        limit_key=limit_key,
        is_fallback=is_fallback,
        reference=code.reference,
    )


def send_notice(account: Account, topic: str, text: str, *, phone_first: bool = False) -> None:
    """Queue a notice to a voter by email, or by SMS if that fails; `phone_first` reverses the order."""
    if routes := Letterhead.current().routes(account, topic, text):
        queue.enqueue(routes[::-1] if phone_first else routes, Priority.NOTICE)


def send_identifier(account: Account | None, limit_key: str, link: str = "") -> None:
    """Queue a voter's identifier, or a `link` that signs in, by email with a warning by SMS; or else by SMS."""
    letterhead, routes = Letterhead.current(), []
    if account:
        topic, text = (
            _("Your voter ID"),
            _("Your voter ID is %(identifier)s.") % {"identifier": account.identifier},
        )
        if link:
            topic, text = _("Your personal link"), f"{link}\n\n{link_warning()}"
        if account.user.email and (name := name_of_addressee(account)):
            text = _("For %(name)s") % {"name": name} + f"\n\n{text}"
        routes = letterhead.routes(account, topic, text)[:1]
    queue.enqueue(routes, Priority.REQUESTED, limit_key=limit_key)
    warn_of_resending(account, is_link=bool(link))


def warn_of_resending(account: Account | None, *, is_link: bool = False) -> None:
    """Tell a voter by SMS that their identifier or link is emailed again, in case somebody else reads their mailbox."""
    text = _("Your voter ID is being emailed to you. If you did not ask for it, contact %(assistance)s.")
    if is_link:
        text = _(
            "Your personal link is being emailed to you. If you did not ask for it, contact %(assistance)s."
        )
    letterhead, routes = Letterhead.current(), []
    if account and account.user.email:
        routes = letterhead.by_text(account, text % {"assistance": support_contact()})
    queue.enqueue(routes, Priority.NOTICE)


def send_and_wait(route: Route, limit_key: str = "") -> State:
    """Queue a message that somebody has just asked for, and return its state a moment later."""
    reference = queue.enqueue([route], Priority.REQUESTED, limit_key=limit_key, is_tracked=True)
    try:
        return queue.wait_for(reference, PAGE_WAIT_SECONDS)
    finally:
        queue.stop_tracking(reference)


def send_to_trustee(mail: EmailMessage) -> str:
    """Queue an email to a trustee, and return the reference under which its outcome is kept."""
    return queue.enqueue([Route.from_mail(mail)], Priority.BUREAU, is_tracked=True)


def send_alert(mail: EmailMessage) -> bool:
    """Send an alert, whose caller repeats it as long as it holds; return whether the mail server accepted it."""
    route = Route.from_mail(mail)
    try:
        reference = queue.enqueue([route], Priority.BUREAU, is_tracked=True)
    except DatabaseError:  # which may be what the alert is about
        return _send_without_outbox(route)
    queue.wait_for(reference, ALERT_WAIT_SECONDS)
    return queue.withdraw(reference) == State.SENT


def _send_without_outbox(route: Route) -> bool:
    try:
        with closing(MailConnection()) as connection:
            connection.send(route.to_mail(), new_reference(), wants_report=True)
    except DeliveryError as error:
        log.error("A message could not be sent: %s", error)  # noqa: TRY400 - no traceback
        return False
    return True
