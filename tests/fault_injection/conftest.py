# SPDX-License-Identifier: GPL-3.0-or-later
"""The toy election of scenario.py, before each of its steps."""

from __future__ import annotations

import shutil

import pytest
import time_machine

from fault_injection.scenario import NOW, STEPS, Step, hold, number_of, working_in
from fault_injection.sweep import computing_once
from support.shared import built_once


@pytest.fixture(scope="session")
def course(tmp_path_factory):
    base = built_once(tmp_path_factory, "course", computing_once()(hold))
    return [base / str(number) for number in range(len(STEPS))]


@pytest.fixture
def before(course, tmp_path, monkeypatch, state_home):
    """Return what brings the working folder to where it was before a step, and returns that step."""

    def go(beginning: str, which: int = 0) -> Step:
        shutil.copytree(course[number_of(beginning, which)], ".", dirs_exist_ok=True)
        return STEPS[number_of(beginning, which)]

    with working_in(tmp_path), time_machine.travel(NOW, tick=False):
        yield go
