# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-16: candidate removal, overlong lists, template placeholders, empty contests and attachments."""

from __future__ import annotations

import hashlib
from pathlib import Path
from random import Random

import pytest

from evote import Office
from evote._core.manifest.templates import (
    QUESTION_TEMPLATES,
    association,
    board,
    referendum,
    small_list_election,
    works_council,
)
from evote._core.manifest.threshold import NOTHING
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.office.setup import candidate_list_editing, list_import
from evote.office.setup.election_folder_creation import create_from_rehearsal
from evote.storage import MemoryStorage
from evote.testing.demo.scripted_bureau import plan_answers
from support.forgery import refused

OPENS = 1_900_000_000
HEAD = "contest,list,candidate,age\n"
FIRST = (
    HEAD + "titulaires,Nord,Ada,1960-01-01\ntitulaires,Nord,Bea,1980-01-01\ntitulaires,Sud,Cyd,1970-01-01\n"
)
NEWCOMER = HEAD + "titulaires,Libre,Dan,1965-01-01\n"


def council(*, second: bool = False) -> Office:
    draft = works_council(OPENS)
    office = Office.create(MemoryStorage(), draft)
    office.import_lists(FIRST)
    if second:
        name, question = office.draft.question("titulaires")
        again = office.draft.with_question(
            name, question.replace(result=question.result.replace(quorum=NOTHING))
        )
        names = {"origin": f"{draft.origin}/2", "title": "CSE, second tour"}
        units = again.counting.replace(units=again.units_of("titulaires"))
        office.revise(again.replace(contests=again.contests[:1], counting=units, **names))
    return office


def ranks(office: Office) -> dict[str, int]:
    options = office.draft.question("titulaires")[1].options
    return {each.name: each.age_rank for one in options for each in one.candidates}


def test_non_interactive_list_import_reports_removed_candidates() -> None:
    office = council()
    with collect_notices() as told:
        found = office.import_lists(NEWCOMER + "titulaires,Libre,CYD,1970-01-01\n", independents="together")
    assert list(told.sentences) == [
        "Taken off the ballot: Ada, Bea (titulaires.listes).",
        "Candidacies: 1 added, 2 removed, 0 changed, 0 unchanged.",
        "Added: Libre (Membres titulaires).",
        "Removed: Nord (Membres titulaires); Sud (Membres titulaires).",
        "The file has nobody for suppleants; import its lists, or record that nobody stands (evote lists none).",
    ]
    assert (found.removed, found.kept) == ({"titulaires.listes": ("Ada", "Bea")}, {})


def test_list_import_removes_candidates_only_after_confirmation() -> None:
    office, asked = council(), []
    before = office.draft
    with refused(ParameterError, "MAN-16"):
        list_import.import_lists(office.folder, NEWCOMER.encode(), removing=asked.append)
    assert list(map(str, asked)) == ["This takes off the ballot: Ada, Bea, Cyd (titulaires.listes)."]
    assert office.draft == before
    list_import.import_lists(office.folder, NEWCOMER.encode(), removing=lambda _: True)
    assert ranks(office) == {"Dan": 1}


def test_list_import_replaces_template_candidates_without_confirmation() -> None:
    office = Office.create(MemoryStorage(), works_council(OPENS))
    assert list_import.import_lists(office.folder, FIRST.encode(), removing=pytest.fail).removed == {}


def test_second_round_list_import_keeps_first_round_lists() -> None:
    office = council(second=True)
    with collect_notices() as told:
        found = office.import_lists(NEWCOMER)
    assert ranks(office) == {"Ada": 1, "Cyd": 2, "Bea": 3, "Dan": None}
    assert (found.removed, found.kept) == ({}, {"titulaires.listes": ("Nord", "Sud")})
    assert "dates of birth: Dan." in "".join(told.sentences)
    office.import_lists(HEAD + "titulaires,Libre,Dan,2\n")
    assert ranks(office) == {"Ada": 1, "Dan": 2, "Cyd": 3, "Bea": 4}
    withdrawn = list_import.import_lists(office.folder, FIRST.encode(), add=False)
    assert withdrawn.removed == {"titulaires.listes": ("Dan",)}


