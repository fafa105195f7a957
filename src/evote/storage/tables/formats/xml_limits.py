# SPDX-License-Identifier: GPL-3.0-or-later
"""Bounds on a workbook's XML, checked on its bytes so that a refusal is quick and no parser holds too much."""

from __future__ import annotations

import re
from typing import Final

from evote.storage.tables.formats.sheet import DAMAGED, MAX_CELLS, TOO_LARGE, Unreadable

MAX_ELEMENTS: Final = 1_000_000
"""The most tags and attributes that a parser may have to hold at once."""
_MAX_TAGS_PER_CELL: Final = 30  # on average; plain cells have at most six
_NOT_MARKUP: Final = re.compile(rb"(?s)<(?:!--.*?(?:-->|\Z)|!\[CDATA\[.*?(?:]]>|\Z)|\?.*?(?:\?>|\Z))")


def _size(data: bytes, start: int, end: int) -> int:
    return data.count(b"<", start, end) + data.count(b"=", start, end) + (end - start) // 64


def verify_small(data: bytes, start: int, end: int) -> None:
    """Refuse a stretch of XML that is too large to be held as a tree."""
    if 2 * (end - start) > MAX_ELEMENTS and _size(data, start, end) > MAX_ELEMENTS:
        raise Unreadable(TOO_LARGE)


def verify_items(data: bytes, start: int, end: int, *, item: bytes, cell: bytes, most: int) -> None:
    """Bound the rows or strings of a part, and what lies outside them: the parser frees an item only at its end.

    `item` and `cell` are the names of tags, and `most` is the greatest number of items.
    """
    opening, closing, cells = b"<" + item, b"</" + item + b">", data.count(b"<" + cell, start, end)
    items = max(data.count(opening, start, end), data.count(closing, start, end))
    if (
        items > most
        or cells > MAX_CELLS
        or data.count(b"<", start, end) > MAX_ELEMENTS + 2 * items + _MAX_TAGS_PER_CELL * cells
    ):
        raise Unreadable(TOO_LARGE)
    if any(closing in text[0] for text in _NOT_MARKUP.finditer(data, start, end)):
        raise Unreadable(DAMAGED)  # it would end an item here, but not for the parser
    outside = 0
    while start < end:
        last = data.find(closing, start, end)
        first, last = (end, end) if last < 0 else (data.rfind(opening, start, last), last + len(closing))
        if first < 0:
            raise Unreadable(DAMAGED)
        verify_small(data, first, last)
        if first > start:  # an empty row, with its few attributes, has no closing tag and is freed too
            outside += max(0, _size(data, start, first) - 10 * data.count(opening, start, first))
        if outside > MAX_ELEMENTS:
            raise Unreadable(TOO_LARGE)
        start = last
