# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying a large record uses constant memory, resumes after a kill and reuses cached results."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from benchmarks.synthetic import make_record

from evote.verify import VerificationCache, VerifyOptions, verify_closing
from support.waiting import DEADLINE, wait_until

MOST_MEGABYTES = 400
MEASURED = """
import re, resource, sys
from pathlib import Path
from evote.cli import main
try:
    main()
finally:
    status = Path("/proc/self/status")  # rusage would count the memory of who started this program, too
    most = int(re.search(r"VmHWM:\\s+([0-9]+) kB", status.read_text())[1]) if status.exists() else 0
    own = most or resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    for kilobytes in (own, resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss):
        print("megabytes", kilobytes // 1024, file=sys.stderr)
"""


def command(record: Path) -> list[str]:
    return [
        sys.executable, "-c", MEASURED, "verify", str(record), "--until", "closed", "--workers", "2", "--json",
    ]  # fmt: skip


def verify(record: Path) -> tuple[dict, list[int]]:
    """Run the command; return its report, and the most memory of it and of any of its workers."""
    done = subprocess.run(command(record), capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    words = [line.split() for line in done.stderr.splitlines() if line.startswith("megabytes")]
    return json.loads(done.stdout), [int(number) for _, number in words]


def wait_for_parts(running: subprocess.Popen, state: Path) -> list[Path]:
    """Wait until a run has kept some of its work, and return the parts."""

    def kept() -> list[Path]:
        assert running.poll() is None, "it ended before it could be interrupted"
        return list(state.glob("verified/*/running/[0-9]*-*"))

    return wait_until(kept)


def kill_midway(record: Path, state: Path) -> int:
    """Kill a run once it has kept a part; return how many parts are kept."""
    running = subprocess.Popen(command(record), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    kept = wait_for_parts(running, state)
    running.send_signal(signal.SIGKILL)
    running.wait()
    return len(kept)


def check(record: Path, ballots: int) -> list[int]:
    """Kill a run, let another one finish, and return the memory it took."""
    state = Path(os.environ["EVOTE_STATE_HOME"])
    kept = kill_midway(record, state)
    report, megabytes = verify(record)
    assert report["verified"]
    (note,) = [note for note in report["notes"] if "interrupted" in note]
    assert int(note.split()[0]) >= kept
    assert next(step["count"] for step in report["steps"] if step["checks"] == ["BAL", "SEL"]) == ballots
    assert max(megabytes) < MOST_MEGABYTES
    return megabytes


@pytest.fixture
def own() -> VerificationCache:
    return VerificationCache.of_user()


@pytest.mark.exhaustive
def test_large_record_verification_uses_flat_memory_and_resumes_after_kill(tmp_path, own) -> None:
    small = make_record(tmp_path / "small", 9_000, 5, "toy-512", workers=1)
    large = make_record(tmp_path / "large", 27_000, 5, "toy-512", workers=1)
    _, before = verify(small.record.path)
    after = check(large.record.path, 27_000)
    assert all(much < little + 25 for little, much in zip(before, after, strict=True))
    for path in (large.record.path / "ballots").iterdir():  # the certificate counts: no ballot is read again
        path.write_bytes(b"") if path.is_file() else None
    sums = verify_closing(large.record.path, means=VerifyOptions(certificates=own, trusting=True)).sums
    assert sums["one-all"].ballots == 27_000


@pytest.mark.exhaustive
def test_verifying_100000_ballots_resumes_and_stays_within_memory_limit(tmp_path) -> None:
    world = make_record(tmp_path / "w", 100_000, 5, "evote-3072")
    check(world.record.path, 100_000)


@pytest.mark.exhaustive  # always: the interrupts of tests/fault_injection/test_sweep.py
def test_interrupted_verify_exits_with_3_and_one_line_message(tmp_path) -> None:
    """As Ctrl-C does it: the command and its workers all get the signal."""
    record = make_record(tmp_path / "w", 20_000, 5, "toy-512", workers=1).record.path
    running = subprocess.Popen(
        [sys.executable, "-m", "evote", *command(record)[3:]],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )
    wait_for_parts(running, Path(os.environ["EVOTE_STATE_HOME"]))
    os.killpg(running.pid, signal.SIGINT)
    output, errors = running.communicate(timeout=DEADLINE)
    assert (running.returncode, json.loads(output)["verified"]) == (3, None)
    assert (
        errors == "evote: Could not be checked or finished: Interrupted; run the command again to resume.\n"
    )
