# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmarks of the trustee's page run, and Chromium's workers agree with Python."""

from __future__ import annotations

from pathlib import Path

import pytest
from benchmarks.browser import chromium
from benchmarks.browser_verifier import finished_record, in_chromium, in_python
from benchmarks.trustee import measure, row

from support.node import missing


@pytest.mark.timing
def test_trustee_benchmark_times_both_computations(tmp_path: Path) -> None:
    if chromium() is None:
        missing("NO CHROMIUM: install it (Debian: apt-get install chromium) to run this test")
    found = measure("toy-512", 600, tmp_path)
    assert all(min(one.python, one.chromium, one.seconds, one.workers) > 0 for one in found.values())
    assert found["ballots"].updates >= 3
    assert row("ballots", found["ballots"]).startswith("| ballots | ")


@pytest.mark.timing
def test_both_verifiers_accept_the_finished_record_and_are_timed(tmp_path: Path) -> None:
    if chromium() is None:
        missing("NO CHROMIUM: install it (Debian: apt-get install chromium) to run this test")
    record = finished_record(tmp_path, "toy-512", 3, 7)
    assert min(in_python(record), in_chromium(record)) > 0
