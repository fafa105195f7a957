# SPDX-License-Identifier: GPL-3.0-or-later
"""The specification's text of every rule that a finding can name."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from evote.errors import ParameterError
from evote.verify.specification_rule_lookup import rule_text

SOURCES = Path(__file__).parents[3] / "src" / "evote"


def test_every_rule_id_in_source_has_specification_text() -> None:
    named = {
        rule
        for path in SOURCES.rglob("*.py")
        for rule in re.findall(r'"([A-Z]{3}-\d+)"', path.read_text(encoding="utf-8"))
    }
    for rule in named:
        text = rule_text(rule)
        assert "Catalogue of checks" in text, rule
        assert "](" not in text


def test_rule_text_extracts_table_rows_paragraphs_and_sections() -> None:
    assert "(H^(z_i))² = (a_i · F_i^(e_i))² mod n²" in rule_text("SEL-4")
    assert "*Symbols.* c_k: the ciphertexts" in rule_text("SEL-4")
    assert rule_text("BRD-13").startswith("docs/spec/board.md\n\n**BRD-13 Root.**")
    assert "MUST recompute every sum" in rule_text("SUM-3")
    assert "MOD-2 to MOD-8" in rule_text("MOD-5")


def test_specification_lookup_by_rule_prefix_lists_every_matching_rule() -> None:
    assert re.findall(r"^SEL-\d", rule_text("SEL"), re.MULTILINE) == ["SEL-1", "SEL-2", "SEL-3", "SEL-4"]


@pytest.mark.parametrize("rule", ["", "SUE", "SEL-99", "sel-4", "../x", "SEL-4.*"])
def test_rule_text_rejects_unknown_rule_id(rule: str) -> None:
    with pytest.raises(ParameterError, match="has no rule"):
        rule_text(rule)