def test_second_round_import_adds_new_candidate_to_existing_list() -> None:
    office = council(second=True)
    before = office.draft.contest("titulaires").questions[0].options[1]
    found = office.import_lists(HEAD + "titulaires,sud,Eve,1\n", removing=pytest.fail)
    assert ranks(office) == {"Eve": 1, "Ada": 2, "Cyd": 3, "Bea": 4}
    after = found.contests["titulaires.listes"][1]
    assert [one.name for one in after.candidates] == ["Cyd", "Eve"]
    assert (after.replace(candidates=before.candidates), found.kept) == (
        before,
        {"titulaires.listes": ("Nord",)},
    )
    assert office.import_lists(HEAD + "titulaires,Sud,Eve,1\n").removed == {"titulaires.listes": ("Cyd",)}


def test_election_whose_log_origin_ends_in_2_is_not_treated_as_second_round() -> None:
    office = Office.create(
        MemoryStorage(), small_list_election(OPENS).replace(origin="vote.example.org/college/2")
    )
    assert office.import_lists(HEAD + "comite,Nord,Ada,1\n", removing=pytest.fail).kept == {}
    assert office.import_lists(HEAD + "comite,Sud,Bea,1\n").removed == {"comite": ("Ada",)}


def test_list_import_in_add_mode_removes_template_placeholder_lists() -> None:
    """They would get other age ranks, and so pass for real candidates."""
    office = Office.create(MemoryStorage(), small_list_election(OPENS))
    office.import_lists(HEAD + "comite,Nord,Ada,1\n", add=True)
    office.import_lists(HEAD + "comite,Sud,Bea,1\n", add=True)
    assert [one.name for one in office.draft.options] == ["Nord", "Sud"]


def test_existing_candidates_keep_age_order_when_list_grows() -> None:
    office = council(second=True)
    office.import_lists(HEAD + "titulaires,Sud,Cyd,1970-01-01\ntitulaires,Sud,Eve,1969-01-01\n")
    assert ranks(office) == {"Ada": 1, "Cyd": 2, "Bea": 3, "Eve": None}  # older or younger than Ada?


def test_newcomer_by_date_is_ranked_where_nobody_who_stays_can_come_between() -> None:
    office = council(second=True)
    office.import_lists(HEAD + "titulaires,Nord,Bea,1980-01-01\ntitulaires,Nord,Eve,1990-01-01\n")
    assert ranks(office) == {"Cyd": 1, "Bea": 2, "Eve": 3}


def test_maximum_selections_follow_number_of_imported_candidates() -> None:
    office = Office.create(MemoryStorage(), board(OPENS))
    for number, most in ((1, 1), (5, 3)):
        office.import_lists(HEAD + "".join(f"conseil,,P{age},{age}\n" for age in range(1, number + 1)))
        assert office.draft.question("conseil")[1].most == most


def test_works_council_list_with_more_candidates_than_seats_is_rejected() -> None:
    office = council()
    five = "".join(f"titulaires,Nord,P{age},{age}\n" for age in range(1, 6))
    with pytest.raises(ParameterError, match=r"line 2.*Nord .* 5 names for 4 seats"):
        office.import_lists(HEAD + five)
    other = Office.create(MemoryStorage(), small_list_election(OPENS))
    other.import_lists(HEAD + five.replace("titulaires", "comite"))
    assert other.check_list()[0].right


@pytest.mark.parametrize("origin", ["vote.example.org/cse", "vote.example.org/college/2"])
def test_checklist_and_sealing_reject_list_with_more_candidates_than_seats(origin: str) -> None:
    draft = works_council(OPENS).replace(origin=origin)
    name, question = draft.question("suppleants")
    office = Office.create(
        MemoryStorage(), draft.with_question(name, question.replace(result=question.result.replace(seats=3)))
    )
    office.import_roll("voter_id,name,contests\n1,Ada,titulaires;suppleants\n")
    assert "4 names for 3 seats" in str(office.check_list()[0].failure)
    with refused(ParameterError, "MAN-16"):
        office.seal()


