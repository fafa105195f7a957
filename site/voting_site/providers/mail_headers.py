# SPDX-License-Identifier: GPL-3.0-or-later
"""The headers of the site's emails, and the Message-ID by which a bounce is matched to its message."""

from __future__ import annotations

import re
from email.utils import formataddr, parseaddr
from typing import Final

from django.core.mail import EmailMessage
from django.utils.encoding import punycode

REPORTED_ID: Final = re.compile(r"<([0-9a-f]{32})\.evote@")
UNREPORTED_ID: Final = re.compile(r"<[0-9a-f]{32}\.evote-unreported@")


def add_headers(
    message: EmailMessage, sender: str, organiser: str, reference: str, *, wants_report: bool
) -> None:
    """Make `message` an automatic email from the address of `sender`. A display name that it has is kept."""
    address = _bare_address(sender)
    name = (
        parseaddr(" ".join(message.from_email.split()))[0]
        or parseaddr(sender)[0]
        or " ".join(organiser.split())
    )
    message.from_email = formataddr((name, address))
    message.extra_headers = message.extra_headers | {
        "Message-ID": f"<{reference}.evote{'' if wants_report else '-unreported'}@{address.rpartition('@')[2]}>",
        "Auto-Submitted": "auto-generated",
        # "All" includes bounces.
        "X-Auto-Response-Suppress": "DR, RN, NRN, OOF, AutoReply" if wants_report else "All",
    }


def envelope_recipients(message: EmailMessage) -> list[str]:
    """Return the recipients as SMTP names them; raise ValueError if one is no address."""
    return [_bare_address(recipient) for recipient in message.recipients()]


def _bare_address(written: str) -> str:
    local_part, at, domain = parseaddr(written)[1].partition("@")
    address = local_part + at + punycode(domain)
    if re.search("[\r\n]", written) or not re.fullmatch("[ -~]+", address):
        raise ValueError("An email address is invalid.")
    return address
