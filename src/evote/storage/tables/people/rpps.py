# SPDX-License-Identifier: GPL-3.0-or-later
"""Doctors' numbers in a table. The RPPS number, of the French register of health professionals, is one person's.

Spec: BOX-1
"""

from __future__ import annotations

import re
import unicodedata
from dataclasses import replace
from typing import Final

from evote.storage.tables.header import Column, Header, heading_words
from evote.storage.tables.row_errors import BadLine

RPPS_HEADING: Final = "((n|no|num|numero|identifiant) )?rpps( number)?"
"""The words of a heading above RPPS numbers."""
ORDRE_HEADING: Final = (
    "((n|no|num|numero) (d )?)?"
    r"((inscription )?ordinale?|cnom|ordre des medecins|inscription( \w+){0,2} ordre( des medecins)?)( number)?"
)
"""The words of a heading above Ordre numbers. A bare «N° d'ordre» mostly numbers the rows."""
# Only these words may stand beside it: «RPPS du chef de service» is somebody else's.
_BESIDE: Final = (
    "(n|no|nr|num|numero|number|id|identifiant|identification|code|matricule|national|inscription"
    "|d|de|du|l|au|ou|adeli|praticien|medecin|agent|professionnel|11|chiffres)"
)
_ANY_HEADING: Final = re.compile(f"({_BESIDE} ?)*(r ?p ?p ?s|idnps|identifiant pp)( ?{_BESIDE})*")
_NUMBER_FORMAT: Final = re.compile(r"([.,]0+|[Ee]\+?0?10)$")
_DIGITS: Final = 11


def rpps_place(header: Header) -> int | None:
    """Return the index of a table's column of RPPS numbers, whether or not it gives the voters' ids."""
    words = map(heading_words, header.headings)
    return next((place for place, each in enumerate(words) if _ANY_HEADING.fullmatch(each)), None)


def read_rpps(cell: str) -> str:
    """Return the eleven digits of an RPPS number in any format; "" for anything else, or a filler of one digit."""
    if not (len(cell) == _DIGITS and cell.isascii() and cell.isdigit()):
        text = unicodedata.normalize("NFKC", cell[:100]).strip()
        forms = (re.sub("[^0-9]", "", form) for form in (_NUMBER_FORMAT.sub("", text), text))
        # Professional cards print an 8 before the number.
        cell = next((form[-_DIGITS:] for form in forms if re.fullmatch("(8|0*)[0-9]{11}", form)), "")
    return cell if cell.strip(cell[:1]) else ""


def preferring_rpps(column: Column) -> Column:
    """Return the column of voters' ids, for which a heading of RPPS numbers wins over «Matricule»."""
    usual = map(heading_words, (*column.also[-1:], *column.also))
    return replace(column, also=(), similar=(RPPS_HEADING, *usual, *column.similar))


class RepeatedRpps(BadLine):
    """An error for a line whose RPPS number is on an earlier line."""


class RppsNumbers:
    """The RPPS numbers of a table's electors, each of which may be on one line only."""

    def __init__(self) -> None:
        self._lines: dict[str, int] = {}

    def add(self, line: int, cell: str, column: str = "rpps") -> None:
        """Note a line's number, if it has one; raise `BadLine` for this column if another line has it."""
        if (number := read_rpps(cell)) and (first := self._lines.setdefault(number, line)) != line:
            raise RepeatedRpps(
                "the RPPS number {rpps} is already on line {first}", rpps=number, first=first
            ).at(column)
