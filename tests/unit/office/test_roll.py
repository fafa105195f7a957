# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import csv
import io
import tracemalloc
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.record.attendance import unit_trees
from evote._core.record.ballot import Slot
from evote._core.record.roll import Roll
from evote.errors import ParameterError
from evote.office.readers.roll.reading import parse_roll
from evote.storage.tables import row_errors
from evote.storage.tables.common_columns import FIRST_NAME
from evote.storage.tables.header import Header
from support.small_election import ROLL, make_draft

DRAFT = make_draft()
HEAD = "voter_id,name,contests\n"


def test_roll_import_reads_sections_and_weights() -> None:
    roll = parse_roll(ROLL.encode(), DRAFT)
    slots = {voter.id: voter.slots for voter in roll.entries}
    assert (roll.voters, roll.entitlements) == (5, 7)
    assert slots["bea"] == (Slot("council", "north", "council-north", 3), Slot("board", "france", "board", 1))


@pytest.mark.parametrize("key", ["", "A" * 43])
def test_commitments_are_the_roots_of_the_attendance_lists_trees(key: str) -> None:
    """The roll is sealed by one computation, and its attendance list is checked by the other."""
    voters = parse_roll(ROLL.encode(), DRAFT).entries
    roll = Roll(tuple(replace(one, slots=tuple(replace(s, key=key) for s in one.slots)) for one in voters))
    salt = bytes(range(32))
    assert roll.commitments(DRAFT, salt) == tuple(
        RollCommitment.of(unit, trees.weights, trees.roll_root, sealed=DRAFT.seals_weights)
        for unit, trees in unit_trees(DRAFT, roll.lines(salt)).items()
    )


@pytest.mark.parametrize("data", [b"\xef\xbb\xbf" + ROLL.encode(), ROLL.replace("\n", "\r\n").encode()])
def test_roll_import_accepts_bom_and_crlf(data: bytes) -> None:
    assert parse_roll(data, DRAFT) == parse_roll(ROLL.encode(), DRAFT)


@pytest.mark.parametrize(
    "line",
    [
        "ada-lovelace,Ada",
        "ada-lovelace,Ada,board,more",
        ",Ada,board",
        "x" * 256 + ",Ada,board",
        "ada-lovelace," + "x" * 201 + ",board",
        "ada-lovelace,Ada,",
        "ada-lovelace,Ada,senate",
        "ada-lovelace,Ada,council",
        "ada-lovelace,Ada,council:west",
        "ada-lovelace,Ada,council:north:1:1",
        "ada-lovelace,Ada,council:north;council:south",
        "ada-lovelace,Ada,board::0",
        "ada-lovelace,Ada,board::-1",
        "ada-lovelace,Ada,board::1000001",
        "ada-lovelace,Ada,board::1_0",
        "ada-lovelace,Ada,board::١٢",
        "ada-lovelace,Ada,board::1.5",
        "a\x00da,Ada,board",
        "ada-lovelace,A\u202eda,board",
        'ada-lovelace,"Ada,board',
        "bea,Ada,board",
    ],
)
def test_roll_import_rejects_bad_line_with_line_number(line: str) -> None:
    text = f"{HEAD}bea,Bea,board\n{line}\n"
    with pytest.raises(ParameterError, match=r"line [34]") as caught:
        parse_roll(text.encode(), DRAFT)
    assert caught.value.check == "BOX-1"


STUMBLES = {
    "semicolons without quotation marks": (
        b"voter_id;name;contests\nada;Ada;council:north;board\n",
        "line 2: .*quotation marks",
    ),
    "another separator": (b"voter_id name contests\nada Ada board\n", "line 1: the header has no column"),
    "a voter twice": (
        f"{HEAD}ada,Ada,board\nbea,Bea,board\n ada ,Ada,board\n".encode(),
        "line 4: .*already on line 2",
    ),
    "a contest misspelt": (f"{HEAD}ada,Ada,bord\n".encode(), "line 2: .*'bord'; did you mean 'board'"),
    "a section misspelt": (
        f"{HEAD}ada,Ada,council:norht\n".encode(),
        "line 2: .*'norht'; write one of .*north",
    ),
    "nothing near": (f"{HEAD}ada,Ada,xyz\n".encode(), "line 2: there is no contest 'xyz'[.]$"),
    "a number shortened": (f"{HEAD}1.00006E+09,Ada,board\n".encode(), "line 2: .*shortened"),
    "a comma in a name": (f"{HEAD}ada,Lovelace, Ada,board\n".encode(), "line 2: .*quotation marks"),
}


@pytest.mark.parametrize("name", STUMBLES)
def test_roll_import_error_explains_common_spreadsheet_mistakes(name: str) -> None:
    data, said = STUMBLES[name]
    with pytest.raises(ParameterError, match=said) as caught:
        parse_roll(data, DRAFT)
    assert caught.value.check == "BOX-1"


