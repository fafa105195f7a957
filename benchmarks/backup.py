# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a site's backup stops casts, and how it grows with the ballots: `python -m benchmarks.backup`.

A backup never opens a sealed ballot, so random bytes stand in for them. The site has no voter accounts.
"""

from __future__ import annotations

import argparse
import sys
import time
from concurrent.futures import ProcessPoolExecutor
from contextlib import ExitStack, closing
from multiprocessing import get_context
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests"))

from benchmarks.report import format_number, markdown_table

from support.backed_up_site import make_site
from support.filled_box import RandomBox
from support.postgres import Servers, require_programs
from voting_site.command.django_setup import django_for

REPEATS = 3
MAX_PAUSE_SECONDS, MAX_RATIO = 1, 12


class Measured(NamedTuple):
    """The longest stop of casts and the shortest durations of several backups, in seconds, and the file's size."""

    pause: float
    elapsed: float
    processor: float
    megabytes: float


def _back_up(site: Path, ballots: int) -> Measured:
    with django_for(site):
        from voting_site.backup.writing import back_up

        runs = []
        for _ in range(REPEATS):
            began, used = time.perf_counter(), time.process_time()
            backup = back_up(site.parent / "backup")
            runs.append((backup.pause, time.perf_counter() - began, time.process_time() - used))
            backup.file.unlink()
            if backup.problems or backup.ballots != ballots:
                raise RuntimeError(f"The backup is incomplete: {backup}")
    pauses, elapsed, processor = zip(*runs, strict=True)
    return Measured(max(pauses), min(elapsed), min(processor), backup.size / 1e6)


def measure(engine: str, ballots: int) -> Measured:
    """Fill an open vote's box and back its site up, in a new process because Django is set up only once."""
    with ExitStack() as stack:
        site, stores = Path(stack.enter_context(TemporaryDirectory()), "site"), ("", "")
        if engine == "postgresql":
            servers = stack.enter_context(closing(Servers(require_programs())))
            stores = servers.new("backup", segments=16).fresh_urls()
        make_site(site.parent, ELECTIONS=["election"])
        RandomBox(site / "election", ballots, 0, stores)
        with ProcessPoolExecutor(1, mp_context=get_context("spawn")) as process:
            return process.submit(_back_up, site, ballots).result()


def main() -> None:
    """Print the figures; exit with 1 if casts stop for too long or the time grows too fast."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--ballots", type=int, default=10_000, help="The second box has ten times as many.")
    parser.add_argument("--engine", choices=("sqlite", "postgresql"), help="By default both.")
    options, passed = parser.parse_args(), True
    heads = ["ballots", "casts stop, s", "backup, s", "processor, s", "file, MB"]
    for engine in [options.engine] if options.engine else ["sqlite", "postgresql"]:
        found = {count: measure(engine, count) for count in (options.ballots, 10 * options.ballots)}
        small, large = found.values()
        rows = [[f"{count:,}", *map(format_number, one)] for count, one in found.items()]
        rows.append(["ratio", *(f"{more / less:.1f}" for less, more in zip(small, large, strict=True))])
        sys.stdout.write(f"{engine}\n\n{markdown_table(heads, rows)}\n\n")
        passed &= small.pause < MAX_PAUSE_SECONDS and large.elapsed <= MAX_RATIO * small.elapsed
    raise SystemExit(0 if passed else 1)


if __name__ == "__main__":
    main()
