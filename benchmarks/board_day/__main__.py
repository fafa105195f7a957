# SPDX-License-Identifier: GPL-3.0-or-later
"""Hold an election with a toy key on PostgreSQL behind PgBouncer, while its workers are frozen and killed.

    python -m benchmarks.board_day [--electors 94379] [--ballots 20000] [--served 1000] [--against CHECKOUT]

Most ballots are cast into two dicts, which are copied into two databases. One worker publishes them in the first, and
four in the second, where the rest are then sent over HTTP. With `--against`, a cast is also compared with that of
another checkout, without PgBouncer. The exit status is 1 unless each receipt is counted once, within all limits.
"""

from __future__ import annotations

import argparse
import os
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path

import sqlalchemy as sa
from benchmarks.board_day import cast_cost
from benchmarks.board_day.day import BATCH_AHEAD, CLOSING_AHEAD, UNFINISHED, Day
from benchmarks.board_day.workers import Workers

from support.pgbouncer import pgbouncer
from support.postgres import Servers, require_programs
from support.sql_boards import address_on

WORKERS = 4


class Report:
    """Prints each figure as it comes, with the seconds since the start."""

    def __init__(self) -> None:
        self._started = time.monotonic()
        self.is_within_limits = True

    def say(self, text: str) -> None:
        print(f"{time.monotonic() - self._started:5.0f} s  {text}", flush=True)  # noqa: T201

    def judge(self, text: str, figure: float, limit: float) -> None:
        self.say(f"{text}: {figure:.2f}, limit {limit}")
        self.is_within_limits &= figure <= limit


def hold(folder: Path, urls: list[str], given: argparse.Namespace, report: Report) -> None:
    day = Day(folder, given.electors)
    report.say(f"a secret of {given.electors:,} electors is saved and read back")
    day.load(given.ballots - given.served)
    report.say(f"{len(day.references):,} ballots are loaded")
    seconds = []
    for number, url in zip((1, WORKERS), urls, strict=True):
        day.copy_to(url)
        with Workers(number, day.file, url, BATCH_AHEAD) as workers:
            seconds.append(day.publish(workers))
            if number == 1:
                before, most = day.memory(workers)
                text = (
                    f"memory under {UNFINISHED} unfinished requests, {most >> 20} MiB against {before >> 20}"
                )
                report.judge(text, most / before, 1.25)
                continue
            text = f"publication by {WORKERS} workers, {seconds[1]:.1f} s against {seconds[0]:.1f} by one"
            report.judge(text, seconds[1] / seconds[0], 1.3)
            with workers.failing(given.seed) as failures:
                longest = day.vote(workers, given.served)
            text = f"longest wait for a receipt, with {failures['frozen']} frozen and {failures['killed']} killed"
            report.judge(text, longest, 35)
    with Workers(WORKERS, day.file, urls[1], CLOSING_AHEAD) as workers:
        day.close(workers)
    report.say("the election has ended")
    day.verify()
    report.say(
        f"both verifiers accept the record, which counts each of {len(day.references):,} receipts once"
    )


def main(arguments: list[str] | None = None) -> bool:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--electors", type=int, default=94_379)
    parser.add_argument("--ballots", type=int, default=20_000, help="0 holds no election")
    parser.add_argument("--served", type=int, default=1000, help="how many of them go through the workers")
    parser.add_argument("--against", type=lambda text: Path(text).resolve())
    parser.add_argument("--seed", type=int, default=1, help="of the failures")
    given = parser.parse_args(arguments)
    if given.ballots and not 0 < given.served < given.ballots <= given.electors:
        parser.error("give fewer served ballots than ballots, and no more ballots than electors")
    report = Report()
    with tempfile.TemporaryDirectory() as scratch, closing(Servers(require_programs())) as servers:
        os.environ["EVOTE_STATE_HOME"] = f"{scratch}/state"
        cluster = servers.new("board")
        direct = [address_on(cluster, "postgresql") for _ in range(4)]
        if given.against:
            here, there, ratio = cast_cost.compare(given.against, direct[2:])
            report.judge(f"a cast, {1000 * here:.1f} ms against {1000 * there:.1f}", ratio, 1.2)
        if given.ballots:
            with pgbouncer(servers, cluster, direct[:1], pool_mode="transaction") as port:
                urls = [
                    sa.make_url(url).set(port=port).render_as_string(hide_password=False)
                    for url in direct[:2]
                ]
                hold(Path(scratch), urls, given, report)
    return report.is_within_limits


if __name__ == "__main__":
    sys.exit(not main())
