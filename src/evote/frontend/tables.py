# SPDX-License-Identifier: GPL-3.0-or-later
"""Spreadsheets: reading rolls, candidates and other tables, and writing tables that are safe to open."""

from typing import TYPE_CHECKING

from evote._internal.lazy_imports import lazy_exports

if TYPE_CHECKING:
    from evote.office import (
        FIRST_VOTER_NUMBER, LIST_COLUMNS, MAX_LISTS_BYTES, MAX_PROXIES_BYTES, MAX_ROLL_BYTES, MAX_RULES_BYTES,
        ROLL_COLUMNS, AgeColumn, CandidateTarget, EligibilityRule, EligibilityRules, Exclusion, PreparedRoll,
        RollBuilder, TableCandidate, TableContest, TableList, id_from_cell, is_total_row, option_kind,
        parse_reserved_seats, read_candidates, read_roll, seat_kind,
    )  # fmt: skip
    from evote.office.setup.stray_rows import StrayRows
    from evote.tables import (
        EMAIL, FIRST_NAME, LAST_NAME, PHONE, POSTAL_COLUMNS, POSTAL_NAMES, SEX, VOTER_ID, BadLine, Column, Faults,
        Header, TableReader, UnknownName, clean_cell, column_letter, contains_date, find_postal_columns,
        parse_birth_date, postal_address, read_id, read_rows, read_sex, tidy_postal_cell, verify_not_rounded,
        whole_number, write_table,
    )  # fmt: skip

__all__ = [
    "EMAIL", "FIRST_NAME", "FIRST_VOTER_NUMBER", "LAST_NAME", "LIST_COLUMNS", "MAX_LISTS_BYTES",
    "MAX_PROXIES_BYTES", "MAX_ROLL_BYTES", "MAX_RULES_BYTES", "PHONE", "POSTAL_COLUMNS", "POSTAL_NAMES",
    "ROLL_COLUMNS", "SEX", "VOTER_ID", "AgeColumn", "BadLine", "CandidateTarget", "Column", "EligibilityRule",
    "EligibilityRules", "Exclusion", "Faults", "Header", "PreparedRoll", "RollBuilder",
    "StrayRows", "TableCandidate",
    "TableContest", "TableList", "TableReader", "UnknownName", "clean_cell", "column_letter", "contains_date",
    "find_postal_columns", "id_from_cell", "is_total_row", "option_kind", "parse_birth_date",
    "parse_reserved_seats", "postal_address", "read_candidates", "read_id", "read_roll", "read_rows", "read_sex",
    "seat_kind", "tidy_postal_cell", "verify_not_rounded", "whole_number", "write_table",
]  # fmt: skip
__getattr__ = lazy_exports(__name__)
