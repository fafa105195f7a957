# SPDX-License-Identifier: GPL-3.0-or-later
"""Only the tier `proofs` asks for Coq, and it fails without. The script sees no apt, and a stand-in for Python."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest

from proofs.coq import PROOFS

pytestmark = pytest.mark.proofs


def script(folder: Path, arguments: str, *programs: str) -> subprocess.CompletedProcess[str]:
    (path := folder / "bin").mkdir()
    for name in ("awk", "dirname", "echo", "id", "sed", "xargs", *programs):
        (path / name).symlink_to(shutil.which(name))
    for name in ("python", "pip"):
        (path / name).write_text('#!/bin/sh\necho "$@"\n')
        (path / name).chmod(0o755)
    command = [PROOFS.parent / "scripts" / "test.sh", *arguments.split()]
    settings = {"PATH": path, "VENV": folder, "TMPDIR": folder}
    return subprocess.run(command, env=settings, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("arguments", ["--tier proofs", "--tier e2e --tier=proofs", "--run-slow"])
def test_without_coq_the_script_fails_and_names_the_packages(tmp_path: Path, arguments: str) -> None:
    done = script(tmp_path, arguments)
    assert done.returncode == 1
    assert "apt-get install coq libzarith-ocaml-dev" in done.stderr
    assert done.stderr.endswith("The proofs were not checked.\n")


def test_with_coq_the_tier_needs_nothing_else(tmp_path: Path) -> None:
    done = script(tmp_path, "--tier proofs", "coqc", "ocamlfind")
    assert (done.returncode, done.stderr) == (0, "")
    assert "--tier=proofs" in done.stdout


@pytest.mark.parametrize("tier", ["default", "e2e", "timing"])
def test_other_tiers_do_not_ask_for_coq(tmp_path: Path, tier: str) -> None:
    done = script(tmp_path, f"--tier {tier}")
    assert done.returncode == 0
    assert "coq" not in done.stderr
