# SPDX-License-Identifier: GPL-3.0-or-later
"""Judging an unread column by its cells alone. It could decide a seat, unless they show that it cannot.

Spec: BOX-24
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from functools import cached_property
from itertools import chain, islice, pairwise
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote.phrases import Joined, Phrase
from evote.storage.tables.cell_shapes import NAMES, Shape, is_address, shape_of
from evote.storage.tables.cell_text_cleaning import whole_number
from evote.storage.tables.line_report import quoted
from evote.storage.tables.skipped_values import FILLED, cell_value, value_key

FEW: Final = 8
"""So many different values are a few groups, even if nobody shares one."""
SAMPLE: Final = 200
"""How many cells of a column are kept in their order."""
_MAX_VALUES: Final = 1000
_MAX_GROUPS: Final = 100
_BEYOND_CHANCE: Final = 30
"""Twelve owners may have 1 to 12 votes in the order of their lines, or twelve statuses, but not so many."""
_MONTHS: Final = 12
_LEAST_NAMES: Final = 5
"""Fewer people may all have another status, such as «Paid Up» or «Not Eligible»."""
_MAX_LENGTH: Final = 200
_EXAMPLES: Final = 3
_PHONE: Final = re.compile(r"(\(?(\+|00?)[1-9]([ .()-]*\d){7,13}|\(?\d{3}\)?[ .-]\d{3}[ .-]\d{4})(?<!0000)")
_YEAR: Final = re.compile(r"\b(19|20)\d\d\b")
_DAY_MONTH_YEAR: Final = re.compile(r"\d\d?\W+\w+\W+\d\d\b")


class ColumnCells:
    """The cells of one column: `add` them all, and then ask."""

    def __init__(self) -> None:
        self._first: list[str] = []
        self._counts = Counter[str]()
        self._people = 0

    def add(self, cells: Sequence[str]) -> None:
        """Take the next people's cells. Once the column has many values, only those that set a group apart count."""
        self._people += len(cells)
        self._first += cells[: SAMPLE - len(self._first)]
        if len(self._counts) < _MAX_VALUES:
            self._counts.update(cells)
        elif cells:
            counts = Counter(cells)
            most_common = max(counts, key=counts.__getitem__)
            self._counts.update({cell: counts[cell] for cell in (most_common, "") if cell in counts})

    @cached_property
    def values(self) -> Counter[str]:
        """How many people have each value, whatever its capitals and spaces."""
        spellings: dict[str, str] = {}
        values = Counter[str]()
        for cell, people in self._counts.items():
            values[spellings.setdefault(value_key(cell[:_MAX_LENGTH]), cell_value(cell))] += people
        return values

    @property
    def groups(self) -> list[tuple[str, int]]:
        """The values by which people can be left out, with their numbers. Many values count as one, beside a gap."""
        if len(self.values) <= FEW and not (self.are_distinct and self.are_numbers):
            return self.values.most_common()
        empty = self.values[""]
        return [(FILLED, self._people - empty), ("", empty)] if empty else []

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
        """Whether the cells look like ids: «M1042», or long numbers of one length that are not round."""
        if not self.are_numbers:
            return all(shape_of(value) is Shape.CODE for value in self.values)
        lengths = set(map(len, self.values))
        return (
            len(lengths) == 1 and min(lengths) > 3 and not all(value.endswith("0") for value in self.values)
        )

    @property
    def may_be_votes(self) -> bool:
        """Whether the filled cells are whole numbers from 1, and not just marks."""
        filled = self.values.keys() - {""}
        return filled != {"1"} and all(map(whole_number, filled))

    @property
    def are_quantities(self) -> bool:
        """Whether these are plain numbers, and neither a 0, an empty cell nor a year sets people apart."""
        return all(map(whole_number, self.values)) and not all(map(_YEAR.fullmatch, self.values))

    def describe(self) -> Phrase:
        """Show the groups with their sizes, or else a few values."""
        shown: list[Phrase | str]
        if len(self.values) <= FEW and not self.are_distinct:
            shown = [describe_group(value, people) for value, people in self.groups]
        else:
            shown = [quoted([value]) for value in islice(filter(None, self.values), _EXAMPLES)]
            if len(self.values) > _EXAMPLES:
                shown.append("…")
            if "" in self.values:
                shown.append(describe_group("", self.values[""]))
        return Joined("; " if any("," in value for value in self.values) else ", ", shown)

    def numbers_lines(self, left_out: int, *, is_first: bool) -> bool:
        """Tell whether this is a running line number, of a table of which some lines are `left_out`."""
        found = (whole_number(cell.strip().rstrip(".)")) for cell in self._first)
        numbers = [number for number in found if number is not None]
        is_long = len(numbers) >= _BEYOND_CHANCE
        if not numbers or len(numbers) < len(self._first) or not (is_first or is_long):
            return False
        rises = all(before < after for before, after in pairwise(numbers))
        start = 2 if is_long else 1  # a spreadsheet's own numbers count the headings too
        return rises and numbers[-1] - numbers[0] < len(numbers) + left_out and numbers[0] <= start + left_out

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
        if "" in self.values or not self._are_texts():
            return False
        return all(map(_repeats_name, self._first, names)) or self._differ_as_people_do(few)

    def _differ_as_people_do(self, few: int) -> bool:
        """Compare the words alone, which differ in «12 rue Haute», and do not in «12 shares»."""
        texts = Counter[tuple[str, ...]]()
        for value, people in self.values.items():
            texts[_words(value)] += people
        if len(texts) > max(few, _BEYOND_CHANCE):
            is_any_common = 4 * max(texts.values()) > texts.total()
            return len(texts) > min(texts.total() // 2, _MAX_GROUPS) and not is_any_common
        if len(texts) < max(texts.total(), _LEAST_NAMES):
            return False
        if all(any(map(str.isdigit, value)) for value in self.values):  # streets, unless they are «March 24»
            return len(texts) > _MONTHS or all(len(words) > 1 for words in texts)
        # «Active» and «Lapsed» differ too, and so do «Second Place» and «Third Place».
        shapes = NAMES if len(texts) > few else {Shape.WHOLE_NAME}
        is_any_common = 2 * max(Counter(chain(*texts)).values(), default=0) > len(texts)
        return not is_any_common and all(shape_of(value) in shapes for value in self.values)

    def _are_texts(self) -> bool:
        """Tell whether the cells are words, and no dates. In a long column, one in fifty may be anything."""
        texts = sum(people for value, people in self.values.items() if _is_text(value))
        return 50 * texts >= 49 * self.values.total()


def _is_text(cell: str) -> bool:
    return shape_of(cell) in (*NAMES, Shape.TEXT) and not (_YEAR.search(cell) or _DAY_MONTH_YEAR.match(cell))


def _words(cell: str) -> tuple[str, ...]:
    return tuple(word for word in plain_words(cell[:_MAX_LENGTH]) if word.isalpha())


def _repeats_name(cell: str, name: str) -> bool:
    return bool(words := _words(cell)) and set(words) <= set(_words(name))


def describe_group(value: str, people: int) -> Phrase:
    """Give a value with the number of people who have it."""
    shown = Phrase("filled cell") if value == FILLED else quoted([value]) or Phrase("empty cell")
    return Phrase("{value} ({people:,})", value=shown, people=people)
