# SPDX-License-Identifier: GPL-3.0-or-later
"""Counting the values of a table's unread columns, since one such as «Lapsed» or «Treasurer» may decide a right.

Spec: BOX-1, MAN-16
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import islice, zip_longest
from math import inf
from typing import Final

from evote.notices import notice
from evote.phrases import Joined, Phrase
from evote.storage.tables.common_columns import VOTER_ID
from evote.storage.tables.header import Header, column_letter, heading_words
from evote.storage.tables.line_report import quoted
from evote.storage.tables.people.number_columns import NumberColumn, NumberColumns
from evote.storage.tables.reading import TableReader
from evote.storage.tables.skipped_values import value_key

KEEPS_NOBODY_FROM_VOTING: Final = Phrase(
    "The column “{heading}” was not read, so it keeps nobody from voting: {values}."
)
CHANGES_NO_RIGHT: Final = Phrase(
    "The column “{heading}” was not read, so it changes nobody’s rights: {values}."
)
_EMPTY: Final = Phrase("empty cell")
_MAX_VALUES: Final = 8
_MAX_SPELLINGS: Final = 4 * _MAX_VALUES
_BATCH: Final = 200
_MAX_COLUMNS: Final = 200
_PERSONAL_HEADING: Final = re.compile(
    "(code )?sexe?( [hfm] [hfm])?|gender|genre|[hfm] [hfm]|civilite|title|titre|salutation|langue|language"
    "|ville|commune|city|town|pays|country|cp|code postal|post ?code|zip( code)?"
    r"|.*\b(naissance|birth|adresse|address|e?mail|courriel|tel|telephone|phone|mobile|portable|nom|prenom|name)\b.*"
    r"|.*\b(salaires?|salary|remuneration|primes?|handicap|rqth|disability|syndicat|religion|nationalit[ey])\b.*"
    r"|geburts\w+|geschlecht|anrede"
)
"""Such a column says who somebody is or how to reach them, or is confidential."""
_LABEL_HEADING: Final = re.compile(
    r"\b(postal|post ?code|zip|c ?p|plz|postleitzahl|npa|fax|line|ligne|row|zeile"
    r"|year|annee|jahr|date|since|depuis|season|saison|dob|born|joined|hired|embauche|ne ?e? (en|le)"
    r"|pay(?! (id|no|num|ref|code))|wages?|gehalt|traitement|brut (mensuel|annuel)|net a payer)\b"
    "|^(uf|service|department|dept|site|etablissement|cost cent(er|re)|centre de couts?)$"
)
"""Such a column's numbers are postcodes, years or the like. Their cells alone do not tell them from weights or ids."""
_CAPITAL_IN_WORD: Final = re.compile("(?<=[a-z])(?=[A-Z])")
_QUANTITY_HEADING: Final = re.compile(
    r"\b((number|num|no) of|shares?|actions|acciones|acoes|azioni|votos|voti)\b"
)
_PHONE_NUMBERS_FROM: Final = 10**7
_FORM_OF_ADDRESS: Final = re.compile(
    r"((m|mme|mlle|monsieur|madame|mrs?|ms|mx|miss|sir|herr|frau|dr|docteur|pr|prof|professeur)\b\W*)*"
)
_AMOUNT: Final = re.compile(r"(?!(19|20)\d\d$)\d[\d ,.]{3,}\W*")
"""A large number that is no year. The counts are stored with the draft, and must not keep a salary."""
_DATE: Final = re.compile(r"\b\d\d?([-/.])\w+\1\d\d|\b(19|20)\d\d([-/.]\d|\d{4}\b|$)|\w,? (19|20)\d\d\b")
_NO_VALUE: Final = frozenset({
    "", "-", "--", "–", "—", "/", "0", "n/a", "N/A", "#N/A", "null", "NULL",
    "00/00/0000", "00.00.0000", "0000-00-00", "31/12/9999", "31.12.9999", "12/31/9999", "9999-12-31", "31/12/2999",
})  # fmt: skip
"""What exports write where a person has no date."""


