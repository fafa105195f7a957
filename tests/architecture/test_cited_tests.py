# SPDX-License-Identifier: GPL-3.0-or-later
"""A test that the manual cites as evidence runs at a merge or in `--slower`, or the citation names its tier."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from support.guide_blocks import ALL_PAGES
from support.tiers import MARKERS

ROOT = Path(__file__).parents[2]
RARELY_RUN = {"exhaustive", "timing"}
CITATION = re.compile(r"(?:\[`(?P<name>test_\w+)`\]\([./]*)?(?:tests/)?(?P<file>(?:\w+/)+test_\w+\.py)")


def marker_in(marks: list[ast.expr], otherwise: str) -> str:
    names = [ast.unparse(mark).removeprefix("pytest.mark.") for mark in marks]
    if "exhaustive" in names:
        return "exhaustive"
    return next((name for name in names if name in MARKERS), otherwise)


@cache
def markers_of(file: str) -> dict[str, str]:
    """Return each test's own marker, or else its module's. Some of its parameters may have another."""
    body, of_module = ast.parse((ROOT / "tests" / file).read_text(encoding="utf-8")).body, "default"
    for node in body:
        if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "pytestmark":
            of_module = marker_in(getattr(node.value, "elts", [node.value]), of_module)
    tests = (node for node in body if getattr(node, "name", "").lower().startswith("test"))
    return {test.name: marker_in(test.decorator_list, of_module) for test in tests}


def unmarked_citations(text: str) -> Iterator[str]:
    """Yield each cited test or file that is rarely run, unless its tier follows in brackets or is in its command."""
    for line in text.splitlines():
        for found in CITATION.finditer(line):
            markers = markers_of(found["file"])
            tiers = {markers[found["name"]]} if found["name"] else set(markers.values())
            named = re.findall(r"^. \((?:tier )?`(\w+)`", line[found.end() :]) + re.findall(
                r"--tier (\w+)", line
            )
            if tiers <= RARELY_RUN and not tiers.intersection(named):
                yield found["name"] or found["file"]


def test_citation_of_a_rarely_run_test_names_its_tier() -> None:
    outside = [ROOT / name for name in ("README.md", "SECURITY.md", "tests/adversarial/README.md")]
    pages = [*outside, *ALL_PAGES]
    assert [(page.name, test) for page in pages for test in unmarked_citations(page.read_text("utf-8"))] == []


def test_citation_of_an_exhaustive_test_without_its_tier_is_found() -> None:
    name, file = "test_package_installs_and_runs_with_pip_and_uvx", "adversarial/test_a55_standby.py"
    link = f"[`{name}`](../../tests/architecture/test_readme.py)"
    assert list(unmarked_citations(f"{link} and `{file}`")) == [name, file]
    assert list(unmarked_citations(f"{link} (tier `exhaustive`) and `{file}`")) == [file]
