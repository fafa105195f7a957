# SPDX-License-Identifier: GPL-3.0-or-later
"""A single-page application's requests under each adapter of `Elections`: a bearer token, and no cookie."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType

import httpx
import pytest
from django.core.handlers.wsgi import WSGIHandler
from django.test import override_settings
from django.urls import path
from fastapi import FastAPI

from support.asgi import AsgiTransport
from support.django_in_process import configured, site_environment
from support.embedded import ORIGIN, URL, host_site
from support.embedded_database import DatabaseHost
from support.guide_blocks import DOCS
from support.hosted import CLOSES, OPENS, START
from support.proxy_votes import cast_for, created, device, host_on_sqlite, opened
from support.voter_client import Device

TOKENS = {"Bearer first": "2", "Bearer fresh": "2", "Bearer stranger": "99"}


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return host_on_sqlite(tmp_path)


@pytest.fixture(params=["wsgi", "asgi", "django"])
def transport(request: pytest.FixtureRequest, host, tmp_path: Path) -> Iterator[httpx.BaseTransport]:
    def of_environ(environ: dict) -> str | None:
        return TOKENS.get(environ.get("HTTP_AUTHORIZATION"))

    def of_request(asked) -> str | None:
        return TOKENS.get(asked.headers.get("Authorization"))

    if request.param == "wsgi":
        yield httpx.WSGITransport(host.votes.wsgi(host_site, authenticate=of_environ))
    elif request.param == "asgi":
        app = FastAPI()
        app.mount("/votes", host.votes.asgi(authenticate=of_request))
        yield AsgiTransport(app)
    else:
        urls = ModuleType("urls")
        with (
            configured(site_environment(tmp_path)),
            override_settings(ROOT_URLCONF=urls, MIDDLEWARE=[], ALLOWED_HOSTS=["*"]),
        ):
            urls.urlpatterns = [path("votes/", host.votes.django(authenticate=of_request))]
            yield httpx.WSGITransport(WSGIHandler())


def refusal(answer: httpx.Response) -> tuple[int, str]:
    return answer.status_code, answer.json()["error"]


def listed(voter: Device) -> list[tuple]:
    return [tuple(one.values()) for one in voter.get("/voter/ballots").json()["ballots"]]


def test_ballot_is_cast_again_with_a_fresh_token_and_only_from_the_own_origin(host, transport) -> None:
    def page(token: str, origin: str = ORIGIN) -> Device:
        return Device(f"{URL}/agm", {"Authorization": f"Bearer {token}", "Origin": origin}, None, transport)

    opened(host)
    ballot = page("first").encrypt("council", "together")
    for refused, expected in (
        (page("expired"), (401, "NotSignedIn")),
        (page("first", "https://app.example.org"), (403, "AnotherOrigin")),
        (page("stranger"), (403, "NotEligible")),
    ):
        assert refusal(refused.get("/voter")) == refusal(refused.get("/voter/ballots")) == expected
        assert refusal(refused.post("/ballot", ballot.to_bytes())) == expected
    page("fresh").cast(ballot)
    assert listed(page("fresh")) == [
        ("council", "voted", False, "2", "Bo Duc"),
        ("council", "not voted", True, "1", "Ada Roy", "2"),
    ]


def test_list_has_no_ballot_that_was_given_away_and_follows_the_hours(host) -> None:
    created(host)
    host.at(START)
    assert listed(device(host, "4")) == [("council", "not voted", False, "4", "Di Li")]
    host.at(OPENS)
    cast_for(host, "1")
    assert listed(device(host, "1")) == []
    assert listed(device(host, "2"))[1] == ("council", "voted", False, "1", "Ada Roy", "2")
    host.at(CLOSES - 60)
    listed(device(host, "4"))
    host.at(CLOSES + 1)
    assert [listed(device(host, member))[0][1:3] for member in "45"] == [
        ("in progress", True),
        ("not voted", False),
    ]


def test_list_is_empty_once_the_file_is_closed(host) -> None:
    vote = opened(host)
    host.count()
    vote.close_file(by="Ada Roy")
    assert listed(device(host, "2")) == []


def test_api_without_elections_refuses_the_list(site) -> None:
    assert refusal(site.device("ada").get("/voter/ballots")) == (404, "NotFound")


def test_client_is_served_at_the_guides_path(host) -> None:
    address = re.search(r'"(/votes/_static/.*?)"', (DOCS / "front-end.md").read_text())[1]
    answer = host.browser().get(ORIGIN + address)
    assert "BackgroundClient" in answer.text
    assert answer.headers["Content-Type"].startswith("text/javascript")
