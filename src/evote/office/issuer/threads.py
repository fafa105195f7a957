# SPDX-License-Identifier: GPL-3.0-or-later
"""Running the issuer's work on all cores. PBKDF2 and typst release the interpreter lock, so threads are enough."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import TypeVar

from evote._internal.cpu_count import free_cores

Job = TypeVar("Job")
Progress = Callable[[str, int, int], None]


def run_jobs(
    work: Callable[[Job], int], jobs: Sequence[Job], progress: Progress | None, done: int, total: int
) -> None:
    """Call `work`, which returns how many letters it did, on every job. An error or Ctrl-C drops those not begun."""
    report = progress or (lambda *_: None)
    report("letters", done, total)
    pool = ThreadPoolExecutor(free_cores())
    try:
        for count in pool.map(work, jobs):
            done += count
            report("letters", done, total)
    finally:
        pool.shutdown(cancel_futures=True)