@dataclass(slots=True)
class _UnreadColumn:
    """The cells of one column. Only its first `_MAX_SPELLINGS` are told apart."""

    place: int
    heading: str
    is_decisive: bool
    spellings: Counter[str] = field(default_factory=Counter)
    filled: int = 0
    empty: int = 0

    def add(self, cells: Iterable[str]) -> None:
        counts = Counter(map(str.strip, cells))
        empty = sum(counts[cell] for cell in counts.keys() & _NO_VALUE)
        self.empty += empty
        self.filled += counts.total() - empty
        new = (cell for cell in counts if cell not in self.spellings)
        for cell in [*self.spellings, *islice(new, _MAX_SPELLINGS - len(self.spellings))]:
            self.spellings[cell] += counts[cell]

    def values(self) -> Counter[str]:
        """Count the values, whatever their capitals and spaces."""
        first_spellings: dict[str, str] = {}
        values = Counter[str]()
        for cell, people in self.spellings.items():
            values[first_spellings.setdefault(value_key(cell), " ".join(cell.split()))] += people
        return values

    def has_few_values(self) -> bool:
        values = self.values()
        is_complete = values.total() == self.filled + self.empty
        sorts_people = self.is_decisive or len(values) < values.total()
        return is_complete and 1 < len(values) <= _MAX_VALUES and sorts_people and not self._has_amounts()

    def is_filled_for_some(self) -> bool:
        """Tell whether having a value at all sets people apart, as a date of leaving or a remark does."""
        if not (self.filled and self.empty):
            return False
        cells = self.spellings.keys() - _NO_VALUE
        if 2 * sum(bool(_DATE.search(cell)) for cell in cells) > len(cells):
            return True
        return (self.is_decisive or self.empty >= 2 * self.filled) and not self._has_amounts()

    def describe(self) -> Joined | None:
        """Give the values with their counts, unless they tell no people apart."""
        values = self.values()
        if all(_FORM_OF_ADDRESS.fullmatch(value.casefold()) for value in values):
            return None
        counts = [_with_count(quoted([value]) or _EMPTY, people) for value, people in values.most_common()]
        if self.has_few_values():
            return Joined(", ", counts)
        if self.is_filled_for_some():
            filled = _with_count(Phrase("filled cell"), self.filled)
            return Joined(", ", [filled, _with_count(_EMPTY, self.empty)])
        if self.is_decisive and len(values) > _MAX_VALUES and not self._has_amounts():
            return Joined(", ", [*counts[:_MAX_VALUES], "…"])
        return None

    def _has_amounts(self) -> bool:
        return any(_AMOUNT.fullmatch(cell) and not _DATE.search(cell) for cell in self.spellings)


def _with_count(value: Phrase | str, people: int) -> Phrase:
    return Phrase("{value} ({people:,})", value=value, people=people)


class UnreadColumns:
    """The one check of the columns that a table of people leaves unread: `add` each person's row, then `note`.

    Args:
        also_read: The indices that the caller reads by itself.
        decisive: The headings that decide something in this kind of table. Such a column is noted whenever its cells
            differ.
    """

    def __init__(
        self,
        reader: TableReader,
        also_read: Collection[int | None] = (),
        decisive: re.Pattern[str] | None = None,
    ) -> None:
        self._reader = reader
        self._columns: list[_UnreadColumn] = []
        self._batch: list[Sequence[str]] = []
        header = reader.header
        read = {*header.places_read, header.address_place, *also_read}
        for place, heading in enumerate(header.headings[:_MAX_COLUMNS]):
            words = heading_words(heading)
            is_decisive = decisive is not None and bool(decisive.search(words))
            is_personal = not is_decisive and _PERSONAL_HEADING.fullmatch(words)
            if not (header.program or place in read or is_personal):
                self._columns.append(_UnreadColumn(place, heading or column_letter(place), is_decisive))

    def add(self, cells: Sequence[str]) -> None:
        """Count a person's cells."""
        self._batch.append(cells)
        if len(self._batch) == _BATCH:
            self._count_batch()

    def _count_batch(self) -> None:
        by_place = (
            list(islice(zip_longest(*self._batch, fillvalue=""), _MAX_COLUMNS)) if self._columns else []
        )
        for column in self._columns:
            column.add(by_place[column.place] if column.place < len(by_place) else [""] * len(self._batch))
        self._batch = []

    def note(self, sentence: Phrase) -> list[int]:
        """Give this notice for each column that sorts people into a few kinds, and return their indices.

        The values by which people can be left out are kept in `reader.lines.unread_values`.
        """
        self._count_batch()
        noted = []
        for column in self._columns:
            if values := column.describe():
                notice("{remark}", remark=sentence.filled(heading=column.heading, values=values))
                noted.append(column.place)
                if column.has_few_values():
                    counts = column.values().most_common()
                    self._reader.lines.unread_values += [(column.place, *counted) for counted in counts]
        return noted

    def watching(
        self, rows: Iterable[tuple[int, list[str]]], sentence: Phrase
    ) -> Iterator[tuple[int, list[str]]]:
        """Yield the rows of `PeopleReader.rows` while adding them, and `note` after the last."""
        for line, cells in rows:
            self.add(cells)
            yield line, cells
        self.note(sentence)


