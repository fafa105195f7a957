# SPDX-License-Identifier: GPL-3.0-or-later
"""One small election for all benchmarks, and the naive way beside each of them."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from benchmarks.crypto_timings import BenchWithBallots
from pytest_benchmark.fixture import BenchmarkFixture

from evote.testing.demo.crypto_benchmarks import TimingComparison, time_interleaved

PARAMETERS, LISTS, BALLOTS = "evote-2048", 10, 60
_ROUNDS = 5

Task = Callable[[], object]
Compare = Callable[..., object]


@pytest.fixture(scope="session")
def subject() -> BenchWithBallots:
    """Return an election with ballots."""
    return BenchWithBallots(PARAMETERS, LISTS, BALLOTS)


@pytest.fixture
def compare(benchmark: BenchmarkFixture) -> Compare:
    """Return a function that measures a task, notes the naive way's time as a ratio, and returns the task's result."""

    def run(task: Task, naive: Task, count: int = 1) -> object:
        least = time_interleaved({"naive": naive, "task": task}, 1 if benchmark.disabled else _ROUNDS)
        figure = TimingComparison(least["task"] / count, least["naive"])
        benchmark.extra_info["times_naive"] = round(figure.times, 2)
        benchmark.extra_info["ms_for_one"] = round(figure.seconds * 1000, 4)
        return benchmark(task)

    return run
