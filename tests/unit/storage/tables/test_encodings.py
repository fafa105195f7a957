# SPDX-License-Identifier: GPL-3.0-or-later
"""An encoding that is a guess is asked about or refused, and so are lost letters and struck text."""

from __future__ import annotations

import io
import subprocess
import sys
from unittest.mock import Mock
from zipfile import ZipFile

import openpyxl
import pytest
from click.testing import CliRunner
from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont

from evote import Office
from evote._core.encoding.text_decoding import Decoded, decode, decode_text_file
from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote.cli import main
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.office.issuer.input_tables import read_voters
from evote.office.readers.bureau_table import read_bureau
from evote.office.readers.roll.eligibility_rules import EligibilityRules
from evote.office.wizard.roll_reading import read_roll_asking
from evote.office.wizard.ui import WizardUI, using_ui
from evote.storage.tables.cell_text_cleaning import clean_name, clean_title
from evote.storage.tables.encoding_question import question_on_guess
from evote.storage.tables.formats.detection import read_workbook
from evote.storage.tables.formats.sheet import Struck
from evote.storage.tables.formats.xls import _has_struck_text
from evote.storage.tables.line_report import LineReason
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine
from support.small_election import OPENS

NAMES = ["Jiří Dvořák", "Anna Černá", "Ada Roy", "Věra Kubíčková", "Tomáš Růžička"]
ROLL = "Number;Name;City\n" + "".join(f"{n};{name};Plzeň\n" for n, name in enumerate(NAMES, 1))
CZECH = ROLL.encode("cp1250")


@pytest.fixture
def office(tmp_path):
    return Office.create(tmp_path / "vote", small_list_election(OPENS))


def spellings(read, data: bytes) -> dict[str, str]:
    """Return what the screen would show. The refusal has none of it."""
    with pytest.raises(ParameterError, match="does not say how its accents") as refused:
        read(reader := TableReader(data))
    assert (refused.value.check, str(refused.value).replace("…", "").isascii()) == ("BOX-24", True)
    return reader.encoding_question.spellings


def test_guess_is_asked_about_by_three_names_until_it_is_confirmed(office, caplog):
    shown = spellings(office.import_roll, CZECH)["cp1250"]
    assert sum(name in shown for name in NAMES) == 3
    assert ("Plzeň" in shown, "ř" in caplog.text, office.voters()) == (False, False, [])
    office.import_roll(TableReader(CZECH, encoding="Windows-1250"))
    assert [voter.name for voter in office.voters()] == NAMES


def test_other_cells_are_shown_where_no_name_has_an_accent(office):
    data = "Number;Name;Town\n1;Ada Roy;Plzeň\n2;Bo Duc;Přerov\n".encode("cp1250")
    assert "Přerov" in spellings(office.import_roll, data)["cp1250"]


def test_command_names_and_takes_the_option(office, tmp_path):
    (file := tmp_path / "roll.csv").write_bytes(CZECH)
    command = ["roll", "import", str(office.folder), str(file)]
    said = " ".join(CliRunner().invoke(main, command).output.split())
    assert ("with --encoding" in said, "TableReader" in said, "ř" in said) == (True, False, False)
    assert CliRunner().invoke(main, [*command, "--encoding", "cp1250"]).exit_code == 0
    assert len(office.voters()) == len(NAMES)


def test_command_that_cannot_ask_shows_the_spellings_at_a_terminal(office, tmp_path, monkeypatch):
    monkeypatch.setattr("evote.cli.terminal.table_options.is_interactive", lambda: True)
    office.import_roll(ROLL)
    office.allow_proxies(1)
    (file := tmp_path / "proxies.csv").write_bytes("giver;holder\nJiří Dvořák;Anna Černá\n".encode("cp1250"))
    said = CliRunner().invoke(main, ["proxies", "import", str(office.folder), str(file)])
    assert "With --encoding cp1250, it has: " in said.stdout
    assert ("Dvořák" in said.stdout, "Dvořák" in said.stderr) == (True, False)


def test_guided_session_offers_the_spellings(office, tmp_path, monkeypatch):
    (file := tmp_path / "roll.csv").write_bytes(CZECH)
    ui = Mock(spec=WizardUI)
    monkeypatch.setattr("evote.office.wizard.encoding_question.choose", lambda _question, _entries: 0)
    with using_ui(ui):
        prepared = read_roll_asking(office, file)
    assert [voter.name for voter in prepared.roll.entries] == NAMES


