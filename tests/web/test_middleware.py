# SPDX-License-Identifier: GPL-3.0-or-later
"""The middleware bounds oversized, slow and deeply nested requests and never leaks a traceback."""

from __future__ import annotations

import asyncio
import json

import anyio
import pytest

from evote._core.record.ballot import Ballot
from evote.web.app import BodyLimits
from evote.web.errors import BodyTooSlow
from support.voter_client import check_receipt
from web.raw_requests import RawRequest

SMALL_BODY = 4096
LIMITS = [
    ("POST", "/v1/ballot", Ballot.max_bytes),
    ("POST", "/v1/receipt", Ballot.max_bytes),
    ("POST", "/v1/reference", SMALL_BODY),
    ("GET", "/v1/election", SMALL_BODY),
]
SERVED = [False, pytest.param(True, marks=pytest.mark.e2e)]  # a server has a log of its own


def refusal(answer) -> tuple[int, str, str]:
    return answer.status_code, answer.json()["error"], answer.json()["check"]


@pytest.mark.parametrize(("method", "path", "limit"), LIMITS)
def test_oversized_content_length_returns_413_without_reading_body(site, method, path, limit) -> None:
    request = RawRequest(method, path, [b" "], end="stalls", length=limit + 1)
    assert refusal(request.send_to(site.app)) == (413, "BodyTooLarge", "WEB-2")
    assert request.unread == [b" "]


@pytest.mark.parametrize(("method", "path", "limit"), LIMITS)
def test_body_without_content_length_is_read_only_up_to_limit(site, method, path, limit) -> None:
    request = RawRequest(method, path, [b" " * limit, b" ", b"rest"], end="stalls")
    assert refusal(request.send_to(site.app)) == (413, "BodyTooLarge", "WEB-2")
    assert request.unread == [b"rest"]


def test_ballot_sent_in_several_chunks_is_accepted(site) -> None:
    ballot = site.device("ada").encrypt("one")
    data = ballot.to_bytes()
    check_receipt(ballot, RawRequest("POST", "/v1/ballot", [data[:10], data[10:]]).send_to(site.app))


def test_stalled_request_body_returns_408(site_of) -> None:
    request = RawRequest("POST", "/v1/ballot", [b" "], end="stalls")
    assert refusal(request.send_to(site_of(body_seconds=0).app)) == (408, "BodyTooSlow", "WEB-3")


def test_deadline_follows_a_steady_upload_but_not_a_trickle_or_a_stall() -> None:
    async def upload(chunks: list[int]) -> bytes:
        """Send a chunk each second, by a clock that only this moves."""
        asyncio.get_running_loop().time = lambda: 1000.0 - len(chunks)

        async def receive():
            size = chunks.pop(0)
            await anyio.lowlevel.checkpoint()
            return {"type": "http.request", "body": bytes(size), "more_body": bool(chunks)}

        return await BodyLimits(None, 10)._read({"headers": []}, receive, Ballot.max_bytes)

    assert len(anyio.run(upload, [5000] * 200)) == 1_000_000
    for chunks in ([1000] * 200, [900_000, *[0] * 20]):
        with pytest.raises(BodyTooSlow):
            anyio.run(upload, chunks)


def test_client_disconnect_mid_body_casts_no_ballot(site) -> None:
    ballot = site.device("ada").encrypt("one").to_bytes()
    assert RawRequest("POST", "/v1/ballot", [ballot], end="leaves").send_to(site.app) is None
    assert site.box.turnout()["one"] == 0


@pytest.mark.on_disk
def test_stalled_clients_do_not_occupy_worker_threads(site_of) -> None:
    site = site_of(threads=1)
    ballot = site.device("ada").encrypt("one")

    async def cast_beside_stalled_clients() -> None:
        async with anyio.create_task_group() as group:
            for _ in range(5):
                request = RawRequest("POST", "/v1/ballot", [b" "], end="stalls")
                group.start_soon(request.run, site.app)
                await request.stalled.wait()
            check_receipt(ballot, await RawRequest("POST", "/v1/ballot", [ballot.to_bytes()]).run(site.app))
            group.cancel_scope.cancel()

    anyio.run(cast_beside_stalled_clients)


def test_body_at_size_limit_is_read_and_one_byte_more_returns_413(site) -> None:
    ada = site.device("ada")
    assert ada.post("/ballot", b" " * Ballot.max_bytes).status_code == 422
    assert ada.post("/ballot", b" " * (Ballot.max_bytes + 1)).status_code == 413
    assert ada.post("/slot", b" " * SMALL_BODY).status_code == 400
    assert ada.post("/slot", b" " * (SMALL_BODY + 1)).status_code == 413


