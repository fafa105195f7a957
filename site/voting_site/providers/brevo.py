# SPDX-License-Identifier: GPL-3.0-or-later
"""Brevo's API for transactional text messages, and its delivery reports."""

from __future__ import annotations

import re
from typing import Final

import requests
from django.conf import settings
from django.http import HttpRequest

from voting_site.providers.gsm import is_gsm
from voting_site.providers.http_api import json_object, post, status_text
from voting_site.providers.outcomes import Deferred, MessageRefused, NotAuthorised, OutcomeUnknown, Report

_WRONG_NUMBER: Final = ("hard_bounce", "blacklisted", "bl")
"""Brevo sends nothing more to such a number. A soft bounce may be a phone that is off, or a spam filter."""
_FAILED: Final = (*_WRONG_NUMBER, "soft_bounce", "rejected", "rej", "blocked", "skipped", "skip")


def send(session: requests.Session, number: str, text: str, report_url: str) -> None:
    """Hand over a text for an E.164 number, or raise the DeliveryError that says why not."""
    message = {
        "sender": settings.TEXT_FROM,
        "recipient": number.removeprefix("+"),
        "content": text,
        "type": "transactional",
        "unicodeEnabled": not is_gsm(text),
    } | ({"webUrl": report_url} if report_url else {})
    url = f"{settings.TEXT_URL}/v3/transactionalSMS/send"
    code, answer = post(session, url, json=message, headers={"api-key": settings.TEXT_KEY})
    status, reason = status_text(code, answer.get("code")), str(answer.get("message")).lower()
    if code // 100 == 2:
        if "messageId" not in answer:
            raise OutcomeUnknown(status)
    elif code != 400 or re.search("credit|account|permission|unauthorized|sender", f"{status} {reason}"):
        raise NotAuthorised(f"{status}, TEXT_FROM" if "sender" in reason else status)
    elif answer.get("code") == "invalid_parameter":  # it serves for every parameter, and so blames no number
        raise MessageRefused(status)
    else:
        raise Deferred(status)


def parse_report(request: HttpRequest, reference: str) -> Report | None:
    """Parse a delivery report. Brevo signs none: only the secret address vouches for it."""
    event = json_object(request.body)
    if not isinstance(state := event.get("msg_status", event.get("event")), str):
        raise ValueError("The delivery report has no status.")  # noqa: TRY004 - outside data, not a caller's type
    state = re.sub("[ _]?bounces?$", "_bounce", state.lower())
    if state == "delivered":
        return Report(reference, delivered=True)
    if state in _FAILED:
        return Report(reference, delivered=False, status=state, blames_address=state in _WRONG_NUMBER)
    return None
