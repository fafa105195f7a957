# SPDX-License-Identifier: GPL-3.0-or-later
"""The catalogue of checks points to the modules that make them."""

from __future__ import annotations

import runpy
from pathlib import Path

ROOT = Path(__file__).parents[2]
with_modules = runpy.run_path(str(ROOT / "scripts" / "site" / "checks.py"))["with_modules"]


def test_built_catalogue_gives_the_modules_of_every_row() -> None:
    page = with_modules((ROOT / "spec" / "checks.md").read_text(encoding="utf-8"))
    checks = page.partition("\n## Identifiers that are not checks")[0]
    rows = [line for line in checks.splitlines() if line.startswith("|")]
    assert rows[:2] == ["| check | what | raises | where |", "|---|---|---|---|"]
    for row in set(rows) - set(rows[:2]):
        assert row.count(" | ") == 3, row
        assert row.endswith("` |"), row


def test_range_of_rules_names_its_module_once() -> None:
    row = "| MOD-2 to MOD-8 | the certificate | InvalidProof |"
    assert with_modules(f"{row}\n") == f"{row} `_core.proofs.modulus_certificate` |\n"


def test_rule_that_no_error_names_gets_no_column_of_modules() -> None:
    table = "| rule | what it demands |\n|---|---|\n| STO-1 | A sentence. |\n"
    assert with_modules(table) == table
