# SPDX-License-Identifier: GPL-3.0-or-later
"""The specification's text of every rule that a finding can name."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from evote.errors import ParameterError
from evote.verify import specification_rule_lookup
from evote.verify.specification_rule_lookup import rule_text

SOURCES = Path(__file__).parents[3] / "src" / "evote"
LAST_OF_FAMILY = {
    "ACT": 12, "AMD": 5, "ANS": 8, "ARC": 6, "ATT": 12, "BAK": 42, "BAL": 4, "BBD": 12, "BOX": 23, "BRD": 18,
    "CAN": 5, "CHK": 8, "CKP": 5, "DEC": 5, "DKG": 9, "DOC": 12, "DRL": 5, "ELG": 12, "ENC": 6, "END": 2,
    "EVT": 3, "EXC": 5, "FS": 4, "KEY": 15, "LNG": 7, "LOT": 9, "MAN": 29, "MIN": 2, "MOD": 8, "OPN": 4,
    "PAP": 7, "PAR": 4, "PRX": 4, "QST": 16, "RCV": 4, "REC": 9, "REF": 9, "RES": 5, "RMT": 27, "RNK": 9,
    "SEA": 32, "SEL": 5, "SHR": 7, "SRV": 39, "STO": 3, "SUM": 3, "WEB": 9, "WGT": 8, "WIT": 9,
}  # fmt: skip
"""Each family runs from 1 to this number. Errors and reports that people have kept name these ids."""
PUBLISHED = {
    f"{family}-{number}" for family, last in LAST_OF_FAMILY.items() for number in range(1, last + 1)
} - {"SRV-29"}


def is_explained(rule: str) -> bool:
    """Say whether a rule has a passage on some page, or else a row of its own with a whole sentence."""
    try:
        text = rule_text(rule)
    except ParameterError:
        return False
    sentence = re.fullmatch(rf"Catalogue of checks\n\n{rule} – [^a-z].*\.( – .*)?", text)
    return text.startswith("spec/") or sentence is not None


def test_interval_before_a_link_keeps_its_bracket() -> None:
    assert "uniform in [0, 2^128)" in rule_text("SEL-5")


def test_every_published_rule_id_is_still_explained() -> None:
    assert sorted(rule for rule in PUBLISHED if not is_explained(rule)) == []


def test_every_rule_id_that_code_cites_or_raises_is_explained() -> None:
    paths = (*SOURCES.rglob("*.py"), *(SOURCES.parents[1] / "site").rglob("*.py"))
    code = "\n".join(path.read_text(encoding="utf-8") for path in paths)
    cited = set(re.findall(r"\b[A-Z]{2,3}-\d+", "\n".join(re.findall(r"Spec: .*", code))))
    raised = set(re.findall(r'"([A-Z]{3}-\d+)"', code))
    assert len(cited) > 300
    assert sorted(rule for rule in cited | raised if not is_explained(rule)) == []


def test_rule_without_a_section_gives_its_row_of_the_catalogue(monkeypatch: pytest.MonkeyPatch) -> None:
    page = """# Checks

## Catalogue of checks

| ABC-1 | A [box](server.md) is closed once. | StateError |
| ABC-2 | hours | NotOpen |

## Identifiers that are not checks

| ABC-10 | A folder has one writer. |
"""
    monkeypatch.setattr(specification_rule_lookup, "_specification", lambda: [("checks.md", page)])
    assert rule_text("ABC-1") == "Catalogue of checks\n\nABC-1 – A box is closed once. – StateError"
    assert rule_text("ABC-10") == "Catalogue of checks\n\nABC-10 – A folder has one writer."
    assert [number for number in range(1, 12) if is_explained(f"ABC-{number}")] == [1, 10]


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
    assert rule_text("BRD-13").startswith("spec/board.md\n\n**BRD-13 Root.**")
    assert "MUST recompute every sum" in rule_text("SUM-3")
    assert "MOD-2 to MOD-8" in rule_text("MOD-5")


def test_specification_lookup_by_rule_prefix_lists_every_matching_rule() -> None:
    assert re.findall(r"^SEL-\d", rule_text("SEL"), re.MULTILINE) == ["SEL-1", "SEL-2", "SEL-3", "SEL-4"]


@pytest.mark.parametrize("rule", ["", "SUE", "SEL-99", "sel-4", "../x", "SEL-4.*"])
def test_rule_text_rejects_unknown_rule_id(rule: str) -> None:
    with pytest.raises(ParameterError, match="has no rule"):
        rule_text(rule)
