# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading a roll from a program's dictionaries. No spreadsheet has touched them, so nothing in them is suspect.

Spec: BOX-1
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Final

from evote._core.encoding.allowed_characters import is_visible
from evote._core.encoding.text_decoding import strip_invisible_marks
from evote._core.record.attendance import MAX_VOTER_ID_LENGTH
from evote.notices import notice, plain_notice
from evote.phrases import Joined, Phrase
from evote.storage.tables.cell_text_cleaning import Verbatim, clean_cell, read_id
from evote.storage.tables.header import Column, Header
from evote.storage.tables.open_questions import verify_answered
from evote.storage.tables.people.unread_columns import UnreadRollColumns
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults

_NAMES: Final = ("name", "first_name")
_MAX_NAMED: Final = 10
_MAX_CELL_LENGTH: Final = 1_000_000
"""Below it, a long name is only shortened: a member who chooses one must not keep a vote from being made."""


class ProgramRows:
    """Dictionaries whose keys name the columns of a roll. Rows are numbered from 1.

    Attributes:
        reader: Has their keys as its header, and no data.
        given_ids: Each row's voter id, before it is tidied.
    """

    def __init__(self, rows: Sequence[Mapping[str, object]], columns: Sequence[Column]) -> None:
        keys = list(dict.fromkeys(key for row in rows for key in row))
        self._columns = [
            replace(column, optional=True) if column.name in _NAMES else column for column in columns
        ]
        self.reader = TableReader(b"")
        self.reader.header = self._header = Header(1, list(map(_text, keys)), self._columns)
        self._header.doubts.pop("weight", None)  # as in a file, such keys are judged by their values
        self._values = [[row.get(key) for key in keys] for row in rows]
        place = self._header.positions.get("voter_id")
        self.given_ids = ["" if place is None else _text(values[place]) for values in self._values]
        self._ids = _roll_ids(self.given_ids)

    def verify_keys(self, faults: Faults) -> None:
        """Raise `ParameterError` if a column is missing or has two keys; note the keys that are ignored."""
        header = self._header
        if header.twice:
            raise faults.error(Phrase("several keys stand for {columns}", columns=", ".join(header.twice)))
        if header.missing == ["contests"]:  # whoever gave names by id has never seen a row
            raise faults.error(
                Phrase(
                    "this election has several contests, so give one dictionary for each voter, with the keys "
                    "voter_id, name and contests"
                )
            )
        if missing := ", ".join(header.missing):
            found = ", ".join(header.headings) or "–"
            raise faults.error(
                Phrase("the rows have no key {columns} (found: {found})", columns=missing, found=found)
            )
        self.reader.verify_header(faults)
        for name in header.substituted:
            plain_notice(
                Phrase(
                    "The table has no names, so people are shown under their {heading!r}.",
                    heading=header.heading_of(name),
                )
            )

    def numbers(self) -> Iterator[int]:
        """Yield the number of each row that is neither empty nor a copy of the keys."""
        for number, values in enumerate(self._values, 1):
            cells = list(map(_text, values))
            if any(map(str.strip, cells)) and not (len(cells) > 1 and self._header.is_repeated(cells)):
                yield number

    def read(self, number: int) -> dict[str, str]:
        """Return a row's cells by column name, marked as intentional. Raises `BadLine`."""
        header, values = self._header, self._values[number - 1]
        row = defaultdict[str, str](str)
        for column in self._columns:
            if (place := header.positions.get(column.name)) is None:
                continue
            text = _text(values[place])
            if not text.strip() and place in header.fallbacks:
                text = _text(values[header.fallbacks[place]])
            if len(text) > _MAX_CELL_LENGTH:
                raise BadLine(
                    "{column} has more than {most} characters", column=column.name, most=_MAX_CELL_LENGTH
                )
            if column.name == "voter_id":
                text = self._ids[number - 1]
                _verify_id(values[place], text)
            else:
                text = _clean_name(text) if column.name in _NAMES else column.tidy(text)
            if column.filled and not text:
                raise BadLine("{column} has no value", column=column.name)
            row[column.name] = Verbatim(text)
        return row

    def refuse_if_any(self, bad: Mapping[int, BadLine], faults: Faults) -> None:
        """Raise `ParameterError` if there are errors, given by row number; it names up to ten voters."""
        firsts: dict[object, int] = {}
        for number, fault in bad.items():  # name each unknown value once
            firsts.setdefault(number if fault.unknown is None else (fault.column, fault.unknown), number)
        if firsts:
            raise faults.error(_first_of([self._describe(number, bad[number]) for number in firsts.values()]))

    def _describe(self, number: int, fault: BadLine) -> Phrase:
        if (voter := self.given_ids[number - 1]).strip():
            return Phrase("voter {voter!r}: {fault}", voter=voter[:MAX_VOTER_ID_LENGTH], fault=fault.phrase)
        return Phrase("row {number}: {fault}", number=number, fault=fault.phrase)

    def verify_no_question(self) -> None:
        """Raise `ParameterError` if an unread key could decide a seat (BOX-24)."""
        unread = UnreadRollColumns(self.reader)
        if unread.cells:
            unread.add([list(map(_text, self._values[number - 1])) for number in self.numbers()])
            unread.ask_about_roll()
        verify_answered(self.reader.questions)

    def note_changed_ids(self) -> None:
        """Issue a notice if some ids are not on the roll as they were given, since voters are looked up by them."""
        changes = [
            Phrase("{given!r} as {voter!r}", given=given, voter=voter)
            for given, voter in zip(self.given_ids, self._ids, strict=True)
            if voter and given != voter
        ]
        if changes:
            notice(
                "These voter ids were tidied, and must be used as they are on the roll: {changes}.",
                changes=_first_of(changes),
            )


def _text(value: object) -> str:
    if isinstance(value, list | tuple):  # of contests
        return ";".join(map(str, value))
    return "" if value is None else str(value)


def _roll_ids(given: Sequence[str]) -> list[str]:
    """Return each id as a file would give it, unless that would refuse it or merge two."""
    tidied = {text: _tidy_id(text) for text in given}
    times = Counter(tidied.values())
    return [tidied[text] if times[tidied[text]] == 1 or not text.strip() else text for text in given]


def _tidy_id(text: str) -> str:
    with suppress(BadLine):
        return read_id(clean_cell(text), "voter_id", MAX_VOTER_ID_LENGTH)
    return text if text.strip() else ""


def _verify_id(value: object, text: str) -> None:
    if not is_visible(text):  # no attendance proof could hold it (ENC-4)
        raise BadLine("the id holds a control or invisible character")
    if isinstance(value, float):
        try:
            read_id(text, "voter_id", MAX_VOTER_ID_LENGTH)
        except BadLine:  # 42.0 would never match the "42" of whoever signs in
            raise BadLine("the id is a float; give a text or an integer") from None


def _clean_name(text: str) -> str:
    """Clean a name as in a file; of one that a file may not hold, drop only the hidden characters."""
    with suppress(BadLine):
        return clean_cell(text)
    words = ("".join(filter(is_visible, word)) for word in text.split())
    return strip_invisible_marks(" ".join(filter(None, words)))


def _first_of(phrases: Sequence[Phrase]) -> Phrase:
    rest = len(phrases) - _MAX_NAMED
    return Joined("; ", [*phrases[:_MAX_NAMED], *[Phrase("and {number:,} more", number=rest)] * (rest > 0)])
