# SPDX-License-Identifier: GPL-3.0-or-later
"""The warning that trustees could not fetch a full ballot box."""

from __future__ import annotations

from evote import Slot
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote._core.record.roll import RegisteredVoter
from evote.manifest import KeyPolicy, Question
from evote.office.review.ballot_box_size import large_box_warnings


def test_warning_begins_near_770000_rankings_of_ten_options() -> None:
    """Such a ballot was measured at 355 kB."""
    draft = QUESTION_TEMPLATES["ranking"](0)
    contest = draft.contests[0].replace(questions=[Question.of_ranking("Leader", list("ABCDEFGHIJ"))])
    draft = draft.replace(parameters="evote-3072", contests=[contest])
    voter = RegisteredVoter("1", "Ada", (Slot(contest.id, "all", contest.id, 1),))
    assert not list(large_box_warnings(draft, lambda: [voter] * 760_000))
    (warning,) = large_box_warnings(draft, lambda: [voter] * 780_000)
    assert "at most 256 GiB" in str(warning)
    without_trustees = draft.replace(policy=KeyPolicy.server_held("vote.example.org"))
    assert not list(large_box_warnings(without_trustees, lambda: [voter] * 780_000))
