# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustees' web API and page: who may do what, hostile requests, headers, and what the server never learns.

Spec: RMT-13, RMT-14, RMT-17, RMT-19, RMT-27
"""

from __future__ import annotations

import json
import random
import threading
from collections.abc import AsyncIterator
from functools import partial
from hashlib import sha256
from pathlib import Path

import anyio
import httpx
import pytest
from bs4 import BeautifulSoup
from fastapi import FastAPI
from starlette.requests import Request

import evote.web
from evote import BallotBox, KeyPolicy, verify_record
from evote._core.crypto.password_encryption import decrypt_with_password
from evote._core.encoding.base64url import encode_base64url
from evote._core.record.key_share import KeyShareFile, KeyShareSecret
from evote.errors import CouldNotCheck
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.office import Exchange
from evote.office.remote.seat import Seat
from evote.office.remote.snapshot import Participant, RemoteDuty
from evote.office.remote.status import ExchangeStatus
from evote.software import _sources
from evote.storage import MemoryStorage, read_files
from evote.web import NotSignedIn, advancing, create_trustee_app
from support.asgi import AsgiTransport
from support.duties import perform_duty
from support.hosted import CODE, TRUSTEES, HostedElection, hosted_draft
from support.hosted_stages import HostedAt, hosted_at
from support.second_verifier import second_report
from support.seeding import seed_secrets

__all__ = ["hosted_at"]
PAGE = Path(evote.web.__file__).with_name("trustee.html")
ROUTES = (
    "GET state", "GET files", "GET files/manifest.json", "PUT inbox/checked.json", "PUT key", "GET share", "PUT share",
    "POST remarks", "POST end", "GET circle/invitation", "POST circle/invitation", "GET circle/0123456789abcdef/1",
    "GET circle/0123456789abcdef/1/1", "PUT circle/0123456789abcdef/1/1", "POST attendance", "GET minutes/draft",
)  # fmt: skip


def client_of(app: object, base: str = "v1/") -> httpx.Client:
    return httpx.Client(transport=AsgiTransport(app), base_url=f"http://vote.test/{base}")


def signature_of(hosted: HostedElection, trustee: str, act: str) -> bytes:
    """Return a trustee's signature file, without posting it."""
    with hosted.acting(trustee) as holder:
        (path,) = perform_duty(holder, act)
        data = read_files(path.parent)[path.name]
        path.storage.remove(path.key.as_posix())
    return data


def test_page_is_served_unchanged_unframed_and_is_in_software_digest() -> None:
    outer = FastAPI()
    outer.mount("/trustee/club", HostedElection.create().app)
    response = client_of(outer, "trustee/club/").get("")
    assert response.content == PAGE.read_bytes()
    assert response.headers["content-type"] == "text/html; charset=utf-8"
    assert response.headers["content-security-policy"] == "frame-ancestors 'none'"
    assert (response.headers["cache-control"], response.headers["referrer-policy"]) == (
        "no-store",
        "no-referrer",
    )
    assert sha256(response.content).digest() in [file.digest() for file in _sources()]


@pytest.mark.parametrize(("asked", "languages"), [("de", ["en", "fr"]), ("fr-FR", ["fr", "en"])])
def test_link_shows_only_instructions_and_the_file_when_trustees_use_their_own_copy(
    asked: str, languages: list[str]
) -> None:
    outer, hosted = FastAPI(), HostedElection.create()
    outer.mount("/trustee/club", hosted.app)
    client = client_of(outer, "trustee/club/")
    hosted.exchange.open_key_meeting(own_copy=True)
    response = client.get("", headers={"Accept-Language": asked})
    page = BeautifulSoup(response.text, "html.parser")
    assert [part["lang"] for part in page.select("[lang]")] == languages
    assert all(
        words in page.text
        for words in (
            "Get-FileHash",
            "shasum -a 256",
            "sha256sum",
            "ne prouve rien",
            "CHANGELOG.md",
            "your own choosing",
        )
    )
    assert not page.select("script, form, input, textarea, style")
    assert response.headers["content-security-policy"].startswith("default-src 'none'; style-src 'self';")
    assert (
        client.get(page.select_one("[rel=stylesheet]")["href"]).headers["content-type"].startswith("text/css")
    )
    assert (
        sha256(PAGE.read_bytes()).hexdigest() not in response.text
    )  # it would only invite a useless comparison

    # Any other link would take the token out of the address bar, from which the trustee copies it.
    assert {(link["href"], link.has_attr("download")) for link in page.select("a")} == {
        ("trustee.html", True)
    }
    file = client.get("trustee.html")
    assert file.content == PAGE.read_bytes()
    assert file.headers["content-disposition"] == 'attachment; filename="trustee.html"'