@pytest.mark.parametrize("mark", ["", "\ufeff"])
@pytest.mark.parametrize("separator", [";", "\t"])
def test_roll_import_accepts_semicolon_and_tab_separators(separator: str, mark: str) -> None:
    plain = f'{HEAD}ada,"Lovelace, Ada","council:north:2;board"\r\nbea,Bea,board\r\n'
    rows = csv.reader(io.StringIO(plain, newline=""))
    written = io.StringIO(newline="")
    csv.writer(written, delimiter=separator).writerows(rows)
    assert parse_roll((mark + written.getvalue()).encode(), DRAFT) == parse_roll(plain.encode(), DRAFT)


def test_roll_import_strips_spaces_around_cells_and_items() -> None:
    spaced = " voter_id , name,contests \n ada , Ada , council : north : 2 ; board \n"
    plain = f"{HEAD}ada,Ada,council:north:2;board\n"
    assert parse_roll(spaced.encode(), DRAFT) == parse_roll(plain.encode(), DRAFT)


def test_roll_import_names_all_bad_lines_by_cause() -> None:
    contests = ["senate"] * 12 + ["board", "senate", "house"]
    text = HEAD + "".join(f"v{i},V,{contest}\n" for i, contest in enumerate(contests)) + "v12,V,house\n"
    with pytest.raises(ParameterError) as caught:
        parse_roll(text.encode(), DRAFT)
    assert str(caught.value) == (
        "The roll was not imported: lines 2-13, 15: there is no contest 'senate'; "
        "lines 16-17: there is no contest 'house'; line 17: voter v12 is already on line 14."
    )


def test_refusal_of_a_hostile_table_is_bounded() -> None:
    faults = row_errors.Faults("{reason}", "", "")
    for line in range(2, 12_002, 2):
        faults.add(line, row_errors.BadLine("bad"))
    with pytest.raises(ParameterError, match=r", 10000 and 1,000 more: bad$"):
        faults.refuse_if_any()
    faults = row_errors.Faults("{reason}", "", "")
    for line in range(2, 1001):
        faults.add(line, row_errors.BadLine("bad {number}", number=line))
    with pytest.raises(ParameterError, match=r"line 1001: last; and so on, in 1,000 lines or more$"):
        faults.add(1001, row_errors.BadLine("last"))


def test_roll_import_of_many_bad_lines_uses_bounded_memory() -> None:
    data = HEAD.encode() + b"x\n" * 20_000
    tracemalloc.start()
    try:
        with pytest.raises(ParameterError, match="lines 2-20001: "):
            parse_roll(data, DRAFT)
        assert tracemalloc.get_traced_memory()[1] < 50 * len(data)
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize("data", [b"", b"a,b\n", HEAD.encode(), b"\x00"])
def test_roll_import_rejects_empty_or_non_roll_file(data: bytes) -> None:
    with pytest.raises(ParameterError) as caught:
        parse_roll(data, DRAFT)
    assert caught.value.check == "BOX-1"


@given(st.binary(max_size=200))
def test_roll_import_of_random_bytes_raises_only_parameter_error(data: bytes) -> None:
    for text in (data, HEAD.encode() + data):
        with pytest.raises(ParameterError) as caught:
            parse_roll(text, DRAFT)
        assert caught.value.check == "BOX-1"


def test_roll_commitments_depend_on_salt_and_content_but_not_line_order() -> None:
    roll = parse_roll(ROLL.encode(), DRAFT)
    made = roll.commitments(DRAFT, bytes(32))
    assert [(one.unit, one.voters, one.weight) for one in made] == [
        ("council-north", 3, 5),
        ("council-south", 2, 3),
        ("board", 2, 2),
    ]
    assert Roll(roll.entries[::-1]).commitments(DRAFT, bytes(32)) == made
    assert all(a.root != b.root for a, b in zip(made, roll.commitments(DRAFT, b"\1" * 32), strict=True))
    other = parse_roll(ROLL.replace("bea,Bea,council:north:3", "bea,Bea,council:north:2").encode(), DRAFT)
    assert other.commitments(DRAFT, bytes(32))[0].root != made[0].root


@pytest.mark.parametrize("heading", ["first_name", "Prénom", "PRENOMS"])
def test_first_name_column_is_recognized_under_common_headings(heading: str) -> None:
    header = Header(1, ["name", heading], [FIRST_NAME])
    assert (header.positions, header.unread) == ({"first_name": 1}, ["name"])
    assert Header(1, ["name"], [FIRST_NAME]).missing == []


def test_full_width_digits_in_an_id_are_ordinary_digits() -> None:
    assert parse_roll(f"{HEAD}１２,Ada,board\n".encode(), DRAFT).entries[0].id == "12"
