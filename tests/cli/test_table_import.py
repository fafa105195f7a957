# SPDX-License-Identifier: GPL-3.0-or-later
"""Rolls and candidate lists import identically from any format, or are rejected with line and cause."""

from __future__ import annotations

import io
import json
import random
import re
import zipfile
from datetime import date
from itertools import islice
from pathlib import Path

import pytest
from openpyxl import Workbook

from evote.errors import ParameterError
from evote.office.readers.roll.reading import parse_roll
from evote.office.setup.election_folder_creation import import_roll
from evote.office.setup.list_import import import_lists
from evote.office.trustee.paper_sheets import compare_with_roll_file
from evote.storage.election.manifest_draft_file import read_draft
from support.spreadsheets import as_csv, as_xlsx, saved

from .conftest import present_draft, run, succeed

ROLL = [
    ["voter_id", "name", "contests"],
    ["0012", "Zoé Lefèvre", "one;two:x:3"],
    ["1002", "Noël, François", "two:y"],
    ["Ada@x.org", "", "one"],
]
BORN = (date(1964, 5, 31), date(1964, 6, 1), date(2001, 8, 2), date(1959, 2, 11))
FRENCH = {2: "févr.", 5: "mai", 6: "juin", 8: "août"}
SPELLINGS = {
    **{
        form: lambda day, form=form: day.strftime(form)
        for form in (
            "%Y-%m-%d",
            "%Y/%m/%d",
            "%Y%m%d",
            "%d%m%Y",
            "%d/%m/%Y",
            "%d.%m.%y",
            "%d-%b-%y",
            "%m/%d/%Y",
            "%A, %B %d, %Y",
            "%d/%m/%Y 00:00",
            "%Y-%m-%dT00:00:00Z",
        )
    },
    "French": lambda day: f"{'1er' if day.day == 1 else day.day} {FRENCH[day.month]} {day.year}",
    "day number": lambda day: str((day - date(1899, 12, 30)).days),
    "day number with decimals": lambda day: f"{(day - date(1899, 12, 30)).days},00",
}


sampled = pytest.mark.parametrize("every", [7, pytest.param(1, marks=pytest.mark.exhaustive)])


def lists(ages, last="Dan Dumas"):
    people = (
        ("a", "Unité", "Zoé Lefèvre"),
        ("a", "", "Noël Benoît"),
        ("b", "Sud", "Cyd Caron"),
        ("b", "", last),
    )
    rows = (
        ["one", one, name, "", "", person, age] for (one, name, person), age in zip(people, ages, strict=True)
    )
    return [["contest", "list", "name", "affiliation", "unions", "candidate", "age"], *rows]


def load(folder: Path, what: str, table, *options: str):
    (file := folder.parent / "table").write_bytes(
        table if isinstance(table, bytes) else as_csv(table).encode()
    )
    return run(what, "import", folder, file, *options)


def ranks(folder: Path) -> list[int]:
    return [person.age_rank for one in read_draft(folder).contest("one").lists for person in one.candidates]


@pytest.mark.e2e
@sampled
def test_roll_parses_identically_in_every_file_format(at, every) -> None:
    folder, draft = at("ready"), present_draft()
    clean = import_roll(folder, as_csv([["Title"], [], *ROLL]).encode())
    assert [[one.id, one.name] for one in clean.entries] == [row[:2] for row in ROLL[1:]]
    for how, data in islice(saved(ROLL), 0, None, every):
        assert parse_roll(data, draft) == clean, how


@pytest.mark.e2e
@sampled
def test_candidate_lists_parse_identically_in_every_file_format(at, every) -> None:
    folder, rows = at("ready"), lists(map(str, BORN))
    clean = import_lists(folder, as_csv(rows).encode())
    for how, data in islice(saved(rows), 0, None, every):
        assert import_lists(folder, data) == clean, how


