# SPDX-License-Identifier: GPL-3.0-or-later
"""How long `evote --help` takes, against importing click and rich: python -m benchmarks.cli_startup"""

from __future__ import annotations

import statistics
import subprocess
import sys
import time
from pathlib import Path

COMMANDS = ([Path(sys.executable).with_name("evote"), "--help"], [sys.executable, "-c", "import click, rich"])


def seconds(command) -> float:
    start = time.perf_counter()
    subprocess.run(command, check=True, capture_output=True)
    return time.perf_counter() - start


if __name__ == "__main__":
    turns = [[seconds(command) for command in COMMANDS] for _ in range(31)]
    ours, theirs = map(statistics.median, zip(*turns, strict=True))
    sys.stdout.write(f"{ours * 1000:.0f} ms against {theirs * 1000:.0f} ms: {ours / theirs:.2f} times\n")
