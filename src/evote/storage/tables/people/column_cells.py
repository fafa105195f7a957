# SPDX-License-Identifier: GPL-3.0-or-later
"""Judging an unread column by its cells alone. It could decide a seat, unless they show that it cannot.

Spec: BOX-24
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cached_property
from itertools import islice, pairwise
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote.phrases import Joined, Phrase
from evote.storage.tables.cell_shapes import NAMES, Shape, is_address, shape_of
from evote.storage.tables.cell_text_cleaning import clean_cell, whole_number
from evote.storage.tables.line_report import quoted
from evote.storage.tables.row_errors import BadLine
from evote.storage.tables.skipped_values import value_key

FEW: Final = 8
"""So many different values are a few groups, even if nobody shares one."""
SAMPLE: Final = 200
"""How many cells of a column are kept in their order."""
_MAX_VALUES: Final = 1000
_MAX_GROUPS: Final = 100
_BEYOND_CHANCE: Final = 30
"""Twelve owners may have 1 to 12 votes in the order of their lines, but not so many."""
_MAX_LENGTH: Final = 200
_EXAMPLES: Final = 3
_PHONE: Final = re.compile(r"'?(\(?\+|\(?0(?!00))([ ./()-]*\d){9,15}|\(?\d{3}\)?[ .-]\d{3}[ .-]\d{4}")
_WRITTEN_DATE: Final = re.compile(r"\b(19|20)\d\d$|^\d\d?\W+\w+\W+\d\d$")


class ColumnCells:
    """The cells of one column: `add` them all, and then ask."""

    def __init__(self) -> None:
        self._first: list[str] = []
        self._counts = Counter[str]()

    def add(self, cells: Sequence[str]) -> None:
        """Take the next people's cells. Once the column has many values, only an empty cell can tell more."""
        self._first += cells[: SAMPLE - len(self._first)]
        if len(self._counts) < _MAX_VALUES:
            self._counts.update(cells)
        elif empty := cells.count(""):
            self._counts[""] += empty

    @cached_property
    def values(self) -> Counter[str]:
        """How many people have each value, whatever its capitals and spaces. A placeholder such as n/a is empty."""
        spellings: dict[str, str] = {}
        values = Counter[str]()
        for cell, people in self._counts.items():
            text = cell[:_MAX_LENGTH]
            with suppress(BadLine):  # a damaged cell is a value like any other
                text = clean_cell(text)
            values[spellings.setdefault(value_key(text), text)] += people
        return values

    @property
    def groups(self) -> list[tuple[str, int]]:
        """The values by which people can be left out, with their numbers; none unless they are few."""
        are_groups = len(self.values) <= FEW and not (self.are_distinct and self.are_numbers)
        return self.values.most_common() if are_groups else []

    @property
    def are_distinct(self) -> bool:
        """Whether everybody has a value of their own, as ids are."""
        return "" not in self.values and len(self.values) == self.values.total()

    @property
    def are_numbers(self) -> bool:
        """Whether most of the filled cells begin with a number, and are no dates."""
        filled = [value for value in self.values if value]
        numbers = [value for value in filled if value[0].isdigit() and shape_of(value) is not Shape.DATE]
        return 2 * len(numbers) > len(filled)

    @property
    def are_codes(self) -> bool:
        """Whether the cells are letters with digits, such as «M1042»."""
        return not self.are_numbers and all(shape_of(value) is Shape.CODE for value in self.values)

    @property
    def are_quantities(self) -> bool:
        """Whether these are numbers, and no 0 or empty cell sets some people apart."""
        return self.are_numbers and self.values.keys().isdisjoint({"", "0"})

    def describe(self) -> Phrase:
        """Show the groups with their sizes, or else a few values."""
        if self.groups and not self.are_distinct:
            return Joined(", ", (describe_group(value, people) for value, people in self.groups))
        examples: list[Phrase | str] = [
            quoted([value]) for value in islice(filter(None, self.values), _EXAMPLES)
        ]
        if len(self.values) > _EXAMPLES:
            examples.append("…")
        if "" in self.values:
            examples.append(describe_group("", self.values[""]))
        return Joined(", ", examples)

    def numbers_lines(self, left_out: int, *, is_first: bool) -> bool:
        """Tell whether this is a running line number, of a table of which some lines are `left_out`."""
        numbers = [number for cell in self._first if (number := whole_number(cell.strip())) is not None]
        if not numbers or len(numbers) < len(self._first) or not (is_first or len(numbers) >= _BEYOND_CHANCE):
            return False
        rises = all(before < after for before, after in pairwise(numbers))
        return rises and numbers[-1] - numbers[0] < len(numbers) + left_out and numbers[0] <= 2 + left_out

    def decide_nothing(self, names: Sequence[str], few: int = FEW) -> bool:
        """Tell whether the cells are all alike, or are names, addresses or phones.

        Args:
            names: The first people's own names.
            few: How many different words may still be groups, or places on a list.
        """
        if len(self.values) < 2 or all(
            is_address(each) or _PHONE.fullmatch(each) for each in self.values if each
        ):
            return True
        if "" in self.values or not self._nearly_all(_is_text):
            return False
        repeats = map(_share_a_word, self._first, names)
        return 10 * sum(repeats) >= 9 * len(self._first) or self._differ_as_people_do(few)

    def _differ_as_people_do(self, few: int) -> bool:
        """Compare the words alone, which differ in «12 rue Haute», and do not in «12 shares»."""
        texts = Counter[tuple[str, ...]]()
        for value, people in self.values.items():
            texts[tuple(word for word in plain_words(value) if word.isalpha())] += people
        if len(texts) > few:
            is_any_common = 4 * max(texts.values()) > texts.total()
            return len(texts) > min(texts.total() // 2, _MAX_GROUPS) and not is_any_common
        # Among a few people, «Active» and «Lapsed» differ too, and so do «First Place» and «Second Place».
        common_words = set.intersection(*map(set, texts))
        return len(texts) == texts.total() and not common_words and self._nearly_all(_is_whole_name_or_street)

    def _nearly_all(self, test: Callable[[str], bool]) -> bool:
        return (
            10 * sum(people for value, people in self.values.items() if test(value))
            >= 9 * self.values.total()
        )


def _is_text(cell: str) -> bool:
    return shape_of(cell) in (*NAMES, Shape.TEXT) and not _WRITTEN_DATE.search(cell)


def _is_whole_name_or_street(cell: str) -> bool:
    return shape_of(cell) is Shape.WHOLE_NAME or (len(cell.split()) > 2 and any(map(str.isdigit, cell)))


def _share_a_word(cell: str, name: str) -> bool:
    words = {word for word in plain_words(cell[:_MAX_LENGTH]) if word.isalpha()}
    return not words.isdisjoint(plain_words(name[:_MAX_LENGTH]))


def describe_group(value: str, people: int) -> Phrase:
    """Give a value with the number of people who have it."""
    return Phrase("{value} ({people:,})", value=quoted([value]) or Phrase("empty cell"), people=people)
