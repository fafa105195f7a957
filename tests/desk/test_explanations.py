# SPDX-License-Identifier: GPL-3.0-or-later
"""Explanations, warnings and error messages on the desk's ballot and review pages."""

from __future__ import annotations

import pytest

from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote.phrases import Phrase
from support.desk_client import NOW, Laptop

OLDEST = {"b0-0-seats": 1, "b0-0-tie": "oldest-candidate"}


def test_desk_explains_full_tie_break_rule(at: Laptop) -> None:
    at.open("council", QUESTION_TEMPLATES["works-council"](NOW))
    assert "the list with the most votes, then to the oldest candidate." in at.step("review/").text
    assert "first to the list with the most votes, and if" in at.step("ballots/").press("Add a list").text


@pytest.mark.e2e
@pytest.mark.parametrize(("one", "other", "odd"), [(60, 30, True), (70, 30, False), (2, 1, False)])
def test_review_page_warns_when_joint_list_split_is_not_100_percent(
    at: Laptop, one: int, other: int, odd: bool
) -> None:
    at.open("joint", small_list_election(NOW))
    at.step("ballots/").save({"b0-0-0-unions": f"Alpha ; {one}\nBeta ; {other}"})
    assert "Beta" in at.text
    assert ("not 100" in at.text) == odd


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("answers", "warned"), [("Soit\nJamais", True), ("Pour\nContre", False), ("A\nB\nC", False)]
)
def test_review_page_warns_when_motion_answers_are_not_for_and_against(
    at: Laptop, answers: str, warned: bool
) -> None:
    at.begin("referendum").save({"b0-motions": "Oui ?", "b0-lines": answers, "b0-abstention": True})
    assert ("not recognised as for and against" in at.step("review/").text) == warned


@pytest.mark.e2e
def test_bare_number_as_majority_is_rejected_with_percentage_hint(at: Laptop) -> None:
    at.begin("referendum").save({"b0-motions": "Oui ?", "b0-other_majority": "66"})
    assert "such as 66 %" in " ".join(at.alert.split())


def test_all_candidate_list_errors_are_reported_together(at: Laptop) -> None:
    first = "Ada Roy ; 31/02/1990\nBo Duc ; 32/01/1990\nCy Lys ; 1/1/1960"
    lists = {
        "b0-0-0-name": "A",
        "b0-0-0-people": first,
        "b0-0-1-name": "a",
        "b0-0-1-people": "Di Val ; 1/1/1960",
    }
    alert = at.begin("works-council").save({"b0-0-seats": 2} | lists).alert
    for fault in (
        "3 names for 2 seats",
        "“31/02/1990” is not",
        "“32/01/1990” is not",
        "twice",
        "beside that of Cy",
    ):
        assert fault in alert


@pytest.mark.e2e
def test_late_candidate_gets_age_rank_without_reentering_birth_dates(at: Laptop) -> None:
    at.begin("board").save(OLDEST | {"b0-0-lines": "Ada Roy ; 1\nBo Duc ; 2"})
    saved = "Ada Roy ; 1\nBo Duc ; 2\n"
    alert = at.step("ballots/").save({"b0-0-lines": saved + "Cy Lys ; 1/1/1970"}).alert
    assert "Cy Lys by the number of the next younger candidate, or by 3" in alert
    assert "cannot be ranked" in at.save({"b0-0-lines": saved + "Cy Lys ; 2\nDi Val ; 2"}).alert
    at.save({"b0-0-lines": saved + "Cy Lys ; 2"})
    assert [one.candidates[0].age_rank for one in at.office.draft.options] == [1, 3, 2]


@pytest.mark.e2e
@pytest.mark.parametrize("begun_as_trial", [False, True])
def test_real_election_requires_choosing_whether_to_publish_low_turnout_results(
    at: Laptop, begun_as_trial: bool
) -> None:
    at.begin("referendum", trial=begun_as_trial).save({"b0-motions": "Oui ?"})
    at.save({"opens_day": "2099-01-04", "closes_day": "2099-01-04"})
    at.read(b"Nom;Mail\nA;a@example.org\n").press("Continue").name_the_bureau()
    if begun_as_trial:  # an answer for a test does not count, so the review asks again
        at.press("This is correct").step("name/").fill(trial=False).press("Save").press("This is correct")
    assert not at.page.select("[name=small][checked]")
    assert "Choose what happens" in at.alert
    at.fill(small="publish").press("This is correct" if begun_as_trial else "Save and continue")
    assert not at.step("review/").page.select("[name=small]")
    at.step("bureau/")
    assert at.page.select_one("[name=small][checked]")["value"] == "publish"


def test_review_page_shows_already_elected_candidate_error_without_duplicate_warning(
    at: Laptop, monkeypatch: pytest.MonkeyPatch
) -> None:
    ada, bo = Phrase("Ada is elected"), Phrase("Bo is elected")
    monkeypatch.setattr("evote.office.review.candidate_checks.reelection_errors", lambda *_: [ada])
    monkeypatch.setattr("evote.office.review.candidate_checks.reelection_warnings", lambda *_: [ada, bo])
    at.open("again", small_list_election(NOW))
    notices = at.step("review/").page.select(".notice")
    assert [(one["class"][1], one.text.split()[0]) for one in notices if "is elected" in one.text] == [
        ("bad", "Ada"),
        ("wait", "Bo"),
    ]