def test_roll_import_accepts_french_headings_with_section_and_weight(at) -> None:
    folder, table = (
        at("ready"),
        [
            ["Matricule", "Nom", "Prénom", "Scrutins", "Section", "Poids", "Ville"],
            ["1", "A", "B", "ONE, Two;", "Y", "2,00"],
        ],
    )
    (voter,) = import_roll(folder, as_xlsx(table)).entries
    assert [(one.contest, one.weight) for one in voter.slots] == [("one", 2), ("two", 2)]
    assert (voter.name, voter.slots[1].section) == ("B A", "y")
    assert "These columns were ignored: Ville." in load(folder, "roll", table).stderr


@pytest.mark.parametrize(
    ("voter", "cause"),
    [
        ("3,36E+10", "shortened"),
        ("1001.0", "decimals"),
        ("1 001", "thousands"),
        ("", "no value"),
        ("n/a", "no value"),
        ("#REF!", "error"),
        ("ada@X.org", "already on line 4"),
        ("ZoÃ©", "garbled"),
    ],
)
def test_roll_import_rejects_mangled_voter_id_with_line_and_cause(at, voter, cause) -> None:
    done = load(at("ready"), "roll", [*ROLL, [voter, "Somebody", "one"]])
    assert done.exit_code == 1
    assert re.search(f"line 5: .*{cause}", done.stderr)


def test_roll_import_rejects_malformed_file_with_cause(at) -> None:
    folder, head = at("ready"), "voter_id;name;contests"
    for data, cause in (
        (f"{head};note\n1;Ada;one;two:x;\n".encode(), "line 2: it has more cells"),
        (f'{head}\n1;"Ada;one\n2;Bea";one\n'.encode(), "line 2: a quotation mark"),
        (f"{head}\n1;Ada;one\nTotal : 1\n".encode(), "line 3: .*a total"),
        (f"{head};Name\n".encode(), "name twice"),
        (f"{head}\n1;Zoé;one\n".encode() + "2;Zoé;one\n".encode("cp1252"), "line 3: not UTF-8"),
        (as_xlsx(ROLL, ROLL), "several sheets"),
        (as_xlsx([*ROLL, [10**17, "Ada", "one"]]), "line 5: .*shortened"),
        (as_xlsx(ROLL)[:-40], "damaged"),
        (b"\xd0\xcf\x11\xe0", "save it as .xlsx"),
    ):
        done = load(folder, "roll", data)
        assert done.exit_code == 1, cause
        assert re.search(cause, done.stderr)


def test_lists_import_rejects_xlsx_zip_bomb(at) -> None:
    with zipfile.ZipFile(file := io.BytesIO(as_xlsx(lists(BORN))), "a", zipfile.ZIP_DEFLATED) as book:
        book.writestr("more", bytes(17 << 20))
    assert "unpacked, the workbook has more than" in load(at("ready"), "lists", file.getvalue()).stderr


@pytest.mark.parametrize("rounds", [30, pytest.param(150, marks=pytest.mark.exhaustive)])
def test_fuzzed_xlsx_roll_parses_or_raises_parameter_error(rounds: int) -> None:
    dice, draft, refused = random.Random(1), present_draft(), 0
    with zipfile.ZipFile(io.BytesIO(as_xlsx(ROLL))) as book:
        parts = {name: book.read(name) for name in book.namelist()}
    for _ in range(rounds):
        name = dice.choice(sorted(parts))
        value = dice.choice(list(re.finditer(rb'(?<==")[^"]*|(?<=>)[^<]+', parts[name])))
        damaged = (
            parts[name][: value.start()]
            + dice.choice([b"", b"-1", b"1e999", b"ZZZ9", b"<", b"&x;"])
            + parts[name][value.end() :]
        )
        with zipfile.ZipFile(file := io.BytesIO(), "w") as book:
            for part in (parts | {name: damaged}).items():
                book.writestr(*part)
        try:
            parse_roll(file.getvalue(), draft)
        except ParameterError:
            refused += 1
    assert refused > rounds * 2 // 15


