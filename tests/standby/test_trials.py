# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults before and after every commit and file change of a site with a standby; see tests/README.md."""

import random
from collections.abc import Sequence

import pytest

from support.standby.sandbox import Sandbox
from support.standby.trials.faults import FAULTS, OPERATIONS, Trial, trials_at
from support.standby.trials.runner import Runner

NEEDS_FENCE = Trial("pause", "cast: after commit of register.reserve #1")
NEEDS_CATCH_UP = Trial("kill-worker", "publication: after commit of write private/log.json #2")


def assert_all_pass(runner: Runner, trials: Sequence[Trial]) -> None:
    results = list(runner.run(trials))
    assert sorted(trial for result in results for trial in result.trials) == sorted(trials)
    failures = [f"{result.trials}: {result.broken}\n{result.logs}" for result in results if result.broken]
    assert not failures, "\n".join(failures)


@pytest.mark.exhaustive
def test_sample_passes_and_trials_fail_without_fence_or_catching_up(sandbox: Sandbox) -> None:
    """One test, since the cluster and the votes cost as much as the trials."""
    runner = Runner(sandbox, lanes=3)
    trials = sorted(trials_at(runner.record_points()))

    (unfenced,) = runner.run([NEEDS_FENCE], without="fence")
    assert "double vote" in unfenced.broken, unfenced
    (stale,) = runner.run([NEEDS_CATCH_UP], without="catch-up")
    assert stale.broken
    assert "tiles of the published log are missing" in stale.logs, stale

    random.Random(1).shuffle(trials)
    one_of_each = {(trial.fault, trial.operation): trial for trial in (*trials, NEEDS_FENCE, NEEDS_CATCH_UP)}
    assert len(one_of_each) == len(FAULTS) * len(OPERATIONS)
    assert_all_pass(runner, list(one_of_each.values()))


@pytest.mark.exhaustive
def test_every_trial_passes(sandbox: Sandbox) -> None:
    runner = Runner(sandbox, lanes=6)
    assert_all_pass(runner, trials_at(runner.record_points()))
