# SPDX-License-Identifier: GPL-3.0-or-later
"""Writing CSV that is safe from formula injection."""

from __future__ import annotations

import csv
import io
from collections.abc import Iterable
from typing import Final

_FORMULA: Final = ("=", "+", "-", "@", "\t", "\r")


def write_table(rows: Iterable[Iterable[object]], *, separator: str = ",", mark: bool = False) -> bytes:
    """Return rows as CSV in UTF-8.

    Args:
        rows: The header first.
        separator: A spreadsheet in French expects a semicolon.
        mark: Begin with the byte order mark, without which spreadsheets garble accents.
    """
    out = io.StringIO()
    csv.writer(out, delimiter=separator).writerows(map(_cell, row) for row in rows)
    return out.getvalue().encode("utf-8-sig" if mark else "utf-8")


def _cell(value: object) -> str:
    if isinstance(value, bool):
        return "yes" if value else "no"
    return f"'{value}" if isinstance(value, str) and value.lstrip(" ").startswith(_FORMULA) else str(value)
