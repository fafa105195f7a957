# SPDX-License-Identifier: GPL-3.0-or-later
"""The reader of people: other programs' files, doubles, the end of a table, and the account of its lines (BOX-1)."""

from __future__ import annotations

import io
import zipfile

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote import Office
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.errors import ParameterError
from evote.office import EligibilityRules, read_roll
from evote.office.wizard import table_questions
from evote.storage import MemoryStorage
from evote.storage.tables.flag_hints import flag_hints
from evote.storage.tables.formats import xls
from evote.storage.tables.line_report import format_lines, parse_lines
from evote.storage.tables.reading import TableReader
from support.spreadsheets import TABLES, answered, as_xlsx

MOTION = QUESTION_TEMPLATES["referendum"](1_900_000_000)


def read(content, rules=None, **options):
    reader = answered(content, **options)
    voters = read_roll(reader, MOTION, rules, numbering=True).roll.entries
    return [(voter.id, voter.name, voter.slots[0].weight) for voter in voters], reader


def names(content, **options):
    return [name for _, name, _ in read(content, **options)[0]]


def doubts(content, **options):
    return [(noted.line, noted.reason) for noted in read(content, **options)[1].lines.doubts]


@pytest.mark.parametrize(
    ("content", "voters"),
    [
        (
            "password,ar,a@x.org,Ada Roy\ngithub,brey\ngoogle,c@x.org\n",
            [("ar", "Ada Roy", 1), ("brey", "brey", 1), ("c@x.org", "c@x.org", 1)],
        ),
        ("ldap,aroy\nldap,brey\n", [("aroy", "aroy", 1), ("brey", "brey", 1)]),
        ("ar,a@x.org,Ada Roy\nbr,b@x.org,Bo Rey\n", [("ar", "Ada Roy", 1), ("br", "Bo Rey", 1)]),
        ("a@x.org,ar,3\nb@x.org\nc@x.org,,2\n", [("ar", "a@x.org", 3), ("b@x.org", "b@x.org", 1), ("c@x.org", "c@x.org", 2)]),
        ("a@x.org,,3\nb@x.org\n", [("1001", "a@x.org", 3), ("1002", "b@x.org", 1)]),
        ('[{"address": "a@x.org", "login": "AR", "weight": 2}, {"login": "br"}]', [("AR", "a@x.org", 2), ("br", "br", 1)]),
        (
            "1,a@x.org,Ελένη,Παππά,Νίκος,+306912345678,3\n2,,Ada,Roy,,6912345678,\n3,c@x.org,Bo,Rey\n",
            [("1", "Ελένη Παππά", 3), ("2", "Ada Roy", 1), ("3", "Bo Rey", 1)],
        ),
        ("a@x.org; Bo Rey <b@x.org>", [("1001", "a@x.org", 1), ("1002", "Bo Rey", 1)]),
    ],
    ids=["Helios", "Helios with logins alone", "older Helios", "Belenios", "Belenios without logins", "Belenios JSON", "Zeus", "recipients"],
)  # fmt: skip
def test_voter_file_of_another_program_is_read_as_it_is(content, voters):
    found, reader = read(content)
    assert (found, reader.is_unclear, reader.lines.doubts) == (voters, False, [])


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        ("mailto:a@x.org\nmailto:b@x.org\n", ["a@x.org", "b@x.org"]),
        ("Ada Roy a@x.org\nBo Rey b@x.org\nc@x.org\n", ["Ada Roy", "Bo Rey", "c@x.org"]),
        ("Ada Roy, a@x.org\nb@x.org\nc@x.org\n", ["Ada Roy", "b@x.org", "c@x.org"]),
        ("Contact: s@x.org\nb@x.org\nc@x.org\n", ["b@x.org", "c@x.org"]),
    ],
)
def test_list_of_addresses_may_give_some_names(content, expected):
    assert names(content) == expected


def test_first_member_of_a_list_is_no_heading_or_title():
    with pytest.raises(ParameterError, match=r"line 1: 'a\.x\.org' is not one email address"):
        read("a.x.org\nb@x.org\nc@x.org\n")
    assert names("a@x.org\nBo Rey,b@x.org\nCy Li,c@x.org\n") == ["a@x.org", "Bo Rey", "Cy Li"]


