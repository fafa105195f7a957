# SPDX-License-Identifier: GPL-3.0-or-later
"""The building blocks of documents, independent of language and layout.

Spec: DOC-1
"""

from __future__ import annotations

import fractions
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any, Literal, LiteralString, TypeAlias, TypeVar, overload

from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import TurnoutCell
from evote.phrases import Phrase

_Row = TypeVar("_Row")


@dataclass(frozen=True, slots=True)
class Fraction:
    """A fraction that a document prints only in exact form, such as 4/7."""

    numerator: int
    denominator: int


@dataclass(frozen=True, slots=True)
class Approximation:
    """A fraction that a document prints only as a decimal or percentage, preceded by "≈" if it is rounded.

    A percentage is not rounded across `thresholds`.
    """

    numerator: int
    denominator: int
    percent: bool = False
    thresholds: tuple[fractions.Fraction, ...] = ()


@dataclass(frozen=True, slots=True)
class Ratio(Approximation):
    """A non-negative fraction shown both exactly and as a decimal or percentage; a dash if the denominator is 0."""


@dataclass(frozen=True, slots=True)
class DateTime:
    """A date and time in POSIX seconds, which a document prints to the minute."""

    seconds: int


@dataclass(frozen=True, slots=True)
class TimeRange:
    """A span of time to print in a document, from `start` to `end` in POSIX seconds."""

    start: int
    end: int


@dataclass(frozen=True, slots=True)
class ZoneName:
    """A placeholder that a document prints as the name of its time zone."""


@dataclass(frozen=True, slots=True)
class Fingerprint:
    """A hash digest that a document prints in groups of four hexadecimal digits, for reading aloud."""

    digest: bytes


@dataclass(frozen=True, slots=True)
class Lines:
    """Several texts that a document prints one below the other."""

    lines: tuple[Phrase | str, ...]


Value = Phrase | str | int | Fraction | Approximation | DateTime | TimeRange | ZoneName | Fingerprint | Lines
"""A value in a table or text. A `str` is shown as it is; a `Phrase` is translated."""


@dataclass(frozen=True, slots=True)
class Strong:
    """A value that a document emphasises with bold type and a marker."""

    value: Value


Cell: TypeAlias = "Value | Strong"


@dataclass(frozen=True, slots=True)
class Column:
    """A table column. `number` aligns it for figures; `width` is its share of the spare width, or 0 to fit."""

    title: Phrase | str
    number: bool = False
    width: int = 0


@dataclass(frozen=True, slots=True)
class RollRows(Sequence[_Row]):
    """The rows of a list that grows with the roll, each made when it is read. A chapter has at most one such list."""

    electors: Sequence[Any]
    row_of: Callable[[Any], _Row]

    def __len__(self) -> int:
        return len(self.electors)

    @overload
    def __getitem__(self, index: int) -> _Row: ...
    @overload
    def __getitem__(self, index: slice) -> list[_Row]: ...
    def __getitem__(self, index: int | slice) -> _Row | list[_Row]:
        if isinstance(index, slice):
            return [self.row_of(elector) for elector in self.electors[index]]
        return self.row_of(self.electors[index])


@dataclass(frozen=True, slots=True)
class Table:
    """A table in a document; each row has one cell per column, and its first cell is the row's header.

    `total` marks the last row as a sum. A `wide` table scrolls sideways on a narrow screen.
    """

    caption: Phrase
    columns: tuple[Column, ...]
    rows: Sequence[Sequence[Cell]]
    total: bool = False
    wide: bool = False


@dataclass(frozen=True, slots=True)
class TurnoutByDay:
    """The number of voters per hour, printed as one narrow table for each day in the reader's time zone."""

    cells: tuple[TurnoutCell, ...]


@dataclass(frozen=True, slots=True)
class Paragraph:
    """A paragraph of a document; `kind` selects its style."""

    text: Value
    kind: Literal["paragraph", "note", "strong", "quote", "warning", "heading"] = "paragraph"


@dataclass(frozen=True, slots=True)
class Item:
    """An item of a numbered list, with an optional command to type."""

    text: Value
    command: str = ""


@dataclass(frozen=True, slots=True)
class Items:
    """A numbered list in a document."""

    items: tuple[Item, ...]


@dataclass(frozen=True, slots=True)
class Bar:
    """One candidate list's bar in a chart of votes; `share` gives its length.

    If `seats` is true, the bar has the same shade as the list's seats in the seat chart.
    """

    number: int
    name: str
    value: int
    share: Approximation
    seats: bool = False


@dataclass(frozen=True, slots=True)
class BarChart:
    """A bar chart of votes, labelled with each candidate list's name and number."""

    title: Phrase
    bars: tuple[Bar, ...]


