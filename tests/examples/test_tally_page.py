# SPDX-License-Identifier: GPL-3.0-or-later
"""The researcher's programs: the tally alone in docs/verify.md, and examples/recount.py."""

from __future__ import annotations

import runpy

from support.guide_blocks import DOCS, block
from support.no_io import without_io
from support.web_api import EXAMPLES

PAGE = DOCS / "verify.md"


def test_tally_alone_prints_what_the_page_shows(capsys) -> None:
    program = block(PAGE, "add_ballots")
    assert len(program.splitlines()) <= 10
    with without_io():
        exec(program, {})
    assert capsys.readouterr().out == block(PAGE, "'blue'", "text")


def test_example_recounts_the_record_without_evote(capsys) -> None:
    assert "evote" not in (EXAMPLES / "recount.py").read_text().split('"""')[2]
    runpy.run_path(str(EXAMPLES / "recount.py"))
    assert (
        capsys.readouterr().out == "cd [2, 7, 2, 1] True\ncsn [1, 4, 4, 3] True\ncspm-2 [0, 6, 5, 1] True\n"
    )
