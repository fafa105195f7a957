# SPDX-License-Identifier: GPL-3.0-or-later
"""The one writer of tables for spreadsheets: CSV that is safe from formula injection.

Spec: ATT-7, DOC-7
"""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterable
from typing import Final

from evote._core.encoding.base64url import encode_base64url

# A text that looks escaped already is escaped too, so that `unescape_cell` gives back every text.
_FORMULA: Final = re.compile(r"'* *[-=+@\t\r]")
_FORMULA_AFTER_SEPARATOR: Final = re.compile(r"[,;\t] *[-=+@]")


def write_table(
    rows: Iterable[Iterable[object]],
    *,
    separator: str = ",",
    mark: bool = False,
    quote: bool = False,
    newline: str = "\r\n",
) -> bytes:
    """Return rows as CSV in UTF-8, with an apostrophe before each text that a spreadsheet would run.

    Args:
        rows: The header first. Bytes are written as base64url, which can call no function and gets no apostrophe.
        separator: A spreadsheet in French expects a semicolon.
        mark: Begin with the byte order mark, without which spreadsheets garble accents.
        quote: Quote every cell, so that a spreadsheet that also splits at other separators leaves it whole. A row
            in which such a split would begin a formula is always quoted.
    """
    out = io.StringIO()
    plain = csv.writer(out, delimiter=separator, lineterminator=newline)
    quoting = csv.writer(out, delimiter=separator, lineterminator=newline, quoting=csv.QUOTE_ALL)
    for row in rows:
        cells = [_escape_cell(value) for value in row]
        writer = quoting if quote or any(map(_FORMULA_AFTER_SEPARATOR.search, cells)) else plain
        writer.writerow(cells)
    return out.getvalue().encode("utf-8-sig" if mark else "utf-8")


def _escape_cell(value: object) -> str:
    if isinstance(value, str):
        return f"'{value}" if _FORMULA.match(value) else value
    if isinstance(value, bool):
        return "yes" if value else "no"
    return encode_base64url(value) if isinstance(value, bytes) else str(value)


def unescape_cell(cell: str) -> str:
    """Return the text for which `write_table` wrote this cell."""
    return cell[1:] if cell.startswith("'") and _FORMULA.match(cell) else cell
