# SPDX-License-Identifier: GPL-3.0-or-later
"""The compliance and security pages cite only things that exist, and cover every legal article and CNIL objective."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import click
import pytest

from evote.cli import main
from evote.verify.specification_rule_lookup import rule_text

ROOT = Path(__file__).parents[2]
COMPLIANCE = ROOT / "docs" / "compliance"
CODE, CNIL = COMPLIANCE / "code-de-la-fonction-publique.md", COMPLIANCE / "cnil-2026-045.md"
SECURITY = ROOT / "proofs" / "security.md"
PAGES = (
    SECURITY,
    COMPLIANCE / "README.md",
    CNIL,
    CODE,
    ROOT / "docs" / "limitations.md",
    ROOT / "SECURITY.md",
)
OBJECTIVES = {1: 11, 2: 9, 3: 5}  # how many of each level

every_page = pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)


def links(page: Path) -> list[tuple[str, Path, str]]:
    """Return text, file and anchor of every link of a page that does not lead elsewhere."""
    found = re.findall(r"\[([^\]]+)\]\(([^)#]*)#?([^)]*)\)", page.read_text(encoding="utf-8"))
    return [
        (text, (page.parent / target).resolve() if target else page, anchor)
        for text, target, anchor in found
        if not target.startswith("https://")
    ]


def functions(path: Path) -> set[str]:
    """Return the names of the functions of a test file."""
    tree = ast.parse(path.read_text(encoding="utf-8"))
    return {node.name for node in tree.body if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)}


@every_page
def test_tests_cited_in_compliance_pages_exist_in_linked_files(page: Path) -> None:
    text = page.read_text(encoding="utf-8")
    named = [(name.strip("`"), target) for name, target, _ in links(page) if name.startswith("`test_")]
    assert len(named) == len(re.findall(r"\btest_\w+`", text))
    for name, target in named:
        assert name in functions(target), (name, target)


@every_page
def test_rules_cited_in_compliance_pages_exist_and_are_defined_where_their_links_lead(page: Path) -> None:
    text = page.read_text(encoding="utf-8")
    named = [(name, target) for name, target, _ in links(page) if re.fullmatch(r"[A-Z]{3}-\d+", name)]
    assert all(map(rule_text, set(re.findall(r"\b(?!SHA|UTF)[A-Z]{3}-\d+", text))))
    for name, target in named:
        definition = rf"^(?:#+ |\*\*|\| ){name}\b"
        assert re.search(definition, target.read_text(encoding="utf-8"), re.MULTILINE), (name, target)


@every_page
def test_commands_cited_in_compliance_pages_exist(page: Path) -> None:
    for typed in re.findall(r"`evote ([a-z][a-z -]*)`", page.read_text(encoding="utf-8")):
        name, command, rest = main.resolve_command(click.Context(main), typed.split())
        while isinstance(command, click.Group) and rest and not rest[0].startswith("-"):
            name, command, rest = command.resolve_command(click.Context(command), rest)
        assert command is not None, name
        assert all(any(word in option.opts for option in command.params) for word in rest), typed


@every_page
def test_attacks_cited_in_compliance_pages_match_attack_catalogue(page: Path) -> None:
    listed = (ROOT / "tests" / "adversarial" / "README.md").read_text(encoding="utf-8")
    for name, target, _ in links(page):
        if re.fullmatch(r"A\d\d", name):
            assert target.name.startswith(f"test_{name.lower()}_")
            assert f"adversarial/{target.name}" in listed


def test_every_security_property_is_defined_argued_and_tested() -> None:
    _introduction, _tables, *properties, _assumptions = SECURITY.read_text(encoding="utf-8").split("\n## ")
    assert len(properties) == 5
    for text in properties:
        for part in (
            "**Standing.**",
            "**Definition.**",
            "**Assumptions.**",
            "**Who must collude.**",
            "**Argument.**",
            "[`test_",
        ):
            assert part in text, (text.splitlines()[0], part)


def test_odds_on_security_page_follow_from_their_formula() -> None:
    rows = re.findall(
        r"^\| 1 in (\d+) \| (.+) \| \d+% \|$", SECURITY.read_text(encoding="utf-8"), re.MULTILINE
    )
    assert len(rows) == 3
    for voters, cells in rows:
        for ballots, cell in enumerate(cells.split(" | "), 1):
            bound, last_digit = 100 * (1 - 1 / int(voters) / 2**ballots) ** 100, 0.1 if "." in cell else 1
            assert bound <= float(cell.removesuffix("%")) < bound + last_digit  # rounded up


def test_compliance_page_covers_every_r211_legal_article() -> None:
    named: set[int] = set()
    for cell in re.findall(r"^\| \*\*(R211-[^*]+)\*\*", CODE.read_text(encoding="utf-8"), re.MULTILINE):
        numbers = [int(number) for number in re.findall(r"R211-(\d+)", cell)]
        named |= set(range(numbers[0], numbers[-1] + 1)) if " à " in cell else set(numbers)
    assert named == set(range(503, 585))


def test_every_cnil_objective_has_one_compliance_row() -> None:
    named = re.findall(r"^\| \*\*(\d-\d\d)\*\*", CNIL.read_text(encoding="utf-8"), re.MULTILINE)
    assert named == [
        f"{level}-{number:02}" for level, most in OBJECTIVES.items() for number in range(1, most + 1)
    ]


def test_every_cnil_objective_is_marked_as_from_secondary_source() -> None:
    """Remove a mark only after comparing its row with the CNIL's own text."""
    marked = re.findall(r"^\| \*\*\d-\d\d\*\* † ", CNIL.read_text(encoding="utf-8"), re.MULTILINE)
    assert len(marked) == sum(OBJECTIVES.values())


@pytest.mark.parametrize("page", [CNIL, CODE], ids=lambda page: page.name)
def test_compliance_rows_cite_a_test_or_state_remaining_gap(page: Path) -> None:
    rows = re.findall(r"^\| \*\*(.+)\|(.+)\|(.+)\|(.+)\|$", page.read_text(encoding="utf-8"), re.MULTILINE)
    assert rows
    for requirement, verdict, evidence, remains in rows:
        if verdict.startswith(" **Couvert"):
            assert "](../../tests/" in evidence, requirement
        else:
            assert verdict.startswith((" **En partie", " **Non couvert", " **Organisateur")), requirement
            assert remains.strip(), requirement
