# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding columns that are not read, although they may say who stands, or in which order.

Spec: MAN-16
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from math import comb, factorial, prod
from string import ascii_uppercase
from typing import Final

from evote._core.encoding.text_decoding import plain_words, strip_invisible_marks
from evote.notices import notice
from evote.office.readers.candidates.cells import Row, candidate_name, list_label, parse_rank
from evote.office.readers.candidates.targets import CandidateTarget
from evote.phrases import Joined, Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.header import Header
from evote.storage.tables.line_report import LineReason, quoted
from evote.storage.tables.people.number_columns import NumberColumns
from evote.storage.tables.people.reader import PeopleReader
from evote.storage.tables.people.unread_values import UnreadColumns
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine

_Cells = Mapping[int, Sequence[str]]
_Placed = Mapping[CandidateTarget, Sequence[Row]]
_ORDERS_BEYOND_CHANCE: Final = 100
_SORT_KEYS: Final = 4
_LISTS_NAMED: Final = 10
_ROMAN_UNITS: Final = ("", "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX")
_ROMAN_TENS: Final = ("", "X", "XX", "XXX", "XL", "L", "LX", "LXX", "LXXX", "XC")
_NUMERALS: Final = (
    tuple(ascii_uppercase),
    tuple(tens + units for tens in _ROMAN_TENS for units in _ROMAN_UNITS)[1:],
)
_DECISIVE_HEADING: Final = re.compile(
    r"\b(office|post|poste|role|fonction|function|mandat|amt|funktion|posten|stands? for|standing for|running for"
    r"|binomes?|pairs?|duo|tandem|paar|ticket|team|equipe|colistier|running mate|tete de liste|lead candidate"
    r"|statu[st]|etat|decision|recevab\w+|valid\w+|eligib\w+|retrait|withdr\w+|zulassung"
    r"|obs|observations?|remarques?|remarks?|comment\w*|notes?|bemerkung\w*)\b(?! (phone|tel|address|e ?mail))"
    r"|^(title|titre)$"
)
# «Retirée» needs its accent, since a retiree may well stand.
_WITHDRAWN: Final = re.compile(
    r"\b(retirée?|candidature retiree|retrait|d[ée]sist\w+|d[ée]mission\w*|irrecevable|in[ée]ligible|annul[ée]e?"
    r"|d[ée]c[ée]d[ée]e?|rejet[ée]e?|refus[ée]e?|invalid\w*|ne se pr[ée]sente|ne souhaite plus"
    r"|non (recevable|retenue?|valid[ée]e?)"
    r"|withdr[ae]w\w*|cancelled|rejected|declined|refused|disqualified|deceased|not (standing|approved|eligible)"
    r"|abgelehnt|zur[üu]ckgezogen)\b",
    re.IGNORECASE,
)


def ask_about_order(reader: TableReader, cells: _Cells, placed: _Placed) -> None:
    """Ask whether an unread column of numbers gives the positions, unless it only follows the lines (BOX-24).

    Without such a column, doubt lists that look sorted by name. `cells` holds the table's raw rows by line.
    """
    header, lists = reader.header, _lines_of_lists(placed)
    numbers = NumberColumns(header)
    numbers.add(list(cells.values()))
    contests = [[line for line, _row in rows] for rows in placed.values()]
    read = _places_on_all_lists(cells, header.positions.get("position"), lists)
    suspected = []
    for place, column in numbers.columns.items():
        # Beside a column that gives every place, only one that does so in another order is a rival.
        is_lettered = _reorders_by_letters(_cells_of(cells, place, lists))
        if read and not is_lettered and _places_on_all_lists(cells, place, lists) in ([], read):
            continue
        follows_lines = column.counts_lines(len(reader.lines.left_out)) or any(
            _numbers_lines(cells, place, groups) for groups in (lists, contests)
        )
        # Places may be given in words, as «deuxième», or for the head of a list alone.
        has_places = any(_are_positions(_ranks(own)) for own in _cells_of(cells, place, lists))
        if not follows_lines and (has_places or is_lettered or column.has_varying_numbers()):
            suspected.append(place)
    numbers.ask(reader, {"position": suspected})
    has_order = (
        suspected or "position" in (*header.positions, *header.doubts) or reader.is_answered("position")
    )
    if not has_order and (labels := _lists_sorted_by_name(placed, lists)):
        shown = [quoted([label]) for label in labels[:_LISTS_NAMED]]
        if len(labels) > _LISTS_NAMED:
            shown.append("…")
        notice(
            "The table gives these lists in alphabetical order: {lists}. A list’s order decides who is elected. If "
            "the table was sorted, add a column “position” with each candidate’s place on their list.",
            lists=Joined(", ", shown),
        )


