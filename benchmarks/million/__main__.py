# SPDX-License-Identifier: GPL-3.0-or-later
"""The command: check the arguments, run the remaining steps, and report."""

from __future__ import annotations

import argparse
import shutil
import sys
from collections.abc import Sequence
from dataclasses import replace
from importlib.util import find_spec
from pathlib import Path

from benchmarks import million
from benchmarks.million.measuring import measure
from benchmarks.million.report import report
from benchmarks.million.run import FILE, Plan, Run
from benchmarks.million.steps import STEPS

_SIZES = range(100, 1 << 20)  # a roll has no more lines
_DISK_PER_BALLOT = 42_000  # at 3072 bits, while the closing rewrites the box


def _start_or_resume(folder: Path, plan: Plan) -> Run:
    if (folder / FILE).exists():
        if (run := Run.read(folder)).plan != plan:
            raise SystemExit(f"{folder} holds another run: {run.plan}.")
        return run
    folder.mkdir(parents=True, exist_ok=True)
    if any(folder.iterdir()):
        raise SystemExit(f"{folder} is not empty.")
    if (fitting := shutil.disk_usage(folder).free // _DISK_PER_BALLOT) < plan.ballots:
        raise SystemExit(f"This disk has room for about {fitting:,} ballots.")
    return Run(plan)


def _comparable_run(folder: Path, plan: Plan) -> Run:
    if (folder / FILE).exists():
        run = Run.read(folder)
        if run.steps.keys() == STEPS.keys() and replace(run.plan, ballots=plan.ballots) == plan:
            return run
    raise SystemExit(f"{folder} holds no finished run with the same options.")


def main(arguments: Sequence[str] | None = None) -> None:
    parser = argparse.ArgumentParser(
        description=million.__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("folder", type=Path)
    parser.add_argument("--ballots", type=int, default=1_000_000)
    parser.add_argument("--cast-all", action="store_true", help="not only the first and the last hundredth")
    parser.add_argument("--parameters", choices=("evote-3072", "toy-512"), default="evote-3072")
    parser.add_argument("--against", type=Path, metavar="FOLDER", help="a smaller run, for the ratios")
    chosen = parser.parse_args(arguments)
    if chosen.ballots not in _SIZES:
        parser.error(f"--ballots must be from {_SIZES[0]} to {_SIZES[-1]}")
    if not find_spec("distributed"):
        parser.error("the last step needs Dask: pip install distributed")
    folder, plan = chosen.folder.resolve(), Plan(chosen.ballots, chosen.parameters, chosen.cast_all)
    smaller = chosen.against and _comparable_run(chosen.against, plan)
    run = _start_or_resume(folder, plan)
    for number, name in enumerate(STEPS, 1):
        if name not in run.steps:
            sys.stderr.write(f"Step {number} of {len(STEPS)}: {name}\n")
            resumed, run.started = run.started == name, name
            run.save(folder)
            run.steps[name] = measure(folder, name, resumed=resumed)
            run.save(folder)
    sys.stdout.write(report(run, smaller))


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit("Interrupted; run the same command again to resume.")
