# SPDX-License-Identifier: GPL-3.0-or-later
"""One table in all the ways in which people, Windows and spreadsheets save it."""

from __future__ import annotations

import csv
import io
import random
import unicodedata
from collections.abc import Iterator
from itertools import product
from pathlib import Path

from openpyxl import Workbook

from evote.storage.tables.reading import TableReader

TABLES = Path(__file__).parents[1] / "tables"
ENCODINGS = ("utf-8", "utf-8-sig", "utf-16", "utf-16-be", "utf-32")


def _cells(change):
    return lambda rows: [rows[0], *([change(cell) for cell in row] for row in rows[1:])]


HABITS = {
    "clean": list,
    "title on top": lambda rows: [['Élections "2027"; liste, provisoire'], [], *rows],
    "empty rows": lambda rows: [[], rows[0], [""] * len(rows[0]), *rows[1:], [], [" "]],
    "empty columns": lambda rows: [["", *row, "", ""] for row in rows],
    "other order": lambda rows: [row[::-1] for row in rows],
    "more columns": lambda rows: [[*row, "Remarque" if row is rows[0] else "vu\nhier"] for row in rows],
    "header in capitals": lambda rows: [[one.upper().replace("_", " ") for one in rows[0]], *rows[1:]],
    "header repeated": lambda rows: [*rows[:2], rows[0], *rows[2:]],
    "spaces around": _cells(" {}  ".format),
    "no-break spaces": _cells(lambda cell: cell.replace(" ", "\xa0")),
    "n/a for nothing": _cells(lambda cell: cell or "N/A"),
    "digits kept as text": _cells(lambda cell: f"'{cell}" if cell.isdigit() else cell),
}


def as_csv(rows, separator=",", end="\n", quoting=csv.QUOTE_MINIMAL) -> str:
    lines = []
    for row in rows:
        csv.writer(text := io.StringIO(), delimiter=separator, quoting=quoting).writerow(row)
        lines.append(text.getvalue().removesuffix("\r\n") + end)
    return "".join(lines)


def as_xlsx(*sheets) -> bytes:
    """Digits become numbers, whose format shows their leading zeros."""
    book = Workbook()
    for rows in sheets:
        sheet = book.create_sheet()
        for row in rows:
            sheet.append(row)
        for cell in (cell for row in sheet.rows for cell in row if len(str(cell.value).split()) > 1):
            cell.data_type = "s"  # words are no formula
        for cell in (cell for row in sheet.rows for cell in row if str(cell.value).isdigit()):
            cell.number_format, cell.value = "0" * len(str(cell.value)), int(cell.value)
    book.save(file := io.BytesIO())
    return file.getvalue()


def saved(rows) -> Iterator[tuple[str, bytes]]:
    """Yield every habit in every encoding that is no guess, with every separator, and as a workbook."""
    dice = random.Random(0)
    for habit, encoding, separator in product(HABITS, ENCODINGS, ",;\t|"):
        end, quoting = dice.choice(["\n", "\r\n", "\r"]), dice.choice([csv.QUOTE_MINIMAL, csv.QUOTE_ALL])
        text = as_csv(HABITS[habit](rows), separator, end, quoting)
        yield f"{habit}, {encoding}, {separator + end!r}", text.encode(encoding)
    for habit, change in HABITS.items():
        yield f"{habit}, xlsx", as_xlsx(change(rows))
    yield "sep=", b"sep=;\n" + as_csv(rows, ";").encode().rstrip()
    yield "accents apart", unicodedata.normalize("NFD", as_csv(rows)).encode()


def answered(table: Path | str | bytes, **options) -> TableReader:
    """Return a reader with the answer "none of them" to the question on a table's other columns (BOX-24)."""
    data = (
        table.read_bytes() if isinstance(table, Path) else table.encode() if isinstance(table, str) else table
    )
    return TableReader(data, ignore_other_columns=True, **options)
