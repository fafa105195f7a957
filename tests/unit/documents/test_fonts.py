# SPDX-License-Identifier: GPL-3.0-or-later
"""Names that a PDF would print as boxes are found beforehand (DOC-3)."""

from __future__ import annotations

import sys
from functools import partial

import pytest
import typst

from evote.documents.fonts import missing_fonts, missing_packages, printed_texts
from evote.manifest import Contest


@pytest.fixture(autouse=True)
def _only_the_fonts_of_typst(monkeypatch) -> None:
    monkeypatch.setattr(typst, "compile", partial(typst.compile, ignore_system_fonts=True))


def test_each_script_is_named_with_its_package() -> None:
    contest = Contest.of_lists("Conseil", {"Union": ["Nguyễn Văn", "王芳", "Ольга", "முருகன்"]}, seats=4)
    assert missing_packages(printed_texts(contest)) == {
        "fonts-noto-cjk": ["王芳"],
        "fonts-noto-core": ["முருகன்"],
    }
    assert "apt install fonts-noto-cjk" in str(missing_fonts(printed_texts(contest))[0])


def test_french_names_need_no_trial(monkeypatch) -> None:
    monkeypatch.delattr(typst, "compile")
    assert missing_fonts(["Œuvrard", "Liste « Çà et là » – d’union"]) == []


def test_without_typst_no_font_is_asked_for(monkeypatch) -> None:
    monkeypatch.setitem(sys.modules, "typst", None)
    assert missing_fonts(["王芳"]) == []
