# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows of a count sheet, typed into a form or a spreadsheet (PAP-4)."""

from __future__ import annotations

import csv
import io
import zipfile
from html import escape
from types import SimpleNamespace

import pytest

from evote.errors import ParameterError
from evote.manifest import Question
from evote.office.documents.paper_form import count_as_text, count_sheet, read_count
from evote.office.documents.paper_table import read_count_table, write_count_table
from support.hosted import hosted_draft
from support.paper import COUNT, PAPER, paper_at, paper_draft
from support.spreadsheets import as_csv, as_xlsx, saved

__all__ = ["paper_at"]


@pytest.fixture
def vote(paper_at):
    office = paper_at("paper").office
    return office.election, office.paper_status().closing


def rows_of(election, counts=(COUNT,), language="en") -> list[list[str]]:
    text = write_count_table(election, counts, language).decode("utf-8-sig")
    return list(csv.reader(io.StringIO(text), delimiter=";" if language == "fr" else ","))


def as_ods(rows) -> bytes:
    cell = "<table:table-cell><text:p>{}</text:p></table:table-cell>".format
    body = "".join(
        f"<table:table-row>{''.join(map(cell, map(escape, row)))}</table:table-row>" for row in rows
    )
    spaces = " ".join(
        f'xmlns:{name}="urn:oasis:names:tc:opendocument:xmlns:{name}:1.0"'
        for name in ("office", "table", "text")
    )
    with zipfile.ZipFile(file := io.BytesIO(), "w") as book:
        book.writestr("META-INF/manifest.xml", "<manifest/>")
        book.writestr(
            "content.xml",
            f'<office:document-content {spaces}><office:body><office:spreadsheet><table:table table:name="A">'
            f"{body}</table:table></office:spreadsheet></office:body></office:document-content>",
        )
    return file.getvalue()


def test_sheet_asks_only_for_figures_that_can_occur() -> None:
    def keys(draft) -> str:
        return " ".join(row.key for group in count_sheet(draft, "council") for row in group.rows)

    station = hosted_draft(paper=PAPER.replace(channels=["station"]), proxy_limit=1)
    assert keys(station) == "station represented envelopes q0.blank q0.void q0.votes.0 q0.votes.1 note"
    approval = Question.of_candidates("Board", ["Ada"], seats=1).replace(least=0, blank=False)
    contest = paper_draft().contests[0].replace(questions=[approval])
    post = paper_draft(paper=PAPER.replace(channels=["post"]), contests=[contest])
    assert keys(post) == "post set_aside envelopes q0.void q0.votes.0 note"


def test_typed_text_becomes_a_count_or_problems_by_field(vote) -> None:
    manifest, closing = vote[0].manifest, vote[1]
    typed = count_as_text(manifest, COUNT)
    loose = {"station": " 21,0 ", "q0.struck.1.1": "", "note": COUNT.note.replace(" ", "\r\n")}
    assert read_count(manifest, closing, "council", typed | loose) == (COUNT, [])
    assert read_count(manifest, closing, "council", {"envelopes": "0"})[0].questions[0].votes == (0, 0, 0)
    wrong = {
        "post": ("", "-6", "1,000", "6.5", "²", "9" * 10, "9" * 5000),
        "note": ("", "x" * 1001, "\0", "\ud800"),
    }
    for key, texts in wrong.items():
        for text in texts:
            count, problems = read_count(manifest, closing, "council", typed | {key: text})
            assert (count, [problem.field for problem in problems]) == (None, [key]), text


def test_table_is_read_back_in_both_languages_and_text_stays_text(vote) -> None:
    count = COUNT.replace(note='=1+1; "une" enveloppe, écartée')
    for language in ("en", "fr"):
        header, *rows = rows_of(vote[0], [count], language)
        assert rows[-1][3].startswith("'=")
        for data in (
            write_count_table(vote[0], [count], language),
            as_xlsx([header, *sorted(rows)]),
            as_ods([header, *rows]),
        ):
            assert read_count_table(*vote, data) == ([count], [])


@pytest.mark.e2e
def test_table_is_read_however_it_was_saved(vote) -> None:
    for name, data in saved(rows_of(vote[0], language="fr")):
        assert read_count_table(*vote, data) == ([COUNT], []), name


def test_all_problems_are_listed_once_with_their_lines(vote) -> None:
    def places(rows) -> list[str]:
        counts, problems = read_count_table(*vote, as_csv(rows).encode())
        assert not counts
        return [str(problem).partition(":")[0].partition(",")[0] for problem in problems]

    rows = rows_of(vote[0])
    rows[7][3], rows[8][3], rows[22][3] = "5", "9", ""
    assert places(rows) == ["Lines 6 to 22", "Line 9", "Line 23"]
    rows[1][3], rows[2][3], rows[3][3] = "", "#REF!", "?"
    rows[7][2], rows[12][2] = rows[12][2], rows[7][2]
    rows[20:22] = rows[4], ["", "", "Total", "28", ""]
    assert places(rows) == [
        *(f"Line {line}" for line in (2, 3, 4, 8, 13, 21, 22)),
        *["A line is missing"] * 2,
    ]
    assert len(places([rows[0], *([*row[:3], "x", row[4]] for row in rows_of(vote[0])[1:])])) == 21
    with pytest.raises(ParameterError, match="not made for this election"):
        places(rows_of(SimpleNamespace(manifest=vote[0].manifest, id=bytes(32))))
