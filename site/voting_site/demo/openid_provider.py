# SPDX-License-Identifier: GPL-3.0-or-later
"""A fake OpenID provider for demonstrations and tests: clicking a name signs in as that person. Never for real use.

Like a real provider, it keeps a session in a cookie until it is asked for `prompt=login` or to sign out.
"""

from __future__ import annotations

import base64
import csv
import hashlib
import re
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
_TEXTS = {  # it runs without Django, and so without the site's catalogue
    "en": (
        "Who are you?",
        "This stands in for an identity provider such as Pro Santé Connect, in the demonstration only.",
    ),
    "fr": (
        "Qui êtes-vous\u00a0?",
        "Pour la démonstration, cette page remplace un fournisseur d’identité tel que Pro Santé Connect.",
    ),
}


class Provider:
    """A minimal OpenID Connect provider that keeps its sessions and authorization codes in memory."""

    def __init__(self, issuer: str, voters: Path) -> None:
        self.issuer, self.voters = issuer, voters
        self.key = RSAKey.generate_key(2048, {"kid": "demonstration"})
        self.granted: dict[str, dict[str, Any]] = {}
        self.signed_in: dict[str, tuple[str, int]] = {}

    def configuration(self, _: Request) -> JSONResponse:
        """Serve the OpenID discovery document."""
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
        """Serve the OpenID authorization endpoint, which redirects back with an authorization code.

        It first asks who the user is, unless they are signed in already and the client does not demand a new sign-in.
        """
        query = dict(request.query_params)
        browser = request.cookies.get(COOKIE, "")
        if subject := query.pop("subject", ""):
            browser = secrets.token_urlsafe()
            self.signed_in[browser] = (subject, int(time.time()))
        elif query.get("prompt") == "login" or browser not in self.signed_in:
            return self.account_chooser(query, _language_of(request))
        code = secrets.token_urlsafe()
        self.granted[code] = query | dict(zip(("subject", "auth_time"), self.signed_in[browser], strict=True))
        response = RedirectResponse(
            f"{query['redirect_uri']}?{urlencode({'code': code, 'state': query['state']})}"
        )
        response.set_cookie(COOKIE, browser)
        return response

    def account_chooser(self, query: dict[str, str], language: str) -> HTMLResponse:
        """Return a page that lists the voters; clicking one signs in as that voter."""
        with self.voters.open(encoding="utf-8", newline="") as lines:
            people = {
                row["name"]: urlencode({**query, "subject": row["openid"]}) for row in csv.DictReader(lines)
            }
        links = "".join(
            f'<li><a href="?{escape(link)}">{escape(name)}</a></li>' for name, link in people.items()
        )
        title, warning = _TEXTS[language]
        head = f'<!doctype html><html lang="{language}"><meta charset="utf-8"><title>{title}</title>'
        head += '<link rel="icon" href="data:,">'
        head += '<meta name="viewport" content="width=device-width"><body style="font: 1.2rem/2 system-ui">'
        return HTMLResponse(f"{head}<p>{warning}</p><main><h1>{title}</h1><ul>{links}</ul></main></html>")

    async def token(self, request: Request) -> JSONResponse:
        """Token endpoint: exchange a single-use authorization code for an ID token, checking PKCE."""
        form = dict(parse_qsl((await request.body()).decode()))
        grant = self.granted.pop(form.get("code", ""), None)
        verifier = hashlib.sha256(form.get("code_verifier", "").encode()).digest()
        challenge = base64.urlsafe_b64encode(verifier).rstrip(b"=").decode()
        if grant is None or grant.get("code_challenge") != (challenge if "code_verifier" in form else None):
            return JSONResponse({"error": "invalid_grant"}, 400)
        token = {"access_token": secrets.token_urlsafe(), "token_type": "Bearer"}
        header = {"alg": "RS256", "kid": "demonstration"}
        return JSONResponse(token | {"id_token": jwt.encode(header, self.claims(grant), self.key)})

    def claims(self, grant: dict[str, Any]) -> dict[str, Any]:
        """Return the claims of the OpenID ID token that answers an authorization request."""
        now = int(time.time())
        return {
            "iss": self.issuer,
            "sub": grant["subject"],
            "aud": grant["client_id"],
            "iat": now,
            "exp": now + 300,
            "auth_time": grant["auth_time"],
            "nonce": grant["nonce"],
        }

    def end(self, request: Request) -> RedirectResponse:
        """End-session endpoint: sign out the subject of `id_token_hint` and redirect back."""
        hint = jwt.decode(request.query_params["id_token_hint"], self.key).claims["sub"]
        browser = request.cookies.get(COOKIE, "")
        if self.signed_in.get(browser, ("",))[0] == hint:
            del self.signed_in[browser]
        state = urlencode({"state": request.query_params.get("state", "")})
        return RedirectResponse(f"{request.query_params['post_logout_redirect_uri']}?{state}")

    def keys(self, _: Request) -> JSONResponse:
        """Serve the public key that signs ID tokens, as a JWK set."""
        return JSONResponse({"keys": [self.key.as_dict(private=False)]})

    def application(self) -> Starlette:
        """Return the ASGI application of the fake OpenID provider."""
        return Starlette(
            routes=[
                Route("/.well-known/openid-configuration", self.configuration),
                Route("/authorize", self.authorize),
                Route("/token", self.token, methods=["POST"]),
                Route("/end", self.end),
                Route("/keys", self.keys),
            ]
        )


def _language_of(request: Request) -> str:
    """Follow the site's cookie, which comes here too since only the port differs, or else the browser."""
    wishes = f"{request.cookies.get('django_language')} {request.headers.get('Accept-Language')}"
    return found[0] if (found := re.search(r"\b(fr|en)\b", wishes)) else "en"


def serve_in_thread(port: int, voters: Path) -> None:
    """Serve the fake OpenID provider in a background thread of this process."""
    application = Provider(f"http://localhost:{port}", voters).application()
    server = uvicorn.Server(
        uvicorn.Config(
            application, host="127.0.0.1", port=port, http="h11", access_log=False, log_level="error"
        )
    )
    threading.Thread(target=server.run, daemon=True).start()