@pytest.mark.e2e
@pytest.mark.parametrize("spelling", [*SPELLINGS, "xlsx"])
def test_lists_import_converts_birth_dates_to_age_ranks(at, spelling) -> None:
    folder = at("ready")
    done = load(
        folder, "lists", as_xlsx(lists(BORN)) if spelling == "xlsx" else lists(map(SPELLINGS[spelling], BORN))
    )
    assert done.exit_code == 0, done.output
    assert ranks(folder) == [2, 3, 4, 1]


def test_lists_import_rejects_invalid_age_ranks_and_ambiguous_dates(at) -> None:
    folder = at("ready")
    for table, status, said in (
        (lists(["1964", "1965", "1970", "1980"]), 1, "not an age rank among 4"),
        (lists(["1", "2", "3", "5"]), 1, "line 5: 5 is not an age rank"),
        (lists(["31/05/1964", "05/31/1965", "1/1/70", "1/1/80"]), 1, "month first"),
        (lists(["01/02/1964", "02/01/1964", "1/1/70", "1/1/80"]), 0, "read as day/month/year"),
        (lists("1234", "Dan Dumas 31/05/1964"), 1, "name contains a date"),
    ):
        done = load(folder, "lists", table)
        assert (done.exit_code, said in done.stderr) == (status, True), done.output
    manifest = folder / "manifest.json"
    manifest.write_text(manifest.read_text().replace('"age_rank": 4', '"age_rank": 23528'))
    assert "looks like a date of birth" in run("seal", folder).stderr


def test_same_name_on_two_lists_requires_confirmation(terminal, at) -> None:
    folder, twice = at("ready"), "LEFEVRE Zoe appears twice in one: on list Unité and on list Sud"
    done = load(folder, "lists", lists("1234", "LEFEVRE Zoe"))
    assert (done.exit_code, twice in done.stderr) == (1, True)
    person = terminal(folder.parent, "lists", "import", folder, "table")
    person.answer("Are these two people? (yes/no)", "yes")
    person.answer("Go on? (yes/no)", "yes")
    assert person.end() == 0
    succeed("lists", "import", folder, folder.parent / "table", "--namesakes")
    twice = twice.replace("in one", "in Contest one")  # the review names contests by title
    assert twice in succeed("seal", folder, "--check")
    assert twice in succeed("seal", folder)


def test_seal_warns_about_summer_utc_offset_on_winter_date(at) -> None:
    folder = at("ready")
    fields = json.loads((folder / "manifest.json").read_text())
    closes = "2092-10-31T17:00:00+02:00"
    fields["timetable"] = {"opens": "2092-10-25T09:00:00+02:00", "closes": closes, "grace_ends": closes}
    fields["publication"]["times"] = []
    (folder / "manifest.json").write_text(json.dumps(fields))
    assert load(folder, "lists", lists("1234")).exit_code == 0  # writes the draft anew
    for said in (succeed("seal", folder, "--check"), succeed("seal", folder)):
        assert "25 October 2092 09:00 CEST" in said
        assert "31 October 2092 16:00 CET" in said
        assert re.findall(r"\[CHECK\] (\S+) is 16:00 Paris time, not 17:00", said) == [closes]


def test_roll_import_reads_cells_as_spreadsheet_displays_them(at) -> None:
    book = Workbook()
    book.active.append(["voter\nid", "name", "contests"])
    for line, form in enumerate(("0000;@", "00000_ ", '"M"0000', r"00\-000", "#,##0.00"), 2):
        book.active.append([12, "Na", "one"])
        book.active.cell(line, 1).number_format = form
    book.save(file := io.BytesIO())
    folder = at("ready")
    assert [one.id for one in import_roll(folder, file.getvalue()).entries] == [
        "0012",
        "00012",
        "M0012",
        "00-012",
        "12",
    ]
    table = [
        ["voter\nid", "name", "contests", "home\naddress"],
        ["'12.345", "None", "one", "12, rue X, bât. A,\nParis"],
    ]
    assert [(one.id, one.name) for one in import_roll(folder, as_csv(table).encode()).entries] == [
        ("12.345", "None")
    ]


