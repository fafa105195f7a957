# SPDX-License-Identifier: GPL-3.0-or-later
"""Parallel verification gives the same findings with any workers, even failing ones (A30)."""

from __future__ import annotations

import json
import os
import random
import signal
from collections.abc import Iterator
from concurrent.futures import Executor, Future, ProcessPoolExecutor, ThreadPoolExecutor
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from multiprocessing import get_context
from pathlib import Path
from threading import Thread
from typing import ClassVar
from unittest.mock import patch

import pytest

from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.proofs.ballot_validity import verify_selection
from evote._core.record.ballot import Ballot
from evote._core.record.log_entry import Kind
from evote.encoding import decode_base64url
from evote.errors import InvalidProof
from evote.verify import Engine, VerifyOptions, audit_record
from evote.verify.parallel.engine import BundlePart, LogPart, PartQueue, read_election, verify_part
from support.ports import reserved_port
from support.simulator import World, contest, draft, sealed_manifest

BALLOTS = 1000


def altered(ballot: bytes, source: random.Random) -> bytes:
    """Return a ballot with one bit of one number of its proof changed, still canonical."""
    value = json.loads(ballot)
    where = source.choice("aez")
    numbers = value["proof"][where]
    place = source.randrange(len(numbers))
    data = bytearray(decode_base64url(numbers[place]))
    data[-1 - source.randrange(16)] ^= 1 << source.randrange(8)
    numbers[place] = encode_base64url(bytes(data))
    return canonical_json(value)


def world_of(folder: Path, ballots: int, every: int) -> World:
    """Return a log that is right, with so many ballots, every n-th of them altered."""
    plan = draft((contest("one", sections=("x", "y")),))
    rolls = {"one-x": (ballots, ballots), "one-y": (ballots, ballots)}
    world = World(folder, sealed_manifest(plan, rolls))
    world.open()
    source = random.Random(2024)
    honest = [world.encrypt(source.choice(("one-x", "one-y")), source.choice("abc")) for _ in range(ballots)]
    world.publish([altered(ballot, source) if i % every == 0 else ballot for i, ballot in enumerate(honest)])
    return world


@pytest.fixture(scope="module")
def mutated(tmp_path_factory) -> World:
    """1,000 ballots, every third one altered."""
    return world_of(tmp_path_factory.mktemp("e") / "w", BALLOTS, 3)


def culprits_of(world: World) -> list[tuple[str, str]]:
    """What the reference says: every proof alone, by its own equations."""
    found = []
    for item in world.reader().items():
        if item.entry.kind != Kind.BALLOT:
            continue
        try:
            verify_selection(*world.election.selection_item(Ballot.from_bytes(item.ballot)))
        except InvalidProof as error:
            found.append((error.check, f"ballot {item.index}"))
    return found


