# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads voters' postal addresses from a spreadsheet. They only go on letters, so no cell is ever refused."""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote.storage.tables.cell_text_cleaning import clean_cell
from evote.storage.tables.header import Column
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine

MAX_CELL_LENGTH: Final = 200
_HOME: Final = "( (postale|perso|personnelle|principale|(du )?domicile|de residence))?"
_ADDRESS: Final = f"(adresse{_HOME}|adr|((postal|home|street|mailing) )?address)"
_LINE: Final = f"{_ADDRESS}( ligne| line)? ?"


def tidy_postal_cell(cell: str) -> str:
    """Return the lines of a cell, without those that are damaged or hold an email address."""
    lines = []
    for line in cell[:MAX_CELL_LENGTH].splitlines():
        with suppress(BadLine):
            lines.append(clean_cell(line))
    return "\n".join(line for line in lines if line and "@" not in line)


def _column(name: str, *headings: str) -> Column:
    # Patterns only: an exact heading that appears twice would refuse the table.
    return Column(name, optional=True, tidy=tidy_postal_cell, similar=headings)


POSTAL_COLUMNS: Final = (
    _column(
        "postal_street",
        "adresse postale|(postal|mailing) address",
        f"{_ADDRESS}|{_LINE}1",
        "((n|no|numero) (et )?)?(rue|voie)|street",
    ),
    _column(
        "postal_extra", f"(complement|compl|cplt)( d)? ?adresse|{_LINE}(2|suite|complement)", "complement"
    ),
    _column("postal_locality", f"{_LINE}3|lieu ?dit|boite postale|bp"),
    _column("postal_postcode", f"code ?postal{_HOME}|post(al)? ?code|zip( ?code)?", "c ?p|npa"),
    _column("postal_town", f"((cp|code postal) (et )?)?ville{_HOME}|city|town", f"(commune|localite){_HOME}"),
    _column("postal_country", f"pays{_HOME}|country( of residence)?", "land|pais|paese|(code|iso) pays"),
)
"""The optional columns that `postal_address` reads."""
POSTAL_NAMES: Final = tuple(column.name for column in POSTAL_COLUMNS)
"""Their names, in the order of an address."""


def find_postal_columns(
    reader: TableReader, choices: Mapping[str, str | int], *, always_country: bool = False
) -> dict[str, int]:
    """Return the index of each postal column in a table that was opened without them.

    Looked for afterwards, they cannot change which sheet, header or other columns are read. Of two headings that fit,
    the first is taken. `choices` gives a column's index, or "" to do without it. A table without streets has none of
    these columns, except its country if `always_country`.
    """
    header, found = reader.header, {}
    emails = {place for row in reader.preview for place, cell in enumerate(row) if "@" in cell}
    headings = {
        place: " ".join(plain_words(heading))
        for place, heading in enumerate(header.headings)
        if place not in emails and place != header.positions.get("email")
    }
    for column in POSTAL_COLUMNS:
        places = [
            place for like in column.similar for place in headings if re.fullmatch(like, headings[place])
        ]
        if isinstance(choice := choices.get(column.name), int):
            found[column.name] = choice
        # A column that an eligibility rule tests has no second menu in which to choose it.
        elif places and (choice is None or places[0] in header.positions.values()):
            found[column.name] = places[0]
    if "postal_street" in found:  # a town alone is rather a place of work
        return found
    return {name: place for name, place in found.items() if always_country and name == "postal_country"}


def postal_address(row: Mapping[str, str]) -> str:
    """Return the lines to print below the name, from a row's cells by column name; "" if it has no address."""
    street, extra, locality, postcode, town, country = (
        tidy_postal_cell(row.get(name, "")) for name in POSTAL_NAMES
    )
    if not (street or extra or locality or (postcode and town)):
        return ""
    if country.casefold() in ("france", "fr") and re.fullmatch("[0-9]{4}", postcode):
        postcode = f"0{postcode}"  # a spreadsheet took it for a number
    return "\n".join(filter(None, (street, extra, locality, f"{postcode} {town}".strip(), country)))
