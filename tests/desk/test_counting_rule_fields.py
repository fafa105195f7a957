# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballot form's fields for reserved seats, a quorum of people, "None of the above", a threshold and a bonus."""

from __future__ import annotations

from fractions import Fraction
from pathlib import Path

import pytest
from django.template.loader import render_to_string

from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote.manifest import Draft, Threshold
from support.desk_client import NOW
from voting_site.desk.prepare.ballot_form import OptionForm, ballot_like
from voting_site.desk.prepare.ballot_form_to_draft import with_ballots
from voting_site.form_validation import FormError

from .test_ballot_form import page_of, read

pytestmark = pytest.mark.usefixtures("english")


def saved(draft: Draft, page=None, **fields: str) -> Draft:
    """Save the form with these fields of its first question; saving it again must change nothing."""
    page = page or page_of(draft)
    vars(page[0].parts[0]).update(fields)
    changed = with_ballots(Path(), draft, page)
    assert with_ballots(Path(), changed, page_of(changed)) == changed
    return changed


@pytest.mark.parametrize("template", ["ranking", "judgment", "board", "order"])
def test_imported_none_of_the_above_is_announced_and_can_be_made_a_candidate(template: str) -> None:
    page = page_of(draft := QUESTION_TEMPLATES[template](NOW))
    read(
        page,
        "Candidat;Date de naissance",
        "Aucun de ces candidats;",
        "Ada Roy;31/05/1970",
        "Bo Duc;31/05/1960",
    )
    shown = render_to_string(
        "desk/parts/none-of-the-above.html", {"question_form": page[0].parts[0], "key": "b0-0"}
    )
    assert "“Aucun de ces candidats” reads as a rejection" in shown
    assert 'name="b0-0-none_wins"' in shown
    draft = saved(draft, page, tie="oldest-candidate")
    (asked,) = draft.questions.values()
    assert asked.none_of_the_above == "aucun-de-ces-candidats"
    assert [option.candidates[0].age_rank for option in asked.contenders] == [2, 1]
    draft = saved(draft, none_wins="on", tie="lot")
    assert all(option.candidates for option in draft.options)
    assert not draft.needs_version_4
    assert saved(draft, none_wins="").needs_version_4


def test_none_of_the_above_in_other_words_survives_the_form_until_its_line_is_removed() -> None:
    draft = saved(QUESTION_TEMPLATES["ranking"](NOW), lines="Ada\nBo\nFurther discussion")
    name, asked = draft.question("presidence")
    draft = draft.with_question(name, asked.with_none_of_the_above("further-discussion"))
    assert saved(draft) == draft
    assert not saved(draft, lines="Ada\nBo").needs_version_4


def test_reserved_seat_goes_to_the_oldest_unless_votes_are_chosen() -> None:
    draft = saved(QUESTION_TEMPLATES["works-council"](NOW), reserved="Cadres : 1")
    assert draft.question("titulaires")[1].reserved_to == "oldest-candidate"
    assert saved(draft, reserved_to="most-votes").question("titulaires")[1].reserved_to == "most-votes"
    assert not saved(draft, reserved="").needs_version_4


def test_quorum_can_count_people() -> None:
    draft = saved(QUESTION_TEMPLATES["referendum"](NOW), quorum="1/2", quorum_of="people")
    assert draft.contests[0].questions[0].quorum_counts_people
    assert not saved(draft, quorum_of="votes").needs_version_4


def test_threshold_bonus_and_tie_for_the_youngest_are_saved_and_kept() -> None:
    draft = small_list_election(NOW).replace(regime="own-rules")
    page = page_of(draft)
    page[0].parts[0].parts = [
        OptionForm(key="b0-0-0", name="Blue", people="Ada Roy ; 31/05/1990\nBo Duc ; 31/05/1960"),
        OptionForm(key="b0-0-1", name="Green", people="Cy Lys ; 31/05/1970"),
    ]
    rules = {"threshold": "2,5", "threshold_strict": "on", "bonus_seats": "1"}
    draft = saved(draft, page, seats="2", tie_first="most-votes", tie="youngest-candidate", **rules)
    contest = draft.contests[0]
    assert (contest.threshold, contest.bonus_seats) == (Threshold.more_than(Fraction(1, 40)), 1)
    assert contest.tie_rule == ("most-votes", "youngest-candidate")
    assert [person.age_rank for one in contest.lists for person in one.candidates] == [3, 1, 2]
    contest = saved(draft, threshold="", bonus_seats="", method="sainte-lague").contests[0]
    assert (contest.threshold, contest.bonus_seats, contest.method) == (None, None, "sainte-lague")


def test_new_ballot_is_asked_for_its_bonus() -> None:
    draft = saved(small_list_election(NOW).replace(regime="own-rules"), bonus_seats="1")
    new = ballot_like(page_of(draft)[0], "full", "Staff").parts[0]
    with pytest.raises(FormError, match="Enter the bonus"):
        saved(draft, bonus_seats=new.bonus_seats)


@pytest.mark.parametrize(
    ("fields", "field_id"),
    [
        ({"threshold": "60 %"}, "b0-0-threshold"),
        ({"threshold": "five"}, "b0-0-threshold"),
        ({"bonus_seats": "900"}, "b0-0-bonus_seats"),
        ({"bonus_seats": "1", "method": "sainte-lague"}, "b0-0-bonus_seats"),
    ],
)
def test_rule_for_lists_is_refused_beside_its_field(fields: dict[str, str], field_id: str) -> None:
    with pytest.raises(FormError) as refusal:
        saved(small_list_election(NOW), **fields)
    assert refusal.value.field_id == field_id