@pytest.mark.parametrize("depth", [20, 300, 100_000])
@pytest.mark.parametrize(("left", "right"), [(b"[", b"]"), (b'{"a":', b"}")])
def test_api_rejects_deeply_nested_json(site, depth, left, right) -> None:
    ada = site.device("ada")
    nested = left * depth + b"1" + right * depth
    if len(nested) <= Ballot.max_bytes:
        answer = ada.post("/ballot", nested)
        assert (answer.status_code, answer.json()["check"]) == (422, "ENC-5")
        inside = b'{"ciphertext":' + nested + b"}"
        assert ada.post("/ballot", inside).json()["check"] == "ENC-5"
        assert ada.post("/receipt", nested).status_code == 404
    for path in ("/slot", "/reference"):
        body = b'{"contest":' + nested + b"}"
        answer = ada.post(path, body)
        expected = (400, "ENC-5") if len(body) <= SMALL_BODY else (413, "WEB-2")
        assert (answer.status_code, answer.json()["check"]) == expected


@pytest.mark.parametrize("served", SERVED)
def test_unexpected_exception_returns_500_and_logs_only_its_class(site_of, served, caplog, capfd) -> None:
    """WEB-7."""

    def authenticate(request):
        voter = "voter-of-this-test"
        raise RuntimeError(f"no such column for {voter}")

    site = site_of(served=served, authenticate=authenticate)
    answer = site.device("x").get("/voter")
    assert (answer.status_code, answer.json()["error"]) == (500, "ServiceFailed")
    assert answer.headers["x-content-type-options"] == "nosniff"
    said = caplog.text + "".join(capfd.readouterr())
    assert "RuntimeError" in said
    for text in (answer.text, said):
        assert "voter-of-this-test" not in text
        assert "Traceback" not in text


@pytest.mark.parametrize("served", SERVED)
@pytest.mark.on_disk
def test_server_logs_contain_no_voter_or_ballot_data(site_of, served, caplog, capfd) -> None:
    """WEB-7."""
    caplog.set_level("DEBUG")
    site = site_of(served=served)
    ada = site.device("ada")
    ballot = ada.encrypt("one", "a")
    receipt = ada.cast(ballot)
    ada.post("/ballot", ada.encrypt("one", "b").to_bytes())
    ada.post("/reference", {"reference": str(receipt.reference)})
    ada.get("/voter/attendance/one")
    site.device("voter-on-no-roll").get("/voter")
    for name in ("register.db", "box.db"):  # from now on nothing works
        (site.folder / "private" / name).write_bytes(b"no database\n" * 1000)
    for answer in (
        ada.post("/ballot", ballot.to_bytes()),
        ada.get("/voter"),
        ada.post("/receipt", ballot.to_bytes()),
    ):
        assert answer.status_code in (500, 503)
        assert answer.json()["check"] in ("WEB-6", "BOX-2")
    said = "".join(
        record.getMessage() for record in caplog.records if record.name.startswith(("evote", "uvicorn"))
    )
    said += "".join(capfd.readouterr())
    assert "A request failed" in said or "could not answer" in said
    secrets = ["Bearer ada", "'ada'", "voter-on-no-roll", str(receipt.reference), receipt.code]
    secrets += json.loads(ballot.to_bytes())["proof"]["z"]
    for secret in secrets:
        assert secret not in said


@pytest.mark.on_disk
def test_corrupt_database_returns_503_and_is_logged_once(site, caplog) -> None:
    ada = site.device("ada")
    (site.folder / "private" / "register.db").write_bytes(b"no database\n" * 1000)
    for _ in range(5):
        assert ada.get("/voter").status_code == 503
    said = [record.getMessage() for record in caplog.records if record.name == "evote.box"]
    assert len(said) == 1
    assert "register.db: file is not a database" in said[0]


def test_rejected_request_body_closes_connection(site_of) -> None:
    app = site_of(body_seconds=0).app
    for length, status in ((SMALL_BODY + 1, 413), (SMALL_BODY, 408)):
        answer = RawRequest("POST", "/v1/slot", [b" "], end="stalls", length=length).send_to(app)
        assert (answer.status_code, answer.headers["connection"]) == (status, "close")
        assert answer.headers["cache-control"] == "no-store"
