# SPDX-License-Identifier: GPL-3.0-or-later
"""Looking up the text of a rule, such as `SEL-4`, in the specification's pages.

Spec: REC-6
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from importlib.resources import files
from pathlib import Path

from evote.errors import ParameterError

_IDENTIFIER = re.compile(r"[A-Z]{2,3}-\d{1,2}")
_LINK = re.compile(r"\[([^][]+)\]\([^)]*\)")  # an interval such as [0, 1) starts none


@lru_cache
def _specification() -> list[tuple[str, str]]:
    """Return the name and text of the specification's pages, from the installed package or the source tree."""
    installed = files("evote") / "specification"
    folder = installed if installed.is_dir() else Path(__file__).parents[3] / "spec"
    pages = folder.iterdir() if folder.is_dir() else ()
    return sorted((page.name, page.read_text("utf-8")) for page in pages if page.name.endswith(".md"))


def rule_text(rule: str) -> str:
    """Return the specification's text for a rule such as `SEL-4`; raise ParameterError if it is unknown.

    A rule without a section gives only its row in the catalogue of checks, and a family such as `SEL` all its rows.

    Spec: REC-6
    """
    passages: list[str] = []
    catalogued: list[str] = []
    if re.fullmatch("[A-Z]{3}", rule):
        for _, page in _specification():
            passages += _rows(page.partition("\n## Catalogue of checks")[2], rule)
    elif _IDENTIFIER.fullmatch(rule):
        for name, page in _specification():
            body, _, catalogue = page.partition("\n## Catalogue of checks")
            passages += [f"spec/{name}\n\n{part}" for part in _definitions(body, rule)]
            catalogued += [f"Catalogue of checks\n\n{row}" for row in _rows(catalogue, rule)]
    if not passages and not catalogued:
        raise ParameterError("The specification has no rule {rule}; rule names look like SEL-4.", rule=rule)
    return _LINK.sub(r"\1", "\n\n".join(passages + catalogued))


def _definitions(page: str, rule: str) -> Iterator[str]:
    """Yield the section, paragraph or table row of the specification that defines a rule such as `SEL-4`."""
    if rule.partition("-")[0] + "-" not in page:
        return
    section = re.search(rf"\n##+ {rule} .*?(?=\n##|\Z)", page, re.DOTALL)
    paragraph = re.search(rf"\n\*\*{rule}[ .].*?(?=\n\n|\Z)", page, re.DOTALL)
    for found in filter(None, (section, paragraph)):
        yield found[0].strip()
    symbols = re.search(rf"\n\| {rule} \|(?:.+\n)+\n(\*Symbols\.\* (?:.+\n)+)", page)
    for row in _rows(page, rule):
        yield f"{row}\n\n{symbols[1]}".rstrip() if symbols else row


def _rows(text: str, rule: str) -> Iterator[str]:
    """Yield the rows of the specification's tables that cover a rule or a family of rules."""
    prefix, _, number = rule.partition("-")
    for row in re.findall(rf"\n(\| {prefix}-\d[^|]*\|.*)", text):
        names = [int(digits) for digits in re.findall(rf"{prefix}-(\d+)", row.split("|")[1])]
        last = names[-1] if " to " in row.split("|")[1] else names[0]
        if not number or int(number) in names or names[0] <= int(number) <= last:
            yield row.strip("| ").replace(" | ", " – ")
