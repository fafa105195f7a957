# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark of the circle runs."""

from __future__ import annotations

import pytest
from benchmarks.dkg import row, run


@pytest.mark.exhaustive
def test_dkg_benchmark_times_every_participant() -> None:
    found = run("toy-512", 3)
    assert all(0 < search < whole for search, whole in zip(found.searching, found.seconds, strict=True))
    assert found.rounds >= 11
    assert row("toy-512", [found]).startswith("| 512 | 3 | ")
