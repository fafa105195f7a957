# SPDX-License-Identifier: GPL-3.0-or-later
"""Each "cannot" of the security page gives its standing and evidence, and its tables agree with the model of the acts.

That the tests which it names exist is checked with the compliance pages.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from proofs.acts.properties import PROPERTIES
from support.model_page import rows_of, verdicts

ROOT = Path(__file__).parents[2]
_PAGE = (ROOT / "proofs" / "security.md").read_text(encoding="utf-8")
TABLES = {
    section.partition("\n")[0]: rows_of(section)[1:]
    for section in _PAGE.split("\n### ")
    if "| the server wants to | alone | with one trustee |" in section
}
OWN_COPY = "Trustees use their own copy of the page, or the command line"
LAPTOP = "Trustees use the committee's laptop, or exported copies"
THEOREMS = set(
    re.findall(r"(?m)^Theorem (\w+)", (ROOT / "proofs" / "Theorems.v").read_text(encoding="utf-8"))
)


def names_in(cell: str) -> list[str]:
    return [name for name in re.findall(r"`([^`]+)`", cell) if not name.startswith("evote ")]


def has_standing(cell: str) -> bool:
    """Tell whether a cell begins with a standing, and has that kind of evidence. A test supports no "cannot"."""
    names = set(names_in(cell))
    evidence = {
        "cannot, *proved by machine*": names & THEOREMS,
        "cannot, *model-checked*": names & set(PROPERTIES),
        "cannot, *proved on paper*": "](#secrecy)" in cell,
        "cannot, *argued*": "](#" in cell or "](../spec/" in cell,
        "*only tested*": "](../tests/" in cell,
    }
    return any(cell.startswith(standing) and found for standing, found in evidence.items())


def test_every_guarantee_in_the_tables_gives_its_standing_and_evidence() -> None:
    assert len(TABLES) == 5  # one for each way of holding the key, and one for all
    for aim, alone, with_trustee in (row for rows in TABLES.values() for row in rows):
        assert alone.startswith("**can**") or has_standing(alone), aim
        for cell in (alone, alone if with_trustee.startswith("cannot, likewise") else with_trustee):
            assert has_standing(cell) or "cannot" not in cell, aim
            for name in names_in(cell):
                assert name in THEOREMS or name in PROPERTIES or f"[`{name}`](../tests/" in cell, name


@pytest.mark.parametrize(("tool", "headings"), [("page", [OWN_COPY]), ("Python", [OWN_COPY, LAPTOP])])
def test_table_gives_every_property_of_the_model_with_its_verdict(tool: str, headings: list[str]) -> None:
    """The laptop's table has only the rows that differ, so they replace those of the table before it."""
    claimed = {
        (name, f"{tool}, {adversary}"): "holds" if cell.startswith("cannot") else "**broken**"
        for heading in headings
        for _, *cells in TABLES[heading]
        for adversary, cell in zip(("alone", "one trustee"), cells, strict=True)
        for name in names_in(cell)
        if name in PROPERTIES
    }
    found = verdicts()
    assert len(claimed) == 2 * len(PROPERTIES)
    assert claimed == {key: found[key] for key in claimed}
    for name in PROPERTIES:  # the page says that a lost memory counts as a dishonest trustee
        assert found[name, f"{tool}, lost memory"] == found[name, f"{tool}, one trustee"]
        assert found[name, f"{tool}, both"] == found[name, f"{tool}, one trustee"]