def test_any_origin_may_call_without_cookies_and_read_errors() -> None:
    client = HostedElection.create().client()
    client.headers["Authorization"] = "Bearer unknown"
    preflight, refused = client.options("share", headers={"Origin": "null"}), client.get("state")
    assert preflight.status_code == 204
    assert "Authorization" in preflight.headers["access-control-allow-headers"]
    assert "PUT" in preflight.headers["access-control-allow-methods"]
    for response in (preflight, refused):
        assert response.headers["access-control-allow-origin"] == "*"
        assert "access-control-allow-credentials" not in response.headers
    assert (refused.json()["error"], refused.json()["check"], refused.headers["cache-control"]) == (
        "NotSignedIn", "RMT-19", "no-store",
    )  # fmt: skip
    assert (
        "lien"
        in client.get("state", headers={"Accept-Language": "de, fr-FR;q=0.9, en;q=0.8"}).json()["message"]
    )


def test_every_route_needs_a_token() -> None:
    client = HostedElection.create().client()
    assert {client.request(*route.split()).status_code for route in ROUTES} == {401}


@pytest.mark.parametrize("headers", [{}, {"Authorization": "Basic cHJveHk6"}])
def test_request_without_a_token_is_not_called_an_invalid_link(headers: dict[str, str]) -> None:
    answer = HostedElection.create().client().get("state", headers=headers)
    assert (answer.status_code, answer.json()["check"]) == (401, "RMT-17")
    assert "Authorization" in answer.json()["message"]


def test_token_is_stored_as_hash_and_ends_when_replaced_revoked_or_renamed() -> None:
    hosted = HostedElection.create()
    exchange, clients = hosted.exchange, {trustee: hosted.client(trustee) for trustee in TRUSTEES}
    status: ExchangeStatus = exchange.status()
    assert status.participants[0] == Participant(
        "alice", "Alice Martin", "trustee", chair=True, has_token=True
    )
    assert len(hosted.token("alice")) == 43
    assert not any(hosted.token("alice").encode() in data for data in read_files(hosted.folder).values())
    assert [client.get("state").json()["you"]["id"] for client in clients.values()] == list(TRUSTEES)

    new = exchange.issue_token("alice")
    exchange.revoke_token("bruno")
    hosted.office.revise(hosted_draft(KeyPolicy.of(TRUSTEES | {"chloe": "Somebody Else"}, threshold=2)))
    assert [client.get("state").status_code for client in clients.values()] == [401] * 3
    assert exchange.identify(new) == "alice"


@pytest.mark.e2e
def test_hooks_name_the_participant_and_follow_the_advance(hosted_at: HostedAt) -> None:
    hosted, stages = hosted_at("seal"), []

    async def authenticate(request: Request) -> str:
        if "x-user" not in request.headers:
            raise NotSignedIn
        return request.headers["x-user"]

    client = client_of(create_trustee_app(hosted.exchange, authenticate, lambda: stages.append(hosted.stage)))
    assert [client.get("state", headers=headers).status_code for headers in ({}, {"X-User": "mallory"})] == [
        401,
        401,
    ]
    signatures = {trustee: signature_of(hosted, trustee, "seal") for trustee in TRUSTEES}
    for trustee, data in signatures.items():  # the third comes too late, and is dropped
        assert (
            client.put("inbox/sign-seal.json", content=data, headers={"X-User": trustee}).status_code == 204
        )
    assert stages == ["seal", "opening", "opening"]
    assert hosted.office.election.seal.signers == ("alice", "bruno")


