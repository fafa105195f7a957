# SPDX-License-Identifier: GPL-3.0-or-later
"""The box of motions on the ballot page: shared rules, exceptions, and the place of other questions."""

from __future__ import annotations

import pytest

from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from support.desk_client import NOW, Laptop
from support.desk_data import PDF
from support.form_client import text_of

BOARD = {"b0-1-title": "Board", "b0-1-lines": "Ada Roy\nBo Duc", "b0-1-seats": 1}


def questions(at: Laptop) -> dict:
    assert not at.alert
    return {one.title: one for one in at.office.draft.contests[0].questions}


def marked(at: Laptop) -> list[str]:
    """Return the fields in error, none of which may be folded away."""
    fields = at.page.select("[aria-invalid]")
    assert not any(one.css.closest("details:not([open])") for one in fields)
    return [one["name"] for one in fields]


def test_motions_share_their_rules_and_come_before_the_board_unless_it_is_moved(at: Laptop) -> None:
    rules = {"b0-quorum": "1/4", "b0-majority": "2/3", "b0-abstention": True}
    at.begin("association").save({"b0-motions": "1. A\n\n2. B\n3. C"} | rules | BOARD)
    *motions, board = (saved := questions(at)).values()
    assert list(saved) == ["A", "B", "C", "Board"]
    assert {(str(one.result.majority.fraction), one.ids, one.blank) for one in motions} == {
        ("2/3", ("yes", "no", "abstention"), False)
    }
    assert str(at.office.draft.contests[0].quorum.fraction) == "1/4"
    assert not board.result.majority.numerator
    at.step("ballots/").save({"b0-motions": "C\nA", "b0-3-after": 1})
    assert list(questions(at).items()) == [(title, saved[title]) for title in ("C", "Board", "A")]


def test_exceptions_follow_their_line_and_pass_to_another_only_on_request(at: Laptop) -> None:
    at.begin("referendum").fill({"b0-motions": "A\nB\nC"}).press("Give a motion other rules")
    at.fill(
        {"b0-0-majority": "2/3", "b0-0-file": ("a.pdf", PDF), "b0-1-details": "Text", "b0-2-lines": "X\nY"}
    )
    assert marked(at.save({"b0-motions": "A2\nC\nB2\nD"})) == ["b0-0-becomes", "b0-1-becomes"]
    assert marked(at.save({"b0-0-becomes": "line:A2", "b0-1-becomes": "line:A2"})) == ["b0-1-becomes"]
    saved = questions(at.save({"b0-1-becomes": "removed"}))
    assert [
        (title, str(one.result.majority.fraction), bool(one.attachment), one.details, one.ids)
        for title, one in saved.items()
    ] == [
        ("A2", "2/3", True, None, ("yes", "no")),
        ("C", "1/2", False, None, ("x", "y")),
        ("B2", "1/2", False, None, ("yes", "no")),
        ("D", "1/2", False, None, ("yes", "no")),
    ]


def test_stored_draft_is_unchanged_by_saving_and_shows_its_exceptions(at: Laptop) -> None:
    draft = QUESTION_TEMPLATES["association"](NOW)
    first, second, board, grades, *_ = (contest := draft.contests[0]).questions
    twins = [one.replace(title="1. Same") for one in (first, second)]
    draft = draft.replace(contests=[contest.replace(questions=[grades, twins[0], board, twins[1]])])
    at.open("stored", draft)
    assert [text_of(one) for one in at.step("ballots/").page.select("details[open] > .motion > summary")] == [
        "1. Same",
        "1. Same (other majority, its own quorum)",
    ]
    assert at.save().office.draft == draft
    at.step("ballots/").press("Move down").press("Move up").press("Update this list")
    assert at.save().office.draft == draft
    assert marked(at.step("ballots/").save({"b0-motions": "1. Same\nOther"})) == ["b0-3-becomes"]


@pytest.mark.e2e
def test_errors_stand_once_beside_their_field_and_nothing_typed_is_lost(at: Laptop) -> None:
    assert marked(at.begin("referendum").save({"b0-other_quorum": "xx"})) == ["b0-other_quorum", "b0-motions"]
    at.fill({"b0-motions": "A\nB\nC", "b0-other_quorum": "20%"}).press("Give a motion other rules")
    typed = {"b0-motions": "C\nA\n- B\n- b", "b0-lines": "Yes", "b0-2-other_majority": "x"}
    assert marked(at.save(typed)) == ["b0-motions", "b0-lines", "b0-2-other_majority"]
    assert at.alert.count("at least two answers") == 1
    assert at.field("b0-motions").text.split() == typed["b0-motions"].split()
    assert marked(at.save({"b0-motions": "C\nA\nB", "b0-lines": "Yes\nNo"})) == ["b0-0-other_majority"]
    assert marked(at.save({"b0-0-other_majority": "70%", "b0-1-file": ("a.pdf", b"no")})) == ["b0-1-file"]
    assert str(questions(at.save())["C"].result.majority.fraction) == "7/10"
    assert str(at.office.draft.contests[0].quorum.fraction) == "1/5"


@pytest.mark.e2e
def test_meeting_without_motions_keeps_its_board(at: Laptop) -> None:
    (board,) = questions(at.begin("association").save(BOARD)).values()
    assert board.seats == 1


@pytest.mark.e2e
def test_ballots_of_lists_are_not_asked_for_a_quorum_of_turnout(at: Laptop) -> None:
    assert not at.begin("works-council").page.find(id="b0-quorum")
    at.open("lists", small_list_election(NOW))
    assert not at.step("ballots/").page.find(id="b0-quorum")


def test_people_are_elected_by_most_votes_unless_the_organiser_asks_for_more(at: Laptop) -> None:
    (board,) = questions(at.begin("board").save({"b0-0-lines": "Ada Roy", "b0-0-seats": 1})).values()
    assert not board.result.majority.numerator