@dataclass(frozen=True, slots=True)
class SeatChart:
    """A half-circle chart of seats, with a text summary; `seats` has the number of each seat's list, or 0 if vacant."""

    title: Phrase
    seats: tuple[int, ...]
    summary: Phrase


@dataclass(frozen=True, slots=True)
class ProfileChart:
    """A chart of merit profiles: each option's name and its votes for each of the `grades`, best first."""

    title: Phrase
    grades: tuple[str, ...]
    profiles: tuple[tuple[str, tuple[int, ...]], ...]


@dataclass(frozen=True, slots=True)
class BlankLines:
    """Empty ruled lines in a document, to be filled in by hand."""

    lines: int


@dataclass(frozen=True, slots=True)
class Signatures:
    """Boxes for handwritten signatures, each with a person's name, role, and whether they signed electronically."""

    places: tuple[tuple[Value, Value, Value], ...]


@dataclass(frozen=True, slots=True)
class FormCell:
    """A cell of a form, with a `note` in small type. `tick` labels a box to tick; nobody writes in a `closed` cell."""

    text: Value = ""
    note: Value = ""
    tick: Value = ""
    closed: bool = False
    strong: bool = False
    indented: bool = False


@dataclass(frozen=True, slots=True)
class FormRow:
    """A row of a form. If the `boxes` outnumber the columns after the `labels`, they take several lines."""

    labels: Sequence[FormCell]
    boxes: Sequence[FormCell]


@dataclass(frozen=True, slots=True)
class Form:
    """A ruled table to fill in by hand. Every column has a width; `tall` rows have room for a signature."""

    caption: Phrase
    columns: tuple[Column, ...]
    rows: Sequence[FormRow]
    tall: bool = False


@dataclass(frozen=True, slots=True)
class Contents:
    """A table of contents: a link to each chapter, with its page in a PDF."""


Block: TypeAlias = (
    "Table | TurnoutByDay | Paragraph | Items | BarChart | SeatChart "
    "| ProfileChart | BlankLines | Signatures | Form | Contents"
)


@dataclass(frozen=True, slots=True)
class Section:
    """A section of a document's chapter."""

    title: Value
    blocks: Sequence[Block]


@dataclass(frozen=True, slots=True)
class Chapter:
    """A chapter of a document, which starts on a new page.

    `kind` appears above the title, `lead` before the first section, and `header`, or else the title, on every page.
    Its sections are not `numbered` if questions are among them: their titles often bear the agenda's own numbers.
    """

    kind: Phrase
    title: Value
    subtitle: tuple[str, ...]
    lead: Sequence[Block]
    sections: Sequence[Section]
    header: Value = ""
    numbered: bool = True


@dataclass(frozen=True, slots=True)
class Caution:
    """A reason why a document is not valid: a short stamp for every page, and a sentence of explanation."""

    stamp: Phrase
    sentence: Phrase


@dataclass(frozen=True, slots=True)
class Printout:
    """A whole printable document, before translation and layout.

    Attributes:
        cautions: Why it is not valid, if it is not.
        lead: The contents of the first page.
        compact: Whether to use less space between blocks, and smaller signature boxes.
        footer: A label and a digest that every page bears in full, in place of the election id's first digits.
    """

    title: Phrase
    election: PublicElection
    cautions: tuple[Caution, ...]
    lead: Sequence[Block]
    chapters: Sequence[Chapter]
    compact: bool = False
    footer: tuple[Phrase, bytes] | None = None


def mode_cautions(election: PublicElection) -> tuple[Caution, ...]:
    """Return the caution that every document of a test election carries; none for a real election."""
    test = Caution(Phrase("TEST"), Phrase("This is a test election: it binds nobody."))
    return (test,) if election.manifest.mode == "TEST" else ()


def prose(sentence: LiteralString, /, **values: object) -> Paragraph:
    """Return a paragraph in the reader's language, from a template and its values."""
    return Paragraph(Phrase(sentence, **values))


def exact_votes(votes: fractions.Fraction) -> int | Ratio:
    """Return a vote count as an integer, or as a `Ratio` if dividing a joint list's votes made it a fraction."""
    return votes.numerator if votes.denominator == 1 else Ratio(votes.numerator, votes.denominator)


def fingerprint_table(caption: Phrase, *digests: tuple[Phrase, bytes]) -> Table:
    """Return a document table of SHA-256 digests, each with a label that says what it is the digest of."""
    columns = (Column(Phrase("Fingerprint of")), Column(Phrase("SHA-256, in groups of four"), width=1))
    return Table(caption, columns, [(label, Fingerprint(digest)) for label, digest in digests])


def number_columns(*titles: Phrase) -> tuple[Column, ...]:
    """Return table columns that are aligned for figures."""
    return tuple(Column(title, number=True) for title in titles)
