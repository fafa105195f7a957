# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples for FastAPI and Flask: a voter signs in, encrypts, casts, and checks the receipt."""

from __future__ import annotations

import asyncio
import json
import re
import runpy
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass
from functools import partial

import a2wsgi
import httpx
import pytest

from evote.box import BallotBox
from evote.verify import audit_record
from support.asgi import AsgiTransport
from support.voter_client import Device
from support.waiting import DEADLINE
from support.web_api import CODES, EXAMPLES, HOST

SERVERS = {
    "fastapi": ("uvicorn", "fastapi_app:app", "--workers", "2", "--no-access-log", "--port", "{port}"),
    "flask": ("gunicorn", "-w", "2", "--threads", "4", "-b", "127.0.0.1:{port}", "flask_app:application"),
}


@dataclass
class Example:
    """A running example. `said` returns what it has logged."""

    url: str
    said: Callable[[], str]
    transport: httpx.BaseTransport | None = None

    def browser(self) -> httpx.Client:
        return httpx.Client(base_url=self.url, transport=self.transport, timeout=DEADLINE)

    def device(self, cookies: httpx.Cookies | None = None) -> Device:
        return Device(f"{self.url}/vote", cookies=cookies, transport=self.transport)

    def send_code(self, voter: str, code: str) -> httpx.Response:
        with self.browser() as browser:
            return browser.post("/sign-in", json={"voter": voter, "code": code})


@pytest.fixture(params=["in process", pytest.param("server", marks=pytest.mark.e2e)])
def site(request, example, environment, run_server, monkeypatch, caplog) -> Iterator[Example]:
    if request.param == "server":
        with run_server(*SERVERS[example]) as (url, said):
            yield Example(url, said.read_text)
        return
    monkeypatch.syspath_prepend(EXAMPLES)
    monkeypatch.setattr("flask.logging.default_handler.formatter", None)  # the example sets it
    for name in ("ELECTION", "USERS", "SECRET", "HOST", "WITHOUT_TLS"):
        monkeypatch.setenv(name, environment[name])
    loop = asyncio.new_event_loop()
    thread = threading.Thread(target=loop.run_forever)
    monkeypatch.setattr(
        a2wsgi, "ASGIMiddleware", partial(a2wsgi.ASGIMiddleware, loop=loop)
    )  # its own never ends
    module = runpy.run_path(str(EXAMPLES / f"{example}_app.py"))
    if example == "flask":
        box, transport = module["api"].state.service.box, httpx.WSGITransport(module["application"])
    else:
        box, transport = module["box"], AsgiTransport(module["app"])
    thread.start()
    with box, closing(loop):
        yield Example(f"http://{HOST}", lambda: caplog.text, transport)
        loop.call_soon_threadsafe(loop.stop)
        thread.join()


def sign_in(site: Example, voter: str) -> Device:
    answer = site.send_code(voter, CODES[voter])
    assert answer.status_code == 200
    cookie = answer.headers["set-cookie"].lower()
    assert "samesite=strict" in cookie
    assert not re.search("max-age|expires", cookie)  # it ends with the browser
    return site.device(answer.cookies)


@pytest.mark.e2e
@pytest.mark.parametrize("example", SERVERS)
def test_voter_can_cast_ballot_in_fastapi_and_flask_examples(site, election) -> None:
    with site.device() as nobody:
        assert nobody.get("/voter").status_code == 401
    wrong = site.send_code("ada", "guess")
    assert wrong.status_code == 401
    receipts = []
    for voter, choice in (("ada", "a"), ("bea", "blank")):
        with sign_in(site, voter) as device:
            ballot, other = device.encrypt("one", choice), device.encrypt("one", "b")
            receipts.append(device.cast(ballot))
            assert device.post("/ballot", other.to_bytes()).json()["error"] == "AlreadyVoted"
            assert device.get("/voter").json()["contests"]["one"] == "voted"
            assert device.get("/turnout").status_code == 403
        with site.device() as nobody:
            assert device_reference(nobody, ballot) == str(receipts[-1].reference)
            assert nobody.post("/ballot", b"x" * (2 << 20)).status_code == 413
    assert "ada" not in site.said()
    with BallotBox.open(election) as box:
        assert box.turnout() == {"one": 2, "two": 0}
        box.publish(forced=True)
        for receipt in receipts:
            assert box.check_reference(str(receipt.reference)).presence == "found"
    assert audit_record(election / "record", until="open").verified


def device_reference(device: Device, ballot) -> str:
    return str(device.post("/receipt", ballot.to_bytes()).json()["reference"])


@pytest.mark.parametrize("example", ["fastapi"])
def test_bureau_member_can_read_turnout_in_fastapi_example(site) -> None:
    with sign_in(site, "garnier") as garnier:
        assert [one["voted"] for one in garnier.get("/turnout").json()["contests"]] == [0, 0]
        assert garnier.get("/record/checkpoint").status_code == 200
        assert garnier.get("/voter").json()["error"] == "NotEligible"


NO_CREDENTIALS = {
    "no JSON": b"x",
    "no UTF-8": b"\xff",
    "a list": b"[]",
    "a text": b'"ada"',
    "no voter": b'{"code": "ada knows this"}',
    "no code": b'{"voter": "ada"}',
    "a number as voter": b'{"voter": 1, "code": "ada knows this"}',
    "a list as voter": b'{"voter": ["ada"], "code": "ada knows this"}',
    "a number as code": b'{"voter": "ada", "code": 1}',
    "half a character": b'{"voter": "ada", "code": "\\ud800"}',
    "half a character as voter": b'{"voter": "\\ud800", "code": "ada knows this"}',
    "a deep list": b"[" * 100_000,
}


@pytest.mark.parametrize("example", SERVERS)
def test_fastapi_and_flask_examples_reject_invalid_sign_in_requests(site) -> None:
    with site.browser() as browser:
        for name, body in NO_CREDENTIALS.items():
            answer = browser.post("/sign-in", content=body, headers={"Content-Type": "application/json"})
            assert answer.status_code == 400, (name, answer.text)
        for voter, code in (("ada", "Adâ knows this"), ("adé", "ada knows this"), ("ada", "")):
            assert browser.post("/sign-in", json={"voter": voter, "code": code}).status_code == 401
        assert browser.get("/vote/v1/voter").status_code == 401
        known = browser.post("/sign-in", json={"voter": "cyd", "code": CODES["cyd"]})
        assert known.status_code == 200, known.text  # a code need not be ASCII
        from_a_form = json.dumps({"voter": "bea", "code": CODES["bea"]})
        assert (
            browser.post("/sign-in", content=from_a_form, headers={"Content-Type": "text/plain"}).status_code
            == 415
        )
        guesses = [
            browser.post("/sign-in", json={"voter": "bea", "code": "guess"}).status_code for _ in range(21)
        ]
        assert (guesses[0], 429 in guesses) == (401, True)  # 21: a quarter of an hour may end meanwhile
        assert "Traceback" not in site.said()


@pytest.mark.e2e
def test_flask_example_logs_only_exception_class(environment) -> None:
    """No time, no path, no text."""
    broken = """
from flask_app import site
@site.get("/broken/<voter>")
def broken(voter):
    raise LookupError(f"nobody knows {voter}")
assert site.test_client().get("/broken/ada").status_code == 500
"""
    done = subprocess.run(
        [sys.executable, "-c", broken],
        cwd=EXAMPLES,
        env=environment,
        capture_output=True,
        text=True,
        check=True,
    )
    assert done.stderr == "ERROR flask_app: LookupError\n"
