# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs trials in parallel lanes over one Patroni cluster."""

from __future__ import annotations

import os
import traceback
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass
from itertools import zip_longest
from queue import SimpleQueue
from threading import Condition
from unittest.mock import patch

from support.standby.databases import Databases
from support.standby.sandbox import Sandbox
from support.standby.trials.faults import FAULTS, OPERATIONS, Operation, Trial
from support.standby.trials.lane import Lane, add_databases
from support.standby.trials.outcome import broken_promises


@dataclass
class Result:
    """Trials that shared a vote, and so pass or fail together."""

    trials: Sequence[Trial]
    broken: dict[str, list]
    logs: str = ""


class _Failovers:
    """Fails the database over whenever every busy lane is held at its point."""

    def __init__(self, databases: Databases) -> None:
        self._databases, self._changed, self._thread = databases, Condition(), ThreadPoolExecutor(1)
        self.rejoining = self._thread.submit(bool)
        self._busy = self._held = self._done = 0

    def __enter__(self) -> None:
        with self._changed:
            self._busy += 1

    def __exit__(self, *_: object) -> None:
        with self._changed:
            self._busy -= 1

    def wait_for_one(self) -> None:
        with self._changed:
            self._held, before = self._held + 1, self._done
            while self._done == before and not (self._held == self._busy and self.rejoining.done()):
                self._changed.wait(0.2)
            if self._done == before:
                self._held, self._done = 0, before + 1
                self.rejoining.result()
                self._databases.wait_for_standby()
                self.rejoining = self._thread.submit(self._databases.rejoin, self._databases.fail_over())


def _into_votes(trials: Sequence[Trial]) -> list[list[Trial]]:
    """Give each vote one fault, and at most one trial of each operation."""
    votes = []
    for fault in FAULTS:
        columns = (
            [one for one in trials if (one.fault, one.operation) == (fault, name)] for name in OPERATIONS
        )
        votes += enumerate(list(filter(None, row)) for row in zip_longest(*columns))
    return [vote for _, vote in sorted(votes)]


class Runner:
    """Returns once each lane has its vote."""

    def __init__(self, sandbox: Sandbox, lanes: int) -> None:
        self._databases = databases = Databases(sandbox, quick=True)
        add_databases(databases, names := [f"lane{number}" for number in range(lanes)])
        sandbox.enter_context(patch.dict(os.environ, PGSERVICEFILE=str(databases.service_file)))
        self._lanes = [Lane(sandbox, databases, name) for name in names]
        self._threads, self._free, self._failovers = (
            ThreadPoolExecutor(lanes),
            SimpleQueue[Lane](),
            _Failovers(databases),
        )
        sandbox.callback(self._threads.shutdown, wait=False, cancel_futures=True)
        list(self._threads.map(Lane.prepare, self._lanes))
        for lane in self._lanes:
            self._free.put(lane)

    def record_points(self) -> list[str]:
        """Run a vote without a fault, and return the points that its workers pass."""
        lane, points = self._lanes[0], []
        lane.reset()
        for name in OPERATIONS:
            Operation(lane, name)
            lane.wait(lambda name=name: name in lane.events("completed"), f"the {name}")
            points += lane.events("point")
        assert not (broken := broken_promises(lane)), broken
        return list(dict.fromkeys(points))

    def run(self, trials: Sequence[Trial], without: str = "") -> Iterator[Result]:
        """Yield results as they come. `without` is "fence" or "catch-up"."""
        for fails_over in (False, True):  # a failover would disturb the other trials
            votes = _into_votes([trial for trial in trials if (trial.fault == "failover") == fails_over])
            for done in as_completed([self._threads.submit(self._run_vote, vote, without) for vote in votes]):
                yield done.result()
        self._failovers.rejoining.result()

    def _run_vote(self, trials: Sequence[Trial], without: str) -> Result:
        lane = self._free.get()
        try:
            with self._failovers:
                lane.reset(without, workers=2 if any(trial.fault == "kill-worker" for trial in trials) else 1)
                for trial in trials:
                    self._run_trial(lane, trial)
                broken = broken_promises(lane)
        except Exception:  # noqa: BLE001 - reported, and the other trials go on
            broken = {"unfinished": [traceback.format_exc()]}
            lane.stop()
        logs = "\n".join(
            f"--- {name}\n{server.log.read_text()[-4000:]}" for name, server in lane.servers.items()
        )
        self._free.put(lane)
        return Result(trials, broken, logs if broken else "")

    def _run_trial(self, lane: Lane, trial: Trial) -> None:
        held = Operation(lane, trial.operation, trial.point)
        if trial.fault == "failover":
            before = lane.sql("files", "SHOW port")
            self._failovers.wait_for_one()
            assert lane.sql("files", "SHOW port") != before, "the database did not fail over"
        FAULTS[trial.fault](held)
        lane.wait(held.has_ended, "the worker that was held")
        lane.wait_for_casts()
