# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark of the kinds of ballot runs."""

from __future__ import annotations

from dataclasses import astuple

import pytest
from benchmarks.ballots import COUNCIL, LISTS, measure_ballots, report
from benchmarks.browser import chromium

from support.node import missing
from support.questions import KINDS


@pytest.mark.exhaustive
def test_ballot_benchmark_compares_strike_outs_with_lists() -> None:
    if chromium() is None:
        missing("NO CHROMIUM: install it (Debian: apt-get install chromium) to run this test")
    found = measure_ballots("toy-512", ballots=3, rounds=1, contests={COUNCIL: KINDS[COUNCIL]})
    assert list(found) == [LISTS, COUNCIL]
    assert min(figure for one in found.values() for figure in astuple(one)) > 0
    assert found[COUNCIL].size > found[LISTS].size
    assert f"| {LISTS} | {found[LISTS].size} (1.0) |" in report(found)
