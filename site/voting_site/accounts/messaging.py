# SPDX-License-Identifier: GPL-3.0-or-later
"""Codes, identifiers and notices on their way to voters.

They are sent beside the request, so that no answer takes longer for somebody who exists. A code goes by mail if text
messages fail or hang; what could not be sent counts against nobody.
"""

from __future__ import annotations

import logging
import sys
from collections.abc import Callable, Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import NamedTuple

from django.conf import settings
from django.core.mail import EmailMessage
from django.db import connection
from django.utils.module_loading import import_string
from django.utils.translation import gettext as _

from voting_site.accounts.external_services import Outside
from voting_site.accounts.models import Account, Code
from voting_site.accounts.rate_limits import forgive
from voting_site.configured_texts import assistance

log = logging.getLogger("voting_site")
_texts, _mails = Outside(at_once=40, seconds=8), Outside(at_once=40, seconds=12)
_codes = {service: ThreadPoolExecutor(16) for service in (_texts, _mails)}  # one that hangs stops its own
_others = ThreadPoolExecutor(4)


class Way(NamedTuple):
    """A message that is ready to go one way."""

    service: Outside
    send: Callable[..., object]
    given: tuple[str, ...] = ()


def to_console(phone: str, text: str) -> None:
    """Stand in for a provider of text messages: print it. For demonstrations alone."""
    sys.stdout.write(f"Text message to {phone}: {text}\n")
    sys.stdout.flush()


def send_code(account: Account, code: Code, typed: str, counted: str) -> None:
    """Send a one-time code to the phone that is known, else by mail; note on the code what did not go as planned.

    Args:
        code: In which browsers it is good.
        typed: What is to be typed.
        counted: The name under which it was counted.
    """
    text = _("Your sign-in code for the vote: %(code)s") % {"code": typed}
    ways = _by_text(account, text) + _by_mail(account, _("Your sign-in code"), text)
    beside = _codes[min(ways, key=_is_silent).service] if ways else _others
    beside.submit(_deliver, code, ways, counted)


def _deliver(code: Code, ways: list[Way], counted: str) -> None:
    sent = _first_that_works(ways)
    if sent and sent is ways[0]:
        return
    try:
        news = Code.News.MAILED if sent else Code.News.NOT_SENT
        Code.objects.filter(account=code.account, digest=code.digest).update(news=news)
        if not sent:
            forgive(counted)
    finally:
        connection.close()


def send_notice(account: Account, subject: str, text: str, *, phone_first: bool = False) -> None:
    """Tell a voter by mail or on the phone, whichever is there and works."""
    by_mail, by_text = _by_mail(account, subject, text), _by_text(account, text)
    _others.submit(_first_that_works, by_text + by_mail if phone_first else by_mail + by_text)


def send_identifier(account: Account, counted: str = "") -> Future[bool]:
    """Mail a voter their identifier, and tell the phone that is known; who has no mail address gets it there.

    Returns:
        Whether it was sent, once that is known.
    """
    text = _("Your voter ID is %(identifier)s.") % {"identifier": account.identifier}
    told = _("Your voter ID has been emailed to you. If you did not ask for it, contact %(assistance)s.") % {
        "assistance": assistance()
    }
    by_mail, by_text = _by_mail(account, _("Your voter ID"), text), _by_text(account, text)
    return _others.submit(_send, by_mail or by_text, counted, _by_text(account, told) if by_mail else [])


def send_mail(mail: EmailMessage, counted: str = "") -> Future[bool]:
    """Send a mail beside the request; if that fails, take back what was counted under a name."""
    return _others.submit(_send, [Way(_mails, mail.send)], counted, [])


def mail_now(mail: EmailMessage) -> bool:
    """Send a mail from this thread, ahead of all that wait; tell whether the mail server accepted it."""
    return _first_that_works([Way(_mails, mail.send)]) is not None


def _send(ways: list[Way], counted: str, then: list[Way]) -> bool:
    if _first_that_works(ways):
        _first_that_works(then)
        return True
    if counted:
        try:
            forgive(counted)
        finally:
            connection.close()
    return False


def signed(text: str) -> str:
    """Return an email's text with who sends it, and whom to call."""
    call = settings.SUPPORT_PHONE and _("Help desk: %(phone)s") % {"phone": settings.SUPPORT_PHONE}
    return "\n".join(filter(None, (f"{text}\n\n-- ", settings.ORGANISER, settings.SITE_ADDRESS, call)))


def _by_mail(account: Account, subject: str, text: str) -> list[Way]:
    address = account.user.email
    return [Way(_mails, EmailMessage(subject, signed(text), to=[address]).send)] if address else []


def _by_text(account: Account, text: str) -> list[Way]:
    return (
        [Way(_texts, _send_text, (account.phone, " – ".join(filter(None, (settings.ORGANISER, text)))))]
        if account.phone and settings.SEND_TEXT
        else []
    )


def _send_text(phone: str, text: str) -> None:
    import_string(settings.SEND_TEXT)(phone, text)


def _is_silent(way: Way) -> bool:
    return way.service.silent


def _first_that_works(ways: Iterable[Way]) -> Way | None:
    """Send by the first way that does not fail, silent ones last; say in the log that one did, and not for whom."""
    for way in sorted(ways, key=_is_silent):
        try:
            way.service.ask(way.send, *way.given)
        except Exception as error:  # noqa: BLE001 - of any provider; its text may hold the address
            log.error("A message could not be sent: %s", type(error).__name__)  # noqa: TRY400 - no traceback
        else:
            return way
    return None
