# SPDX-License-Identifier: GPL-3.0-or-later
"""Files as organisers bring them give the right electors, options and proxies, or a message (BOX-1, MAN-16)."""

from __future__ import annotations

import io
import time
import zipfile
from unittest.mock import patch

import pytest

from evote import Office
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.errors import ParameterError, WrongFile
from evote.manifest import Question
from evote.notices import collect_notices
from evote.office import EligibilityRules, read_roll
from evote.office.readers.candidates.table import read_candidates
from evote.office.readers.candidates.targets import FULL, CandidateTarget
from evote.office.readers.table_input import table_reader
from evote.storage import MemoryStorage
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults
from support.spreadsheets import TABLES, answered

NOW = 1_900_000_000
MOTION = QUESTION_TEMPLATES["referendum"](NOW)
FOUR = ["Maëlle Aubert", "Yanis Benali", "Odile Carrel", "Félix Dumas"]
SHEET = "xl/worksheets/sheet1.xml"


def table(name_or_content):
    is_name = isinstance(name_or_content, str) and "\n" not in name_or_content
    return TABLES / name_or_content if is_name else name_or_content


def names(roll, rules=None, **options):
    rules = rules and EligibilityRules.read(table(rules))
    reader = roll if isinstance(roll, TableReader) else answered(table(roll))
    return [voter.name for voter in read_roll(reader, MOTION, rules, numbering=True, **options).roll.entries]


def office_of(template):
    return Office.create(MemoryStorage(), QUESTION_TEMPLATES[template](NOW))


def options_of(content):
    (options,) = office_of("ranking").import_lists(answered(table(content))).contests.values()
    return [option.name for option in options]


def edited(name, part, old, new):
    with zipfile.ZipFile(TABLES / name) as book, zipfile.ZipFile(file := io.BytesIO(), "w") as copy:
        assert old in book.read(part)
        for each in book.namelist():
            copy.writestr(each, book.read(each).replace(old, new) if each == part else book.read(each))
    return file.getvalue()


@pytest.mark.parametrize(
    ("roll", "lines"),
    [
        ("roll-with-head-counts.csv", (6, 7)),
        ("roll-with-group-headings.csv", (2, 5)),
        ("roll-group-headings-no-ids.csv", (2, 5)),
        ("Nom;Prénom\nRoy;Ada\nRey;Bob\nFrauen;1\nMänner;1\n", (4, 5)),
        ("Nom;Prénom\nRoy;Ada\nRey;Bob\nFemmes;50%\nAutres;0\n", (4, 5)),
        ("Id;Nom;Prénom\nRH;Nantes\n1;Roy;Ada\nIT;Brest\n2;Rey;Bob\n", (2, 4)),
        ("Id;Nom\nA1;Roy\nA2;Rey\nCDI;1\nCDD;1\n", (4, 5)),
        ("Nom;Prénom\nNord (1);\nRoy;Ada\nSud : 1;\nRey;Bob\n", (2, 4)),
    ],
)
def test_headings_and_head_counts_are_refused_by_line(roll, lines):
    with pytest.raises(ParameterError, match="lines {}(, |-){}: it looks like".format(*lines)):
        names(roll)


def test_line_that_may_be_a_heading_is_named(said):
    assert len(names("Nom;Prénom\nATELIER;\nRoy;Ada\nRey;Bob\n")) == 3
    assert "headings or counts: line 2: ATELIER." in said()
    names("Nom;Prénom;Service;Poste;Ville\nSite;Nantes\nRoy;Ada;a;b;c\nRey;Bob;a;b;c\n")
    assert "headings or counts: line 2: Site Nantes." in said()


@pytest.mark.parametrize(
    "roll",
    [
        "Id;Nom;Prénom\nLot 1;Roy;Ada\nLot 2;Rey;Bob\nLot 3;SCI Lilas;\n",
        "Id;Nom\nAROY;Ada Roy\nBREY;Bob Rey\nBREY2;Bea Rey\n",
        "Nom;Courriel\nROY ADA;a@example.org\nREY BOB;\nGAL EVE;e@example.org\n",
        "Nom;Courriel;Âge\nAda Roy;a@example.org;30\nBob Rey;;40\nEve Gal;e@example.org;50\n",
        "Nom;Adresse\nAda Roy;1 rue Haute\nBob Rey;Le Bourg\nEve Gal;Kerlan\n",
    ],
)
def test_row_written_like_the_others_is_a_person(roll, said):
    assert len(names(roll)) == 3
    assert "unlike" not in said()


@pytest.mark.parametrize("line", ["Femmes;2", "Femmes,2", "Rey;Bob", "Rey, b@example.org"])
def test_second_cell_under_a_single_heading_is_no_part_of_a_name(line):
    with pytest.raises(ParameterError, match="line 3: it has more cells"):
        names(f"Nom\nRoy, Ada\n{line}\n")


