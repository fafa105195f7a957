# SPDX-License-Identifier: GPL-3.0-or-later
"""The building blocks of documents, independent of language and layout.

Spec: DOC-1
"""

from __future__ import annotations

import fractions
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal, LiteralString, TypeAlias

from evote.phrases import Phrase
from evote.record.signed_acts import TurnoutCell


@dataclass(frozen=True, slots=True)
class Ratio:
    """A non-negative fraction shown both exactly and as a decimal or percentage; a dash if the denominator is 0."""

    numerator: int
    denominator: int
    percent: bool = False
    thresholds: tuple[fractions.Fraction, ...] = ()


@dataclass(frozen=True, slots=True)
class Fraction:
    """A fraction shown only in exact form."""

    numerator: int
    denominator: int


@dataclass(frozen=True, slots=True)
class Approximation:
    """A fraction shown only as a decimal, marked if rounded. A percentage is not rounded across `thresholds`."""

    numerator: int
    denominator: int
    percent: bool = False
    thresholds: tuple[fractions.Fraction, ...] = ()


@dataclass(frozen=True, slots=True)
class DateTime:
    """A time in POSIX seconds, shown to the minute."""

    seconds: int


@dataclass(frozen=True, slots=True)
class TimeRange:
    """A time range."""

    start: int
    end: int


@dataclass(frozen=True, slots=True)
class ZoneName:
    """The name of the time zone in which times are shown."""


@dataclass(frozen=True, slots=True)
class Fingerprint:
    """A digest, to be read aloud in groups of four hexadecimal digits."""

    digest: bytes


@dataclass(frozen=True, slots=True)
class Lines:
    """Texts, each on a line of its own."""

    lines: tuple[Phrase | str, ...]


Value = (
    Phrase
    | str
    | int
    | Ratio
    | Fraction
    | Approximation
    | DateTime
    | TimeRange
    | ZoneName
    | Fingerprint
    | Lines
)
"""A value in a table or text. A `str` is shown as it is; a `Phrase` is translated."""


@dataclass(frozen=True, slots=True)
class Strong:
    """A value emphasised with bold type and a marker."""

    value: Value


Cell: TypeAlias = "Value | Strong"


@dataclass(frozen=True, slots=True)
class Column:
    """A table column. `number` aligns it for figures; `width` is its share of the spare width, or 0 to fit."""

    title: Phrase | str
    number: bool = False
    width: int = 0


@dataclass(frozen=True, slots=True)
class Table:
    """A table whose rows have one cell per column, the first being a header. `total` marks the last row as a sum."""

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
    """A paragraph of a document; `kind` selects its style."""

    text: Value
    kind: Literal["paragraph", "note", "strong", "quote", "warning"] = "paragraph"


@dataclass(frozen=True, slots=True)
class Item:
    """An item of a numbered list, with an optional command to type."""

    text: Value
    command: str = ""


@dataclass(frozen=True, slots=True)
class Items:
    """A numbered list."""

    items: tuple[Item, ...]


@dataclass(frozen=True, slots=True)
class Bar:
    """One list's bar in a chart; `share` gives its length. Lists that have `seats` are shaded like these."""

    number: int
    name: str
    value: int
    share: Approximation
    seats: bool = False


@dataclass(frozen=True, slots=True)
class BarChart:
    """A bar chart of votes, labelled with each list's name and number."""

    title: Phrase
    bars: tuple[Bar, ...]


@dataclass(frozen=True, slots=True)
class SeatChart:
    """A half circle of seats in list order, each with its list's number (0 if vacant), and a text summary."""

    title: Phrase
    seats: tuple[int, ...]
    summary: Phrase


@dataclass(frozen=True, slots=True)
class BlankLines:
    """Ruled lines to write on."""

    lines: int


@dataclass(frozen=True, slots=True)
class Signatures:
    """Signature boxes, each with a name, a role and the status of the electronic signature."""

    places: tuple[tuple[str, Value, Value], ...]


Block: TypeAlias = "Table | TurnoutByDay | Paragraph | Items | BarChart | SeatChart | BlankLines | Signatures"


@dataclass(frozen=True, slots=True)
class Section:
    """A numbered part of a chapter."""

    title: Value
    blocks: Sequence[Block]


@dataclass(frozen=True, slots=True)
class Chapter:
    """A part that starts on a new page.

    `kind` appears above the title, `lead` before the first section, and `header`, or else the title, on every page.
    """

    kind: Phrase
    title: Value
    subtitle: tuple[str, ...]
    lead: Sequence[Block]
    sections: Sequence[Section]
    header: Value = ""


@dataclass(frozen=True, slots=True)
class Caution:
    """A reason why a document is not valid: a short stamp for every page, and a sentence of explanation."""

    stamp: Phrase
    sentence: Phrase


@dataclass(frozen=True, slots=True)
class Printout:
    """A whole printable document, before translation and layout.

    Attributes:
        election: The election's title.
        cautions: Why it is not valid, if it is not.
        lead: The contents of the first page.
        fingerprint: The election id.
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


def exact_votes(votes: fractions.Fraction) -> int | Ratio:
    """Return a number of votes as an integer, or as a `Ratio` if splitting a joint list made it a fraction."""
    return votes.numerator if votes.denominator == 1 else Ratio(votes.numerator, votes.denominator)


def fingerprint_table(caption: Phrase, *digests: tuple[Phrase, bytes]) -> Table:
    """Return a table of labelled digests."""
    columns = (Column(Phrase("Fingerprint of")), Column(Phrase("SHA-256, in groups of four"), width=1))
    return Table(caption, columns, [(label, Fingerprint(digest)) for label, digest in digests])


def number_columns(*titles: Phrase) -> tuple[Column, ...]:
    """Return table columns that are aligned for figures."""
    return tuple(Column(title, number=True) for title in titles)
