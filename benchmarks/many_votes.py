# SPDX-License-Identifier: GPL-3.0-or-later
"""The PostgreSQL connections of a process that serves many open votes on the same two databases.

    python -m benchmarks.many_votes [--votes 100] [--threads 8]

This process is the worker: it keeps a ballot box open for each vote, and several threads cast a ballot in each and
read from it. A private server counts its connections, with two votes and with all. The exit status is 1 if they more
than double.
"""

from __future__ import annotations

import argparse
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from math import ceil
from pathlib import Path
from tempfile import TemporaryDirectory

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests"))

from benchmarks.report import markdown_table

from evote import BallotBox, Choice, Office, encrypt_ballot
from evote.manifest import Contest, KeyPolicy, Timetable, toy_draft
from evote.office import Exchange
from support.postgres import Cluster, Servers, require_programs
from support.shortcuts import computing_once

FEW, MAX_RATIO, READS = 2, 2, 200
CONTEST = Contest.of_lists("Council", {"North": ["Ada"], "South": ["Bo"]}, seats=1)
VOTERS = [f"v{number}" for number in range(2)]


def open_vote(folder: Path, name: str, stores: tuple[str, str]) -> Path:
    """Create and open a vote with a server-held toy key, and return its folder."""
    now = int(time.time()) // 60 * 60
    draft = toy_draft(CONTEST).replace(
        origin=f"vote.example.org/{name}",
        policy=KeyPolicy.server_held("Server"),
        timetable=Timetable.make(opens=now, closes=now + 86_400),
    )
    office = Office.create(folder / name, draft)
    office.use_stores(*stores)
    office.import_roll({"voter_id": voter, "name": f"Voter {voter}"} for voter in VOTERS)
    exchange = Exchange(office.folder, used_keys=folder / "used-keys")
    exchange.submit()
    exchange.advance()
    if exchange.status().stage != "voting":
        sys.exit(f"A vote did not open: {exchange.status()}")
    return office.folder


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


def measure(votes: int, threads: int) -> dict[int, int]:
    """Return the connections of this process with two open votes, and with `votes`."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory()))
        server = stack.enter_context(closing(Servers(require_programs()))).new("many-votes", segments=16)
        stores = server.fresh_urls()
        boxes: list[BallotBox] = []
        found = {}
        for voter, count in zip(VOTERS, (FEW, votes), strict=True):
            with computing_once():  # hashing the sources again would double the cost of creating a vote
                new = [open_vote(folder, f"vote-{number}", stores) for number in range(len(boxes), count)]
            boxes += [stack.enter_context(BallotBox.open(vote)) for vote in new]
            use(boxes, voter, threads)
            found[count] = count_connections(server)
        return found


def main() -> int:
    """Measure, print a table, and return the exit status."""
    parser = argparse.ArgumentParser(description="Count the PostgreSQL connections of many open votes.")
    parser.add_argument("--votes", type=int, default=100)
    parser.add_argument("--threads", type=int, default=8)
    options = parser.parse_args()
    if options.votes <= FEW:
        parser.error(f"--votes must be more than {FEW}")
    found = measure(options.votes, options.threads)
    rows = [(str(votes), str(held)) for votes, held in found.items()]
    sys.stdout.write(markdown_table(("open votes", "connections"), rows) + "\n")
    return int(found[options.votes] > MAX_RATIO * found[FEW])


if __name__ == "__main__":
    sys.exit(main())
