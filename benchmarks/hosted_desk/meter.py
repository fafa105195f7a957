# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the steps of a run: their time, and the memory of every process. It reads Linux's `/proc`."""

from __future__ import annotations

import re
import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from threading import Event, Thread

import psutil
from benchmarks.hosted_desk.server import Server

BENCHMARK = "the benchmark, with trustees and casts"
_SAMPLE_SECONDS = 1
_IDLE_SECONDS, _IDLE_SHARE, _LONGEST_WAIT = 0.5, 0.15, 120


@dataclass(frozen=True)
class Step:
    """One step's cost. The times are for one repetition.

    Attributes:
        start: By `time.monotonic`, as is `end`.
        processor: Seconds of the site and its database; what the other voters cost meanwhile is included.
        megabytes: The highest peak of any of their processes so far.
        trustee: Processor seconds of the busiest trustee, where they are measured.
    """

    name: str
    start: float
    end: float
    wall: float
    processor: float
    megabytes: float
    trustee: float


@dataclass
class Sample:
    """How many times a step was repeated."""

    times: int = 1


def _megabytes(status: str, field: str) -> float:
    """Read a size from a process's status; one that is ending has none."""
    found = re.search(rf"{field}:\s*(\d+)", status)
    return int(found[1]) * 1024 / 1e6 if found else 0


class Meter:
    """Collects `steps`, and in `peaks` the megabytes of the largest process of each part.

    `together` is the most that the site and its database held at one reading. Shared pages count once for each process.
    """

    def __init__(self, server: Server) -> None:
        self._server = server
        self.steps: list[Step] = []
        self.peaks: dict[str, float] = {}
        self.together = 0.0

    @contextmanager
    def watching_memory(self) -> Iterator[None]:
        """Read the peaks every second, since a process may end within a step."""
        stopping = Event()

        def watch() -> None:
            while not stopping.wait(_SAMPLE_SECONDS):
                self._read_peaks()

        Path("/proc/self/clear_refs").write_text("5")  # forget this process's peak of an earlier run
        thread = Thread(target=watch)
        thread.start()
        try:
            yield
        finally:
            stopping.set()
            thread.join()

    def _read_peaks(self) -> None:
        resident = 0.0
        for process, part in (self._server.processes() | {psutil.Process(): BENCHMARK}).items():
            with suppress(OSError):  # it has ended
                status = Path(f"/proc/{process.pid}/status").read_text()
                self.peaks[part] = max(self.peaks.get(part, 0), _megabytes(status, "VmHWM"))
                if part != BENCHMARK:
                    resident += _megabytes(status, "VmRSS")
        self.together = max(self.together, resident)

    def _processor_seconds(self) -> float:
        """Return the time so far. That of a process that has ended is in its parent's."""
        total = 0.0
        for process in self._server.processes():
            with suppress(psutil.NoSuchProcess):
                total += sum(process.cpu_times()[:4])
        return total

    def wait_until_idle(self) -> None:
        """Wait until the site has finished what it does in the background, but not for ever."""
        deadline, before = time.monotonic() + _LONGEST_WAIT, self._processor_seconds()
        while time.monotonic() < deadline:
            time.sleep(_IDLE_SECONDS)
            now = self._processor_seconds()
            if now - before < _IDLE_SECONDS * _IDLE_SHARE:
                return
            before = now

    @contextmanager
    def step(
        self, name: str, *, until_idle: bool = False, trustees: Counter[str] | None = None
    ) -> Iterator[Sample]:
        """Measure a block; `until_idle` adds the background work that follows.

        `trustees` is the running count of each trustee's seconds.
        """
        before = Counter(trustees)
        start, processor = time.monotonic(), self._processor_seconds()
        yield (sample := Sample())
        if until_idle:
            self.wait_until_idle()
        end, processor = time.monotonic(), self._processor_seconds() - processor
        wall = end - start - _IDLE_SECONDS * until_idle
        self._read_peaks()
        megabytes = max(peak for part, peak in self.peaks.items() if part != BENCHMARK)
        trustee = max((Counter(trustees) - before).values(), default=0)
        self.steps.append(
            step := Step(name, start, end, wall / sample.times, processor / sample.times, megabytes, trustee)
        )
        sys.stderr.write(f"{name}: {step.wall:.3f} s, processor {step.processor:.3f} s, {megabytes:.0f} MB\n")