def counting_unread_values(
    reader: TableReader, rows: Iterable[tuple[int, list[str]]], also_read: Collection[int | None] = ()
) -> Iterator[tuple[int, list[str]]]:
    """Yield the rows of `PeopleReader.rows`; then give a notice for each unread column that has few values.

    The counts are left in `reader.lines.unread_values`. `also_read` has the indices that the caller reads by itself.
    The question on the columns of numbers, if there is one, is left in `reader.questions`.
    """
    numbers = NumberColumns(reader.header, also_read)
    yield from UnreadColumns(reader, also_read).watching(numbers.watching(rows), KEEPS_NOBODY_FROM_VOTING)
    ask_about_roll_numbers(reader, numbers)


def ask_about_roll_numbers(reader: TableReader, numbers: NumberColumns) -> None:
    """Ask about a roll's unread columns that may be its weights or, if it has no ids, its ids (BOX-24)."""
    header, left_out = reader.header, len(reader.lines.left_out)
    weights = [
        place for place, column in numbers.columns.items() if _may_be_weights(column, header, place, left_out)
    ]
    ids = [
        place
        for place, column in numbers.columns.items()
        if "voter_id" not in header.positions
        and not _rules_out_ids(_words_apart(header.headings[place]))
        and column.may_be_ids(left_out)
    ]
    numbers.ask(reader, {"weight": weights, "voter_id": ids})


def _may_be_weights(column: NumberColumn, header: Header, place: int, left_out: int) -> bool:
    """Judge a column's numbers. Those that resemble postcodes, years or ids pass only under a heading that says so."""
    words = _words_apart(header.headings[place])
    if place in header.doubts.get("weight", ()) or _QUANTITY_HEADING.search(words):
        return column.has_varying_numbers(below=inf) and not column.counts_many_lines(left_out)
    if _rules_out_ids(words) or _hints_at_ids(words) or re.search(VOTER_ID.possible, words):
        return column.has_varying_numbers() and not column.labels_lines(left_out)
    # A few people may have 1, 2 and 3 votes, but a table does not begin with them.
    counts_lines = column.counts_many_lines(left_out) or (place == 0 and column.counts_lines(left_out))
    return column.has_varying_numbers(below=_PHONE_NUMBERS_FROM) and not counts_lines


def _words_apart(heading: str) -> str:
    """Return a heading's words, also those of «PostalCode»."""
    return heading_words(_CAPITAL_IN_WORD.sub(" ", heading))


def _rules_out_ids(words: str) -> bool:
    is_label = bool(_LABEL_HEADING.search(words)) and not _hints_at_ids(words)
    return is_label or bool(_PERSONAL_HEADING.fullmatch(words))


def _hints_at_ids(words: str) -> bool:
    """Tell whether one of a heading's words would by itself be read as the ids."""
    return any(re.fullmatch(pattern, word) for pattern in VOTER_ID.similar for word in words.split())
