# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import os
import signal
import subprocess
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from types import SimpleNamespace

import pytest

from evote.office.box import locks
from evote.storage.files import hold_lock, lock_file
from support.waiting import DEADLINE


def test_shared_lock_admits_concurrent_casts(tmp_path: Path) -> None:
    inside = threading.Barrier(4, timeout=DEADLINE)

    def cast() -> None:
        with locks.shared_lock(tmp_path):
            inside.wait()  # passes only if all four are inside at once

    threads = [threading.Thread(target=cast) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(DEADLINE)
    assert not inside.broken
    assert not any(thread.is_alive() for thread in threads)


def is_free(path: Path, *, shared: bool = False) -> bool:
    with lock_file(path) as take:
        return take(shared=shared, wait=False)


@pytest.fixture
def at_gate(monkeypatch: pytest.MonkeyPatch) -> threading.Semaphore:
    """Released whenever a thread other than the test's holds the gate, and so asks for the box next."""
    passed = threading.Semaphore(0)

    @contextmanager
    def holding(path: Path) -> Iterator[None]:
        with hold_lock(path):
            if threading.current_thread() is not threading.main_thread():
                passed.release()
            yield

    monkeypatch.setattr(locks, "hold_lock", holding)
    return passed


def note_inside(lock: AbstractContextManager[None], events: list[str], event: str) -> None:
    with lock:
        events.append(event)


def test_exclusive_lock_blocks_casts_until_released(tmp_path: Path, at_gate: threading.Semaphore) -> None:
    events: list[str] = []
    with ThreadPoolExecutor(1) as threads, locks.exclusive_lock(tmp_path):
        threads.submit(note_inside, locks.shared_lock(tmp_path), events, "cast")
        assert at_gate.acquire(timeout=DEADLINE)
        assert not is_free(tmp_path / "box.lock", shared=True)
        events.append("alone")
    assert events == ["alone", "cast"]


def test_waiting_exclusive_lock_is_not_starved_by_later_casts(
    tmp_path: Path, at_gate: threading.Semaphore
) -> None:
    """A cast that comes while the publication waits does not join those that are inside."""
    events: list[str] = []
    with ThreadPoolExecutor(2) as threads, locks.shared_lock(tmp_path):
        threads.submit(note_inside, locks.exclusive_lock(tmp_path), events, "publication")
        assert at_gate.acquire(timeout=DEADLINE)
        threads.submit(note_inside, locks.shared_lock(tmp_path), events, "later cast")
        assert not is_free(tmp_path / "gate.lock", shared=True)
        events.append("earlier cast")
    assert events == ["earlier cast", "publication", "later cast"]


def test_ballot_publication_pauses_for_running_casts_only_for_bounded_time(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    pauses: list[float] = []
    monkeypatch.setattr(locks, "time", SimpleNamespace(sleep=pauses.append, monotonic=lambda: sum(pauses)))
    locks.yield_to_casts(tmp_path, 0.1)
    assert pauses == [0.1]
    pauses.clear()
    with locks.cast_in_progress(tmp_path):
        locks.yield_to_casts(tmp_path, 0.1)
    assert sum(pauses) == pytest.approx(0.5, abs=0.005)


_HOLDER = """
import sys
from pathlib import Path
from evote.office.box import locks
with locks.exclusive_lock(Path(sys.argv[1])):
    print("alone", flush=True)
    sys.stdin.readline()
"""


_FORKER = """
import os, signal, sys
from pathlib import Path
from evote.office.box import locks
private = Path(sys.argv[1])
for lock in (locks.sequencer_lock, locks.exclusive_lock, locks.shared_lock):
    with lock(private):
        child = os.fork()
        if child == 0:
            signal.alarm(600)  # if the test fails to kill it
            signal.pause()
        print(child, flush=True)
print("given back", flush=True)
sys.stdin.readline()
"""


@pytest.mark.resilience
def test_forked_child_does_not_keep_parent_lock(tmp_path: Path) -> None:
    command = [sys.executable, "-c", _FORKER, str(tmp_path)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as forker:
        assert forker.stdout
        children = [int(forker.stdout.readline()) for _ in range(3)]
        assert forker.stdout.readline() == "given back\n"
        free = [is_free(tmp_path / f"{name}.lock") for name in ("sequencer", "gate", "box")]
        alive = [child for child in children if Path(f"/proc/{child}").exists()]
        for child in children:
            os.kill(child, signal.SIGKILL)
        forker.kill()
    assert all(free)
    assert alive == children or not Path("/proc").exists()


@pytest.mark.resilience
def test_lock_is_released_when_owning_process_is_killed(tmp_path: Path) -> None:
    command = [sys.executable, "-c", _HOLDER, str(tmp_path)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holder:
        assert holder.stdout
        assert holder.stdout.readline() == "alone\n"
        holder.kill()
    with locks.exclusive_lock(tmp_path):
        pass
