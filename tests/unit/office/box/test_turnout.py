# SPDX-License-Identifier: GPL-3.0-or-later
"""Totals of attendance marks (BOX-11)."""

from __future__ import annotations

from evote.board.turnout import MarkCount, turnout_by_contest, turnout_by_hour
from evote.office.box.attendance_and_turnout import Marks, marks_by_unit
from support.small_election import FIRST, OPENS, SECOND, make_draft

COUNTS = (
    MarkCount("council", "council-north", OPENS, 2, 7),
    MarkCount("council", "council-south", OPENS, 1, 2),
    MarkCount("council", "council-north", FIRST, 2, 3),
    MarkCount("council", "council-south", SECOND, 4, 4),
)


def test_voter_turnout_is_summed_by_counting_unit_and_by_contest() -> None:
    assert list(marks_by_unit(make_draft(), COUNTS).items()) == [
        ("council-north", Marks(4, 10)),
        ("council-south", Marks(5, 6)),
        ("board", Marks(0, 0)),
    ]
    assert turnout_by_contest(make_draft(), COUNTS) == {"council": 9, "board": 0}


def test_hourly_turnout_does_not_show_hours_with_too_few_voters() -> None:
    draft = make_draft()
    draft = draft.replace(counting=draft.counting.replace(minimum=3))
    assert turnout_by_hour(draft, COUNTS) == {"council": {OPENS: 3, SECOND: 4}, "board": {}}
