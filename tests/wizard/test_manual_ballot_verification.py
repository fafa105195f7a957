# SPDX-License-Identifier: GPL-3.0-or-later
"""The documented script that verifies one ballot runs as printed and rejects altered values."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PAGE = ROOT / "spec" / "verifier.md"


@pytest.fixture
def program(monkeypatch) -> str:
    monkeypatch.chdir(ROOT)
    (found,) = re.findall(r"```python\n(.+?)```", PAGE.read_text(encoding="utf-8"), re.DOTALL)
    return found


@pytest.mark.e2e
def test_documented_ballot_verification_script_runs_as_printed(program, capsys) -> None:
    exec(program, {})
    said = capsys.readouterr().out
    assert said.count(" = ") == 4
    assert said.endswith("nothing here says which.\n")


@pytest.mark.parametrize(
    ("right", "wrong"),
    [("c = number", "c = 1 + number"), ('ballot["weight"].to', '(1 + ballot["weight"]).to')],
)
def test_documented_ballot_verification_script_rejects_altered_values(program, right, wrong) -> None:
    assert program.count(right) == 1
    with pytest.raises(AssertionError):
        exec(program.replace(right, wrong), {})


@pytest.mark.e2e
def test_documented_ballot_verification_script_needs_only_standard_library(program) -> None:
    subprocess.run([sys.executable, "-I", "-S", "-c", program], check=True)
