# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk reports preparation mistakes instead of silently losing, overwriting or accepting data."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest
import time_machine

from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from support.desk_client import NOW, Laptop
from support.desk_data import workbook
from support.form_client import text_of
from support.rolls import voter_ids

COUNCIL = {
    "b0-0-seats": 2,
    "b0-0-0-name": "Avenir",
    "b0-0-0-people": "Éva Roy ; 1/1/1960\nBo Duc ; 1/1/1961",
    "b1-0-seats": 2,
    "b1-0-0-name": "Avenir",
    "b1-0-0-people": "Éva Roy ; 1/1/1960\nCy Lys ; 1/1/1962",
}
BOARD = {"b0-0-lines": "Ada Roy\nBo Duc\nCy Lys", "b0-0-seats": 2}


def marked(at: Laptop) -> list[str]:
    return [one["name"] for one in at.page.select("[aria-invalid]")]


def roll(*weights: int) -> bytes:
    rows = (f"{at};N{at};{at}@example.org;{weight}" for at, weight in enumerate(weights, 1))
    return "\n".join(("Matricule;Nom;Mail;Poids", *rows)).encode()


def test_substitute_members_contest_is_linked_to_full_members_contest_of_same_college(at: Laptop) -> None:
    at.begin("works-council").fill(COUNCIL).press("Add another college")
    at.fill({name.replace("b0", "b2").replace("b1", "b3"): one for name, one in COUNCIL.items()})
    assert (
        "Give each college its own name"
        in at.save({"b2-college": "All voters", "b3-college": "All voters"}).alert
    )
    draft = at.save({"b2-college": "Cadres", "b3-college": "cadres"}).office.draft
    assert [one.substitutes_of for one in draft.contests] == [None, "full-members", None, "full-members-2"]
    assert "Also standing as full members: Éva Roy." in at.step("review/").text
    at.step("ballots/").read(at.download("Download a model"))
    assert "12 candidates were read" in at.text
    at.step("ballots/").press("Remove ballot 1").save().press("Take them off")
    assert [one.substitutes_of for one in at.office.draft.contests] == [None, None, "full-members-2"]


@pytest.mark.e2e
def test_review_rejects_two_spellings_of_a_candidate_in_one_college(at: Laptop) -> None:
    at.open("council", QUESTION_TEMPLATES["works-council"](NOW))
    at.step("ballots/").press("Remove list 3").press("Remove list 2").press("Remove list 3").press(
        "Remove list 2"
    )
    at.save(COUNCIL | {"b1-0-0-people": "ROY Eva ; 1/1/1960"})
    assert "“Éva Roy” stands as full member, and “ROY Eva” as substitute." in at.text
    assert "Correct the candidates first" in at.press("This is correct").alert


@pytest.mark.e2e
def test_candidate_import_keeps_lists_absent_from_file(at: Laptop) -> None:
    at.begin("lists").save({"b0-0-seats": 2, "b0-0-0-name": "Avenir", "b0-0-0-people": "Ada Roy\nBo Duc"})
    at.step("ballots/").read(b"Liste;Nom\nLibres;Cy Lys\n")
    assert [one.name for one in at.save().office.draft.options] == ["Avenir", "Libres"]
    at.step("ballots/").read(b"Liste;Nom\nAvenir;Ada Roy\n")
    assert "Candidacies: 0 added, 0 removed, 1 changed, 1 unchanged. Changed: Avenir" in at.text
    assert "Not in the file, and kept: Libres. Remove below" in at.text
    assert "Not in the file, and no longer on this page: Bo Duc." in at.text
    assert "Bo Duc (Avenir)" in at.save().alert


def test_candidate_import_appends_to_individual_candidates(at: Laptop) -> None:
    at.begin("board").fill(BOARD).read(b"Nom\nDI VAL\nBO DUC\n")
    assert at.field("b0-0-lines").text.split("\n")[1:] == ["Ada Roy", "Cy Lys", "DI VAL", "BO DUC"]


