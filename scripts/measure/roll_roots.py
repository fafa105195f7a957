# SPDX-License-Identifier: GPL-3.0-or-later
"""Time and memory of the commands that read a whole roll, and the time of its two roots against another checkout.

    python scripts/measure/roll_roots.py OTHER [--electors 100000]

Each command is a process of its own, under a toy key and without ballots. Then 60% of the electors are marked, and the
checkouts take turns to go from that register to both roots, with nothing cached. The exit status is 1 if the roots
differ, or the median ratio of processor time exceeds 0.5.
"""

from __future__ import annotations

import argparse
import os
import sqlite3
import statistics
import subprocess
import sys
import tempfile
from contextlib import closing
from pathlib import Path
from secrets import token_urlsafe

from evote import Office, Trustee
from evote.manifest import Contest, toy_draft

ROOT = Path(__file__).resolve().parents[2]
PAIRS, MAX_RATIO = 3, 0.5
# No public call computes the roots alone, so this program uses whichever function a checkout's closing calls.
# That is why it is not among the benchmarks, which use only public names.
ROOTS = """
import importlib, pathlib, sys, time
from evote import BallotBox

acts = importlib.import_module("..vote_opening_and_closing", BallotBox.__module__)
with acts.BoxContext.open(pathlib.Path(sys.argv[1])) as context:
    election, start = context.election.id, time.process_time()
    if hasattr(acts, "read_closing_marks"):
        (root,) = (tree.root for tree in acts.read_closing_marks(context).trees.values())
    else:
        (root,) = (tree.attendance_root(election) for tree in acts.build_unit_trees(context).values())
    print(time.process_time() - start, root.hex())
"""


def run(checkout: Path, *arguments: object) -> tuple[str, float, float]:
    """Run Python with a checkout's library; return its output, processor seconds and peak megabytes."""
    with subprocess.Popen(
        [sys.executable, *map(str, arguments)],
        env=os.environ | {"PYTHONPATH": str(checkout / "src")},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        text=True,
    ) as process:
        said = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
    if status:
        sys.exit(f"A step failed. {said}")
    return said, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1000


def hold_election(folder: Path, electors: int) -> None:
    """Import, seal, open and close by command, and print the cost of each."""
    draft = toy_draft(Contest.of_lists("Council", {"A": ["Ann"], "B": ["Bob"]}, seats=1))
    office, roll = Office.create(folder, draft), folder.with_name("roll.csv")
    with roll.open("w", encoding="utf-8") as file:
        file.write("voter_id,name\n")
        file.writelines(
            f"voter-{number:07},Given{number % 500} Family{number}\n" for number in range(electors)
        )

    def measure(command: str, *more: Path) -> None:
        _, seconds, memory = run(ROOT, "-m", "evote", *command.split(), folder, *more)
        sys.stdout.write(f"evote {command}: {seconds:.1f} s, {memory:.0f} MB\n")

    # The ceremony comes first: it would read the roll, and a child inherits its parent's peak of memory.
    office.import_roll({"voter_id": name, "name": name} for name in ("Ann", "Bob", "Cyd"))
    codes = {name: token_urlsafe() for name in ("chair", "clerk", "observer")}
    files = office.deal_keys(codes, folder.with_name("shares"))
    office.drill([Trustee.open(folder, files[name], code) for name, code in codes.items()])
    measure("roll import", roll)
    for command in ("seal", "open", "close"):
        measure(command)


def compare_roots(folder: Path, other: Path) -> bool:
    """Print the times of both checkouts, and tell whether their ratio is within the limit."""
    with closing(sqlite3.connect(folder / "private" / "register.db")) as register, register:
        register.execute("UPDATE entitlements SET state = 2, voted_at = 60 WHERE substr(voter, -1) < '6'")
    ratios, roots = [], set()
    for turn in range(PAIRS):
        seconds = {}
        for checkout in (ROOT, other)[:: -1 if turn % 2 else 1]:
            taken, root = run(checkout, "-c", ROOTS, folder)[0].split()
            seconds[checkout] = float(taken)
            roots.add(root)
        ratios.append(seconds[ROOT] / seconds[other])
        sys.stdout.write(f"two roots: {seconds[ROOT]:.2f} s against {seconds[other]:.2f} s\n")
    if len(roots) > 1:
        sys.exit("The checkouts found different roots.")
    sys.stdout.write(f"median ratio {statistics.median(ratios):.2f}\n")
    return statistics.median(ratios) <= MAX_RATIO


def main() -> int:
    """Measure, and return the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", nargs="?", type=Path, help="without it, only the commands are measured")
    parser.add_argument("--electors", type=int, default=100_000)
    given = parser.parse_args()
    if given.other and not (given.other / "src" / "evote").is_dir():
        parser.error(f"{given.other} is no checkout of evote.")
    with tempfile.TemporaryDirectory() as scratch:
        os.environ["EVOTE_STATE_HOME"] = f"{scratch}/state"
        hold_election(folder := Path(scratch, "election"), given.electors)
        return int(bool(given.other) and not compare_roots(folder, given.other.resolve()))


if __name__ == "__main__":
    raise SystemExit(main())
