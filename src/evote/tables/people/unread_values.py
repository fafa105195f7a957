# SPDX-License-Identifier: GPL-3.0-or-later
"""Counting the values of a roll's unread columns, since one such as «Lapsed» may mark people who cannot vote.

Spec: BOX-1
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from typing import Final

from evote.notices import notice
from evote.phrases import Joined, Phrase
from evote.tables.header import column_letter, heading_words
from evote.tables.line_report import quoted
from evote.tables.reading import TableReader
from evote.tables.skipped_values import value_key

_MAX_VALUES: Final = 8
_MAX_SPELLINGS: Final = 4 * _MAX_VALUES
_MAX_COLUMNS: Final = 200
_PERSONAL_HEADING: Final = re.compile(
    "(code )?sexe?( [hfm] [hfm])?|gender|genre|[hfm] [hfm]|civilite|title|titre|salutation|langue|language"
    "|ville|commune|city|town|pays|country|cp|code postal|post ?code|zip( code)?"
    r"|.*\b(naissance|birth|adresse|address|e?mail|courriel|tel|telephone|phone|mobile|portable|nom|prenom|name)\b.*"
    r"|.*\b(salaires?|salary|remuneration|primes?|handicap|rqth|disability|syndicat|religion|nationalit[ey])\b.*"
)
"""Such a column says who somebody is or how to reach them, or is confidential."""
_AMOUNT: Final = re.compile(r"(?!(19|20)\d\d$)\d[\d ,.]{3,}\W*")
"""A large number that is no year. The counts are stored with the draft, and must not keep a salary."""


def counting_unread_values(
    reader: TableReader, rows: Iterable[tuple[int, list[str]]], also_read: Collection[int | None] = ()
) -> Iterator[tuple[int, list[str]]]:
    """Yield the rows of `PeopleReader.rows`; then give a notice for each unread column that has few values.

    The counts are left in `reader.lines.unread_values`. `also_read` has the indices that the caller reads by itself.
    """
    header = reader.header
    read = {*header.places_read, header.address_place, *also_read}
    columns: list[tuple[int, dict[str, int]]] = [
        (place, {})
        for place, heading in enumerate(header.headings[:_MAX_COLUMNS])
        if not (header.program or place in read or _PERSONAL_HEADING.fullmatch(heading_words(heading)))
    ]
    for line, cells in rows:
        for place, counts in columns:
            cell = cells[place] if place < len(cells) else ""
            if cell in counts:
                counts[cell] += 1
            elif len(counts) < _MAX_SPELLINGS:
                counts[cell] = 1
            else:  # a column with many values costs nothing from here on
                columns = [column for column in columns if column[0] != place]
        yield line, cells
    for place, counts in columns:
        values = _merge_spellings(counts)
        is_short = 1 < len(values) <= _MAX_VALUES and len(values) < values.total()
        if is_short and not any(map(_AMOUNT.fullmatch, values)):
            reader.lines.unread_values += [(place, *counted) for counted in values.most_common()]
            _note(header.headings[place] or column_letter(place), values)


def _merge_spellings(counts: dict[str, int]) -> Counter[str]:
    spellings, values = dict[str, str](), Counter[str]()
    for cell, people in counts.items():
        values[spellings.setdefault(value_key(cell), " ".join(cell.split()))] += people
    return values


def _note(heading: str, values: Counter[str]) -> None:
    counts = (
        Phrase("{value} ({people:,})", value=quoted([value]) or Phrase("empty cell"), people=people)
        for value, people in values.most_common()
    )
    notice(
        "The column “{heading}” was not read, so it keeps nobody from voting: {values}.",
        heading=heading,
        values=Joined(", ", counts),
    )
