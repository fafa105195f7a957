# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure each kind of ballot beside one of ten lists and blank: bytes, proving, and verifying in a batch.

python -m benchmarks.ballots             # 3072 bits, counters of 17 bits, batches of 500
python -m benchmarks.ballots --kinds ranking-10 --ballots 50

Proving is the best of several rounds, in which the kinds take turns. It starts from the key alone, so it includes the
table of powers; the browser starts each round in a new page. Throttling does not slow a worker, so one
worker and several are compared at full speed, which includes starting the others and making their tables.

A batch takes seconds, during which a shared machine changes its speed, and the best round would favour the shorter
batch. So each is timed between two batches of lists, and the median of those ratios counts. A batch repeats a few
ballots, which saves the verifier nothing: each is read, hashed and given random exponents of its own.
"""

from __future__ import annotations

import argparse
import os
import random
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import cycle, islice
from pathlib import Path
from statistics import fmean, median
from timeit import timeit
from typing import TYPE_CHECKING

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests"))

from benchmarks.browser import bench_election, open_browser, served

from evote import Slot
from evote._core.crypto.fixed_base_exponentiation import PowerOfBase
from evote._core.manifest.contests import AnyContest
from evote._core.proofs.ballot_validity import verify_selections
from evote._core.record.ballot import Ballot
from evote.ballot import base_table, encrypt_ballot
from evote.encoding import decode_base64url
from evote.testing.demo.crypto_benchmarks import machine, time_interleaved
from support.questions import KINDS, choice_of, contest, judgment, random_answers, ranking

if TYPE_CHECKING:
    from playwright.sync_api import Browser

LISTS, COUNCIL, RANKING = "lists", "strike-outs", "ranking-10"
CONTESTS = {name: asked for name, asked in KINDS.items() if not asked.questions[0].preferential} | {
    "ranking-5": contest(ranking(5)),
    RANKING: contest(ranking(10)),
    "judgment-5": contest(judgment(5, grades=list("ABCDEF"))),
}
WORKERS = min(os.cpu_count() or 1, 4)  # as in the client
SLOWDOWN = 4
_VOTERS = 100_000  # counters of 17 bits
_DIFFERENT = 10  # ballots in a batch
_MOST_SECONDS, _MOST_TIMES = 3, 4  # the bars for a works council
_RANKING_BYTES, _RANKING_TIMES = 360_000, 12


@dataclass(frozen=True, slots=True)
class BallotFigures:
    """What one ballot costs; seconds.

    Attributes:
        size: Its bytes.
        python: To encrypt and prove it in Python.
        table: To make the table in the slowed browser, which the client does while the voter reads.
        vote: To encrypt and prove it there, after that.
        alone: Table and ballot in the browser at full speed, with one worker.
        shared: The same with up to `WORKERS`.
        batch: To read and verify it in a batch.
    """

    size: int
    python: float
    table: float
    vote: float
    alone: float
    shared: float
    batch: float

    @property
    def browser(self) -> float:
        """All the work of the browser."""
        return self.table + self.vote


class _Kind:
    """An election with one contest, and the work to measure."""

    def __init__(self, parameters: str, contest: int | AnyContest) -> None:
        self.election = bench_election(parameters, contest, _VOTERS)
        (self._contest,) = self.election.manifest.contests
        self._source = random.Random(0)

    def prove(self, powers: PowerOfBase | None = None) -> bytes:
        contest = self._contest
        slot = Slot(contest.id, contest.sections[0].id, contest.id, 1)
        choice = choice_of(random_answers(contest, self._source))
        return encrypt_ballot(self.election, slot, choice, powers=powers).to_bytes()

    def batch(self, count: int) -> list[bytes]:
        powers = base_table(self.election.key)
        return list(islice(cycle([self.prove(powers) for _ in range(min(count, _DIFFERENT))]), count))

    def verify(self, ballots: Sequence[bytes]) -> None:
        verify_selections([self.election.selection_item(Ballot.from_bytes(one)) for one in ballots])

    def prove_in(self, browser: Browser, slowdown: int, workers: int) -> tuple[float, float]:
        """Return the seconds for the table and for the ballot, which must verify."""
        with served(self.election) as address, browser.new_context() as context:
            page = context.new_page()
            page.goto(address + "ballots.html")
            context.new_cdp_session(page).send("Emulation.setCPUThrottlingRate", {"rate": slowdown})
            found = page.evaluate(
                "async (given) => (await import('./ballots.js')).measure(...given)",
                [random_answers(self._contest, self._source), workers],
            )
        self.verify([decode_base64url(found["ballot"])])
        return found["table"], found["vote"]


def _beside_lists(work: Mapping[str, Callable[[], None]], rounds: int) -> dict[str, float]:
    """Return the best time of the lists, and for other work that time multiplied by its median ratio to them."""
    lists = [timeit(work[LISTS], "gc.enable()", number=1)]
    ratios: dict[str, list[float]] = {name: [] for name in work if name != LISTS}
    for name in [*ratios] * rounds:
        seconds = timeit(work[name], "gc.enable()", number=1)
        lists.append(timeit(work[LISTS], "gc.enable()", number=1))
        ratios[name].append(seconds / fmean(lists[-2:]))
    return {LISTS: min(lists)} | {name: min(lists) * median(some) for name, some in ratios.items()}


def measure_ballots(
    parameters: str, ballots: int, rounds: int, contests: Mapping[str, AnyContest] = CONTESTS
) -> dict[str, BallotFigures]:
    """Return the figures of the ballot of lists and of each contest, with this many ballots in a batch."""
    kinds = {name: _Kind(parameters, one) for name, one in {LISTS: 10, **contests}.items()}
    batches = {name: kind.batch(ballots) for name, kind in kinds.items()}
    proving = time_interleaved({name: kind.prove for name, kind in kinds.items()}, rounds)
    verifying = _beside_lists(
        {name: partial(kind.verify, batches[name]) for name, kind in kinds.items()}, rounds
    )
    with open_browser() as browser:

        def best(slowdown: int, workers: int) -> dict[str, tuple[float, float]]:
            turns = [
                {name: kind.prove_in(browser, slowdown, workers) for name, kind in kinds.items()}
                for _ in range(rounds)
            ]
            return {name: min((turn[name] for turn in turns), key=sum) for name in kinds}

        slowed, alone, shared = best(SLOWDOWN, 1), best(1, 1), best(1, WORKERS)
    return {
        name: BallotFigures(
            len(batches[name][0]),
            proving[name],
            *slowed[name],
            sum(alone[name]),
            sum(shared[name]),
            verifying[name] / ballots,
        )
        for name in kinds
    }


def report(figures: Mapping[str, BallotFigures]) -> str:
    """Return a table in Markdown, with ratios to the ballot of lists, and which bars are met."""
    lists = figures[LISTS]
    slowed = f"in Chromium slowed {SLOWDOWN} times"
    lines = [
        (
            f"| ballot | bytes | proving in Python | {slowed} | of which the table "
            f"| at full speed | with up to {WORKERS} workers | verifying in a batch |"
        ),
        "|---|---|---|---|---|---|---|---|",
    ]
    lines += [
        f"| {name} | {one.size} ({one.size / lists.size:.1f}) "
        f"| {one.python * 1000:.0f} ms ({one.python / lists.python:.1f}) "
        f"| {one.browser:.2f} s ({one.browser / lists.browser:.1f}) | {one.table:.2f} s "
        f"| {one.alone:.2f} s ({one.alone / lists.alone:.1f}) | {one.shared:.2f} s ({one.shared / lists.alone:.1f}) "
        f"| {one.batch * 1000:.2f} ms ({one.batch / lists.batch:.1f}) |"
        for name, one in figures.items()
    ]
    bars = {}
    if council := figures.get(COUNCIL):
        bars |= {
            f"{COUNCIL}, proved in under {_MOST_SECONDS} s": council.browser < _MOST_SECONDS,
            f"{COUNCIL}, verified in at most {_MOST_TIMES} times as long": council.batch
            <= _MOST_TIMES * lists.batch,
        }
    if ranked := figures.get(RANKING):
        bars |= {
            f"{RANKING}, at most {_RANKING_BYTES} bytes": ranked.size <= _RANKING_BYTES,
            f"{RANKING}, proved in at most {_RANKING_TIMES} times as long": ranked.alone
            <= _RANKING_TIMES * lists.alone,
            f"{RANKING}, faster with several workers": WORKERS > 1 and ranked.shared < ranked.alone,
        }
    lines += ["", *(f"{bar}: {'met' if met else 'MISSED'}" for bar, met in bars.items())]
    return "\n".join(lines) + "\n"


def main() -> None:
    """Measure and print."""
    parser = argparse.ArgumentParser(description="Measure each kind of ballot.")
    parser.add_argument("--parameters", default="evote-3072")
    parser.add_argument("--ballots", type=int, default=500, help="in a batch")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--kinds", nargs="+", choices=CONTESTS, default=CONTESTS, help="beside the lists")
    given = parser.parse_args()
    contests = {name: CONTESTS[name] for name in given.kinds}
    sys.stdout.write(
        f"{given.parameters}, b = {_VOTERS.bit_length()}, {given.rounds} rounds, on {machine()['processor']}\n"
        f"Batches of {given.ballots} repeat {_DIFFERENT} ballots. In brackets: times the ballot of lists.\n\n"
    )
    sys.stdout.write(report(measure_ballots(given.parameters, given.ballots, given.rounds, contests)))


if __name__ == "__main__":
    main()
