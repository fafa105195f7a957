# SPDX-License-Identifier: GPL-3.0-or-later
"""Verification of ballot proofs in a pool of worker processes, including worker failures."""

from __future__ import annotations

import os
import signal
import sys
from collections.abc import Iterator
from concurrent.futures import Executor, ProcessPoolExecutor, ThreadPoolExecutor
from multiprocessing import get_context
from multiprocessing.connection import wait
from pathlib import Path

import psutil
import pytest

from evote._internal import worker_process
from evote.box import BallotBox, ProofProcesses
from evote.errors import InvalidBallot, StorageError
from evote.office.box.proof_verification_pool import verify_proof
from evote.office.box.stores import throttled_problem_logging
from evote.storage.election.record_folder import RecordFolder
from support.small_election import World, encrypt
from support.waiting import DEADLINE

pytestmark = pytest.mark.on_disk


@pytest.fixture(scope="module", params=["thread", pytest.param("process", marks=pytest.mark.resilience)])
def pool(request: pytest.FixtureRequest) -> Iterator[Executor]:
    """A thread is given the same call as a process, and reads the election for itself as well."""
    with ThreadPoolExecutor(1) if request.param == "thread" else python_pool() as found:
        yield found


def test_ballot_verified_in_worker_process_is_accepted(world: World, pool: Executor) -> None:
    with BallotBox.open(world.directory, clock=world.clock, proofs=pool) as box:
        for voter in ("ada-lovelace", "bea"):
            ballot = encrypt(box, voter, "board")
            ballot.check_receipt(box.cast(voter, ballot.to_bytes()))
        assert box.turnout()["board"] == 2


def test_invalid_proof_is_rejected_with_or_without_worker_pool(world: World, pool: Executor) -> None:
    checks = []
    for proofs in (None, pool):
        with BallotBox.open(world.directory, clock=world.clock, proofs=proofs) as box:
            ballot = encrypt(box, "bea", "board").ballot
            proof = ballot.proof
            swapped = ballot.replace(proof=proof.replace(a=(proof.a[1], proof.a[0], *proof.a[2:])))
            with pytest.raises(InvalidBallot) as caught:
                box.cast("bea", swapped.to_bytes())
            checks.append(caught.value.check)
            assert box.status("bea")["board"] == "in progress"
    assert checks == ["SEL-3", "SEL-3"]


def test_cast_with_shut_down_proof_pool_raises_storage_error_and_records_nothing(world: World) -> None:
    pool = ProcessPoolExecutor(1, mp_context=get_context("spawn"))
    with BallotBox.open(world.directory, clock=world.clock, proofs=pool) as box:
        ballot = encrypt(box, "bea", "board")
        pool.shutdown()
        with pytest.raises(StorageError):
            box.cast("bea", ballot.to_bytes())
        assert box.turnout()["board"] == 0
    with BallotBox.open(world.directory, clock=world.clock) as box:
        ballot.check_receipt(box.cast("bea", ballot.to_bytes()))


def test_cast_of_non_bytes_ballot_raises_parameter_error(world: World) -> None:
    from evote.errors import ParameterError

    box = world.enter()
    with pytest.raises(ParameterError) as caught:
        box.cast("bea", encrypt(box, "bea", "board"))  # type: ignore[arg-type]
    assert caught.value.check == "BOX-6"


def python_pool() -> Executor:
    """A pool as programs have made it for the box since its first release."""
    return ProcessPoolExecutor(1, mp_context=get_context("spawn"))


def kill_processes(others: list[psutil.Process], how: signal.Signals = signal.SIGKILL) -> None:
    """Do to all processes that verify what the system does when memory is short."""
    found = [
        process
        for process in psutil.Process().children()
        if process not in others and "resource_tracker" not in "".join(process.cmdline())
    ]
    assert found
    for process in found:
        process.send_signal(how)


