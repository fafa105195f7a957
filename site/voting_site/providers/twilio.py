# SPDX-License-Identifier: GPL-3.0-or-later
"""Twilio's API for text messages, and its signed status callbacks."""

from __future__ import annotations

import base64
import hmac
import re
from typing import Final
from urllib.parse import parse_qsl, quote, urlsplit

import requests
from django.conf import settings
from django.http import HttpRequest
from django.utils.crypto import constant_time_compare

from voting_site.providers.http_api import post, status_text
from voting_site.providers.outcomes import (
    Deferred,
    MessageRefused,
    NotAuthorised,
    OutcomeUnknown,
    Rejected,
    Report,
    Unavailable,
)

_WRONG_NUMBER: Final = ("21211", "21217", "21610", "21614", "30005")
"""The number is invalid or unknown, has unsubscribed, or is no mobile. 30003, 30004 and 30006 may be the carrier."""
_WRONG_SENDER: Final = ("21212", "21603", "21606", "21659", "21660", "21701")
_ERRORS: Final = {
    **dict.fromkeys(_WRONG_NUMBER, Rejected),
    # The account or the sender may not write to that country, or the text is too long.
    **dict.fromkeys(("21408", "21612", "21617"), MessageRefused),
    # The account is on trial, or the callback's address is invalid.
    **dict.fromkeys(("21608", "21609"), NotAuthorised),
    "21611": Unavailable,  # the sender's queue is full
}
"""Any other refusal holds back only its own message."""


def send(session: requests.Session, number: str, text: str, report_url: str) -> None:
    """Hand over a text for an E.164 number, or raise the DeliveryError that says why not."""
    sender = "MessagingServiceSid" if re.fullmatch("MG[0-9a-fA-F]{32}", settings.TEXT_FROM) else "From"
    form = {"To": number, sender: settings.TEXT_FROM, "Body": text, "StatusCallback": report_url or None}
    url = f"{settings.TEXT_URL}/2010-04-01/Accounts/{quote(settings.TEXT_ACCOUNT)}/Messages.json"
    code, answer = post(session, url, data=form, auth=(settings.TEXT_ACCOUNT, settings.TEXT_KEY))
    status = status_text(code, answer.get("code"))
    if code // 100 != 2:
        if str(answer.get("code")) in _WRONG_SENDER:
            raise NotAuthorised(f"{status}, TEXT_FROM")
        raise _ERRORS.get(str(answer.get("code")), Deferred if code == 400 else NotAuthorised)(status)
    if "sid" not in answer:
        raise OutcomeUnknown(status)


def parse_report(request: HttpRequest, reference: str) -> Report | None:
    """Verify and parse a status callback."""
    fields = parse_qsl(request.body.decode(errors="replace"), keep_blank_values=True, max_num_fields=100)
    _verify_signature(request, fields)
    event = dict(fields)
    match event.get("MessageStatus"):
        case None:
            raise ValueError("The delivery report has no status.")
        case "delivered" | "read":
            return Report(reference, delivered=True)
        case "undelivered" | "failed" | "canceled" as state:
            code = event.get("ErrorCode")
            return Report(
                reference,
                delivered=False,
                status=status_text(state, code),
                blames_address=code in _WRONG_NUMBER,
            )
    return None


def _verify_signature(request: HttpRequest, fields: list[tuple[str, str]]) -> None:
    site = urlsplit(settings.SITE_ADDRESS)  # the public address, whatever a proxy passes on
    signed = request.get_full_path() + "".join(name + value for name, value in sorted(set(fields)))
    port = site.port or (443 if site.scheme == "https" else 80)
    for host in (site.hostname, f"{site.hostname}:{port}"):  # Twilio signs either
        digest = hmac.digest(settings.TEXT_KEY.encode(), f"{site.scheme}://{host}{signed}".encode(), "sha1")
        if constant_time_compare(base64.b64encode(digest), request.headers.get("X-Twilio-Signature", "")):
            return
    raise ValueError("The delivery report has no valid signature.")
