# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections` in a host with CORS middleware, in a browser. Another port stands for a sibling host name."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from playwright.sync_api import Browser
from starlette.applications import Starlette
from starlette.middleware.cors import CORSMiddleware
from starlette.responses import HTMLResponse
from starlette.routing import Route

from evote import Choice, KeyPolicy, encrypt_ballot
from evote.software import read_trustee_page
from evote.web import Elections
from support.browser_trustee import BrowserTrustee, ChromiumTab
from support.hosted import hosted_draft
from support.site_browser import LARGE
from support.web_api import serve

pytestmark = pytest.mark.e2e
FETCH = """async ([url, body]) => {
  const post = body ? { method: "POST", body, headers: { "Content-Type": "application/json" } } : {};
  const answer = await fetch(url, { credentials: "include", ...post });
  return [answer.status, (await answer.json()).error];
}"""


@contextmanager
def votes_in(host: Starlette, folder: Path) -> Iterator[tuple[Elections, str]]:
    with serve(host, timeout_graceful_shutdown=1) as url:
        votes = Elections(folder, url=f"{url}/votes", sign_in="/login")
        host.mount("/votes", votes.asgi(authenticate=lambda request: request.cookies.get("member")))
        try:
            yield votes, url
        finally:
            votes._votes.sealed_votes.close("agm")


def submit(votes: Elections, draft) -> None:
    vote = votes.create("agm", draft)
    vote.office.import_roll({"voter_id": member} for member in ("ada", "bo", "cy"))
    vote.submit()
    votes.tick()


def test_under_lax_middleware_another_origin_can_only_link(browser: Browser, tmp_path: Path) -> None:
    host = Starlette()
    host.add_middleware(CORSMiddleware, allow_origin_regex=".*", allow_credentials=True, allow_methods=["*"])
    link = Route("/", lambda _: HTMLResponse(f'<a href="{url}/votes/agm/ballot/council/?lang=en">Vote</a>'))
    with (
        votes_in(host, tmp_path) as (votes, url),
        serve(Starlette(routes=[link])) as sibling,
        browser.new_context(**LARGE) as context,
    ):
        submit(votes, hosted_draft(KeyPolicy.server_held("The club"), opens=int(time.time()) - 5))
        box, api = votes.box("agm"), f"{url}/votes/agm/v1"
        ballot = encrypt_ballot(box.public, box.slot("ada", "council"), Choice.blank()).to_bytes().decode()
        context.add_cookies([{"name": "member", "value": "ada", "url": url, "sameSite": "Lax"}])
        page = context.new_page()
        page.goto(sibling)
        assert page.evaluate(FETCH, [f"{api}/election"]) == [200, None]
        assert page.evaluate(FETCH, [f"{api}/ballot", ballot]) == [403, "AnotherOrigin"]
        assert page.evaluate(FETCH, [f"{api}/voter"]) == [403, "AnotherOrigin"]
        assert box.status("ada") != {"council": "voted"}

        page.click("a")
        page.check("[value=together]")
        page.get_by_role("button", name="Continue").click()
        page.click(".confirm")
        page.get_by_role("link", name="Save my receipt").wait_for()
        assert box.status("ada") == {"council": "voted"}


def test_trustees_own_copy_connects_beside_the_hosts_middleware(browser: Browser, tmp_path: Path) -> None:
    """As docs/embed.md says, only the application of the host's own routes has it."""
    host, own_routes = Starlette(), Starlette()
    own_routes.add_middleware(
        CORSMiddleware, allow_origins=["https://app.example.org"], allow_credentials=True
    )
    with votes_in(host, tmp_path / "votes") as (votes, url), browser.new_context(**LARGE) as context:
        host.mount("/", own_routes)
        submit(votes, hosted_draft(opens=int(time.time()) + 3600))
        trustee = BrowserTrustee(ChromiumTab(context.new_page()))
        trustee.link = f"{url}/votes/agm/trustee/#{votes['agm'].issue_token('alice')}"
        trustee.own_copy = tmp_path / "trustee.html"
        trustee.own_copy.write_bytes(read_trustee_page())
        trustee.open()
        trustee.until(lambda: "Alice Martin" in trustee.text("body"))

        own_page = context.request.get(url, headers={"Origin": "https://app.example.org"})
        assert own_page.headers["access-control-allow-origin"] == "https://app.example.org"
