# SPDX-License-Identifier: GPL-3.0-or-later
"""The conditions in a table of eligibility rules: lists of values, and comparisons of numbers or dates."""

from __future__ import annotations

import operator
import re
from collections.abc import Callable, Container
from dataclasses import dataclass
from decimal import Decimal
from functools import partial
from typing import Final, Literal, NamedTuple, Self

from evote._core.encoding.text_decoding import plain_words
from evote._internal.clock import system_clock
from evote.storage.tables.birth_date_parsing import parse_birth_date
from evote.storage.tables.row_errors import BadLine

ANY: Final = "*"
_EMPTY: Final = ("(vide)", "(empty)")
_OPERATORS: Final = {
    "<=": operator.le,
    "≤": operator.le,
    ">=": operator.ge,
    "≥": operator.ge,
    "<": operator.lt,
    ">": operator.gt,
}
_COMPARISON: Final = re.compile(f"({'|'.join(_OPERATORS)})")
_NUMBER: Final = re.compile(r"(-?[0-9]{1,15}(?:[.,][0-9]{1,20})?) ?(%?)")
# In front, «DES» and «DU» are diplomas.
_LINKING_WORDS: Final = re.compile(
    r"^en |(?<= )(?:(?:de|du|des|en|la|pour) |[dl] (?=[aehiouy])){1,2}(?=[a-z]{3})"
)
_MAX_LABEL: Final = 200
_END_OF_9999: Final = 253_402_214_400
_TEN_YEARS: Final = 10 * 365 * 86_400


def value_key(text: str, *, is_name: bool = False) -> str:
    """Reduce a value for comparison, ignoring case, accents, punctuation and leading zeros.

    Except in a name, also ignore plurals and linking words: «congé maternité» is «congé de maternité».
    """
    if found := _NUMBER.fullmatch(text):
        return f"{Decimal(found[1].replace(',', '.')).normalize():f}"
    words = (word if is_name or len(word) < 5 else word.removesuffix("s") for word in plain_words(text))
    key = " ".join(words) if is_name else _LINKING_WORDS.sub("", " ".join(words))
    return key + "+" * text.count("+") or text  # «A+» is not «A»


def listed_values(condition: str) -> dict[str, str]:
    """Return the labels that a condition lists, by their `value_key`, each in its first spelling."""
    values: dict[str, str] = {}
    for item in map(str.strip, condition.split(";")):
        if as_listed(item):
            values.setdefault(value_key(item), item)
    return values


def as_listed(cell: str) -> str:
    """Return a person's value as a condition would list it; "" if it is empty, or would be read as notation."""
    label = cell.replace(";", ",")
    is_notation = label.lower() in (ANY, *_EMPTY) or _COMPARISON.match(label)
    return "" if is_notation or len(label) > _MAX_LABEL or value_key(label) != value_key(cell) else label


def _day(text: str) -> Decimal | None:
    """Read a date, which may be far in the future; None if it is none, or if its century is unclear."""
    now = system_clock()
    horizons = [_END_OF_9999] if re.search("[0-9]{4}", text) else [now, now + _TEN_YEARS]
    day, *others = {parse_birth_date(text, clock=partial(float, horizon)) for horizon in horizons}
    return Decimal(day.toordinal()) if day and not others else None


class _Bound(NamedTuple):
    compare: Callable[[Decimal, Decimal], bool]
    limit: Decimal
    unit: Literal["", "%", "day"]

    def admits(self, cell: str) -> bool | None:
        """Compare a cell with the limit; None if it is not clearly of the same unit."""
        if self.unit == "day":
            return None if (day := _day(cell)) is None else self.compare(day, self.limit)
        if not (found := _NUMBER.fullmatch(cell)):
            return None
        number = Decimal(found[1].replace(",", "."))
        if found[2] != self.unit and 0 < (self.limit if found[2] else number) <= 1:
            return None  # 0.6 may be 60% or 0.6%
        return self.compare(number, self.limit)


def _parse_bounds(text: str) -> tuple[_Bound, ...]:
    """Parse comparisons that must all hold, as in «>= 3 et < 12»."""
    _, *pieces = _COMPARISON.split(text)
    bounds = []
    for sign, piece in zip(pieces[::2], pieces[1::2], strict=True):
        limit = piece.strip().removesuffix(" et").removesuffix(" and")
        if found := _NUMBER.fullmatch(limit):
            bounds.append(
                _Bound(_OPERATORS[sign], Decimal(found[1].replace(",", ".")), "%" if found[2] else "")
            )
        elif day := _day(limit):
            bounds.append(_Bound(_OPERATORS[sign], day, "day"))
        else:
            raise BadLine("{cell!r} is no comparison with a number, a percentage or a date", cell=text[:60])
    return tuple(bounds)


@dataclass(frozen=True, slots=True)
class Condition:
    """One cell of a rule: alternatives, separated by semicolons."""

    values: frozenset[str]
    ranges: tuple[tuple[_Bound, ...], ...]
    is_name: bool

    @classmethod
    def parse(cls, cell: str, *, is_name: bool = False) -> Self:
        """Parse a cell, or raise `BadLine`."""
        items = [item.strip() for item in cell.split(";") if item.strip()]
        values = (
            "" if item.lower() in _EMPTY else value_key(item, is_name=is_name)
            for item in items
            if not _COMPARISON.match(item)
        )
        return cls(
            frozenset(values),
            tuple(_parse_bounds(item) for item in items if _COMPARISON.match(item)),
            is_name,
        )

    def holds(self, cell: str, known: Container[str]) -> bool | None:
        """Tell whether a person's value meets the condition; None if no rule knows that value.

        Otherwise «Retraitée» would slip past a rule that excludes «Retraité». `known` has the values of all the
        conditions on this column.
        """
        key = value_key(cell, is_name=self.is_name)
        if key in self.values or ANY in self.values:
            return True
        results = [[bound.admits(cell) for bound in bounds] for bounds in self.ranges]
        if any(map(all, results)):
            return True
        if results:
            is_known = key in known or (not key and ANY in known)
            return None if not is_known and any(None in result for result in results) else False
        return False if key in known or ANY in known else None

    @property
    def has_dates(self) -> bool:
        """Whether it compares with a date."""
        return any(bound.unit == "day" for bounds in self.ranges for bound in bounds)

    def compares(self, cell: str) -> bool:
        """Tell whether a value is a number or a date that this condition can compare."""
        return any(bound.admits(cell) is not None for bounds in self.ranges for bound in bounds)
