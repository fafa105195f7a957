# SPDX-License-Identifier: GPL-3.0-or-later
"""The columns of an electoral roll."""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from evote.storage.tables.cell_text_cleaning import clean_title
from evote.storage.tables.common_columns import FIRST_NAME, LAST_NAME, SEX, VOTER_ID
from evote.storage.tables.header import Column

ROLL_COLUMNS: Final = (
    replace(VOTER_ID, optional=True),
    LAST_NAME,
    FIRST_NAME,
    Column(
        "contests",
        ("contest", "scrutin", "scrutins"),
        optional=True,
        filled=True,
        similar=("ballots?",),
        tidy=clean_title,
    ),
    Column(
        "college",
        ("collège",),
        unless="contests",
        tidy=clean_title,
        optional=True,
        similar=("((n|no|numero|code|libelle)( d[eu])? )?college( electoral| cse)?",),
    ),
    Column("section", optional=True, similar=("discipline",), tidy=clean_title),
    Column(
        "weight",
        ("poids",),
        optional=True,
        filled=True,
        similar=("(nombre|nb|nbre)( de)? voix|number of votes|voting weight",),
        holds="weight",
    ),
    SEX,
)
"""The columns of an electoral roll."""
