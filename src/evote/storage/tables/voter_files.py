# SPDX-License-Identifier: GPL-3.0-or-later
"""The voter files of Helios, Belenios and Zeus. They have no headings: a field's place gives its meaning."""

from __future__ import annotations

import csv
import io
import json
from collections.abc import Callable, Mapping, Sequence
from typing import Final, NamedTuple

from evote.phrases import Phrase
from evote.storage.tables.cell_shapes import (
    DATA,
    IDS,
    NAMES,
    ColumnSample,
    Sample,
    Shape,
    column_samples,
    is_address,
)
from evote.storage.tables.formats.sheet import MAX_LINES, TOO_MANY_LINES, Unreadable

_HELIOS_TYPES: Final = frozenset(
    {"password", "cas", "clever", "facebook", "github", "gitlab", "google", "ldap", "linkedin", "twitter", "yahoo"}
)  # fmt: skip
_ZEUS_FIELDS: Final = 7
_LARGEST_SMALL_NUMBER: Final = 3  # in digits


class Layout(NamedTuple):
    """A program's voter file.

    Attributes:
        places: The index of each field, by `Column.holds`. Whoever has no name or address is shown under their id.
        complete: Fills a row's empty fields with what they stand for in that program.
    """

    program: str
    places: Mapping[str, int]
    complete: Callable[[list[str]], list[str]]


def recognise_layout(sample: Sample, width: int) -> Layout | None:
    """Return the layout that every column of a table without headings fits, if there is one."""
    if not 2 <= width <= _ZEUS_FIELDS:
        return None
    columns = column_samples(sample, _ZEUS_FIELDS)
    return _helios(columns, width) or _belenios(columns, width) or _zeus(columns, width)


def may_be_weights(column: ColumnSample) -> bool:
    """Tell whether a column without a heading holds numbers that are too small to be taken for ids."""
    return column.shape is Shape.NUMBER and all(
        len(cell.partition(".")[0]) <= _LARGEST_SMALL_NUMBER and not cell.startswith("0")
        for cell in column.cells
    )


def is_helios_line(cells: Sequence[str]) -> bool:
    """Tell whether a row begins as a Helios voter's does. With a login and no address, nothing else tells."""
    return 2 <= len(cells) <= 4 and cells[0].strip() in _HELIOS_TYPES


def _helios(columns: Sequence[ColumnSample], width: int) -> Layout | None:
    """Recognise `password,id,email,name` and, for a voter who signs in elsewhere, `github,id`."""
    types = columns[0].cells
    if width > 4 or 2 * sum(cell in _HELIOS_TYPES for cell in types) <= len(types):
        return None

    def complete(cells: list[str]) -> list[str]:
        kind, voter, email, name, *more = _padded(cells, 4)
        if not email and is_address(voter):
            email = voter
        return [kind, voter, email, name, *more]

    return Layout("Helios", {"id": 1, "email": 2, "name": 3}, complete)


def _belenios(columns: Sequence[ColumnSample], width: int) -> Layout | None:
    """Recognise `address,login,weight`, of which each field may be empty."""
    addresses, logins, weights = columns[:3]
    if width > 3 or addresses.shape not in (Shape.ADDRESS, Shape.EMPTY) or not logins.is_distinct:
        return None
    if weights.cells:
        if weights.shape is not Shape.NUMBER or any(" " in login for login in logins.cells):
            return None
        if logins.cells and all(map(str.istitle, logins.cells)) and not may_be_weights(weights):
            return None  # names, and postcodes or members' numbers
    elif may_be_weights(logins) or not (logins.shape in IDS or set(logins.cells) <= set(addresses.cells)):
        return None

    def complete(cells: list[str]) -> list[str]:
        address, login, weight, *more = _padded(cells, 3)
        return [address, login or address, weight or "1", *more]

    places = {"email": 0, "name": 3}  # an empty field, since Belenios has no names
    if logins.cells:
        places["id"] = 1
    if weights.cells:
        places["weight"] = 2
    return Layout("Belenios", places, complete)


def _zeus(columns: Sequence[ColumnSample], width: int) -> Layout | None:
    """Recognise `id,email,first name,last name,father's name,mobile,weight`; older Helios files end at a whole name."""
    ids, addresses, first_names, last_names, fathers, phones, weights = columns
    names = {first_names.shape, last_names.shape, fathers.shape}
    if width < _ZEUS_FIELDS - 1:  # many a table begins with an id and an address, so the names must be plain
        has_names = names <= {*NAMES, Shape.EMPTY} and not (
            last_names.cells and first_names.shape is Shape.WHOLE_NAME
        )
    else:
        has_names = names.isdisjoint(DATA)
    is_zeus = (
        (ids.shape in {*IDS, Shape.PHONE} or (ids.shape is Shape.ADDRESS and bool(first_names.cells)))
        and ids.is_varied
        and 2 * len(ids.cells) > len(addresses.cells)
        and (addresses.shape is Shape.ADDRESS or (addresses.shape is Shape.EMPTY and bool(phones.cells)))
        and has_names
        and bool(last_names.cells or not fathers.cells)  # that column would rather hold their own names
        and all(sum(map(str.isdigit, phone)) > 7 for phone in phones.cells[:3])
        and weights.shape in (Shape.NUMBER, Shape.EMPTY)
    )
    if not is_zeus:
        return None

    def complete(cells: list[str]) -> list[str]:
        cells = _padded(cells, width)
        if width == _ZEUS_FIELDS:
            cells[6] = cells[6] or "1"
        return cells

    places = {"id": 0, "email": 1, "phone": 5, "weight": 6}
    places |= {"first_name": 2, "name": 3} if last_names.cells else {"name": 2}
    program = "Zeus" if width > 3 else "Helios / Zeus"
    return Layout(
        program, {field: place for field, place in places.items() if place < max(width, 3)}, complete
    )


def _padded(cells: Sequence[str], width: int) -> list[str]:
    return [*map(str.strip, cells), *[""] * (width - len(cells))]


def belenios_json_as_csv(text: str) -> str:
    """Turn Belenios's other form, a JSON list of objects, into its lines: the first voter is line 1."""
    refusal = Unreadable(
        Phrase("the file is in JSON format, but is not a list of voters with addresses, logins and weights")
    )
    if text.count("{") > MAX_LINES:
        raise Unreadable(TOO_MANY_LINES)
    try:
        voters = json.loads(text)
    except (ValueError, RecursionError):
        raise refusal from None
    writer = csv.writer(lines := io.StringIO(), lineterminator="\n")
    for voter in voters:
        if not isinstance(voter, dict) or not voter.keys() <= {"address", "login", "weight"}:
            raise refusal
        fields = [voter.get("address") or "", voter.get("login") or "", voter.get("weight", 1)]
        if not all(type(field) in (str, int) and str(field).isprintable() for field in fields):
            raise refusal
        writer.writerow(fields)
    return lines.getvalue()
