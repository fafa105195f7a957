# SPDX-License-Identifier: GPL-3.0-or-later
"""Memory and processor time of the lists that are printed as PDF, for a roll and for ten times that roll.

python -m benchmarks.printed_lists --electors 9400    # about ten minutes, with the making of the votes

Memory is the most that the command and its typesetter held together.
"""

from __future__ import annotations

import argparse
import os
import resource
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

import psutil

from evote import Contest, KeyPolicy, toy_draft
from evote.manifest import PaperVoting, Timetable
from evote.web import Elections

_HOUR = 3600
_COMMANDS = {
    "attendance": ["attendance", "print", "--reason", "To sign", "--out"],
    "paper sheets": ["paper", "--print"],
}


def closed_vote(folder: Path, electors: int, contests: int, *, paper: bool) -> Path:
    """Return the folder of a vote whose online part is closed."""
    now = start = int(time.time()) // _HOUR * _HOUR - 2 * _HOUR
    votes = Elections(
        folder,
        url="https://club.example.org/votes",
        sign_in="/login",
        clock=lambda: now,
        notify=lambda _: None,
    )
    titles = [f"council{number}" for number in range(contests)]
    draft = toy_draft(
        *(Contest.of_lists(title, {"A": ["Al Roy"], "B": ["Bo Duc"]}, seats=1) for title in titles)
    )
    station = PaperVoting.make(channels=("station",), opens=start + 24 * _HOUR, ends=start + 32 * _HOUR)
    vote = votes.create(
        "council",
        draft.replace(
            policy=KeyPolicy.server_held("Club"),
            timetable=Timetable.make(opens=start, closes=start + _HOUR),
            paper=station if paper else None,
        ),
    )
    vote.office.import_roll(
        {"voter_id": f"m{number}", "name": _name(number), "contests": ";".join(titles)}
        for number in range(electors)
    )
    vote.submit()
    votes.tick()
    now += 2 * _HOUR
    votes.tick()
    return Path(str(vote.office.folder))


def _name(number: int) -> str:
    return "Jo " + "".join(chr(ord("a") + number // 26**place % 26) for place in range(4)).title()


def measure(*arguments: str) -> tuple[float, float]:
    """Run `evote`, and return its megabytes and its seconds of processor time, with those of its children."""
    before, peak = _children_seconds(), 0
    with psutil.Popen([sys.executable, "-m", "evote", *arguments], stdout=subprocess.DEVNULL) as command:
        while command.poll() is None:
            with suppress(psutil.NoSuchProcess):
                # A child that has not yet become the typesetter shares the command's memory.
                children = [child for child in command.children() if child.cmdline() != command.cmdline()]
                peak = max(peak, sum(process.memory_info().rss for process in (command, *children)))
            time.sleep(0.02)
    if command.returncode:
        raise SystemExit(command.returncode)
    return peak / 1e6, _children_seconds() - before


def _children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def main() -> None:
    """Print each command's figures at both sizes, and their ratios."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--electors", type=int, default=1500, help="on the smaller roll")
    parser.add_argument("--contests", type=int, default=1, help="in which each of them votes")
    given = parser.parse_args()
    sizes = given.electors, 10 * given.electors
    with TemporaryDirectory() as folder:
        os.environ["EVOTE_STATE_HOME"] = f"{folder}/state"
        for name, command in _COMMANDS.items():
            paper = name == "paper sheets"
            votes = [
                closed_vote(Path(folder, name, str(size)), size, given.contests, paper=paper)
                for size in sizes
            ]
            small, large = (measure(*command, f"{folder}/list.pdf", str(vote)) for vote in votes)
            for size, (megabytes, seconds) in zip(sizes, (small, large), strict=True):
                sys.stdout.write(f"{name}, {size} electors: {megabytes:.0f} MB, {seconds:.1f} s\n")
            sys.stdout.write(
                f"{name}: memory x {large[0] / small[0]:.2f}, time x {large[1] / small[1]:.1f}\n"
            )


if __name__ == "__main__":
    main()