@pytest.mark.sample("python_pool")
@pytest.mark.resilience
@pytest.mark.parametrize("make", [python_pool, lambda: ProofProcesses(1)])
def test_cast_succeeds_when_proof_worker_is_killed(
    world: World, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch, make
) -> None:
    """Between two casts and, stopped before it, amid one."""
    monkeypatch.setattr(throttled_problem_logging, "_logged_at", {})
    others = psutil.Process().children()
    with make() as proofs, BallotBox.open(world.directory, clock=world.clock, proofs=proofs) as box:
        ballots = {voter: encrypt(box, voter, "council") for voter in ("ada-lovelace", "bea", "cyd")}
        voters = iter(ballots.items())

        def cast() -> None:
            voter, ballot = next(voters)
            ballot.check_receipt(box.cast(voter, ballot.to_bytes()))

        cast()
        kill_processes(others)
        cast()
        assert "A process that verifies ballots was killed" in caplog.text
        kill_processes(others, signal.SIGSTOP)
        with ThreadPoolExecutor(1) as thread:
            answer = thread.submit(cast)
            kill_processes(others)
            answer.result()
        assert box.turnout()["council"] == 3
        box._context.proofs.shutdown()  # the one that came in the place of Python's


@pytest.mark.resilience
def test_hung_proof_worker_is_replaced(
    caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(throttled_problem_logging, "_logged_at", {})
    monkeypatch.setattr(worker_process, "TIMEOUT", 0.01)
    with ProofProcesses(1) as proofs:
        first = proofs.submit(os.getpid).result()
        os.kill(first, signal.SIGSTOP)
        assert proofs.submit(os.getpid).result() != first
    assert "stopped answering" in caplog.text


@pytest.mark.resilience
def test_callers_pool_is_used_until_it_breaks_and_its_survivor_is_killed() -> None:
    with python_pool() as first, ProofProcesses(1, first=first) as proofs:
        survivor = proofs.submit(os.getpid).result()
        ended = first._processes[survivor].sentinel
        first._broken = "as if another worker had died while this one started"
        assert proofs.submit(os.getpid).result() != survivor
        assert wait([ended], timeout=DEADLINE)


def test_proof_is_verified_in_a_thread_where_no_python_can_be_started(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys, "executable", "/usr/bin/uwsgi")
    with (
        ProofProcesses(1) as proofs,
        BallotBox.open(world.directory, clock=world.clock, proofs=proofs) as box,
    ):
        ballot = encrypt(box, "bea", "board")
        ballot.check_receipt(box.cast("bea", ballot.to_bytes()))


@pytest.mark.resilience
def test_proof_pool_fails_task_that_kills_every_worker_and_recovers() -> None:
    with ProofProcesses(1) as proofs:
        assert proofs.submit(os._exit, 1).exception() is not None
        assert proofs.submit(len, "abc").result() == 3


def test_proof_worker_with_unreadable_record_raises_storage_error(
    world: World, pool: Executor, tmp_path: Path
) -> None:
    box = world.enter()
    ballot = encrypt(box, "bea", "board").to_bytes()
    with pytest.raises(StorageError, match="could not be verified"):
        verify_proof(RecordFolder(tmp_path), box.public, ballot, pool)


@pytest.mark.resilience
def test_killed_proof_worker_is_replaced() -> None:
    with ProofProcesses(1) as proofs:
        first = proofs.submit(os.getpid).result()
        proofs.kill(older=10 * DEADLINE)
        assert proofs.submit(os.getpid).result() == first
        proofs.kill()
        assert proofs.submit(os.getpid).result() not in (first, os.getpid())


@pytest.mark.resilience
def test_proof_worker_is_not_killed_during_startup(
    world: World, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    """No process starts within the time that it is given here for an answer."""
    monkeypatch.setattr(throttled_problem_logging, "_logged_at", {})
    monkeypatch.setattr(worker_process, "TIMEOUT", 0.01)
    with (
        ProofProcesses(1) as proofs,
        BallotBox.open(world.directory, clock=world.clock, proofs=proofs) as box,
    ):
        ballot = encrypt(box, "bea", "board")
        ballot.check_receipt(box.cast("bea", ballot.to_bytes()))
    assert "A process" not in caplog.text


@pytest.mark.smoke
def test_proof_worker_startup_timeout_is_logged_and_fails_cast(
    world: World, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(throttled_problem_logging, "_logged_at", {})
    monkeypatch.setattr(worker_process, "START_TIMEOUT", 0)
    with (
        ProofProcesses(1) as proofs,
        BallotBox.open(world.directory, clock=world.clock, proofs=proofs) as box,
    ):
        with pytest.raises(StorageError):
            box.cast("bea", encrypt(box, "bea", "board").to_bytes())
        assert box.turnout()["board"] == 0
    assert "did not start in time" in caplog.text
    assert "memory" not in caplog.text
