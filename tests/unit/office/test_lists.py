# SPDX-License-Identifier: GPL-3.0-or-later
"""Importing candidate lists from a spreadsheet, and attaching list statements."""

from __future__ import annotations

import csv
import hashlib
import io
from pathlib import Path

import pytest

from evote._core.manifest.ballot_options import Partner
from evote.errors import EvoteError, ParameterError, StateError, StorageError
from evote.manifest import Contest, drawn_by_hand
from evote.notices import collect_notices
from evote.office.setup import election_folder_creation as setup
from evote.office.setup.candidate_list_editing import apply_drawing, bind_profession
from evote.office.setup.list_import import import_lists
from evote.storage import MemoryStorage, StoragePath, read_files
from evote.storage.election.manifest_draft_file import read_draft, write_draft
from support.forgery import refused
from support.honest_server import open_office, two_contests

HEAD = "contest,list,name,affiliation,unions,candidate,age\n"
GOOD = (
    HEAD
    + """one,north,North together,Unions A and B,Union A:3;Union B:2,Ada Aubry,1964-05-31
one,north,,,,Bea Benoît,12/01/1971
one,south,South,Union C,,Cyd Caron,1959-11-02
one,south,South,Union C,,Dan Dumas,1980-02-29
"""
)


@pytest.fixture
def folder() -> StoragePath:
    """An election in memory with two contests, whose first list has a profession de foi."""
    setup.create_election_folder(made := StoragePath(MemoryStorage()), two_contests())
    return made


def imported(folder: StoragePath, text: str) -> Contest:
    import_lists(folder, text.encode())
    return read_draft(folder).contest("one")


def test_list_import_reads_lists_unions_and_age_ranks(folder: StoragePath) -> None:
    one = imported(folder, GOOD)
    north, south = one.lists
    assert (north.id, north.name, north.affiliation) == ("north", "North together", "Unions A and B")
    assert north.unions == (Partner.make(name="Union A", parts=3), Partner.make(name="Union B", parts=2))
    assert (south.unions, south.affiliation) == ((), "Union C")
    assert [(person.name, person.age_rank) for entry in one.lists for person in entry.candidates] == [
        ("Ada Aubry", 2),
        ("Bea Benoît", 3),
        ("Cyd Caron", 1),
        ("Dan Dumas", 4),
    ]


def test_list_import_stores_no_birth_date(folder: StoragePath) -> None:
    imported(folder, GOOD)
    text = read_files(folder)["manifest.json"].decode()
    assert not any(year in text for year in ("1964", "1971", "1959", "1980"))


def test_list_import_leaves_other_contests_unchanged(folder: StoragePath) -> None:
    before = read_draft(folder)
    imported(folder, GOOD)
    assert read_draft(folder).contest("two") == before.contest("two")


@pytest.mark.parametrize("data", [b"\xef\xbb\xbf" + GOOD.encode(), GOOD.replace("\n", "\r\n").encode()])
def test_list_import_accepts_bom_and_crlf(folder: StoragePath, data: bytes) -> None:
    import_lists(folder, data)
    assert [one.id for one in read_draft(folder).contest("one").lists] == ["north", "south"]


def test_list_import_strips_spaces_around_cells(folder: StoragePath) -> None:
    spaced = GOOD.replace(",", " ,  ")
    assert imported(folder, spaced) == imported(folder, GOOD)


def test_list_import_gives_equal_vote_shares_to_unions_without_stated_share(folder: StoragePath) -> None:
    one = imported(folder, GOOD.replace("Union A:3;Union B:2", "Union A; Union B ;CGT: santé:1"))
    assert [(union.name, union.parts) for union in one.lists[0].unions] == [
        ("Union A", 1),
        ("Union B", 1),
        ("CGT: santé", 1),
    ]


def test_list_import_accepts_age_ranks_instead_of_birth_dates(folder: StoragePath) -> None:
    text = GOOD
    for rank, born in enumerate(("1964-05-31", "12/01/1971", "1959-11-02", "1980-02-29"), 1):
        text = text.replace(born, str(rank))
    ranks = [person.age_rank for one in imported(folder, text).lists for person in one.candidates]
    assert ranks == [1, 2, 3, 4]


def by_lot(folder: StoragePath) -> None:
    """Let ages not matter in contest «one»."""
    draft = read_draft(folder)
    one = draft.contest("one").replace(tie_rule=("most-votes", "lot"))
    write_draft(folder, draft.replace(contests=(one, draft.contest("two"))))


