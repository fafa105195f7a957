# SPDX-License-Identifier: GPL-3.0-or-later
"""QST-13: both verifiers note strike-outs of nonexistent names, and still accept the record."""

from __future__ import annotations

from collections import Counter

import pytest

from evote._core.manifest.questions import Answer
from evote.ballot import Choice
from evote.manifest import Question
from records.honest import sealed
from support.questions import contest, question
from support.second_verifier import second_report


@pytest.mark.parametrize(
    ("answer", "noted"),
    [
        pytest.param(Answer(("o1",), (2,)), False, id="a name of the list"),
        pytest.param(Answer(("o2",), (3,)), True, id="a name that the list lacks"),
        pytest.param(Answer((), (1,)), True, id="a name on a blank vote"),
    ],
)
def test_both_verifiers_warn_when_ballots_strike_out_nonexistent_candidates(
    tmp_path, monkeypatch, answer: Answer, noted: bool
) -> None:
    world = sealed(tmp_path, {"one-all": Counter({1: 5})}, (contest(question([3, 2], strike=True)),))
    world.open()
    with monkeypatch.context() as own_client:
        own_client.setattr(Question, "lawful", lambda *_: answer)
        world.publish([world.encrypt("one-all", Choice("o1"))])
    world.finish()
    for report in (world.audit(), second_report(world.record.path)):
        assert any("struck out names that do not exist" in note for note in report.notes) == noted
    assert world.audit().verified
    assert report.findings == []
