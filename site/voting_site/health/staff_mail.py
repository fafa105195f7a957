# SPDX-License-Identifier: GPL-3.0-or-later
"""Emails operator and committees about the server, without the database or the disk, which may be what failed."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass

from django.conf import settings
from django.core.mail import EmailMessage, get_connection
from django.utils.translation import override

from evote._core.record import paths
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.storage.election.file_closure_markers import is_voter_data_purged
from voting_site import site_settings
from voting_site.outbox.mail import mail_server, uses_smtp
from voting_site.providers.mail_headers import add_headers
from voting_site.providers.smtp import MailServer
from voting_site.providers.smtp_errors import classify
from voting_site.votes import Vote, all_votes


@dataclass
class _Contacts:
    """What this process last read from the disk."""

    site: site_settings.SiteSettings | None = None
    server: MailServer | None = None
    committees: tuple[str, ...] = ()


_contacts = _Contacts()


def remember_contacts() -> None:
    """Read the mail settings and the recipients, and keep them for a time when the disk cannot be read."""
    with suppress(OSError, ValueError):
        _contacts.site, _contacts.server = site_settings.current(), mail_server()
    with suppress(OSError):
        running = filter(_is_running, all_votes())
        _contacts.committees = tuple(address for vote in running for address in vote.alerts_to)


def _is_running(vote: Vote) -> bool:
    with suppress(OSError):
        if all((one / "record" / paths.END).exists() or is_voter_data_purged(one) for one in vote.folders):
            return False
    return not vote.rehearsal


def email_staff(
    write: Callable[[], tuple[str, str]],
    *,
    committees: bool = False,
    also: Iterable[str] = (),
    told: set[str] | None = None,
) -> bool:
    """Email the site's alert addresses, each on its own. Return False if the caller should try again later.

    Args:
        write: Returns the subject and the text. It is called in French and in English, and the email has both.
        committees: Also email the alert addresses of every unfinished vote.
        also: Further addresses.
        told: Addresses to skip. Those that the mail server accepts are added, so that a retry repeats no email.
    """
    remember_contacts()
    site, told = _contacts.site or site_settings.configured(), set() if told is None else told
    server, recipients = _contacts.server or site.mail, {*site.alert_addresses, *also}
    recipients.update(_contacts.committees if committees else ())
    subjects, texts = zip(*(override(code)(write)() for code, _name in settings.LANGUAGES), strict=True)
    body = "\n\n".join((*dict.fromkeys(texts), settings.SITE_ADDRESS))
    for address in sorted(recipients - told):
        mail = EmailMessage(" / ".join(dict.fromkeys(subjects)), body, to=[address])
        try:
            mail.connection = site_settings.EmailBackend(server=server) if uses_smtp() else get_connection()
            add_headers(mail, server.sender, site.organiser, secrets.token_hex(16), wants_report=False)
            if mail.send():
                told.add(address)
        except Exception as error:  # noqa: BLE001 - of any backend; its text may hold the address
            log_for_operator(f"An alert could not be emailed: {classify(error)}")
    return recipients <= told
