# SPDX-License-Identifier: GPL-3.0-or-later
"""The specification's own text of a rule.

Spec: REC-6
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from importlib.resources import files
from importlib.resources.abc import Traversable
from pathlib import Path

from evote.errors import ParameterError

_IDENTIFIER = re.compile(r"[A-Z]{2,3}-\d{1,2}")
_LINK = re.compile(r"\[([^\]]+)\]\([^)]*\)")


def _pages() -> Iterator[Traversable]:
    """Yield the specification's pages: of the installed package, or of the sources beside it."""
    installed = files("evote") / "specification"
    folder = installed if installed.is_dir() else Path(__file__).parents[3] / "docs" / "spec"
    if folder.is_dir():
        yield from sorted(
            (one for one in folder.iterdir() if one.name.endswith(".md")), key=lambda one: one.name
        )


@lru_cache
def _specification() -> tuple[tuple[str, str], ...]:
    return tuple((page.name, page.read_text(encoding="utf-8")) for page in _pages())


def rule_text(rule: str) -> str:
    """Return what the specification says of a rule: section, paragraph or row, and the catalogue of checks.

    Args:
        rule: Identifier, as `SEL-4`; or the beginning of several, as `SEL`, for their rows in the catalogue alone.

    Raises:
        ParameterError: There is no such rule.

    Spec: REC-6
    """
    said: list[str] = []
    catalogued: list[str] = []
    if re.fullmatch("[A-Z]{3}", rule):
        for _, page in _specification():
            said += _rows(page.partition("\n## Catalogue of checks")[2], rule)
    elif _IDENTIFIER.fullmatch(rule):
        for name, page in _specification():
            body, _, catalogue = page.partition("\n## Catalogue of checks")
            said += [f"docs/spec/{name}\n\n{part}" for part in _parts(body, rule)]
            catalogued += [f"Catalogue of checks\n\n{row}" for row in _rows(catalogue, rule)]
    if not said:
        raise ParameterError("The specification has no rule {rule}; rule names look like SEL-4.", rule=rule)
    return _LINK.sub(r"\1", "\n\n".join(said + catalogued))


def _parts(page: str, rule: str) -> Iterator[str]:
    """Yield the section under a heading with the rule's name, its paragraph, or its row of a table."""
    section = re.search(rf"^(##+) {rule} .*?(?=^##|\Z)", page, re.DOTALL | re.MULTILINE)
    paragraph = re.search(rf"^\*\*{rule} .*?(?=\n\n|\Z)", page, re.DOTALL | re.MULTILINE)
    for found in filter(None, (section, paragraph)):
        yield found[0].strip()
    symbols = re.search(rf"^\| {rule} \|(?:.+\n)+\n(\*Symbols\.\* (?:.+\n)+)", page, re.MULTILINE)
    for row in _rows(page, rule):
        yield f"{row}\n\n{symbols[1]}".rstrip() if symbols else row


def _rows(text: str, rule: str) -> Iterator[str]:
    """Yield the rows of tables that are about a rule, or about any of a family."""
    prefix, _, number = rule.partition("-")
    for row in re.findall(rf"^\| {prefix}-\d[^|]*\|.*$", text, re.MULTILINE):
        names = [int(one) for one in re.findall(rf"{prefix}-(\d+)", row.split("|")[1])]
        last = names[-1] if " to " in row.split("|")[1] else names[0]
        if not number or int(number) in names or names[0] <= int(number) <= last:
            yield row.strip("| ").replace(" | ", " – ")