def test_weight_far_down_a_list_of_addresses_is_read():
    voters, _ = read("".join(f"v{number}@x.org\n" for number in range(150)) + "z@x.org,,4\n")
    assert (len(voters), voters[-1][2]) == (151, 4)


def test_small_numbers_beside_addresses_are_not_taken_for_logins():
    with pytest.raises(ParameterError, match=r"not read: \[B\]"):
        read_roll(reader := TableReader(b"a@x.org;3\nb@x.org;1\n"), MOTION, numbering=True)
    assert reader.questions[0].columns["weight"] == [1]


@pytest.mark.parametrize(
    "content", ['[{"name": "Ada"}]', '[{"address": ["a"]}]', "[{", "[" + '{"a":' * 100_000]
)
def test_other_json_is_refused(content):
    with pytest.raises(ParameterError, match="JSON"):
        read(content)


def test_text_that_is_no_table_is_refused():
    with pytest.raises(ParameterError, match="which column is name"):
        read(
            "From: the mail system\nDate: 1 May\nYour message to\na@x.org did not arrive\n12\n",
            no_header=True,
        )


def test_status_that_reads_like_a_heading_makes_no_header():
    assert names("12;Ada Roy;Membre\n13;Bo Rey;Membre\n", choices={"name": "B"}) == ["Ada Roy", "Bo Rey"]


def test_unknown_headings_stay_headings_with_a_note(said):
    assert names("Qui;Quoi\nRoy;a\nRey;b\n", choices={"name": "A"}) == ["Roy", "Rey"]
    assert "Line 1 was read as headings, not as a person: Qui Quoi." in said()
    assert names("Duc;c\nRoy;a\n", choices={"name": "A"}, no_header=True) == ["Duc", "Roy"]


@pytest.mark.parametrize(
    ("content", "doubles"),
    [
        ("Id;Nom;Mail\n1;Ada Roy;a@x.org\n2;ROY ADA;A@x.org\n", [3]),
        ("Id;Nom;Mail\n1;Ada Roy;a@x.org\n2;Bo Roy;a@x.org\n3;Ada Roy;c@x.org\n4;Ada Roy;\n", []),
        ("Nom;Mail\nAda Roy;a@x.org\nBo Roy;b@x.org\nAda Roy;\n", [4]),
        ("Nom\nAda Roy\nBo Rey\nAda Roy\n", [4]),
    ],
)
def test_double_is_named_and_read_until_it_is_decided(content, doubles):
    assert doubts(content) == [(line, "double") for line in doubles]
    assert doubts(content, keep_lines=doubles) == doubts(content, skip_lines=doubles) == []
    assert (
        len(names(content))
        == len(names(content, skip_lines=doubles)) + len(doubles)
        == content.count("\n") - 1
    )


@pytest.mark.parametrize(
    "line",
    [
        "Ada Roy a@x.org / r@y.org",
        "Ada Roy a@x.org/r@y.org",
        "Ada Roy a@x.org (r@y.org)",
        "Ada Roy (a@x.org, r@y.org)",
        "Ada Roy <a@x.org>, <r@y.org>",
        "Ada Roy a@x.org ou r@y.org",
        "Ada Roy a@x.org (home), Work: r@y.org",
        "Ada Roy\ta@x.org\tr@y.org",
        "a@x.org r@y.org Ada Roy",
    ],
)
def test_member_with_two_addresses_is_one_elector_in_doubt(line):
    text = f"{line}\nBo Duc b@x.org"
    assert (names(text), doubts(text)) == (["Ada Roy", "Bo Duc"], [(1, "several_addresses")])


@pytest.mark.parametrize(
    ("content", "reasons"),
    [
        ("Name,Email\nAda Roy,a@x.org\nROY Ada,r@y.org", ["namesake"]),
        ("Id,Name,DOB\n1,Ada Roy,10/03/1980\n2,ROY Ada,1980-3-10", ["same_birth"]),
        ("Id,Name,DOB\n1,Ada Roy,unknown\n2,Ada Roy,unknown", []),
        ("Name,Email,DOB\nAda Roy,a@x.org,1/3/1980\nAda Roy,r@y.org,1/3/1955", []),
    ],
)
def test_namesakes_are_read_but_in_doubt_unless_the_table_tells_them_apart(content, reasons):
    assert (len(names(content)), doubts(content)) == (2, [(3, reason) for reason in reasons])


