# SPDX-License-Identifier: GPL-3.0-or-later
"""The README's program runs, and its ways to install work."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from support.guide_blocks import block
from support.no_io import without_io

ROOT = Path(__file__).parents[2]
README = (ROOT / "README.md").read_text(encoding="utf-8")


def test_readme_python_example_prints_what_its_comments_say_without_io(capsys) -> None:
    program = block(ROOT / "README.md", "play_trustees")
    with without_io():
        exec(program, {})
    confirmed, votes = capsys.readouterr().out.splitlines()
    assert confirmed == "True"
    assert votes == program.rpartition("# ")[2].strip() == "{'council': {'blue': 2, 'green': 1}}"


@pytest.mark.e2e
@pytest.mark.merge
def test_readme_shows_the_last_lines_of_verify() -> None:
    (shown,) = re.findall(r"(?s)evote verify examples/record\n…\n(.*?)```", README)
    command = [sys.executable, "-m", "evote", "--lang", "en", "verify", "examples/record"]
    printed = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=True).stdout
    assert re.search(re.escape(shown).replace("…", "[0-9a-f]+") + r"\Z", printed)


def test_scripts_named_in_readme_are_executable() -> None:
    scripts = set(re.findall(r"\./(scripts/\w+\.sh)", README))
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
