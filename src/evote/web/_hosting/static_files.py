# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves scripts, styles and the font from memory, compressed once."""

from __future__ import annotations

import gzip
import hashlib
import mimetypes
from collections.abc import Mapping
from functools import cache
from pathlib import Path

from starlette.datastructures import Headers
from starlette.responses import PlainTextResponse, Response
from starlette.types import Scope

from evote.web._hosting.screens.assets import content_of
from evote.web._hosting.security_headers import HEADERS


def static_response(files: Mapping[str, Path | bytes], name: str, scope: Scope) -> Response:
    """Answer a request for a static file, with the security headers, which a worker does not inherit from a page."""
    if scope["method"] not in ("GET", "HEAD"):
        return PlainTextResponse("Method Not Allowed", 405, HEADERS)
    if name not in files:
        return PlainTextResponse("Not Found", 404, HEADERS)
    asked = Headers(scope=scope)
    data = file if isinstance(file := files[name], bytes) else content_of(file)
    headers = _headers(name, data)
    if _digest(data) in asked.get("if-none-match", ""):
        return Response(status_code=304, headers=headers)
    if "gzip" in asked.get("accept-encoding", "") and not name.endswith(".woff2"):
        data, headers["Content-Encoding"] = _compressed(data), "gzip"
    return Response(data, headers=headers, media_type=mimetypes.guess_type(name)[0] or "text/plain")


@cache
def _compressed(data: bytes) -> bytes:
    return gzip.compress(data)


@cache
def _digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def _headers(name: str, data: bytes) -> dict[str, str]:
    """Return a file's headers.

    The address of a bundle or a look changes with its content, so browsers keep it. They keep other files for two
    minutes: longer would break after an upgrade, when a cached file no longer matches its integrity digest. The font
    has no digest, and would flash on every page.
    """
    seconds = (
        31_536_000 if name.startswith(("bundles/", "look/")) else 86_400 if name.endswith(".woff2") else 120
    )
    return HEADERS | {
        "Cache-Control": f"max-age={seconds}",
        "ETag": f'W/"{_digest(data)}"',
        "Vary": "Accept-Encoding",
    }
