# SPDX-License-Identifier: GPL-3.0-or-later
"""How long `evote` takes to start, for its help and for real commands, against importing click and rich.

python -m benchmarks.cli_startup
"""

from __future__ import annotations

import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

EVOTE = Path(sys.executable).with_name("evote")
BASELINE = "import click, rich"
TURNS = 11


def seconds(command) -> float:
    start = time.perf_counter()
    subprocess.run(command, check=True, capture_output=True)
    return time.perf_counter() - start


def measure(election: Path) -> dict[str, float]:
    """Return the median seconds of each command; they take turns, so that a busy machine slows all alike."""
    subprocess.run([EVOTE, "new", election, "--template", "referendum"], check=True, capture_output=True)
    commands = {
        BASELINE: [sys.executable, "-c", BASELINE],
        "evote --help": [EVOTE, "--help"],
        "evote verify --help": [EVOTE, "verify", "--help"],
        "evote status, on a draft": [EVOTE, "status", election],
    }
    turns = [[seconds(command) for command in commands.values()] for _ in range(TURNS)]
    return dict(zip(commands, map(statistics.median, zip(*turns, strict=True)), strict=True))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        medians = measure(Path(folder) / "election")
    for name, median in medians.items():
        sys.stdout.write(f"{name}: {median * 1000:.0f} ms, {median / medians[BASELINE]:.2f} times\n")