def test_list_import_says_how_to_go_on_without_the_ages_that_ties_need(folder: StoragePath) -> None:
    with collect_notices() as told:
        imported(folder, "contest,list,candidate\none,a,Ada Aubry\none,b,Cyd Caron\n")
    assert "or have ties broken by lot" in "".join(told.sentences)
    imported(
        folder, "contest,list,candidate,Date of birth\none,a,Ada Aubry,1/1/1970\none,b,Cyd Caron,1/1/1980\n"
    )


def test_list_import_allows_missing_or_equal_ages_when_ties_go_by_lot(folder: StoragePath) -> None:
    by_lot(folder)
    for born in ("", "1964-05-31"):
        text = GOOD
        for date in ("1964-05-31", "12/01/1971", "1959-11-02", "1980-02-29"):
            text = text.replace(date, born)
        ranks = [person.age_rank for one in imported(folder, text).lists for person in one.candidates]
        assert ranks == [None] * 4


BAD = {
    "another contest": (
        "one,south,South,Union C,,Cyd",
        "ones,south,South,Union C,,Cyd",
        "line 4",
        "did you mean 'one'",
    ),
    "another name of the list": (
        "one,south,South,Union C,,Dan",
        "one,south,Sud,Union C,,Dan",
        "line 5",
        "line 4",
    ),
    "other unions": ("one,north,,,,Bea", "one,north,,,Union D,Bea", "line 3", "line 2"),
    "no candidate's name": ("Bea Benoît", "", "line 3", "empty"),
    "no name of the list": ("one,north,North together,", "one,north,,", "line 2", "name"),
    "blank": ("one,south,", "one,blank,", "blank", "blank vote"),
    "parts of nothing": ("Union B:2", "Union B:0", "line 2", "parts"),
    "parts in letters": ("Union B:2", "Union B:two", "line 2", "parts"),
    "one union only": ("Union A:3;Union B:2", "Union A:3", "north", "two or more distinct unions"),
    "a union twice": ("Union B:2", "Union A:2", "north", "two or more distinct unions"),
    "a date that does not exist": ("1980-02-29", "1981-02-29", "line 5", "date of birth"),
    "a date in no calendar": ("1980-02-29", f"29/02/{10**20}", "line 5", "date of birth"),
    "an age that is a rank among dates": ("1980-02-29", "4", "line 5", "line 2"),
    "an age missing": ("1980-02-29", "", "line 5", "line 2"),
    "two of one day": ("1980-02-29", "1964-05-31", "line 5", "line 2"),
    "a column missing": ("Dan Dumas,1980-02-29", "Dan Dumas", "line 5", "date of birth"),
    "a column more": ("Dan Dumas,", "Dumas,Dan,", "line 5", "quotation marks"),
    "an invisible character": ("Dan", "D\u202ean", "line 5", "invisible"),
    "an open quotation mark": ("Dan", '"Dan', "line 5", "not closed"),
}


@pytest.mark.parametrize("name", BAD)
def test_list_import_reports_bad_line_and_imports_nothing(folder: StoragePath, name: str) -> None:
    good, bad, where, why = BAD[name]
    assert good in GOOD
    before = read_files(folder)["manifest.json"]
    with pytest.raises(ParameterError) as caught:
        import_lists(folder, GOOD.replace(good, bad, 1).encode())
    said = str(caught.value)
    assert caught.value.check in ("MAN-16", "MAN-1", "MAN-15")
    assert where in said, said
    assert why in said, said
    assert read_files(folder)["manifest.json"] == before
    imported(folder, GOOD)


def test_list_import_reports_bad_lines_even_when_no_list_is_valid(folder: StoragePath) -> None:
    """MAN-16"""
    text = GOOD.replace("Union A:3;Union B:2", "Union A:x;Union B:2").replace("Union C", "Union C", 1)
    text = text.replace("one,south,South,Union C,,", "one,south,South,Union C,Union D:0;Union C:1,")
    with pytest.raises(ParameterError) as caught:
        import_lists(folder, text.encode())
    assert caught.value.check == "MAN-16"
    assert all(words in str(caught.value) for words in ("line 2", "Union A:x", "lines 4-5", "Union D:0"))


def test_list_import_reports_several_bad_lines_at_once(folder: StoragePath) -> None:
    text = GOOD.replace("Union C,,Cyd", "Union C,,").replace("1980-02-29", "never")
    text = text.replace("one,north,,,,", "three,north,,,,")
    with pytest.raises(ParameterError) as caught:
        import_lists(folder, text.encode())
    assert caught.value.check == "MAN-16"
    assert all(f"line {line}" in str(caught.value) for line in (3, 5))