def test_table_import_rejects_ambiguous_weight_age_or_list(at) -> None:
    folder, head = at("ready"), [*ROLL[0], "poids"]
    for what, table, cause in (
        ("roll", [head, ["1", "A", "one", "?"]], "poids is empty"),
        ("roll", as_xlsx([head, ["1", "A", "one", "=5*10"]]), "poids is empty"),
        ("roll", as_xlsx([ROLL[0], ["1", "=D2", "one"]]), "never computed"),
        ("roll", [head, ["1", "A", "one::3", "50"]], "disagrees with the weight"),
        ("roll", b'id;nom;scrutin;a;b\n1;A;one;x;"\n2;B;one;"\n', "quotation mark"),
        ("lists", lists(["010564", "020350", "030170", "040180"]), "not an age rank"),
        ("lists", lists("1234", "Dan (né le 1er mai 1964)"), "contains a date"),
        ("lists", [*lists("1234"), ["one", "b+", "", "", "", "Eve", "5"]], "differs from line 4"),
    ):
        assert cause in load(folder, what, table).stderr


def test_verbatim_roll_import_keeps_voter_ids_and_names_unchanged() -> None:
    data = as_csv([ROLL[0], ["12.345", "Jean  Roux", "one"], ["aB", "", "one"], ["Ab", "-", "one"]]).encode()
    roll = parse_roll(data, present_draft(), verbatim=True)
    assert [(one.id, one.name) for one in roll.entries] == [("12.345", "Jean  Roux"), ("aB", ""), ("Ab", "-")]
    compare_with_roll_file([*roll.lines(bytes(32))], data, present_draft())


def test_lists_import_accepts_french_spreadsheet_and_sorts_rows_by_position(at) -> None:
    folder, head = at("ready"), ["Scrutin", "Liste", "Rang", "Nom", "Prénom", "Né(e) le"]
    rows = [
        ["one", "Cœur d'été", "1", "LE GALL", "Zoé", "31/05/64"],
        ["one", "Cœur d'été", "2", "MARTIN", "Bo", "1/1/70"],
    ]
    (made,) = import_lists(folder, as_xlsx([head, *rows])).contests["one"]
    assert (made.id, made.name, made.candidates[0].name) == ("coeur-d-ete", "Cœur d'été", "Zoé LE GALL")
    assert import_lists(folder, as_xlsx([head, *rows[::-1]])).contests["one"] == (made,)


def test_lists_import_finds_professions_beside_the_table_or_in_a_folder(tmp_path) -> None:
    folder, table = tmp_path / "election", tmp_path / "lists.csv"
    succeed("new", folder, "--template", "small")
    table.write_text("Liste;Nom;Né le;Profession de foi\nA;Roy;01/02/1970;a.pdf\n", encoding="utf-8")
    for place, options in (("professions", ()), ("other", ("--professions", tmp_path / "other"))):
        (tmp_path / place).mkdir()
        (tmp_path / place / "a.pdf").write_text(place, encoding="utf-8")
        succeed("lists", "import", folder, table, *options)
        (attached,) = read_draft(folder).attachments
        assert (folder / "professions" / attached.file).read_text(encoding="utf-8") == place


def test_refusal_keeps_its_subject_when_a_hint_on_the_table_is_added(tmp_path: Path) -> None:
    succeed("new", tmp_path / "vote", "--template", "ranking")
    (tmp_path / "names.txt").write_text("Ada Roy\n", encoding="utf-8")
    said = run("lists", "import", tmp_path / "vote", tmp_path / "names.txt").output
    assert re.search(r"candidats: at least two options .* --header-line 1\. \[RNK-1\]", said)
