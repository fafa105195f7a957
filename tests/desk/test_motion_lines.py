# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading a box of motions, one to a line."""

from __future__ import annotations

import pytest

from evote.manifest import QuestionContest
from voting_site.desk.prepare.motion_lines import MAX_QUESTIONS, read_motions
from voting_site.form_validation import FormError

pytestmark = pytest.mark.usefixtures("english")


def test_numbering_bullets_and_blank_lines_are_dropped() -> None:
    markers = (
        "1. ",
        "2.",
        "3) ",
        "(4) ",
        "5° ",
        "6 - ",
        "7\t",
        "8/ ",
        "a) ",
        "- ",
        " * ",
        "•",
        "\uf0b7\t",
        "9.\xa0",
    )
    text = "\r\n\xa0\r\n-\n".join(f"{marker}Motion  {at} " for at, marker in enumerate(markers))
    assert read_motions(text, "box") == [f"Motion {at}" for at in range(len(markers))]
    assert read_motions(" \n", "box") == []


def test_what_only_looks_like_numbering_is_kept() -> None:
    lines = [
        "2027 budget",
        "1.5% more",
        "A. Roy is thanked",
        "-5% on fees",
        "- 5 % on dues",
        "3 - 5 year plan",
        "1/2 price",
        "1. Old",
    ]
    assert read_motions("\n".join(lines), "box", known=["1. Old"]) == lines


def test_each_faulty_line_is_named_by_its_number() -> None:
    with pytest.raises(FormError) as raised:
        read_motions(f"1. Fees\n\n{'x' * 201}\n2. FEES\na\x07b\n{'y' * 200}", "box")
    assert [(one.field_id, str(one).split(".")[0]) for one in raised.value.all] == [
        ("box", "Line 3 has 201 characters"),
        ("box", "Line 4 repeats line 1"),
        ("box", "Line 5 contains an invisible character"),
    ]


def test_limit_is_that_of_the_manifest_less_the_other_questions() -> None:
    assert QuestionContest.model_json_schema()["properties"]["questions"]["maxItems"] == MAX_QUESTIONS
    text = "\n".join(f"Motion {number}" for number in range(50))
    assert len(read_motions(text, "box")) == 50
    with pytest.raises(FormError, match="50 motions, and this ballot holds at most 49"):
        read_motions(text, "box", others=1)
