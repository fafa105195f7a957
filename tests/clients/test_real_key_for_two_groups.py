# SPDX-License-Identifier: GPL-3.0-or-later
"""A dealer's full-size key for two groups, whose shares are longer than the modulus, in Chromium (KEY-7)."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

from pathlib import Path

import pytest
from benchmarks.browser import CLIENT
from playwright.sync_api import Browser
from starlette.responses import HTMLResponse
from starlette.staticfiles import StaticFiles

from evote import BallotBox
from evote._core.manifest.templates import sample_key_policy
from support import web_api
from support.hosted import HostedElection, hosted_draft
from support.known_primes import known_primes
from support.second_verifier import second_report
from support.site_browser import browser  # noqa: F401 - fixture
from support.trustee_page_fixtures import Visitor, stack, visitor  # noqa: F401 - fixtures

PARAMETERS = "evote-3072"
DELEGATE = "fontaine"  # the last position has the largest share
PARTNERS = ("garnier", "moreau")  # no quorum without the delegate
OTHERS = (*PARTNERS, "lefevre", "petit", "roux")
VOTE = """async ([id, voter, list]) => {
  const { BackgroundClient } = await import("/client/index.js");
  const client = new BackgroundClient("/v1", { voter });
  await client.open(id);
  await client.vote("council", list);
}"""


def vote_in_browser(browser: Browser, hosted: HostedElection, voter: str, list_id: str) -> None:
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        api = web_api.make_app(hosted.folder, box, authenticate=lambda _: voter)
        files = StaticFiles(directory=CLIENT / "src")

        async def site(scope, receive, send) -> None:
            path = scope.get("path", "")
            if path == "/":
                await HTMLResponse("<!doctype html><title>Vote</title>")(scope, receive, send)
            elif path.startswith("/client/"):
                await files({**scope, "root_path": "/client"}, receive, send)
            else:
                await api(scope, receive, send)

        with web_api.serve(site) as url, browser.new_context() as context:
            page = context.new_page()
            page.goto(url)
            page.evaluate(VOTE, [box.public.id.hex(), voter, list_id])


@pytest.mark.exhaustive
def test_real_key_for_two_groups_serves_a_voter_and_a_delegate_in_chromium(
    tmp_path: Path, browser: Browser, visitor: Visitor
) -> None:
    draft = hosted_draft(sample_key_policy(), parameters=PARAMETERS)
    hosted = HostedElection.create(tmp_path / "server", draft)
    with known_primes(PARAMETERS):
        keys = hosted.deal_on_laptop()
    assert [group.threshold for group in keys.groups] == [1, 2]
    assert keys.share_bits == 3392

    hosted.exchange.submit()
    hosted.play(*OTHERS, steps=["drill"])
    with hosted.serve():
        delegate = visitor(hosted, DELEGATE)
        delegate.unlock()  # the page then takes both turns of the drill
        delegate.until((hosted.folder / "inbox" / DELEGATE / "drill-shares.json").exists)
        hosted.run_until("seal", players=OTHERS)
        delegate.sign_seal()
        hosted.play(*PARTNERS)
        delegate.sign_opening()
        hosted.play(*PARTNERS)
        delegate.until(lambda: hosted.stage == "scheduled")
        delegate.leave()

        hosted.run_until("voting", players=())
        vote_in_browser(browser, hosted, "3", "renewal")
        hosted.run_until("closing", votes=("together", "renewal"))  # a tie without the browser's ballot

        delegate.set_clock(hosted.clock.now)
        delegate.open()
        delegate.unlock()
        hosted.play(*PARTNERS)
        assert hosted.stage == "closing"
        delegate.compare([delegate.fingerprint()] * len(OTHERS))
        delegate.decrypt()
        delegate.reads("Your part of the decryption is sent")
        hosted.play(*PARTNERS)
        delegate.sign_minutes()
        delegate.reads("You have signed the minutes")
        hosted.run_until("ended", players=OTHERS)
        delegate.reads("the election has ended")

    assert hosted.office.verify().verified
    second = second_report(hosted.office.record)
    assert not second.findings
    counts = second.counts["council"]
    assert [counts["council", choice] for choice in ("together", "renewal", "blank")] == [1, 2, 0]
