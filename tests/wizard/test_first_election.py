# SPDX-License-Identifier: GPL-3.0-or-later
"""The script `examples/election.sh`: every command a process of its own, real keys of 2048 bits."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

SCRIPT = Path(__file__).parents[2] / "examples" / "election.sh"


def script_with_smaller_key() -> str:
    """Return the script; the manifest is edited where its comment says so."""
    edit = "\nsed -i.old s/evote-3072/evote-2048/ election/manifest.json"
    script, edits = re.subn(
        r"(?m)^evote new election .*$", lambda line: line[0] + edit, SCRIPT.read_text(encoding="utf-8")
    )
    assert edits == 1
    return script


@pytest.mark.exhaustive
@pytest.mark.skipif(shutil.which("bash") is None, reason="the script needs a POSIX shell")
def test_first_election_script_runs_as_printed(tmp_path) -> None:
    (tmp_path / "bin").mkdir()
    command = tmp_path / "bin" / "evote"
    command.write_text(f'#!/bin/sh\nexec "{sys.executable}" -m evote "$@"\n')
    command.chmod(0o755)
    environment = {
        **os.environ,
        "PATH": f"{command.parent}{os.pathsep}{os.environ['PATH']}",
        "EVOTE_STATE_HOME": str(tmp_path / "state"),
    }
    run = subprocess.run(
        ["bash", "-euo", "pipefail", "-c", script_with_smaller_key()],
        cwd=tmp_path,
        env=environment,
        capture_output=True,
        text=True,
        check=False,
    )
    assert run.returncode == 0, run.stdout + run.stderr
    assert run.stderr == ""
    said = run.stdout
    assert said.count("Contributed to the drill.") == 4
    assert said.count("Posted the drill shares.") == 4
    assert "The key opens with every required quorum." in said
    assert said.count("Your ballot is in the box.") == 2
    assert "The ballot was accepted and is not due to be published yet." in said
    assert "The ballot was found in the closed box. This is a test, and its closing is unsigned." in said
    assert "ballots 3, attendance marks 3" in said
    assert "Still needed: 2 more of the committee" in said
    assert "A quorum is reached." in said
    assert "  Valid votes: 2. Blank: 1.\n" in said
    assert said.rstrip().endswith("VERIFIED")
    assert "NOT VERIFIED" not in said
