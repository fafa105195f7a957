# SPDX-License-Identifier: GPL-3.0-or-later
"""What became of each line of a table of people that is not plainly a person.

Spec: BOX-1
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from enum import StrEnum, auto
from itertools import groupby
from typing import Final, NamedTuple

from evote.errors import ParameterError
from evote.phrases import Joined, Phrase, printable
from evote.storage.tables.formats.sheet import MAX_LINES

MAX_QUOTED: Final = 30
"""For each reason, how many lines are shown with their text. The others are given by number."""
_MAX_RANGES: Final = 1000
_MAX_TEXT: Final = 60


class LineReason(StrEnum):
    """Why a line of a table is no person, or may be none."""

    ABOVE = auto()
    HEADINGS = auto()
    SKIPPED = auto()
    HIDDEN = auto()
    TOTAL = auto()
    COUNT = auto()
    NO_ADDRESS = auto()
    SAME_ADDRESS = auto()
    DOUBLE = auto()
    STRUCK = auto()
    UNLIKE = auto()
    FOOTER = auto()
    SECOND_TABLE = auto()
    PERSON_ABOVE = auto()
    NO_PROXY = auto()
    NO_ELECTOR = auto()
    SAME_PROXY = auto()
    OTHER_NAME = auto()
    NAMESAKE = auto()
    SAME_BIRTH = auto()
    SEVERAL_ADDRESSES = auto()

    def describe(self, lines: int) -> Phrase:
        """Give the reason in words, to stand before a list of so many lines."""
        return {
            LineReason.ABOVE: Phrase(
                "This line is above the table", "These lines are above the table", lines
            ),
            LineReason.HEADINGS: Phrase(
                "This line holds headings within the table",
                "These lines hold headings within the table",
                lines,
            ),
            LineReason.SKIPPED: Phrase("You chose to skip this line", "You chose to skip these lines", lines),
            LineReason.HIDDEN: Phrase("This line is hidden", "These lines are hidden", lines),
            LineReason.TOTAL: Phrase("This line looks like a total", "These lines look like totals", lines),
            LineReason.COUNT: Phrase(
                "This line looks like a heading or a count", "These lines look like headings or counts", lines
            ),
            LineReason.NO_ADDRESS: Phrase(
                "This line is not one email address", "These lines are not email addresses", lines
            ),
            LineReason.SAME_ADDRESS: Phrase(
                "This line repeats an email address", "These lines repeat an email address", lines
            ),
            LineReason.DOUBLE: Phrase(
                "This line seems to give the same person again",
                "These lines seem to give the same people again",
                lines,
            ),
            LineReason.STRUCK: Phrase("This line is struck through", "These lines are struck through", lines),
            LineReason.UNLIKE: Phrase(
                "This line is unlike the others; check that it is a person, not one of the table's headings or counts",
                "These lines are unlike the others; check that they are people, not headings or counts",
                lines,
            ),
            LineReason.FOOTER: Phrase(
                "This line looks like a note below the table",
                "These lines look like notes below the table",
                lines,
            ),
            LineReason.SECOND_TABLE: Phrase(
                "This line is in a second table, under other headings",
                "These lines are in a second table, under other headings",
                lines,
            ),
            LineReason.PERSON_ABOVE: Phrase(
                "This line is above the table, but looks like a person",
                "These lines are above the table, but look like people",
                lines,
            ),
            LineReason.NO_PROXY: Phrase("This line gives no proxy", "These lines give no proxy", lines),
            LineReason.NO_ELECTOR: Phrase("This line names no elector", "These lines name no elector", lines),
            LineReason.SAME_PROXY: Phrase("This line repeats a proxy", "These lines repeat a proxy", lines),
            LineReason.OTHER_NAME: Phrase(
                "On this line, a name only resembles the one that the roll has for its number",
                "On these lines, a name only resembles the one that the roll has for its number",
                lines,
            ),
            LineReason.NAMESAKE: Phrase(
                "This line repeats a name with another email address; check that it is another person",
                "These lines repeat a name with another email address; check that they are other people",
                lines,
            ),
            LineReason.SAME_BIRTH: Phrase(
                "This line repeats a name and a date of birth",
                "These lines repeat a name and a date of birth",
                lines,
            ),
            LineReason.SEVERAL_ADDRESSES: Phrase(
                "This line has several email addresses, and only the first is used; "
                "if they are different people's, give each person a line",
                "These lines have several email addresses, and only the first is used; "
                "if they are different people's, give each person a line",
                lines,
            ),
        }[self]


READ_IN_DOUBT: Final = frozenset(
    {
        LineReason.DOUBLE,
        LineReason.STRUCK,
        LineReason.OTHER_NAME,
        LineReason.NAMESAKE,
        LineReason.SAME_BIRTH,
        LineReason.SEVERAL_ADDRESSES,
        LineReason.UNLIKE,
    }
)
"""Such a line may well be a person, so it is read until somebody decides otherwise."""


class NotedLine(NamedTuple):
    """A line of a table, and why it is noted.

    Attributes:
        text: Its beginning, fit to be shown; empty if too many lines have that reason.
        first: The earlier line that it repeats, or 0.
    """

    line: int
    reason: LineReason
    text: str = ""
    first: int = 0

    @property
    def phrase(self) -> Phrase:
        """The line's number and text."""
        if self.first:
            return Phrase(
                "line {line}: {text}, as on line {first}", line=self.line, text=self.text, first=self.first
            )
        return Phrase("line {line}: {fault}", line=self.line, fault=self.text)


