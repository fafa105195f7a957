# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark of a million ballots, with a hundred and a toy key."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from benchmarks.million import steps
from benchmarks.million.__main__ import main
from benchmarks.million.report import report
from benchmarks.million.run import Measurement, Plan, Run
from benchmarks.million.steps import STEPS

from cli.conftest import succeed
from evote.box import BallotBox
from support.filled_box import CONTEST, BulkLoader, FilledBox

SMALL = ("--ballots", "100", "--parameters", "toy-512")
STEP = Measurement(wall=2, processor=1, memory=10**8, disk=0, peak_disk=0, resumed=False, note="")


@pytest.mark.timing
def test_every_step_runs(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    main([str(tmp_path / "run"), *SMALL])
    said = capsys.readouterr().out
    assert "The 98 between them were loaded" in said
    assert "equals the planned votes, blank first: [10, 50, 40]" in said
    assert "verified from nothing on two local Dask workers" in said


def test_run_resumes_at_the_failed_step(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    measure = Mock(side_effect=[STEP, SystemExit, *[STEP] * len(STEPS)])
    monkeypatch.setattr("benchmarks.million.__main__.measure", measure)
    arguments = [str(tmp_path / "run"), *SMALL]
    with pytest.raises(SystemExit):
        main(arguments)
    with pytest.raises(SystemExit, match="another run"):
        main([*arguments, "--cast-all"])
    main(arguments)
    attempts = [(call.args[1], call.kwargs["resumed"]) for call in measure.mock_calls[2:]]
    assert attempts == [(name, name == "import") for name in list(STEPS)[1:]]


def test_folder_with_other_files_is_refused(tmp_path: Path) -> None:
    (tmp_path / "election").mkdir()
    with pytest.raises(SystemExit, match="not empty"):
        main([str(tmp_path), *SMALL])


def test_report_names_steps_that_are_too_slow_too_large_or_partly_measured() -> None:
    measured = {
        "seal": replace(STEP, wall=24),
        "close": replace(STEP, processor=13, memory=3 * 10**9),
        "pack": replace(STEP, resumed=True),
    }
    plan = Plan(1000, "toy-512", cast_all=False)
    said = report(
        Run(plan, steps=measured), Run(replace(plan, ballots=100), steps=dict.fromkeys(measured, STEP))
    )
    assert "| pack (last attempt only) | 2.0 | 1.0 | 100 | 0 | 0 | unknown | unknown |" in said
    assert [line for line in said.splitlines() if "MORE" in line] == [
        "- close: a process took MORE than 2 GB",
        "- close: it took MORE than 12 times as long",
    ]


def test_loader_adds_the_marks_that_an_interruption_left_out(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("os.sync", Mock())
    filled = FilledBox(tmp_path / "election", 11, 1, workers=1)
    _, ballot = filled.next_vote()
    with (
        BulkLoader(filled.folder, Mock(side_effect=InterruptedError)) as loader,
        pytest.raises(InterruptedError),
    ):
        loader.add(loader.seal([ballot]))
    with BulkLoader(filled.folder, "v{}".format), BallotBox.open(filled.folder) as box:
        assert box.turnout() == {CONTEST: 12}


@pytest.mark.e2e
def test_finished_step_can_be_repeated(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("EVOTE_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setattr(steps, "_evote", succeed)
    for step in list(STEPS.values())[:-1]:  # the last one changes nothing
        for _ in range(2):
            step(Plan(100, "toy-512", cast_all=False))


def test_step_that_outlived_its_command_is_not_started_twice(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    Run(Plan(100, "toy-512", cast_all=False)).save(tmp_path)
    monkeypatch.setitem(STEPS, "seal", lambda _: steps.run_step("seal"))
    with pytest.raises(SystemExit, match="still running"):
        steps.run_step("seal")
