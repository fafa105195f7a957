# SPDX-License-Identifier: GPL-3.0-or-later
"""An OpenID provider for demonstrations and tests: whoever clicks on a name is that person. Never for an election.

As real ones do, it remembers in the browser who signed in last, until it is told to ask anew or to sign them out.
"""

from __future__ import annotations

import base64
import csv
import hashlib
import secrets
import threading
import time
from html import escape
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlencode

import uvicorn
from joserfc import jwt
from joserfc.jwk import RSAKey
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import HTMLResponse, JSONResponse, RedirectResponse, Response
from starlette.routing import Route

COOKIE = "provider"


class Provider:
    """What a provider remembers of who is signed in, and of sign-ins under way."""

    def __init__(self, issuer: str, voters: Path) -> None:
        self.issuer, self.voters = issuer, voters
        self.key = RSAKey.generate_key(2048, {"kid": "demonstration"})
        self.granted: dict[str, dict[str, Any]] = {}
        self.signed_in: dict[str, tuple[str, int]] = {}

    def configuration(self, _: Request) -> JSONResponse:
        """Tell clients where everything is."""
        return JSONResponse(
            {
                "issuer": self.issuer,
                "authorization_endpoint": f"{self.issuer}/authorize",
                "token_endpoint": f"{self.issuer}/token",
                "end_session_endpoint": f"{self.issuer}/end",
                "jwks_uri": f"{self.issuer}/keys",
                "response_types_supported": ["code"],
                "subject_types_supported": ["public"],
                "id_token_signing_alg_values_supported": ["RS256"],
            }
        )

    def authorize(self, request: Request) -> Response:
        """Let somebody say who they are, unless that is known; then send them back."""
        query = dict(request.query_params)
        browser = request.cookies.get(COOKIE, "")
        if subject := query.pop("subject", ""):
            browser = secrets.token_urlsafe()
            self.signed_in[browser] = (subject, int(time.time()))
        elif query.get("prompt") == "login" or browser not in self.signed_in:
            return self.people(query)
        code = secrets.token_urlsafe()
        self.granted[code] = query | dict(zip(("subject", "auth_time"), self.signed_in[browser], strict=True))
        answer = RedirectResponse(
            f"{query['redirect_uri']}?{urlencode({'code': code, 'state': query['state']})}"
        )
        answer.set_cookie(COOKIE, browser)
        return answer

    def people(self, query: dict[str, str]) -> HTMLResponse:
        """Ask who it is."""
        with self.voters.open(encoding="utf-8", newline="") as lines:
            people = {
                row["name"]: urlencode({**query, "subject": row["openid"]}) for row in csv.DictReader(lines)
            }
        links = "".join(
            f'<li><a href="?{escape(link)}">{escape(name)}</a></li>' for name, link in people.items()
        )
        head = '<!doctype html><html lang="en"><meta charset="utf-8"><title>Test provider</title>'
        head += '<link rel="icon" href="data:,">'
        head += '<meta name="viewport" content="width=device-width"><body style="font: 1.2rem/2 system-ui">'
        head += "<p>This stands in for an identity provider such as Pro Santé Connect, in the demonstration only.</p>"
        return HTMLResponse(f"{head}<main><h1>Who are you?</h1><ul>{links}</ul></main></html>")

    async def token(self, request: Request) -> JSONResponse:
        """Hand out the identity for a code, once, to whoever began the sign-in."""
        form = dict(parse_qsl((await request.body()).decode()))
        asked = self.granted.pop(form.get("code", ""), None)
        verifier = hashlib.sha256(form.get("code_verifier", "").encode()).digest()
        challenge = base64.urlsafe_b64encode(verifier).rstrip(b"=").decode()
        if asked is None or asked.get("code_challenge") != challenge:
            return JSONResponse({"error": "invalid_grant"}, 400)
        token = {"access_token": secrets.token_urlsafe(), "token_type": "Bearer"}
        header = {"alg": "RS256", "kid": "demonstration"}
        return JSONResponse(token | {"id_token": jwt.encode(header, self.claims(asked), self.key)})

    def claims(self, asked: dict[str, Any]) -> dict[str, Any]:
        """Say who signed in, when, and for whom."""
        now = int(time.time())
        return {
            "iss": self.issuer,
            "sub": asked["subject"],
            "aud": asked["client_id"],
            "iat": now,
            "exp": now + 300,
            "auth_time": asked["auth_time"],
            "nonce": asked["nonce"],
        }

    def end(self, request: Request) -> RedirectResponse:
        """Sign out whoever has the identity that is shown."""
        hint = jwt.decode(request.query_params["id_token_hint"], self.key).claims["sub"]
        browser = request.cookies.get(COOKIE, "")
        if self.signed_in.get(browser, ("",))[0] == hint:
            del self.signed_in[browser]
        state = urlencode({"state": request.query_params.get("state", "")})
        return RedirectResponse(f"{request.query_params['post_logout_redirect_uri']}?{state}")

    def keys(self, _: Request) -> JSONResponse:
        """Publish the key that signs identities."""
        return JSONResponse({"keys": [self.key.as_dict(private=False)]})

    def application(self) -> Starlette:
        """Return what answers."""
        return Starlette(
            routes=[
                Route("/.well-known/openid-configuration", self.configuration),
                Route("/authorize", self.authorize),
                Route("/token", self.token, methods=["POST"]),
                Route("/end", self.end),
                Route("/keys", self.keys),
            ]
        )


def serve_beside(port: int, voters: Path) -> None:
    """Serve a provider in a thread of this process."""
    application = Provider(f"http://localhost:{port}", voters).application()
    server = uvicorn.Server(
        uvicorn.Config(application, host="127.0.0.1", port=port, access_log=False, log_level="error")
    )
    threading.Thread(target=server.run, daemon=True).start()
