# SPDX-License-Identifier: GPL-3.0-or-later
"""What the check page says of a vote whose election, ballot and college share a title."""

from __future__ import annotations

from pathlib import Path
from socketserver import ThreadingMixIn
from threading import Thread
from wsgiref.simple_server import WSGIServer, make_server

import pytest
from playwright.sync_api import Browser

from evote import KeyPolicy
from evote.manifest import Contest
from support import embedded
from support.hosted import hosted_draft


class Server(ThreadingMixIn, WSGIServer):
    daemon_threads = True


@pytest.mark.e2e
def test_check_page_shows_a_shared_title_once(
    tmp_path: Path, browser: Browser, monkeypatch: pytest.MonkeyPatch
) -> None:
    contest = Contest.of_lists("Council", {"A": ["Ann"], "B": ["Ben"]}, seats=1)
    with make_server("127.0.0.1", 0, embedded.host_site, Server) as server:
        monkeypatch.setattr(embedded, "URL", f"http://127.0.0.1:{server.server_port}/votes")
        with embedded.hosting(tmp_path) as host, browser.new_context() as context:
            host.open(
                draft=hosted_draft(KeyPolicy.server_held("The club"), title="Council", contests=[contest])
            )
            receipt = host.cast("1", "a")
            host.count()
            server.set_app(host.votes.wsgi(embedded.host_site, authenticate=embedded.member_of))
            Thread(target=server.serve_forever).start()
            try:
                page = context.new_page()
                page.goto(f"{embedded.URL}/agm/proof/")
                page.fill("#reference", receipt.code)
                page.click("#check button:enabled")
                page.wait_for_selector("[data-fact=title]")
                assert page.locator("[data-fact] dd").all_inner_texts() == ["Council"]
            finally:
                server.shutdown()
