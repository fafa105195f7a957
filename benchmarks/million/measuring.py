# SPDX-License-Identifier: GPL-3.0-or-later
"""Running a step in its own process, and measuring it with all its descendants."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path
from tempfile import TemporaryFile

from benchmarks.million.run import Measurement

_ROOT = Path(__file__).resolve().parents[2]
_RSS_UNIT = 1 if sys.platform == "darwin" else 1024


def _size(folder: Path) -> int:
    return sum(path.stat().st_blocks * 512 for path in folder.rglob("*"))


def measure(folder: Path, step: str, *, resumed: bool) -> Measurement:
    """Run a step in a run's folder, given as an absolute path; exit if it fails."""
    (temporary := folder / "tmp").mkdir(exist_ok=True)
    environment = os.environ | {
        "PYTHONPATH": os.pathsep.join(map(str, (_ROOT / "src", _ROOT / "tests", _ROOT))),
        "EVOTE_STATE_HOME": str(folder / "state"),
        "SQLITE_TMPDIR": str(temporary),
        "DASK_TEMPORARY_DIRECTORY": str(temporary),
    }
    command = [sys.executable, "-m", "benchmarks.million.steps", step]
    before, used, growth = _size(folder), shutil.disk_usage(folder).used, 0
    began = time.perf_counter()
    with (
        TemporaryFile("w+") as output,
        subprocess.Popen(
            command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=output
        ) as child,
        ThreadPoolExecutor(1) as thread,
    ):
        ended = thread.submit(os.wait4, child.pid, 0)
        while not wait([ended], timeout=0.2).done:
            growth = max(growth, shutil.disk_usage(folder).used - used)
        wall = time.perf_counter() - began
        output.seek(0)
        note = output.read().strip()
    _, status, usage = ended.result()
    if code := os.waitstatus_to_exitcode(status):
        raise SystemExit(f"The step '{step}' ended with status {code}. The same command resumes there.")
    processor, memory, after = usage.ru_utime + usage.ru_stime, usage.ru_maxrss * _RSS_UNIT, _size(folder)
    return Measurement(wall, processor, memory, after, max(after, before + growth), resumed, note)
