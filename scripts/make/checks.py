# SPDX-License-Identifier: GPL-3.0-or-later
"""The last column of the catalogue of checks: the modules that have each identifier as a string literal.

python scripts/make/checks.py            update docs/spec/checks.md
python scripts/make/checks.py --check    write nothing; exit with 1 if the page would change
"""

from __future__ import annotations

import re
import sys
from collections import defaultdict
from pathlib import Path

ROOT = Path(__file__).parents[2]
PAGE = ROOT / "docs" / "spec" / "checks.md"
PACKAGE = ROOT / "src" / "evote"
ROW = re.compile(r"^(?P<kept>\| (?P<rules>[A-Z]{3}-\d[^|]*) \|.*\|)[^|\n]*\|$", re.MULTILINE)


def modules_by_rule() -> defaultdict[str, set[str]]:
    """Return the modules that name each rule."""
    found = defaultdict(set)
    for path in PACKAGE.rglob("*.py"):
        module = ".".join(path.relative_to(PACKAGE).with_suffix("").parts).removesuffix(".__init__")
        for rule in re.findall(r'"([A-Z]{3}-\d+)"', path.read_text(encoding="utf-8")):
            found[rule].add(module)
    return found


def rules_of(cell: str) -> list[str]:
    """Return the rules in the first cell of a row, such as `DEC-3, DEC-4` or `MOD-2 to MOD-8`."""
    if " to " not in cell:
        return cell.split(", ")
    first, last = map(int, re.findall(r"\d+", cell))
    return [f"{cell[:3]}-{number}" for number in range(first, last + 1)]


def updated(page: str) -> str:
    """Return the page with the last cell of each row filled in from the sources."""
    modules = modules_by_rule()

    def filled(row: re.Match[str]) -> str:
        names = sorted({f"`{module}`" for rule in rules_of(row["rules"]) for module in modules[rule]})
        return f"{row['kept']} {', '.join(names)} |"

    return ROW.sub(filled, page)


def main(*arguments: str) -> int:
    """Write or compare the page; return the exit status."""
    before = PAGE.read_text(encoding="utf-8")
    after = updated(before)
    if "--check" not in arguments:
        PAGE.write_text(after, encoding="utf-8")
    elif after != before:
        print(f"{PAGE.name} would change; run: python scripts/make/checks.py")
        return 1
    return 0


if __name__ == "__main__":
    raise SystemExit(main(*sys.argv[1:]))
