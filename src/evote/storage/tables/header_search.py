# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding where a table starts: below its headings or, if it has none, at its first person."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import chain, islice, pairwise, zip_longest
from statistics import median_high
from typing import Final, NamedTuple

from evote.storage.tables.cell_shapes import (
    DATA,
    ColumnSample,
    Shape,
    cell_at,
    column_samples,
    is_address,
    is_summary,
    resembles_address,
    shape_of,
)
from evote.storage.tables.column_evidence import judge_columns
from evote.storage.tables.common_columns import EMAIL, PHONE
from evote.storage.tables.formats.sheet import MAX_COLUMNS, Rows
from evote.storage.tables.header import SEVERAL_LETTERS, Choices, Column, Header
from evote.storage.tables.voter_files import is_helios_line, recognise_layout

TITLE_LINES: Final = 100
_Row = tuple[int, list[str]]


class _Start(NamedTuple):
    """Where a table starts among the first rows: the index of its first row, and how many rows are headings."""

    first: int
    heading_rows: int
    cells: list[str]
    is_unclear: bool = False


def find_header(
    rows: Rows, columns: Sequence[Column], choices: Choices, line: int = 0, *, no_header: bool = False
) -> Header:
    """Return the header on this line, or else the first row that has all required headings, or the closest to it.

    A table of people may have no headings, and its columns are also judged by their cells. Of `rows`, those after the
    first hundred only serve as more evidence for such a table.
    """
    top = list(islice(rows, TITLE_LINES))
    is_of_people = any(column.holds == "name" for column in columns)
    start, is_known = _best_headings(top, columns, choices, line)
    if start is None:
        return Header(line or 1, [], columns, choices)
    if is_of_people and not (line or is_known):
        start = _start_by_shapes(top, start)
    if no_header or (is_of_people and not (line or is_known) and is_helios_line(start.cells)):
        start = _Start(_first_of_block(top, start.first) if no_header else start.first, 0, [])
    above = [row for row in top[: start.first] if _filled(row[1])]
    sample = _whole_rows(top[start.first :])[start.heading_rows :]
    layout = None
    if start.heading_rows:
        header = Header(top[start.first + start.heading_rows - 1][0], start.cells, columns, choices)
    else:
        sample += [cells for _, cells in islice(rows, 1) if _filled(cells)]
        width = min(max(map(_width, sample), default=0), MAX_COLUMNS)
        last_above = top[start.first - 1][0] if start.first else 0
        # A spreadsheet may end every row with empty cells, which are then no sign of a split cell.
        padded = max(width, min(map(len, sample), default=0))
        header = Header(last_above, [""] * padded, columns, choices, width=width)
        layout = recognise_layout([cells for cells in sample if not is_summary(cells)], width)
    header.first_line = top[start.first][0]
    header.is_start_unclear = start.is_unclear
    header.is_known = is_known and not header.missing
    # A title with an unclosed quotation mark seems to end further down.
    header.above = [(min(number, header.first_line - 1), cells) for number, cells in above]
    if is_of_people:
        judge_columns(header, columns, choices, sample, layout)
        shapes = column_samples(sample, min(len(header.headings), MAX_COLUMNS)) if above else []
        header.people_above = {
            number for number, cells in header.above if _is_like_people(cells, shapes, header)
        }
        if not header.has_headings and header.address_place is not None:
            header.score = header.score[0] + 1, header.score[1]  # it shows which separator is the right one
    return header


def _best_headings(
    top: Sequence[_Row], columns: Sequence[Column], choices: Choices, line: int
) -> tuple[_Start | None, bool]:
    """Return the rows whose headings fit the columns best, and whether any of those headings is known."""
    # An index or a letter fits every row, so only chosen headings help to find the header.
    named = {
        name: choice
        for name, choice in choices.items()
        if isinstance(choice, str) and len(choice) > 2 and not SEVERAL_LETTERS.fullmatch(choice)
    }
    best, start, fullest = Header(line or 1, [], columns), None, None
    for index, ((number, upper), (below, lower)) in enumerate(pairwise(chain(top, [(0, list[str]())]))):
        if line and number != line:
            continue
        header, found = Header(number, upper, columns, named), _Start(index, 1, upper)
        if not line and _is_data(header, upper, top):
            fullest = fullest or found
            continue
        if header.positions and below == number + 1:
            # A heading that spans two rows is in the upper; below the title of a group, it is in the lower.
            both = [low if low.strip() else high for high, low in zip_longest(upper, lower, fillvalue="")]
            merged = Header(below, both, columns, named)
            has_more = len(merged.positions) > len(header.positions) and not any(map(is_address, lower))
            if has_more or _has_subheadings(header, lower):
                header, found = merged, _Start(index, 2, both)
        # Right below a complete header may come the real one, as below «Trié par | Nom | Prénom».
        is_complete = not best.missing and len(best.positions) > 1
        if is_complete and header.headings and header.score[0] <= best.score[0]:
            break
        if line or header.score > best.score:
            best, start = header, found
    if start is None:
        return fullest, False
    return start, bool(best.positions or best.twice or Header(0, start.cells, (EMAIL, PHONE)).positions)


def _is_data(header: Header, cells: Sequence[str], top: Sequence[_Row]) -> bool:
    """Tell whether a row is a person's although a cell reads like a heading, as the status «Membre» does."""
    places = set(header.positions.values())
    if len(places) > 1:
        return False
    if any(map(is_address, cells)):
        return True
    return bool(header.missing) and any(
        cell_at(cells, place) == cell_at(other, place) and other != cells
        for place in places
        for _, other in top
    )


