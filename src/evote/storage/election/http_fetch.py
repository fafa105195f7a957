# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests to untrusted servers: http(s) only, no redirects, bounded in size and time.

Spec: WIT-7, WIT-9
"""

from __future__ import annotations

import time
import urllib.request
from dataclasses import dataclass
from http.client import HTTPException
from typing import IO, Final

from evote.errors import CouldNotCheck, EvoteError, ParameterError, WrongFile
from evote.phrases import Phrase, printable

_CHUNK: Final = 1 << 16


@dataclass(frozen=True, slots=True)
class HttpResponse:
    """An HTTP response with any status."""

    status: int
    content_type: str
    body: bytes


def _opener() -> urllib.request.OpenerDirector:
    """Build a URL opener that speaks only HTTP and HTTPS.

    It has no error processor, so it returns every response as it is and never follows a redirect.
    """
    opener = urllib.request.OpenerDirector()
    for handler in (urllib.request.ProxyHandler, urllib.request.HTTPHandler, urllib.request.HTTPSHandler):
        opener.add_handler(handler())
    return opener


def http_request(url: str, limit: int, seconds: float, body: bytes | None = None) -> HttpResponse:
    """Send one HTTP request to an untrusted server and return the response, whatever its status.

    Args:
        limit: Maximum size of an answer in bytes.
        seconds: Timeout for each read, and for the body as a whole.
        body: Sent by POST; None for GET.

    Raises:
        StorageError: No answer, an oversized one, or not http(s).

    Spec: WIT-7
    """
    if not url.startswith(("http://", "https://")):
        raise WrongFile("{url} is not an http or https address.", url=printable(url), subject=printable(url))
    headers = {
        "User-Agent": "evote",
        "Content-Type": "text/plain; charset=utf-8",
        "Cache-Control": "no-cache",
    }
    try:
        request = urllib.request.Request(url, data=body, headers=headers)  # noqa: S310 - checked above
        with _opener().open(request, timeout=seconds) as response:
            content_type = response.headers.get("Content-Type", "").partition(";")[0].strip().lower()
            return HttpResponse(response.status, content_type, _read_body(response, limit, seconds))
    except (OSError, ValueError, HTTPException) as error:
        raise CouldNotCheck(
            "{url} does not answer ({reason}).",
            url=printable(url),
            reason=_failure_reason(error),
            subject=printable(url),
        ) from None


def _failure_reason(error: Exception) -> Phrase | str:
    reason = getattr(error, "reason", error)
    if isinstance(reason, EvoteError):
        return reason.phrase
    return printable(str(reason) or type(error).__name__)


def _read_body(response: IO[bytes], limit: int, seconds: float) -> bytes:
    """Read a response's body; raise ParameterError if it is too long, too slow or truncated."""
    deadline = time.monotonic() + seconds
    data = b""
    while chunk := response.read1(min(_CHUNK, limit + 1 - len(data))):  # type: ignore[attr-defined]
        data += chunk
        if len(data) > limit:
            raise ParameterError("its answer exceeds the limit of {limit} bytes", limit=limit)
        if time.monotonic() > deadline:
            raise ParameterError("its answer is too slow")
    if getattr(response, "length", None):  # fewer bytes arrived than announced
        raise ParameterError("its answer is truncated")
    return data
