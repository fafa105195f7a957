# SPDX-License-Identifier: GPL-3.0-or-later
"""How long `evote demo` takes, against another installation: python -m benchmarks.demo OTHER_VENV

The demo verifies the drill twice, since the final verification relies on nothing that was done before.

The search for primes, the modulus certificate, the drill and the decryption shares use one thread per core, as in a
real election. Encrypting and casting use one process per core, if there are at least 84 ballots at 3072 bits, since
short multiplications keep the interpreter lock. Toy keys use one core.
"""

from __future__ import annotations

import argparse
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Mapping, Sequence
from pathlib import Path

RUNS = 5


def seconds(program: Path, arguments: Sequence[str]) -> float:
    """Return the wall time of one demo in a fresh folder; raise if it fails."""
    with tempfile.TemporaryDirectory(prefix="evote-benchmark-") as folder:
        environment = os.environ | {"EVOTE_STATE_HOME": str(Path(folder, "state"))}
        command = [program, "demo", Path(folder, "election"), *arguments]
        start = time.perf_counter()
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL, env=environment)
        return time.perf_counter() - start


def table(times: Mapping[str, Sequence[float]]) -> str:
    """Return a row for each installation, with the ratio of its median to that of the last."""
    medians = {name: statistics.median(runs) for name, runs in times.items()}
    *_, reference = medians.values()
    rows = [
        f"| {name} | {', '.join(f'{run:.1f}' for run in times[name])} | {median:.1f} | {median / reference:.2f} |"
        for name, median in medians.items()
    ]
    return "\n".join(["| version | seconds | median | ratio |", "|---|---|---|---|", *rows])


def main(arguments: Sequence[str]) -> None:
    """Run both demos in turns, and print the table."""
    parser = argparse.ArgumentParser(description=__doc__, epilog="Other options are passed to evote demo.")
    parser.add_argument("other", type=Path, help="a virtual environment with another version of evote")
    parser.add_argument("--runs", type=int, default=RUNS)
    options, passed = parser.parse_known_args(arguments)
    programs = {"this": Path(sys.executable).with_name("evote"), "other": options.other / "bin" / "evote"}
    if missing := [str(program) for program in programs.values() if not program.is_file()]:
        parser.error(f"not found: {', '.join(missing)}")
    times: dict[str, list[float]] = {name: [] for name in programs}
    for _ in range(options.runs):
        for name, program in programs.items():
            times[name].append(seconds(program, passed))
            sys.stderr.write(f"{name}: {times[name][-1]:.1f} s\n")
    sys.stdout.write(table(times) + "\n")


if __name__ == "__main__":
    main(sys.argv[1:])