def test_saving_removes_only_candidates_named_in_confirmation(at: Laptop) -> None:
    draft = at.begin("board").save(BOARD).office.draft
    assert "Essai – Cy Lys" in at.step("ballots/").save({"b0-0-lines": "Ada Roy\nBo Duc"}).alert
    assert "Bo Duc, Cy Lys" in at.fill({"b0-0-lines": "Ada Roy"}).press("Take them off").alert
    assert "Bo Duc, Cy Lys" in at.press_enter().alert
    assert at.office.draft == draft
    assert [one.name for one in at.press("Take them off").office.draft.options] == ["Ada Roy"]


def test_correcting_a_spelling_removes_nobody(at: Laptop) -> None:
    at.begin("board").save(BOARD).step("ballots/").save({"b0-0-lines": "Ada Roy\nBo Duck\nSy Lys"})
    assert [one.name for one in at.office.draft.options] == ["Ada Roy", "Bo Duck", "Sy Lys"]
    at.step("ballots/").save({"b0-0-lines": "Ada Rey\nDi Val\nSy Lys"})
    assert [text_of(one) for one in at.page.select("#leaving li")] == ["Essai – Bo Duck"]


def test_candidate_who_resembles_another_is_not_taken_for_a_correction(at: Laptop) -> None:
    at.begin("board").save(BOARD | {"b0-0-lines": "Ada Roy\nAda Rey\nCy Lys"}).step("ballots/")
    for lines in ("Ada Roy\nCy Lys", "Ada Roye\nCy Lys"):  # one new name corrects one old name at most
        at.save({"b0-0-lines": lines})
        assert [text_of(one) for one in at.page.select("#leaving li")] == ["Essai – Ada Rey"]


def test_roll_reimport_removes_voters_only_after_confirmation(at: Laptop) -> None:
    folder = at.begin("board").step("electors/").read(roll(1, 1, 1)).office.folder
    assert "Take 1 elector off the roll? Not in “table.csv”: N3." in at.read(roll(1, 1)).alert
    assert "3 electors" in at.press("Keep the present electors").text
    assert voter_ids(folder) == ["1", "2", "3"]
    at.read(roll(1, 1)).press("Take them off the roll")
    assert voter_ids(folder) == ["1", "2"]


@pytest.mark.e2e
def test_works_council_list_with_more_candidates_than_seats_is_rejected(at: Laptop) -> None:
    assert (
        "“Avenir” has 2 names for 1 seat."
        in at.begin("works-council").save(COUNCIL | {"b0-0-seats": 1}).alert
    )
    at.fill({"b0-0-seats": 2}).read(
        b"Scrutin;Liste;Nom;Rang d'age\nSubstitutes;Z;A;3\nSubstitutes;Z;B;4\nSubstitutes;Z;C;5\n"
    )
    assert marked(at) == ["b1-0-1-people"]


def test_review_rejects_stored_draft_with_more_list_candidates_than_seats(at: Laptop) -> None:
    name, question = (draft := QUESTION_TEMPLATES["works-council"](NOW)).question("titulaires")
    at.open("long", draft.with_question(name, question.replace(result=question.result.replace(seats=3))))
    assert "Syndicat A of Membres titulaires has 4 names for 3 seats" in at.step("review/").text
    assert at.press("This is correct").alert


@pytest.mark.e2e
def test_example_candidates_are_rejected_in_real_election(at: Laptop) -> None:
    at.open("made-up", QUESTION_TEMPLATES["board"](NOW).replace(mode="REAL"))
    assert "invented candidates" in at.step("review/").press("This is correct").text
    assert "made-up name" in at.step("ballots/").save().alert
    at.begin("lists", trial=False)
    assert "A. Example is a made-up name" in at.read(at.download("Download a model")).alert


