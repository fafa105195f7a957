# SPDX-License-Identifier: GPL-3.0-or-later
"""What a cell or a column looks like, whatever its heading: an email address, a number, a name."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from enum import Enum, auto
from typing import Final

Sample = Sequence[Sequence[str]]
"""The first rows of a table, by which its columns are judged."""

_LONGEST: Final = 300
_PLAIN_ADDRESS: Final = r"[^\s@,;<>]+@[^\s@,;<>.]+\.[^\s@,;<>]+"
_ADDRESS: Final = re.compile(f"{_PLAIN_ADDRESS}|[^<>@]*<{_PLAIN_ADDRESS}>")
_MISTYPED_ADDRESS: Final = re.compile(r"[^\s@]+@[^@]*|[^:]*[^\s:]@\S+|[^:]*\w\.[a-z]{2,}")
_DATE: Final = re.compile(r"[0-9]{1,4}([-/.])[0-9]{1,2}\1[0-9]{2,4}([ T].*)?")
_PHONE: Final = re.compile(r"[+0]([ ./()-]*[0-9]){9,15}")
_NUMBER: Final = re.compile("[0-9]+([.,][0-9]+)?")
_WORDS: Final = re.compile(r"[^\W\d_][^0-9@:;!?()/=]*")
_PARTICLE: Final = re.compile(
    "d[aeiou]|d[aeo]s|de[lnr]|della|l[ae]s?|los|v[ao]n|te[nr]?|zu|zur|af|al|el|ben|bin|ibn|y|e|dit|n[ée]e|[eé]p(ouse|[.])?"
)
_SUMMARY: Final = re.compile(
    r"(?i:((sous|sub|grand)[- ]?)?tota(l|ux)\s*($|[:=(0-9]|g[eé]n|des? )|(nombre|nb|number) (de?|of)\b|effectif"
    r"|(femmes|hommes|women|men)\s*($|[:=(0-9]))|[0-9]+ [a-zé]+$"
)
_ELIDED_PARTICLE: Final = re.compile("^([dl]['’]|[ae]l-)")


class Shape(Enum):
    """The look of a cell. A `CODE` has a digit and no space; a `LOGIN` is one word in lower case."""

    EMPTY = auto()
    ADDRESS = auto()
    DATE = auto()
    PHONE = auto()
    NUMBER = auto()
    CODE = auto()
    LOGIN = auto()
    NAME = auto()
    WHOLE_NAME = auto()
    TEXT = auto()


NAMES: Final = frozenset({Shape.NAME, Shape.WHOLE_NAME})
IDS: Final = frozenset({Shape.NUMBER, Shape.CODE, Shape.LOGIN})
DATA: Final = frozenset({Shape.ADDRESS, Shape.DATE, Shape.PHONE, Shape.NUMBER, Shape.CODE})
"""The shapes that a heading above such cells does not have."""


def is_address(cell: str) -> bool:
    """Tell whether a cell is one email address, perhaps after a name."""
    return "@" in cell and len(cell) <= _LONGEST and bool(_ADDRESS.fullmatch(cell.strip()))


def resembles_address(cell: str) -> bool:
    """Tell whether a cell is an email address with a typing mistake, rather than a heading or a title."""
    return len(cell) <= _LONGEST and bool(_MISTYPED_ADDRESS.fullmatch(cell.strip()))


def shape_of(cell: str) -> Shape:
    """Return the shape of a cell's text."""
    if not (text := cell[: _LONGEST + 1].strip().removeprefix("'")):
        return Shape.EMPTY
    if is_address(text):
        return Shape.ADDRESS
    if _WORDS.fullmatch(text):
        return _shape_of_words(text.split())
    for shape, pattern in ((Shape.DATE, _DATE), (Shape.PHONE, _PHONE), (Shape.NUMBER, _NUMBER)):
        if pattern.fullmatch(text):
            return shape
    return Shape.CODE if " " not in text and any(map(str.isdigit, text)) else Shape.TEXT


def _shape_of_words(words: Sequence[str]) -> Shape:
    parts = [word for word in words if not (word[0].islower() and _PARTICLE.fullmatch(word))]
    if not parts or any(_ELIDED_PARTICLE.sub("", part)[:1].islower() for part in parts):
        return Shape.LOGIN if len(words) == 1 else Shape.TEXT
    return Shape.NAME if len(parts) == 1 else Shape.WHOLE_NAME


def cell_at(cells: Sequence[str], place: int | None) -> str:
    """Return the stripped cell in a column; "" if the row ends before it, or if there is no such column."""
    return cells[place].strip() if place is not None and place < len(cells) else ""


def is_summary(cells: Sequence[str]) -> bool:
    """Tell whether a row is one or two cells worded as a total or a head count, in whatever columns they stand."""
    first, *others = [*filter(None, map(str.strip, cells))] or [""]
    return len(others) <= 1 and bool(_SUMMARY.match(first, 0, 100)) and "@" not in "".join(cells)


class ColumnSample:
    """The first cells of one column.

    Attributes:
        cells: Those that are filled in.
        shape: The shape of most of them. It is `TEXT` if they have none in common, and `EMPTY` if there are none.
        is_full: Whether none is empty.
        is_distinct: Whether none is repeated.
    """

    def __init__(self, sample: Sample, place: int) -> None:
        self.cells = [cell for row in sample if (cell := cell_at(row, place))]
        self.is_full = len(self.cells) == len(sample)
        self.is_distinct = len(set(self.cells)) == len(self.cells)
        self.shape = _usual_shape(Counter(map(shape_of, self.cells)))

    @property
    def is_varied(self) -> bool:
        """Whether the cells differ as people do, and not as their categories do."""
        return 2 * len(set(self.cells)) > len(self.cells)

    def fits(self, cell: str) -> bool:
        """Tell whether a cell could be one of this column's."""
        shape = shape_of(cell)
        if shape in (Shape.EMPTY, self.shape) or self.shape in (Shape.EMPTY, Shape.TEXT):
            return True
        return {shape, self.shape} <= IDS or (shape, self.shape) == (Shape.WHOLE_NAME, Shape.NAME)


def _usual_shape(shapes: Counter[Shape]) -> Shape:
    if not shapes:
        return Shape.EMPTY
    # A heading that is counted among two or three cells must not outvote them.
    if 2 * shapes[Shape.ADDRESS] >= shapes.total():
        return Shape.ADDRESS
    for family in (*({shape} for shape in Shape), NAMES, IDS):
        if 2 * sum(shapes[shape] for shape in family) > shapes.total():
            return max((shape for shape in Shape if shape in family), key=shapes.__getitem__)
    return Shape.TEXT


def column_samples(sample: Sample, width: int) -> list[ColumnSample]:
    """Return the first `width` columns of a sample."""
    return [ColumnSample(sample, place) for place in range(width)]
