# SPDX-License-Identifier: GPL-3.0-or-later
"""Posts to a provider's HTTP API, and tells a request that never left from one whose answer was lost."""

from __future__ import annotations

import json
import re
from typing import Any, Final

import requests
from urllib3.exceptions import MaxRetryError

from voting_site.providers.deadline import Deadline
from voting_site.providers.outcomes import MessageRefused, NotAuthorised, OutcomeUnknown, Unavailable

MAX_BYTES: Final = 65_536
_deadline = Deadline(30)  # the time-outs of `requests` cover neither DNS nor an answer that trickles in


def post(session: requests.Session, url: str, **request: Any) -> tuple[int, dict[str, Any]]:
    """Return the HTTP status and the JSON object of the answer; the object is empty if there is none.

    Raises:
        DeliveryError: No answer came, or the provider is overloaded or failing.
    """
    return _deadline.call(lambda: _post(session, url, request))


def json_object(data: bytes) -> dict[str, Any]:
    """Parse a provider's JSON object; anything else gives an empty one."""
    try:
        parsed = json.loads(data) if len(data) <= MAX_BYTES else None
    except (ValueError, RecursionError):
        return {}
    return parsed if isinstance(parsed, dict) else {}


def status_text(status: int | str, code: object) -> str:
    """Join a status and a provider's error code, unless the code could be a phone number, an address or a key."""
    return f"{status} {code}" if re.fullmatch("[a-z_]{1,40}|[0-9]{1,5}", str(code)) else str(status)


def _post(session: requests.Session, url: str, request: dict[str, Any]) -> tuple[int, dict[str, Any]]:
    try:
        answer = session.post(url, timeout=(5, 15), allow_redirects=False, stream=True, **request)
    except requests.exceptions.SSLError as error:
        if "CERTIFICATE_VERIFY_FAILED" in str(error):
            raise NotAuthorised("invalid TLS certificate") from None
        raise OutcomeUnknown("TLS error") from None
    except requests.RequestException as error:
        # urllib3 gives this form only to failures of connecting, which it would be safe to retry.
        if error.args and isinstance(error.args[0], MaxRetryError):
            raise Unavailable("no connection") from None
        raise OutcomeUnknown("no answer") from None
    with answer:
        status, wait = answer.status_code, answer.headers.get("Retry-After", "")
        if status in (408, 425, 429, 503):
            raise Unavailable(str(status), min(int(wait), 3600) if re.fullmatch("[0-9]{1,9}", wait) else 0)
        if status == 413:
            raise MessageRefused(str(status))
        if status >= 500:  # the provider may have failed after it queued the message
            raise OutcomeUnknown(str(status))
        return status, json_object(_body(answer))


def _body(answer: requests.Response) -> bytes:
    body = b""
    try:
        for chunk in answer.iter_content(MAX_BYTES):
            if len(body := body + chunk) > MAX_BYTES:
                break
    except requests.RequestException:
        return b""
    return body