def test_review_warns_of_more_seats_than_candidates(at: Laptop) -> None:
    at.begin("board").save(BOARD | {"b0-0-seats": 9})
    assert "“Essai” has 9 seats and only 3 candidates" in at.step("review/").text


@pytest.mark.e2e
def test_import_and_review_warn_of_names_without_font(at: Laptop, monkeypatch) -> None:
    monkeypatch.setattr("evote.office.documents.missing_font_check._can_print", lambda _: False)
    assert "no font for 王芳" in at.begin("board").read("Nom\n王芳\n".encode()).text
    assert "fonts-noto" in at.save({"b0-0-seats": 1}).step("review/").text


@pytest.mark.e2e
def test_desk_forms_show_all_errors_at_once(at: Laptop) -> None:
    assert marked(at.begin("board").save()) == ["b0-0-seats", "b0-0-lines"]
    wrong = {
        "b0-title": "",
        "b0-0-seats": "x",
        "b0-0-0-name": "",
        "b1-0-0-people": "Roy",
        "b1-0-other_quorum": "?",
    }
    assert len(marked(at.begin("works-council").save(COUNCIL | wrong))) == len(wrong)
    assert marked(at.step("hours/").save()) == ["opens_day", "closes_day"]
    assert marked(at.step("bureau/").save({f"name-{row}": "Ada" for row in range(3)})) == ["name-1", "name-2"]
    assert "Give the election a name. Choose a kind of vote." in at.go("new/").save().alert


@pytest.mark.e2e
def test_numeric_birth_date_needs_no_semicolon_and_spelled_date_gets_hint(at: Laptop) -> None:
    at.begin("board").save(BOARD | {"b0-0-tie": "oldest-candidate", "b0-0-lines": "Ada 31 mai 1964"})
    assert "End the line with a semicolon and the date." in at.alert
    assert (
        "Bo: this age cannot be ranked beside that of Ada."
        in at.save({"b0-0-lines": "Ada 31/05/1964\nBo 31/05/1964"}).alert
    )
    at.save({"b0-0-lines": "Ada 31/05/1964\nBo 30/05/1964"})
    assert [(one.name, one.candidates[0].age_rank) for one in at.office.draft.options] == [
        ("Ada", 2),
        ("Bo", 1),
    ]


@pytest.mark.e2e
def test_spreadsheet_errors_use_template_column_names(at: Laptop) -> None:
    assert (
        "No column was recognised as “List”. No column was recognised as “Last name or proposal”."
        in at.begin("works-council").read(b"A;B\n1;2\n").alert
    )
    assert "Last name is empty" in at.read(b"Scrutin;Liste;Nom\nSubstitutes;A;\n").alert
    assert (
        "Which column is “Last name”?" in at.step("electors/").read(b"Qui;Mail\nRoy;roy@example.org\n").alert
    )


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("cell", "words"), [("#N/A", "spreadsheet error"), ("ZoÃ©", "garbled"), ("Zo\u2063é", "invisible")]
)
def test_damaged_spreadsheet_cell_is_offered_for_correction(at: Laptop, cell: str, words: str) -> None:
    rows = [
        ["Matricule", "Nom", "Prénom", "Email"],
        [1, "Roy", "Ada", "a@example.org"],
        [2, "Duc", cell, "b@example.org"],
    ]
    at.begin("board").step("electors/").read(("table.xlsx", workbook(rows)))
    assert (marked(at), words in at.text) == (["3-first_name"], True)
    assert marked(at.fill({"3-first_name": cell}).press("Save the corrections")) == ["3-first_name"]
    assert "Zoé Duc" in at.fill({"3-first_name": "Zoé"}).press("Save the corrections").text


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("page", "newer", "stale"),
    [
        ("ballots/", {"b0-0-seats": 2}, {"b0-title": "Autre"}),
        ("hours/", {"closes_hour": "19:00"}, {"opens_hour": "08:00"}),
        ("bureau/", {"name-0": "Ada Roy"}, {"name-1": "Bo Duc"}),
        ("name/", {"title": "Un"}, {"title": "Deux"}),
    ],
)
@time_machine.travel(datetime(2098, 6, 1, tzinfo=UTC))
def test_stale_tab_overwrites_newer_save_only_after_warning(
    at: Laptop, page: str, newer: dict, stale: dict
) -> None:
    office = at.open("tabs", small_list_election(NOW))
    tab = at.step(page).response
    draft = at.save(newer).office.draft
    assert not at._show(tab).save(newer).alert  # a double click
    at._show(tab)
    if more := at.page.select("[name=more], [value='add b0-0']"):
        at.press(more[0])
    assert "saved in another tab" in at.save(stale).alert
    assert office.draft == draft
    assert not at.save().alert
    assert office.draft != draft