@pytest.mark.parametrize(
    "template", [small_list_election, works_council, board, QUESTION_TEMPLATES["order"], association]
)
def test_template_placeholder_candidates_are_rejected_in_real_election(template) -> None:
    office = Office.create(MemoryStorage(), template(OPENS))
    assert office.check_list()[0].right
    office.revise(office.draft.replace(mode="REAL"))
    assert "invented candidates of the template" in str(office.check_list()[0].failure)
    contests = ";".join(one.id for one in office.draft.contests)
    office.import_roll(f"voter_id,name,contests\n1,Ada,{contests}\n")
    with refused(ParameterError, "MAN-16"):
        office.seal()


def test_real_candidate_may_share_name_with_template_placeholder() -> None:
    office = Office.create(MemoryStorage(), small_list_election(OPENS).replace(mode="REAL"))
    name = office.draft.options[0].candidates[0].name
    office.import_lists(HEAD + f"comite,a,Ada,1\ncomite,a,{name},2\n")
    assert office.check_list()[0].right


@pytest.mark.parametrize(("template", "contest"), [(small_list_election, "comite"), (board, "conseil")])
def test_declaring_no_candidates_empties_contest_until_next_list_import(template, contest: str) -> None:
    office = Office.create(MemoryStorage(), template(OPENS))
    table = HEAD + f"{contest},a,Ada,1\n"
    office.import_lists(table)
    assert office.declare_no_candidates(contest) == ("Ada",)
    empty, item = office.draft.contest(contest), office.check_list()[0]
    assert (empty.has_candidates, empty.questions[0].seats, item.right) == (False, 3, True)
    assert "has no candidates" in str(*item.doubts)
    assert not plan_answers(office.draft, 4, Random(1)).ballots
    office.import_lists(table)
    assert office.draft.contest(contest).has_candidates


def test_declaring_no_candidates_for_referendum_is_rejected() -> None:
    with refused(ParameterError, "MAN-16"):
        Office.create(MemoryStorage(), referendum(OPENS)).declare_no_candidates("referendum")


def test_checklist_rejects_candidate_name_in_two_spellings() -> None:
    office = council()
    office.import_lists(HEAD + "suppleants,a,ADA,1\n")
    assert office.check_list()[0].failure.check == "MAN-18"


def test_names_differing_in_vowel_sign_are_distinct_candidates() -> None:
    office = Office.create(MemoryStorage(), works_council(OPENS))
    office.import_lists(HEAD + "titulaires,a,கமல்,1\nsuppleants,a,கமலா,1\n")
    assert office.check_list()[0].right
    assert office.import_lists(HEAD + "titulaires,a,கமலா,1\n").removed == {"titulaires.listes": ("கமல்",)}


def test_motion_attachment_is_bound_to_manifest_by_digest(tmp_path: Path) -> None:
    office, file = Office.create(tmp_path / "e", referendum(OPENS)), tmp_path / "Accord.PDF"
    file.write_bytes(b"%PDF agreement")
    office.attach_text("referendum.horaires", file)
    asked = office.attach_text("referendum.horaires", details=["First.", "Second."])
    assert office.draft.questions["referendum.horaires"] == asked
    assert asked.details == ("First.", "Second.")
    assert asked.attachment.digest == hashlib.sha256(b"%PDF agreement").digest()
    create_from_rehearsal(tmp_path / "real", office.folder)
    (tmp_path / "e" / "professions" / asked.attachment.file).write_bytes(b"another")
    assert office.check_list()[0].failure.check == "REC-4"
    assert Office(tmp_path / "real").check_list()[0].right
    with refused(ParameterError, "MAN-1"):
        candidate_list_editing.attach_text(
            Office.create(tmp_path / "lists", small_list_election(OPENS)).folder, "comite", file
        )


def test_all_templates_require_selection_and_offer_explicit_blank() -> None:
    assert all(
        one.least and one.blank
        for kind in QUESTION_TEMPLATES.values()
        for one in kind(OPENS).questions.values()
    )


def test_works_council_template_links_substitute_contest_to_full_member_contest() -> None:
    assert [one.substitutes_of for one in works_council(OPENS).contests] == [None, "titulaires"]


def test_checklist_shows_voting_period_under_one_hour_as_number_of_minutes() -> None:
    draft = small_list_election(OPENS)
    short = draft.replace(timetable=draft.timetable.replace(closes=OPENS + 1800, grace_ends=OPENS + 1800))
    assert str(Office.create(MemoryStorage(), short).check_list()[3].found).endswith("30 minutes of voting")
