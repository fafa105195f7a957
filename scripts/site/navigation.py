# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's navigation, read from the links of docs/README.md and of the indexes of its folders.

A page that only other pages link to is listed under "More". One that no page leads to fails the build.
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

BUILT: Final = ("docs/reference/python", "docs/reference/commands", "spec/checks", "spec/review")
"""Pages that only the built manual has, so that no committed page can link to them."""

FRENCH: Final = ("docs/fr/", "docs/compliance/")
"""Where the pages in French are."""

LEFT_OUT: Final = ("examples/seance",)
"""Pages that only the repository has: a test's transcript would fill the results of every search."""


def contents() -> dict[str, dict[str, list[str]]]:
    """Return page -> heading in the list -> pages below it, each page once."""
    lists = {index: {"": _folder_pages(index, folder)} for index, folder in FOLDER_INDEXES.items()}
    in_folders = [page for below in lists.values() for page in below[""]]
    placed = ["README", INDEX, *BUILT, *in_folders]
    top, french = {"Start": [INDEX]}, []

    def place(heading: str, pages: list[str]) -> None:
        for page in pages:
            if page not in placed and page not in LEFT_OUT:
                placed.append(page)
                (french if page.startswith(FRENCH) else top.setdefault(heading, [])).append(page)

    for section in f"Start\n{_text(INDEX)}".split("\n## "):
        place(section.partition("\n")[0], _linked_pages(INDEX, section))
    top["Reference"] = [*top.get("Reference", ()), *BUILT]
    for page in placed:  # it grows, so the pages that are found here are read too
        place("More", _linked_pages(page, _text(page)))
    return {"README": top | {"En français": french}, **lists}


def _folder_pages(index: str, folder: str) -> list[str]:
    """Return the pages of a folder, in the order of the index's lists and tables, then of its other links."""
    text = _text(index)
    rows = "\n".join(re.findall(r"(?m)^(?:\||-|\d+\.) .*", text))
    linked = _linked_pages(index, f"{rows}\n{text}")
    return [page for page in linked if page.startswith(folder) and page not in (index, *BUILT)]


def _linked_pages(page: str, text: str) -> list[str]:
    targets = re.findall(r"\]\(([^):#\s]+)\.md[#)]", text)
    linked = dict.fromkeys(normpath(join(dirname(page), target)) for target in targets)
    return [page for page in linked if _text(page)]


def _text(page: str) -> str:
    """Return a page's text. In a clone, a built page has none."""
    path = ROOT / f"{page}.md"
    return path.read_text(encoding="utf-8") if path.is_file() else ""
