# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark of the demo runs, and compares medians."""

from __future__ import annotations

import sys

import pytest
from benchmarks.demo import main, table


def test_demo_benchmark_table_shows_ratio_of_medians() -> None:
    assert table({"this": [1, 9, 2], "other": [8, 7, 30]}).splitlines()[2:] == [
        "| this | 1.0, 9.0, 2.0 | 2.0 | 0.25 |",
        "| other | 8.0, 7.0, 30.0 | 8.0 | 1.00 |",
    ]


@pytest.mark.exhaustive
def test_demo_benchmark_runs_both_installations(capsys) -> None:
    main([sys.prefix, "--runs", "1", "--parameters", "toy-512", "--voters", "1"])
    assert [row.split()[1] for row in capsys.readouterr().out.splitlines()[2:]] == ["this", "other"]
