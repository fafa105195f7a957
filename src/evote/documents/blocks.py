# SPDX-License-Identifier: GPL-3.0-or-later
"""What a document is made of, in no language and in no layout: chapters, tables, charts, and the values in them.

Spec: DOC-1
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import LiteralString, TypeAlias

from evote.phrases import Phrase
from evote.record.turnout import TurnoutCell


@dataclass(frozen=True, slots=True)
class Ratio:
    """An exact fraction; in words both as it is and, as an aid, as a decimal number.

    Attributes:
        numerator: At least 0.
        denominator: At least 0; with 0 there is no fraction.
        percent: Whether the aid is in percent.
    """

    numerator: int
    denominator: int
    percent: bool = False


@dataclass(frozen=True, slots=True)
class Fraction:
    """The exact fraction alone."""

    numerator: int
    denominator: int


@dataclass(frozen=True, slots=True)
class Aid:
    """The decimal number of a fraction alone, marked as rounded where it is."""

    numerator: int
    denominator: int
    percent: bool = False


@dataclass(frozen=True, slots=True)
class Moment:
    """A moment in POSIX seconds, to the minute."""

    seconds: int


@dataclass(frozen=True, slots=True)
class Hours:
    """From one moment until another."""

    start: int
    end: int


@dataclass(frozen=True, slots=True)
class Zone:
    """The name of the time zone in which times are shown."""


@dataclass(frozen=True, slots=True)
class Fingerprint:
    """A digest, to be read aloud in groups of four hexadecimal digits."""

    digest: bytes


Value: TypeAlias = "Phrase | str | int | Ratio | Fraction | Aid | Moment | Hours | Zone | Fingerprint"
"""What stands in a table or a text. A `str` is data and shown as it is; a `Phrase` is in the reader's language."""


@dataclass(frozen=True, slots=True)
class Strong:
    """A value that stands out, by its weight and by a mark."""

    value: Value


Cell: TypeAlias = "Value | Strong"


@dataclass(frozen=True, slots=True)
class Column:
    """A column of a table.

    Attributes:
        title: Its head.
        number: Whether it holds numbers, which are set under each other.
        width: Share of the width that is left; 0 for as wide as it needs.
    """

    title: Phrase | str
    number: bool = False
    width: int = 0


@dataclass(frozen=True, slots=True)
class Table:
    """A table; the first cell of each row is the row's head.

    Attributes:
        caption: What it shows.
        columns: From left to right.
        rows: From top to bottom, as many cells as columns each.
        total: Whether the last row is a sum of those before.
    """

    caption: Phrase
    columns: tuple[Column, ...]
    rows: Sequence[Sequence[Cell]]
    total: bool = False


@dataclass(frozen=True, slots=True)
class TurnoutByDay:
    """Voters by hour: a narrow table for each day, in the reader's zone."""

    cells: tuple[TurnoutCell, ...]


@dataclass(frozen=True, slots=True)
class Paragraph:
    """A paragraph; `note` marks an aside."""

    text: Value
    note: bool = False


@dataclass(frozen=True, slots=True)
class Item:
    """A text of a numbered list, and a command to type, if there is one."""

    text: Value
    command: str = ""


@dataclass(frozen=True, slots=True)
class Items:
    """A numbered list."""

    items: tuple[Item, ...]


@dataclass(frozen=True, slots=True)
class Bar:
    """One bar of a chart: number and name of a list, how much, and how much of all."""

    number: int
    name: str
    value: int
    share: Aid


@dataclass(frozen=True, slots=True)
class BarChart:
    """Votes of lists as bars; every bar has its name and number beside it."""

    title: Phrase
    bars: tuple[Bar, ...]


@dataclass(frozen=True, slots=True)
class SeatChart:
    """Seats as a half circle; each carries its list's number, 0 for one that stays vacant.

    Attributes:
        title: What it shows.
        seats: Number of the list of every seat, in the order of the lists.
        summary: The same in words.
    """

    title: Phrase
    seats: tuple[int, ...]
    summary: Phrase


@dataclass(frozen=True, slots=True)
class Space:
    """Ruled lines to write on."""

    lines: int


@dataclass(frozen=True, slots=True)
class Signatures:
    """Places for signatures: name and role of each person, and what is known of their signature."""

    places: tuple[tuple[str, Value, Value], ...]


Block: TypeAlias = "Table | TurnoutByDay | Paragraph | Items | BarChart | SeatChart | Space | Signatures"


@dataclass(frozen=True, slots=True)
class Section:
    """A numbered part of a chapter."""

    title: Value
    blocks: Sequence[Block]


@dataclass(frozen=True, slots=True)
class Chapter:
    """A part of a document that begins on a new page.

    Attributes:
        kind: What it is, above the title.
        title: What it is about.
        subtitle: Lines below the title.
        lead: What stands before the first section.
        sections: Its parts, in order.
    """

    kind: Phrase
    title: Value
    subtitle: tuple[str, ...]
    lead: Sequence[Block]
    sections: Sequence[Section]


@dataclass(frozen=True, slots=True)
class Caution:
    """Why a document is not valid: in a word for every page, and in a sentence."""

    stamp: Phrase
    sentence: Phrase


@dataclass(frozen=True, slots=True)
class Paper:
    """A whole document.

    Attributes:
        title: What it is.
        event: The event.
        election: Title of the election.
        cautions: Why it is not valid, as the signed minutes of a real election are; none if it is.
        lead: What stands on the first page.
        chapters: In order.
        fingerprint: Election id.
    """

    title: Phrase
    event: str
    election: str
    cautions: tuple[Caution, ...]
    lead: Sequence[Block]
    chapters: Sequence[Chapter]
    fingerprint: bytes


def prose(sentence: LiteralString, /, **values: object) -> Paragraph:
    """Return a paragraph in the reader's language, from a template and its values."""
    return Paragraph(Phrase(sentence, **values))


def fingerprint_table(caption: Phrase, *digests: tuple[Phrase, bytes]) -> Table:
    """Return a table of labelled digests."""
    columns = (Column(Phrase("Fingerprint of")), Column(Phrase("SHA-256, in groups of four"), width=1))
    return Table(caption, columns, [(label, Fingerprint(digest)) for label, digest in digests])
