# SPDX-License-Identifier: GPL-3.0-or-later
"""An OpenID provider in the test's process, which answers every request that the site makes."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from functools import cache
from pathlib import Path
from types import MappingProxyType
from typing import Any
from unittest.mock import patch

import httpx
import pytest
from joserfc import jwt
from joserfc.jwk import RSAKey
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import JSONResponse, Response

from support.asgi import AsgiTransport
from support.site_client import Stranger
from support.site_commands import requests_answered_by
from voting_site.demo import VOTERS
from voting_site.demo.openid_provider import Provider

ISSUER = "https://id.example.org"


@cache
def signing_key() -> RSAKey:
    return RSAKey.generate_key(2048, {"kid": "demonstration"})


class Crooked(Provider):
    """A provider that can be told to err.

    Attributes:
        remembers: It takes whoever signed in last, whatever it is told.
        changes: Claims that it makes otherwise; those that are None it leaves out.
        silent: It hands out no identity.
        metadata: Changes to its discovery document.
        userinfo: The answer of its UserInfo endpoint, if it has one; signed if it has `iss`.
    """

    remembers, silent = False, False
    changes: Mapping[str, Any] = MappingProxyType({})
    metadata: Mapping[str, Any] = MappingProxyType({})
    userinfo: Mapping[str, Any] | None = None

    def __init__(self, issuer: str, voters: Path) -> None:
        with patch.object(RSAKey, "generate_key", return_value=signing_key()):
            super().__init__(issuer, voters)

    def application(self) -> Starlette:
        made = super().application()
        made.add_route("/userinfo", self.describe_user)
        return made

    def configuration(self, request: Request) -> JSONResponse:
        endpoint = {} if self.userinfo is None else {"userinfo_endpoint": f"{self.issuer}/userinfo"}
        return JSONResponse({**json.loads(super().configuration(request).body), **endpoint, **self.metadata})

    def describe_user(self, _: Request) -> Response:
        if "iss" not in self.userinfo:
            return JSONResponse(self.userinfo)
        signed = jwt.encode({"alg": "RS256", "kid": self.key.kid}, self.userinfo, self.key)
        return Response(signed, media_type="application/jwt")

    def authorize(self, request: Request) -> Response:
        if self.remembers:
            request.scope["query_string"] = request.scope["query_string"].replace(b"prompt=login", b"")
        return super().authorize(request)

    def claims(self, asked: dict[str, Any]) -> dict[str, Any]:
        claims = super().claims(asked) | dict(self.changes)
        return {name: value for name, value in claims.items() if value is not None}

    async def token(self, request: Request) -> JSONResponse:
        answer = await super().token(request)
        return JSONResponse({"access_token": "x", "token_type": "Bearer"}) if self.silent else answer


@pytest.fixture
def provider(request: pytest.FixtureRequest, tmp_path: Path) -> Crooked:
    (tmp_path / "people.csv").write_text(VOTERS, encoding="utf-8")
    return getattr(request, "param", Crooked)(ISSUER, tmp_path / "people.csv")


@pytest.fixture
def at_provider(provider: Crooked) -> Iterator[httpx.Client]:
    """A browser at the provider, which the site reaches too."""
    transport = AsgiTransport(provider.application())
    with requests_answered_by(transport.handle_request), httpx.Client(transport=transport) as client:
        yield client


def onward(stranger: Stranger) -> str:
    return stranger.page.main.a["href"]


def begin(stranger: Stranger) -> str:
    """Press the button; return where that leads."""
    return onward(stranger.visit("/sign-in/").press("Use "))


def show_identity(stranger: Stranger, at_provider: httpx.Client, subject: str = "anna") -> Stranger:
    """Be somebody to the provider, and go where that leads."""
    return stranger.visit(at_provider.get(f"{begin(stranger)}&subject={subject}").headers["Location"])
