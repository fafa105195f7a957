# SPDX-License-Identifier: GPL-3.0-or-later
"""A roll given as a program's dictionaries (BOX-1)."""

from uuid import UUID

import pytest

from evote import Office, ParameterError
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.manifest import Contest, toy_draft
from evote.notices import collect_notices
from evote.office import read_roll
from evote.office.readers.table_input import table_reader
from evote.office.trustee.paper_sheets import compare_with_roll_file
from evote.storage import MemoryStorage

LISTS = {"Red": ["Ada"], "Blue": ["Bob"]}
DRAFT = toy_draft(Contest.of_lists("Council", LISTS, seats=1))
NAMES = {
    "": "",
    None: "",
    "-": "",
    "Total": "Total",
    "12 members": "12 members",
    "#REF!": "#REF!",
    "RenÃ©": "RenÃ©",
    "👩\u200d💻 Ann": "👩💻 Ann",
    "علی\u200cرضا": "علیرضا",
    "A\0n\x1bn\r\n\u202eLee \ud800": "Ann Lee",
    'a,"b\nc;d': 'a,"b c;d',
    "x" * 200_000: "x" * 200,
}


def people(rows):
    return [(voter.id, voter.name) for voter in read_roll(rows, DRAFT).roll.entries]


def test_no_name_stops_a_roll():
    office = Office.create(MemoryStorage(), DRAFT)
    roll = office.import_roll({"voter_id": number, "name": name} for number, name in enumerate(NAMES))
    assert [voter.name for voter in roll.entries] == list(NAMES.values())


def test_name_is_optional_and_may_repeat():
    assert people([{"voter_id": "a,1"}, {"voter_id": "b;2"}]) == [("a,1", ""), ("b;2", "")]
    rows = [{"voter_id": 1, "name": "Ann"}, {"voter_id": 2, "name": "Ann"}, {"voter_id": 3}]
    assert people(rows) == [("1", "Ann"), ("2", "Ann"), ("3", "")]
    assert people([{"id": 1, "first_name": "A" * 150, "last_name": "B" * 150}]) == [
        ("1", "A" * 150 + " " + "B" * 49)
    ]


def test_ids_are_taken_as_given():
    ids = ["nan", "NULL", "None", "-", "Total", "Ann", "ann", "'ann", "1001.0", "2024-01-31", 0, UUID(int=7)]
    with collect_notices() as notices:
        assert people({"voter_id": one} for one in ids) == [(str(one), "") for one in ids]
    assert not notices.sentences


def test_rows_that_a_file_may_hold_give_the_same_roll():
    rows = [
        {"Matricule": " 7 ", "Nom": "  Roy\u200b ", "Prénom": "Zoe\u0301", "Poids": 2.0, "Âge": 30},
        {"Matricule": None},
        {"Matricule": "'0012", "Nom": "N/A", "Prénom": "Ada", "Poids": "1", "Âge": 30},
    ]
    with collect_notices() as notices:
        roll = read_roll(rows, DRAFT).roll
    assert roll == read_roll(table_reader(rows, 1 << 20), DRAFT).roll
    assert [voter.id for voter in roll.entries] == ["7", "0012"]
    assert "' 7 ' as '7'" in " ".join(notices.sentences)
    assert "These columns were ignored: Âge." in notices.sentences


def test_bureau_can_compare_such_a_roll_with_its_file():
    rows = [{"voter_id": one, "contests": [DRAFT.contests[0].id]} for one in ("nan", "Ann", "ann")]
    prepared = read_roll(rows, DRAFT)
    compare_with_roll_file(list(prepared.roll.lines(bytes(32))), prepared.to_csv(), DRAFT)
    assert prepared.roll.entitlements == 3


@pytest.mark.parametrize(
    ("rows", "reason"),
    [
        ([{"voter_id": 7}, {"voter_id": "7"}], "voter '7': this id is given twice"),
        ([{"voter_id": 7}, {"voter_id": None, "name": "Ann"}], "row 2: voter_id has no value"),
        ([{"voter_id": "a\0"}], r"voter 'a\x00': the id holds a control or invisible character"),
        ([{"voter_id": 42.0}], "voter '42.0': the id is a float"),
        ([{"voter_id": "a" * 256}], "voter_id has more than 255 characters"),
        ([{"voter_id": 7, "name": "x" * 2_000_000}], "voter '7': name has more than"),
        ([{"voter_id": 7, "weight": 0}], "voter '7': the weight '0' is not a number"),
        ([{"voter_id": 7, "contests": None}], "voter '7': contests has no value"),
        ([{"voter_id": n, "weight": 0} for n in range(12)], "; and 2 more."),
        ([{"login": "ann"}], "the rows have no key voter_id (found: login)"),
        ([{"voter_id": 1, "Voter ID": 2}], "several keys stand for voter_id"),
        ([], "it names no voter"),
    ],
)
def test_errors_name_the_voter_and_no_line(rows, reason):
    with pytest.raises(ParameterError) as refusal:
        read_roll(rows, DRAFT)
    assert reason in str(refusal.value)
    assert "line" not in str(refusal.value)
    assert refusal.value.check == "BOX-1"


@pytest.mark.parametrize("line", ["2,", "2,Total", "nan,Bob", "ANN,Bob"])
def test_files_keep_their_checks(line):
    with pytest.raises(ParameterError, match="line 3"):
        read_roll(f"voter_id,name\nann,Ann\n{line}\n", DRAFT)


def test_candidates_given_by_a_program_stay_as_given(said):
    office = Office.create(MemoryStorage(), QUESTION_TEMPLATES["works-council"](1_900_000_000))
    contest = office.draft.contests[0].id
    rows = [
        {"contest": contest, "list": "Sans étiquette", "candidate": name, "age": age}
        for age, name in enumerate(("Ada Roy", "Total"), 1)
    ]
    (options,) = office.import_lists(rows).contests.values()
    assert [[person.name for person in option.candidates] for option in options] == [["Ada Roy", "Total"]]
    assert "independents" not in said()
