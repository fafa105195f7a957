# SPDX-License-Identifier: GPL-3.0-or-later
"""Serving the sealed documents that every voting device reads; each is encoded, hashed and compressed only once.

Spec: WEB-1, WEB-7
"""

from __future__ import annotations

import gzip
import hashlib
import re
from typing import Final

from starlette.requests import Request
from starlette.responses import Response

from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import Document

REVALIDATE: Final = "public, no-cache"
_ZERO_WEIGHT: Final = re.compile(r"q=0(?:\.0*)?")


class ServedDocument:
    """A document's canonical bytes, plain and compressed, with their digest."""

    def __init__(self, document: Document) -> None:
        self._plain = document.to_bytes()
        self._compressed = gzip.compress(self._plain, mtime=0)
        self._tag = f'"{encode_base64url(hashlib.sha256(self._plain).digest())}"'

    def response(self, request: Request) -> Response:
        """Respond with the document, compressed if the client accepts that, or with 304 if the client has it."""
        compress = accepts_gzip(request.headers.get("accept-encoding", ""))
        headers = {
            "ETag": f"W/{self._tag}"
            if compress
            else self._tag,  # a strong tag stands for the exact bytes sent
            "Cache-Control": REVALIDATE,
            "Vary": "Accept-Encoding",
        }
        if has_cached(request, self._tag):
            return Response(status_code=304, headers=headers)
        if compress:
            headers["Content-Encoding"] = "gzip"
        body = self._compressed if compress else self._plain
        return Response(body, media_type="application/json", headers=headers)


def has_cached(request: Request, tag: str) -> bool:
    """Tell whether the client says that it has the response with this ETag."""
    known = request.headers.get("if-none-match", "").split(",")
    return tag in [other.strip().removeprefix("W/") for other in known]


def accepts_gzip(accept_encoding: str) -> bool:
    """Tell whether the value of an `Accept-Encoding` header names gzip, with a weight other than zero."""
    for item in accept_encoding.lower().split(","):
        coding, _, weight = item.partition(";")
        if coding.strip() == "gzip":
            return not _ZERO_WEIGHT.fullmatch(weight.strip())
    return False
