# SPDX-License-Identifier: GPL-3.0-or-later
"""The built catalogue has every rule that the sources name, and says where."""

from __future__ import annotations

import re
import runpy
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]

pytestmark = pytest.mark.e2e


@pytest.fixture(scope="module")
def page() -> str:
    return runpy.run_path(str(ROOT / "scripts" / "site" / "checks.py"))["catalogue"]()


def test_catalogue_has_each_raised_rule_once(page: str) -> None:
    code = "".join(path.read_text(encoding="utf-8") for path in (ROOT / "src").rglob("*.py"))
    listed = re.findall(r"(?m)^(?:\||###) ([A-Z]{2,3}-\d+)", page)
    assert len(listed) == len(set(listed))
    assert set(re.findall(r'"([A-Z]{3}-\d+)"', code)) <= set(listed)


def test_rule_with_a_section_gets_a_row_with_its_module(page: str) -> None:
    assert re.search(r"(?m)^\| MOD-5 \| .* \| `_core.proofs.modulus_certificate` \|$", page)


def test_rule_without_a_section_gets_its_messages_with_escaped_placeholders(page: str) -> None:
    entry = page.partition("\n### BOX-16\n")[2].partition("\n#")[0]
    assert "Reason: \\<reason>" in entry
