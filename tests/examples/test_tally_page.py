# SPDX-License-Identifier: GPL-3.0-or-later
"""The researchers' page on the tally."""

from __future__ import annotations

from support.guide_blocks import DOCS, blocks
from support.no_io import without_io

TALLY = DOCS / "tally.md"


def test_researchers_page_prints_what_it_shows(capsys, monkeypatch) -> None:
    monkeypatch.chdir(DOCS.parent)
    programs = blocks(TALLY)
    assert len(programs[0].splitlines()) <= 10
    assert "evote" not in programs[1]
    for program, shown in zip(programs, blocks(TALLY, "text"), strict=True):
        with without_io():
            exec(program, {})
        assert capsys.readouterr().out == shown
