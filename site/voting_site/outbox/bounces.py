# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the bounces of the site's emails from the sender's mailbox, by IMAP over TLS."""

from __future__ import annotations

import imaplib
import re
import ssl
import time
from collections.abc import Generator, Iterator
from contextlib import contextmanager, suppress
from typing import Any, Final

from django.conf import settings

from voting_site import site_settings
from voting_site.providers import oauth
from voting_site.providers.bounces import examine
from voting_site.providers.outcomes import NotAuthorised, Report, Unavailable
from voting_site.site_settings import Mailbox

_MAX_BYTES: Final = 262_144
_MAX_AGE_SECONDS: Final = 30 * 86_400
_CANDIDATES: Final = (
    "OR OR OR HEADER Content-Type delivery-status HEADER Auto-Submitted auto-replied "
    "OR FROM mailer-daemon FROM postmaster OR HEADER X-Failed-Recipients @ TEXT .evote"
)
"""What looks automatic, and whatever quotes one of our Message-IDs: a bounce can come from any address."""
_examined: dict[tuple[Mailbox, str], dict[int, bool]] = {}
"""By mailbox and UIDVALIDITY, the UIDs that were examined, and whether each is a bounce that names no message."""


def reads_bounces() -> bool:
    """Return whether a bounce mailbox is configured."""
    return bool(site_settings.current().bounces.host)


def read_bounces() -> Iterator[Report]:
    """Yield the new failure reports for the site's emails, and delete those for emails that asked for none.

    A bounce is flagged as handled only when the caller asks for the next, so a crash repeats a report and loses none.

    Raises:
        NotAuthorised: The credentials or the certificate were refused.
        Unavailable: The mailbox could not be read.
    """
    if not reads_bounces():
        return
    mailbox = site_settings.current().bounces
    with open_inbox(mailbox) as imap:
        key = mailbox, str(imap.response("UIDVALIDITY")[1])
        since = imaplib.Time2Internaldate(time.time() - _MAX_AGE_SECONDS).strip('" ').split()[0]
        found = _search(imap, f"UNFLAGGED UNDELETED SINCE {since} {_CANDIDATES}")
        earlier = _examined.get(key, {})
        _examined.clear()
        examined = _examined[key] = {uid: earlier[uid] for uid in found if uid in earlier}
        for uid in found:
            if uid not in examined:
                examined[uid] = yield from _handle(imap, uid)


def unmatched_bounces() -> int:
    """Return how many bounces the last `read_bounces` left in the inbox, because they name no message of the site."""
    return sum(sum(examined.values()) for examined in _examined.values())


@contextmanager
def open_inbox(mailbox: Mailbox) -> Iterator[imaplib.IMAP4]:
    """Sign in and select the inbox; every failure is raised as in `read_bounces`."""
    try:
        context = ssl.create_default_context()
        imap = imaplib.IMAP4_SSL(mailbox.host, settings.BOUNCE_PORT, ssl_context=context, timeout=20)
        try:
            _sign_in(imap, mailbox)
            _checked(imap.select())
            yield imap
        finally:  # without CLOSE, which would expunge what somebody else has marked as deleted
            with suppress(OSError, imaplib.IMAP4.error):
                imap.logout()
            with suppress(OSError):
                imap.shutdown()
    except ssl.SSLCertVerificationError:
        raise NotAuthorised("IMAP invalid TLS certificate") from None
    except (OSError, ValueError, imaplib.IMAP4.error) as error:
        raise Unavailable(f"IMAP {type(error).__name__}") from None


def _handle(imap: imaplib.IMAP4, uid: int) -> Generator[Report, None, bool]:
    """Yield an email's report, if it has one; return whether it is a bounce that names no message."""
    fetched = _checked(imap.uid("FETCH", str(uid), f"(BODY.PEEK[]<0.{_MAX_BYTES}>)"))
    data = next((item[1] for item in fetched if isinstance(item, tuple)), b"")
    mail = examine(data)
    if mail.is_unwanted:  # even a notice of delay names a voter
        _checked(imap.uid("STORE", str(uid), "+FLAGS.SILENT", r"(\Deleted)"))
        if b"UIDPLUS" in _checked(imap.capability())[-1].upper().split():
            _checked(imap.uid("EXPUNGE", str(uid)))
        elif _search(imap, "DELETED") == [uid]:
            _checked(imap.expunge())
    elif mail.report and mail.report.reference:
        yield mail.report
        # Not every server keeps custom keywords, and a person who opens the bounce sets \Seen.
        _checked(imap.uid("STORE", str(uid), "+FLAGS.SILENT", r"(\Flagged)"))
    return bool(mail.report and not mail.report.reference)


def _sign_in(imap: imaplib.IMAP4, mailbox: Mailbox) -> None:
    try:
        if oauth.uses_oauth(mailbox.host, mailbox.user):
            response = oauth.xoauth2(mailbox.user).encode()
            imap.authenticate("XOAUTH2", lambda refusal: b"" if refusal else response)
        elif "AUTH=PLAIN" in imap.capabilities or not re.fullmatch("[ -~]*", mailbox.user + mailbox.password):
            imap.authenticate("PLAIN", lambda _: f"\0{mailbox.user}\0{mailbox.password}".encode())
        else:
            imap.login(mailbox.user, mailbox.password)
    except imaplib.IMAP4.error as error:
        if isinstance(error, imaplib.IMAP4.abort) or "[UNAVAILABLE]" in str(error):
            raise
        oauth.forget_token()
        raise NotAuthorised("IMAP sign-in refused") from None


def _search(imap: imaplib.IMAP4, criteria: str) -> list[int]:
    return sorted(map(int, (_checked(imap.uid("SEARCH", criteria))[0] or b"").split()))


def _checked(answer: tuple[str, list[Any]]) -> list[Any]:
    if answer[0] != "OK":
        raise Unavailable("IMAP command refused")
    return answer[1]
