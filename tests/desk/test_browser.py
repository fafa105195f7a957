# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk as a program of its own, in a real browser, with no command typed after the start."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import urlsplit

import httpx
import pytest
from playwright.sync_api import Browser

from support.desk import Laptop, Organiser, laptop
from support.desk_election import CHOICES, hold_election
from support.waiting import DEADLINE

pytestmark = pytest.mark.e2e


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Laptop]:
    with laptop(tmp_path_factory.mktemp("door")) as started:
        yield started


@pytest.mark.exhaustive
def test_desk_runs_works_council_from_spreadsheets_to_minutes_in_browser(
    browser: Browser, tmp_path: Path
) -> None:
    hold_election(browser, tmp_path, "works-council", real=False)


@pytest.mark.timing
@pytest.mark.parametrize("kind", CHOICES)
def test_desk_runs_real_mode_election_with_full_size_key_in_browser(
    browser: Browser, tmp_path: Path, kind: str
) -> None:
    """A real vote closes at its hour, so each of these lasts some ten minutes."""
    hold_election(browser, tmp_path, kind, real=True, minutes=9)


def test_desk_listens_on_loopback_only(machine: Laptop) -> None:
    port = urlsplit(machine.start()).port
    tables = [one for name in ("tcp", "tcp6") if (one := Path("/proc/net", name)).exists()]
    if not tables:
        pytest.skip("Only Linux lists its sockets there.")
    rows = [line.split() for table in tables for line in table.read_text().splitlines()]
    assert [one[1] for one in rows if one[3] == "0A" and one[1].endswith(f":{port:04X}")] == [
        f"0100007F:{port:04X}"
    ]


def test_second_desk_start_reuses_server_and_revokes_old_session(machine: Laptop) -> None:
    options = {"follow_redirects": True, "headers": {"Connection": "close"}, "timeout": DEADLINE}
    with httpx.Client(**options) as first, httpx.Client(**options) as second:
        home = first.get(machine.start()).raise_for_status().url
        assert second.get(machine.start()).raise_for_status().url == home
        assert first.get(home).status_code == 403


@pytest.mark.parametrize("host", ["127.0.0.1", "localhost"])
def test_other_origin_in_same_browser_cannot_read_or_post_to_desk(
    machine: Laptop, browser: Browser, host: str
) -> None:
    cookies = []

    class Other(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            cookies.append(self.headers.get("Cookie", ""))
            self.send_response(200)
            self.send_header("Content-Type", "text/html")
            self.end_headers()
            self.wfile.write(
                f'<form method="post" action="{home}new/"><input name="title" value="Intrus"><input name="example" value="board"><button>go</button></form><a href="{home}">link</a>'.encode()
            )

        def log_message(self, *_: object) -> None:
            pass

    with browser.new_context(locale="en") as context, ThreadingHTTPServer(("127.0.0.1", 0), Other) as other:
        threading.Thread(target=other.serve_forever, daemon=True).start()
        at = Organiser(context)
        at.page.goto(machine.start())
        home, page = at.page.url, context.new_page()
        for selector in ("button", "a"):
            page.goto(f"http://{host}:{other.server_port}/")
            assert (
                page.evaluate(
                    "home => fetch(home, { credentials: 'include' }).then(() => 'read', () => 'refused')",
                    home,
                )
                == "refused"
            )
            with page.expect_navigation() as answered:
                page.click(selector)
            assert answered.value.status == 403
        other.shutdown()
        assert not (machine.folder / "intrus").exists()
        assert not [one for one in cookies if "desk=" in one or "csrf" in one]
        assert at.page.reload().status == 200
