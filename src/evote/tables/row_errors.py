# SPDX-License-Identifier: GPL-3.0-or-later
"""Collecting a table's errors by line number.

Spec: BOX-1, MAN-16
"""

from __future__ import annotations

from bisect import insort
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from difflib import get_close_matches
from operator import itemgetter
from typing import Final, LiteralString, Self

from evote.errors import ParameterError
from evote.phrases import Joined, Phrase

_NAMED_LINES: Final = 10
_MOST_LINES: Final = 1000


class BadLine(Exception):
    """An error in one line of a table.

    Attributes:
        column: The name of the column to correct, if it is known.
        unknown: The cell's value, if the error is that it means nothing here. Many lines then share the error.
    """

    column: str = ""
    unknown: str | None = None

    def __init__(self, template: LiteralString, **values: object) -> None:
        super().__init__(template)
        self._template, self._values = template, values

    def at(self, column: str, *, unknown: str | None = None) -> Self:
        """Set the attributes `column` and `unknown`, and return the error."""
        self.column, self.unknown = column, unknown
        return self

    @property
    def phrase(self) -> Phrase:
        """The error message for this line of a table, built on demand because a file may have a million bad lines."""
        return Phrase(self._template, **self._values)


class RepeatedId(BadLine):
    """An error for a line whose voter id is on an earlier line, so that one of the two may be left out."""

    def __init__(self, voter: str, first: int) -> None:
        super().__init__("voter {voter} is already on line {first}", voter=voter, first=first)
        self.column = "voter_id"


class UnknownName(BadLine):
    """An error for a table cell that names something unknown, such as a contest; it suggests the closest name.

    That name is looked up only when the message is read.

    Args:
        kind: The kind of thing named.
        name: Untrusted.
        known: The valid names.
    """

    def __init__(self, kind: Phrase, name: str, known: Sequence[str]) -> None:
        Exception.__init__(self, name)
        self._kind, self._name, self._known = kind, name, known

    @property
    def phrase(self) -> Phrase:
        """The error message for an unknown name, suggesting the closest known name if there is one."""
        kind, name = self._kind, self._name
        near = get_close_matches(name, self._known, 1, 0.75)
        if near:
            return Phrase(
                "there is no {kind} {name!r}; did you mean {near!r}?", kind=kind, name=name, near=near[0]
            )
        return Phrase("there is no {kind} {name!r}", kind=kind, name=name)


@dataclass(slots=True)
class Faults:
    """Collects the errors in a table's rows, so that one message can name them by line number.

    Attributes:
        refusal: The message for the whole file, containing `{reason}`.
        check: The rule id for the error.
        subject: What was to be imported.
        found: The first ten errors, with their line numbers.
        count: The number of bad lines.
    """

    refusal: LiteralString
    check: str
    subject: str
    found: list[tuple[int, BadLine]] = field(default_factory=list)
    count: int = 0

    def add(self, line: int, fault: BadLine) -> None:
        """Record an error on one line of an imported table; the thousandth error aborts the import.

        Raises:
            ParameterError: As `refuse_if_any`.
        """
        self.count += 1
        insort(self.found, (line, fault), key=itemgetter(0))
        del self.found[_NAMED_LINES:]
        if self.count == _MOST_LINES:
            self.refuse_if_any()

    def forget(self, lines: Collection[int]) -> None:
        """Drop the errors that are named for these lines, to give each a better one."""
        others = [(line, fault) for line, fault in self.found if line not in lines]
        self.count -= len(self.found) - len(others)
        self.found = others

    def error(self, reason: Phrase) -> ParameterError:
        """Return the error that rejects a whole imported table for this reason."""
        return ParameterError(self.refusal, reason=reason, check=self.check, subject=self.subject)

    def refuse_if_any(self) -> None:
        """Reject an imported table if an error was recorded for any of its lines.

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
