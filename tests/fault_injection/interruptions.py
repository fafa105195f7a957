# SPDX-License-Identifier: GPL-3.0-or-later
"""Ctrl-C at random moments of real processes: one sentence, no traceback, no accusation, and a second run succeeds (ANS-2).

    PYTHONPATH=tests:. python -m fault_injection.interruptions [TIMES]

The signal goes to the whole group of processes, as from a terminal. Moments are drawn from when `evote` has taken the signal
over, which is the first thing that it does, until a run without any would end.
"""

from __future__ import annotations

import functools
import os
import random
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ProcessPoolExecutor
from multiprocessing import get_context
from pathlib import Path

from cli.conftest import write_shares
from fault_injection.scenario import command, working_in
from fault_injection.sweep import memoising
from support.filled_box import FilledBox
from support.waiting import DEADLINE

PROGRAM = "from evote.__main__ import interrupts, main; interrupts.install(); print(flush=True); main()"
SENTENCE = "evote: Could not be checked or finished: Interrupted; run the command again to resume.\n"
DECRYPT = "tally decrypt e --share e/shares/{0}.share --code-file e/shares/{0}.code"
LINES = ("publish e --now", "integrity e", "close e", "tally start e", DECRYPT.format("garnier"), "tally finish e", "verify e/record")  # fmt: skip


def _run(line: str, after: float | None = None) -> tuple[int, str, str, float]:
    """Run a command in a new process, interrupted `after` so many seconds; return status, output and duration."""
    words = [sys.executable, "-c", PROGRAM, *shlex.split(line)]
    pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    with subprocess.Popen(words, text=True, start_new_session=True, **pipes) as process:
        process.stdout.readline()
        start = time.monotonic()
        if after is not None:
            time.sleep(after)  # noqa: TID251 - only the timing tier runs this
            os.killpg(process.pid, signal.SIGINT)
        try:
            out, err = process.communicate(timeout=DEADLINE)
        finally:
            process.kill()
    return process.returncode, out, err, time.monotonic() - start


def _interrupt_once(base: Path, seconds: list[float], number: int) -> str:
    place = number % len(LINES)
    with tempfile.TemporaryDirectory(dir=base) as folder, working_in(Path(folder)):
        shutil.copytree(base / str(place), ".", dirs_exist_ok=True)
        status, out, err, _ = _run(LINES[place], random.Random(number).uniform(0, seconds[place]))
        if (status, err) not in ((3, SENTENCE), (0, "")) or "NOT VERIFIED" in out or "problem" in out:
            return f"{LINES[place]}: {status} {out[-300:]} {err}"
        if status and (again := command(LINES[place])).status:
            return f"{LINES[place]}, again: {again}"
    return "one sentence" if status else "done before"


def interrupt(base: Path, times: int, ballots: int, each=map) -> Counter[str]:
    """Interrupt the commands of a count `times` times in all, and return how often each outcome occurred."""
    (base / "now").mkdir()
    seconds = []
    with working_in(base / "now"):
        write_shares(FilledBox(Path("e"), ballots, 1, workers=1).folder)
        for place, line in enumerate(LINES):
            shutil.copytree(".", base / str(place))
            status, out, err, taken = _run(line)
            assert status == 0, out + err
            seconds.append(taken)
            for other in ("moreau", "roux") if "decrypt" in line else ():
                command(DECRYPT.format(other))
    return Counter(each(functools.partial(_interrupt_once, base, seconds), range(times)))


def main(times: int = 1000) -> None:
    """Run the interruptions; one in ten uses an election large enough to start worker processes."""
    signal.signal(signal.SIGINT, signal.default_int_handler)  # a job in the background would ignore it
    found = Counter[str]()
    with memoising(), ProcessPoolExecutor(mp_context=get_context("fork")) as pool:
        for share, ballots in ((times - times // 10, 20), (times // 10, 1050)):
            with tempfile.TemporaryDirectory() as base:
                found += interrupt(Path(base), share, ballots, pool.map)
    for outcome, count in found.items():
        print(count, outcome)
    raise SystemExit(not set(found) <= {"one sentence", "done before"})


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