def test_letter_in_a_value_is_no_linking_word():
    rules = "Site;Scrutins\nBât. D nord;aucun\n*;tous\n"
    assert names("Id;Nom;Site\n1;Roy;Bât. D nord\n2;Rey;Bât. L nord\n", rules) == ["Rey"]


def test_family_shares_a_merged_last_name():
    merge = b'</sheetData><mergeCells><mergeCell ref="B2:B3"/></mergeCells>'
    book = edited("roll-empty-style-attribute.xlsx", SHEET, b"</sheetData>", merge)
    assert names(book) == ["Maëlle Aubert", "Yanis Aubert"]


@pytest.mark.parametrize(
    "roll",
    [
        "Id;Nom;Prénom\n1;Roy;Ada\n2;Rey;Bob\n3;3 Chênes SCI;\n",
        "Id;Nom\naroy;Ada Roy\nbrey;Bob Rey\nbrey2;Bea Rey\n",
        "Id;Nom;Prénom\n1;Roy;Ada\n2;Rey;Bob\n'Mairie;Ville de Brest;\n",
        "Id;Nom\n1;101\n2;102\n3;103\n",
    ],
)
def test_firms_logins_and_numbered_lots_get_no_warning(roll, said):
    assert (len(names(roll)), said()) == (3, "")


def test_weights_state_their_limit_and_name_who_holds_more_than_half(caplog):
    office = office_of("referendum")
    office.import_roll(TABLES / "owners-two-large.csv")
    assert "count votes, not people" in caplog.text
    assert "more than half" not in caplog.text
    roll = office.import_roll(TABLES / "owners-one-above-half.csv")
    assert "Maëlle Aubert holds more than half of the votes, 600 of 1,000" in caplog.text
    assert "reduces them to 400" in caplog.text
    assert roll.entries[0].slots[0].weight == 600


@pytest.mark.parametrize("page", ["limitations.md", "files.md", "fr/fichiers.md"])
def test_manual_states_the_limits_for_co_ownerships(page):
    text = (TABLES.parents[1] / "docs" / page).read_text(encoding="utf-8")
    assert all(f"article {number}" in " ".join(text.split()) for number in ("22", "25-1", "26"))


def test_unproven_order_of_dates_names_those_concerned_and_can_be_chosen(said):
    files = "roll-dates-either-way.csv", "rules-seniority.csv"
    assert names(*files) == ["Aubert", "Benali", "Dumas"]
    assert "otherwise for: Benali (9/3/2026), Carrel (2/10/2026)." in said()
    assert names(*files, month_first=True) == ["Aubert", "Carrel", "Dumas"]
    assert names(*files, month_first=False) == ["Aubert", "Benali", "Dumas"]
    assert names("roll-dates-month-first.csv", files[1], month_first=True) == ["Aubert"]
    proven = table(files[0]).read_bytes() + b"2045;Evrard;25/12/2026\n"
    assert names(proven, files[1]) == ["Aubert", "Benali", "Dumas"]
    assert not said()
    with pytest.raises(ParameterError, match=r"line 6: .* cannot have the month first"):
        names(proven, files[1], month_first=True)


@pytest.mark.parametrize("kind", ["xlsx", "ods", "xls"])
def test_merged_cell_reads_as_shown_and_not_as_what_it_hides(kind):
    office = office_of("works-council")
    office.import_lists(TABLES / "council-two-colleges-candidates.csv")
    roll = read_roll(TABLES / f"roll-value-hidden-by-merge.{kind}", office.draft)
    assert list(map(str, roll.describe_colleges(office.draft))) == ["Employés: 2 voters", "Cadres: 1 voter"]


def test_merged_name_makes_no_second_person():
    with pytest.raises(ParameterError, match="line 3"):
        names(edited("roll-value-hidden-by-merge.xlsx", SHEET, b"C2:C3", b"B2:B3"))


def test_heading_of_a_rule_does_not_change_the_names():
    assert names("roll-birth-and-usual-names.csv", "rules-by-birth-name.csv") == FOUR[:3]
    rules = "Nom de naissance;Scrutins\nVasseur;aucun\n*;tous\n"
    assert names("roll-birth-and-usual-names.csv", rules) == FOUR[1:]
    assert names("Id;Nom de naissance\n1;Vasseur\n2;Roy\n", rules) == ["Roy"]
    assert names("Id;Nom d'usage;Nom de naissance\n1;Rey;Vasseur\n2;;Roy\n", rules) == ["Roy"]


