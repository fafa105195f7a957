# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-24: an unread column of numbers is asked about, and nothing is sealed until that is answered."""

from __future__ import annotations

import random
import re
from pathlib import Path

import pytest

from evote._core.manifest.templates import small_list_election
from evote.errors import ParameterError
from evote.keys import deal_keys, propose_seal, run_drill
from evote.manifest import Draft
from evote.notices import collect_notices
from evote.office import read_roll
from evote.office.organiser_api import Office
from evote.office.readers.candidates.reading import read_lists
from evote.office.setup.election_folder_creation import create_from_rehearsal
from evote.office.setup.sealing import seal_election
from evote.storage.tables.reading import TableReader
from support.small_election import OPENS

_TEMPLATE = small_list_election(OPENS)
DRAFT = _TEMPLATE.replace(parameters="toy-512", contests=[_TEMPLATE.contests[0].replace(tie_rule=["lot"])])
WEIGHTED = (
    b"member_number,first_name,last_name,vote_weight\nM1,Ada,Roy,9\nM2,Bo,Duc,9\nM3,Cy,Lys,1\nM4,Di,Fay,1\n"
)
PLACED = b"List,List position,Name\nAvenir,3,Ada Roy\nAvenir,1,Bo Duc\nAvenir,2,Cy Lys\nDemain,2,Di Fay\nDemain,1,Ed Gal\n"


def name_of(number: int) -> str:
    letters = "".join(chr(ord("a") + int(digit)) for digit in str(number))
    return f"Ada{letters} Roy{letters}"


def asked(cells: str | list[object], heading: str = "Autre", *, ids: bool = True, **options) -> dict:
    """Return the columns that a roll with one more column is asked about."""
    cells = cells.split("|") if isinstance(cells, str) else cells
    rows = [f"{name_of(number)};{cell}" + f";M{number}" * ids for number, cell in enumerate(cells)]
    table = "\n".join([f"name;{heading}" + ";voter_id" * ids, *rows])
    with collect_notices():
        questions = read_roll(TableReader(table.encode(), **options), DRAFT, numbering=True).questions
    assert len(questions) <= 1
    return dict(questions[0].columns) if questions else {}


def open_questions(office: Office) -> list[str]:
    return [str(finding.text) for finding in office.review() if finding.kind == "open-question"]


@pytest.fixture
def office(tmp_path: Path):
    with collect_notices():
        yield Office.create(tmp_path / "vote", DRAFT)


@pytest.mark.parametrize("heading", ["Nombre de mandats", "Stimmen", "Głosy", "票数", "Name count", "Ville"])
@pytest.mark.parametrize(
    "cells",
    [
        "12|40|7|3",
        "3|7|12|40",
        "4|3|2|1",
        "1|2|3|5",
        "5|6|7",
        "1|1|1|2",
        "|2||",
        "1,5|1|1|2",
        "9.0|9.0|1.0|1.0",
        "3 voix|1 voix|1 voix|n/a",
        "125/1000|375/1000|250/1000|250/1000",
        "1 250|830|2 400|5 520",
    ],
)
def test_small_numbers_are_asked_about_under_any_heading(heading: str, cells: str) -> None:
    assert asked(cells, heading) == {"weight": (1,)}


def test_one_weight_at_the_end_of_a_long_roll_is_asked_about() -> None:
    assert asked([1] * 2600 + [9]) == {"weight": (1,)}


def test_large_numbers_are_asked_about_under_a_heading_that_hints_at_weights() -> None:
    assert asked("1200|3400|2100|3300", "Tantièmes") == {"weight": (1,)}


@pytest.mark.parametrize("heading", ["Shares", "Number of shares", "Número de acciones", "Głosy", "票数"])
@pytest.mark.parametrize(
    "cells",
    [
        "1200|3400|2100|3300",
        "12000|25000|0|40000",
        "2000|2000|1950|2050",
        "1 500|2 500 000|40 000",
        "1|2|3|4",
        range(1000, 2500, 10),
    ],
)
def test_weights_like_postcodes_years_or_line_numbers_are_asked_about(heading: str, cells) -> None:
    assert asked(cells, heading) == {"weight": (1,)}


