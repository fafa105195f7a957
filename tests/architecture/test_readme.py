# SPDX-License-Identifier: GPL-3.0-or-later
"""The README's program runs, and its ways to install work."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from evote import Ballot
from evote.proofs.ballot_validity import verify_selections

ROOT = Path(__file__).parents[2]
README = (ROOT / "README.md").read_text(encoding="utf-8")


def test_readme_python_example_runs(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    (program,) = re.findall(r"(?s)```python\n(.*?)```", README)
    monkeypatch.chdir(ROOT)
    exec(program, names := {})
    lists, size = capsys.readouterr().out.splitlines()
    assert lists == "['aph-amuf-cfdt', 'cmh-inph-snam', 'jeunes-medecins']"
    assert re.fullmatch(r"\d{4} bytes, encrypted and proved", size)
    election = names["election"]
    assert verify_selections([election.selection_item(Ballot.from_bytes(names["ballot"].to_bytes()))]) is None


def test_scripts_named_in_readme_are_executable() -> None:
    scripts = set(re.findall(r"\./(scripts/\w+\.sh)", README))
    assert len(scripts) == 4
    assert all(os.access(ROOT / one, os.X_OK) for one in scripts)


@pytest.mark.exhaustive
@pytest.mark.parametrize("source", [str(ROOT), f"git+{ROOT.as_uri()}"], ids=["path", "git"])
def test_package_installs_and_runs_with_pip_and_uvx(source: str, tmp_path: Path) -> None:
    def run(*command: str | Path) -> str:
        return subprocess.run(command, cwd=tmp_path, stdout=subprocess.PIPE, text=True, check=True).stdout

    programs, demo = tmp_path / "fresh" / "bin", ("demo", "--parameters", "toy-512", "--voters", "5")
    run(sys.executable, "-m", "venv", programs.parent)
    run(programs / "pip", "install", "--quiet", source, "uv")
    assert "\nVERIFIED\n" in run(programs / "evote", *demo)
    assert "\nVERIFIED\n" in run(programs / "uvx", "--from", source, "evote", *demo)