def test_files_are_exactly_those_of_an_export(hosted_at: HostedAt) -> None:
    hosted, exported = hosted_at("minutes"), MemoryStorage()
    hosted.office.export(exported)
    client, wanted = hosted.client("alice"), read_files(exported)
    assert {name: file["size"] for name, file in client.get("files").json().items()} == {
        name: len(data) for name, data in wanted.items()
    }
    assert client.get("files/record/seal.json").content == wanted["record/seal.json"]

    (hosted.folder / "record/linked").symlink_to(hosted.folder / "private")
    (hosted.folder / "record/link").symlink_to(hosted.folder / "private/log.key")
    for name in (
        "private/log.key", "record/%2e%2e/private/log.key", "record/..%2fprivate%2flog.key", "/etc/passwd", "record",
        "record/linked/log.key", "record/link", "record/tile", "inbox/alice/council.json", "ceremony/deal.lock",
        "record/seal.json%00", "record/" + "x" * 5000, "acts/%5c..%5cprivate", "record/seal.json%0a",
    ):  # fmt: skip
        assert client.get(f"files/{name}").status_code == 404, name


def test_revision_and_tag_change_with_the_files_and_not_with_time(hosted_at: HostedAt) -> None:
    hosted = hosted_at("seal")
    alice: Seat = hosted.exchange.seat("alice")
    state, files = alice.state(), alice.files()
    hosted.clock.now += 5
    assert alice.state() == state | {"time": state["time"] + 5}
    (hosted.folder / "manifest.json").write_bytes(hosted.read("manifest.json") + b"\n")
    assert alice.state()["revision"] != state["revision"]
    assert [name for name, found in alice.files().items() if found != files[name]] == ["manifest.json"]


@pytest.mark.e2e
def test_polling_looks_at_no_file_of_the_log_and_still_notices_ballots(
    hosted_at: HostedAt, monkeypatch: pytest.MonkeyPatch
) -> None:
    hosted, seen = hosted_at("voting"), set[str]()
    hosted.cast()
    before = hosted.seat("alice").state()["revision"]
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        box.publish(forced=True)
    assert hosted.seat("alice").state()["revision"] != before
    monkeypatch.setattr("evote.office.remote.shared_files.change_stamp", lambda path: seen.update(path.parts))
    hosted.seat("alice").state()
    assert seen & {"checkpoint", "tile", "ballots", "events"} == {"checkpoint"}


def test_one_participants_unfinished_requests_are_limited_and_delay_nobody_else() -> None:
    hosted, reading = HostedElection.create(), []

    async def run() -> None:
        transport, finish, full = httpx.ASGITransport(app), anyio.Event(), anyio.Event()

        async def slow_body() -> AsyncIterator[bytes]:
            reading.append(1)
            if len(reading) == 4:
                full.set()
            await finish.wait()
            yield b"{}"

        client = httpx.AsyncClient(transport=transport, base_url="http://vote.test/v1/")
        async with client, anyio.create_task_group() as group:
            for _ in range(8):
                group.start_soon(partial(client.put, "key", content=slow_body(), headers={"X-User": "chloe"}))
            await full.wait()
            assert (await client.get("state", headers={"X-User": "alice"})).status_code == 200
            assert len(reading) == 4
            finish.set()

    app = create_trustee_app(hosted.exchange, lambda request: request.headers["x-user"])
    anyio.run(run)
    assert len(reading) == 8


def test_inbox_takes_only_own_valid_files_or_those_sent_by_station(hosted_at: HostedAt) -> None:
    hosted = hosted_at("seal")
    data, bruno = signature_of(hosted, "alice", "seal"), hosted.client("bruno")
    forged = json.dumps(
        json.loads(data) | {"trustee": "bruno"}, sort_keys=True, separators=(",", ":")
    ).encode()
    for path, body, status in (
        ("alice/sign-seal.json", data, 403),
        ("sign-seal.json", data, 422),
        ("sign-seal.json", forged, 422),
        ("sign-seal.json", bytes(2 << 20), 413),
        ("share.json", data, 404),
        ("..%2f..%2fprivate%2ffrozen", data, 403),
    ):
        assert bruno.put(f"inbox/{path}", content=body).status_code == status, path
    station = hosted.client(Exchange.STATION)
    assert station.put("inbox/..%2fprivate/sign-seal.json", content=data).status_code == 404
    assert hosted.exchange.status().signers == ()
    assert station.put("inbox/alice/sign-seal.json", content=data).status_code == 204
    assert hosted.exchange.status().signers == ("alice",)


