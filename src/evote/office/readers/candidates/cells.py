# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the cells of a table of candidates that have a syntax: ranks, joint lists and reserved seats.

Spec: MAN-16
"""

from __future__ import annotations

import re
from fractions import Fraction
from math import lcm
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.ballot_options import MAX_UNION_PARTS
from evote.office.readers.body_names import name_words
from evote.storage.tables.cell_text_cleaning import clean_cell, whole_number
from evote.storage.tables.people.names import whole_name
from evote.storage.tables.row_errors import BadLine

Row = tuple[int, dict[str, str]]
"""A line of a table of candidates, and its cleaned cells by column."""

MAX_SEATS: Final = 1000
_MAX_CELL_LENGTH: Final = 5000
_NO_FILE: Final = frozenset({"aucune", "neant", "non", "none", "no"})
_BETWEEN_UNIONS: Final = re.compile(r";|(?:(?<=%)|(?<=%\)))(?!\)) ?(?:[,/+&–-]|et |and )?")
_PERCENTAGE: Final = re.compile(r"(.+?)[ :=(]{1,4}([0-9]{1,3}(?:[.,][0-9]{1,3})?) ?%?\)?")


def parse_rank(cell: str) -> int:
    """Read a place on a list: «2», «2e», «n° 2» or «deuxième»."""
    words = (
        name_words(cell) if len(plain_words(cell)) <= 2 and not re.search("-|[0-9][^0-9]+[0-9]", cell) else ()
    )
    rank = whole_number(cell) or whole_number("".join(words))
    if not rank:
        raise BadLine("{cell!r} is not a position on a list, such as 1 or 2e", cell=cell)
    return rank


def parse_seats(cell: str) -> int:
    """Read a number of seats."""
    seats = whole_number(cell.strip()) or 0
    if not 1 <= seats <= MAX_SEATS:
        raise BadLine("{cell!r} is not a number of seats", cell=cell.strip())
    return seats


def parse_bonus(cell: str) -> int:
    """Read a number of bonus seats, where 0 means none."""
    return 0 if cell.strip() == "0" else parse_seats(cell)


def parse_reserved_seats(text: str) -> dict[str, int]:
    """Read reserved seats by category, written like «Cadres: 1; Agents de maîtrise: 2», or raise `BadLine`."""
    reserved = {}
    for item in filter(str.strip, text.split(";")):
        category, _, seats = map(str.strip, item.rpartition(":"))
        if not category or category in reserved:
            raise BadLine("write each category once, with its reserved seats, like 'Cadres: 1'")
        reserved[category] = parse_seats(seats)
    return reserved


def parse_unions(cell: str) -> list[tuple[str, int]]:
    """Read a joint list's unions and their parts of its votes: «A:3;B:2», «A 70 %, B 30 %», or «A;B» if equal."""
    if len(cell) > _MAX_CELL_LENGTH:
        raise BadLine("{item!r} is not in the form union:parts", item=cell[:50])
    if all(re.search(r":\s*[0-9]+\s*$", item) and not re.search(":.*%", item) for item in cell.split(";")):
        return [_union_and_parts(item.strip()) for item in cell.split(";")]  # a name may hold «%»
    items = [item.strip() for item in _BETWEEN_UNIONS.split(" ".join(cell.split())) if item.strip()]
    shares = [
        (found[1], Fraction(found[2].replace(",", ".")))
        for found in map(_PERCENTAGE.fullmatch, items)
        if found
    ]
    # Thirds add up to 99.99. Without a sign or a colon, only the sum tells «Alpha 70» from a name like «CGT 75».
    total = sum((share for _, share in shares), Fraction())
    if len(shares) == len(items) and (99 <= total <= 101 if "%" in cell else total == 100):
        scale = lcm(*(share.denominator for _, share in shares))
        if all(share for _, share in shares):
            return [(name, int(share * scale)) for name, share in shares]
    if "%" in cell:
        raise BadLine("in {cell!r}, give each union a percentage, adding up to 100", cell=cell)
    return list(map(_union_and_parts, items))


def _union_and_parts(item: str) -> tuple[str, int]:
    name, colon, digits = map(str.strip, item.rpartition(":"))
    if not colon:
        return item, 1
    if not (re.fullmatch("[0-9]{1,9}", digits) and 1 <= int(digits) <= MAX_UNION_PARTS):
        raise BadLine("{item!r} is not in the form union:parts", item=item)
    return name, int(digits)


def file_name_in(cell: str) -> str:
    """Clean a cell that names a file; "" if it says that there is none."""
    name = clean_cell(cell)
    return "" if " ".join(plain_words(name)) in _NO_FILE else name


def candidate_name(row: dict[str, str]) -> str:
    """Return the name of a row's candidate, as the ballot shows it."""
    return whole_name(row["first_name"], row["candidate"])


def list_label(row: dict[str, str], *, has_lists: bool) -> str:
    """Return the cell that tells which list a row is on; "" if none does."""
    return row["list"] or (row.get("name", "") if has_lists else "")