@pytest.fixture(scope="module")
def culprits(mutated) -> list[tuple[str, str]]:
    found = culprits_of(mutated)
    assert len(found) == -(-BALLOTS // 3)
    return found


@pytest.fixture(scope="module")
def few(tmp_path_factory) -> World:
    """300 ballots in two bundles, four of them altered."""
    return world_of(tmp_path_factory.mktemp("f") / "w", 300, 90)


@pytest.fixture(scope="module")
def named(few) -> list[tuple[str, str]]:
    """What one process says of them."""
    found, _ = verdict(few, Engine())
    assert len(found) == 4
    return found


@pytest.fixture(scope="module")
def short(tmp_path_factory) -> World:
    """Eight ballots, two of them altered."""
    return world_of(tmp_path_factory.mktemp("s") / "w", 8, 4)


def verdict(world: World, engine: Engine) -> tuple[list[tuple[str, str]], list[str]]:
    report = audit_record(world.record.path, until="open", means=VerifyOptions(engine))
    return [(one.check, one.subject) for one in report.failures], report.notes


@pytest.fixture(scope="module")
def pool():
    with ProcessPoolExecutor(2, mp_context=get_context("spawn")) as executor:
        yield executor


@pytest.fixture(params=["threads", pytest.param("processes", marks=pytest.mark.resilience)])
def workers(request) -> Iterator[Executor]:
    with ThreadPoolExecutor(1) as thread:
        yield thread if request.param == "threads" else request.getfixturevalue("pool")


def test_single_process_audit_names_invalid_ballots_in_short_log(tmp_path) -> None:
    world = world_of(tmp_path / "w", 60, 3)
    culprits = culprits_of(world)
    assert len(culprits) == 20
    assert verdict(world, Engine())[0] == culprits


@pytest.mark.e2e
def test_worker_audit_over_http_matches_single_process_audit(few, named, local_web) -> None:
    """They read the bundles from a web server, and none of their parts is verified again."""
    with ThreadPoolExecutor(1) as thread:
        found, notes = verdict(few, Engine(thread, 2, local_web.serve_folder(few.record.path)))
    assert found == named
    assert not any("lost" in note for note in notes)


@pytest.mark.resilience
def test_single_process_audit_reports_exactly_the_corrupted_ballots(mutated, culprits) -> None:
    assert verdict(mutated, Engine())[0] == culprits


@pytest.mark.resilience
def test_multiprocess_audit_matches_reference_findings(mutated, culprits, pool) -> None:
    found, notes = verdict(mutated, Engine(pool, 2))
    assert found == culprits
    assert not any("lost" in note for note in notes)


@pytest.mark.resilience
def test_audit_workers_fetch_ballot_bundles_over_http(mutated, culprits, pool) -> None:
    folder = str(mutated.record.path)

    class Quiet(SimpleHTTPRequestHandler):
        asked: ClassVar[list[str]] = []

        def __init__(self, *args, **kwargs) -> None:
            super().__init__(*args, directory=folder, **kwargs)

        def log_message(self, *args) -> None:
            self.asked.append(self.path)

    with ThreadingHTTPServer(("127.0.0.1", 0), Quiet) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        address = f"http://127.0.0.1:{server.server_port}"
        assert verdict(mutated, Engine(pool, 2, address))[0] == culprits
        server.shutdown()
    assert sum(path.startswith("/ballots/") for path in Quiet.asked) == 4


@pytest.mark.parametrize("place", ["http://127.0.0.1:{port}", "{folder}/nowhere"])
@pytest.mark.usefixtures("local_web")
def test_audit_findings_are_unchanged_when_workers_cannot_read_record(
    few, named, workers, tmp_path, place
) -> None:
    assert verdict(few, Engine(workers, 2, place.format(port=reserved_port(), folder=tmp_path)))[0] == named


def test_audit_findings_are_unchanged_when_workers_read_other_election(few, named, workers, tmp_path) -> None:
    other = World(tmp_path / "other", few.election.manifest)
    assert verdict(few, Engine(workers, 2, str(other.record.path)))[0] == named


@pytest.mark.resilience
def test_audit_findings_are_unchanged_when_worker_is_killed(few, named) -> None:
    with ProcessPoolExecutor(2, mp_context=get_context("spawn")) as executor:
        victim = executor.submit(os.getpid).result()
        os.kill(victim, signal.SIGKILL)
        found, notes = verdict(few, Engine(executor, 2))
        for worker in executor._processes.values():  # one that started as the pool broke would never exit
            worker.kill()
    assert found == named
    assert any("workers were lost" in note for note in notes)


def test_missing_ballot_bundle_is_reported_with_or_without_workers(few, workers, tmp_path) -> None:
    world = few.copy(tmp_path / "w")
    (world.record.path / "ballots" / "000").unlink()
    for engine in (Engine(), Engine(workers, 2)):
        found, _ = verdict(world, engine)
        assert ("BRD-12", "ballots/000") in found


@pytest.mark.parametrize("failure", [SystemExit(0), KeyboardInterrupt(), MemoryError(), ValueError()])
def test_audit_completes_when_worker_raises(short, failure) -> None:
    class Failing(Executor):
        def submit(self, fn, /, *args, **kwargs) -> Future:
            future = Future()
            future.set_exception(failure)
            return future

    found, notes = verdict(short, Engine(Failing(), 2))
    assert found == culprits_of(short) != []
    assert any("workers were lost" in note for note in notes)


def test_audit_completes_when_executor_rejects_tasks(short) -> None:
    class Gone(Executor):
        def submit(self, fn, /, *args, **kwargs) -> Future:
            raise Exception("closed")  # noqa: TRY002 - as some executors do

    found, notes = verdict(short, Engine(Gone(), 2))
    assert found == culprits_of(short) != []
    assert any("workers were lost" in note for note in notes)


def test_audit_ignores_malformed_worker_result(short) -> None:
    class Lying(Executor):
        def submit(self, fn, /, *args, **kwargs) -> Future:
            future = Future()
            future.set_result("verified")
            return future

    assert verdict(short, Engine(Lying(), 2))[0] == culprits_of(short) != []


def test_audit_takes_no_verdict_from_a_worker_with_other_software(short) -> None:
    """REC-9. That software accepts every proof."""

    class OtherSoftware(Executor):
        def submit(self, fn, /, *args, **kwargs) -> Future:
            future = Future()
            with (
                patch("evote.verify.parallel.engine.first_software_digest", return_value=bytes(32)),
                patch("evote._core.protocol.ballot_verification.find_invalid_selections", return_value={}),
            ):
                future.set_result(fn(*args, **kwargs))
            return future

    found, notes = verdict(short, Engine(OtherSoftware(), 2))
    assert found == culprits_of(short) != []
    assert any("other software" in note for note in notes)


class Counting(Executor):
    """Runs nothing before it is asked for the result, and counts what waits."""

    def __init__(self) -> None:
        self.waiting = self.most = 0

    def submit(self, fn, /, *args, **kwargs) -> Future:
        self.waiting += 1
        self.most = max(self.most, self.waiting)
        outer = self

        class Late(Future):
            def exception(self, timeout=None):
                return None

            def result(self, timeout=None):
                outer.waiting -= 1
                return fn(*args, **kwargs)

        return Late()


def test_audit_queue_limits_pending_ballot_batches_and_keeps_order(few, named) -> None:
    executor = Counting()
    queue, parts = PartQueue(Engine(executor, 1)), []
    bundles = list(few.reader().bundles())
    for bundle in bundles * 2:
        digests = tuple(entry.ballot_digest for entry in bundle.entries)
        part = LogPart(
            str(few.record.path),
            few.election.id,
            (BundlePart(bundle.number, bundle.width, bundle.first, digests),),
        )
        parts += queue.submit(part, bundle.root)
    parts += queue.drain()
    assert executor.most == 3
    assert [part.first for part, _, _ in parts] == [bundle.first for bundle in bundles] * 2
    assert sum(len(result.findings) for _, _, result in parts) == 2 * len(named)


def test_auditing_ballot_batch_of_other_election_returns_error_without_findings(few) -> None:
    part = LogPart(str(few.record.path), b"x" * 32, (BundlePart(0, 256, 0, (b"",) * 256),))
    result = verify_part(part)
    assert result.error[:2] == ("ACT-1", "seal.json")
    assert (result.findings, dict(result.tallies), result.squares) == ((), {}, b"")


def test_audit_worker_caches_loaded_election(few) -> None:
    place = str(few.record.path)
    assert read_election(place, few.election.id) is read_election(place, few.election.id)


@pytest.mark.parametrize(
    ("workers", "entries", "expected"),
    [(1, 3, 256), (1, 10**6, 4096), (2, 1002, 512), (2, 2000, 1024), (2, 10**6, 4096)],
)
def test_audit_batch_size_is_whole_ballot_bundles_and_depends_on_worker_count(
    workers: int, entries: int, expected: int
) -> None:
    assert Engine(workers=workers).part_entries(entries) == expected


def test_short_log_is_audited_without_workers() -> None:
    engine = Engine(Counting(), 2, least=2000)
    assert engine.for_entries(1999).executor is None
    assert engine.for_entries(2000) is engine