def _places_on_all_lists(cells: _Cells, place: int | None, lists: Sequence[Sequence[int]]) -> list[list[int]]:
    """Return the places that a column gives on each list; nothing, unless it gives them on all."""
    if place is None:
        return []
    ranks = [_ranks(own) for own in _cells_of(cells, place, lists)]
    return ranks if all(map(_are_positions, ranks)) else []


def _reorders_by_letters(columns: Sequence[Sequence[str]]) -> bool:
    """Tell whether letters or Roman numerals give each list's places, and in another order than the lines."""
    marks = [[cell.upper().rstrip(".)") for cell in own] for own in columns if any(own)]
    for numerals in _NUMERALS:
        if all(set(own) <= set(numerals) for own in marks):
            ranks = [[numerals.index(mark) + 1 for mark in own] for own in marks]
            if all(map(_are_positions, ranks)):
                return any(own != sorted(own) for own in ranks)
    return False


def _numbers_lines(cells: _Cells, place: int, groups: Sequence[Sequence[int]]) -> bool:
    """Tell whether a column counts each group's lines from 1, as far as it is filled in, or is 1 throughout."""
    columns = [own for own in _cells_of(cells, place, groups) if any(own)]
    for own in columns:
        ranks = _ranks(own)
        if not (_are_positions(ranks) and ranks == sorted(ranks) and all(own[: len(ranks)])):
            return {cell for own in _cells_of(cells, place, groups) for cell in own} == {"1"}
    return bool(columns)


def _cells_of(cells: _Cells, place: int, groups: Sequence[Sequence[int]]) -> list[list[str]]:
    return [[cell_at(cells[line], place) for line in lines] for lines in groups]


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


def doubt_unread_values(reader: TableReader, people: PeopleReader, cells: _Cells, placed: _Placed) -> None:
    """Note the unread columns that sort the candidates, as a roll's are; ask about those whom one calls withdrawn."""
    names = {line: candidate_name(row) for rows in placed.values() for line, row in rows}
    lists = _lines_of_lists(placed)
    of_order = [place for place in _unread(reader.header) if _gives_only_order(cells, place, lists)]
    unread = UnreadColumns(reader, of_order, _DECISIVE_HEADING)
    for line in names:
        unread.add(cells[line])
    sentence = Phrase(
        "The column “{heading}” was not read, so it does not change who stands, for what or with whom: {values}."
    )
    unread.note(sentence)
    for place in _unread(reader.header):
        for line, name in names.items():
            cell = cell_at(cells[line], place)[:200]
            if _WITHDRAWN.search(strip_invisible_marks(cell)):
                people.doubt(line, LineReason.REMARK, [name, cell])


def _gives_only_order(cells: _Cells, place: int, lists: Sequence[Sequence[int]]) -> bool:
    """Tell whether a column numbers the lists, which `ask_about_order` judges, or marks the first line of each."""
    columns = _cells_of(cells, place, lists)
    marks = {column[0] for column in columns}
    marks_heads = len(marks) == 1 and not any(cell for column in columns for cell in column[1:])
    is_numbered = all(_are_positions(_ranks(column)) for column in columns)
    return bool(lists) and (is_numbered or (marks_heads and len(lists) > 1))


def _unread(header: Header) -> Iterator[int]:
    read = set(header.places_read)
    return (place for place in range(len(header.headings)) if place not in read)


def _lines_of_lists(placed: _Placed) -> list[list[int]]:
    found = defaultdict(list)
    for target, rows in placed.items():
        for line, row in rows if target.kind else ():
            found[target, list_label(row, has_lists=True).casefold()].append(line)
    return list(found.values())


def _ranks(cells: Sequence[str]) -> list[int]:
    """Return the numbers in a list's cells; none if a cell holds anything else."""
    with suppress(BadLine):
        return [parse_rank(cell) for cell in cells if cell]
    return []


def _are_positions(ranks: Sequence[int]) -> bool:
    """Tell whether numbers count from 1. From three on, one may be missing, as after a withdrawal."""
    return bool(ranks) and len(set(ranks)) == len(ranks) and max(ranks) <= len(ranks) + (len(ranks) > 2)