@pytest.mark.parametrize(
    "content",
    [
        "User ID,First,Last,Email\n7,Ada,Roy,a@x.org\n9,Bo,Duc,b@x.org",
        "Contact s@x.org\n\nNom;Prénom\nRoy;Ada\nDuc;Bo",
        "ar,a@x.org,Ada Roy\nbd,b@x,Bo Duc",
        "displayName,surname,mail,givenName\nAda Roy,Roy,a@x.org,Ada\nBo Duc,Duc,b@x.org,Bo",
        "sn,givenName,mail\nRoy,Ada,a@x.org\nDuc,Bo,b@x.org",
        "a@x.org Ada Roy\nb@x.org Bo Duc",
    ],
)
def test_whole_names_are_found_without_a_question(content):
    assert (names(content), read(content)[1].is_unclear) == (["Ada Roy", "Bo Duc"], False)


def test_review_warns_of_a_double_until_it_is_decided():
    office, data = (
        Office.create(MemoryStorage(), MOTION),
        (TABLES / "roll-one-line-per-purchase.csv").read_bytes(),
    )
    office.import_roll(answered(data))
    (finding,) = (finding for finding in office.review() if finding.kind == "doubtful-lines")
    assert "no people: 5." in str(finding.text)
    assert [each.kind for each in office.review() if "line 5" in str(each.text)] == ["doubtful-lines"]
    assert office.import_roll(answered(data, skip_lines=[5])).voters == 3
    assert "doubtful-lines" not in [finding.kind for finding in office.review()]


def test_repeated_id_is_refused_with_the_flag_that_skips_it():
    reader = TableReader(b"Id;Nom\n1;Ada Roy\n1;Ada Roy\n")
    with pytest.raises(ParameterError, match="line 3: voter 1 is already on line 2"):
        read_roll(reader, MOTION)
    assert [str(hint).endswith("--skip-line 3") for hint in flag_hints(reader)] == [True]


def test_two_columns_of_names_under_unknown_headings_are_in_doubt():
    voters, reader = read("Imię;Nazwisko;Mail\nAda;Roy;x1@x.org\nBo;Rey;x2@x.org\n")
    assert (voters[0][1], reader.header.doubts) == ("x1@x.org", {"name": [0, 1]})


def test_excluded_line_is_no_double():
    rules = EligibilityRules.read("Contrat;Scrutins\nfini;aucun\n*;tous\n")
    voters, reader = read("Id;Nom;Mail;Contrat\n1;Ada Roy;a@x.org;fini\n2;Ada Roy;a@x.org;CDI\n", rules)
    assert (voters, reader.lines.doubts) == ([("2", "Ada Roy", 1)], [])


def test_second_table_is_read_by_its_own_headings_if_it_is_kept():
    content = "Id;Nom;Prénom\n1;Roy;Ada\n\nCadres;;\nPrénom;Nom;Id\nBo;Rey;2\n"
    assert (names(content), doubts(content)) == (["Ada Roy"], [(6, "second_table")])
    assert read(content, keep_lines=[6])[0] == [("1", "Ada Roy", 1), ("2", "Bo Rey", 1)]


def test_person_sorted_above_the_headings_is_named_and_can_be_kept():
    content = "Ada Roy;a@x.org\nNom;Mail\nPia Rey;p@x.org\n"
    assert (names(content), doubts(content)) == (["Pia Rey"], [(1, "person_above")])
    assert names(content, keep_lines=[1]) == ["Ada Roy", "Pia Rey"]


def test_name_after_a_gap_is_named_but_still_read():
    content = "Nom;Mail\nAda Roy;a@x.org\nBo Rey;b@x.org\n\nCy Duc;\n"
    assert (len(names(content)), doubts(content)) == (3, [(5, "unlike")])
    assert doubts("Nom\nAda Roy\n\nBo Rey\n\nCy Duc\n") == []


def test_total_is_refused_unless_it_is_kept():
    with pytest.raises(ParameterError, match="line 3: it looks like a total"):
        read("Nom\nAda Roy\nTotal\n")
    assert names("Nom\nAda Roy\nTotal\n", keep_lines=[3]) == ["Ada Roy", "Total"]


def test_every_line_is_accounted_for():
    content = "Club\n\nId;Nom\n1;Ada Roy\nId;Nom\n" + "".join(f"{number};Bo Rey\n" for number in range(2, 43))
    report = read(content, skip_lines=range(6, 46))[1].lines
    above, headings, skipped = map(str, report.describe_left_out())
    assert (report.people, "line 1: Club." in above, "line 5: Id Nom." in headings) == (2, True, True)
    assert skipped.endswith("line 35: 31 Bo Rey; lines 36-45. They were left out.")


