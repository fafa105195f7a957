# SPDX-License-Identifier: GPL-3.0-or-later
"""Tables are written by `write_table` alone, which keeps a spreadsheet from running a name as a formula."""

import re
from pathlib import Path

ROOT = Path(__file__).parents[2]
_WRITER = re.compile(
    r"csv\.writer|DictWriter|from csv import|import csv as|xlsxwriter|openpyxl import .*\bWorkbook"
)
_WRITERS = {
    "evote/_core/encoding/csv_writing.py",
    # These two hand their text straight to the reader of tables, and nobody sees it.
    "evote/office/readers/table_input.py",
    "evote/storage/tables/voter_files.py",
}


def test_no_second_writer_of_tables() -> None:
    found = {
        path.relative_to(package.parent).as_posix()
        for package in (ROOT / "src/evote", ROOT / "site/voting_site")
        for path in package.rglob("*.py")
        if _WRITER.search(path.read_text(encoding="utf-8"))
    }
    assert not found - _WRITERS
