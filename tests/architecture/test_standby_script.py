# SPDX-License-Identifier: GPL-3.0-or-later
"""What `scripts/standby.sh` does before the demonstration starts."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


@pytest.mark.smoke
@pytest.mark.skipif(sys.platform != "linux", reason="the demonstration needs Linux")
def test_help_and_wrong_options_install_nothing(tmp_path: Path) -> None:
    script, installs = shutil.copy(ROOT / "scripts/standby.sh", tmp_path), 77
    (tmp_path / "parts").mkdir()
    (tmp_path / "parts/programs.sh").write_text(f"exit {installs}\n")
    for status, lines in {
        0: ("-h", "--takeovers 3 --help"),
        2: ("--takeover 3", "--takeovers", "--takeovers 0", "--takeovers 21"),
        installs: ("", "--takeovers 1", "--takeovers=15", "--takeovers 20"),
    }.items():
        for line in lines:
            done = subprocess.run(
                ["/bin/sh", script, *line.split()], capture_output=True, text=True, check=False
            )
            assert done.returncode == status, line
            assert ("--takeovers N" in done.stdout + done.stderr) == (status != installs)
