# SPDX-License-Identifier: GPL-3.0-or-later
"""A list that grows with the roll is typeset in parts, and is still one PDF with every elector on a numbered page."""

from __future__ import annotations

import json
import re
import sys
from dataclasses import replace
from hashlib import sha256
from unittest.mock import Mock

import pypdfium2
import pytest

from evote._core.record.attendance import AttendanceLine
from evote.errors import StateError
from evote.office.documents import long_pdf, typesetter
from evote.office.documents.attendance_list import attendance_printout
from evote.office.documents.building_blocks import (
    Chapter,
    Column,
    Form,
    FormCell,
    FormRow,
    Printout,
    RollRows,
)
from evote.office.documents.render import render_printout
from evote.phrases import Phrase
from support import sample_results
from support.desk_data import pages_of_pdf
from support.paper import paper_at

__all__ = ["paper_at"]


def attendance(electors: int, name: str = "Ada Roy") -> Printout:
    """Return a list with that many electors in the first contest, of whom the last has `name`, and none elsewhere."""
    election = sample_results.reading().election
    lines = [
        AttendanceLine(
            f"m{number}",
            name if number == electors - 1 else "Bo Duc",
            election.manifest.contests[0].id,
            "",
            1,
            1_700_000_040 * (number % 2),
            bytes(32),
        )
        for number in range(electors)
    ]
    printout = attendance_printout(election, lines, lambda _: None)
    return replace(printout, chapters=printout.chapters[:2])


def pages_of(pdf: bytes) -> list[list[str]]:
    """Return each page's words, sorted, since a footer may be drawn before or after the rest."""
    return [sorted(page.split()) for page in pages_of_pdf(pdf)]


def pictures_of(pdf: bytes) -> list[str]:
    with pypdfium2.PdfDocument(pdf) as document:
        return [sha256(page.render(0.5).to_pil().tobytes()).hexdigest() for page in document]


def in_parts(monkeypatch, cells: int) -> Mock:
    monkeypatch.setattr(long_pdf, "_CELLS_PER_PART", cells)
    monkeypatch.setattr(long_pdf, "_FOOTERS_PER_PART", 2)
    monkeypatch.setattr(typesetter, "typeset", typeset := Mock(wraps=typesetter.typeset))
    return typeset


def most_rows(typeset: Mock) -> int:
    layouts = [json.loads(call.args[1]) for call in typeset.call_args_list]
    chapters = [chapter for layout in layouts for chapter in layout["chapters"]]
    return max(len(block.get("rows", ())) for chapter in chapters for block in chapter["lead"])


def test_attendance_list_in_parts_has_the_pages_of_the_whole(monkeypatch) -> None:
    printout = attendance(150)
    whole = render_printout(printout, "en", pdf=True)
    typeset = in_parts(monkeypatch, 4 * 60)
    joined = render_printout(printout, "en", pdf=True)
    assert most_rows(typeset) == 60
    assert pages_of(joined) == pages_of(whole)
    assert (b"pdfuaid" in whole, b"pdfuaid" in joined) == (True, False)
    with pypdfium2.PdfDocument(joined) as document, pypdfium2.PdfDocument(whole) as expected:
        assert document.get_metadata_value("Title") == expected.get_metadata_value("Title")
        assert [mark.get_title() for mark in document.get_toc()] == [
            mark.get_title() for mark in expected.get_toc()
        ]


def test_paper_sheets_in_parts_have_the_pages_of_the_whole(paper_at, monkeypatch) -> None:
    office = paper_at("paper").office
    whole = office.paper_sheets(language="fr", pdf=True)
    typeset = in_parts(monkeypatch, 3 * 50)
    assert pictures_of(office.paper_sheets(language="fr", pdf=True)) == pictures_of(whole)
    assert most_rows(typeset) == 50


@pytest.mark.parametrize(
    ("lines", "cells"), [(1, 10), (3, 100), (10, 80)], ids=["one page", "tall", "divided"]
)
def test_every_box_is_printed_once(monkeypatch, lines: int, cells: int) -> None:
    def row(number: int) -> FormRow:
        return FormRow(
            [FormCell(f"m{number}")], [FormCell(f"box{number * lines + line}") for line in range(lines)]
        )

    form = Form(Phrase("Electors"), (Column("Name", width=1),) * 2, RollRows(range(30), row), tall=True)
    printout = replace(attendance(0), chapters=[Chapter(Phrase("Attendance list"), "All", (), [form], ())])
    in_parts(monkeypatch, cells)
    pages = pages_of_pdf(render_printout(printout, "en", pdf=True))
    assert re.findall(r"box(\d+)", " ".join(pages)) == [str(box) for box in range(30 * lines)]
    assert all(f"page {number} of {len(pages)}" in page for number, page in enumerate(pages, 1))


def test_first_page_warns_of_a_font_that_the_last_part_lacks(monkeypatch) -> None:
    monkeypatch.setattr("evote.office.documents.missing_font_check._can_print", lambda text: "王" not in text)
    in_parts(monkeypatch, 8)
    assert "fonts-noto-cjk" in pages_of_pdf(render_printout(attendance(3, "王芳"), "en", pdf=True))[0]


def test_long_list_without_pypdf_says_what_to_install(monkeypatch) -> None:
    monkeypatch.setitem(sys.modules, "pypdf", None)
    in_parts(monkeypatch, 8)
    with pytest.raises(StateError, match="pip install pypdf") as caught:
        render_printout(attendance(3), "en", pdf=True)
    assert caught.value.check == "DOC-3"
