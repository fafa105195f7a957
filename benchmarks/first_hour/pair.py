# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs two deployments at the same time, so that whatever else slows the machine slows both."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from benchmarks.first_hour import CHECKOUT_VARIABLE, ROOT


@dataclass(frozen=True)
class Side:
    """A checkout's product and packages, under this checkout's benchmark with some command-line options."""

    checkout: Path
    options: list[str]

    def start(self) -> subprocess.Popen[str]:
        """Start the process, which calls `meet` when it is warm, when its voters are done, and with its result."""
        python = Path(sys.executable) if self.checkout == ROOT else self.checkout / ".venv/bin/python"
        if not python.exists():
            raise SystemExit(f"{self.checkout} has no .venv; run ./scripts/test.sh there.")
        sources = os.pathsep.join(str(self.checkout / folder) for folder in ("src", "site"))
        return subprocess.Popen(
            [python, "-m", "benchmarks.first_hour", "--side", *self.options],
            cwd=ROOT,
            env=os.environ | {CHECKOUT_VARIABLE: str(self.checkout), "PYTHONPATH": sources},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )


def meet(result: object = None) -> None:
    """In a side's process: hand over a result, and wait until the other side has got as far."""
    print(json.dumps(result), flush=True)  # noqa: T201
    if not sys.stdin.readline():
        raise SystemExit(1)


def run_together(*sides: Side) -> list[Any]:
    """Return the result of each side, once all have passed their checks."""
    with ExitStack() as stack:
        processes = [stack.enter_context(side.start()) for side in sides]
        _release(processes)  # warm
        _release(processes)  # done
        results = _release(processes)
        if any(process.wait() for process in processes):
            raise SystemExit("One side failed its checks.")
    return results


def _release(processes: list[subprocess.Popen[str]]) -> list[Any]:
    lines = [process.stdout.readline() for process in processes]
    if not all(lines):
        raise SystemExit("One side ended early.")
    for process in processes:
        print(file=process.stdin, flush=True)
    return [json.loads(line) for line in lines]
