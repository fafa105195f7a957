# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: T201
"""A crowd signs in and casts prepared ballots. Fails if a ballot is lost or doubled, or a voter gets an error.

python -m benchmarks.first_hour                  # 3,000 voters in ten minutes; then in one, with failures
python -m benchmarks.first_hour --voters 300 --seconds 60 --no-failures
python -m benchmarks.first_hour --voters 1000 --seconds 300 --against OTHER_CHECKOUT --at-most 0.8
python -m benchmarks.first_hour --voters 300 --seconds 60 --standby --against . --at-most 1.15

In the last run a worker is killed when a third have voted, and the database restarts at two thirds.
With --against, both checkouts run at once and without failures, and the ratio of their processor times is printed.
The ballots are made with private modules, so the other checkout must have `evote._core` too.

Each voter starts with an empty cache, and makes the requests of the real pages in turn. Typing and choosing take 11
seconds. With --standby, Patroni and etcd are left out, since their work does not depend on the voters.
"""

from __future__ import annotations

import argparse
import asyncio
import os
import random
import statistics
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from benchmarks.first_hour import ROOT
from benchmarks.first_hour.deployment import CONTEST, Deployment
from benchmarks.first_hour.pair import Side, meet, run_together
from benchmarks.first_hour.voter import Voter, VoterError
from benchmarks.synthetic import BallotFactory

from evote import Receipt, RecordFolder, Reference
from evote._core.proofs.ballot_validity import verify_selections
from evote._core.record.ballot import Ballot
from evote.ballot import base_table
from evote.box import BallotBox
from voting_site.serve import raise_open_file_limit

WARM_UP = 40
"""Further voters who come first, so that starting the processes is not counted as the cost of a voter."""
OUTAGE_SECONDS = 5
PATIENCE_SECONDS = 3000
VERDICT = "Nothing is lost or doubled, and no voter got an error.\n"


class Run:
    """One crowd at one election."""

    def __init__(self, deployment: Deployment, voters: int) -> None:
        self._deployment = deployment
        self._election = RecordFolder(deployment.election / "record").election()
        unit = next(unit.id for unit in self._election.manifest.counting.units if unit.contest == CONTEST)
        factory = BallotFactory(self._election)
        self._everybody = [
            Voter(number, factory.ballot(unit, number % 3), deployment.port, deployment.phones)
            for number in range(WARM_UP + voters)
        ]
        self._voters = self._everybody[WARM_UP:]
        self._powers = base_table(self._election.key)
        self._verifications: list[float] = []
        self._errors = Counter[str]()
        self._finished = -WARM_UP
        self.spent = Counter[str]()  # processor seconds of the measurement, by part

    async def warm_up(self) -> None:
        """Let the voters vote who are not measured."""
        await self._arrive(self._everybody[:WARM_UP], 2)

    async def measure(
        self, seconds: float, *, failures: bool, when_done: Callable[[], None] = lambda: None
    ) -> str:
        """Let the voters arrive at random moments within some seconds, and return the report."""
        before, start = self._deployment.processor_seconds(), time.monotonic()
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self._arrive(self._voters, seconds))
            tasks.create_task(self._sample())
            if failures:
                tasks.create_task(self._inject_failures())
        heading = (
            f"{len(self._voters)} voters arrive within {seconds:.0f} s"
            f"{', a worker is killed and the database restarts' * failures}; "
            f"done after {time.monotonic() - start:.0f} s, at a load average of {os.getloadavg()[1]:.1f}."
        )
        when_done()  # in a pair, the quicker side is charged for idling until the other has ended
        self.spent = self._deployment.processor_seconds() - before
        return "\n".join([heading, *self._waits(), *self._costs(self.spent)])

    async def _arrive(self, voters: list[Voter], seconds: float) -> None:
        async def vote(voter: Voter) -> None:
            await asyncio.sleep(random.uniform(0, seconds))
            try:
                await asyncio.wait_for(voter.vote(CONTEST), PATIENCE_SECONDS)
            except (VoterError, OSError, EOFError) as error:
                self._errors[repr(error)] += 1
            self._finished += 1

        await asyncio.gather(*map(vote, voters))

    async def _sample(self) -> None:
        """Time one verification every second, so that the unit is measured under the same load as the site."""
        while self._finished < len(self._voters):
            ballot, start = random.choice(self._voters).ballot, time.thread_time()
            verify_selections([self._election.selection_item(Ballot.from_bytes(ballot))], powers=self._powers)
            self._verifications.append(time.thread_time() - start)
            self._deployment.processor_seconds()
            await asyncio.sleep(1)

    async def _inject_failures(self) -> None:
        await self._until_finished(1 / 3)
        self._deployment.kill_worker()
        await self._until_finished(2 / 3)
        await asyncio.to_thread(self._deployment.database.stop)
        await asyncio.sleep(OUTAGE_SECONDS)
        self._deployment.database.start()  # in this thread: the server ends with the thread that started it

    async def _until_finished(self, share: float) -> None:
        while self._finished < share * len(self._voters):  # noqa: ASYNC110 - a counter, not an event
            await asyncio.sleep(0.1)

    def _waits(self) -> list[str]:
        lines = [f"{'seconds waited':16}{'median':>9}{'99%':>9}{'longest':>9}"]
        for what in ("waiting page", "sign-in code", "pages", "receipt", "in all"):
            waits = sorted(
                voter.waits.total() if what == "in all" else voter.waits[what] for voter in self._voters
            )
            lines.append(
                f"{what:16}{statistics.median(waits):9.2f}{waits[len(waits) * 99 // 100]:9.2f}{waits[-1]:9.2f}"
            )
        lines.append(
            f"{sum('waiting page' in voter.waits for voter in self._voters)} saw the waiting page; "
            f"{sum(voter.codes_requested > 1 for voter in self._voters)} asked for a second sign-in code; "
            f"the ballot page repeated a request for {sum(voter.repeats > 0 for voter in self._voters)}."
        )
        if ratios := [
            voter.waits["waiting page"] / voter.announced for voter in self._voters if voter.announced
        ]:
            lines.append(
                f"The median wait was {statistics.median(ratios):.1f} times the one first announced."
            )
        return lines

    def _costs(self, seconds: Counter[str]) -> list[str]:
        count, unit = len(self._voters), statistics.median(self._verifications)
        parts = ", ".join(f"{part} {1000 * spent / count:.1f}" for part, spent in seconds.most_common())
        requests = sum(voter.connection.requests for voter in self._voters) / count
        return [
            f"Processor time per voter: {1000 * seconds.total() / count:.1f} ms ({parts}) for {requests:.0f} requests.",
            f"That is {seconds.total() / count / unit:.1f} times one verification ({1000 * unit:.2f} ms).",
        ]

    def verify(self) -> None:
        """Close the vote; raise AssertionError unless it has each voter's ballot, and as many marks, and no more."""
        assert not self._errors, f"Voters got errors: {dict(self._errors)}"
        with BallotBox.open(self._deployment.election) as box:
            for voter in self._everybody:
                received = Receipt(Reference.parse(voter.receipt["reference"]), voter.receipt["code"])
                assert box.receipt(voter.ballot) == received
            closing = box.close_vote()  # which refuses unless there are as many ballots as marks
        assert sum(marks.voters for marks in closing.marks) == len(self._everybody)


