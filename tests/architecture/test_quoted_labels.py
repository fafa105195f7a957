# SPDX-License-Identifier: GPL-3.0-or-later
"""The guides of the commissioner, the organiser and the trustee quote buttons, headings and messages that the product has."""

from __future__ import annotations

import gettext
import re
from functools import cache
from pathlib import Path

import pytest

pytestmark = pytest.mark.e2e

ROOT = Path(__file__).parents[2]
SOURCES = ("site/voting_site", "src/evote", "clients/js/trustee/page")
OFFLINE_CHECK = ("verify.md", "fr/verifier-un-resultat.md")
OF_COMMANDS = ("terminal.md", "fr/terminal.md")  # these need quote nothing


def one_line(text: str) -> str:
    """Return the text with plain spaces and apostrophes; the trustee's page curls its own when it shows them."""
    return " ".join(text.replace("’", "'").split())


@cache
def product_text() -> str:
    """Return the templates, scripts and modules, followed by their compiled translations."""
    files = [file for folder in SOURCES for file in (ROOT / folder).rglob("*")]
    texts = [file.read_text(encoding="utf-8") for file in files if file.suffix in {".py", ".html", ".js"}]
    for file in files:
        if file.suffix == ".mo":
            with file.open("rb") as catalogue:
                texts += gettext.GNUTranslations(catalogue)._catalog.values()
    return one_line(" ".join(texts))


def guides(role: str) -> list[str]:
    """Return the pages of a role's path in the manual, in both languages."""
    index = (ROOT / "docs/README.md").read_text(encoding="utf-8")
    return re.findall(r"\]\((\S+?\.md)\)", index.split(f"## {role}\n")[1].split("##")[0])


COMMISSIONER = [page for page in guides("Commissioner") if not page.startswith("compliance/")]
PAGES = {*COMMISSIONER, *guides("Organiser"), *guides("Trustee"), *OFFLINE_CHECK, *OF_COMMANDS}


@pytest.mark.parametrize("page", sorted(PAGES))
def test_guide_quotes_only_labels_that_the_product_has(page: str) -> None:
    quotation = r"«(.*?)»" if page.startswith("fr/") else r'"(.*?)"'
    prose = re.sub(r"(?s)```.*?```|`[^`\n]*`", "", (ROOT / "docs" / page).read_text(encoding="utf-8"))
    if page == "verify.md":  # its other sections quote commands' output
        prose = prose.partition("## In a browser")[2]
    labels = re.findall(quotation, one_line(prose))
    assert labels or page in OF_COMMANDS
    assert [label for label in labels if label.strip() not in product_text()] == []
