# SPDX-License-Identifier: GPL-3.0-or-later
"""The processor time and the statements of a scheduler's round over open, idle votes in PostgreSQL.

    python -m benchmarks.idle_votes OTHER [--votes 200]

This checkout and another each hold the test elections in a database of their own, and take turns. The exit status is 1
if a round costs over a twentieth of the other's, or makes ten statements.
"""

from __future__ import annotations

import argparse
import inspect
import os
import secrets
import statistics
import subprocess
import sys
import time
from contextlib import ExitStack, closing
from pathlib import Path

import sqlalchemy as sa
from benchmarks.compare_checkouts import ROOT, processor_seconds

from evote import Contest, KeyPolicy
from evote.manifest import toy_draft
from evote.web import Elections

ROUNDS, MAX_RATIO, MAX_STATEMENTS = 5, 1 / 20, 9


def serve(checkout: Path, address: str, count: int) -> None:
    """Answer each line of the standard input with the seconds and the statements of a round."""
    if not Path(inspect.getfile(Elections)).is_relative_to(checkout):
        sys.exit(f"{checkout} is no checkout of evote.")
    votes = Elections(
        address, url="http://localhost/votes", sign_in="/in", key=secrets.token_hex(32), notify=str
    )
    draft, now = (
        toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1)),
        int(time.time()),
    )
    hours = draft.timetable.replace(opens=now, closes=now + 86_400, grace_ends=now + 86_400)
    draft = draft.replace(timetable=hours, policy=KeyPolicy.server_held("The club"))
    for number in range(count):
        roll = {str(voter): f"Member {voter}" for voter in range(30)}
        votes.create(f"vote-{number}", draft.replace(origin=f"example.org/{number}-agm"), voters=roll)
    votes.tick()
    statements = []
    sa.event.listen(sa.Engine, "before_cursor_execute", lambda *_: statements.append(None))
    scheduler = votes._votes.scheduler  # noqa: SLF001 - `run` never returns
    for _ in sys.stdin:
        statements.clear()
        seconds = processor_seconds(lambda: [thread.join() for thread in scheduler.start_due()])
        print(seconds, len(statements), flush=True)  # noqa: T201


def ask(process: subprocess.Popen[str]) -> tuple[float, int]:
    print(file=process.stdin, flush=True)
    seconds, statements = process.stdout.readline().split()
    return float(seconds), int(statements)


def main() -> bool:
    from support.postgres import Servers, require_programs
    from support.sql_boards import address_on

    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("other", type=lambda text: Path(text).resolve())
    parser.add_argument("--votes", type=int, default=200)
    given = parser.parse_args()
    with closing(Servers(require_programs())) as servers, ExitStack() as stack:
        cluster = servers.new("votes")
        processes = [
            stack.enter_context(
                subprocess.Popen(
                    [sys.executable, "-B", "-m", __spec__.name, checkout, str(given.votes)],
                    cwd=ROOT,
                    env=os.environ
                    | {
                        "PYTHONPATH": str(checkout / "src"),
                        "VOTES_DATABASE": address_on(cluster, "postgresql"),
                    },
                    stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE,
                    text=True,
                )
            )
            for checkout in (ROOT, given.other)
        ]
        _warm_up, *pairs = ([ask(process) for process in processes] for _ in range(1 + ROUNDS))
    here, there = (
        [statistics.median(one) for one in zip(*side, strict=True)] for side in zip(*pairs, strict=True)
    )
    ratio = here[0] / there[0]
    print(f"{here[0]:.4f} s and {here[1]} statements, against {there[0]:.2f} s and {there[1]}: {ratio:.4f}")  # noqa: T201
    return ratio <= MAX_RATIO and here[1] <= MAX_STATEMENTS


if __name__ == "__main__":
    if "VOTES_DATABASE" in os.environ:
        serve(Path(sys.argv[1]), os.environ["VOTES_DATABASE"], int(sys.argv[2]))
    else:
        sys.exit(not main())
