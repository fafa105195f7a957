# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding where a table of proxies starts. The roll tells its people from its headings."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from itertools import islice, zip_longest
from typing import NamedTuple

from evote.office.readers.proxies.columns import judge_proxy_columns
from evote.office.readers.proxies.headings import Side, meaning_of
from evote.office.readers.proxies.parties import plain_cell
from evote.office.readers.proxies.voter_index import VoterIndex
from evote.storage.tables.formats.sheet import MAX_COLUMNS, Rows
from evote.storage.tables.header import Choices, Column, Header, heading_key
from evote.storage.tables.header_search import TITLE_LINES


class _Row(NamedTuple):
    line: int
    cells: list[str]
    filled: int
    names_elector: bool


def find_proxy_header(
    index: VoterIndex,
    rows: Rows,
    columns: Sequence[Column],
    choices: Choices,
    line: int = 0,
    *,
    no_header: bool = False,
) -> Header:
    """Do what `find_header` does, for a table whose people are on the roll."""
    top: list[_Row] = []
    for number, cells in islice(rows, TITLE_LINES):
        # Text is parsed anew at each line, also within a wrapped cell.
        if (filled := sum(bool(cell.strip()) for cell in cells)) and not (top and number == top[-1].line):
            places = range(min(len(cells), MAX_COLUMNS))
            top.append(
                _Row(number, cells, filled, any(index.candidates(plain_cell(cells, at)) for at in places))
            )
    chosen = {heading_key(choice) for choice in choices.values() if isinstance(choice, str) and choice}
    known = _known_headings(top, chosen)
    first = next((at for at, row in enumerate(top) if row.line == line), None) if line else known
    if not top or (line and first is None):
        return Header(line or 1, [], columns, choices)
    is_unclear = False
    if first is None:
        first = _first_person(top)
        is_unclear = not top[first].names_elector
        no_header |= not is_unclear
    if no_header:
        below = top[first:]
        width = max(at + 1 for row in below for at, cell in enumerate(row.cells) if cell.strip())
        header = Header(
            top[first - 1].line if first else 0, [], columns, choices, width=min(width, MAX_COLUMNS)
        )
    else:
        both = _two_rows(top[first], top[first + 1]) if top[first + 1 :] else None
        below = top[first + (2 if both else 1) :]
        header = Header(top[first + bool(both)].line, both or top[first].cells, columns, choices)
    header.first_line, header.is_start_unclear = top[first].line, is_unclear and not no_header
    header.above = [(min(row.line, header.first_line - 1), row.cells) for row in top[:first]]
    people = [row.cells for row in below if row.names_elector]
    judge_proxy_columns(header, choices, people or [row.cells for row in below], index)
    header.is_known = known is not None and not header.missing
    found = 2 * (2 - len(header.missing)) * (known is not None) + bool(people) + (known is not None)
    header.score = found, len(header.headings)
    return header


def _known_headings(top: Sequence[_Row], chosen: Collection[str]) -> int | None:
    """Return the index of the first row whose headings speak of two people, or else of the last that speaks of one."""
    found, last_person = None, max((at for at, row in enumerate(top) if row.names_elector), default=len(top))
    for at, row in enumerate(top):
        cells = [cell[:100] for cell in row.cells[:MAX_COLUMNS] if cell.strip()]
        meanings = [meaning for meaning in map(meaning_of, cells) if meaning.side is not Side.UNKNOWN]
        sides = {meaning.side for meaning in meanings if meaning.is_exact}
        named = sum(heading_key(cell) in chosen for cell in cells)
        if max(len(sides), named) > 1 and not (row.names_elector and sides & {Side.MEMBER, Side.REPRESENTED}):
            return at
        if row.names_elector:
            if found is not None and row.filled > 1:
                break
        elif (meanings or named) and row.filled > 1 and at < last_person:
            is_upper = found == at - 1 and _two_rows(top[at - 1], row)
            found = found if is_upper else at
    return found


def _first_person(top: Sequence[_Row]) -> int:
    """Return the index of the first row that names an elector, or of the row above it if that is as full."""
    people = [at for at, row in enumerate(top) if row.names_elector]
    if not people:
        return max(range(len(top)), key=lambda at: top[at].filled)
    first = next((at for at in people if top[at].filled > 1), people[0])
    while first - 1 in people and top[first - 1].line + 1 == top[first].line:
        first -= 1
    return first - 1 if first and top[first - 1].filled > 1 else first


def _two_rows(upper: _Row, lower: _Row) -> list[str] | None:
    """Return the headings of two rows, if the lower divides those of the upper, as «Nom» and «Prénom» do."""
    if lower.names_elector or lower.line != upper.line + 1:
        return None
    headings, group = [], ""
    for high, low in zip_longest(map(str.strip, upper.cells), map(str.strip, lower.cells), fillvalue=""):
        group = high or group
        is_of_group = meaning_of(low[:100]).side in (Side.UNKNOWN, Side.MEMBER)
        if low and is_of_group and meaning_of(group[:100]).side not in (Side.UNKNOWN, Side.MEMBER):
            headings.append(f"{group} {low}")
        else:
            headings.append(low or high)
    divided = (heading for heading, low in zip(headings, lower.cells, strict=False) if low.strip())
    return headings if any(meaning_of(heading[:100]).is_exact for heading in divided) else None
