# SPDX-License-Identifier: GPL-3.0-or-later
"""The text of every rule that a finding can name, from the specification or else from the sources."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from evote.errors import CouldNotCheck, ParameterError
from evote.languages import translations
from evote.verify import rules_in_sources, specification_rule_lookup
from evote.verify.rules_in_sources import SITE
from evote.verify.specification_rule_lookup import RULES_OF_THE_SITE, passages, rule_text

SOURCES = Path(__file__).parents[3] / "src" / "evote"
LAST_OF_FAMILY = {
    "ACT": 12, "AMD": 5, "ANS": 8, "ARC": 6, "ATT": 12, "BAK": 43, "BAL": 4, "BBD": 36, "BOX": 24, "BRD": 18,
    "CAN": 5, "CHK": 8, "CKP": 5, "DEC": 5, "DKG": 9, "DOC": 12, "DRL": 5, "ELG": 12, "ENC": 6, "END": 2,
    "EVT": 3, "EXC": 5, "FS": 4, "GAP": 3, "KEY": 16, "LNG": 7, "LOT": 9, "MAN": 30, "MIN": 2, "MOD": 8, "OPN": 4,
    "PAP": 7, "PAR": 4, "PRX": 4, "QST": 16, "RCV": 4, "REC": 9, "REF": 9, "RES": 5, "RMT": 28, "RNK": 9,
    "SEA": 32, "SEL": 5, "SHR": 7, "SRV": 39, "STO": 3, "SUM": 3, "WEB": 9, "WGT": 9, "WIT": 9,
}  # fmt: skip
"""Each family runs from 1 to this number. Errors and reports that people have kept name these ids."""
PUBLISHED = {
    f"{family}-{number}" for family, last in LAST_OF_FAMILY.items() for number in range(1, last + 1)
} - {"BBD-18", "BBD-19", "SRV-29"}


MODULE = '''"""Boxes.

ABC-1: A box is closed
once.

