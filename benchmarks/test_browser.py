# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark of the browser client runs."""

from __future__ import annotations

import os

import pytest
from benchmarks.browser import chromium, measure_browser


@pytest.mark.exhaustive
def test_browser_benchmark_times_client_and_naive_method() -> None:
    if chromium() is None:
        missing = (
            pytest.fail if os.environ.get("CI") or os.environ.get("EVOTE_REQUIRE_BROWSER") else pytest.skip
        )
        missing("NO CHROMIUM: install it (Debian: apt-get install chromium) to run this test")
    found = measure_browser("evote-2048", lists=3)
    assert (found.options, found.bits) == (4, 2048)
    assert min(found.table, found.vote, found.naive, found.times) > 0
