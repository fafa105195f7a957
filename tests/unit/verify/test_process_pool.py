# SPDX-License-Identifier: GPL-3.0-or-later
"""RCV-1: worker processes import nothing from the working directory, and their pool survives their loss."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from concurrent.futures.process import BrokenProcessPool
from pathlib import Path

import psutil
import pytest

import evote
from evote._internal import worker_process
from evote._internal.process_pool import RespawningPool
from evote.verify import local_engine
from support.received import plant_modules
from support.waiting import wait_until

POOL = "import os, sys\nfrom evote._internal.process_pool import RespawningPool\npool = RespawningPool(1)\n"


def python(*words: object, folder: Path | None = None, **environment: str) -> str:
    done = subprocess.run(
        [sys.executable, *words],
        cwd=folder,
        env=os.environ | environment,
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout


def is_gone(process: int) -> bool:
    try:
        return psutil.Process(process).status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


@pytest.mark.smoke
def test_worker_imports_nothing_from_the_working_directory(tmp_path, monkeypatch) -> None:
    ran = plant_modules(tmp_path)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "path", ["", ".", *sys.path])  # as in an interactive session
    monkeypatch.delenv("PYTHONSAFEPATH", raising=False)
    with local_engine(2) as engine:
        assert engine.executor.submit(os.getpid).result() != os.getpid()
    assert not ran.exists()
    assert "PYTHONSAFEPATH" not in os.environ


@pytest.mark.resilience
def test_worker_ignores_the_environment_if_its_parent_does(tmp_path) -> None:
    ran = plant_modules(tmp_path)
    assert (
        python("-I", "-c", f"{POOL}print(pool.submit(abs, -2).result())", folder=tmp_path, PYTHONPATH=".")
        == "2\n"
    )
    assert not ran.exists()


def test_library_starts_no_pool_of_multiprocessing() -> None:
    """The import rules do not see that `concurrent.futures` leads there."""
    sources = Path(evote.__file__).parent.rglob("*.py")
    assert [file for file in sources if "ProcessPoolExecutor(" in file.read_text(encoding="utf-8")] == []


@pytest.mark.smoke
def test_worker_does_not_run_an_unguarded_program_again(tmp_path) -> None:
    program = tmp_path / "scheduler.py"
    program.write_text(f"{POOL}print('started', flush=True)\nprint(pool.submit(abs, -2).result())")
    assert python("-W", "error", program) == "started\n2\n"


@pytest.mark.resilience
def test_what_a_worker_prints_is_not_taken_for_an_answer(tmp_path, monkeypatch, capfd) -> None:
    (tmp_path / "sitecustomize.py").write_text("print('a banner', end='', flush=True)")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path))
    with RespawningPool(1) as pool:
        assert pool.submit(os.write, 1, b"noise").result() == 5
    assert capfd.readouterr() == ("", "noise")


@pytest.mark.resilience
def test_failed_calls_raise_in_the_parent_and_leave_the_worker_alive() -> None:
    with RespawningPool(1) as pool:
        worker = pool.submit(os.getpid).result()
        assert isinstance(pool.submit(int, "x").exception(), ValueError)
        assert isinstance(pool.submit(sys.exit).exception(), SystemExit)
        assert pool.submit(lambda: "cannot be pickled").exception() is not None
        assert pool.submit(os.getpid).result() == worker
        assert isinstance(pool.submit(os._exit, 1).exception(), BrokenProcessPool)
    assert is_gone(worker)


@pytest.mark.resilience
def test_call_succeeds_after_more_workers_were_killed_than_it_has_attempts(tmp_path) -> None:
    with RespawningPool(4) as pool:
        os.mkfifo(gate := tmp_path / "gate")
        calls = [pool.submit(os.open, gate, os.O_RDONLY) for _ in range(4)]
        wait_until(lambda: len(pool._workers) == 4)
        with gate.open("r+b", buffering=0):
            assert all(call.result() for call in calls)
        pool.kill()
        assert pool.submit(abs, -1).result() == 1


@pytest.mark.resilience
def test_frozen_worker_is_replaced(monkeypatch) -> None:
    with RespawningPool(1) as pool:
        frozen = pool.submit(os.getpid).result()
        os.kill(frozen, signal.SIGSTOP)
        monkeypatch.setattr(worker_process, "TIMEOUT", 0.01)
        assert pool.submit(os.getpid).result() != frozen
    assert is_gone(frozen)


@pytest.mark.resilience
@pytest.mark.parametrize("may_take_long", [True, False])
def test_heartbeat_gives_more_time_only_to_a_call_that_may_take_long(may_take_long, monkeypatch) -> None:
    restarts = []
    monkeypatch.setattr(worker_process._Watchdog, "restart", lambda _, seconds: restarts.append(seconds))
    with RespawningPool(1, may_take_long=may_take_long) as pool:
        pool.submit(exec, "import threading; threading.Event().wait(2.5)").result()
    assert bool(restarts) == may_take_long


@pytest.mark.resilience
def test_leaving_the_engine_ends_a_running_call() -> None:
    with local_engine(2) as engine:
        worker = engine.executor.submit(os.getpid).result()
        call = engine.executor.submit(signal.pause)
        wait_until(call.running)
    assert isinstance(call.exception(), BrokenProcessPool)
    assert is_gone(worker)


@pytest.mark.resilience
def test_shutdown_without_waiting_finishes_the_calls_and_then_ends_the_workers() -> None:
    pool = RespawningPool(1)
    calls = [pool.submit(os.getpid) for _ in range(2)]
    pool.shutdown(wait=False)
    (worker,) = {call.result() for call in calls}
    wait_until(lambda: is_gone(worker))
    with pytest.raises(RuntimeError):
        pool.submit(os.getpid)


@pytest.mark.resilience
def test_busy_worker_ends_with_its_killed_parent() -> None:
    call = "import os, signal; print(os.getpid(), flush=True); os.kill(os.getppid(), 9); signal.pause()"
    done = subprocess.run(
        [sys.executable, "-c", f"{POOL}pool.submit(exec, {call!r}).result()"],
        capture_output=True,
        check=False,
    )
    wait_until(lambda: is_gone(int(done.stderr)))


@pytest.mark.resilience
def test_forked_child_gets_its_own_worker_and_leaves_the_parents_alive() -> None:
    program = f"""{POOL}worker = pool.submit(os.getpid).result()
if os.fork() == 0:
    print(pool.submit(os.getppid).result() == os.getpid())
    sys.exit()
os.wait()
print(pool.submit(os.getpid).result() == worker)"""
    assert python("-W", "ignore", "-c", program).split() == ["True", "True"]


@pytest.mark.resilience
@pytest.mark.skipif(sys.platform != "linux", reason="gevent is locked for Linux only")
def test_pool_works_under_gevent() -> None:
    program = f"""from gevent import monkey; monkey.patch_all()
{POOL}worker = pool.submit(os.getpid).result()
os.kill(worker, 9)
print(pool.submit(os.getpid).result() != worker, pool.submit(len, bytes(1 << 20)).result())"""
    assert python("-c", program) == "True 1048576\n"
