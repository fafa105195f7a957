# SPDX-License-Identifier: GPL-3.0-or-later
"""Witnesses on the command line, in this process and as real servers that are killed; a whole election with three."""

from __future__ import annotations

import random
import socket
import stat
import subprocess
import sys
import threading
from contextlib import ExitStack, contextmanager
from pathlib import Path
from unittest.mock import Mock
from urllib.parse import urlsplit

import pytest

from evote._core.crypto.cosignatures import WitnessKey, read_cosignatures
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.crypto.signing import SigningKey
from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote.errors import StorageError
from evote.storage.election.http_fetch import HttpResponse
from evote.storage.election.record_folder import RecordFolder, log_key
from evote.storage.election.witness import client
from evote.storage.election.witness.client import http_request
from evote.storage.election.witness.quorum import count_cosignatures
from evote.storage.election.witness.server import Witness
from evote.storage.signing_key_files import load_key
from support.honest_server import copy, set_up
from support.ports import listening_socket, reserved_port
from support.waiting import DEADLINE, wait_until
from support.witnesses import Forest, WitnessProcess, name_witnesses, reserved_ports, serving

from .conftest import VOTES, present_draft, run, succeed, write_shares

LOG = NoteSigner("vote.example/2024", SigningKey.from_seed(bytes(range(32))))
FOREST = Forest(LOG)
KEY = LOG.note_key.to_text()


def post(url: str, data: bytes):
    return http_request(f"{url}/add-checkpoint", 1 << 16, DEADLINE, data)


def test_witness_new_creates_private_key_and_refuses_overwrite(tmp_path) -> None:
    told = succeed("witness", "new", tmp_path / "w", "--name", "observer.example/evote")
    key = WitnessKey.from_text(told.splitlines()[1])
    assert key.name == "observer.example/evote"
    assert Witness(tmp_path / "w").key == key
    assert stat.S_IMODE((tmp_path / "w" / "witness.key").stat().st_mode) == 0o600
    again = run("witness", "new", tmp_path / "w", "--name", "other")
    assert (again.exit_code, again.stderr.count("\n")) == (1, 1)
    assert run("witness", "new", tmp_path / "v", "--name", "two words").exit_code == 1


@pytest.mark.e2e
def test_witness_server_cosigns_valid_checkpoint_and_rejects_bad_requests(tmp_path) -> None:
    Witness.create(tmp_path / "w", "w")
    with serving(tmp_path / "w", KEY) as url:
        good = FOREST.submission(0, 7)
        answer = post(url, good.to_bytes())
        assert (answer.status, answer.content_type) == (200, "text/plain")
        assert read_cosignatures(good.note + answer.body, [Witness(tmp_path / "w").key])
        answer = post(f"{url}/a/prefix", good.to_bytes())
        assert (answer.status, answer.content_type, answer.body) == (409, "text/x.tlog.size", b"7\n")
        assert post(url, FOREST.submission(7, 9, branch=1).to_bytes()).status == 422
        assert post(url, b"x" * 140_000).status == 413
        assert post(url, b"").status == 400
        assert http_request(f"{url}/add-checkpoint", 1000, DEADLINE).status == 405
        assert http_request(url, 1000, DEADLINE).status == 404


@pytest.mark.parametrize(
    "arguments",
    [("--log", "nonsense"), ("--log", KEY, "--listen", "nowhere"), ("--log", KEY, "--listen", "127.0.0.1:70000"),
     ()],
)  # fmt: skip
def test_witness_serve_rejects_invalid_log_or_listen_option(tmp_path, arguments) -> None:
    Witness.create(tmp_path / "w", "w")
    result = run("witness", "serve", tmp_path / "w", *arguments)
    assert result.exit_code in (1, 2)
    assert "Traceback" not in result.output
    assert not isinstance(result.exception, StorageError)


def test_witness_serve_on_unknown_host_gives_one_line_error(tmp_path, monkeypatch) -> None:
    Witness.create(tmp_path / "w", "w")
    monkeypatch.setattr(
        socket, "create_server", Mock(side_effect=socket.gaierror(-2, "Name or service not known"))
    )
    unknown = run("witness", "serve", tmp_path / "w", "--log", KEY, "--listen", "256.0.0.1:1")
    assert (unknown.exit_code, unknown.stderr.count("\n")) == (1, 1)
    assert unknown.stderr.startswith("evote: 256.0.0.1:1: ")


