# SPDX-License-Identifier: GPL-3.0-or-later
"""Searching the syntax of the library's sources."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

SOURCES = Path(__file__).parents[2] / "src" / "evote"


def nodes_where(pattern: str) -> Iterator[tuple[Path, ast.AST]]:
    """Yield every syntax node of the sources whose text matches a pattern; parsing them all takes a second."""
    for path in sorted(SOURCES.rglob("*.py")):
        if re.search(pattern, text := path.read_text(encoding="utf-8")):
            yield from ((path, node) for node in ast.walk(ast.parse(text)))