@pytest.mark.parametrize(
    ("content", "name"),
    [
        ("Nom complet;Prénom\nAUBERT Maëlle;Maëlle\n", "Maëlle AUBERT"),
        ("Name;Surname\nMaëlle Aubert;Aubert\n", "Maëlle Aubert"),
        ("Nom;Prénom\nSainte Marie;Marie\nRoy;Ada\n", "Marie Sainte Marie"),
        ("Achternaam;Tussenvoegsel;Voornaam\nVries;de;Sanne\n", "Sanne de Vries"),
        ("Prénom;Mail\nAda;a@x.org\n", "Ada"),
    ],
)
def test_whole_name_has_each_part_once(content, name):
    assert names(content)[0] == name


def test_struck_name_is_found_in_every_kind_of_workbook(monkeypatch):
    with zipfile.ZipFile(TABLES / "formatted.ods") as book, zipfile.ZipFile(ods := io.BytesIO(), "w") as copy:
        style = b'<style:style style:name="s"><style:text-properties style:text-line-through-style="solid"/></style:style>'
        for part in book.namelist():
            data = book.read(part).replace(b"<office:automatic-styles>", b"<office:automatic-styles>" + style)
            copy.writestr(
                part,
                data.replace(b"<table:table-row ", b'<table:table-row table:default-cell-style-name="s" '),
            )
    load = xls.load_workbook

    def with_struck_fonts(data):
        for font in (book := load(data)).font_list:
            font.struck_out = 1
        return book

    assert doubts((TABLES / "formatted.xls").read_bytes()) == []
    monkeypatch.setattr(xls, "load_workbook", with_struck_fonts)
    for data in (ods.getvalue(), (TABLES / "formatted.xls").read_bytes()):
        assert {reason for _, reason in doubts(data)} == {"struck"}
    assert len(names((TABLES / "roll-struck-through.xlsx").read_bytes(), skip_hidden=True)) == 3


def test_sheet_of_notes_is_no_rival_of_a_sheet_with_headings():
    assert names(as_xlsx([["Ada Roy"], ["Cy Duc"]], [["Id", "Nom"], ["1", "Bo Rey"]])) == ["Bo Rey"]


def test_guided_session_asks_about_the_first_line_and_each_doubt(monkeypatch):
    _, reader = read("Ada Roy\nBo Rey\nAda Roy\nBo Rey\n")
    answers = iter([True, True, False])
    monkeypatch.setattr(table_questions, "tell", lambda *_, **__: None)
    monkeypatch.setattr(table_questions, "choose", lambda _, entries: len(entries) - 1)
    monkeypatch.setattr(table_questions, "confirm", lambda _: next(answers))
    while table_questions.ask_about_lines(reader):
        roll = read_roll(reader, MOTION, numbering=True).roll
    assert [voter.name for voter in roll.entries] == ["Ada Roy", "Bo Rey", "Bo Rey"]


@given(st.sets(st.integers(1, 60)))
def test_lines_are_parsed_as_they_are_written(lines):
    assert parse_lines(format_lines(lines)) == sorted(lines)


@pytest.mark.parametrize("text", ["x", "5-", "9-3", "1-9999999"])
def test_impossible_lines_are_refused(text):
    with pytest.raises(ParameterError):
        parse_lines(text)


@given(st.lists(st.lists(st.sampled_from(["", "Nom", "Mail", "a@x.org", "Ada Roy", "Roy", "12", "Total", "password", '"', "de"]), max_size=8), max_size=6), st.booleans())  # fmt: skip
def test_any_mixture_of_cells_gives_a_roll_or_a_refusal(rows, no_header):
    try:
        voters, reader = read("".join(",".join(row) + "\n" for row in rows), no_header=no_header)
    except ParameterError:
        return
    assert len(voters) == reader.lines.people


@pytest.mark.parametrize(
    ("last", "reason"),
    [
        ("SCI Horizon 2020", "unlike"),
        ("Liste arrêtée au 31/12/2026", "footer"),
        ("Fait le 1er décembre 2026", "footer"),
        ("As of December 31, 2026", "footer"),
    ],
)
def test_year_alone_makes_no_footer(last, reason):
    content = f"Nom;Mail\nAda Roy;a@x.org\nBo Rey;b@x.org\n\n{last};\n"
    assert (doubts(content), last in names(content)) == ([(5, reason)], reason == "unlike")


