# SPDX-License-Identifier: GPL-3.0-or-later
"""A dask.distributed cluster of real processes gives the same verdict and failures as one process."""

from __future__ import annotations

import json
import random
import re
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import canonical_json
from evote.encoding import decode_base64url
from evote.verify import Engine, VerifyOptions, audit_record
from support.simulator import World, contest, draft, sealed_manifest
from support.waiting import DEADLINE, wait_until

pytestmark = pytest.mark.e2e
BALLOTS = 2000
WITH_TIMEOUT = (
    "from evote.cli.verify import command; command._SECONDS = {}; from evote.__main__ import main; main()"
)


class Cluster:
    """A scheduler and two workers, each a process of its own."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self.scheduler = self._start(
            "dask_scheduler", "--host", "127.0.0.1", "--port", "0", "--no-dashboard", "--no-show"
        )
        self.address = self._wait_for(self.scheduler, r"(tcp://127\.0\.0\.1:\d+)")
        self.workers = [self._worker(name) for name in ("one", "two")]
        for worker in self.workers:
            self._wait_for(worker, "Starting established connection")

    def _worker(self, name: str) -> subprocess.Popen[str]:
        return self._start(
            "dask_worker", self.address, "--name", name, "--nthreads", "1", "--no-nanny", "--no-dashboard",
            "--host", "127.0.0.1", "--local-directory", str(self._folder),
        )  # fmt: skip

    @staticmethod
    def _start(module: str, *arguments: str) -> subprocess.Popen[str]:
        command = [sys.executable, "-m", f"distributed.cli.{module}", *arguments]
        return subprocess.Popen(command, stderr=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True)

    @staticmethod
    def _wait_for(process: subprocess.Popen[str], pattern: str) -> str:
        for line in process.stderr:
            if found := re.search(pattern, line):
                threading.Thread(target=process.stderr.read, daemon=True).start()  # keep the pipe empty
                return found.group()
        raise AssertionError(f"{process.args} ended with {process.wait()}")

    def stop(self) -> None:
        for process in (*self.workers, self.scheduler):
            process.kill()
            process.wait()
            process.stderr.close()


@pytest.fixture
def cluster(tmp_path) -> Iterator[Cluster]:
    made = Cluster(tmp_path)
    yield made
    made.stop()


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    """2,000 ballots, two of them altered where only the proof tells."""
    plan = draft((contest("one", 3, sections=("x", "y")),))
    made = World(
        tmp_path_factory.mktemp("d") / "w",
        sealed_manifest(plan, {"one-x": (BALLOTS, BALLOTS), "one-y": (BALLOTS, BALLOTS)}),
    )
    made.open()
    ballots = [made.encrypt("one-x", "a") for _ in range(BALLOTS)]
    for place in (3, 1500):
        ballots[place] = ballots[place].replace(b'"unit":"one-x"', b'"unit":"one-y"')
    made.publish(ballots)
    return made


@pytest.fixture(scope="module")
def expected(world) -> list[tuple[str, str, str]]:
    report = audit_record(world.record.path, until="open", means=VerifyOptions(Engine()))
    found = [(one.check, one.subject, one.detail) for one in report.failures]
    assert [check for check, _, _ in found] == ["SEL-3", "SEL-3"]
    return found


def verify(
    world: World, address: str, *options: str, seconds: float | None = DEADLINE
) -> subprocess.Popen[str]:
    """Start a verification that waits so long for an answer of the cluster; with None, as long as usual."""
    program = ["-m", "evote"] if seconds is None else ["-c", WITH_TIMEOUT.format(seconds)]
    command = [
        sys.executable,
        *program,
        "verify",
        str(world.record.path),
        "--until",
        "open",
        "--dask",
        address,
        "--json",
    ]
    return subprocess.Popen([*command, *options], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def client_of(address: str):
    from distributed import Client  # every run collects this module, and the import takes a second

    return Client(address, set_as_default=False, timeout=DEADLINE)


def verdict(process: subprocess.Popen[str]) -> tuple[list[tuple[str, str, str]], list[str]]:
    output, errors = process.communicate(timeout=DEADLINE)
    assert process.returncode == 1, errors
    assert "Traceback" not in errors
    report = json.loads(output)
    return [(one["check"], one["subject"], one["detail"]) for one in report["failures"]], report["notes"]


@pytest.mark.exhaustive
def test_dask_cluster_reports_same_invalid_ballots_as_local_verification(world, expected, cluster) -> None:
    found, notes = verdict(verify(world, cluster.address))
    assert found == expected
    assert not any("lost" in note for note in notes)


def wait_until_busy(address: str) -> None:
    """Wait until every worker is at work on a part."""
    with client_of(address) as client:
        wait_until(lambda: all(client.processing().values()), "parts to be handed out")


@pytest.mark.parametrize(("victims", "scheduler"), [(1, False), (2, False), (2, True)])
@pytest.mark.timing
def test_killing_dask_workers_does_not_change_verdict(
    world, expected, cluster, victims: int, scheduler: bool
) -> None:
    running = verify(world, cluster.address, seconds=None)
    wait_until_busy(cluster.address)
    for worker in cluster.workers[:victims]:
        worker.send_signal(signal.SIGKILL)
    if scheduler:
        cluster.scheduler.kill()
    found, notes = verdict(running)
    assert found == expected
    assert any("workers were lost" in note for note in notes) == (victims == len(cluster.workers))


@pytest.mark.exhaustive
def test_dask_workers_reading_bundles_from_another_path_give_same_verdict(
    world, expected, cluster, tmp_path
) -> None:
    other = world.copy(tmp_path / "elsewhere")
    assert verdict(verify(world, cluster.address, "--bundles-from", str(other.record.path)))[0] == expected


@pytest.mark.exhaustive
def test_unreachable_dask_cluster_exits_3_with_one_line_error(world) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:  # it accepts, and never answers
        addresses = (
            f"tcp://127.0.0.1:{silent.getsockname()[1]}",
            "tpc://127.0.0.1:9",
            "tcp://127.0.0.1:port",
        )
        for address, process in [(one, verify(world, one, seconds=0.5)) for one in addresses]:
            output, errors = process.communicate(timeout=DEADLINE)
            assert (process.returncode, errors.count("\n")) == (3, 1), errors
            assert json.loads(output)["unchecked"].startswith(f"There is no cluster at {address}")


@pytest.mark.parametrize("who", ["worker", "scheduler"])
@pytest.mark.timing
def test_frozen_dask_scheduler_or_worker_does_not_change_verdict(world, expected, cluster, who) -> None:
    running = verify(world, cluster.address, seconds=None)
    wait_until_busy(cluster.address)
    (cluster.scheduler if who == "scheduler" else cluster.workers[0]).send_signal(signal.SIGSTOP)
    found, notes = verdict(running)
    assert found == expected
    assert any("verified here" in note for note in notes)


LENIENT = "from evote._core.protocol import ballot_verification; from evote.verify.parallel import engine; ballot_verification.find_invalid_selections = lambda _: {}; "
PAUSED = """import distributed
for one in distributed.Worker._instances:
    one.memory_manager.memory_pause_fraction = False
    one.status = distributed.Status.paused"""


@pytest.mark.exhaustive
def test_mismatched_or_paused_dask_workers_do_not_change_verdict(world, expected, cluster) -> None:
    with client_of(cluster.address) as client:
        newer, older = client.nthreads()
        client.run(exec, LENIENT + "engine.first_software_digest = bytes", {}, workers=[newer])
        client.run(exec, LENIENT + "del engine.verify_part_in_worker", {}, workers=[older])
        found, notes = verdict(verify(world, cluster.address))
        assert found == expected
        assert any("other software" in note for note in notes)
        client.run(exec, PAUSED, {})
    assert verdict(verify(world, cluster.address))[0] == expected


@pytest.mark.exhaustive
def test_dask_and_local_verification_agree_on_mutated_ballots(cluster, tmp_path) -> None:
    """Each altered in one bit of a number of its proof, among as many that are right."""
    source = random.Random(2024)
    plan = draft((contest("one", 3),))
    mutated = World(tmp_path / "m", sealed_manifest(plan, {"one-all": (BALLOTS, BALLOTS)}))
    mutated.open()
    ballots = [mutated.encrypt("one-all", source.choice("abc")) for _ in range(BALLOTS)]
    for place in range(0, BALLOTS, 2):
        value = json.loads(ballots[place])
        numbers = value["proof"][source.choice("aez")]
        data = bytearray(decode_base64url(numbers[0]))
        data[-1] ^= 1 << source.randrange(8)
        numbers[0] = encode_base64url(bytes(data))
        ballots[place] = canonical_json(value)
    mutated.publish(ballots)
    report = audit_record(mutated.record.path, until="open", means=VerifyOptions(Engine()))
    here = [(one.check, one.subject, one.detail) for one in report.failures]
    assert len(here) == BALLOTS // 2
    found, notes = verdict(verify(mutated, cluster.address))
    assert found == here
    assert not any("lost" in note for note in notes)