def test_share_key_remarks_and_end_over_http(hosted_at: HostedAt) -> None:
    hosted = hosted_at("minutes")
    alice, bruno, station = map(hosted.client, ("alice", "bruno", Exchange.STATION))
    stored = alice.get("share").content
    assert stored == hosted.share_file("alice").read_bytes()
    assert [client.put("share", content=stored).status_code for client in (alice, bruno, station)] == [
        204,
        403,
        403,
    ]
    assert alice.get("share", params={"keys": "../bruno"}).status_code == 404
    assert (
        station.put(
            "key", json={"keys.json": encode_base64url(hosted.read("ceremony/keys.json"))}
        ).status_code
        == 204
    )

    markup = "<script>alert(1)</script> & {braces}"
    assert bruno.post("remarks", json={"text": markup}).status_code == 204
    assert alice.get("state").json()["remarks"] == [{"trustee": "bruno", "text": markup}]
    assert bruno.post("remarks", json={"text": "x" * 10_001}).status_code == 413
    for body in (
        b'{"text":"\\u0000"}',
        b'{"text":"\\ud800"}',
        b'{"text":1}',
        b'{"text":"","a":""}',
        b"[" * 9999,
        b"\xff",
    ):
        assert bruno.post("remarks", content=body).status_code == 422, body
    assert alice.post("end").status_code == 409
    hosted.play("alice", "bruno", steps=["sign"])
    assert [client.post("end").status_code for client in (bruno, alice)] == [403, 204]
    assert bruno.post("remarks", json={"text": ""}).status_code == 409


def test_relay_over_http() -> None:
    hosted = HostedElection.create()
    alice = hosted.client("alice")
    assert alice.get("circle/invitation").status_code == 404
    hosted.exchange.open_key_meeting()
    former = alice.get("state").json()["attempt"]
    assert alice.post("circle/invitation").status_code == 204
    assert alice.get(f"circle/{former}/1").status_code == 410

    invitation = Invitation.from_bytes(alice.get("circle/invitation").content)
    place = f"circle/{alice.get('state').json()['attempt']}"
    for index, trustee in enumerate(TRUSTEES, 1):
        message = DkgParticipant(invitation, index).message
        assert alice.get(f"{place}/1/{index}").status_code == 404
        assert hosted.client(trustee).put(f"{place}/1/{index}", content=message).status_code == 204
        assert alice.get(f"{place}/1/{index}").content == message
    assert alice.get(f"{place}/1?wait=1").json() == [1, 2, 3]
    for path in ("01", "-1", "%2e%2e", "1/0", "1/10", "1/%D9%A1", "invitation.json/1"):
        assert alice.get(f"{place}/{path}").status_code == 404, path


def test_oversized_body_is_refused_with_or_without_a_declared_length() -> None:
    alice = HostedElection.create().client("alice")
    for route in (
        "PUT share",
        "POST remarks",
        "PUT key",
        "PUT inbox/a.json",
        "PUT circle/0123456789abcdef/1/1",
    ):
        assert alice.request(*route.split(), headers={"Content-Length": str(33 << 20)}).status_code == 413, (
            route
        )
    assert alice.put("share", content=iter([bytes(40 << 10)] * 2)).status_code == 413


