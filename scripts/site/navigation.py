# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's navigation, read from the links of docs/README.md and of the indexes of its folders.

A page that no index links to fails the build.
"""

from __future__ import annotations

import re
from pathlib import Path
from posixpath import dirname, join, normpath
from typing import Final

ROOT: Final = Path(__file__).parents[2]
INDEX: Final = "docs/README"
FOLDER_INDEXES: Final = {
    "spec/README": "spec/",
    "docs/adr/README": "docs/adr/",
    "docs/compliance/README": "docs/compliance/",
    "docs/reference/python": "docs/reference/python/",
}
"""Page -> the folder whose pages are listed below it, and not at the top level."""

FRENCH: Final = ("docs/fr/", "docs/compliance/")
"""Where the pages in French are."""

LEFT_OUT: Final = ("examples/seance",)
"""Pages that only the repository has: a test's transcript would fill the results of every search."""


def contents() -> dict[str, dict[str, list[str]]]:
    """Return page -> heading in the list -> pages below it, each page once."""
    lists = {index: {"": _folder_pages(index, folder)} for index, folder in FOLDER_INDEXES.items()}
    placed = {"README", INDEX, *LEFT_OUT, *(page for below in lists.values() for page in below[""])}
    introduction, *sections = _text(INDEX).split("\n## ")
    top, french = {"Start": [INDEX]}, []
    for section in (f"Start\n{introduction}", *sections):
        heading = section.partition("\n")[0]
        for page in _linked_pages(INDEX, section):
            if page not in placed:
                placed.add(page)
                (french if page.startswith(FRENCH) else top.setdefault(heading, [])).append(page)
    return {"README": top | {"En français": french}, **lists}


def _folder_pages(index: str, folder: str) -> list[str]:
    """Return the pages of a folder, in the order of the index's lists and tables, then of its other links."""
    text = _text(index)
    rows = "\n".join(re.findall(r"(?m)^(?:\||-|\d+\.) .*", text))
    linked = _linked_pages(index, f"{rows}\n{text}")
    return [page for page in linked if page.startswith(folder) and page != index]


def _linked_pages(page: str, text: str) -> list[str]:
    targets = re.findall(r"\]\(([^):#\s]+)\.md[#)]", text)
    return list(dict.fromkeys(normpath(join(dirname(page), target)) for target in targets))


def _text(page: str) -> str:
    return (ROOT / f"{page}.md").read_text(encoding="utf-8")
