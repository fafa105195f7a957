# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures that restore the toy election of scenario.py to the state before any of its steps."""

from __future__ import annotations

import pytest
import time_machine

from fault_injection.scenario import NOW, STEPS, Step, run_scenario, step_index, working_in
from fault_injection.sweep import memoising
from support.folders import copy_folder
from support.shared import built_once


@pytest.fixture(scope="session")
def snapshots(tmp_path_factory):
    """The working folder as it was before each step, by step number."""
    base = built_once(tmp_path_factory, "snapshots", memoising()(run_scenario))
    return [base / str(number) for number in range(len(STEPS))]


@pytest.fixture
def before(snapshots, tmp_path, monkeypatch, state_home):
    """A function that restores the working folder to the state before a named step, and returns that step."""

    def go(beginning: str, which: int = 0) -> Step:
        copy_folder(snapshots[step_index(beginning, which)], ".")
        return STEPS[step_index(beginning, which)]

    with working_in(tmp_path), time_machine.travel(NOW, tick=False):
        yield go
