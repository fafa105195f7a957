# SPDX-License-Identifier: GPL-3.0-or-later
"""Collecting a table's errors by line number.

Spec: BOX-1, MAN-16
"""

from __future__ import annotations

from array import array
from bisect import insort
from collections.abc import Callable, Collection, Hashable, Iterator, MutableSequence, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from difflib import get_close_matches
from operator import itemgetter
from typing import Final, LiteralString, Self

from evote.errors import ParameterError
from evote.phrases import Joined, Phrase

WHOLE_TABLE: Final = 0
"""The line number for an error that belongs to no line."""
_MOST_CAUSES: Final = 1000
_MOST_LINES: Final = 200_000
_MOST_RANGES: Final = 5000
_MOST_NAMES: Final = 30
_MAX_NAME: Final = 200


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

    def cause(self) -> Hashable:
        """Return a key that is equal for errors with the same message."""
        return self._template, *map(str, self._values.values())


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
        self._kind, self._name, self._known = kind, name[:_MAX_NAME], known

    def cause(self) -> Hashable:
        """Return a key that is equal for errors about the same name."""
        return str(self._kind), self._name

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


class NoneOf(UnknownName):
    """An error for an unknown name among a few, such as a body's sections; it lists the valid ones.

    It suggests none: «Cardiologie» is spelt like «Radiologie», but belongs to «Médecine».
    """

    @property
    def choices(self) -> list[str]:
        """The valid names."""
        return list(dict.fromkeys(self._known))

    @property
    def phrase(self) -> Phrase:
        """The error message, with the valid names."""
        known = self.choices
        names = ", ".join([*known[:_MOST_NAMES], *["…"] * (len(known) > _MOST_NAMES)])
        unknown = Phrase("there is no {kind} {name!r}", kind=self._kind, name=self._name)
        return Phrase("{unknown}; write one of {names}", unknown=unknown, names=names)


@dataclass(slots=True)
class Faults:
    """Collects the errors in a table's rows, so that one message can name them by line number.

    Attributes:
        refusal: The message for the whole file, containing `{reason}`.
        check: The rule id for the error.
        subject: What was to be imported.
        found: The first 1,000 errors, with their line numbers.
        count: The number of errors on all lines.
        column_names: What the message calls each column; the table's reader fills it in.
    """

    refusal: LiteralString
    check: str
    subject: str
    found: list[tuple[int, BadLine]] = field(default_factory=list)
    count: int = 0
    column_names: dict[str, Phrase | str] = field(default_factory=dict, init=False, repr=False)
    _causes: dict[Hashable, tuple[BadLine, MutableSequence[int]]] = field(
        default_factory=dict, init=False, repr=False
    )

    def __post_init__(self) -> None:
        for line, fault in self.found:
            self._group(line, fault)

    def _group(self, line: int, fault: BadLine) -> BadLine:
        """Note the line under its cause, and return the one error that is kept for all those lines."""
        kept, lines = self._causes.setdefault(fault.cause(), (fault, array("q")))
        lines.append(line)
        return kept

    @property
    def bad_lines(self) -> set[int]:
        """The lines that have an error."""
        return {line for _, lines in self._causes.values() for line in lines}

    def add(self, line: int, fault: BadLine) -> None:
        """Record an error on one line of an imported table; 1,000 different errors, or 200,000 in all, end the import.

        Raises:
            ParameterError: As `refuse_if_any`.
        """
        self.count += 1
        insort(self.found, (line, self._group(line, fault)), key=itemgetter(0))
        del self.found[_MOST_CAUSES:]
        if self._is_full:
            self.refuse_if_any()

    @contextmanager
    def on_line(self, line: int) -> Iterator[None]:
        """Record a `BadLine` that ends the block, so that the line's other checks can still run."""
        try:
            yield
        except BadLine as fault:
            self.add(line, fault)

    @property
    def _is_full(self) -> bool:
        return len(self._causes) >= _MOST_CAUSES or self.count >= _MOST_LINES

    def forget(self, lines: Collection[int]) -> None:
        """Drop the errors that are named for these lines, to give each a better one."""
        if not lines:
            return
        causes, self._causes, self.found, self.count = self._causes, {}, [], 0
        for fault, own in causes.values():
            for line in own:
                if line not in lines:
                    Faults.add(self, line, fault)

    def error(self, reason: Phrase) -> ParameterError:
        """Return the error that rejects a whole imported table for this reason."""
        return ParameterError(self.refusal, reason=reason, check=self.check, subject=self.subject)

    def _with_heading(self, fault: Phrase) -> Phrase:
        heading = self.column_names.get(str(fault.values.get("column")))
        return fault.filled(column=heading) if heading else fault

    def refuse_if_any(self) -> None:
        """Reject an imported table if an error was recorded for any of its lines.

        Raises:
            ParameterError: One sentence that gives each cause, with all its lines (BOX-1, MAN-16).
        """
        if self.found:
            raise self.error(Joined("; ", self.describe()))

    def describe(self, but: Callable[[BadLine], object] = lambda _fault: False) -> list[Phrase]:
        """Give each cause with its lines, except the errors for which `but` holds."""
        causes = [(_ranges(lines), fault) for fault, lines in self._causes.values() if not but(fault)]
        causes.sort(key=lambda cause: cause[0][0].start)
        is_too_long = sum(len(ranges) for ranges, _ in causes) > _MOST_RANGES
        most = _MOST_RANGES // len(causes) if is_too_long else _MOST_RANGES
        named = [_describe(ranges, self._with_heading(fault.phrase), most) for ranges, fault in causes]
        if self._is_full:
            named.append(Phrase("and so on, in {number:,} lines or more", number=len(self.bad_lines)))
        return named


def _ranges(lines: Sequence[int]) -> list[range]:
    ranges: list[range] = []
    for line in sorted(lines):
        start = ranges.pop().start if ranges and line <= ranges[-1].stop else line
        ranges.append(range(start, line + 1))
    return ranges


def _describe(ranges: Sequence[range], fault: Phrase, most: int) -> Phrase:
    """Say which lines have an error; beyond `most` ranges, only how many."""
    if len(ranges) == len(ranges[0]) == 1:
        line = ranges[0].start
        return fault if line == WHOLE_TABLE else Phrase("line {line}: {fault}", line=line, fault=fault)
    lines = ", ".join(f"{run[0]}-{run[-1]}" if len(run) > 1 else str(run[0]) for run in ranges[:most])
    if rest := sum(map(len, ranges[most:])):
        return Phrase("lines {lines} and {rest:,} more: {fault}", lines=lines, rest=rest, fault=fault)
    return Phrase("lines {lines}: {fault}", lines=lines, fault=fault)
