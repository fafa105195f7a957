# SPDX-License-Identifier: GPL-3.0-or-later
"""examples/ranking.py, and the program in docs/how-to/ballots.md."""

from __future__ import annotations

import re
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


def test_program_of_the_guide_prints_what_the_guide_shows(capsys) -> None:
    guide = (EXAMPLES.parent / "docs" / "how-to" / "ballots.md").read_text(encoding="utf-8")
    program, printed = re.search(r"```python\n(.*?)```\n\n```text\n(.*?)```", guide, re.DOTALL).groups()
    exec(program, {})
    assert capsys.readouterr().out == printed
