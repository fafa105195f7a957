# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the trials of a site with a standby, and prints their counts. The exit status is 1 if one has failed."""

from __future__ import annotations

import argparse
import json
import random
import re
import time
from collections import Counter
from pathlib import Path

from support.standby.sandbox import Sandbox
from support.standby.trials.faults import FAULTS, OPERATIONS, Trial, trials_at
from support.standby.trials.runner import Runner


def _read(file: Path) -> tuple[list[Trial], dict[Trial, list[bool]]]:
    """Return all trials, and whether each attempt at one has passed."""
    trials, attempts = [], {}
    for line in map(json.loads, file.read_text().splitlines() if file.exists() else ()):
        trials = trials_at(line["points"]) if "points" in line else trials
        for trial in line.get("trials", ()):
            attempts.setdefault(Trial(*trial), []).append(not line["broken"])
    return trials, attempts


def _append(file: Path, line: dict) -> None:
    with file.open("a") as results:
        print(json.dumps(line, default=repr), file=results)


def _print_counts(file: Path) -> bool:
    trials, attempts = _read(file)
    tried = [trial for trial in trials if trial in attempts]
    passed = [trial for trial in tried if attempts[trial][-1]]
    good, total = (Counter((trial.fault, trial.operation) for trial in some) for some in (passed, trials))
    print(f"{'passed':14}", *(f"{name:>12}" for name in OPERATIONS))
    for fault in FAULTS:
        print(f"{fault:14}", *(f"{good[fault, name]}/{total[fault, name]}".rjust(12) for name in OPERATIONS))
    repeated = sum(not all(attempts[trial]) for trial in passed)
    print(
        f"{len(trials)} trials: {len(passed)} passed ({repeated} after an earlier failure), "
        f"{len(tried) - len(passed)} failed, {len(trials) - len(tried)} not run."
    )
    return passed == tried


def _run(options: argparse.Namespace) -> None:
    with Sandbox() as sandbox:
        sandbox.push(lambda failure, *_: print(sandbox.logs()) if failure else None)
        runner = Runner(sandbox, options.lanes)
        _append(options.results, {"points": runner.record_points()})
        trials, attempts = _read(options.results)
        trials.sort()  # files are written in no fixed order, and parts must not overlap
        random.Random(0).shuffle(trials)  # so that every part is a fair sample
        part, parts = map(int, options.part.split("/"))
        due = [
            trial
            for trial in trials[part - 1 :: parts]
            if re.search(options.only, str(trial))
            and (trial not in attempts or (options.failed and not attempts[trial][-1]))
        ]
        began, done = time.monotonic(), 0
        for result in runner.run(due, options.without):
            _append(options.results, vars(result))
            done += len(result.trials)
            verdict = f"FAILED ({', '.join(result.broken)})" if result.broken else "passed"
            print(
                f"{done}/{len(due)} {time.monotonic() - began:.0f} s {verdict}:",
                "; ".join(map(str, result.trials)),
                flush=True,
            )


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "results", type=Path, help="a file of JSON lines; trials that it has are not run again"
    )
    parser.add_argument("--counts", action="store_true", help="run nothing")
    parser.add_argument("--failed", action="store_true", help="also repeat those that failed, after a fix")
    parser.add_argument("--part", default="1/1", help="such as 2/5")
    parser.add_argument("--only", default="", help="a regular expression, such as 'pause, closing'")
    parser.add_argument(
        "--without", choices=["fence", "catch-up"], default="", help="switch a protection off"
    )
    parser.add_argument("--lanes", type=int, default=6, help="votes at once")
    options = parser.parse_args()
    if not options.counts:
        _run(options)
    raise SystemExit(not _print_counts(options.results))