def test_last_rule_without_conditions_fits_everybody_else_and_near_misses_are_named(said):
    assert names("roll-birth-and-usual-names.csv", "rules-empty-catch-all.csv") == FOUR[:3]
    assert "resemble" not in said()
    assert names("Id;Nom;Contrat\n1;Roy;Stagiaire\n", "rules-empty-catch-all.csv") == ["Roy"]
    assert "resemble one that is listed: Stagiaire." in said()


def test_escapes_of_a_workbook_are_decoded_once():
    first, second = read_roll(TABLES / "roll-escaped-characters.xlsx", MOTION).roll.entries[:2]
    assert (first.id, first.name, second.name) == ("1041", "Maëlle Aubert", "Yanis Le Goff")
    escaped = b"_x005F_x0031_ _xD842__xDFB7_"
    assert (
        names(edited("roll-empty-style-attribute.xlsx", SHEET, b"Benali", escaped))[1] == "Yanis _x0031_ 𠮷"
    )
    assert names(edited("formatted.xlsx", "xl/sharedStrings.xml", b"Roux", escaped))[2] == "_x0031_ 𠮷"


@pytest.mark.parametrize(
    ("file", "voters"), [("roll-empty-style-attribute.xlsx", 2), ("roll-wrong-sector-count.xls", 4)]
)
def test_workbook_with_a_harmless_flaw_is_read(file, voters):
    assert names(file) == FOUR[:voters]


def test_addresses_stand_for_names_only_if_no_column_can_hold_them(said):
    assert names("roll-emails-only.csv") == [f"{name}@example.org" for name in ("maelle", "yanis", "odile")]
    assert "shown under their 'Courriel'" in said()
    for content in ("Roy;a.roy@example.org", "Ada Roy;a@example.org"):
        with pytest.raises(ParameterError, match="no column name"):
            names(f"Qui;Courriel\n{content}\n")


@pytest.mark.parametrize(
    ("content", "options"),
    [
        (
            "proposals-with-authors.csv",
            ["Repeindre le club-house", "Acheter un minibus", "Éclairer le terrain"],
        ),
        (
            "options-one-column-with-comma.csv",
            ["Repeindre le club-house", "Acheter un minibus, même d'occasion", "Éclairer le terrain"],
        ),
        ("Nom;Proposition\nRoy;A, b, c\nRey;D\n", ["A, b, c", "D"]),
        ("Résolution;Nom\nBus;Roy\nToit;Rey\n", ["Bus", "Toit"]),
        ("Proposition;Nom\n1;Bus\n2;Toit\n", ["Bus", "Toit"]),
        ("options-numero-sign.csv", ["Devis № 1", "Devis № 2"]),
        ("options-trade-mark.csv", ["Gazon Verdalis™", "Terre battue"]),
        ("Candidat\nBlank\n★\n№ ℂ\n", ["Blank", "★", "№ ℂ"]),
    ],
)
def test_options_are_imported_as_written(content, options):
    assert options_of(content) == options


def test_candidates_are_not_replaced_by_their_programmes(said):
    assert options_of("Candidat;Prénom;Projet\nRoy;Ada;Un\nRey;Bob;Deux\n") == ["Ada Roy", "Bob Rey"]
    assert "if the vote is on 'Projet'" in said()


def test_options_named_in_python_get_distinct_valid_ids():
    assert Question.of_ranking("Q", ["C", "C++", "Blank", "№ 1"]).ids == ("c", "option-2", "option-3", "no-1")


@pytest.mark.parametrize(
    "proxies",
    [
        "proxies-pouvoir-donne-a.csv",
        "proxies-title-above-header.csv",
        "Nom;Prénom;Pouvoir reçu de\nBenali;Yanis;Maëlle Aubert\nCarrel;Odile;\nDumas;Félix;2043\n",
        (
            "Nom du mandant;Prénom du mandant;Nom du mandataire;Prénom du mandataire\n"
            "Aubert;Maëlle;Benali;Yanis\nCarrel;Odile;Dumas;Félix\n"
        ),
        "Matricule;Nom;Prénom;Donne procuration à\n2041;Aubert;Maëlle;2042\n2043;Carrel;Odile;DUMAS Félix\n",
    ],
)
def test_proxies_are_read_under_their_usual_headings(proxies):
    office = office_of("referendum")
    office.import_roll(TABLES / "roll-four-members.csv")
    office.allow_proxies(2)
    office.import_proxies(table(proxies))
    assert office.proxies() == {"2041": "2042", "2043": "2044"}


