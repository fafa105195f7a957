# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-26: both verifiers, and whatever shows the result, on a meeting at which two of twelve vote."""

from __future__ import annotations

from collections import Counter
from pathlib import Path

import pytest

from evote import RecordFolder
from evote.ballot import Choice
from evote.manifest import MostVotesRule, Threshold
from evote.web._hosting.screens.result_view_models import contest_context
from records.honest import Election, sealed
from records.hostile import outcome_with
from support.questions import contest, named, question
from support.second_verifier import second_report


def two_of_twelve(folder: Path) -> Election:
    board = question([1, 1], "board", result=MostVotesRule.make(seats=1))
    meeting = contest(named("For", "Against"), board).replace(quorum=Threshold(numerator=1, denominator=4))
    world = sealed(folder, {"one-all": Counter({1: 12})}, (meeting,))
    world.open()
    world.publish([world.encrypt("one-all", Choice.answers({"q": "o1", "board": "o1"})) for _ in range(2)])
    return world


def test_nobody_is_elected_and_nothing_adopted(tmp_path) -> None:
    world = two_of_twelve(tmp_path)
    world.finish()
    second = second_report(world.record.path)
    assert second.findings == world.audit().failures == []
    assert "one.board: no quorum, blank 0; o1 2 votes; o2 0 votes" in second.notes
    assert any(note.endswith("undecided: 2 for, 0 against, 2 needed") for note in second.notes)
    page = contest_context(
        RecordFolder(world.record.path), world.election, world.election.manifest.contests[0]
    )
    assert page["is_void"]
    assert [(shown.outcome.winners, shown.decided) for shown in page["questions"]] == [((), False)] * 2


@pytest.mark.parametrize(
    ("place", "forged"),
    [pytest.param(0, {"quorum": True}, marks=pytest.mark.e2e), (1, {"vacant": 0})],
    ids=["adopted", "elected"],
)
def test_both_verifiers_refuse_a_winner_without_the_quorum(tmp_path, place: int, forged: dict) -> None:
    world = two_of_twelve(tmp_path)
    world.finish(outcome_with("one", place, winners=("o1",), **forged)(world))
    assert [failure.check for failure in world.audit().failures][:1] == ["SEA-9"]
    assert [finding[0] for finding in second_report(world.record.path).findings][:1] == ["SEA-9"]
