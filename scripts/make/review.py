# SPDX-License-Identifier: GPL-3.0-or-later
"""The sizes on the reviewer's page: the lines of the files that each row of its tables links to.

python scripts/make/review.py    update docs/review.md

A folder stands for the Python and JavaScript files below it, without other people's code. A file counts once in a
table, in the first row that has it.
"""

from __future__ import annotations

import re
from pathlib import Path

PAGE = Path(__file__).parents[2] / "docs" / "review.md"
TABLE = re.compile(r"(?P<head>^\|.*\| lines \|\n\|.*\n)(?P<rows>(?:\|.*\n)+)", re.MULTILINE)
VENDORED = {"vendor", "qr.js"}


def sources(link: str) -> set[Path]:
    """Return the file that a link names, or the sources in its folder."""
    path = (PAGE.parent / link).resolve(strict=True)
    if path.is_file():
        return {path}
    return {
        file
        for file in path.rglob("*")
        if file.suffix in {".py", ".js"} and VENDORED.isdisjoint(file.relative_to(path).parts)
    }


def rounded(lines: int) -> str:
    """Return a number to two significant digits, so that most changes to the sources leave the page as it is."""
    return f"{round(lines, 2 - len(str(lines))):,}"


def with_sizes(table: re.Match[str]) -> str:
    """Return a table with the last cell of each row filled in. A row that links to no file gets the total."""
    counted: set[Path] = set()
    total = 0
    rows = []
    for row in table["rows"].splitlines():
        *kept, files, _size, _end = row.split("|")
        new = {file for link in re.findall(r"\]\(([^)]+)\)", files) for file in sources(link)} - counted
        lines = sum(file.read_bytes().count(b"\n") for file in new)
        counted |= new
        total += lines
        size = rounded(lines) if files.strip() else f"**{rounded(total)}**"
        rows.append("|".join([*kept, files, f" {size} ", "\n"]))
    return table["head"] + "".join(rows)


def updated(page: str) -> str:
    """Return the page with today's sizes."""
    return TABLE.sub(with_sizes, page)


if __name__ == "__main__":
    PAGE.write_text(updated(PAGE.read_text(encoding="utf-8")), encoding="utf-8")