def test_candidates_outside_their_college_are_named_by_both_imports_and_the_check_list(caplog):
    office, said = office_of("works-council"), []
    office.import_lists(TABLES / "council-two-colleges-candidates.csv")
    for load, file in ((office.import_roll, "roll"), (office.import_lists, "candidates")):
        load(TABLES / f"council-two-colleges-{file}.csv")
        with collect_notices() as noticed:
            load(TABLES / f"council-two-colleges-{file}.csv")
        said.append(" ".join(noticed.sentences))
    assert "Odile Carrel" not in caplog.text
    for text in (*said, " ".join(map(str, office.check_list()[0].doubts))):
        assert "Odile Carrel stands in the college “Employés”, but votes in “Cadres”" in text
        assert "spelt otherwise there: Zoé Inconnue" in text
        assert "Evrard" not in text


@pytest.mark.parametrize(
    ("piece", "times", "limit"),
    [
        (b"\n", 2_000_000, "2,000,000 lines; .* separate elections"),
        (b";", 20_000_000, "16,000,000 empty cells"),
        (b"a;", 20_000, "16,384 columns"),
    ],
)
def test_oversized_text_is_refused_with_its_limit(piece, times, limit):
    with pytest.raises(ParameterError, match=f"limit of {limit}"):
        names(b"Id;Nom\n1;Roy\n" + piece * times)


def test_huge_id_is_refused_at_once():
    started = time.process_time()
    with pytest.raises(ParameterError, match="line 2"):
        names("Id;Nom\n" + "a" * 100_000 + "1;Roy\n")
    assert time.process_time() - started < 5


def test_sparse_workbook_is_refused_with_its_limit():
    rows = b"".join(b'<row r="%d"><c r="XFD%d"/></row>' % (line, line) for line in range(5, 40_000))
    with pytest.raises(ParameterError, match="at most 1,048,576 rows, 10,000,000 cells"):
        names(edited("roll-value-hidden-by-merge.xlsx", SHEET, b"</sheetData>", rows + b"</sheetData>"))


def test_too_many_candidates_are_refused_with_the_limit():
    with pytest.raises(ParameterError, match="limit of 100,000 candidates; hold separate"):
        options_of("Candidat\n" + "Roy\n" * 100_001)


def test_text_may_have_more_lines_than_a_spreadsheet():
    assert len(names(b"Id;Nom\n1;Roy\n" + b"\n" * 1_100_000)) == 1


def test_table_may_make_hundreds_of_contests_up_to_the_limit():
    def read(contests):
        rows = "".join(f"Body {n // 30};College {n % 30};1;Blue;Ada Roy\n" for n in range(contests))
        reader = TableReader(f"Body;College;Seats;List;Candidate\n{rows}".encode())
        return read_candidates(reader, [CandidateTarget("", ("",), "", FULL)], Faults("{reason}", "", ""))

    assert len(read(300)) == 300
    with pytest.raises(ParameterError, match=r"limit of 1,000 contests; .* separate elections"):
        read(1001)


def test_title_with_commas_is_no_header_when_columns_are_chosen_by_letter():
    data = b"AG, 12 juin, Brest\n\nQui;Quoi\nRoy;a\nRey;b\n"
    assert names(answered(data, choices={"name": "A"})) == ["Roy", "Rey"]


def test_heading_with_a_subtotal_of_votes_is_named(said):
    names("Nom;Courriel;Poids\nBâtiment A;;3\nRoy;a@example.org;1\nRey;;2\nGal;;1\n3 men;;4\n")
    assert "counts: line 2: Bâtiment A; line 6: 3 men." in said()


@pytest.mark.parametrize("cell", ["Committee", "A@example.org", '"b@example.org; c@example.org"'])
def test_roll_of_addresses_needs_one_new_address_on_each_line(cell):
    with pytest.raises(ParameterError, match=r"line 3: .*(not one email|already on line 2)"):
        names(f"Email\na@example.org\n{cell}\n")


def test_blank_vote_among_the_candidates_is_warned_of(caplog):
    options_of("Candidat\nAda Blanc\nBob Rey\nVote blanc\n")
    assert (caplog.text.count("could be elected"), "“Vote blanc”" in caplog.text) == (1, True)


def test_file_of_too_many_bytes_is_refused_with_the_limit_and_the_way_on(tmp_path):
    (file := tmp_path / "staff.csv").write_bytes(bytes((1 << 20) + 1))
    with pytest.raises(WrongFile, match="limit of 1 MiB; delete the columns"):
        table_reader(file, 1 << 20)


def test_rule_looks_for_no_family_of_contests_unless_the_voter_has_a_cell_of_contests():
    with patch("evote.office.readers.roll.builder.contest_family", return_value=[]) as family:
        assert names("Id;Nom;Corps\n1;Roy;A\n", f"Corps;Scrutins\nA;{MOTION.contests[0].id}\n") == ["Roy"]
    family.assert_not_called()  # each call goes through all contests