@pytest.mark.parametrize(
    ("heading", "cells"),
    [
        ("Postcode", "75011|69002|01000|1000"),
        ("Code postal", "75011|0|0|69002"),
        ("Business Postal Code", "75011|69002"),
        ("Member since", "1998|2004|2021|"),
        ("Année d’entrée", "1998|2004|2021|"),
        ("Code UF", "4410|4410|5120"),
        ("Salaire", "2400|3100|1850"),
        ("N°", "1|2|3|4"),
        *[(heading, "75011|69002|69002") for heading in ("PostalCode", "ZipCode", "C.P.", "CP domicile")],
        *[(heading, "1998|2004|2021") for heading in ("HireYear", "Joined", "Embauche", "Né(e) en")],
        *[(heading, "36526|41002|44927") for heading in ("DateEntree", "DOB", "Née le")],
        *[(heading, "2400|3100|1850") for heading in ("AnnualSalary", "Brut mensuel", "Base pay", "Wage")],
        *[(heading, "4410|4410|5120") for heading in ("UF", "Centre de coût", "Department", "ManagerID")],
    ],
)
def test_heading_tells_postcodes_years_and_line_numbers_from_weights(heading: str, cells: str) -> None:
    assert asked(cells, heading) == {}


@pytest.mark.parametrize(
    "heading", ["SharesAtRecordDate", "Gross area", "Produit brut", "Population INSEE", "Service charge"]
)
def test_heading_that_only_resembles_a_harmless_one_hides_no_weights(heading: str) -> None:
    assert asked("1200|3400|2100|3300", heading) == {"weight": (1,)}


def test_first_column_that_counts_a_few_lines_meets_no_question() -> None:
    with collect_notices():
        assert not read_roll(b"Autre;name\n1;Ada Roy\n2;Bo Duc\n3;Cy Lys\n", DRAFT, numbering=True).questions


@pytest.mark.parametrize("heading", ["Mitglied", "PayNo", "EmployeeID"])
@pytest.mark.parametrize("cells", ["48213|10977|33020", "2001|2002|2003"])
def test_ids_like_postcodes_or_years_are_asked_about(cells: str, heading: str) -> None:
    assert asked(cells, heading, ids=False)["voter_id"] == (1,)


@pytest.mark.parametrize(
    "cells",
    [
        "0612345678|06 98 76 54 32|+33 6 11 22 33 44|612345678",
        "01/02/2020|3.4.2021|2020-01-05|",
        "12 rue Haute|3 place du Marché|7 Mill Lane|",
        [*range(1, 8), *range(9, 14)],
        "1|1|1|1",
        "1||1|",
        [*range(1, 8), *range(1, 7)],
        random.Random(0).sample(range(1, 31), 30),
    ],
)
def test_harmless_column_meets_no_question(cells: str | list[object]) -> None:
    assert asked(cells) == {}


@pytest.mark.parametrize(
    "cells",
    [
        "20231457|20229981|20240012",
        "1001|1002|1003",
        "2001|2002|2003",
        "48213|10977|33020",
        "s1234|s2931|s0077",
    ],
)
def test_distinct_numbers_of_a_roll_without_ids_are_asked_about(cells: str) -> None:
    assert asked(cells, "Student number", ids=False) == {"voter_id": (1,)}
    assert asked(cells, "Student number") == {}
    assert asked(cells, "Student number", ids=False, choices={"voter_id": "B"}) == {}
    assert asked(cells, "Student number", ids=False, ignore_other_columns=True) == {}


@pytest.mark.parametrize(
    ("heading", "cells"),
    [
        ("Postcode", "75011|69002|13008"),
        ("PLZ", "10115|80331|20095"),
        ("Jahr", "1998|2004|2021"),
        ("Telefon", "0612345678|0698765432|0611223344"),
        ("Zeile", "1|2|3"),
    ],
)
def test_harmless_column_is_not_taken_for_ids(heading: str, cells: str) -> None:
    assert asked(cells, heading, ids=False) == {}


def test_roll_is_not_sealed_until_its_question_is_answered(office: Office) -> None:
    office.import_roll(WEIGHTED)
    with pytest.raises(ParameterError, match=r"--column weight=D.*ignore_other_columns=True") as caught:
        seal_election(office.folder)
    assert caught.value.check == "BOX-24"
    assert office.check_list()[0].failure.check == "BOX-24"
    roll = office.import_roll(TableReader(WEIGHTED, choices={"weight": "D"}))
    assert ([voter.slots[0].weight for voter in roll.entries], open_questions(office)) == ([9, 9, 1, 1], [])
    office.import_roll(WEIGHTED)
    assert open_questions(office)
    office.import_roll(TableReader(WEIGHTED, ignore_other_columns=True))
    assert not open_questions(office)


