# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves the site's scripts, styles and font from memory, compressed once: each voter asks for some fifty of them."""

from __future__ import annotations

import gzip
import mimetypes
from functools import cache

from starlette.datastructures import Headers
from starlette.responses import PlainTextResponse, Response
from starlette.types import Receive, Scope, Send

from voting_site.asset_digests import sha256_of, static_file, static_names
from voting_site.security_headers import HEADERS


async def serve_static_file(scope: Scope, receive: Receive, send: Send) -> None:
    """Answer a request below `/static/`, with the security headers, which a web worker does not inherit from a page."""
    name, asked = scope["path"].partition("/static/")[2], Headers(scope=scope)
    response: Response
    if scope["method"] not in ("GET", "HEAD"):
        response = PlainTextResponse("Method Not Allowed", 405, HEADERS)
    elif name not in static_names():
        response = PlainTextResponse("Not Found", 404, HEADERS)
    else:
        response = _response(name, compressed="gzip" in asked.get("accept-encoding", ""))
        if sha256_of(name) in asked.get("if-none-match", ""):
            response = Response(status_code=304, headers=_headers(name))
    await response(scope, receive, send)


@cache
def _response(name: str, *, compressed: bool) -> Response:
    data, headers = static_file(name).read_bytes(), _headers(name)
    if compressed and not name.endswith(".woff2"):
        data, headers["Content-Encoding"] = gzip.compress(data), "gzip"
    return Response(data, headers=headers, media_type=mimetypes.guess_type(name)[0] or "text/plain")


def _headers(name: str) -> dict[str, str]:
    """Return a file's headers.

    Browsers cache it for two minutes, so that the encryption worker need not fetch again what the page has just
    loaded. Longer would break after an upgrade, when a cached script no longer matches its integrity digest. The font
    is cached for longer, or it would flash on every page.
    """
    seconds = 86400 if name.endswith(".woff2") else 120
    return HEADERS | {
        "Cache-Control": f"max-age={seconds}",
        "ETag": f'W/"{sha256_of(name)}"',
        "Vary": "Accept-Encoding",
    }
