# SPDX-License-Identifier: GPL-3.0-or-later
"""Audits and voting codes in Chromium: the vectors, and the client against the real web API."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page
from starlette.responses import JSONResponse, Response
from starlette.staticfiles import StaticFiles

from evote import BallotBox, Office
from evote._core.manifest.answers import Answer
from evote.ballot import BallotChecker
from support import honest_server
from support.credentials import Issuer
from support.node import CLIENT, ROOT
from support.site_browser import chromium
from support.waiting import DEADLINE
from support.web_api import current_plan, make_app, serve

pytestmark = pytest.mark.e2e
VECTORS = """async ([{ elections, ...files }, specification]) => {
  const { auditAnswers, credentialVectors } = await import("/js/test/audit-vectors.js");
  const found = await credentialVectors(specification);
  for (const [name, cases] of Object.entries(files))
    found[name] = await Promise.all(cases.map(({ given }) => auditAnswers(elections)[name](given)));
  return found;
}"""
TWO_WORKERS = """async ([id, code]) => {
  const { BackgroundClient } = await import("/js/src/index.js");
  const [first, second] = [1, 2].map(() => new BackgroundClient("/vote/v1", { voter: "ada" }));
  await Promise.all([first.open(id), second.open(id)]);
  const credential = await first.useCode("one", code);
  await second.useCredential("two", credential);
  const found = [credential.secret.extractable];
  for (const order of [["audit", "cast"], ["cast", "audit"]]) {
    const ballot = await second.prepare("two", "blank");
    found.push(await Promise.all(order.map((act) => second[act](ballot).then(() => act, (error) => error.check))));
  }
  return found;
}"""


@pytest.fixture
def issuer() -> Issuer:
    voters = {line.split(",")[0] for line in honest_server.ROLL.splitlines()[1:]}
    return Issuer(current_plan("public").origin, sorted(voters), typed=["ada"])


@pytest.fixture
def box(tmp_path: Path, issuer: Issuer) -> Iterator[BallotBox]:
    """An open vote in which Ada's letter was replaced."""
    honest_server.set_up(folder := tmp_path / "election", current_plan("public"))
    Office(folder).import_keys(issuer.keys)
    honest_server.seal_election(folder)
    assert Office(folder).accept_notes(issuer.replace("ada")).accepted
    with BallotBox.open(folder) as opened:
        opened.open_vote()
        yield opened


@pytest.fixture
def page(box: BallotBox, tmp_path: Path) -> Iterator[Page]:
    """The example page; Ada is signed in."""
    script = (CLIENT / "example" / "vote.js").read_bytes().replace(b"@evote/client", b"/js/src/index.js")
    mounts = {
        "/vote.js": Response(script, media_type="text/javascript"),
        "/vote": make_app(tmp_path / "election", box, authenticate=lambda _: "ada"),
        "/settings": JSONResponse({"election": box.public.id.hex(), "voter": "ada"}),
        "/js": StaticFiles(directory=CLIENT),
        "": StaticFiles(directory=CLIENT / "example", html=True),
    }

    async def site(scope, receive, send) -> None:
        root = next(filter(scope.get("path", "/vote").startswith, mounts))
        await mounts[root]({**scope, "root_path": root}, receive, send)

    with serve(site) as url, chromium() as browser:
        page = browser.new_page(locale="en")
        page.set_default_timeout(1000 * DEADLINE)
        page.goto(url)
        yield page


def test_browser_reproduces_vectors_of_audits_and_credentials(page: Page) -> None:
    names = ("seeded-ballots", "ballot-audits")
    files = {
        name: json.loads((ROOT / "tests" / "vectors" / f"{name}.json").read_bytes())["accepted"]
        for name in ("elections", *names)
    }
    found = page.evaluate(VECTORS, [files, (ROOT / "spec/credentials.md").read_text(encoding="utf-8")])
    assert found["computed"] == found["written"]
    for name in names:
        assert found[name] == [case["gives"] for case in files[name]]


def test_voter_types_code_audits_and_votes_after_a_reload(page: Page, box: BallotBox, issuer: Issuer) -> None:
    def press(name: str) -> None:
        page.get_by_role("button", name=name).click()

    def type_code(letter: int) -> None:
        page.get_by_label("Voting code").fill(issuer.code("ada", letter))
        press("Continue")

    checker = BallotChecker(box.public)
    type_code(1)
    assert "has been replaced" in page.inner_text("#alert:not(:empty)")
    type_code(2)
    page.check("[value=a]")
    press("Continue")
    checker.record_commitment(page.inner_text("#commitment:visible"))
    press("Audit")
    assert checker.verify_opening(page.inner_text("#opening:visible")).answers == {"one": Answer(("a",))}
    press("Continue")
    checker.record_commitment(page.inner_text("#commitment:visible"))
    page.context.route("**/v1/ballot", lambda route: route.fulfill(body="Wi-Fi"))
    press("Cast my vote")
    assert "not confirmed" in page.inner_text("#alert:not(:empty)")
    page.context.unroute("**/v1/ballot")
    page.reload()
    type_code(2)
    checker.verify_reference(page.inner_text("#reference:visible"))

    found = page.evaluate(TWO_WORKERS, [box.public.id.hex(), issuer.code("ada")])
    assert found == [False, ["audit", "CHK-3"], ["cast", "CHK-3"]]
    assert set(box.status("ada").values()) == {"voted"}