def test_witness_serve_on_busy_port_gives_one_line_error(tmp_path) -> None:
    Witness.create(tmp_path / "w", "w")
    with listening_socket() as other:
        address = f"127.0.0.1:{other.getsockname()[1]}"
        taken = run("witness", "serve", tmp_path / "w", "--log", KEY, "--listen", address)
    assert (taken.exit_code, taken.stderr.count("\n")) == (1, 1)


@pytest.mark.e2e
def test_witness_serve_without_uvicorn_suggests_installing_it(tmp_path) -> None:
    Witness.create(tmp_path / "w", "w")
    script = "import sys; sys.modules['uvicorn'] = None; from evote.cli import main; main()"
    command = [sys.executable, "-c", script, "witness", "serve", str(tmp_path / "w"), "--log", KEY]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert "pip install uvicorn" in done.stderr
    assert "Traceback" not in done.stderr


@pytest.mark.resilience
def test_a39_killed_witness_never_cosigns_two_histories(tmp_path) -> None:
    """Two clients push two histories of one log; the witness is killed with -9 while they do, ten times, and started again."""
    folder = tmp_path / "w"
    Witness.create(folder, "w")
    key, chance = Witness(folder).key, random.Random(5)
    cosigned: list[tuple[int, int]] = []
    wanted = [5, 5]

    def push(url: str, branch: int, stop: threading.Event) -> None:
        old = 0
        while not stop.is_set():
            size = max(wanted[branch], old)
            submission = FOREST.submission(old, size, branch)
            try:
                answer = post(url, submission.to_bytes())
            except StorageError:
                return  # killed
            if answer.status == 200:
                assert read_cosignatures(submission.note + answer.body, [key])
                cosigned.append((size, branch))
                old, wanted[branch] = size, min(size + 1, 199)
            elif answer.content_type == "text/x.tlog.size":
                old = int(answer.body)

    for _ in range(10):
        witness, stop = WitnessProcess(folder, KEY), threading.Event()
        pushing = [threading.Thread(target=push, args=(witness.url, n % 2, stop)) for n in range(4)]
        for thread in pushing:
            thread.start()
        enough = len(cosigned) + chance.randint(2, 12)
        wait_until(lambda enough=enough: len(cosigned) >= enough and max(cosigned)[0] > 5)
        witness.kill()
        stop.set()
        for thread in pushing:
            thread.join()
    last = Witness(folder).cosigned(LOG.name).checkpoint
    beyond = {branch for size, branch in cosigned if size > 5}
    assert len(beyond) == 1
    (branch,) = beyond
    assert last == FOREST.checkpoint(last.size, branch)
    assert max(size for size, _ in cosigned) <= last.size  # what was answered was durable
    assert len(cosigned) > 10


# A whole election


class Network:
    """Answers requests to witnesses in this process; where none is serving, nobody answers."""

    def __init__(self) -> None:
        self._witnesses: dict[int, Witness] = {}

    @contextmanager
    def serving(self, folder: Path, record: Path, port: int):
        self._witnesses[port] = Witness(folder, [log_key(RecordFolder(record).election())])
        yield
        del self._witnesses[port]

    def ask(self, url: str, _limit: int, _seconds: float, body: bytes) -> HttpResponse:
        if (witness := self._witnesses.get(urlsplit(url).port)) is None:
            raise StorageError("Connection refused")
        answer = witness.add_checkpoint(body)
        return HttpResponse(answer.status, answer.content_type, answer.body.encode())


@pytest.fixture(params=["in process", pytest.param("real servers", marks=pytest.mark.e2e)])
def serve(request, monkeypatch):
    """Return what runs a witness at a port. The office waits for its answers however busy the machine is."""
    ask = client.ask_witnesses
    monkeypatch.setattr(client, "ask_witnesses", lambda *given, **named: ask(*given[:-1], DEADLINE, **named))
    if request.param == "real servers":
        return serving
    network = Network()
    monkeypatch.setattr(client, "http_request", network.ask)
    return network.serving


