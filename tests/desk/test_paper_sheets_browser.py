# SPDX-License-Identifier: GPL-3.0-or-later
"""The sheets of a paper vote as HTML, shown and printed by a real browser (DOC-11)."""

from __future__ import annotations

from pathlib import Path

import pypdfium2
import pytest
from playwright.sync_api import Browser

from support.accessibility import axe, axe_faults  # noqa: F401 - a fixture
from support.hosted_stages import HostedAt
from support.paper import paper_at  # noqa: F401 - a fixture

pytestmark = pytest.mark.e2e


def test_sheets_are_accessible_and_every_printed_page_has_the_digest(
    browser: Browser,
    axe: Path,  # noqa: F811
    paper_at: HostedAt,  # noqa: F811
    tmp_path: Path,
) -> None:
    office = paper_at("paper").office
    (file := tmp_path / "sheets.html").write_bytes(office.paper_sheets(language="en"))
    with browser.new_context(bypass_csp=True) as context:
        page = context.new_page()
        page.goto(file.as_uri())
        page.evaluate("document.querySelector('.stamp').remove()")  # a watermark, faint on purpose
        for width in (390, 1440):
            page.set_viewport_size({"width": width, "height": 900})
            assert axe_faults(page, axe) == []
        printed = page.pdf(prefer_css_page_size=True)
    with pypdfium2.PdfDocument(printed) as document:
        texts = [sheet.get_textpage().get_text_range() for sheet in document]
    digest = office.paper_status().closing.signed_bytes().hex()
    for number, text in enumerate(texts, 1):
        assert digest in text.replace(" ", "")
        assert f"page {number} of {len(texts)}" in text
