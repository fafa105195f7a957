# SPDX-License-Identifier: GPL-3.0-or-later
"""The client README's example, in Chromium, against a real web API under the documented security policy."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from benchmarks.browser import CLIENT, chromium, open_browser
from playwright.sync_api import Page
from starlette.requests import Request
from starlette.responses import HTMLResponse
from starlette.staticfiles import StaticFiles

from evote._core.record.ballot_reference import Dispute
from evote.box import BallotBox
from support import honest_server as office
from support.waiting import DEADLINE
from support.web_api import current_plan, make_app, serve

pytestmark = pytest.mark.e2e
GUIDE = CLIENT.parents[1] / "docs" / "front-end.md"
PAGE = """<!doctype html><title>Vote</title>
<script type="importmap" nonce="once">{"imports": {"@evote/client": "/client/index.js"}}</script>"""
CHECK = """async ([id, reference]) => {
  const { BackgroundClient } = await import("@evote/client");
  const client = new BackgroundClient("/v1");
  await client.open(id);
  const { presence, by } = await client.check(reference);
  const dispute = await client.dispute(await client.prepare("two", "blank"), reference);
  client.close();
  const closed = await client.check(reference).catch((error) => error.message);
  return { presence, by, closed, dispute: Array.from(dispute) };
}"""
OPEN = """async () => {
  const { BackgroundClient } = await import("@evote/client");
  const client = new BackgroundClient("/v1");
  const told = () => client.open({ unpinned: true }).catch((error) => error.message);
  return [await told(), await told()];
}"""


def ada(_: Request) -> str:
    return "ada"


@pytest.fixture
def box(tmp_path: Path) -> Iterator[BallotBox]:
    folder = office.open_office(tmp_path / "election", current_plan("public"))
    with BallotBox.open(folder) as found:
        yield found


@pytest.fixture
def page(box: BallotBox, tmp_path: Path) -> Iterator[Page]:
    """An empty page beside the web API; the voter is signed in."""
    if chromium() is None:
        missing = (
            pytest.fail if os.environ.get("CI") or os.environ.get("EVOTE_REQUIRE_BROWSER") else pytest.skip
        )
        missing("NO CHROMIUM: install it (Debian: apt-get install chromium) to run this test")
    (policy,) = re.findall(
        r"^Content-Security-Policy: (.+)$", GUIDE.read_text(encoding="utf-8"), re.MULTILINE
    )
    policy = policy.replace("script-src 'self'", "script-src 'self' 'nonce-once'")
    api, files = make_app(tmp_path / "election", box, authenticate=ada), StaticFiles(directory=CLIENT / "src")

    async def site(scope, receive, send) -> None:
        path = scope.get("path", "")
        if path == "/":
            await HTMLResponse(PAGE, headers={"Content-Security-Policy": policy})(scope, receive, send)
        elif path.startswith("/client/"):
            await files({**scope, "root_path": "/client"}, receive, send)
        else:
            await api(scope, receive, send)

    with serve(site) as url, open_browser() as browser:
        page = browser.new_page()
        page.set_default_timeout(1000 * DEADLINE)
        page.goto(url)
        yield page


def test_js_client_readme_example_casts_ballot_in_browser(page: Page, box: BallotBox) -> None:
    example, _ = re.findall(r"```js\n(.+?)```", (CLIENT / "README.md").read_text(encoding="utf-8"), re.DOTALL)
    program = (
        example.replace("https://vote.example.org/v1", "/v1")
        .replace("ELECTION ID", box.public.id.hex())
        .replace('"1001"', '"ada"')
    )
    assert program.count("/v1") == program.count(box.public.id.hex()) == 1
    said: list[str] = []
    page.on("console", lambda message: said.append(message.text) if message.type == "log" else None)
    with page.expect_console_message(lambda message: message.text.startswith("pending")):
        page.route("**/vote.js", lambda route: route.fulfill(body=program, content_type="text/javascript"))
        page.add_script_tag(type="module", url="/vote.js")
    *progress, receipt, verdict = said
    assert progress == [f"{done} of {len(progress)}" for done in range(1, len(progress) + 1)]
    code, reference = receipt.split()
    assert verdict == "pending device"

    box.publish(forced=True)
    assert len(box.find(code)) == 1
    found = page.evaluate(CHECK, [box.public.id.hex(), reference])
    dispute = Dispute.from_bytes(bytes(found.pop("dispute")))
    assert found == {"presence": "found", "by": "device", "closed": "The client is closed."}
    assert (dispute.election, dispute.reference, len(dispute.checkpoints)) == (box.public.id, reference, 1)


@pytest.mark.exhaustive
def test_js_client_reports_unsupported_browser_when_worker_fails_to_load(page: Page) -> None:
    page.route("**/worker.js", lambda route: route.abort())
    assert page.evaluate(OPEN) == ["This browser cannot run the voting program."] * 2


MISHAPS = """async (id) => {
  const { BackgroundClient, Client } = await import("@evote/client");
  const { BackgroundClient: Bundled } = await import("/client/bundled.js");
  const outcome = (call) => call.then(() => "fine", (error) => error.kind ?? error.name);
  const go = async (make) => {
    const [unmounted, client, stop] = [make(), make(), new AbortController()];
    const found = { closed: outcome(unmounted.open(id)) };
    unmounted.close(); // as in React's strict mode
    found.closed = await found.closed;
    found.unset = await outcome(client.open(undefined));
    found.early = await outcome(client.place("one"));
    found.bare = await outcome(client.open());
    await client.open(id);
    const voting = client.vote("one", "blank", { signal: stop.signal });
    stop.abort();
    found.cancelled = await outcome(voting);
    found.afterwards = await outcome(client.prepare("one", "blank"));
    return found;
  };
  const own = (name) => new Bundled("/v1", { worker: new Worker(`/client/${name}.js`, { type: "module" }) });
  const found = { own: await go(() => own("worker")), broken: await outcome(own("absent").open(id)) };
  found.fetch = await outcome(new Client("/v1", fetch).open(id));
  delete globalThis.Worker;
  found.none = await outcome(new BackgroundClient("/v1").verifyDevice());
  return { ...found, fallback: await go(() => new Bundled("/v1")) };
}"""


def test_js_client_raises_expected_errors_on_close_abort_and_broken_worker(
    page: Page, box: BallotBox
) -> None:
    each = {"closed": "Closed", "unset": "TypeError", "early": "TypeError", "bare": "TypeError"}
    each |= {"cancelled": "AbortError", "afterwards": "fine"}
    found = page.evaluate(MISHAPS, box.public.id.hex())
    assert found.pop("own") == found.pop("fallback") == each
    assert found == {"broken": "Unsupported", "none": "Unsupported", "fetch": "fine"}
    assert "voted" not in box.status("ada").values()