def _has_subheadings(header: Header, cells: Sequence[str]) -> bool:
    """Tell whether a row only divides headings that are not read, as «Email» and «Portable» divide «Coordonnées»."""
    filled = {place for place, cell in enumerate(cells) if cell.strip()}
    named = {place for place, heading in enumerate(header.headings) if heading}
    has_data = re.search("[0-9]{2}|@", " ".join(cells))
    return (
        bool(filled & named and filled - named)
        and filled.isdisjoint(header.positions.values())
        and not has_data
    )


def _start_by_shapes(top: Sequence[_Row], fullest: _Start) -> _Start:
    """Find the start of a table in which no heading is known."""
    indices = [index for index, (_, cells) in enumerate(top) if _filled(cells)]
    sample = [top[index][1] for index in indices]
    shapes = column_samples(sample[1:] or sample, min(max(map(_width, sample)), MAX_COLUMNS))
    usual = median_high(map(_filled, sample))

    def is_full(index: int) -> bool:
        return 2 * _filled(top[index][1]) > usual

    def fits(index: int) -> bool:
        return all(shape.fits(cell) for shape, cell in zip(shapes, top[index][1], strict=False))

    def is_certain(index: int) -> bool:
        cells = top[index][1]
        return any(map(is_address, cells)) or (is_full(index) and fits(index) and _has_data(cells, shapes))

    # A title may give the secretary's address.
    person = next((index for index in indices if is_certain(index) and (is_full(index) or fits(index))), None)
    if person is not None and (person <= fullest.first or any(shape.shape in DATA for shape in shapes)):
        # Above the first certain person may be others without an address, and then a heading or a title.
        is_unclear = False
        for index in reversed(indices[: indices.index(person)]):
            is_next = top[index][0] + 1 == top[person][0]
            if is_next and fits(index) and 2 * _filled(top[index][1]) >= usual:
                person = index
            elif is_next and is_full(index) and _has_mistyped_address(top[index][1], shapes):
                person, is_unclear = index, True
            elif is_full(index) and (is_next or usual > 1) and not any(map(is_address, top[index][1])):
                return _Start(index, 1, top[index][1], is_unclear=True)
            else:
                break
        return _Start(person, 0, [], is_unclear=is_unclear)
    full = [
        index
        for index in indices
        if is_full(index) or (fits(index) and _has_whole_name(top[index][1], shapes))
    ]
    first = next((index for index in full if usual > 1 or not _is_followed_by_gap(top, index)), full[0])
    if fits(first) and _has_whole_name(top[first][1], shapes):
        return _Start(first, 0, [], is_unclear=True)
    if _filled(top[fullest.first][1]) > _filled(top[first][1]) and not fits(first):
        first = min(fullest.first, next((index - 1 for index in full if fits(index)), fullest.first))
        first = max(index for index in indices if index <= first)
    return _Start(first, 1, top[first][1], is_unclear=True)


def _first_of_block(top: Sequence[_Row], index: int) -> int:
    """Go up from a row while the rows right above it have as many cells, and so are no title."""
    least = max(2, _filled(top[index][1]))
    while index > 0 and top[index - 1][0] + 1 == top[index][0] and _filled(top[index - 1][1]) >= least:
        index -= 1
    return index


def _is_followed_by_gap(top: Sequence[_Row], index: int) -> bool:
    """Tell whether a row stands apart from a block of rows, as a title does."""
    line = top[index][0]
    following = [number for number, cells in top[index + 1 :] if _filled(cells)][:2]
    return len(following) == 2 and line + 1 < following[0] == following[1] - 1


def _has_whole_name(cells: Sequence[str], shapes: Sequence[ColumnSample]) -> bool:
    return any(
        shape.shape is shape_of(cell) is Shape.WHOLE_NAME for shape, cell in zip(shapes, cells, strict=False)
    )


def _has_mistyped_address(cells: Sequence[str], shapes: Sequence[ColumnSample]) -> bool:
    return any(
        shape.shape is Shape.ADDRESS and resembles_address(cell)
        for shape, cell in zip(shapes, cells, strict=False)
    )


def _has_data(cells: Sequence[str], shapes: Sequence[ColumnSample]) -> bool:
    return any(
        shape.shape in DATA and shape_of(cell) in DATA for shape, cell in zip(shapes, cells, strict=False)
    )


def _is_like_people(cells: Sequence[str], shapes: Sequence[ColumnSample], header: Header) -> bool:
    """Tell whether a row above the table is written like its people, as when the headings were sorted in with them."""
    if not header.has_headings and _filled(cells) == 1 and any(map(is_address, cells)):
        return True  # the first of a list in which only some have a name
    is_named = cell_at(cells, header.place_of("name"))
    fits = _width(cells) <= len(shapes) and all(map(ColumnSample.fits, shapes, cells))
    has_more = _has_data(cells, shapes) or cell_at(cells, header.place_of("first_name"))
    return bool(is_named and fits and has_more and not any(cell.rstrip().endswith(":") for cell in cells))


def _whole_rows(rows: Sequence[_Row]) -> list[list[str]]:
    """Return the cells of the rows that are not empty. Text is parsed anew at each line, also within a wrapped cell."""
    found, last = [], 0
    for number, cells in rows:
        if number > last and _filled(cells):
            found.append(cells)
        last = max(last, number)
    return found


def _filled(cells: Sequence[str]) -> int:
    return sum(bool(cell.strip()) for cell in cells)


def _width(cells: Sequence[str]) -> int:
    return max((place + 1 for place, cell in enumerate(cells) if cell.strip()), default=0)
