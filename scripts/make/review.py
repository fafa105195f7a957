# SPDX-License-Identifier: GPL-3.0-or-later
"""The lists of files on the reviewer's page, with their sizes. The manual's build adds them from review.toml.

python scripts/make/review.py    print proofs/README.md with its lists
"""

from __future__ import annotations

import re
import sys
import tomllib
from pathlib import Path
from typing import Any

ROOT = Path(__file__).parents[2]
PAGE = ROOT / "proofs" / "README.md"
LISTS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
MARKER = re.compile(r"^<!-- files: (?P<name>[\w-]+) -->$", re.MULTILINE)
VENDORED = {"vendor", "qr.js"}


def sources(name: str) -> set[Path]:
    """Return the file of that name, or the sources in that folder, without other people's code."""
    path = (ROOT / name).resolve(strict=True)
    if path.is_file():
        return {path}
    return {
        file
        for file in path.rglob("*")
        if file.suffix in {".py", ".js"} and VENDORED.isdisjoint(file.relative_to(path).parts)
    }


def link(name: str, counted: set[Path]) -> str:
    """Return a link to a file or folder, which says so if earlier rows have some of its files."""
    label = name.removeprefix("src/evote/").removeprefix("clients/js/")
    if (ROOT / name).is_dir():
        label += "/"
    whole = f"[`{label}`](../{name})"
    return whole if counted.isdisjoint(sources(name)) else f"the rest of {whole}"


def table(rows: list[dict[str, Any]]) -> str:
    """Return one list as a table. Its sizes are lines, with comments and blank lines."""
    counted: set[Path] = set()
    total = 0
    lines = ["| | what | files | lines |", "|--:|---|---|--:|"]
    for number, row in enumerate(rows, 1):
        links = ", ".join(link(name, counted) for name in row["files"])
        new = {file for name in row["files"] for file in sources(name)} - counted
        size = sum(file.read_bytes().count(b"\n") for file in new)
        counted |= new
        total += size
        lines.append(f"| {number} | {row['what']} | {links} | {size:,} |")
    return "\n".join([*lines, f"| | **in all** | | **{total:,}** |"])


def with_lists(page: str) -> str:
    """Return the page with a table in place of each marker."""
    return MARKER.sub(lambda marker: table(LISTS[marker["name"]]), page)


if __name__ == "__main__":
    sys.stdout.write(with_lists(PAGE.read_text(encoding="utf-8")))
