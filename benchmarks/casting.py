# SPDX-License-Identifier: GPL-3.0-or-later
"""Casting against a private PostgreSQL server: how much a cast takes beside its verification, and how long voters wait.

python -m benchmarks.casting                # half an hour
python -m benchmarks.casting --quick        # toy keys, few ballots
python -m benchmarks.casting --full-box     # only how long people wait beside 25,000 and 250,000 ballots

Voters arrive at random, so many a second on average, whether or not the service is done with those before them. The
time of each runs from the moment of the arrival to the signed receipt. Proofs are verified by two processes. How long
people wait who vote beside very many ballots is measured in `cast_latency`.
"""

from __future__ import annotations

import argparse
import random
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import Executor, ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from multiprocessing import get_context
from pathlib import Path

from benchmarks.cast_latency import Waiting, growth_table, measure_filled, waiting_table
from benchmarks.report import format_number, markdown_table
from benchmarks.synthetic import BallotFactory

from evote import RecordFolder
from evote._core.proofs.ballot_validity import verify_selections
from evote._core.record.ballot import Ballot
from evote.ballot import base_table
from evote.box import BallotBox
from support.honest_server import Clock, open_office
from support.postgres import Servers, find_programs
from support.simulator import contest, draft

CONTEST, UNIT, LISTS = "one", "one-all", 10
PROCESSES, THREADS, WARM_UP = 2, 32, 60
SIZES = (25_000, 250_000)
_STORES = (("PostgreSQL", True), ("SQLite", False))


@dataclass(frozen=True, slots=True)
class Casting:
    """Timings of casting a ballot: work on one thread, and latency under load.

    Attributes:
        verify: Seconds to verify a ballot's proof, alone.
        cast: Seconds of a cast, one after the other, proof included.
        waits: Seconds from arrival to receipt, in ascending order.
        rate: Arrivals in a second.
    """

    verify: float
    cast: float
    waits: Sequence[float]
    rate: float

    @property
    def ratio(self) -> float:
        """How many times its verification a cast takes."""
        return self.cast / self.verify

    def wait(self, percent: float) -> float:
        """Return a percentile of cast latency, in seconds."""
        return self.waits[min(len(self.waits) - 1, int(len(self.waits) * percent / 100))]


class OpenElection:
    """An election with voters, and a ballot for each."""

    def __init__(self, folder: Path, stores: tuple[str, str], parameters: str, voters: int) -> None:
        roll = "".join(f"v{number},Voter {number},{CONTEST}\n" for number in range(voters))
        plan = draft((contest(CONTEST, LISTS),), parameters=parameters)
        self.folder = open_office(folder, plan, f"voter_id,name,contests\n{roll}", stores)
        self.record = RecordFolder(folder / "record")
        self.election = self.record.election()
        machine = BallotFactory(self.election)
        self._votes = [(f"v{number}", machine.ballot(UNIT, number % (LISTS + 1))) for number in range(voters)]

    def enter(self, proofs: Executor | None = None) -> BallotBox:
        """Open the box."""
        return BallotBox.open(self.folder, proofs=proofs, clock=Clock())

    def take(self, count: int) -> list[tuple[str, bytes]]:
        """Return voters who have not voted, with their ballots."""
        taken, self._votes = self._votes[:count], self._votes[count:]
        return taken


def measure_work(setup: OpenElection, count: int) -> tuple[float, float]:
    """Verify and cast the same ballots in turn, on one thread; return the median seconds of each."""
    verified, cast = [], []
    with setup.enter() as box:
        for number, (voter, ballot) in enumerate(setup.take(WARM_UP + count)):
            start = time.perf_counter()
            item = setup.election.selection_item(Ballot.from_bytes(ballot))
            verify_selections([item], powers=base_table(setup.election.key))
            middle = time.perf_counter()
            box.cast(voter, ballot)
            end = time.perf_counter()
            if number >= WARM_UP:  # by then the table is built
                verified.append(middle - start)
                cast.append(end - middle)
    return statistics.median(verified), statistics.median(cast)


def measure_waits(setup: OpenElection, count: int, rate: float) -> list[float]:
    """Let voters arrive; return how long each waited."""
    context = get_context("spawn")
    with ExitStack() as stack:
        proofs = stack.enter_context(ProcessPoolExecutor(PROCESSES, mp_context=context))
        box = stack.enter_context(setup.enter(proofs))
        threads = stack.enter_context(ThreadPoolExecutor(THREADS))
        list(threads.map(lambda vote: box.cast(*vote), setup.take(WARM_UP * PROCESSES)))
        start, moment, waiting = time.perf_counter(), 0.0, []
        for vote in setup.take(count):
            moment += random.expovariate(rate)
            time.sleep(max(0.0, start + moment - time.perf_counter()))
            waiting.append(threads.submit(_timed, box, vote, start + moment))
        return sorted(one.result() for one in waiting)