def test_unread_key_of_dictionaries_is_asked_about(office: Office) -> None:
    office.import_roll({"voter_id": f"M{n}", "vote_weight": votes} for n, votes in enumerate([9, 9, 1]))
    assert "vote_weight" in open_questions(office)[0]


def test_roll_with_a_question_is_not_sealed_without_a_folder() -> None:
    with collect_notices():
        roll = read_roll(WEIGHTED, DRAFT).roll.with_keys({})
    deal = deal_keys(DRAFT)
    with pytest.raises(ParameterError) as caught:
        propose_seal(DRAFT, deal.record, run_drill(deal), roll)
    assert caught.value.check == "BOX-24"


def test_question_on_candidates_lasts_until_their_table_is_read_again(office: Office) -> None:
    office.import_lists(PLACED)
    office.import_lists(b"List,Name\nEnsemble,Flo Ito\n", add=True)
    assert "List position" in open_questions(office)[0]
    office.import_lists(TableReader(PLACED, choices={"position": "B"}))
    assert (office.draft.options[0].candidates[0].name, open_questions(office)) == ("Bo Duc", [])


def test_question_on_candidates_ends_when_they_leave_the_ballot(office: Office) -> None:
    office.import_lists(PLACED)
    office.declare_no_candidates(DRAFT.contests[0].id)
    assert not open_questions(office)


def test_real_election_inherits_the_questions_on_its_rehearsals_candidates(
    office: Office, tmp_path: Path
) -> None:
    office.import_lists(PLACED)
    office.import_roll(WEIGHTED)
    create_from_rehearsal(tmp_path / "real", office.folder)
    (question,) = open_questions(Office(tmp_path / "real"))
    assert "List position" in question


def test_damaged_questions_stay_open_until_the_next_import(office: Office) -> None:
    office.import_roll(WEIGHTED)
    (office.folder / "private" / "questions-roll.json").write_text("[{")
    assert "damaged" in open_questions(office)[0]
    office.import_roll(TableReader(WEIGHTED, choices={"weight": ""}))
    assert not open_questions(office)


@pytest.mark.parametrize("heading", ["Listenplatz", "Miejsce", "順位"])
def test_places_are_asked_about_under_any_heading(heading: str) -> None:
    with collect_notices():
        (question,) = read_lists(PLACED.replace(b"List position", heading.encode()), DRAFT).open_questions
    assert question.columns == {"position": (1,)}


@pytest.mark.parametrize(
    ("places", "is_asked"),
    [("C A B B A", True), ("III I II ii i", True), ("A B C A B", False), ("B A B A B", False), ("H F H F H", False)],
)  # fmt: skip
def test_places_in_letters_are_asked_about_unless_they_follow_the_lines(places: str, is_asked: bool) -> None:
    table = re.sub(r"\d", "{}", PLACED.decode()).format(*places.split()).replace("List position", "Platz")
    with collect_notices():
        questions = read_lists(table.encode(), DRAFT).open_questions
    assert [question.columns for question in questions] == [{"position": (1,)}] * is_asked


def test_question_on_candidates_outlasts_a_new_id_of_their_contest(tmp_path: Path) -> None:
    def draft_of(*ids: str) -> Draft:
        contests = [office.draft.contests[0].replace(id=name, title=name) for name in ids]
        return DRAFT.replace(contests=contests, counting=Draft.usual({"contests": contests})["counting"])

    with collect_notices():
        office = Office.create(tmp_path / "vote", DRAFT)
        office.import_lists(PLACED)
        office.revise(draft_of("council", "other"))
        office.import_lists(b"contest,List,Name\nother,Ensemble,Flo Ito\n")
        assert open_questions(office)
        office.import_lists(b"contest,List,Name\ncouncil,Avenir,Bo Duc\n")
        assert not open_questions(office)


def test_program_that_collects_no_notices_is_warned_without_names(tmp_path: Path, caplog) -> None:
    Office.create(tmp_path / "vote", DRAFT).import_lists(PLACED)
    assert "BOX-24" in caplog.text
    assert "Ada" not in caplog.text


def test_interrupted_import_leaves_no_candidates_without_their_question(office: Office, monkeypatch) -> None:
    def interrupt(*_arguments, **_options) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr("evote.office.setup.list_import.save_doubts", interrupt)
    with pytest.raises(KeyboardInterrupt):
        office.import_lists(PLACED)
    assert open_questions(office)
