# SPDX-License-Identifier: GPL-3.0-or-later
"""Judging a table's unread columns by their numbers, which may be weights, places on a list or voters' ids.

Spec: BOX-24
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise, zip_longest
from typing import Final

from evote.phrases import Joined, Phrase
from evote.storage.tables.cell_shapes import Shape, shape_of
from evote.storage.tables.column_names import documented_name
from evote.storage.tables.header import Header, column_letter
from evote.storage.tables.line_report import quoted
from evote.storage.tables.open_questions import OpenQuestion
from evote.storage.tables.reading import TableReader

_SMALL: Final = 1000
"""Years, postcodes and phone numbers are not below it."""
_SAMPLE: Final = 2000
"""How many cells of a column are kept in order, and how many different ones are enough to judge it."""
_BATCH: Final = 200
_MAX_COLUMNS: Final = 1024
_BEYOND_CHANCE: Final = 10
"""So many weights are never all different and also next to each other."""
_LINES_PER_GROUP: Final = 5
_EXAMPLES: Final = 3
_NUMBER: Final = re.compile(
    r"'?(?:(?i:n[°ºor]?\.?)|[#№x×+])? ?"
    r"(?P<whole>\d{1,3}(?:[\s,.'’]\d{3})+|\d{1,15})(?P<fraction>[.,]\d{1,20})?"
    r"(?: ?/ ?10[0 ]+| ?[%‰°.)×]|\.?[a-zèéºªᵉʳ]{1,5}| [^\W\d_]+\.?)?"
)
"""A number, also as in «n° 2», «2e», «12 voix» or «125/1000»."""
_ID: Final = re.compile(r"[^\W\d_]{0,4}[-/]?\d+(-?[^\W\d_]\d*)?")
_NO_NUMBER: Final = frozenset({"", "-", "--", "–", "—", "/", "?", "n/a", "N/A", "#N/A", "null", "NULL"})
_QUESTIONS: Final = {
    "weight": Phrase("Does one of them give each elector’s number of votes?"),
    "voter_id": Phrase("Does one of them give the voters’ own numbers?"),
    "position": Phrase("Does one of them give the candidates’ places on their lists?"),
}


def number_in(cell: str) -> float | None:
    """Return the number that a stripped cell gives, if it does."""
    if not (found := _NUMBER.fullmatch(cell[:60])):
        return None
    return float("".join(filter(str.isdigit, found["whole"])) + (found["fraction"] or "").replace(",", "."))


@dataclass(slots=True)
class NumberColumn:
    """The cells of one unread column: the `first` in their order, and the `counts` of each."""

    first: list[str] = field(default_factory=list)
    counts: Counter[str] = field(default_factory=Counter)

    def add(self, cells: Sequence[str]) -> None:
        """Take the next cells."""
        self.first += map(str.strip, cells[: _SAMPLE - len(self.first)])
        if len(self.counts) < _SAMPLE:
            self.counts.update(cells)

    def _filled(self) -> Counter[str]:
        filled = Counter[str]()
        for cell, times in self.counts.items():
            if (text := cell.strip()) not in _NO_NUMBER:
                filled[text] += times
        return filled

    def has_varying_numbers(self, *, below: float = _SMALL) -> bool:
        """Tell whether most cells are numbers, which set people apart. One in eight must be `below` a limit."""
        filled, numbers = self._filled(), Counter[float]()
        for cell, times in filled.items():
            if (number := number_in(cell)) is not None:
                numbers[number] += times
        if not numbers or 2 * numbers.total() < filled.total():
            return False
        # An empty cell may stand for the one vote that most people have.
        varies = len({*numbers, *[1.0] * (numbers.total() < self.counts.total())}) > 1
        del numbers[0]  # exports write it for an unknown year or postcode
        small = sum(times for number, times in numbers.items() if number < below)
        return varies and 8 * small >= numbers.total()

    def _sequence(self) -> list[float]:
        """Return the first numbers in their order; none, unless nearly every line has one."""
        numbers = [number for number in map(number_in, self.first) if number is not None]
        is_whole = all(number.is_integer() for number in numbers)
        return numbers if is_whole and 10 * len(numbers) >= 9 * len(self.first) else []

    def counts_lines(self, left_out: int) -> bool:
        """Tell whether the numbers count up through the table, of which some lines are `left_out`; 5, 6, 7 do not."""
        numbers = self._sequence()
        if not _are_dense(numbers, left_out) or numbers != sorted(numbers):
            return False
        return len(numbers) >= _BEYOND_CHANCE or not 2 + left_out < numbers[0] < _BEYOND_CHANCE**2

    def counts_many_lines(self, left_out: int) -> bool:
        """Tell whether the numbers count too many lines for chance, also in each group or before a sorting."""
        numbers = self._sequence()
        if len(numbers) < _BEYOND_CHANCE:
            return False
        breaks = [after for before, after in pairwise(numbers) if after != before + 1]
        counts_groups = set(breaks) <= {1} and len(numbers) >= _LINES_PER_GROUP * (len(breaks) + 1)
        return counts_groups or _are_dense(numbers, left_out)

    def labels_lines(self, left_out: int) -> bool:
        """Tell whether the numbers count the lines, however few, or are many and all different."""
        numbers = self._sequence()
        are_many_and_distinct = len(set(numbers)) == len(numbers) >= _BEYOND_CHANCE**2
        return self.counts_lines(left_out) or self.counts_many_lines(left_out) or are_many_and_distinct

    def may_be_ids(self, left_out: int) -> bool:
        """Tell whether nearly everybody has a number of their own, which is no phone or line number."""
        filled = self._filled()
        ids = [cell for cell in filled if _ID.fullmatch(cell[:60]) and shape_of(cell) is not Shape.PHONE]
        if len(ids) < 2 or 10 * len(ids) < 9 * filled.total() or 2 * len(ids) <= self.counts.total():
            return False
        numbers = self._sequence()
        return not (self.labels_lines(left_out) and _are_dense(numbers, left_out) and min(numbers) <= 2)


def _are_dense(numbers: Sequence[float], left_out: int) -> bool:
    """Tell whether numbers are all different, with none missing between them but for some lines of a long table."""
    count = len(numbers)
    deleted = count // 4 if count >= _BEYOND_CHANCE else 0
    return len(set(numbers)) == count > 0 and max(numbers) - min(numbers) < count + deleted + left_out


class NumberColumns:
    """Collects the cells of a table's unread columns.

    Args:
        also_read: The indices that the caller reads by itself.

    Attributes:
        columns: By index; complete once `watching` has ended.
    """

    def __init__(self, header: Header, also_read: Collection[int | None] = ()) -> None:
        read = {*header.places_read, *header.fallbacks.values(), header.address_place, *also_read}
        read |= header.places_known_as_other_than(*_QUESTIONS)  # such as the seats, in a second round
        places = () if header.program else range(min(len(header.headings), _MAX_COLUMNS))
        self.columns = {place: NumberColumn() for place in places if place not in read}

    def watching(self, rows: Iterable[tuple[int, list[str]]]) -> Iterator[tuple[int, list[str]]]:
        """Yield the rows while collecting them. Batches keep the work for each cell out of Python."""
        batch: list[Sequence[str]] = []
        for row in rows:
            batch.append(row[1])
            if len(batch) == _BATCH:
                self.add(batch)
                batch = []
            yield row
        self.add(batch)

    def add(self, rows: Sequence[Sequence[str]]) -> None:
        """Take the cells of some people."""
        by_place = zip_longest(*rows, fillvalue="")
        for place in range(max(self.columns, default=-1) + 1):
            cells = next(by_place, None) or ("",) * len(rows)
            if place in self.columns:
                self.columns[place].add(cells)

    def ask(self, reader: TableReader, suspected: Mapping[str, Sequence[int]]) -> None:
        """Record the table's one question, given the indices at which each column may be, unless it is answered."""
        open_names = {
            name: tuple(places)
            for name, places in suspected.items()
            if places and not reader.is_answered(name)
        }
        if not open_names:
            return
        places = sorted({place for places in open_names.values() for place in places})
        fact = Phrase(
            "These columns hold numbers, and were not read: {columns}.",
            columns=Joined(", ", (self._describe(reader.header, place) for place in places)),
        )
        sentences = [fact, *(_QUESTIONS[name] for name in open_names)]
        for name, others in open_names.items():
            if (read := reader.header.positions.get(name)) is not None:
                open_names[name] = (read, *others)  # the first answer is the one that is advised
                sentences.append(
                    Phrase(
                        "{found} was read as {column}; if that is right, keep it.",
                        found=_label(reader.header, read),
                        column=documented_name(reader.columns, name),
                    )
                )
        text = Joined(" ", sentences)
        reader.questions.append(OpenQuestion("columns", text, _how_to_answer(open_names), open_names))

    def _describe(self, header: Header, place: int) -> Phrase:
        examples = [cell.strip() for cell in self.columns[place].counts if cell.strip()][:_EXAMPLES]
        return Phrase(
            "{column} ({examples})",
            column=_label(header, place),
            examples=Joined(", ", (quoted([cell]) for cell in examples)),
        )


def _label(header: Header, place: int) -> str:
    return f"[{column_letter(place)}] {header.headings[place]}".strip()


def _how_to_answer(columns: Mapping[str, Sequence[int]]) -> Phrase:
    letters = {name: column_letter(places[0]) for name, places in columns.items()}
    return Phrase(
        "Before the sealing, import the table again with the answer: give the option {options} to {command} or "
        "evote setup, or --ignore-other-columns for none of them. In Python, pass an evote.office.TableReader with "
        "{choices} or ignore_other_columns=True; in dictionaries, name the key {names} or leave it out.",
        command="evote lists import" if "position" in columns else "evote roll import",
        options=" / ".join(f"--column {name}={letter}" for name, letter in letters.items()),
        choices=" / ".join(f'choices={{"{name}": "{letter}"}}' for name, letter in letters.items()),
        names=" / ".join(letters),
    )
