# SPDX-License-Identifier: GPL-3.0-or-later
"""Nothing but one browser on this machine speaks to the desk, and only from the desk's own pages."""

from __future__ import annotations

import asyncio
import re
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import urlsplit

import httpx
import pytest
from playwright.sync_api import Browser
from starlette.responses import PlainTextResponse

from support.desk import Laptop, Organiser, laptop
from voting_site.desk.laptop.door import Door, new_entry


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Laptop]:
    with laptop(tmp_path_factory.mktemp("door")) as started:
        yield started


def enter(machine: Laptop) -> tuple[httpx.Client, str]:
    client = httpx.Client(follow_redirects=True, headers={"Connection": "close"})
    return client, str(client.get(machine.start()).raise_for_status().url)


def test_it_listens_on_the_loopback_address_alone(machine: Laptop) -> None:
    port = urlsplit(machine.start()).port
    tables = [one for name in ("tcp", "tcp6") if (one := Path("/proc/net", name)).exists()]
    if not tables:
        pytest.skip("Only Linux lists its sockets there.")
    rows = [line.split() for table in tables for line in table.read_text().splitlines()]
    assert [one[1] for one in rows if one[3] == "0A" and one[1].endswith(f":{port:04X}")] == [
        f"0100007F:{port:04X}"
    ]


def test_a_request_from_another_address_is_refused_even_with_the_token(tmp_path: Path) -> None:
    door = Door(PlainTextResponse("inside"), "127.0.0.1:1", "/home", tmp_path / "entry")
    entry = new_entry(tmp_path / "entry")

    async def ask(address: str) -> httpx.Response:
        async with httpx.AsyncClient(transport=httpx.ASGITransport(door, client=(address, 5))) as client:
            return await client.get(f"http://127.0.0.1:1{entry}", follow_redirects=True)

    with ThreadPoolExecutor() as apart:  # this thread may have a browser's event loop
        assert apart.submit(asyncio.run, ask("192.0.2.7")).result().status_code == 403
        assert apart.submit(asyncio.run, ask("127.0.0.1")).result().text == "inside"


def test_the_address_works_once_and_a_new_one_ends_the_old_visit(machine: Laptop) -> None:
    address, client = machine.start(), httpx.Client(follow_redirects=True, headers={"Connection": "close"})
    assert address.rpartition("/")[2].encode() not in (machine.folder / ".desk" / "entry").read_bytes()
    assert httpx.get(address[:-1]).status_code == 403
    home = client.get(address).raise_for_status().url
    assert httpx.get(address).status_code == httpx.get(home).status_code == 403
    assert httpx.get(home, headers={"Cookie": "desk="}).status_code == 403
    headers = client.get(home).raise_for_status().headers
    assert headers["Cache-Control"] == "no-store"
    assert "frame-ancestors 'none'" in headers["Content-Security-Policy"]
    enter(machine)
    assert client.get(home).status_code == 403


def test_host_origin_and_token_are_each_checked(machine: Laptop) -> None:
    client, home = enter(machine)
    own = f"http://{urlsplit(home).netloc}"
    token = re.search(r'name="csrfmiddlewaretoken" value="(\w+)"', client.get(f"{home}new/").text)[1]
    form = {"title": "Essai", "example": "referendum", "csrfmiddlewaretoken": token}
    for headers in (
        {"Host": "rebound.example"},
        {"Host": f"localhost:{urlsplit(home).port}"},
        {"Origin": "https://other.example"},
        {"Origin": "http://127.0.0.1:1"},
        {"Origin": "null"},
        {"Sec-Fetch-Site": "same-site"},
        {"Sec-Fetch-Site": "cross-site"},
    ):
        assert client.get(home, headers=headers).status_code == 403, headers
        assert client.post(f"{home}new/", data=form, headers={"Origin": own} | headers).status_code == 403, (
            headers
        )
    assert client.post(f"{home}new/", data=form).status_code == 403
    assert (
        client.post(
            f"{home}new/", data=form | {"csrfmiddlewaretoken": "a" * 64}, headers={"Origin": own}
        ).status_code
        == 403
    )
    assert not list(machine.folder.glob("[!.]*"))
    assert client.post(f"{home}new/", data=form, headers={"Origin": own}).url.path.endswith("/essai/ballots/")


@pytest.mark.parametrize("host", ["127.0.0.1", "localhost"])
def test_another_page_in_the_same_browser_gets_nothing_though_it_knows_the_address(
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
