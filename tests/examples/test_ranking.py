# SPDX-License-Identifier: GPL-3.0-or-later
"""examples/ranking.py counts rankings in both of its notations."""

from __future__ import annotations

import runpy

import pytest

from support.web_api import EXAMPLES


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("lines", "flags"), [("# 9: 1\n2: 3\n1: {1,2},3\n", []), ("2: --1\r\n1: 114", ["--ranks"])]
)
def test_example_counts_either_notation(lines, flags, tmp_path, monkeypatch, capsys) -> None:
    (file := tmp_path / "votes").write_text(lines)
    monkeypatch.setattr("sys.argv", ["ranking.py", str(file), *flags])
    assert runpy.run_path(str(EXAMPLES / "ranking.py"))["table"] == [[0, 0, 1], [0, 0, 1], [2, 2, 0]]
    assert capsys.readouterr().out.endswith("Schulze: 3 > 1 = 2\n")
