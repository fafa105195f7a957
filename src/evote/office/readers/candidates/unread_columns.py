# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding columns that are not read, although they may say who stands, or in which order.

Spec: BOX-24, MAN-16
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from math import comb, factorial, prod
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote.notices import notice
from evote.office.readers.candidates.cells import MAX_SEATS, Row, list_label, parse_rank
from evote.office.readers.candidates.targets import CandidateTarget
from evote.phrases import Joined, Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.line_report import quoted
from evote.storage.tables.people.column_cells import FEW
from evote.storage.tables.people.unread_columns import UnreadColumns
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine

_Cells = Mapping[int, Sequence[str]]
_Placed = Mapping[CandidateTarget, Sequence[Row]]
_ORDERS_BEYOND_CHANCE: Final = 100
_SORT_KEYS: Final = 4
_LISTS_NAMED: Final = 10


def ask_about_candidates(reader: TableReader, cells: _Cells, placed: _Placed) -> None:
    """Leave the question on the unread columns and hidden rows (BOX-24). `cells` holds the table's raw rows by line."""
    lists, contests = _lines_of_lists(placed), [[line for line, _row in rows] for rows in placed.values()]
    unread = UnreadColumns(reader)
    unread.add(list(cells.values()))
    suspects = [
        place
        for place in unread.suspects(few=max([FEW, *map(len, lists)]))  # places may be given in words
        if not any(_numbers_lines(cells, place, groups) for groups in (lists, contests, [list(cells)]))
    ]
    places = [place for place in suspects if _are_ranks(unread.cells[place].values)]
    if is_chosen := reader.has_chosen("position"):  # that answers for its rivals too
        suspects, places = [place for place in suspects if place not in places], []
    question = Phrase("Does any of this decide who stands, or in which order?")
    otherwise = Phrase(
        "If the order is given in words or letters, add a column “position” with 1, 2, 3. Leave out the lines of "
        "those who do not stand."
    )
    unread.ask(question, otherwise, suspects, {"position": places})
    if not is_chosen and "position" not in reader.header.positions:
        _doubt_alphabetical_order(placed, lists)


def _numbers_lines(cells: _Cells, place: int, groups: Sequence[Sequence[int]]) -> bool:
    """Tell whether a column counts the lines of each group from 1."""
    return bool(groups) and all(
        _rank(cell_at(cells[line], place)) == number
        for lines in groups
        for number, line in enumerate(lines, 1)
    )


def _are_ranks(values: Iterable[str]) -> bool:
    return all(0 < _rank(value) <= MAX_SEATS for value in values)  # a year is none


def _rank(cell: str) -> int:
    """Return the place on a list that a cell gives, or 0."""
    try:
        return parse_rank(cell)
    except BadLine:
        return 0


def _doubt_alphabetical_order(placed: _Placed, lists: Sequence[Sequence[int]]) -> None:
    if labels := _lists_sorted_by_name(placed, lists):
        shown = [quoted([label]) for label in labels[:_LISTS_NAMED]]
        if len(labels) > _LISTS_NAMED:
            shown.append("…")
        notice(
            "The table gives these lists in alphabetical order: {lists}. A list’s order decides who is elected. If "
            "the table was sorted, add a column “position” with each candidate’s place on their list.",
            lists=Joined(", ", shown),
        )


def _lists_sorted_by_name(placed: _Placed, lists: Sequence[Sequence[int]]) -> list[str]:
    """Return the lists that are in the order of their last or first names, if that is unlikely to be chance."""
    rows = {line: row for own in placed.values() for line, row in own}
    keys = {line: _sort_keys(rows[line]) for lines in lists for line in lines}
    several = [lines for lines in lists if len(lines) > 1]
    for part in range(_SORT_KEYS):
        found = [lines for lines in several if _ascends([keys[line][part] for line in lines])]
        # The more lists there are, the likelier it is that some are sorted by chance.
        least = _ORDERS_BEYOND_CHANCE * comb(len(several), len(found))
        if prod(map(_orders, found)) < least:
            found = [lines for lines in found if _orders(lines) >= _ORDERS_BEYOND_CHANCE * len(several)]
        if found:
            return list(dict.fromkeys(list_label(rows[lines[0]], has_lists=True) for lines in found))
    return []


def _sort_keys(row: Mapping[str, str]) -> list[list[str]]:
    """Return each part of a name by which it may have been sorted. In one cell, the last name may come second."""
    words = row["candidate"].split()
    parts = (row["candidate"], row["first_name"], " ".join(words[1:]), " ".join(words[-1:]))
    return [plain_words(part) for part in parts]


def _ascends(names: list[list[str]]) -> bool:
    """Tell whether names are sorted. Many equal ones, such as absent first names, would be so by chance."""
    return names == sorted(names) and 2 * len(set(map(tuple, names))) > len(names)


def _orders(lines: Sequence[int]) -> int:
    return factorial(min(len(lines), 10))


def _lines_of_lists(placed: _Placed) -> list[list[int]]:
    found = defaultdict(list)
    for target, rows in placed.items():
        for line, row in rows if target.kind else ():
            found[target, list_label(row, has_lists=True).casefold()].append(line)
    return list(found.values())
