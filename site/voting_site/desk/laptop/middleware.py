# SPDX-License-Identifier: GPL-3.0-or-later
"""Who may speak to the desk: one browser on this machine, and only from the desk's own pages.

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

from evote.storage.files import write_durably
from voting_site.security_headers import HEADERS

ENTRY: Final = "/enter/"
_COOKIE: Final = "desk"
_SECONDS_TO_ENTER: Final = 15 * 60
_CLOSED: Final = """<!doctype html><html lang="fr"><meta charset="utf-8"><title>evote</title><main>
<h1>Cette adresse n’est plus valable</h1>
<p>Relancez le programme (<code>evote-site desk</code>)\u00a0: il ouvre une nouvelle page. Rien n’est perdu.</p>
<div lang="en"><h2>This address no longer works</h2>
<p>Start the program again (<code>evote-site desk</code>): it opens a new page. Nothing is lost.</p>
</div></main></html>"""


def new_entry(file: Path) -> str:
    """Return the path of a one-time address. Only who can write in the desk's folder can make one."""
    token = secrets.token_urlsafe(32)
    write_durably(file, _digest(token), mode=0o600)
    return ENTRY + token


def _digest(token: str) -> bytes:
    return hashlib.sha256(token.encode(errors="replace")).hexdigest().encode()


class Door:
    """Checks the client's address, host, origin and cookie of every request.

    Args:
        host: Such as `127.0.0.1:4321`.
        home: The random path below which the pages lie.
        entry: The file that `new_entry` writes.
    """

    def __init__(self, app: ASGIApp, host: str, home: str, entry: Path) -> None:
        self._app, self._host, self._home, self._entry = app, host, home, entry
        self._cookie = b""

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Answer a request."""
        if scope["type"] == "http":
            await (self._instead(Request(scope)) or self._app)(scope, receive, send)

    def _instead(self, request: Request) -> Response | None:
        path, headers = request.scope["path"], request.headers
        own = f"http://{self._host}"
        from_here = (
            request.client is not None
            and request.client.host == "127.0.0.1"
            and headers.getlist("host") == [self._host]
            and headers.get("origin", own if request.method in ("GET", "HEAD") else "") == own
        )
        if from_here and path.startswith(ENTRY) and request.method == "GET":
            return self._enter(path.removeprefix(ENTRY))
        if from_here and headers.get("sec-fetch-site", "none") in ("none", "same-origin"):
            known = hmac.compare_digest(_digest(request.cookies.get(_COOKIE, "")), self._cookie)
            if known or path.startswith("/static/"):  # the font and the like, as on any voting site
                return None
        return _refusal()

    def _enter(self, token: str) -> Response:
        """Let a browser in, instead of any earlier one."""
        try:
            fresh = time.time() - self._entry.stat().st_mtime < _SECONDS_TO_ENTER
            if not (fresh and hmac.compare_digest(self._entry.read_bytes(), _digest(token))):
                return _refusal()
            self._entry.unlink()
        except OSError:
            return _refusal()
        cookie = secrets.token_urlsafe(32)
        self._cookie = _digest(cookie)
        answer = RedirectResponse(f"{self._home}/", 303, HEADERS)
        answer.set_cookie(_COOKIE, cookie, path=self._home, httponly=True, samesite="strict")
        return answer


def _refusal() -> Response:
    return HTMLResponse(_CLOSED, 403, HEADERS)