def _timed(box: BallotBox, vote: tuple[str, bytes], arrived: float) -> float:
    box.cast(*vote)
    return time.perf_counter() - arrived


@contextmanager
def stores(*, postgresql: bool) -> Iterator[tuple[str, str]]:
    """Yield the URLs of a register and a box, in files if they are empty, else on a private server.

    It is as large as PostgreSQL comes, and keeps no more traces than the guide allows.
    """
    programs = find_programs() if postgresql else None
    if not postgresql:
        yield "", ""
        return
    if programs is None:
        raise SystemExit("There is no PostgreSQL server here; install one.")
    servers = Servers(programs)
    try:
        yield servers.new("benchmark", segments=16, shared_buffers="128MB").fresh_urls()
    finally:
        servers.close()


def measure(parameters: str, ballots: int, arrivals: int, rate: float, *, postgresql: bool = True) -> Casting:
    """Measure on a private server, or on SQLite files."""
    voters = WARM_UP * (PROCESSES + 1) + ballots + arrivals
    with tempfile.TemporaryDirectory() as folder, stores(postgresql=postgresql) as urls:
        setup = OpenElection(Path(folder) / "e", urls, parameters, voters)
        verify, cast = measure_work(setup, ballots)
        return Casting(verify, cast, measure_waits(setup, arrivals, rate), rate)


def measure_full(sizes: Sequence[int], rate: float, *, postgresql: bool) -> list[Waiting]:
    """Measure cast latency in boxes that already hold these numbers of ballots."""
    found = []
    for ballots in sizes:
        with tempfile.TemporaryDirectory() as folder, stores(postgresql=postgresql) as urls:
            found.append(measure_filled(Path(folder) / "e", ballots, ballots // 2 + 4000, rate, urls))
    return found


def table(found: dict[str, Casting]) -> str:
    """Format casting timings as a Markdown table."""
    rows = [
        [
            name,
            format_number(one.verify * 1000),
            format_number(one.cast * 1000),
            f"{one.ratio:.2f}",
            format_number(1 / one.cast),
            *(format_number(one.wait(percent) * 1000) for percent in (50, 95, 99)),
            format_number(one.waits[-1] * 1000),
        ]
        for name, one in found.items()
    ]
    rate = next(iter(found.values())).rate
    heads = [
        "milliseconds", "verification alone", "whole cast", "times", "casts a second, one thread",
        f"at {rate:.0f} a second: median", "95 % within", "99 % within", "longest",
    ]  # fmt: skip
    return markdown_table(heads, rows)


def full_tables(sizes: Sequence[int], rate: float) -> dict[str, str]:
    """Measure beside many ballots, in both kinds of stores."""
    found = {name: measure_full(sizes, rate, postgresql=is_server) for name, is_server in _STORES}
    return {
        name: "\n\n".join(f"{kind}:\n\n{write(one)}" for kind, one in found.items())
        for name, write in (("waiting", waiting_table), ("growth", growth_table))
    }


def main() -> None:
    """Measure, and print the tables."""
    parser = argparse.ArgumentParser(description="Measure casting against PostgreSQL.")
    parser.add_argument("--quick", action="store_true", help="measure less")
    parser.add_argument("--full-box", action="store_true", help="measure beside many ballots alone")
    parser.add_argument("--ballots", type=int, nargs="+", default=SIZES, help="how many there are in the box")
    parser.add_argument(
        "--rate", type=float, default=20.0, help="arrivals a second; beside many ballots half as many"
    )
    arguments = parser.parse_args()
    found = {}
    if arguments.quick:
        found["casting"] = table({"toy-512, PostgreSQL": measure("toy-512", 40, 200, arguments.rate)})
    elif not arguments.full_box:
        found["casting"] = table(
            {
                f"evote-3072, {name}": measure("evote-3072", 200, 1200, arguments.rate, postgresql=is_server)
                for name, is_server in _STORES
            }
        )
    if not arguments.quick:
        found |= full_tables(arguments.ballots, arguments.rate / 2)
    sys.stdout.write("\n\n".join(found.values()) + "\n")


if __name__ == "__main__":
    main()
