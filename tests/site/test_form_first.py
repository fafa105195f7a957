# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballot can be filled in before the worker that encrypts it has loaded."""

from __future__ import annotations

import pytest
from playwright.sync_api import Browser, Route, expect

from support.embedded_site import on_both_hosts
from support.local_site import LocalSite
from support.site_browser import LARGE

pytestmark = pytest.mark.e2e

CHOICE = "olivier"
WATCH = """window.calls = [];
const post = Worker.prototype.postMessage;
Worker.prototype.postMessage = function (message) {
  calls.push(message.method);
  return post.call(this, message);
};
addEventListener("submit", (event) => (window.prevented = event.defaultPrevented));"""


@on_both_hosts
def test_early_continue_waits_for_the_worker_and_keeps_the_choice(
    served: LocalSite, browser: Browser
) -> None:
    context, held = browser.new_context(**LARGE), list[Route]()
    context.add_init_script(WATCH)
    anna = served.person(context, "anna", "en")
    anna.sign_in()
    is_held = True
    context.route(
        "**/bundles/*/worker.js", lambda route: held.append(route) if is_held else route.continue_()
    )
    anna.open_ballot("cspm-1")

    def continue_early() -> None:
        anna.click("Continue")
        anna.reads("Your device is checking the election")
        expect(anna.page.locator("#recap")).to_be_hidden()
        assert anna.run("return window.prevented")
        assert "prepare" not in anna.run("return calls")

    anna.tick(CHOICE)
    requests = len(anna.sent)
    continue_early()
    with anna.page.expect_navigation(wait_until="commit"):
        anna.follow("a[hreflang]")
    anna.language = "fr"
    expect(anna.page.locator(f"#choice input[value={CHOICE}]")).to_be_checked()
    continue_early()
    assert not [one.url for one in anna.sent[requests:] if one.method != "GET" or "/v1/" in one.url]

    assert held
    is_held = False
    for route in held:
        route.continue_()
    anna.heading("Review your choice")
    expect(anna.page.locator(".chosen strong")).to_have_text("Olivier")
    anna.confirm()
    assert anna.run("return calls").count("prepare") == 1
    assert not [one.url for one in anna.sent if CHOICE in f"{one.url} {one.post_data}"]
