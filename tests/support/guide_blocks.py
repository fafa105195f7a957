# SPDX-License-Identifier: GPL-3.0-or-later
"""The blocks of code on a page of the manual, or in a package's docstring."""

from __future__ import annotations

import re
import textwrap
from pathlib import Path

DOCS = Path(__file__).parents[2] / "docs"
SOURCES = DOCS.parent / "src" / "evote"
ALL_PAGES = sorted(
    page for folder in ("docs", "spec", "proofs") for page in (DOCS.parent / folder).rglob("*.md")
)


def blocks(page: Path, language: str = "python") -> list[str]:
    found = re.findall(rf"(?s)```{language}\n(.*?) *```", page.read_text(encoding="utf-8"))
    return list(map(textwrap.dedent, found))


def block(page: Path, words: str, language: str = "python") -> str:
    """Return the one block that has these words."""
    (found,) = [one for one in blocks(page, language) if words in one]
    return found
