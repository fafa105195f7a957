# SPDX-License-Identifier: GPL-3.0-or-later
"""Processor time of `evote verify` and `evote results` on a small election, where fixed costs are nearly all.

    python -m benchmarks.small_election [--ballots 100] [--against OTHER/src]

The commands take turns, and each figure is the median of seven runs. The exit status is 1 if `evote results` in the
office's folder takes more than half of its time on the record alone, which it verifies in full.
"""

from __future__ import annotations

import argparse
import os
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from benchmarks.synthetic import make_record

SOURCE = Path(__file__).resolve().parent.parent / "src"
TURNS, LISTS, MAX_RATIO = 7, 5, 0.5


def processor_seconds(source: Path, state: Path, *arguments: object) -> float:
    environment = os.environ | {"PYTHONPATH": str(source), "EVOTE_STATE_HOME": str(state)}
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    command = [sys.executable, "-m", "evote", *map(str, arguments)]
    subprocess.run(command, check=True, capture_output=True, env=environment)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def measure(folder: Path, ballots: int, against: Path | None) -> dict[str, float]:
    election, state = folder / "election", folder / "state"
    make_record(election, ballots, LISTS, "evote-3072", workers=1).tally()
    record = election / "record"
    commands = {
        "verify": (SOURCE, "verify", record),  # first: it fills the cache, as the count does
        "results of the record": (SOURCE, "results", record),
        "results in the office's folder": (SOURCE, "results", election),
        "start alone": (SOURCE, "verify", "--help"),
    }
    if against:
        commands["verify, other source"] = (against, "verify", record)
    turns = [
        [
            processor_seconds(source, state / str(source == SOURCE), *words)
            for source, *words in commands.values()
        ]
        for _ in range(TURNS)
    ]
    return dict(zip(commands, map(statistics.median, zip(*turns, strict=True)), strict=True))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--ballots", type=int, default=100)
    parser.add_argument(
        "--against", type=Path, metavar="OTHER/src", help="also time another checkout's verifier"
    )
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        seconds = measure(Path(folder), options.ballots, options.against)
    for name, median in seconds.items():
        sys.stdout.write(f"{name}: {median:.2f} s, {median / seconds['verify']:.2f} of verify\n")
    ratio = seconds["results in the office's folder"] / seconds["results of the record"]
    sys.stdout.write(f"results, with the cache against without: {ratio:.2f}\n")
    raise SystemExit(int(ratio > MAX_RATIO))


if __name__ == "__main__":
    main()
