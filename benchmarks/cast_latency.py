# SPDX-License-Identifier: GPL-3.0-or-later
"""Cast latency while a large ballot box is published or checked, and how other operations scale with its size.

Toy keys: what is measured is everything but the proofs. Voters arrive at random, as in `casting`; commands run in
processes of their own, as an administrator starts them, and the publication in the process that takes the ballots.
"""

from __future__ import annotations

import math
import random
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future, ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from multiprocessing import get_context
from pathlib import Path

from benchmarks.report import format_number, markdown_table

from evote.box import BallotBox
from evote.verify import VerifyOptions, audit_record, local_engine
from support.filled_box import CONTEST, FilledBox

PROCESSES, THREADS, WARM_UP, LEAST, LOOKUPS = 2, 32, 60, 400, 20
_OPEN: str = "import sys; from evote.box import BallotBox; BallotBox.open(sys.argv[1]).close()"
BESIDE = {
    "nothing else": ("-c", "import time; time.sleep(3)"),
    "a second worker starts": ("-c", _OPEN, "{folder}"),
    "`evote status`": ("-m", "evote", "status", "{folder}"),
    "`evote integrity`": ("-m", "evote", "integrity", "{folder}"),
}
PUBLICATION = "a publication"


@dataclass(slots=True)
class Waiting:
    """Cast latencies and durations of operations, measured on one prefilled ballot box.

    Attributes:
        ballots: How many it held.
        waits: What went on beside the casts -> seconds from arrival to receipt, in ascending order.
        seconds: What grows with the box -> how long it took.
    """

    ballots: int
    waits: dict[str, list[float]] = field(default_factory=dict)
    seconds: dict[str, float] = field(default_factory=dict)

    def wait(self, what: str, percent: float) -> float:
        """Return a percentile of cast latency during one concurrent operation, in seconds."""
        waits = self.waits[what]
        return waits[math.ceil(len(waits) * percent / 100) - 1]

    @contextmanager
    def timed(self, what: str) -> Iterator[None]:
        """Record the duration of a block under this name."""
        start = time.perf_counter()
        yield
        self.seconds[what] = time.perf_counter() - start


class Voters:
    """A load generator that casts ballots with Poisson arrivals."""

    def __init__(self, filled: FilledBox, box: BallotBox, threads: ThreadPoolExecutor, rate: float) -> None:
        self._filled, self._box, self._threads, self._rate = filled, box, threads, rate

    def arrive(self, goes_on: Callable[[], bool]) -> list[float]:
        """Let people vote as long as something goes on; return how long each waited."""
        start, moment, waiting = time.perf_counter(), 0.0, list[Future[float]]()
        while goes_on():
            moment += random.expovariate(self._rate)
            vote = self._filled.next_vote()
            time.sleep(max(0.0, start + moment - time.perf_counter()))
            waiting.append(self._threads.submit(self._cast, vote, start + moment))
        return sorted(one.result() for one in waiting)

    def _cast(self, vote: tuple[str, bytes], arrived: float) -> float:
        self._box.cast(*vote)
        return time.perf_counter() - arrived


def measure_filled(folder: Path, ballots: int, more: int, rate: float, stores: tuple[str, str]) -> Waiting:
    """Fill a box, let people vote while everything is done that is done in an election, and close it."""
    filled, found = FilledBox(folder, ballots, more, stores), Waiting(ballots)
    with ExitStack() as stack:
        proofs = stack.enter_context(ProcessPoolExecutor(PROCESSES, mp_context=get_context("spawn")))
        box = stack.enter_context(BallotBox.open(folder, proofs=proofs))
        threads = stack.enter_context(ThreadPoolExecutor(THREADS))
        first = [filled.next_vote() for _ in range(WARM_UP * PROCESSES)]
        references = [str(one.reference) for one in threads.map(lambda vote: box.cast(*vote), first)]
        voters = Voters(filled, box, threads, rate)
        for what, command in BESIDE.items():
            found.waits[what] = _beside(voters, command, folder)
        publication = threads.submit(_publish, box, found)
        found.waits[PUBLICATION] = voters.arrive(lambda: not publication.done())
        publication.result()
    _measure_growth(folder, found, references[:LOOKUPS])
    return found


def _publish(box: BallotBox, found: Waiting) -> None:
    with found.timed("publication"):
        box.publish(forced=True)


def _beside(voters: Voters, command: Sequence[str], folder: Path) -> list[float]:
    """Run a command again and again until enough people have voted while it ran; return how long each waited."""
    arguments, waits = [sys.executable, *(one.format(folder=folder) for one in command)], list[float]()
    while len(waits) < LEAST:
        with subprocess.Popen(arguments, stdout=subprocess.DEVNULL) as process:
            waits += voters.arrive(lambda: process.poll() is None)
        if process.returncode:
            raise SystemExit(f"{arguments} failed.")
    return sorted(waits)


def _measure_growth(folder: Path, found: Waiting, references: Sequence[str]) -> None:
    """Look ballots up, close the vote, verify the record."""
    with BallotBox.open(folder) as box:
        with found.timed("a new worker reads the log, in the background"):
            box.follow_log()
        with found.timed("its first check of a reference"):
            box.check_reference(references[0])
        found.seconds["check of a reference"] = _median(box.check_reference, references)
        with found.timed("closing"):
            box.close_vote()
        voters = [f"v{number * found.ballots // LOOKUPS}" for number in range(LOOKUPS)]
        found.seconds["proof of attendance"] = _median(lambda one: box.prove_attendance(one, CONTEST), voters)
    with found.timed("verification"), local_engine(PROCESSES) as engine:
        report = audit_record(folder / "record", until="closed", means=VerifyOptions(engine))
    if not report.verified:
        raise SystemExit(f"The record is wrong: {report.failures}")


def _median(call: Callable[[str], object], questions: Sequence[str]) -> float:
    taken = []
    for question in questions:
        start = time.perf_counter()
        call(question)
        taken.append(time.perf_counter() - start)
    return statistics.median(taken)


def waiting_table(found: Sequence[Waiting]) -> str:
    """Format cast latencies as a Markdown table."""
    heads = ["milliseconds from arrival to receipt, while …"]
    for one in found:
        heads += [f"{one.ballots:,} ballots: median", "99 % within", "longest"]
    rows = [
        [what, *(format_number(one.wait(what, percent) * 1000) for one in found for percent in (50, 99, 100))]
        for what in found[0].waits
    ]
    return markdown_table(heads, rows)


def growth_table(found: Sequence[Waiting]) -> str:
    """Write what grows with the box, and how fast: 1 is as fast as the ballots."""
    first, last = found[0], found[-1]
    times = math.log(last.ballots / first.ballots) if last.ballots > first.ballots else math.nan
    rows = [
        [
            what,
            *(format_number(one.seconds[what]) for one in found),
            f"{math.log(last.seconds[what] / first.seconds[what]) / times:.2f}",
        ]
        for what in first.seconds
    ]
    return markdown_table(["seconds", *(f"{one.ballots:,} ballots" for one in found), "exponent"], rows)
