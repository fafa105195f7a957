# SPDX-License-Identifier: GPL-3.0-or-later
"""The processor time of a cast on a roll of 1,000, in this checkout and in another, which take turns."""

from __future__ import annotations

import inspect
import os
import statistics
import subprocess
import sys
import time
from contextlib import ExitStack, suppress
from importlib import import_module
from pathlib import Path

from benchmarks.board_day import ROOT
from benchmarks.compare_checkouts import measure, processor_seconds

from evote import Choice, SqlBoard, encrypt_ballot, keys
from evote.manifest import Contest, toy_draft
from evote.testing import play_trustees

ROLL, ROUNDS, EACH = 1000, 9, 20


def serve(checkout: Path) -> None:
    """Answer each line of the standard input with the seconds of a cast."""
    if not Path(inspect.getfile(SqlBoard)).is_relative_to(checkout):
        sys.exit(f"{checkout} is no checkout of evote.")
    with suppress(ImportError):  # so that a toy key pays for every guard of a real vote
        rules = inspect.getmodule(import_module("evote.board.gaps").applies_to)
        rules._MODES = ("REAL", "TEST")  # noqa: SLF001
    draft = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1))
    opens = int(time.time()) - 60
    draft = draft.replace(
        timetable=draft.timetable.replace(opens=opens, closes=opens + 7200, grace_ends=opens + 7200)
    )
    deal, voters = keys.deal_keys(draft), [str(number) for number in range(ROLL)]
    secret = keys.propose_seal(draft, deal.record, keys.run_drill(deal), voters)
    board = SqlBoard.create(secret, os.environ["VOTES_DATABASE"])
    play_trustees(board, deal, time.time())
    for _ in sys.stdin:
        slots = {voter: board.slot(voter, "council") for voter in (voters.pop() for _ in range(EACH))}
        ballots = [
            (one, encrypt_ballot(board.election, slots[one], Choice.list("blue")).to_bytes()) for one in slots
        ]
        seconds = processor_seconds(lambda sent=ballots: [board.cast(*one, time.time()) for one in sent])
        print(seconds / EACH, flush=True)  # noqa: T201


def compare(other: Path, urls: list[str]) -> tuple[float, float, float]:
    """Return the median seconds here and there, and the median of their ratios. Each gets an empty database."""
    with ExitStack() as stack:
        processes = [
            stack.enter_context(
                subprocess.Popen(
                    [sys.executable, "-B", "-m", __spec__.name, checkout],
                    cwd=ROOT,
                    env=os.environ | {"PYTHONPATH": str(checkout / "src"), "VOTES_DATABASE": url},
                    stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE,
                    text=True,
                )
            )
            for checkout, url in zip((ROOT, other), urls, strict=True)
        ]
        _warm_up, *pairs = ([measure(process) for process in processes] for _ in range(1 + ROUNDS))
    here, there = map(statistics.median, zip(*pairs, strict=True))
    return here, there, statistics.median(ours / theirs for ours, theirs in pairs)


if __name__ == "__main__":
    serve(Path(sys.argv[1]))
