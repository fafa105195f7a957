# SPDX-License-Identifier: GPL-3.0-or-later
"""Detection of names for which the PDF has no font (DOC-3)."""

from __future__ import annotations

import sys
from functools import partial

import pytest
import typst

from evote.manifest import Contest
from evote.office.documents.missing_font_check import missing_fonts, missing_packages, printed_texts


@pytest.fixture(autouse=True)
def _only_the_fonts_of_typst(monkeypatch) -> None:
    monkeypatch.setattr(typst, "compile", partial(typst.compile, ignore_system_fonts=True))


def test_missing_font_check_names_package_for_each_script() -> None:
    contest = Contest.of_lists("Conseil", {"Union": ["Nguyễn Văn", "王芳", "Ольга", "முருகன்"]}, seats=4)
    assert missing_packages(printed_texts(contest)) == {
        "fonts-noto-cjk": ["王芳"],
        "fonts-noto-core": ["முருகன்"],
    }
    assert "apt install fonts-noto-cjk" in str(missing_fonts(printed_texts(contest))[0])


def test_font_check_of_french_names_passes_without_running_typst(monkeypatch) -> None:
    monkeypatch.delattr(typst, "compile")
    assert missing_fonts(["Œuvrard", "Liste « Çà et là » – d’union"]) == []


def test_font_check_without_typst_reports_nothing_missing(monkeypatch) -> None:
    monkeypatch.setitem(sys.modules, "typst", None)
    assert missing_fonts(["王芳"]) == []
