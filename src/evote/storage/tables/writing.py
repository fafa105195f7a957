# SPDX-License-Identifier: GPL-3.0-or-later
"""Writing CSV that is safe from formula injection."""

from __future__ import annotations

import csv
import io
from collections.abc import Iterable
from typing import Final, Literal

_FORMULA: Final = ("=", "+", "-", "@", "\t", "\r")


def write_table(
    rows: Iterable[Iterable[object]], *, separator: str = ",", mark: bool = False, quote: bool = False
) -> bytes:
    """Return rows as CSV in UTF-8.

    Args:
        rows: The header first.
        separator: A spreadsheet in French expects a semicolon.
        mark: Begin with the byte order mark, without which spreadsheets garble accents.
        quote: Quote every cell, so that a spreadsheet that also splits at other separators leaves it whole.
    """
    out = io.StringIO()
    quoting: Literal[0, 1] = csv.QUOTE_ALL if quote else csv.QUOTE_MINIMAL
    csv.writer(out, delimiter=separator, quoting=quoting).writerows(map(_escape_cell, row) for row in rows)
    return out.getvalue().encode("utf-8-sig" if mark else "utf-8")


def _escape_cell(value: object) -> str:
    if isinstance(value, bool):
        return "yes" if value else "no"
    return f"'{value}" if isinstance(value, str) and value.lstrip(" ").startswith(_FORMULA) else str(value)
