# SPDX-License-Identifier: GPL-3.0-or-later
"""Question settings on the ballot page: text, majority, abstentions, joint lists and no candidates."""

from __future__ import annotations

import hashlib

import pytest

from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote._core.seats.majority_and_motion_results import motion_result
from support.desk_client import NOW, Laptop
from support.desk_data import PDF
from support.form_client import text_of

ABSENT = "Ne prend pas part au vote"


def motion(at: Laptop, **fields: object):
    """Save a new referendum with some fields of its ballot, and return the question."""
    at.begin("referendum").save({"b0-motions": "Oui ?"} | {f"b0-{name}": one for name, one in fields.items()})
    assert not at.alert
    draft = at.office.draft
    assert at.step("ballots/").save().office.draft == draft
    return draft.contests[0].questions[0]


def test_motion_text_and_attachment_can_be_saved_and_removed(at: Laptop) -> None:
    at.begin("referendum").fill({"b0-motions": "Oui ?"}).press("Give a motion other rules")
    at.save({"b0-0-details": "Article 1\n\n Article 2", "b0-0-file": ("statuts.pdf", PDF)})
    (question,) = at.office.draft.questions.values()
    assert question.details == ("Article 1", "Article 2")
    assert question.attachment.digest == hashlib.sha256(PDF).digest()
    assert at.step(f"preview/{question.attachment.file}").response.content == PDF
    assert "a longer text as a PDF" in at.step("ballots/").save({"b0-0-details": "x" * 1001}).alert
    (question,) = at.press("Remove the file").save({"b0-0-details": ""}).office.draft.questions.values()
    assert (question.details, question.attachment) == (None, None)


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("fields", "rule"),
    [
        ({"majority": "2/3", "of": "registered"}, ("2/3", "registered", "0")),
        ({"majority": "4/5", "of": "voters", "quorum": "1/4"}, ("4/5", "voters", "1/4")),
        ({"other_majority": "7 / 10", "other_quorum": "12,5 %"}, ("7/10", "valid", "1/8")),
    ],
)
def test_motion_form_saves_any_majority_fraction_base_and_quorum(
    at: Laptop, fields: dict[str, str], rule: tuple[str, ...]
) -> None:
    saved = motion(at, **fields).result
    quorum = at.office.draft.contests[0].quorum or saved.quorum
    assert (str(saved.majority.fraction), saved.of, str(quorum.fraction)) == rule
    assert not saved.quorum.numerator


@pytest.mark.parametrize("typed", ["3/2", "1/0", "101%", "half", "1/2000"])
def test_non_fraction_threshold_is_rejected(english, typed: str) -> None:
    from voting_site import form_validation as fields
    from voting_site.desk.prepare import majority_quorum_fields

    with pytest.raises(fields.FormError, match="Enter a fraction"):
        majority_quorum_fields.parse("1/2", typed, "place")


@pytest.mark.e2e
@pytest.mark.parametrize("fields", [{"abstention": True}, {"lines": "Yes\nAbstention\nNo"}])
def test_motion_form_saves_abstention_option(at: Laptop, fields: dict[str, object]) -> None:
    question = motion(at, **fields)
    assert (question.abstentions, len(question.options)) == (("abstention",), 3)


@pytest.mark.e2e
def test_abstention_checkbox_adds_and_removes_extra_abstention_option(at: Laptop) -> None:
    motion(at, abstention=True)
    (question,) = (
        at.step("ballots/").save({"b0-lines": "Yes\nNo\nNo opinion"}).office.draft.questions.values()
    )
    assert question.abstentions == ("no-opinion", "abstention")
    (question,) = (
        at.step("ballots/")
        .save({"b0-lines": "Yes\nNo", "b0-abstention": False})
        .office.draft.questions.values()
    )
    assert (question.abstentions, question.ids) == ((), ("yes", "no"))