def test_people_before_a_second_header_are_not_taken_for_its_title():
    content = "Id;Nom\n1;Ada Roy\n2;Bo Rey\n\n3;Cy Duc\n\nCadres\nNom;Id\nDi Fox;4\n"
    assert doubts(content) == [(9, "second_table")]
    content = "Nom\nAda Roy\nBo Rey\n\nCy Duc\nCadres\nFull name\nDi Fox\n"
    assert names(content) == ["Ada Roy", "Bo Rey", "Cy Duc"]
    assert "Cadres" in names(content, keep_lines=[6])


def test_second_header_is_known_by_a_column_that_the_roll_does_not_read():
    content = "Nom;Email\nAda Roy;a@x.org\n\nNom;Courriel\nBo Rey;b@x.org\n"
    assert names(content, keep_lines=[5]) == ["Ada Roy", "Bo Rey"]


def test_numbers_beside_last_names_are_no_first_names():
    assert names("Id;Last name;Nombre\n1;Roy;3\n2;Rey;4\n") == ["Roy", "Rey"]


def test_names_and_postcodes_are_no_logins_and_weights():
    voters, _ = read("a@x.org,Ada,75001\nb@x.org,Bo,69002\n")
    assert [voter[1:] for voter in voters] == [("Ada", 1), ("Bo", 1)]


def test_huge_cell_of_at_signs_is_refused_without_backtracking():
    with pytest.raises(ParameterError, match="more than 200 characters"):
        read("Nom;Mail\nAda Roy;a@x.org\n<" + "@" * 100_000 + "<>;b@x.org\n")


@pytest.mark.parametrize(
    "content", ["a@x.org,ar,3\nb@x.org,br,1\n", "password,ar,a@x.org\npassword,br,b@x.org\n"]
)
def test_voter_file_is_read_alike_when_the_menus_confirm_its_columns(content):
    voters, reader = read(content)
    assert read(content, choices=dict(reader.header.positions), no_header=True)[0] == voters


@pytest.mark.parametrize(
    "content",
    [
        '"Roy, Ada" <a@x.org>; b@x.org; "Cy Duc" <c@x.org>',
        '"Roy, Ada" <a@x.org>, b@x.org, Cy Duc <c@x.org>\n',
        "Roy, Ada <a@x.org>; b@x.org; Cy Duc <c@x.org>;",
        '"Roy, Ada" <a@x.org>\nb@x.org\n"Cy Duc" <c@x.org>\n',
        'b@x.org\n"Roy, Ada" <a@x.org>\n"Cy Duc" <c@x.org>\n',
    ],
)
def test_recipients_may_have_commas_and_quotation_marks_in_their_names(content):
    assert sorted(names(content)) == ["Cy Duc", "Roy, Ada", "b@x.org"]


def test_heading_or_count_among_first_names_is_not_read_in_silence():
    table = "Club;First name;Surname;Email\nA;Ada;Roy;a@x.org\nA;Bo;Rey;b@x.org\nB;Cy;;c@x.org\n"
    assert (names(table)[-1], doubts(table)) == ("Cy", [])
    assert doubts(table + ";Juniors;;\nB;Di;Duc;d@x.org\n") == [(5, "unlike")]
    with pytest.raises(ParameterError, match="line 5: it looks like a heading or a count"):
        read(table + "Summe;3;;\n")


def test_only_columns_that_the_file_has_are_said_to_be_read():
    described = read("a@x.org,ar,3\nb@x.org,br,2\n")[1].describe_columns()
    assert str(described).endswith("'B' as voter_id, 'C' as weight.")


@pytest.mark.parametrize("above", ["", "c@x.org", "Cy Li <c@x.org>", "Cy Li c@x.org"])
def test_address_above_the_headings_is_a_doubt_but_french_accents_are_none(above):
    text = f"{above}\nId;Nom;Prénom;Mail\n1;Roy;Hélène;a@x.org\n2;Duc;Ève;b@x.org"
    found = read_roll(TableReader(text.encode("cp1252"), encoding="cp1252"), MOTION).doubts
    assert [above in doubt["en"] for doubt in found] == ([True] if above else [])
