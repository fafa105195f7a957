# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify a finished record in Chromium and with `evote verify`: python -m benchmarks.browser_verifier

The record has 24 contests, 100 ballots and a key of 3072 bits. It is made once, and kept in `build/benchmarks`.
Each side is charged the processor time of all its processes, and the least of three runs counts.
The exit status is 1 if Chromium takes more than 2.5 times the time of Python.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests"))

from benchmarks.browser import open_browser
from benchmarks.trustee import CACHE, processor_time, served

from support.simulator import LAWFUL, contest, small_world

MOST_TIMES = 2.5


def finished_record(cache: Path, parameters: str, contests: int, ballots: int) -> Path:
    """Return the record of a vote that three trustees have counted, which is made on first use."""
    folder = cache / f"finished-{parameters}-{contests}-{ballots}"
    if not folder.exists():
        unfinished = folder.with_suffix(".unfinished")
        shutil.rmtree(unfinished, ignore_errors=True)
        plan = [contest(f"c{index}") for index in range(contests)]
        votes = {f"c{index}-all": ["a"] * len(range(index, ballots, contests)) for index in range(contests)}
        world = small_world(unfinished, votes=votes, signers=LAWFUL, contests=plan, parameters=parameters)
        world.close()
        world.tally()
        unfinished.rename(folder)
    return folder / "record"


def in_python(record: Path) -> float:
    """Return the processor time of the whole command."""
    before = os.times()
    subprocess.run([sys.executable, "-m", "evote", "verify", record], check=True, capture_output=True)
    after = os.times()
    return after.children_user + after.children_system - before.children_user - before.children_system


def in_chromium(record: Path) -> float:
    """Return the processor time of a new browser, from when the page has the record's files until its verdict."""
    with served(record) as address, open_browser() as browser:
        page, session = browser.new_page(), browser.new_browser_cdp_session()
        page.goto(address)
        files = page.evaluate_handle("async () => (await import('./finished.js')).download()")
        began = processor_time(session)
        ending = page.evaluate("async (files) => (await import('./finished.js')).verify(files)", files)
        if ending != "adopted":
            raise SystemExit(f"The record has not ended; remove {record.parent}.")
        return processor_time(session) - began


def main() -> None:
    """Print both times and their ratio."""
    record = finished_record(CACHE, "evote-3072", 24, 100)
    runs = [(in_python(record), in_chromium(record)) for _ in range(3)]
    python, chromium = map(min, zip(*runs, strict=True))
    sys.stdout.write(f"Python: {python:.2f} s; Chromium: {chromium:.2f} s; ratio {chromium / python:.2f}\n")
    sys.exit(chromium / python > MOST_TIMES)


if __name__ == "__main__":
    main()