@pytest.mark.e2e
def test_roll_correction_and_approval_from_stale_tab_are_rejected(at: Laptop) -> None:
    at.open("tabs", small_list_election(NOW))
    review, tab = at.step("review/").response, at.step("electors/").read(b"Nom;Mail\nA;x\n").response
    at.read(b"Nom;Mail\nB;b@example.org\n")
    assert (
        "changed in another tab" in at._show(tab).fill({"2-remove": True}).press("Save the corrections").alert
    )
    assert "changed in another tab" in at._show(review).press("This is correct").alert


@pytest.mark.e2e
def test_timetable_page_shows_earliest_tally_time(at: Laptop) -> None:
    assert "have yet to finish, by 17:20" in at.begin("board").step("hours/").text
    assert "have yet to finish, by 11:33" in at.save({"closes_hour": "11:13"}).text


def chosen(at: Laptop) -> str:
    return at.page.select_one("[name=small][checked]")["value"]


@pytest.mark.e2e
def test_option_to_withhold_low_turnout_results_requires_ten_voters_on_roll(at: Laptop) -> None:
    office = at.open("meeting", QUESTION_TEMPLATES["referendum"](NOW))
    assert chosen(at.step("electors/").read(roll(*9 * [1])).press("Continue").step("bureau/")) == "publish"
    assert "could never have a result" in at.choose(small="withhold").alert
    at.step("electors/").read(roll(*10 * [1])).press("Continue").choose(small="withhold")
    assert not office.draft.accepts_small(office.draft.contests[0])


@pytest.mark.e2e
def test_results_are_withheld_unless_organiser_consents_when_voter_weights_reveal_votes(at: Laptop) -> None:
    office = at.open("weights", QUESTION_TEMPLATES["referendum"](NOW))
    at.step("electors/").read(roll(*(2**power for power in range(8)))).press("Yes, weight the votes")
    assert not office.draft.accepts_small(office.draft.contests[0])
    assert "In preparation" in at.step().text
    assert chosen(at.follow("Continue preparing")) == "withhold"
    assert "their votes cannot be kept secret" in at.press("This is correct").alert
    at.fill(small="publish").press("This is correct").step("ballots/").save({"b0-title": "Autre"})
    assert office.draft.accepts_small(office.draft.contests[0])


@pytest.mark.e2e
def test_desk_warns_before_sealing_when_voters_cannot_sign_in(at: Laptop) -> None:
    at.open("terminal", small_list_election(NOW)).import_roll([{"voter_id": "1", "name": "Ada"}])
    for page in ("electors/", "review/", ""):
        assert "Nobody can sign in" in at.step(page).text
    assert "Nobody can sign in" in text_of(
        at.press("Start the session").press("Yes").page.select_one(".notice")
    )
    at.press("Pause the session").press("Continue").step("electors/").read(roll(1))
    assert "sign in" not in at.step().text
    at.office.import_roll([{"voter_id": one, "name": "Ada"} for one in "12"])
    assert "1 elector cannot sign in" in at.step().text
