# SPDX-License-Identifier: GPL-3.0-or-later
"""The evening of a small election, by the commands that measure the large one."""

from __future__ import annotations

from pathlib import Path

import pytest
from benchmarks.closing_to_minutes import cast, count

TRUSTEES = 3


@pytest.mark.timing
def test_tally_benchmark_runs_from_closing_to_verified_minutes(tmp_path: Path) -> None:
    cast(tmp_path / "election", "toy-512", 60)
    evening = count(tmp_path / "election", tmp_path / "work")
    assert len(list((tmp_path / "work" / "minutes").glob("*.pdf"))) > 0
    assert {len(found) for found in evening.trustees.values()} == {TRUSTEES}
    assert 0 < evening.side_by_side < evening.in_turn
    assert "the trustees side by side" in str(evening)
