# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: T201
"""Processor time of `state_of` and `yet_to_vote`, with a small roll and a large one.

    python -m benchmarks.voter_state [--small 1000] [--large 100000]

The two votes take turns, and the medians are compared. The exit status is 1 if, with the large roll, `state_of` costs
over twice as much, or `yet_to_vote` over 1.2 times as much for each member.
"""

from __future__ import annotations

import argparse
import statistics
import sys
import time
from collections.abc import Callable, Sequence
from datetime import timedelta

from evote import Choice, KeyPolicy
from evote.manifest import Contest, real_draft
from evote.testing import Sandbox
from evote.web import Elections


def compare(label: str, sizes: Sequence[int], rounds: int, call: Callable[[int, int], object]) -> float:
    """Print the median time of `call(size, round)` for both sizes, and return their ratio."""
    times: dict[int, list[float]] = {size: [] for size in sizes}
    for number in range(rounds):
        for size in sizes:
            start = time.process_time()
            call(size, number)
            times[size].append(time.process_time() - start)
    small, large = (1000 * statistics.median(times[size]) for size in sizes)
    print(f"| {label} | {small:.2f} | {large:.2f} | {large / small:.2f} |", flush=True)
    return large / small


def main() -> int:
    """Measure at each stage."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--small", type=int, default=1000)
    parser.add_argument("--large", type=int, default=100_000)
    given = parser.parse_args()
    sizes = given.small, given.large
    votes = Elections("unused", url="https://club.example.org/votes", sign_in="/login")

    def states(stage: str, *expected: str) -> float:
        def call(size: int, number: int) -> None:
            if (state := votes[str(size)].state_of(f"m{number * 7919 % size}")) not in expected:
                sys.exit(f"A member is {state}.")

        return compare(f"`state_of`, {stage}", sizes, 100, call)

    def remind(size: int, _number: int) -> None:
        if len(votes[str(size)].yet_to_vote()) != size - 10:
            sys.exit("The list is wrong.")

    with Sandbox(votes) as sandbox:
        opens = sandbox.now + timedelta(days=1)
        for size in sizes:
            draft = real_draft(
                Contest.of_lists("Council", {"North": ["Ada"], "South": ["Bo"]}, seats=1),
                title="Council",
                origin=f"club.example.org/{size}",
                opens=opens,
                closes=opens + timedelta(days=1),
                policy=KeyPolicy.server_held("The club"),
            )
            votes.create(
                str(size), draft, voters={f"m{number}": f"Member {number}" for number in range(size)}
            )
        print(f"| call | ms with {sizes[0]:,} | ms with {sizes[1]:,} | ratio |\n|---|--:|--:|--:|")
        ratios = [states("before the sealing", "not-open")]
        votes.tick()
        ratios.append(states("sealed", "not-open"))
        for size in sizes:
            sandbox.open(str(size))
            for number in range(10):
                sandbox.cast(str(size), f"m{number}", Choice.list("north"))
        ratios.append(states("open", "can-vote", "voted"))
        growth = compare("`yet_to_vote`", sizes, 7, remind)
    return int(max(ratios) > 2 or growth > 1.2 * sizes[1] / sizes[0])


if __name__ == "__main__":
    sys.exit(main())
