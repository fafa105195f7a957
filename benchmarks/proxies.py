# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: T201
"""Processor time of proxies in `Elections`: the tick that announces them, and `add_proxy`.

    python -m benchmarks.proxies

The tick is a vote's first, so it also seals and opens it. The exit status is 1 if it costs over four times as much with
1,000 notices as with 100, or if `add_proxy` or `revoke_proxy` costs over twice as much with the large roll.
"""

from __future__ import annotations

import os
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from benchmarks.voter_state import compare

from evote import Contest, KeyPolicy, toy_draft
from evote.web import Elections, Notification, Vote

ROUNDS = 5


def create(folder: Path, members: int, notify: Callable[[Notification], object]) -> tuple[Elections, Vote]:
    """Return a host, and its vote that allows proxies and is not submitted yet."""
    votes = Elections(folder, url="https://club.example.org/votes", sign_in="/login", notify=notify)
    contest = Contest.of_lists("Council", {"North": ["Ada"], "South": ["Bo"]}, seats=1)
    vote = votes.create("agm", toy_draft(contest).replace(policy=KeyPolicy.server_held("The club")))
    vote.office.import_roll({"voter_id": f"m{number}"} for number in range(members))
    vote.allow_proxies(1)
    return votes, vote


def time_tick(folder: Path, notices: int) -> float:
    """Time the first tick of a vote in which a fifth of the members have given a proxy."""
    told: list[Notification] = []
    votes, vote = create(folder, notices * 5 // 2, told.append)
    vote.office.import_proxies({"giver": f"m{one}", "holder": f"m{one + 1}"} for one in range(0, notices, 2))
    vote.submit()
    start = time.process_time()
    votes.tick()
    seconds = time.process_time() - start
    if sum(one.kind == "proxy-recorded" for one in told) != notices:
        sys.exit("Some notices are missing.")
    return seconds


def main() -> int:
    """Measure both."""
    with tempfile.TemporaryDirectory() as temporary:
        root = Path(temporary)
        os.environ["EVOTE_STATE_HOME"] = str(root / "state")
        times: dict[int, list[float]] = {100: [], 1000: []}
        for number in range(ROUNDS):
            for notices, found in times.items():
                found.append(time_tick(root / f"tick-{notices}-{number}", notices))
        few, many = (1000 * statistics.median(found) for found in times.values())
        print("| work | ms, small | ms, large | ratio |\n|---|--:|--:|--:|")
        print(
            f"| a tick with 100 and 1,000 notices | {few:.2f} | {many:.2f} | {many / few:.2f} |", flush=True
        )

        sizes = 1000, 100_000
        vote = {size: create(root / f"roll-{size}", size, print)[1] for size in sizes}
        adding = compare(
            "`add_proxy`, 1,000 and 100,000 members",
            sizes,
            ROUNDS,
            lambda size, number: vote[size].add_proxy(f"m{2 * number}", f"m{2 * number + 1}"),
        )
        revoking = compare(
            "`revoke_proxy`", sizes, ROUNDS, lambda size, number: vote[size].revoke_proxy(f"m{2 * number}")
        )
    return int(many > 4 * few or max(adding, revoking) > 2)


if __name__ == "__main__":
    sys.exit(main())