def test_mutated_bodies_are_refused_without_a_server_error(hosted_at: HostedAt) -> None:
    hosted, source = hosted_at("drill"), random.Random(17)
    hosted.do("alice", RemoteDuty("drill"))
    hosted.exchange.advance = list  # only the requests are the subject
    key = json.dumps({"keys.json": encode_base64url(hosted.read("ceremony/keys.json"))}).encode()
    targets = (
        ("alice", "share", hosted.share_file("alice").read_bytes()),
        ("alice", "inbox/drill-contribution.json", hosted.read("inbox/alice/drill-contribution.json")),
        (Exchange.STATION, "key", key),
    )
    clients = {participant: hosted.client(participant) for participant, _, _ in targets}
    before = read_files(hosted.folder)
    for participant, path, data in targets * 8:
        at = source.randrange(len(data))
        body = (
            data[:at] + source.choice([b"", b'"', b"\xff", b"{", b"\\"]) + data[at + source.randrange(1, 9) :]
        )
        assert clients[participant].put(path, content=body).status_code in (403, 409, 422), body
    assert read_files(hosted.folder) == before


def test_server_fault_is_503_and_names_no_file(hosted_at: HostedAt, monkeypatch: pytest.MonkeyPatch) -> None:
    hosted = hosted_at("seal")
    alice, data = hosted.client("alice"), signature_of(hosted, "alice", "seal")

    def failing(*_: object) -> None:
        raise CouldNotCheck("{path}: {reason}.", path=hosted.folder, reason="I/O error")

    with monkeypatch.context() as patch:
        patch.setattr("evote.office.trustee_file_checks.InboxValidator.verify_file", failing)
        responses = [alice.put("inbox/sign-seal.json", content=data)]
    (hosted.folder / "acts/proposed/keys.json").write_text("{")
    responses.append(alice.put("inbox/sign-seal.json", content=data))
    (hosted.folder / "ceremony/keys.json").write_text("{")
    responses.append(alice.get("state"))
    assert [response.status_code for response in responses] == [503] * 3
    assert not any(str(hosted.folder) in response.text for response in responses)


def test_advancing_repeats_its_step_after_an_error(caplog: pytest.LogCaptureFixture) -> None:
    calls, third = [], threading.Event()

    def step() -> None:
        calls.append(1)
        if len(calls) < 3:
            raise ValueError("a secret")
        third.set()

    async def run() -> None:
        async with advancing(step, every=0):
            await anyio.to_thread.run_sync(third.wait)

    anyio.run(run)
    assert [record.getMessage().count("ValueError") for record in caplog.records] == [1]
    assert "a secret" not in caplog.text


@pytest.mark.e2e
def test_whole_election_over_http_shows_server_no_code_or_open_share(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    names = TRUSTEES | {"bruno": "<img src=x onerror=alert(1)> {0}"}
    hosted = HostedElection.create(tmp_path, hosted_draft(KeyPolicy.of(names, threshold=2)))
    hosted.over_http, seen, handle = True, set[bytes](), AsgiTransport.handle_request

    def recording(transport: AsgiTransport, request: httpx.Request) -> httpx.Response:
        seen.add(str(request.url).encode() + request.read())
        return handle(transport, request)

    monkeypatch.setattr(AsgiTransport, "handle_request", recording)
    seed_secrets("hosted meeting", monkeypatch.setattr)
    for stage in ("drill", "scheduled", "voting", "decryption", "ended"):
        hosted.run_until(stage, online=True)
        seen.update(read_files(hosted.folder).values())
    verify_record(hosted.office.record)
    assert second_report(hosted.office.record).findings == []
    hosted.office.write_minutes(tmp_path / "minutes.html")
    assert "<img src=x" not in (tmp_path / "minutes.html").read_text()

    secrets = [CODE.encode()]
    for trustee in names:
        file = KeyShareFile.from_bytes(hosted.share_file(trustee).read_bytes())
        opened = KeyShareSecret.from_bytes(
            decrypt_with_password(file.sealed.box, CODE, file.header.to_bytes())
        )
        for value in (opened.key_share.lstrip(b"\0"), opened.signing_seed):
            secrets += [value, value.hex().encode()]
        secrets += [encode_base64url(value).encode() for value in (opened.key_share, opened.signing_seed)]
    assert not [secret for secret in secrets for data in seen if secret in data]

    hosted.play(*names, steps=["destroy"])
    assert not any(b"evote/key-share" in data for data in read_files(hosted.folder).values())
