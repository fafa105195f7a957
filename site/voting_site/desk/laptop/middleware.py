# SPDX-License-Identifier: GPL-3.0-or-later
"""Access control for the laptop's desk: only one local browser, and only from the desk's own pages.

The address that `evote-site desk` opens works once, and is exchanged for a cookie. Browsers send a host's cookies to
all of its ports, so the pages lie below a random path, to which the cookie is limited.
"""

from __future__ import annotations

import hashlib
import hmac
import secrets
import time
from pathlib import Path
from typing import Final

from starlette.requests import Request
from starlette.responses import HTMLResponse, RedirectResponse, Response
from starlette.types import ASGIApp, Receive, Scope, Send

from evote.frontend.files import write_durably
from evote.web._hosting.security_headers import HEADERS

ENTRY_PREFIX: Final = "/enter/"
_COOKIE: Final = "desk"
_SECONDS_TO_ENTER: Final = 15 * 60
_FORBIDDEN_PAGE: Final = """<!doctype html><html lang="fr"><meta charset="utf-8"><title>evote</title><main>
<h1>Cette adresse n’est plus valable</h1>
<p>Relancez le programme (<code>evote-site desk</code>)\u00a0: il ouvre une nouvelle page. Rien n’est perdu.</p>
<div lang="en"><h2>This address no longer works</h2>
<p>Start the program again (<code>evote-site desk</code>): it opens a new page. Nothing is lost.</p>
</div></main></html>"""


def new_entry_path(file: Path) -> str:
    """Create a single-use sign-in token for the local admin app, and return the URL path that contains it.

    The token's digest is stored in `file`.
    """
    token = secrets.token_urlsafe(32)
    write_durably(file, _digest(token), mode=0o600)
    return ENTRY_PREFIX + token


def _digest(token: str) -> bytes:
    return hashlib.sha256(token.encode(errors="replace")).hexdigest().encode()


class LocalAccessMiddleware:
    """ASGI middleware that checks the client address, host, origin and cookie of every request.

    Args:
        host: Such as `127.0.0.1:4321`.
        home: The random path prefix of the desk's pages.
        entry: The file that `new_entry_path` writes.
    """

    def __init__(self, app: ASGIApp, host: str, home: str, entry: Path) -> None:
        self._app, self._host, self._home, self._entry = app, host, home, entry
        self._cookie = b""

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass an authorised HTTP request on to the admin app; answer any other with a refusal or a redirect."""
        if scope["type"] == "http":
            await (self._intercept(Request(scope)) or self._app)(scope, receive, send)

    def _intercept(self, request: Request) -> Response | None:
        """Check a request's access: return None if it may pass, otherwise a 403 response or the sign-in redirect."""
        path, headers = request.scope["path"], request.headers
        own_origin = f"http://{self._host}"
        from_here = (
            request.client is not None
            and request.client.host == "127.0.0.1"
            and headers.getlist("host") == [self._host]
            and headers.get("origin", own_origin if request.method in ("GET", "HEAD") else "") == own_origin
        )
        if from_here and path.startswith(ENTRY_PREFIX) and request.method == "GET":
            return self._redeem_token(path.removeprefix(ENTRY_PREFIX))
        if from_here and headers.get("sec-fetch-site", "none") in ("none", "same-origin"):
            known = hmac.compare_digest(_digest(request.cookies.get(_COOKIE, "")), self._cookie)
            if known or path.startswith("/static/"):  # the font and the like, as on any voting site
                return None
        return _refusal()

    def _redeem_token(self, token: str) -> Response:
        """Exchange a single-use sign-in token for a session cookie, which signs out any earlier browser.

        An invalid or expired token gets a 403 response.
        """
        try:
            fresh = time.time() - self._entry.stat().st_mtime < _SECONDS_TO_ENTER
            if not (fresh and hmac.compare_digest(self._entry.read_bytes(), _digest(token))):
                return _refusal()
            self._entry.unlink()
        except OSError:
            return _refusal()
        cookie = secrets.token_urlsafe(32)
        self._cookie = _digest(cookie)
        response = RedirectResponse(f"{self._home}/", 303, HEADERS)
        response.set_cookie(_COOKIE, cookie, path=self._home, httponly=True, samesite="strict")
        return response


def _refusal() -> Response:
    return HTMLResponse(_FORBIDDEN_PAGE, 403, HEADERS)
