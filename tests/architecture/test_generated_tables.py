# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's tables of regimes, findings and stages say what the code holds."""

import re
import runpy
from pathlib import Path
from typing import get_args

import pytest

from evote.office.box.election_phase import Phase
from evote.office.lifecycle import ExchangeStage
from evote.office.review.checks import CHECKS
from support.guide_blocks import ALL_PAGES

ROOT = Path(__file__).parents[2]
SCRIPT = runpy.run_path(str(ROOT / "scripts" / "make" / "tables.py"))


def test_each_generated_table_stands_once_and_is_up_to_date():
    pages = (page.read_text(encoding="utf-8") for page in ALL_PAGES)
    blocks = [found for page in pages for found in SCRIPT["BLOCK"].finditer(page)]
    assert sorted(found["name"] for found in blocks) == sorted(SCRIPT["TABLES"])
    for found in blocks:
        assert found[0] == SCRIPT["block"](found["name"]), "run: ./scripts/generate.sh reference"


def test_built_table_of_findings_has_a_row_for_each_check():
    kinds = re.findall(r"(?m)^\| `([\w-]+)` \|", SCRIPT["review_page"]())
    assert kinds == [check.kind for check in CHECKS]


@pytest.mark.parametrize(
    ("page", "heading", "names"),
    [
        ("spec/remote.md", "| stage | waits for |", get_args(ExchangeStage)),
        ("docs/glossary.md", "| `Phase` in Python |", [phase.value for phase in Phase]),
    ],
    ids=["server", "phases"],
)
def test_written_table_has_a_row_for_each_stage(page, heading, names):
    table = (ROOT / page).read_text(encoding="utf-8").partition(heading)[2].partition("\n\n")[0]
    assert sorted(re.findall(r"(?m)^\| `(\w+)`", table)) == sorted(names)