@dataclass(slots=True)
class LineReport:
    """Accounts for every line of a table of people that is neither empty nor its header.

    Attributes:
        people: How many lines were read as people.
        left_out: The lines that are no people, or that the person chose to skip.
        doubts: The lines on which the person should decide, with `TableReader.skip_lines` or `keep_lines`.
        kept: The lines that would be in doubt, but are among `keep_lines`.
        repeated_ids: The lines that are refused because their id is on an earlier one.
        is_of_proxies: Whether `people` counts the lines that give a proxy.
        unread_values: For the unread columns that have few values: index, value and number of people.
        skipped_by: The indices of the columns by whose values people were left out, with no value in vain.
    """

    people: int = 0
    left_out: list[NotedLine] = field(default_factory=list)
    doubts: list[NotedLine] = field(default_factory=list)
    kept: list[NotedLine] = field(default_factory=list)
    is_of_proxies: bool = False
    repeated_ids: list[int] = field(default_factory=list)
    unread_values: list[tuple[int, str, int]] = field(default_factory=list)
    skipped_by: set[int] = field(default_factory=set)
    _times: Counter[LineReason] = field(default_factory=Counter, init=False, repr=False)

    def noted(self, line: int, reason: LineReason, cells: Iterable[str], first: int = 0) -> NotedLine:
        """Return the note for a line, to add to one of the lists."""
        self._times[reason] += 1
        return NotedLine(line, reason, quoted(cells) if self._times[reason] <= MAX_QUOTED else "", first)

    def describe_people(self) -> Phrase:
        """Say how many lines were read as people."""
        if self.is_of_proxies:
            return Phrase("{number:,} line gives a proxy.", "{number:,} lines give proxies.", self.people)
        return Phrase(
            "{number:,} line was read as a person.", "{number:,} lines were read as people.", self.people
        )

    def describe_left_out(self) -> Iterator[Phrase]:
        """Name the lines that are no people, by reason."""
        for reason, lines in group_by_reason(self.left_out).items():
            yield _left_out(reason, lines)

    def describe_doubts(self) -> Iterator[Phrase]:
        """Name the lines in doubt by reason, and say whether they were read."""
        for reason, lines in group_by_reason(self.doubts).items():
            if reason in READ_IN_DOUBT:
                yield Phrase(
                    "{reason}: {lines}. It was read as a person.",
                    "{reason}: {lines}. They were read as people.",
                    len(lines),
                    reason=reason.describe(len(lines)),
                    lines=listed(lines),
                )
            else:
                yield _left_out(reason, lines)


def _left_out(reason: LineReason, lines: Sequence[NotedLine]) -> Phrase:
    return Phrase(
        "{reason}: {lines}. It was left out.",
        "{reason}: {lines}. They were left out.",
        len(lines),
        reason=reason.describe(len(lines)),
        lines=listed(lines),
    )


def quoted(cells: Iterable[str]) -> str:
    """Return the beginning of a row, fit to be shown."""
    words = " ".join(cell[:_MAX_TEXT] for cell in cells if cell).split()
    return printable(" ".join(words)[:_MAX_TEXT])


def group_by_reason(lines: Iterable[NotedLine]) -> dict[LineReason, list[NotedLine]]:
    """Group noted lines by reason, each group in the order of the file."""
    groups = defaultdict(list)
    for noted in sorted(lines):
        groups[noted.reason].append(noted)
    return dict(groups)


def listed(lines: Sequence[NotedLine]) -> Phrase:
    """Name lines: with their text as far as it is known, and the others by number."""
    phrases = [noted.phrase for noted in lines if noted.text]
    if others := [noted.line for noted in lines if not noted.text]:
        phrases.append(Phrase("lines {lines}", lines=format_lines(others)))
    return Joined("; ", phrases)


def format_lines(lines: Iterable[int]) -> str:
    """Write line numbers as `parse_lines` reads them, such as "5,8-12"."""
    ranges = []
    for _, run in groupby(enumerate(sorted(set(lines))), key=lambda pair: pair[1] - pair[0]):
        first, *others = (line for _, line in run)
        ranges.append(f"{first}-{others[-1]}" if others else str(first))
    return ",".join(ranges[:_MAX_RANGES]) + (",…" if len(ranges) > _MAX_RANGES else "")


def parse_lines(text: str) -> list[int]:
    """Read line numbers such as "5, 8-12". Raises `ParameterError`."""
    ranges = []
    for item in re.findall(r"[^\s,;]+", text):
        found = re.fullmatch("([0-9]{1,7})(?:-([0-9]{1,7}))?", item)
        if not found or int(found[1]) > int(found[2] or found[1]):
            raise ParameterError(
                "{item!r} is not a line, such as 5, or a range, such as 8-12.", item=item[:20]
            )
        ranges.append(range(int(found[1]), int(found[2] or found[1]) + 1))
    if sum(map(len, ranges)) > MAX_LINES:
        raise ParameterError("A table has at most {most:,} lines.", most=MAX_LINES)
    return sorted({line for lines in ranges for line in lines})
