# SPDX-License-Identifier: GPL-3.0-or-later
"""Dates of birth, as people and spreadsheets write them in French and English."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import UTC, date, datetime, timedelta
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote._internal.clock import Clock, system_clock
from evote.storage.tables.cell_text_cleaning import whole_number

_MONTHS: Final = (
    "january janvier", "february fevrier", "march mars", "april avril", "may mai", "june juin", "july juillet",
    "august aout", "september septembre", "october octobre", "november novembre", "december decembre",
)  # fmt: skip
_FILLER: Final = re.compile(
    "le|of|er|st|nd|rd|th|(mon|tues?|wed(nes)?|thu(rs)?|fri|sat(ur)?|sun)(day)?|(lun|mar|mercre|jeu|vendre|same)di|dimanche"
)
_TIME: Final = re.compile(r"[T ][0-9]{1,2}:[0-9]{2}.*")
_DAY_ZERO: Final = date(1899, 12, 30)  # the spreadsheet epoch
_DAY_NUMBERS: Final = range(3654, 73051)  # from 1910, so that a year is not mistaken for a serial day
_MAX_LENGTH: Final = 60


def parse_birth_date(text: str, *, month_first: bool = False, clock: Clock = system_clock) -> date | None:
    """Parse untrusted text as a date from 1900 to today, or return None. `month_first` reads 05/06 as 6 May."""
    if len(text) > _MAX_LENGTH:
        return None
    today = datetime.fromtimestamp(clock(), UTC).date()
    for year, month, day in _interpretations(_TIME.sub("", text), month_first=month_first):
        with suppress(ValueError, OverflowError):
            whole = today.year - (today.year - int(year)) % 100 if len(year) == 2 else int(year)
            if date(1900, 1, 1) <= (found := date(whole, int(month), int(day))) <= today:
                return found
    return None


def contains_date(text: str, clock: Clock = system_clock) -> bool:
    """Tell whether a text contains a full date."""
    words = plain_words(text) if any(map(str.isdigit, text)) else []
    threes = (" ".join(words[at : at + 3]) for at in range(len(words) - 2))
    pieces = [*threes, *(word for word in words if len(word) == 8)]
    return any(
        parse_birth_date(piece, month_first=order, clock=clock) for piece in pieces for order in (False, True)
    )


def _interpretations(text: str, *, month_first: bool) -> Iterator[Sequence[str]]:
    """Yield the possible (year, month, day) readings of a date written as text, most likely first."""
    if (number := whole_number(text) or 0) in _DAY_NUMBERS and text[0] != "0":
        text = (_DAY_ZERO + timedelta(number)).isoformat()
    words = re.findall(r"[0-9]+|[^0-9 ]+", " ".join(plain_words(text)))
    parts = [word for word in words if not _FILLER.fullmatch(word)]
    if len(parts) == 1 and len(digits := parts[0]) == 8:
        yield digits[:4], digits[4:6], digits[6:]
        parts = [digits[:2], digits[2:4], digits[4:]]
    if len(parts) != 3:
        return
    first, second, third = parts
    if len(first) == 4 and first.isdigit():
        yield first, _month(second), third
    elif first.isalpha() or (month_first and second.isdigit()):
        yield third, _month(first), second
    else:
        yield third, _month(second), first


def _month(word: str) -> str:
    """Convert an unambiguous prefix of a month's name to its number; return other words unchanged."""
    found = [number for number, names in enumerate(_MONTHS, 1) if f" {word}" in f" {names}"]
    return str(found[0]) if len(found) == 1 else word