@pytest.mark.e2e
def test_motion_with_two_abstention_options_is_saved_and_counted(at: Laptop) -> None:
    question = motion(at, lines=f"Pour\nContre\nAbstention\n{ABSENT}")
    assert sorted(question.abstentions) == ["abstention", "ne-prend-pas-part-au-vote"]
    assert ABSENT in at.step("ballots/").page.select_one("[name=b0-lines]").text
    at.open("motion", at.office.draft)
    at.step("electors/").read(b"Matricule;Nom;Mail\n1;Ada;a@example.org\n")
    rehearsal = at.step().press("Start a rehearsal").press("Close and count").office
    (outcome,) = rehearsal.count().seats[rehearsal.draft.contests[0].id].questions
    result = motion_result(question, outcome, 15)
    assert [result.votes_for, result.votes_against, result.abstentions] == [
        *outcome.votes[:2],
        sum(outcome.votes[2:]),
    ]


def test_answer_named_blank_is_rejected(at: Laptop) -> None:
    at.begin("referendum").save({"b0-motions": "Oui ?", "b0-lines": "Oui\nNon\nBlank"})
    assert "The blank vote is added for you, and counted apart." in at.alert


@pytest.mark.e2e
@pytest.mark.parametrize("stored", [False, True])
def test_majority_election_replaces_empty_selection_with_blank_option(at: Laptop, stored: bool) -> None:
    if stored:
        name, question = (draft := QUESTION_TEMPLATES["board"](NOW)).question("conseil")
        at.open("old", draft.with_question(name, question.replace(least=0, blank=False)))
        at.step("ballots/").save()
    else:
        committee = {"title": "Comité", "seats": 1, "lines": "Ada Roy\nBo Duc", "majority": "1/2"}
        at.begin("association").save(
            {"b0-motions": "Oui ?"} | {f"b0-1-{k}": one for k, one in committee.items()}
        )
    question = at.office.draft.contests[0].questions[-1]
    assert (question.least, question.blank) == (1, True)


@pytest.mark.e2e
def test_list_affiliation_and_vote_split_between_unions_survive_later_saves(at: Laptop) -> None:
    office = at.open("joint", small_list_election(NOW))
    assert "each union and its share" in at.step("ballots/").save({"b0-0-0-unions": "Alpha 70"}).alert
    assert "two unions or more" in at.save({"b0-0-0-unions": "Alpha ; 70"}).alert
    at.save({"b0-0-0-unions": "Alpha ; 70 %\nBeta ; 30", "b0-0-0-affiliation": "Gamma"})
    at.step("ballots/").read(b"Liste;Nom;Rang d'age\nLISTE A;Roy;1\n").save({"b0-0-0-name": "Avenir"})
    (joint,) = office.draft.options
    assert (joint.name, joint.affiliation) == ("Avenir", "Gamma")
    assert [(one.name, one.parts) for one in joint.unions] == [("Alpha", 70), ("Beta", 30)]


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("kind", "emptied"),
    [("lists", {}), ("board", {}), ("works-council", {"b1-0-nobody": True, "b1-0-seats": 2})],
)
def test_contest_can_be_saved_without_candidates(at: Laptop, kind: str, emptied: dict[str, object]) -> None:
    assert not at.begin(kind).save({"b0-0-nobody": True, "b0-0-seats": 2} | emptied).alert
    draft = at.office.draft
    assert [(one.has_candidates, one.questions[0].seats) for one in draft.contests[:1]] == [(False, 2)]
    assert "Nobody stands" in at.step("review/").text
    assert "Nobody stands" in at.step("preview/").text
    assert at.step("ballots/").save().office.draft == draft
    people = {"b0-0-lines": "A Roy"} if kind == "board" else {"b0-0-0-name": "A", "b0-0-0-people": "Roy ; 1"}
    assert "untick this box" in at.step("ballots/").save(people).alert
    assert at.save({"b0-0-nobody": False}).office.draft.contests[0].has_candidates


def test_question_without_candidates_requires_separate_contest(at: Laptop) -> None:
    at.begin("board").fill({"b0-0-nobody": True}).press("Add motions")
    assert "a ballot of their own" in at.save({"b0-motions": "Oui ?"}).alert


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("kind", "heading"),
    [
        ("association", "What is put to the vote?"),
        ("referendum", "What are the questions?"),
        ("board", "Who are the candidates?"),
    ],
)
def test_ballot_form_heading_matches_election_kind(at: Laptop, kind: str, heading: str) -> None:
    assert text_of(at.begin(kind).page.h1) == heading


def test_new_draft_lists_organiser_language_first(at: Laptop) -> None:
    assert at.begin("board").office.draft.languages == ("en", "fr")