@contextmanager
def _prepared_run(given: argparse.Namespace) -> Iterator[Run]:
    """Yield a run that is warm, and verify its election afterwards."""
    kind = Deployment
    if given.standby:  # earlier checkouts cannot import it
        from benchmarks.first_hour.standby import DeploymentWithStandby

        kind = DeploymentWithStandby
    with tempfile.TemporaryDirectory(prefix="evote-first-hour-") as folder, ExitStack() as stack:
        run = Run(kind(stack, Path(folder), WARM_UP + given.voters, given.parameters), given.voters)
        asyncio.run(run.warm_up())
        yield run
        run.verify()


def _compare(given: argparse.Namespace) -> None:
    ratios = []
    for seconds in given.seconds * given.pairs:
        options = [f"--voters={given.voters}", f"--seconds={seconds}", f"--parameters={given.parameters}"]
        ours, theirs = run_together(
            Side(ROOT, options + ["--standby"] * given.standby), Side(given.against.resolve(), options)
        )
        ratios.append(ours["seconds"] / theirs["seconds"])
        print(f"This checkout: {ours['report']}\n\n{given.against}: {theirs['report']}\n")
        print(f"Ratio: {ratios[-1]:.3f}. {VERDICT}", flush=True)
    ratio = statistics.median(ratios)
    print(f"Median ratio of processor time per voter: {ratio:.3f} ({min(ratios):.3f} to {max(ratios):.3f}).")
    if ratio > given.at_most:
        raise SystemExit(f"That is more than {given.at_most}.")


def main(arguments: list[str] | None = None) -> None:
    """Do what the command line says."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--voters", type=int, default=3000)
    parser.add_argument(
        "--seconds", type=float, nargs="+", default=[600, 60], help="of arrivals, for each run"
    )
    parser.add_argument("--parameters", default="evote-3072")
    parser.add_argument("--failures", action=argparse.BooleanOptionalAction, default=True)
    parser.add_argument("--against", type=Path, help="another checkout, with its .venv")
    parser.add_argument(
        "--standby", action="store_true", help="give this checkout a second server; no failures"
    )
    parser.add_argument("--pairs", type=int, default=1, help="how often to run against it")
    parser.add_argument("--at-most", type=float, default=float("inf"), help="fail above this median ratio")
    parser.add_argument("--side", action="store_true", help=argparse.SUPPRESS)
    given = parser.parse_args(arguments)
    if min(given.voters, given.pairs) < 1:
        parser.error("--voters and --pairs must be at least 1")
    raise_open_file_limit()
    if given.against:
        _compare(given)
    elif given.side:
        with _prepared_run(given) as run:
            meet()
            report = asyncio.run(run.measure(given.seconds[0], failures=False, when_done=meet))
            meet({"report": report, "seconds": run.spent.total()})
    else:
        for number, seconds in enumerate(given.seconds, 1):
            with _prepared_run(given) as run:
                failures = given.failures and not given.standby and number == len(given.seconds)
                print(asyncio.run(run.measure(seconds, failures=failures)), flush=True)
            print(VERDICT, flush=True)


if __name__ == "__main__":
    main()
