# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote witness serve` in this process: its key (WIT-1), its answers (WIT-5), and how a log asks it (WIT-7)."""

from __future__ import annotations

import base64
import hashlib
from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest
import uvicorn

from evote._core.crypto.cosignatures import WitnessKey, read_cosignatures
from evote._core.crypto.signed_notes import NoteKey, NoteSigner
from evote._core.crypto.signing import SigningKey
from evote.errors import EncodingError
from evote.manifest import Witness as WitnessEntry
from evote.storage.election.http_fetch import HttpResponse
from evote.storage.election.witness import client as asking
from evote.storage.election.witness.server import Witness
from fault_injection.scenario import command
from support.asgi import AsgiTransport
from support.witnesses import Forest

URL = "http://witness.example"
LOG = NoteSigner("vote.example/2024", SigningKey.from_seed(bytes(range(32))))
FOREST = Forest(LOG, size=12)


@pytest.fixture
def key(tmp_path: Path) -> WitnessKey:
    return Witness.create(tmp_path / "w", "witness.example/w")


@pytest.fixture
def witness(key, tmp_path: Path, monkeypatch) -> Iterator[httpx.Client]:
    """A client of the application that the command hands to its server."""
    served = []

    def run(server: uvicorn.Server, sockets) -> None:
        with sockets[0] as listener:
            served.append((server.config.app, listener.getsockname()[1]))

    monkeypatch.setattr(uvicorn.Server, "run", run)
    monkeypatch.setattr(uvicorn.Config, "configure_logging", lambda _: None)
    ending = command(
        f"witness serve {tmp_path / 'w'} --log {LOG.note_key.to_text()} --listen 127.0.0.1:0 --lang en"
    )
    ((app, port),) = served
    assert (ending.status, ending.out) == (0, f"witness.example/w is listening on http://127.0.0.1:{port}\n")
    with httpx.Client(base_url=URL, transport=AsgiTransport(app)) as client:
        yield client


def submit(witness: httpx.Client, *sizes: int, **options: object) -> httpx.Response:
    return witness.post("/add-checkpoint", content=FOREST.submission(*sizes, **options).to_bytes())


def test_witness_key_and_log_key_encodings_are_not_interchangeable(key) -> None:
    name, key_id, encoded = key.to_text().split("+", 2)
    typed = base64.b64decode(encoded)
    assert (name, typed[0], len(typed)) == ("witness.example/w", 4, 33)
    assert key_id == hashlib.sha256(f"{name}\n".encode() + typed).hexdigest()[:8]
    for kind, other in ((NoteKey, key), (WitnessKey, LOG.note_key)):
        with pytest.raises(EncodingError):
            kind.from_text(other.to_text())


def test_witness_cosigns_only_extensions_of_last_checkpoint(witness, key) -> None:
    answer = submit(witness, 0, 7)
    assert list(read_cosignatures(FOREST.checkpoint(7).sign(LOG) + answer.content, [key])) == [key]
    stale = submit(witness, 0, 9)
    assert (stale.status_code, stale.headers["content-type"], stale.text) == (409, "text/x.tlog.size", "7\n")
    assert [submit(witness, 7, size, branch=1).status_code for size in (7, 9)] == [422, 422]
    assert submit(witness, 7, 6).status_code == 400
    assert [submit(witness, 7, size).status_code for size in (7, 9)] == [200, 200]


def test_witness_rejects_unknown_logs_and_malformed_requests(witness) -> None:
    for name, status in (("another.example/log", 404), (LOG.name, 403)):
        stranger = Forest(NoteSigner(name, SigningKey.from_seed(bytes(32))), size=7)
        assert (
            witness.post("/add-checkpoint", content=stranger.submission(0, 7).to_bytes()).status_code
            == status
        )
    assert witness.post("/add-checkpoint", content=b"").status_code == 400
    assert witness.post("/add-checkpoint", content=b"x" * 140_000).status_code == 413
    assert [witness.get(path).status_code for path in ("/add-checkpoint", "/")] == [405, 404]


def test_witness_client_retries_from_log_size_reported_by_witness(witness, key, monkeypatch) -> None:
    asked = []

    def http_request(url: str, limit: int, seconds: float, body: bytes) -> HttpResponse:
        asked.append(body.partition(b"\n")[0])
        answer = witness.post(url, content=body)
        return HttpResponse(answer.status_code, answer.headers["content-type"], answer.content)

    def ask(size: int, branch: int = 0) -> asking.WitnessReply:
        head, entry = FOREST.checkpoint(size, branch), WitnessEntry.make(key=key.to_text(), url=URL)
        return asking.ask_witness(
            entry, head.sign(LOG), head, lambda old: FOREST.submission(old, size, branch).proof, 1
        )

    monkeypatch.setattr(asking, "http_request", http_request)
    assert all(ask(size).line for size in (7, 9))
    assert asked == [b"old 0", b"old 0", b"old 7"]
    restored, forked = ask(8), ask(10, branch=1)
    assert (restored.line, restored.ahead, forked.line, forked.conflict) == ("", 9, "", True)