def set_up_election(folder: Path, urls: list[str], quorum: int = 2) -> Path:
    """Make an open election that names witnesses, with its trustees' files."""
    plan = present_draft().replace(witnesses=name_witnesses(folder, urls), witness_quorum=quorum)
    election = set_up(folder / "election", plan)
    write_shares(election)
    succeed("seal", election)
    succeed("open", election)
    return election


def vote(election: Path) -> None:
    for voter, contest, choice in VOTES:
        succeed("vote", election, "--voter", voter, "--contest", contest, "--choice", choice)


def decrypt(election: Path, trustee: str):
    shares = election / "shares"
    return run(
        "tally", "decrypt", election,
        "--share", shares / f"{trustee}.share", "--code-file", shares / f"{trustee}.code",
    )  # fmt: skip


def finish(election: Path) -> str:
    succeed("tally", "start", election)
    for trustee in ("garnier", "moreau", "roux"):
        assert decrypt(election, trustee).exit_code == 0
    return succeed("tally", "finish", election)


@pytest.mark.exhaustive
def test_election_verifies_with_one_of_three_witnesses_down(serve, tmp_path) -> None:
    ports = reserved_ports(3)
    election = set_up_election(tmp_path, [f"http://127.0.0.1:{port}" for port in ports])
    record = RecordFolder(election / "record")
    manifest = record.election().manifest
    names = tuple(key.name for key in manifest.witness_keys)
    with ExitStack() as stack:
        for n in (0, 2):  # w1 stays down
            stack.enter_context(serve(tmp_path / f"w{n}", record.path, port=ports[n]))
        vote(election)
        assert "3" in succeed("publish", election, "--now")
        assert count_cosignatures(record, manifest, "checkpoint").present == (names[0], names[2])
        told = succeed("close", election)
        assert f"missing: {names[1]}" in told
        assert "evote tally start" in told
    assert count_cosignatures(record, manifest, paths.CLOSING_CHECKPOINT).complete
    assert "VERIFIED" in finish(election)  # all witnesses are down by now
    assert "VERIFIED" in succeed("verify", record.path)
    for n in (0, 2):
        last = Witness(tmp_path / f"w{n}").cosigned(manifest.origin).checkpoint
        assert last == record.closing_checkpoint(record.election())


def test_tally_is_blocked_until_witness_quorum_cosigns_closing(serve, tmp_path) -> None:
    ports = reserved_ports(2)
    election = set_up_election(tmp_path, [f"http://127.0.0.1:{port}" for port in ports] + [""])
    record = RecordFolder(election / "record")
    vote(election)
    succeed("publish", election, "--now")  # nobody answers: casting and publication go on
    told = succeed("close", election)
    assert told.startswith("Closed")
    assert "0 of 3 cosignatures" in told
    assert f"evote board cosign {election}" in told
    for refused in (
        run("tally", "start", election),
        decrypt(election, "moreau"),
        run("tally", "finish", election),
    ):
        assert refused.exit_code == 1
        assert "ACT-6" in refused.stderr
        assert refused.stderr.count("\n") == 1
    assert not (election / "inbox").exists()
    assert run("verify", record.path, "--until", "closed").exit_code == 1
    succeed("verify", record.path, "--until", "open")

    with serve(tmp_path / "w0", record.path, port=ports[0]):  # one is up again
        told = succeed("close", election)
    assert "1 of 3 cosignatures" in told
    told = succeed("status", election)
    assert "1 of 3 cosignatures" in told
    assert "close again" in told
    assert f"    evote close {election}\n" in told
    assert "tally start" not in told
    assert run("tally", "start", election).exit_code == 1

    file = tmp_path / "w2.txt"  # one comes with a file
    told = succeed("witness", "cosign", tmp_path / "w2", record.path, "--out", file)
    assert Checkpoint.from_note(
        (record.path / "checkpoint").read_bytes(), load_key(election / "private" / "log.key", NoteSigner).note_key
    ).to_text() in told  # fmt: skip
    told = succeed("board", "cosign", election, file)
    assert "evote tally start" in told
    assert "tally start" in succeed("status", election)
    told = succeed("board", "cosign", election, file)
    assert "already" in told
    assert "evote tally start" in told  # the quorum decides, not whether anything was added
    assert "VERIFIED" in finish(election)
    report = run("verify", record.path)
    assert report.exit_code == 0
    assert "2 of 3 cosignatures" in report.output
    ended = (record.path / paths.CLOSING_CHECKPOINT).read_bytes()
    late = tmp_path / "w1.txt"
    succeed("witness", "cosign", tmp_path / "w1", record.path, "--out", late)
    succeed("board", "cosign", election, late)  # to the head of the log; what is committed to stays
    assert (record.path / paths.CLOSING_CHECKPOINT).read_bytes() == ended
    assert run("verify", record.path).exit_code == 0