Spec: ABC-1 to ABC-3
"""

def close(box):
    """Close a box.

    Raises:
        StateError: It is closed.

    Spec: ABC-2
    """
    raise StateError("{box!r} is closed." if box else Phrase("A box is open.", "{number} are open.", 2), check="ABC-1")
    raise StateError("{box}: {reason}.", box="not a message", check="ABC-1")
    yield "ABC-10", Phrase("the box is empty")
'''


def install(monkeypatch: pytest.MonkeyPatch, packages: dict[str, dict[str, str]]) -> None:
    """Pretend that only these packages have sources."""
    for module in (rules_in_sources, specification_rule_lookup):
        monkeypatch.setattr(module, "sources", lambda package: packages.get(package, {}))


def is_explained(rule: str) -> bool:
    """Say whether a rule has a passage on some page, or else a docstring or a message."""
    try:
        return "\n\n" in rule_text(rule)
    except ParameterError:
        return False


def test_interval_before_a_link_keeps_its_bracket() -> None:
    assert "uniform in [0, 2^128)" in rule_text("SEL-5")


def test_rule_that_announces_steps_is_explained_with_them() -> None:
    assert "\n3. If nobody gave way" in rule_text("SEA-23")


def test_every_published_rule_id_is_still_explained() -> None:
    assert sorted(rule for rule in PUBLISHED if not is_explained(rule)) == []


def test_every_rule_id_that_code_cites_or_raises_is_explained() -> None:
    paths = (*SOURCES.rglob("*.py"), *(SOURCES.parents[1] / "site").rglob("*.py"))
    code = "\n".join(path.read_text(encoding="utf-8") for path in paths)
    cited = set(re.findall(r"\b[A-Z]{2,3}-\d+", "\n".join(re.findall(r"Spec: .*", code))))
    raised = set(re.findall(r'"([A-Z]{3}-\d+)"', code))
    assert len(cited) > 300
    assert sorted(rule for rule in cited | raised if not is_explained(rule)) == []


def test_every_rule_id_that_errors_name_is_listed_as_published() -> None:
    """A mistyped id would explain itself by its own message."""
    assert set(rules_in_sources.rules_in_sources()) - PUBLISHED == set()


def test_rule_without_a_section_gives_its_statement_and_messages(monkeypatch: pytest.MonkeyPatch) -> None:
    install(monkeypatch, {"evote": {"evote.boxes": MODULE}})
    assert rule_text("ABC-1").split("\n\n")[1:] == [
        "A box is closed once. (evote.boxes)",
        "Its messages include:",
        "- <box> is closed.\n- <number> are open.",
    ]


def test_rule_that_no_error_raises_gives_the_docstrings_that_cite_it(monkeypatch: pytest.MonkeyPatch) -> None:
    install(monkeypatch, {"evote": {"evote.boxes": MODULE}})
    assert rule_text("ABC-2").split("\n\n")[1:] == [
        "Close a box. (evote.boxes.close)",
        "Boxes. (evote.boxes)",
    ]


def test_family_without_sections_lists_its_rules_in_order(monkeypatch: pytest.MonkeyPatch) -> None:
    install(monkeypatch, {"evote": {"evote.boxes": MODULE}})
    assert rule_text("ABC").splitlines() == [
        "ABC-1 – A box is closed once.",
        "ABC-2 – Close a box.",
        "ABC-3 – Boxes.",
        "ABC-10 – the box is empty",
    ]


def test_messages_of_a_rule_are_translated() -> None:
    english = "The election committee has suspended this contest. Reason: {reason}"
    french = translations("fr").gettext(english)
    assert french != english
    assert french.format(reason="<reason>") in rule_text("BOX-16", "fr")


def test_frozen_program_explains_sections_and_cannot_check_the_rest(monkeypatch: pytest.MonkeyPatch) -> None:
    install(monkeypatch, {})
    assert rule_text("SEL-4").startswith("spec/selection.md")
    with pytest.raises(CouldNotCheck):
        rule_text("BOX-16")


def test_library_without_the_site_explains_all_but_the_rules_of_the_site(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    assert rules_in_sources.sources(SITE)
    install(monkeypatch, {"evote": rules_in_sources.sources("evote")})
    in_library = rules_in_sources.rules_in_sources()
    assert {rule for rule in PUBLISHED - in_library.keys() if not passages(rule)} == set(RULES_OF_THE_SITE)
    assert "SRV-20 – a rule of the voting site" in rule_text("SRV")
    with pytest.raises(CouldNotCheck):
        rule_text("SRV-20")


def test_unknown_rule_is_refused_even_without_the_site(monkeypatch: pytest.MonkeyPatch) -> None:
    install(monkeypatch, {"evote": {"evote.boxes": MODULE}})
    with pytest.raises(ParameterError, match="has no rule"):
        rule_text("SRV-99")


def test_rule_that_an_installed_site_lacks_is_refused_as_unknown(monkeypatch: pytest.MonkeyPatch) -> None:
    install(monkeypatch, {"evote": {"evote.boxes": MODULE}, SITE: {f"{SITE}.boxes": MODULE}})
    assert "SRV-20" in RULES_OF_THE_SITE
    with pytest.raises(ParameterError, match="has no rule"):
        rule_text("SRV-20")


def test_rule_text_extracts_table_rows_paragraphs_and_sections() -> None:
    assert "(H^(z_i))² = (a_i · F_i^(e_i))² mod n²" in rule_text("SEL-4")
    assert "*Symbols (SEL-1 to SEL-5).* c_k: the ciphertexts" in rule_text("SEL-4")
    assert rule_text("BRD-13").startswith("spec/board.md\n\n**BRD-13 Root.**")
    assert "MUST recompute every sum" in rule_text("SUM-3")
    assert "exactly 8 values" in rule_text("MOD-5")


@pytest.mark.parametrize(
    ("rule", "definition"),
    [
        ("MOD-5", "σ_i, s_j: the certificate's"),
        ("OPN-2", "C_u: the sum of the ballots"),
        ("DRL-5", "R_k: its published n-th root"),
        ("KEY-6", "A_{g,k}: "),
        ("SEA-2", "E is the sum of all V_i"),
        ("SEA-29", "K_i candidates"),
        ("ATT-3", "H(domain, items)"),
    ],
)
def test_rule_is_explained_with_its_symbols_once(rule: str, definition: str) -> None:
    assert rule_text(rule).count(definition) == 1


def test_every_rule_with_a_greek_letter_or_a_subscript_has_symbols() -> None:
    def lacks_symbols(rule: str) -> bool:
        prose = re.sub(r"(?<!`)`[^`\n]+`", "", " ".join(text for _, text in passages(rule)))
        return bool(re.search(r"[α-ωΔΛ]|\b[A-Za-z]_", prose)) and "*Symbols (" not in rule_text(rule)

    assert sorted(filter(lacks_symbols, PUBLISHED)) == ["REF-5"]  # which defines its own


def test_rule_without_symbols_is_explained_without_those_of_its_neighbours() -> None:
    assert "*Symbols" not in rule_text("KEY-13")


@pytest.mark.parametrize("rule", ["MOD-5", "MOD"])
def test_explanation_in_french_says_first_that_rules_are_in_english(rule: str) -> None:
    english = "Rules are described in English only."
    assert rule_text(rule, "fr").startswith(translations("fr").gettext(english) + "\n\n")
    assert english not in rule_text(rule)


def test_specification_lookup_by_rule_prefix_lists_every_matching_rule() -> None:
    assert re.findall(r"^SEL-\d", rule_text("SEL"), re.MULTILINE) == [f"SEL-{n}" for n in range(1, 6)]


@pytest.mark.parametrize("rule", ["", "SUE", "SEL-99", "sel-4", "../x", "SEL-4.*"])
def test_rule_text_rejects_unknown_rule_id(rule: str) -> None:
    with pytest.raises(ParameterError, match="has no rule"):
        rule_text(rule)
