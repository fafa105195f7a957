# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: T201 - it prints its figures
"""Measure `Elections` on PostgreSQL, with a toy key and two contests for each elector.

    python -m benchmarks.embedded

Three workers take turns: on a folder with 9,400 electors, and on an address with 9,400 and with 94,000. A figure is the
median over the rounds, in the worker's processor time; the database server's own is left out.
"""

from __future__ import annotations

import os
import secrets
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Final

from benchmarks.embedded.worker import CONTEST, URL

from evote import Contest, KeyPolicy, toy_draft
from evote.web import Elections, Vote
from support.postgres import Servers, require_programs
from support.sql_boards import address_on

SMALL: Final = 9_400
LARGE: Final = 94_000
ROUNDS: Final = 9
MANIFESTO_BYTES: Final = 60 << 20


def open_vote(where: str, electors: int, manifesto: Path) -> Vote:
    """Create a vote with a server-held key, and open it."""
    contests = [
        Contest.of_lists(title, {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1)
        for title in ("Council", "Senate")
    ]
    draft = toy_draft(*contests)
    now = int(time.time())
    hours = draft.timetable.replace(opens=now, closes=now + 7200, grace_ends=now + 7200 + 600)
    draft = draft.replace(timetable=hours, policy=KeyPolicy.server_held("The site"))
    votes = Elections(where, url=URL, sign_in="/")
    vote = votes.create(
        "agm",
        draft,
        voters=[
            {"voter_id": str(one), "name": f"Elector {one}", "contests": ["council", "senate"]}
            for one in range(electors)
        ],
        prepare=lambda staged: staged.office.add_profession(CONTEST, "blue", manifesto),
    )
    votes.tick()
    return vote


def ask(worker: subprocess.Popen[str], command: str) -> float:
    """Have a worker measure one thing."""
    if not (worker.stdin and worker.stdout):
        raise BrokenPipeError
    print(command, file=worker.stdin, flush=True)
    return float(worker.stdout.readline())


def report(what: str, figure: float, most: float) -> bool:
    """Print a figure with its bar, and tell whether it meets that."""
    print(f"{what}: {figure:.2f} (at most {most:g})")
    return figure <= most


def measure(workers: list[subprocess.Popen[str]], address: str, vote: Vote) -> bool:
    """Print every figure, and tell whether all meet their bars. `vote` is the large one, at `address`."""
    met = []
    for command in ("cast", "page"):
        _warm_up, *rounds = ([ask(worker, command) for worker in workers] for _ in range(1 + ROUNDS))
        times = ", ".join(f"{1000 * statistics.median(column):.1f}" for column in zip(*rounds, strict=True))
        print(f"a {command} in ms, on the folder and on the two addresses: {times}")
        if command == "cast":
            ratio = statistics.median(small / folder for folder, small, _ in rounds)
            met.append(report("a cast on an address against one on a folder", ratio, 1))
        ratio = statistics.median(large / small for _, small, large in rounds)
        met.append(report(f"a {command} with {LARGE:,} electors against {SMALL:,}", ratio, 1.5))
    _warm_up, *rounds = ([ask(worker, "overview") for worker in workers[1:]] for _ in range(1 + ROUNDS))
    print(f"the organiser's page in ms, on the second address: {1000 * rounds[-1][1]:.1f}")
    ratio = statistics.median(large / small for small, large in rounds)
    met.append(report(f"the organiser's page with {LARGE:,} electors against {SMALL:,}", ratio, 1.5))
    (manifesto,) = vote.draft.attachments
    met.append(
        report("MB that a manifesto adds", ask(workers[2], f"download attachments/{manifesto.file}"), 20)
    )
    Elections(address, url=URL, sign_in="/", clock=lambda: time.time() + 86_400).tick()
    met.append(report("MB that the record adds", ask(workers[2], "download published/record.tar"), 20))
    met.append(report("MB of a worker without a lease, at its peak", ask(workers[2], "peak"), 300))
    return all(met)


def main() -> int:
    """Run the benchmark; the status is 1 if a bar is missed."""
    os.environ["EVOTE_KEY"] = secrets.token_hex(32)
    with ExitStack() as stack:
        root = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        os.environ["EVOTE_STATE_HOME"] = str(root / "state")
        (manifesto := root / "blue.pdf").write_bytes(b"%PDF-1.7\n" + secrets.token_bytes(MANIFESTO_BYTES))
        cluster = stack.enter_context(closing(Servers(require_programs()))).new("votes")
        places = [str(root / "votes"), address_on(cluster, "postgresql"), address_on(cluster, "postgresql")]
        workers = []
        for where, electors in zip(places, (SMALL, SMALL, LARGE), strict=True):
            started = time.process_time()
            vote = open_vote(where, electors, manifesto)
            print(f"creating and opening a vote of {electors:,}: {time.process_time() - started:.0f} s")
            worker = subprocess.Popen(
                [sys.executable, "-m", "benchmarks.embedded.worker"],
                env=os.environ | {"EVOTE_DATABASE": where},
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                text=True,
            )
            workers.append(stack.enter_context(worker))
        return 0 if measure(workers, places[2], vote) else 1


if __name__ == "__main__":
    sys.exit(main())