def test_encodings_that_give_the_same_text_are_one_choice():
    table = (
        "Nom;Prénom;Fonction;Syndicat;Code postal;Année\nLECŒUR;Agnès;Présidente;;1000;2027\n"
        "PETIT;Noël;Secrétaire;;69003;2027\nROUX;Inès;Déléguée;CGT;1100;2027\nVIDAL;Marc;Suppléant;CGT;1100;2027\n"
        "BRUN;Léa;Déléguée;CFDT;38200;2027\nNOËL;Paul;Délégué;Sud Santé;69003;2027\nÉTIENNE;Sara;Déléguée;;69003;2027\n"
    )
    options = spellings(read_bureau, table.encode("cp1252"))
    assert "LECŚUR Agnčs" in options["cp1250"]
    assert "LECŒUR Agnès" in options["cp1252"]
    assert "cp1254" not in options


def test_encodings_that_differ_outside_the_names_are_shown_with_a_word_in_which_they_differ():
    rows = [["Zoé", "Şile"], ["Léa", "Paris"], ["Noé", "Lyon"]]
    question = question_on_guess(Decoded(str(rows), "cp1254", is_guess=True), rows, [0], [])
    assert question.spellings["cp1254"] == "Zoé, Léa, Noé, Şile"
    assert question.spellings["cp1252"] == "Zoé, Léa, Noé, Þile"
    assert len(set(question.spellings.values())) == len(question.spellings)


def test_encoding_that_cannot_read_the_whole_file_is_not_offered():
    rows = [["Věra", "Ťapkov"]]
    question = question_on_guess(Decoded(str(rows), "cp1250", is_guess=True), rows, [0], [])
    assert "cp1252" not in question.spellings


def test_guess_in_a_table_of_candidates_is_asked_about(office):
    data = "list;candidate;age\nA;Jiří Dvořák;1\nB;Anna Černá;2\n".encode("cp1250")
    assert "Jiří Dvořák" in spellings(office.import_lists, data)["cp1250"]


def test_other_tables_are_refused_until_it_is_answered(tmp_path):
    office = Office.create(tmp_path / "vote", QUESTION_TEMPLATES["referendum"](OPENS))
    office.import_roll(ROLL)
    office.allow_proxies(1)
    for read, text in (
        (office.import_proxies, "giver;holder\nJiří Dvořák;Anna Černá\n"),
        (read_bureau, "name;role\nJiří Dvořák;president\nAnna Černá;secretary\n"),
        (lambda table: read_voters(table, {}, ()), ROLL),
    ):
        with pytest.raises(ParameterError) as refused:
            read(text.encode("cp1250"))
        assert refused.value.check == "BOX-24"
        assert read(TableReader(text.encode("cp1250"), encoding="cp1250"))


def test_guess_that_nobody_can_confirm_is_refused():
    with pytest.raises(ParameterError, match=r"line 2.*save it as UTF-8"):
        decode_text_file(CZECH, "codes.txt", "KEY-9")
    with pytest.raises(ParameterError, match="CSV UTF-8"):
        EligibilityRules.read("status;college\nlékař;první\nzdravotní sestřička;druhý\n".encode("cp1250"))


@pytest.mark.parametrize("name", ["klingon", "hex", "punycode", "a\0", "ascii", "utf-8"])
def test_unknown_or_wrong_encoding_is_refused(office, name):
    with pytest.raises(ParameterError, match="encoding"):
        office.import_roll(TableReader(CZECH, encoding=name))


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_file_that_was_saved_again_as_unicode_ignores_the_named_code_page(encoding):
    assert decode(ROLL.encode(encoding), "cp1250").text == ROLL


@pytest.mark.parametrize("encoding", ["mac-roman", "cp850", "cp1252", "latin-1"])
def test_named_code_page_prevails_over_the_detected_one(office, encoding):
    office.import_roll(TableReader("Number;Name\n1;Zoé Lefèvre\n".encode(encoding), encoding=encoding))
    assert [voter.name for voter in office.voters()] == ["Zoé Lefèvre"]


def test_usual_letters_of_windows_1252_meet_no_question(office):
    with collect_notices() as noticed:
        office.import_roll("Number;Name\n1;Ada Muñoz\n2;João Roy\n".encode("cp1252"))
    assert "with these accents: ã ñ." in " ".join(noticed.sentences)


def test_file_that_is_taken_for_windows_1252_with_unusual_letters_is_asked_about(office):
    names = ["Jana KŘÍŽOVÁ", "Martin SEDLÁČEK", "Eva POKORNÁ", "David KUČERA", "Lenka MAŠKOVÁ", "Petr ZEMAN"]
    data = ("Number;Name\r\n" + "".join(f"{500 + n};{name}\r\n" for n, name in enumerate(names))).encode(
        "cp1250"
    )
    shown = spellings(office.import_roll, data)
    assert (next(iter(shown)), "KŘÍŽOVÁ" in shown["cp1250"]) == ("cp1252", True)


def test_table_that_only_gives_addresses_takes_unusual_letters_with_a_note():
    data = "Number;Name;Email\n1;Søren Bjørn;a@example.org\n2;Bjørg Møller;b@example.org\n".encode("cp1252")
    with collect_notices() as noticed:
        assert read_voters(data, {}, ())["1"].name == "Søren Bjørn"
    assert "with these accents: Søren Bjørn" in " ".join(noticed.sentences)