WHOLE = {
    "another first line": (GOOD.replace("candidate", "person", 1).encode(), "line 1"),
    "nothing": (b"", "line 1"),
    "only a first line": (HEAD.encode(), "no candidate"),
    "too long": (b"x" * ((16 << 20) + 1), "16 MiB"),
}


@pytest.mark.parametrize("name", WHOLE)
def test_list_import_rejects_file_that_is_not_list_table(folder: StoragePath, name: str) -> None:
    data, why = WHOLE[name]
    with pytest.raises(ParameterError, match=why) as caught:
        import_lists(folder, data)
    assert caught.value.check == "MAN-16"


@pytest.mark.parametrize("separator", [";", "\t"])
def test_list_import_accepts_semicolon_and_tab_separators(folder: StoragePath, separator: str) -> None:
    import_lists(folder, GOOD.encode())
    plain = read_files(folder)["manifest.json"]
    written = io.StringIO(newline="")
    csv.writer(written, delimiter=separator).writerows(csv.reader(io.StringIO(GOOD)))
    import_lists(folder, written.getvalue().encode())
    assert read_files(folder)["manifest.json"] == plain


def test_list_import_keeps_drawn_order_unless_set_of_lists_changes(folder: StoragePath) -> None:
    one = imported(folder, GOOD)
    drawing = drawn_by_hand(one.list_drawing(read_draft(folder).origin), ("south", "north"), ("Ada",), "")
    apply_drawing(folder, drawing)
    found = import_lists(folder, GOOD.replace("Dan Dumas", "Dan Durand").encode())
    one = read_draft(folder).contest("one")
    assert ([entry.id for entry in one.lists], one.drawing) == (["south", "north"], (drawing,))
    assert found.to_draw == ()
    assert one.lists[0].candidates[1].name == "Dan Durand"
    more = GOOD + "one,west,West,Union D,,Eve Étienne,1970-01-01\n"
    found = import_lists(folder, more.encode())
    assert found.to_draw == ("one",)
    assert read_draft(folder).contest("one").drawing == ()


def test_list_import_and_campaign_statements_are_rejected_after_vote_opens(tmp_path: Path) -> None:
    folder = open_office(StoragePath(MemoryStorage()))
    statement = tmp_path / "statement.pdf"
    statement.write_bytes(b"%PDF")
    with refused(StateError, "BOX-3", "lists"):
        import_lists(folder, GOOD.encode())
    with refused(StateError, "BOX-3", "lists"):
        bind_profession(folder, "one", "a", statement)


# Professions de foi


def test_campaign_statement_is_copied_and_bound_to_list_by_digest(
    folder: StoragePath, tmp_path: Path
) -> None:
    statement = tmp_path / "Notre Programme.PDF"
    statement.write_bytes(b"%PDF our programme")
    made = bind_profession(folder, "one", "b", statement)
    assert made.digest == hashlib.sha256(b"%PDF our programme").digest()
    assert read_files(folder / "professions")[made.file] == b"%PDF our programme"
    assert made.file.startswith("b-")
    assert made.file.endswith(".pdf")
    assert read_draft(folder).contest("one").lists[1].professions == (made,)
    statement.write_bytes(b"%PDF second thoughts")
    again = bind_profession(folder, "one", "b", statement)
    assert again.digest != made.digest
    assert read_draft(folder).contest("one").lists[1].professions == (again,)


def test_list_reimport_keeps_attached_campaign_statement(folder: StoragePath, tmp_path: Path) -> None:
    imported(folder, GOOD)
    statement = tmp_path / "statement"
    statement.write_bytes(b"words")
    made = bind_profession(folder, "one", "south", statement)
    assert imported(folder, GOOD).lists[1].professions == (made,)


@pytest.mark.parametrize(
    ("contest", "entry", "kind", "check"),
    [
        ("three", "b", ParameterError, "MAN-1"),
        ("one", "z", ParameterError, "MAN-1"),
        ("one", "blank", ParameterError, "MAN-1"),
    ],
)
def test_attaching_campaign_statement_rejects_unknown_list_or_missing_file(
    folder: StoragePath, tmp_path: Path, contest: str, entry: str, kind: type[EvoteError], check: str
) -> None:
    statement = tmp_path / "statement.txt"
    statement.write_bytes(b"words")
    bind_profession(folder, "one", "b", statement)
    with refused(kind, check):
        bind_profession(folder, contest, entry, statement)
    with pytest.raises(StorageError):
        bind_profession(folder, "one", "b", tmp_path / "nothing.txt")
