# SPDX-License-Identifier: GPL-3.0-or-later
"""Tables that people export from a spreadsheet as CSV: read whole, every bad line named with its number.

Spec: BOX-1, MAN-16
"""

from __future__ import annotations

import csv
import io
import unicodedata
from bisect import insort
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from difflib import get_close_matches
from operator import itemgetter
from typing import Final, LiteralString

from evote.encoding.text import decode_text
from evote.errors import ParameterError
from evote.manifest import Contest, Section
from evote.phrases import Joined, Phrase

_NAMED_LINES: Final = 10
_MOST_LINES: Final = 1000
_INVISIBLE: Final = ("Cc", "Cf", "Cs", "Co", "Cn", "Zl", "Zp")
_SEPARATORS: Final = (",", ";", "\t")


class BadLine(Exception):
    """What is wrong with one line."""

    def __init__(self, template: LiteralString, **values: object) -> None:
        super().__init__(template)
        self._template, self._values = template, values

    @property
    def phrase(self) -> Phrase:
        """The same for people; made when it is read, since a file may have a million bad lines."""
        return Phrase(self._template, **self._values)


class UnknownName(BadLine):
    """A name that is not known; the one that may have been meant is looked for when somebody reads it.

    Args:
        kind: What it should name.
        name: Untrusted.
        known: What there is.
    """

    def __init__(self, kind: Phrase, name: str, known: Sequence[Contest | Section]) -> None:
        Exception.__init__(self, name)
        self._kind, self._name, self._known = kind, name, known

    @property
    def phrase(self) -> Phrase:
        """The same for people."""
        kind, name = self._kind, self._name
        near = get_close_matches(name, [one.id for one in self._known], 1, 0.75)
        if near:
            return Phrase("there is no {kind} {name!r}; is it {near!r}?", kind=kind, name=name, near=near[0])
        return Phrase("there is no {kind} {name!r}", kind=kind, name=name)


@dataclass(slots=True)
class Faults:
    """The bad lines of a file.

    Attributes:
        refusal: What is said of the whole, with `{reason}` in it.
        check: The rule of the file.
        subject: What was to be imported.
        found: Line number and what is wrong with it, of the first ten.
        count: How many there are.
    """

    refusal: LiteralString
    check: str
    subject: str
    found: list[tuple[int, BadLine]] = field(default_factory=list)
    count: int = 0

    def add(self, line: int, fault: BadLine) -> None:
        """Note a bad line; who has noted a thousand reads no further.

        Raises:
            ParameterError: As `refuse_if_any`.
        """
        self.count += 1
        insort(self.found, (line, fault), key=itemgetter(0))
        del self.found[_NAMED_LINES:]
        if self.count == _MOST_LINES:
            self.refuse_if_any()

    def error(self, reason: Phrase) -> ParameterError:
        """Return the refusal of the whole file."""
        return ParameterError(self.refusal, reason=reason, check=self.check, subject=self.subject)

    def refuse_if_any(self) -> None:
        """Refuse the file if a line of it is bad.

        Raises:
            ParameterError: One sentence that names up to ten bad lines (BOX-1, MAN-16).
        """
        if not self.found:
            return
        named = [Phrase("line {line}: {fault}", line=line, fault=fault.phrase) for line, fault in self.found]
        if self.count == _MOST_LINES:
            named.append(Phrase("and so on, in {number} lines or more", number=_MOST_LINES))
        elif (rest := self.count - len(named)) > 0:
            named.append(Phrase("and {number} more bad line", "and {number} more bad lines", rest))
        raise self.error(Joined("; ", named))


def read_rows(
    data: bytes, columns: Sequence[str], faults: Faults, limit: int
) -> Iterator[tuple[int, list[str]]]:
    """Yield line number and cells, without spaces around them, of every line that has the right shape.

    Args:
        data: CSV in UTF-8, with commas, semicolons or tabs as its first line has them; untrusted.
        columns: What the first line must be.
        faults: Takes the lines of another shape.
        limit: Greatest size in bytes.

    Raises:
        ParameterError: It is too long, no text in UTF-8, or has another first line (BOX-1, MAN-16).

    Spec: BOX-1, MAN-16
    """
    if len(data) > limit:
        raise faults.error(Phrase("the file is longer than the {size} MiB allowed", size=limit >> 20))
    text = _text(data, faults)
    separator = _separator(text, len(columns))
    reader = csv.reader(io.StringIO(text, newline=""), delimiter=separator, strict=True)
    try:
        _verify_header(next(reader, []), columns, faults)
        for row in reader:
            try:
                yield reader.line_num, _cells(row, len(columns))
            except BadLine as fault:
                faults.add(reader.line_num, fault)
    except csv.Error as error:
        faults.add(reader.line_num, BadLine("{problem}", problem=str(error)))


def _text(data: bytes, faults: Faults) -> str:
    try:
        return decode_text(data)
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise faults.error(
            Phrase("line {line}: not UTF-8; in the spreadsheet, save it as «CSV UTF-8»", line=line)
        ) from None


def _separator(text: str, columns: int) -> str:
    """Return what stands between columns: spreadsheets write a semicolon where the comma is the decimal sign."""
    first = text.partition("\n")[0]
    return next((one for one in _SEPARATORS if first.count(one) >= columns - 1), ",")


def _verify_header(first: list[str], columns: Sequence[str], faults: Faults) -> None:
    cells = [cell.strip() for cell in first]
    if cells == list(columns):
        return
    while cells and not cells[-1]:
        cells.pop()
    if cells == list(columns):
        raise faults.error(Phrase("line 1: there are empty columns at its end; delete them in the sheet"))
    raise faults.error(Phrase("line 1: the first line must be {columns}", columns=",".join(columns)))


def _cells(row: list[str], columns: int) -> list[str]:
    cells = [_visible(cell).strip() for cell in row]
    if not any(cells):
        raise BadLine("it is empty; delete it")
    if len(cells) > columns and not any(cells[columns:]):
        raise BadLine("there are empty columns at its end; delete them in the sheet")
    if len(cells) != columns:
        raise BadLine(
            "{found} columns instead of {wanted}; a field that holds the separator stands in quotation marks",
            found=len(cells),
            wanted=columns,
        )
    return cells


def _visible(text: str) -> str:
    if not text.isprintable() and any(unicodedata.category(one) in _INVISIBLE for one in text):
        raise BadLine("a field holds a control or invisible character")
    return text
