# SPDX-License-Identifier: GPL-3.0-or-later
"""Every block of docs/verify.md runs as printed, and prints what the page shows."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs" / "verify.md").read_text(encoding="utf-8")
BLOCKS = re.findall(r"(?s)```sh\n(.*?)```(?:(?:(?!```).)*```text\n(.*?)```)?", PAGE)
"""Each block of commands, with the output that the page shows for it."""
SLOW = ("pip install", "tools/verify_record.py examples/record ")
END_OF_BLOCK = "exit status of the block:"


def follow(blocks: list[tuple[str, str]], clone: Path) -> None:
    """Type the blocks into one shell, and compare what each prints and how it exits."""
    script = "".join(f"{typed}echo '{END_OF_BLOCK}' $?\n" for typed, _ in blocks)
    environment = os.environ | {
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
        "EVOTE_STATE_HOME": str(clone / "state"),
        "COLUMNS": "200",
    }
    run = subprocess.run(
        ["sh", "-uc", script], cwd=clone, env=environment, capture_output=True, text=True, check=True
    )
    results = re.findall(rf"(?s)(.*?){END_OF_BLOCK} (\d+)\n", run.stdout)
    for (typed, shown), (printed, status) in zip(blocks, results, strict=True):
        assert int(status) == ("NOT VERIFIED" in shown), typed + printed + run.stderr
        assert set(shown.splitlines()) - {"…"} <= set(printed.splitlines()), typed + printed
    assert "The opening of a sum" in results[-1][0]
    assert "SEL-4" in results[-1][0]


@pytest.mark.e2e
def test_verify_tutorial_runs_as_printed_without_its_slow_blocks(tmp_path: Path) -> None:
    for folder in ("examples", "tools"):
        (tmp_path / folder).symlink_to(ROOT / folder)
    quick = [block for block in BLOCKS if not any(command in block[0] for command in SLOW)]
    assert len(quick) == len(BLOCKS) - len(SLOW)
    follow(quick, tmp_path)


@pytest.mark.exhaustive
def test_verify_tutorial_runs_as_printed_in_a_fresh_clone(tmp_path: Path) -> None:
    subprocess.run(["git", "clone", "--quiet", ROOT, tmp_path / "clone"], check=True)
    follow(BLOCKS, tmp_path / "clone")


@pytest.mark.e2e
def test_verify_tutorial_program_prints_that_the_record_is_verified(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    program, _ = re.findall(r"(?s)```python\n(.*?)```", PAGE)  # the other runs in test_tally_page.py
    monkeypatch.chdir(ROOT)
    exec(program, {})
    assert capsys.readouterr().out == "True\n"
