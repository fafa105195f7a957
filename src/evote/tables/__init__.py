# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading tables made in a spreadsheet, and writing tables that are safe to open in one.

Spec: BOX-1, MAN-16
"""

from __future__ import annotations

from evote.tables.birth_date_parsing import contains_date, parse_birth_date
from evote.tables.cell_text_cleaning import clean_cell, read_id, verify_not_rounded, whole_number
from evote.tables.reading import FIRST_NAME, Column, Header, read_cells, read_rows
from evote.tables.row_errors import BadLine, Faults, UnknownName
from evote.tables.writing import write_table

__all__ = [
    "FIRST_NAME", "BadLine", "Column", "Faults", "Header", "UnknownName", "clean_cell", "contains_date",
    "parse_birth_date", "read_cells", "read_id", "read_rows", "verify_not_rounded", "whole_number", "write_table",
]  # fmt: skip
