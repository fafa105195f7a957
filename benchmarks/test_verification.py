# SPDX-License-Identifier: GPL-3.0-or-later
"""Verification from canonical bytes against two powers for each option."""

from __future__ import annotations

from functools import partial

import pytest
from benchmarks.conftest import BALLOTS, Compare
from benchmarks.crypto_timings import BenchWithBallots, CostModel, count_multiplications
from pytest_benchmark.fixture import BenchmarkFixture

from evote.ballot import base_table

pytestmark = [pytest.mark.timing, pytest.mark.benchmark(group="verification")]


def test_naive_baseline_timing(subject: BenchWithBallots, benchmark: BenchmarkFixture) -> None:
    benchmark(subject.naive.verify)


def test_unbatched_ballot_verification_timing(subject: BenchWithBallots, compare: Compare) -> None:
    compare(partial(subject.verify_alone, subject.ballots[0]), subject.naive.verify)


def test_ballot_verification_timing_when_casting(subject: BenchWithBallots, compare: Compare) -> None:
    base_table(subject.key)
    compare(partial(subject.verify_at_cast, subject.ballots[0]), subject.naive.verify)


@pytest.mark.parametrize("size", [10, BALLOTS])
def test_batch_verification_timing_by_size(subject: BenchWithBallots, compare: Compare, size: int) -> None:
    compare(partial(subject.verify_batch, subject.ballots[:size]), subject.naive.verify, size)


@pytest.mark.parametrize("options", [2, 5, 20])
def test_batch_verification_timing_by_option_count(compare: Compare, options: int) -> None:
    subject = BenchWithBallots("evote-2048", options - 1, 20)
    compare(partial(subject.verify_batch, subject.ballots), subject.naive.verify, len(subject.ballots))


def test_cost_model_per_ballot_falls_with_batch_size(
    subject: BenchWithBallots,
) -> None:
    items = [subject.read(ballot) for ballot in subject.ballots]
    counts = [count_multiplications(items[:size]) / size for size in (1, 10, BALLOTS)]
    assert counts == sorted(counts, reverse=True)


def test_cost_model_reports_measured_over_predicted_time() -> None:
    floor = CostModel(multiplications=100, plain=2e-6, halves=1e-6, seconds=3e-4)
    assert (floor.over_plain, floor.over_halves) == (pytest.approx(1.5), pytest.approx(3.0))