def test_late_first_accent_is_read_as_utf8():
    text = "1;Ada Roy\n" * 30_000 + "2;Hélène Duc\n"
    assert decode(text.encode()) == (text, "utf-8", False)


def test_file_of_two_encodings_is_refused(office):
    with pytest.raises(ParameterError, match="line 7: not UTF-8"):
        office.import_roll(ROLL.encode() + "6;Zoé Duc;Lyon\n".encode("cp1252"))


def test_greek_capitals_are_not_taken_for_utf8():
    assert decode("1;ΔΊΓΚΑΣ;Γεώργιος\n".encode("cp1253")).is_guess


@pytest.mark.smoke
def test_chardet_is_not_loaded_for_the_help_or_for_verifying():
    program = "import sys, evote, evote.cli, evote.verify; evote.cli.main(['--help'], standalone_mode=False)"
    subprocess.run([sys.executable, "-c", f"{program}; sys.exit('chardet' in sys.modules)"], check=True)


@pytest.mark.parametrize("name", ["?ukasz Wi?cek", "Micha? Nowak", "NOWAK Micha?", "???? ??????"])
def test_name_with_lost_letters_is_refused(office, name):
    with pytest.raises(BadLine):
        clean_name(name)
    with pytest.raises(ParameterError, match="question marks"):
        office.import_lists(f"list;candidate\nA;{name}\nB;Bo Duc\n")


@pytest.mark.parametrize("title", ["Approve the accounts?", "Qui ? Quand ?", "Why? Now", "See a.org/b?c=1"])
def test_question_mark_of_a_title_is_kept(title):
    assert clean_title(title) == title


def test_lost_letters_in_an_unread_column_are_harmless(office):
    office.import_roll("Number;Name;Town\n1;Ada Roy;?ód?\n2;Bo Duc;Wroc?aw\n")
    assert len(office.voters()) == 2


def workbook(*parts):
    book, file = openpyxl.Workbook(), io.BytesIO()
    for row in (["Number", "Name"], [1, "Ada Roy"], [2, CellRichText(*parts)], [3, "Bo Duc"]):
        book.active.append(row)
    book.save(file)
    return file.getvalue()


def test_name_that_is_partly_struck_is_asked_about(office):
    data = workbook(TextBlock(InlineFont(strike=True, sz=11, rFont="Arial"), "Eve Old"), " Fay New")
    office.import_roll(reader := TableReader(data))
    assert [(noted.line, noted.reason) for noted in reader.lines.doubts] == [(3, LineReason.STRUCK)]
    office.import_roll(TableReader(data, keep_lines=[3]))
    assert office.voters()[1].name == "Eve Old Fay New"


def test_first_name_that_is_partly_struck_is_asked_about(office):
    book, file = openpyxl.Workbook(), io.BytesIO()
    first_name = CellRichText("Jean", TextBlock(InlineFont(strike=True), "-Paul"))
    for row in (["Number", "Name", "First name"], [1, "Roy", "Ada"], [2, "Petit", first_name]):
        book.active.append(row)
    book.save(file)
    office.import_roll(reader := TableReader(file.getvalue()))
    assert [(noted.line, noted.reason) for noted in reader.lines.doubts] == [(3, LineReason.STRUCK)]


@pytest.mark.parametrize(("strike", "text"), [(False, " van "), (True, " ")])
def test_other_fonts_and_a_struck_space_are_harmless(office, strike, text):
    reader = TableReader(workbook("Eve ", TextBlock(InlineFont(b=True, strike=strike), text), "Old"))
    office.import_roll(reader)
    assert not reader.lines.doubts


def test_struck_text_is_found_in_ods_and_xls():
    spaces = " ".join(
        f'xmlns:{name}="urn:oasis:names:tc:opendocument:xmlns:{name}:1.0"'
        for name in ("style", "table", "text")
    )
    with ZipFile(file := io.BytesIO(), "w") as archive:
        archive.writestr("META-INF/manifest.xml", "<a/>")
        archive.writestr(
            "content.xml",
            f'<a {spaces}><style:style style:name="T1"><style:text-properties style:text-line-through-style="solid"/>'
            '</style:style><table:table table:name="A"><table:table-row><table:table-cell><text:p>'
            '<text:span text:style-name="T1">Eve Old</text:span> Fay New</text:p></table:table-cell>'
            "<table:table-cell><text:p>Bo</text:p></table:table-cell></table:table-row></table:table></a>",
        )
    ((_line, cells),) = read_workbook(file.getvalue(), 1 << 20)["A"].rows
    assert list(map(type, cells)) == [Struck, str]
    assert _has_struck_text("Eve Old Fay New", [(0, 6), (7, 5)], {6})
    assert not _has_struck_text("Eve Old", [(3, 6), (4, 5)], {6})
