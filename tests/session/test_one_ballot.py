# SPDX-License-Identifier: GPL-3.0-or-later
"""The page that verifies one ballot by hand runs as printed, and fails for another number."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]


def run(program: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-I", "-S", "-c", program]  # the standard library alone
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)


def test_the_page_runs_as_printed() -> None:
    page = (ROOT / "docs" / "explanation" / "one-ballot.md").read_text(encoding="utf-8")
    (program,) = re.findall(r"```python\n(.+?)```", page, re.DOTALL)
    done = run(program)
    assert done.returncode == 0, done.stderr
    assert done.stdout.count(" = ") == 4
    assert done.stdout.endswith("nothing here says which.\n")
    for right, wrong in (
        ("c = number", "c = 1 + number"),
        ('ballot["weight"].to', '(1 + ballot["weight"]).to'),
    ):
        assert program.count(right) == 1
        assert "AssertionError" in run(program.replace(right, wrong)).stderr
