# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-16: who is taken off a ballot, lists that are too long, invented candidates, empty contests, attached texts."""

from __future__ import annotations

import hashlib
from pathlib import Path
from random import Random

import pytest

from evote import Office
from evote.errors import ParameterError
from evote.manifest.kinds import KINDS, association, board, referendum, works_council
from evote.manifest.questions import NOTHING
from evote.manifest.template import small
from evote.notices import gathered
from evote.office import list_import, lists
from evote.office.rehearsal import create_from_rehearsal
from evote.trial.bureau import plan_answers
from support.forgery import refused

OPENS = 1_900_000_000
HEAD = "contest,list,candidate,age\n"
FIRST = (
    HEAD + "titulaires,Nord,Ada,1960-01-01\ntitulaires,Nord,Bea,1980-01-01\ntitulaires,Sud,Cyd,1970-01-01\n"
)
NEWCOMER = HEAD + "titulaires,Libre,Dan,1965-01-01\n"


def council(tmp_path: Path, *, second: bool = False) -> Office:
    draft = works_council(OPENS)
    office = Office.create(tmp_path / "e", draft)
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


def test_unattended_import_names_those_it_removes(tmp_path: Path) -> None:
    office = council(tmp_path)
    with gathered() as told:
        found = office.import_lists(NEWCOMER + "titulaires,Libre,CYD,1970-01-01\n")
    assert list(told.sentences) == ["Taken off the ballot: Ada, Bea (titulaires.listes)."]
    assert (found.removed, found.kept) == ({"titulaires.listes": ("Ada", "Bea")}, {})


def test_import_asks_before_removing_and_obeys(tmp_path: Path) -> None:
    office, asked = council(tmp_path), []
    before = office.draft
    with refused(ParameterError, "MAN-16"):
        list_import.import_lists(office.folder, NEWCOMER.encode(), removing=asked.append)
    assert list(map(str, asked)) == ["This takes off the ballot: Ada, Bea, Cyd (titulaires.listes)."]
    assert office.draft == before
    list_import.import_lists(office.folder, NEWCOMER.encode(), removing=lambda _: True)
    assert ranks(office) == {"Dan": 1}


def test_replacing_a_templates_candidates_asks_nothing(tmp_path: Path) -> None:
    office = Office.create(tmp_path / "e", works_council(OPENS))
    assert list_import.import_lists(office.folder, FIRST.encode(), removing=pytest.fail).removed == {}


def test_second_round_import_keeps_the_maintained_lists(tmp_path: Path) -> None:
    office = council(tmp_path, second=True)
    with gathered() as told:
        found = office.import_lists(NEWCOMER)
    assert ranks(office) == {"Ada": 1, "Cyd": 2, "Bea": 3, "Dan": 4}
    assert (found.removed, found.kept) == ({}, {"titulaires.listes": ("Nord", "Sud")})
    assert "are now: Dan 4." in "".join(told.sentences)
    office.import_lists(HEAD + "titulaires,Libre,Dan,2\n")
    assert ranks(office) == {"Ada": 1, "Dan": 2, "Cyd": 3, "Bea": 4}
    withdrawn = list_import.import_lists(office.folder, FIRST.encode(), add=False)
    assert withdrawn.removed == {"titulaires.listes": ("Dan",)}


def test_newcomer_joins_a_maintained_list(tmp_path: Path) -> None:
    office = council(tmp_path, second=True)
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


def test_an_origin_that_ends_in_2_makes_no_second_round(tmp_path: Path) -> None:
    office = Office.create(tmp_path / "e", small(OPENS).replace(origin="vote.example.org/college/2"))
    assert office.import_lists(HEAD + "comite,Nord,Ada,1\n", removing=pytest.fail).kept == {}
    assert office.import_lists(HEAD + "comite,Sud,Bea,1\n").removed == {"comite": ("Ada",)}


def test_adding_a_list_keeps_none_of_the_templates(tmp_path: Path) -> None:
    """They would get other age ranks, and so pass for real candidates."""
    office = Office.create(tmp_path / "e", small(OPENS))
    office.import_lists(HEAD + "comite,Nord,Ada,1\n", add=True)
    office.import_lists(HEAD + "comite,Sud,Bea,1\n", add=True)
    assert [one.name for one in office.draft.options] == ["Nord", "Sud"]


def test_known_candidates_keep_their_age_rank_when_their_list_grows(tmp_path: Path) -> None:
    office = council(tmp_path, second=True)
    office.import_lists(HEAD + "titulaires,Sud,Cyd,1970-01-01\ntitulaires,Sud,Eve,1969-01-01\n")
    assert ranks(office) == {"Ada": 1, "Eve": 2, "Cyd": 3, "Bea": 4}


def test_marks_follow_the_number_of_candidates(tmp_path: Path) -> None:
    office = Office.create(tmp_path / "e", board(OPENS))
    for number, most in ((1, 1), (5, 3)):
        office.import_lists(HEAD + "".join(f"conseil,,P{age},{age}\n" for age in range(1, number + 1)))
        assert office.draft.question("conseil")[1].most == most


