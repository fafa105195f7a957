# SPDX-License-Identifier: GPL-3.0-or-later
"""Encryption with proof against `phe` and two powers for each option."""

from __future__ import annotations

from functools import partial

import pytest
from benchmarks.conftest import Compare
from benchmarks.crypto_timings import BenchWithBallots
from pytest_benchmark.fixture import BenchmarkFixture

from evote._core.crypto.fixed_base_exponentiation import plain_power
from evote.ballot import base_table

pytestmark = [pytest.mark.timing, pytest.mark.benchmark(group="encryption with proof")]


def test_naive_baseline_timing(subject: BenchWithBallots, benchmark: BenchmarkFixture) -> None:
    benchmark(subject.naive.prove)


def test_encryption_timing_with_precomputed_table(subject: BenchWithBallots, compare: Compare) -> None:
    ballot = compare(partial(subject.encrypt, 1, base_table(subject.key)), subject.naive.prove)
    subject.verify_alone(ballot)


def test_encryption_timing_with_chain_of_squares(subject: BenchWithBallots, compare: Compare) -> None:
    subject.verify_alone(compare(partial(subject.encrypt, 2), subject.naive.prove))


def test_encryption_timing_without_precomputation(subject: BenchWithBallots, compare: Compare) -> None:
    subject.verify_alone(compare(partial(subject.encrypt, 3, plain_power(subject.key)), subject.naive.prove))
