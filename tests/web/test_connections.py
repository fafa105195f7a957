# SPDX-License-Identifier: GPL-3.0-or-later
"""The web API behind a real server: connections that send too much or too slowly, leave, or cast at once."""

from __future__ import annotations

import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from evote._core.record.ballot import Ballot
from evote.web import app
from support.voter_client import check_receipt
from support.waiting import DEADLINE
from support.web_api import connect, head, read_all

pytestmark = pytest.mark.e2e
TEN_MEGABYTES = 10 << 20
SMALL_BODY = 4096


@pytest.fixture
def brief_linger(monkeypatch) -> None:
    """Close a refused connection without waiting for the rest of a body that never comes."""
    monkeypatch.setattr(app, "_LINGER_SECONDS", 0.05)


def is_well(site) -> bool:
    return site.device("ada").get("/voter").status_code == 200


@pytest.mark.parametrize("path", ["/v1/ballot", "/v1/receipt", "/v1/slot", "/v1/reference", "/v1/election"])
def test_server_returns_413_before_ten_megabyte_body_is_sent(served_site, brief_linger, path) -> None:
    method = "GET" if path == "/v1/election" else "POST"
    with connect(served_site.url) as connection:
        connection.sendall(head(method, path, f"Content-Length: {TEN_MEGABYTES}"))
        answer = read_all(connection)
    assert answer.startswith(b"HTTP/1.1 413 ")
    assert b'"error":"BodyTooLarge","check":"WEB-2"' in answer
    assert is_well(served_site)


@pytest.mark.parametrize(("path", "limit"), [("/v1/ballot", Ballot.max_bytes), ("/v1/slot", SMALL_BODY)])
def test_server_returns_413_when_chunked_body_exceeds_limit(served_site, brief_linger, path, limit) -> None:
    with connect(served_site.url) as connection:
        connection.sendall(head("POST", path, "Transfer-Encoding: chunked"))
        connection.sendall(b"%x\r\n" % limit + b" " * limit + b"\r\n")  # as much as it may be
        connection.sendall(b"1\r\n \r\n")  # and one byte more; the end never comes
        answer = read_all(connection)
    assert answer.startswith(b"HTTP/1.1 413 ")
    assert is_well(served_site)


def test_server_stays_healthy_after_rejecting_ten_megabyte_upload(served_site, monkeypatch) -> None:
    monkeypatch.setattr(app, "_LINGER_SECONDS", DEADLINE)
    ada = served_site.device("ada")
    for path in ("/ballot", "/slot"):
        answer = ada.post(path, b" " * TEN_MEGABYTES)  # answered, not cut off
        assert (answer.status_code, answer.json()["check"]) == (413, "WEB-2")
    assert is_well(served_site)


@pytest.mark.timing
@pytest.mark.on_disk
def test_server_returns_408_for_trickled_body(site_of) -> None:
    site = site_of(served=True, body_seconds=1.0)
    with connect(site.url) as connection:
        connection.sendall(head("POST", "/v1/ballot", "Content-Length: 1000"))
        closed = threading.Event()

        def dribble() -> None:
            while not closed.wait(0.05):
                try:
                    connection.sendall(b" ")
                except OSError:
                    return

        drops = threading.Thread(target=dribble)
        drops.start()
        begun = time.monotonic()
        answer = read_all(connection)
        closed.set()
        drops.join()
    assert answer.startswith(b"HTTP/1.1 408 ")
    assert b'"error":"BodyTooSlow","check":"WEB-3"' in answer
    assert time.monotonic() - begun < 30  # 1000 bytes at this pace would take 50 s
    assert is_well(site)


@pytest.mark.timing
@pytest.mark.on_disk
def test_many_slow_clients_do_not_block_voting(site_of) -> None:
    site = site_of(served=True, body_seconds=5.0, threads=2)
    waiting = [connect(site.url) for _ in range(50)]
    try:
        for connection in waiting:
            connection.sendall(head("POST", "/v1/ballot", "Content-Length: 1000") + b" ")
        ada = site.device("ada")
        ada.cast(ada.encrypt("one"))
        for connection in waiting:
            assert read_all(connection).startswith(b"HTTP/1.1 408 ")
    finally:
        for connection in waiting:
            connection.close()


def test_server_stays_healthy_after_clients_disconnect_mid_request(served_site) -> None:
    for _ in range(10):
        with connect(served_site.url) as connection:
            connection.sendall(head("POST", "/v1/ballot", "Content-Length: 1000") + b" ")
    assert is_well(served_site)


@pytest.mark.resilience
@pytest.mark.on_disk
def test_concurrent_http_casts_accept_one_ballot_per_voter(site_of) -> None:
    site = site_of(served=True, threads=4)
    for voter in ("ada", "bea", "cyd"):
        devices = [site.device(voter) for _ in range(6)]
        ballots = [device.encrypt("one", "ab"[place % 2]) for place, device in enumerate(devices)]
        together = threading.Barrier(len(devices))

        def cast(device, ballot, together=together):
            together.wait()
            return device.post("/ballot", ballot.to_bytes())

        with ThreadPoolExecutor(len(devices)) as pool:
            answers = list(pool.map(cast, devices, ballots))
        accepted = [place for place, answer in enumerate(answers) if answer.status_code == 200]
        assert len(accepted) == 1
        check_receipt(ballots[accepted[0]], answers[accepted[0]])
        assert {answer.json()["error"] for answer in answers if answer.status_code != 200} == {"AlreadyVoted"}
    turnout = site.bureau().get("/turnout").json()["contests"]
    assert turnout[0]["voted"] == 3


@pytest.mark.resilience
@pytest.mark.on_disk
def test_concurrent_casts_of_same_ballot_return_same_receipt(served_site) -> None:
    devices = [served_site.device("ada") for _ in range(4)]
    ballot = devices[0].encrypt("one")
    with ThreadPoolExecutor(4) as pool:
        receipts = set(pool.map(lambda device: device.cast(ballot), devices))
    assert len(receipts) == 1
