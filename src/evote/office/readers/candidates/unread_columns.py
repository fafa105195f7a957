# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding columns that are not read, although they may say who stands, or in which order.

Spec: MAN-16
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from math import factorial, prod
from typing import Final

from evote._core.encoding.text_decoding import plain_words, strip_invisible_marks
from evote.notices import notice
from evote.office.readers.candidates.cells import Row, candidate_name, list_label, parse_rank
from evote.office.readers.candidates.targets import CandidateTarget
from evote.phrases import Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.header import Header
from evote.storage.tables.line_report import LineReason
from evote.storage.tables.people.number_columns import NumberColumns
from evote.storage.tables.people.reader import PeopleReader
from evote.storage.tables.people.unread_values import UnreadColumns
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine

_Cells = Mapping[int, Sequence[str]]
_Placed = Mapping[CandidateTarget, Sequence[Row]]
_ORDERS_BEYOND_CHANCE: Final = 100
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
    suspected = []
    for place, column in numbers.columns.items():
        follows_lines = column.counts_lines(len(reader.lines.left_out)) or any(
            _numbers_lines(cells, place, groups) for groups in (lists, contests)
        )
        # Places may be given in words, as «deuxième», or for the head of a list alone.
        has_places = any(_are_positions(_ranks(own)) for own in _cells_of(cells, place, lists))
        if not follows_lines and (has_places or column.has_varying_numbers()):
            suspected.append(place)
    numbers.ask(reader, {"position": suspected})
    has_order = (
        suspected or "position" in (*header.positions, *header.doubts) or reader.is_answered("position")
    )
    if not has_order and _is_sorted_by_name(placed, lists):
        notice(
            "The table gives each list in alphabetical order, and a list’s order decides who is elected. If the "
            "table was sorted, add a column “position” with each candidate’s place on their list."
        )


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


def _is_sorted_by_name(placed: _Placed, lists: Sequence[Sequence[int]]) -> bool:
    """Tell whether all lists are in the order of their last or first names, and too long for that to be chance."""
    if prod(factorial(min(len(lines), 10)) for lines in lists) < _ORDERS_BEYOND_CHANCE:
        return False
    rows = {line: row for own in placed.values() for line, row in own}
    for column in ("candidate", "first_name"):
        names = [[plain_words(rows[line][column]) for line in lines] for lines in lists]
        if all(each == sorted(each) and (len(each) == 1 or each[0] != each[-1]) for each in names):
            return True
    return False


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