def test_witness_commands_report_missing_witness_or_record(tmp_path) -> None:
    for command in (("serve", tmp_path / "w", "--log", KEY), ("cosign", tmp_path / "w", tmp_path)):
        refused = run("witness", *command)
        assert (refused.exit_code, "evote witness new" in refused.stderr) == (1, True)
    assert not (tmp_path / "w").exists()
    Witness.create(tmp_path / "w", "w")
    refused = run("witness", "serve", tmp_path / "w", "--log", "nosuch")
    assert (refused.exit_code, "nosuch: there is no such record" in refused.stderr) == (1, True)


def test_importing_witness_cosignature_rejects_wrong_folder_empty_file_and_unknown_witness(
    at, tmp_path
) -> None:
    election = at("closed")
    refused = run("board", "cosign", election / "record", tmp_path / "file")
    assert (refused.exit_code, "give the folder that contains it" in refused.stderr) == (1, True)
    (tmp_path / "file").write_bytes(b"")
    refused = run("board", "cosign", election, tmp_path / "file")
    assert (refused.exit_code, "WIT-8" in refused.stderr) == (1, True)
    Witness.create(tmp_path / "w", "w")
    succeed("witness", "cosign", tmp_path / "w", election / "record", "--out", tmp_path / "out")
    assert (
        run("board", "cosign", election, tmp_path / "out").exit_code == 1
    )  # the manifest names no witnesses


def test_publish_refuses_rolled_back_log_when_witness_is_ahead(serve, tmp_path) -> None:
    (port,) = reserved_ports(1)
    election = set_up_election(tmp_path, [f"http://127.0.0.1:{port}"], quorum=1)
    with serve(tmp_path / "w0", election / "record", port=port):
        vote(election)
        backup = copy(election, tmp_path / "backup")
        succeed("publish", election, "--now")
        succeed("status", election)
        refused = run("publish", backup, "--now")
        assert (refused.exit_code, "BRD-18" in refused.stderr) == (1, True)
    succeed("status", backup)  # whom nobody can ask is not stopped


def test_log_monitor_accepts_growing_log_and_reports_shrunk_log(tmp_path) -> None:
    election = set_up_election(tmp_path, [], quorum=0)
    record, saved = election / "record", tmp_path / "saved"
    key = load_key(election / "private" / "log.key", NoteSigner).note_key.to_text()
    assert key in succeed("board", "monitor", record, "--saved", saved)
    vote(election)
    succeed("publish", election, "--now")
    assert "4 more" in succeed("board", "monitor", record, "--saved", saved, "--key", key)
    assert run("board", "monitor", record, "--saved", saved, "--key", KEY).exit_code == 2
    newest = saved.read_bytes()
    fork = copy(election, tmp_path / "fork")
    succeed("close", election)
    succeed("board", "monitor", record, "--saved", saved)
    shrunk = run("board", "monitor", fork / "record", "--saved", saved)
    assert (shrunk.exit_code, "WIT-9" in shrunk.stderr, shrunk.stderr.count("\n")) == (2, True, 1)
    assert next(tmp_path.glob("*.shorter-*")).read_bytes() == newest
    (record / "checkpoint").write_bytes(b"")
    for place in (tmp_path / "nowhere", record):
        unseen = run("board", "monitor", place, "--saved", saved)
        assert (unseen.exit_code, unseen.stderr.count("\n")) == (2, 1)


@pytest.mark.e2e
def test_log_monitor_exits_with_2_when_server_is_unreachable(tmp_path) -> None:
    record, saved = set_up_election(tmp_path, [], quorum=0) / "record", tmp_path / "saved"
    succeed("board", "monitor", record, "--saved", saved)
    unseen = run("board", "monitor", f"http://127.0.0.1:{reserved_port()}", "--saved", saved)
    assert (unseen.exit_code, unseen.stderr.count("\n")) == (2, 1)
