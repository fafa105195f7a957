# SPDX-License-Identifier: GPL-3.0-or-later
"""The PostgreSQL connections of a process that serves many open votes on two databases, and the cost of a tick.

    python -m benchmarks.many_votes [--votes 100] [--threads 8]

This process is the worker: its `Elections` keeps a ballot box open for each vote, and several threads cast a ballot in
each and read from it. A private server counts its connections, with two votes and with all. Then the votes are idle,
and a tick over all of them takes turns with one over a tenth. The exit status is 1 if the connections more than double,
or if the larger tick costs more than twelve times the smaller.
"""

from __future__ import annotations

import argparse
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from math import ceil
from pathlib import Path
from tempfile import TemporaryDirectory

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests"))

from benchmarks.report import markdown_table

from evote import BallotBox, Choice, encrypt_ballot
from evote.manifest import Contest, KeyPolicy, Timetable, toy_draft
from evote.web import Elections
from support.postgres import Cluster, Servers, require_programs
from support.shortcuts import computing_once

FEW, MAX_RATIO, READS = 2, 2, 200
SETTLING_TICKS, TICKS, MAX_TICK_RATIO = 3, 11, 12
TICK_KINDS = {"finds no change": 0, "also looks for ballots to publish": 10}
CONTEST = Contest.of_lists("Council", {"North": ["Ada"], "South": ["Bo"]}, seats=1)
VOTERS = [f"v{number}" for number in range(2)]


class Site:
    """Open votes with a server-held toy key, on a clock that stands still."""

    def __init__(self, folder: Path, stores: tuple[str, str]) -> None:
        self.now, self._stores = int(time.time()) // 60 * 60, stores
        url = "https://vote.example.org/votes"
        self.votes = Elections(
            folder, url=url, sign_in="/", on_change=lambda *_: None, clock=lambda: self.now
        )

    def grow_to(self, count: int) -> list[BallotBox]:
        """Create and open votes until there are so many, and return their boxes."""
        with computing_once():  # hashing the sources again would double the cost of creating a vote
            for number in range(len(list(self.votes)), count):
                self._open(f"vote-{number}")
        return [self.votes.box(name) for name in self.votes]

    def _open(self, name: str) -> None:
        draft = toy_draft(CONTEST).replace(
            origin=f"vote.example.org/{name}",
            policy=KeyPolicy.server_held("Server"),
            timetable=Timetable.make(opens=self.now, closes=self.now + 86_400),
        )
        vote = self.votes.create(name, draft)
        vote.office.use_stores(*self._stores)
        vote.office.import_roll({"voter_id": voter} for voter in VOTERS)
        vote.submit()
        vote.advance()
        if vote.status().stage != "voting":
            sys.exit(f"A vote did not open: {vote.status()}")

    def tick_seconds(self, after: int) -> float:
        """Move the clock, and return the processor time of a tick."""
        self.now += after
        start = time.process_time()
        self.votes.tick()
        return time.process_time() - start


def use(boxes: list[BallotBox], voter: str, threads: int) -> None:
    """Cast a voter's ballot in every box, then keep all threads busy reading, so that every pool fills."""

    def cast(box: BallotBox) -> bytes:
        ballot = encrypt_ballot(box.public, box.slot(voter, CONTEST.id), Choice.list("north")).to_bytes()
        box.cast(voter, ballot)
        return ballot

    def read(box: BallotBox, ballot: bytes) -> None:
        box.status(voter)  # from the register
        box.receipt(ballot)  # from the box

    with ThreadPoolExecutor(threads) as pool:
        ballots = list(pool.map(cast, boxes))
        rounds = ceil(READS / len(boxes))
        list(pool.map(read, boxes * rounds, ballots * rounds))


def count_connections(server: Cluster) -> int:
    """Return how many connections the roles of the register and the box hold."""
    time.sleep(1)  # a closed connection is listed until its server process has ended
    return int(server.sql("SELECT count(*) FROM pg_stat_activity WHERE usename ~ '^evote_'")[0][0])


def connections(site: Site, server: Cluster, votes: int, threads: int) -> dict[int, int]:
    """Return the connections of this process with two open votes, and with `votes`."""
    found = {}
    for voter, count in zip(VOTERS, (FEW, votes), strict=True):
        use(site.grow_to(count), voter, threads)
        found[count] = count_connections(server)
    return found


def tick_costs(sites: tuple[Site, Site], after: int) -> list[float]:
    """Return the median milliseconds of each site's ticks, which are `after` seconds apart."""
    turns = [[site.tick_seconds(after) for site in sites] for _ in range(SETTLING_TICKS + TICKS)]
    return [1000 * statistics.median(costs) for costs in zip(*turns[SETTLING_TICKS:], strict=True)]


def main() -> int:
    """Measure, print two tables, and return the exit status."""
    parser = argparse.ArgumentParser(
        description="Count the connections and time the ticks of many open votes."
    )
    parser.add_argument("--votes", type=int, default=100)
    parser.add_argument("--threads", type=int, default=8)
    options = parser.parse_args()
    if options.votes % 10 or options.votes <= 0:
        parser.error("--votes must be a multiple of ten")
    with TemporaryDirectory() as folder, closing(Servers(require_programs())) as servers:
        server = servers.new("many-votes", segments=16)
        stores = server.fresh_urls()
        many, few = Site(Path(folder, "many"), stores), Site(Path(folder, "few"), stores)
        held = connections(many, server, options.votes, options.threads)
        few.grow_to(options.votes // 10)
        costs = {name: tick_costs((few, many), after) for name, after in TICK_KINDS.items()}
    rows = [(str(votes), str(count)) for votes, count in held.items()]
    sys.stdout.write(markdown_table(("open votes", "connections"), rows) + "\n\n")
    rows = [
        (name, f"{tenth:.1f}", f"{whole:.1f}", f"{whole / tenth:.1f}")
        for name, (tenth, whole) in costs.items()
    ]
    headings = ("a tick that", f"ms, {options.votes // 10} votes", f"ms, {options.votes} votes", "ratio")
    sys.stdout.write(markdown_table(headings, rows) + "\n")
    is_slow = any(whole > MAX_TICK_RATIO * tenth for tenth, whole in costs.values())
    return int(is_slow or held[options.votes] > MAX_RATIO * held[FEW])


if __name__ == "__main__":
    sys.exit(main())
