# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves scripts, styles and the font from memory, compressed once."""

from __future__ import annotations

import gzip
import mimetypes
from collections.abc import Mapping
from functools import cache
from pathlib import Path

from starlette.datastructures import Headers
from starlette.responses import PlainTextResponse, Response
from starlette.types import Scope

from evote.web._hosting.screens.assets import content_of, sha256_of
from evote.web._hosting.security_headers import HEADERS


def static_response(files: Mapping[str, Path], name: str, scope: Scope) -> Response:
    """Answer a request for a static file, with the security headers, which a worker does not inherit from a page."""
    if scope["method"] not in ("GET", "HEAD"):
        return PlainTextResponse("Method Not Allowed", 405, HEADERS)
    if name not in files:
        return PlainTextResponse("Not Found", 404, HEADERS)
    asked = Headers(scope=scope)
    if sha256_of(files[name]) in asked.get("if-none-match", ""):
        return Response(status_code=304, headers=_headers(name, files[name]))
    data, headers = content_of(files[name]), _headers(name, files[name])
    if "gzip" in asked.get("accept-encoding", "") and not name.endswith(".woff2"):
        data, headers["Content-Encoding"] = _compressed(files[name]), "gzip"
    return Response(data, headers=headers, media_type=mimetypes.guess_type(name)[0] or "text/plain")


@cache
def _compressed(file: Path) -> bytes:
    return gzip.compress(content_of(file))


def _headers(name: str, file: Path) -> dict[str, str]:
    """Return a file's headers.

    A bundle's address changes with its content, so browsers keep it. They keep other files for two minutes: longer
    would break after an upgrade, when a cached file no longer matches its integrity digest. The font has no digest, and
    would flash on every page.
    """
    seconds = 31_536_000 if name.startswith("bundles/") else 86_400 if name.endswith(".woff2") else 120
    return HEADERS | {
        "Cache-Control": f"max-age={seconds}",
        "ETag": f'W/"{sha256_of(file)}"',
        "Vary": "Accept-Encoding",
    }