def test_works_council_list_longer_than_its_seats_is_refused(tmp_path: Path) -> None:
    office = council(tmp_path)
    five = "".join(f"titulaires,Nord,P{age},{age}\n" for age in range(1, 6))
    with pytest.raises(ParameterError, match=r"line 2.*Nord .* 5 names for 4 seats"):
        office.import_lists(HEAD + five)
    other = Office.create(tmp_path / "other", small(OPENS))
    other.import_lists(HEAD + five.replace("titulaires", "comite"))
    assert other.check_list()[0].right


@pytest.mark.parametrize("origin", ["vote.example.org/cse", "vote.example.org/college/2"])
def test_checklist_and_sealing_refuse_a_list_that_is_too_long(tmp_path: Path, origin: str) -> None:
    draft = works_council(OPENS).replace(origin=origin)
    name, question = draft.question("suppleants")
    office = Office.create(
        tmp_path / "e", draft.with_question(name, question.replace(result=question.result.replace(seats=3)))
    )
    office.import_roll("voter_id,name,contests\n1,Ada,titulaires;suppleants\n")
    assert "4 names for 3 seats" in str(office.check_list()[0].failure)
    with refused(ParameterError, "MAN-16"):
        office.seal()


@pytest.mark.parametrize("template", [small, works_council, board, KINDS["order"], association])
def test_invented_candidates_are_refused_in_a_real_election(tmp_path: Path, template) -> None:
    office = Office.create(tmp_path / "e", template(OPENS))
    assert office.check_list()[0].right
    office.revise(office.draft.replace(mode="REAL"))
    assert "invented candidates of the template" in str(office.check_list()[0].failure)
    contests = ";".join(one.id for one in office.draft.contests)
    office.import_roll(f"voter_id,name,contests\n1,Ada,{contests}\n")
    with refused(ParameterError, "MAN-16"):
        office.seal()


def test_real_candidate_may_have_an_invented_name(tmp_path: Path) -> None:
    office = Office.create(tmp_path / "e", small(OPENS).replace(mode="REAL"))
    name = office.draft.options[0].candidates[0].name
    office.import_lists(HEAD + f"comite,a,Ada,1\ncomite,a,{name},2\n")
    assert office.check_list()[0].right


@pytest.mark.parametrize(("template", "contest"), [(small, "comite"), (board, "conseil")])
def test_contest_without_candidates_is_declared_and_undone(tmp_path: Path, template, contest: str) -> None:
    office = Office.create(tmp_path / "e", template(OPENS))
    table = HEAD + f"{contest},a,Ada,1\n"
    office.import_lists(table)
    assert office.declare_no_candidates(contest) == ("Ada",)
    empty, item = office.draft.contest(contest), office.check_list()[0]
    assert (empty.has_candidates, empty.questions[0].seats, item.right) == (False, 3, True)
    assert "has no candidates" in str(*item.doubts)
    assert not plan_answers(office.draft, 4, Random(1)).ballots
    office.import_lists(table)
    assert office.draft.contest(contest).has_candidates


def test_motions_cannot_be_without_candidates(tmp_path: Path) -> None:
    with refused(ParameterError, "MAN-16"):
        Office.create(tmp_path / "e", referendum(OPENS)).declare_no_candidates("referendum")


def test_checklist_refuses_one_name_in_two_spellings(tmp_path: Path) -> None:
    office = council(tmp_path)
    office.import_lists(HEAD + "suppleants,a,ADA,1\n")
    assert office.check_list()[0].failure.check == "MAN-18"


def test_names_that_differ_in_a_vowel_sign_are_two_people(tmp_path: Path) -> None:
    office = Office.create(tmp_path / "e", works_council(OPENS))
    office.import_lists(HEAD + "titulaires,a,கமல்,1\nsuppleants,a,கமலா,1\n")
    assert office.check_list()[0].right
    assert office.import_lists(HEAD + "titulaires,a,கமலா,1\n").removed == {"titulaires.listes": ("கமல்",)}


def test_text_of_a_motion_is_bound_by_its_digest(tmp_path: Path) -> None:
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
        lists.attach_text(Office.create(tmp_path / "lists", small(OPENS)).folder, "comite", file)


def test_templates_count_blank_ballots_apart() -> None:
    assert all(one.least and one.blank for kind in KINDS.values() for one in kind(OPENS).questions.values())


def test_works_council_template_pairs_its_contests() -> None:
    assert [one.substitutes_of for one in works_council(OPENS).contests] == [None, "titulaires"]


def test_checklist_gives_a_short_vote_in_minutes(tmp_path: Path) -> None:
    draft = small(OPENS)
    short = draft.replace(timetable=draft.timetable.replace(closes=OPENS + 1800, grace_ends=OPENS + 1800))
    assert str(Office.create(tmp_path / "e", short).check_list()[3].found).endswith("30 minutes of voting")
