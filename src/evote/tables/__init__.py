# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading tables made in a spreadsheet, and writing tables that are safe to open in one.

Spec: BOX-1, MAN-16
"""

from __future__ import annotations

from evote.tables.cells import read_id, whole_number
from evote.tables.header import FIRST_NAME, Column
from evote.tables.reading import read_rows
from evote.tables.row_errors import BadLine, Faults, UnknownName
from evote.tables.writing import write_table

__all__ = [
    "FIRST_NAME",
    "BadLine",
    "Column",
    "Faults",
    "UnknownName",
    "read_id",
    "read_rows",
    "whole_number",
    "write_table",
]
