# SPDX-License-Identifier: GPL-3.0-or-later
"""A group that is repeated possessively must be atomic: `(?>…)*+`, and never `(?:…)*+`.

Both mean the same. But before Python 3.11.5, and so on Debian 12, the second keeps part of a repetition that has
failed (https://github.com/python/cpython/issues/100061). No other test would notice that on a newer Python.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
POSSESSIVE_END = r"\)(?:[*+?]|\{+[\d,]+\}+)\+"
ESCAPE_OR_CLASS = r"\\.|\[(?:\\.|[^\]\\])*\]"


def openings_of_possessive_groups(line: str) -> Iterator[str]:
    """Yield how each such group opens; nothing in its place if it opens on an earlier line."""
    opened = []
    for token in re.findall(rf"{ESCAPE_OR_CLASS}|\((?:\?.)?|{POSSESSIVE_END}|\)", line):
        if token.startswith("("):
            opened.append(token)
        elif token.startswith(")"):
            opening = opened.pop() if opened else ""
            if token != ")":
                yield opening


def test_possessively_repeated_groups_are_atomic() -> None:
    faulty = [
        f"{path.relative_to(ROOT)}: {line}"
        for folder in ("src/evote", "site/voting_site", "tools")
        for path in (ROOT / folder).rglob("*.py")
        for line in path.read_text(encoding="utf-8").splitlines()
        if re.search(POSSESSIVE_END, line)
        and "()*+," not in line  # a list of ASCII's punctuation
        and set(openings_of_possessive_groups(line)) - {"(?>"}
    ]
    assert faulty == []


@pytest.mark.parametrize(
    ("line", "openings"),
    [
        (r"(?>(?:a|b)*+c)++", ["(?:", "(?>"]),
        (r"(a[(]\)){0,9}+", ["("]),
        (r"b)?+", [""]),
        (r"(?:a*+)+[)*+]", []),
    ],
)
def test_search_finds_the_opening_of_each_group(line: str, openings: list[str]) -> None:
    assert list(openings_of_possessive_groups(line)) == openings
