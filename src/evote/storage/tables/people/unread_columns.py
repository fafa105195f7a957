# SPDX-License-Identifier: GPL-3.0-or-later
"""The one question on a table of people: on its hidden rows, and the unread columns that could decide a seat.

Spec: BOX-24
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import filterfalse, islice, zip_longest
from typing import Final

from evote.notices import notice
from evote.phrases import Joined, Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.common_columns import EMAIL, PHONE, SEX
from evote.storage.tables.formats.sheet import MAX_COLUMNS
from evote.storage.tables.header import column_letter, heading_key
from evote.storage.tables.open_questions import OpenQuestion
from evote.storage.tables.people.column_cells import FEW, SAMPLE, ColumnCells
from evote.storage.tables.postal_columns import find_postal_columns
from evote.storage.tables.reading import TableReader

DOCUMENTED_DETAILS: Final = (
    "voter_id", "Matricule", "RPPS", "N° RPPS", "N° ordinal", "Civilité", "language", "Langue",
    "college", "Collège", "section", "Address", "Address line 2", "Address line 3", "Postcode", "Town", "Country",
    "Adresse", "Adresse ligne 2", "Adresse ligne 3", "Code postal", "Ville", "Pays",
)  # fmt: skip
"""The manual's headings for a person's details. Such a column counts as read, also by an import that needs none."""
_VARIANTS: Final = [heading for column in (EMAIL, PHONE, SEX) for heading in (column.name, *column.also)]
_DETAILS: Final = frozenset(map(heading_key, (*DOCUMENTED_DETAILS, *_VARIANTS)))
CHANGES_NO_RIGHT: Final = Phrase(
    "These columns were not read, so they change nobody’s rights: {columns}.", columns=""
)
_ASKED: Final = ("weight", "position", "voter_id")
"""A second column under one of their headings may be the right one."""
_BATCH: Final = 200
_MAX_NAMED: Final = 60
_Rows = Iterable[tuple[int, list[str]]]


class UnreadColumns:
    """Collects the unread columns of an opened table. Pass its people through `watching`, and then `ask`.

    Args:
        also_read: The indices that the caller reads by itself.

    Attributes:
        cells: By index.
    """

    def __init__(self, reader: TableReader, also_read: Collection[int | None] = ()) -> None:
        self._reader = reader
        self._names: list[str] = []
        header = reader.header
        read = {*header.places_read, *header.fallbacks.values(), header.address_place, *also_read}
        read |= header.places_known_as_other_than(*filterfalse(reader.has_chosen, _ASKED))
        self.cells = {
            place: ColumnCells()
            for place, heading in enumerate(() if header.program else header.headings)
            if place not in read and heading_key(heading) not in _DETAILS
        }

    def watching(self, rows: _Rows) -> Iterator[tuple[int, list[str]]]:
        """Yield the rows while collecting them. Batches keep the work for each cell out of Python."""
        batch: list[Sequence[str]] = []
        for row in rows:
            batch.append(row[1])
            if len(batch) == _BATCH:
                self.add(batch)
                batch = []
            yield row
        self.add(batch)

    def add(self, rows: Sequence[Sequence[str]]) -> None:
        """Take the cells of some people."""
        last, first = map(self._reader.header.place_of, ("name", "first_name"))
        self._names += (
            f"{cell_at(row, first)} {cell_at(row, last)}" for row in rows[: SAMPLE - len(self._names)]
        )
        by_place = list(islice(zip_longest(*rows, fillvalue=""), MAX_COLUMNS)) if self.cells else []
        for place, cells in islice(self.cells.items(), MAX_COLUMNS):
            cells.add(by_place[place] if place < len(by_place) else [""] * len(rows))

    def suspects(self, few: int = FEW) -> list[int]:
        """Return the indices of the columns that could decide something, and of those that are too many to judge."""
        return [place for place in self.cells if place >= MAX_COLUMNS or not self._is_settled(place, few)]

    def _is_settled(self, place: int, few: int) -> bool:
        cells, report = self.cells[place], self._reader.lines
        if place in report.skipped_by and not cells.are_numbers:  # those that remain may still be votes
            return True
        is_first = place == 0 and bool(self._reader.data)  # dictionaries have no lines
        return cells.numbers_lines(len(report.left_out), is_first=is_first) or cells.decide_nothing(
            self._names, few
        )

    def noting(self, rows: _Rows, sentence: Phrase) -> Iterator[tuple[int, list[str]]]:
        """Like `watching`, and then name the suspects in a notice. That is for the tables that meet no question."""
        yield from self.watching(rows)
        if suspects := self.suspects():
            notice("{remark}", remark=sentence.filled(columns=self._list(suspects)))

    def ask(
        self,
        question: Phrase,
        otherwise: Phrase,
        suspects: Sequence[int],
        meanings: Mapping[str, Sequence[int]],
    ) -> None:
        """Leave the table's question in `reader.questions`, unless it has been answered.

        Args:
            otherwise: As in `OpenQuestion`.
            meanings: The name of a column that is not read -> the suspects that may be it.
        """
        reader = self._reader
        reader.lines.unread_values = [
            (place, *group) for place in suspects for group in self.cells[place].groups
        ]
        hidden_rows = 0 if reader.skip_hidden else reader.hidden_rows
        if reader.ignore_other_columns or not (suspects or hidden_rows):
            return
        facts = []
        if suspects:
            facts.append(
                Phrase(
                    "This column was not read: {columns}.",
                    "These columns were not read: {columns}.",
                    len(suspects),
                    columns=self._list(suspects),
                )
            )
        if hidden_rows:
            facts.append(reader.describe_hidden_rows())
        meanings = {name: places for name, places in meanings.items() if places}
        reader.questions.append(
            OpenQuestion(
                "columns",
                Joined(" ", [*facts, question]),
                *_ways_to_answer(meanings, has_hidden_rows=bool(hidden_rows)),
                columns=meanings,
                samples={place: self.cells[place].describe() for place in suspects[:_MAX_NAMED]},
                otherwise=otherwise,
                has_hidden_rows=bool(hidden_rows),
            )
        )

    def _list(self, places: Sequence[int]) -> str:
        labels = [self._reader.header.label(place) for place in places[:_MAX_NAMED]]
        return ", ".join(labels) + f" (+{len(places) - _MAX_NAMED})" * (len(places) > _MAX_NAMED)


class UnreadRollColumns(UnreadColumns):
    """The same for a roll. Its question replaces the one on a heading that may be that of the ids."""

    def __init__(self, reader: TableReader, also_read: Collection[int | None] = ()) -> None:
        address = find_postal_columns(reader, {})
        address.pop("postal_country", None)  # «Land» may as well be hectares
        super().__init__(reader, [*also_read, *address.values()])
        if "voter_id" not in reader.header.twice:
            reader.header.doubts.pop("voter_id", None)

    def ask_about_roll(self) -> None:
        """Call `ask`, once all the people have been added."""
        reader = self._reader
        suspects = {place: self.cells[place] for place in self.suspects() if not self._is_answered(place)}
        header, meanings = reader.header, dict[str, Sequence[int]]()
        if self._lacks_ids and not reader.has_chosen("voter_id"):
            meanings["voter_id"] = [place for place, cells in suspects.items() if cells.are_distinct]
        if not reader.has_chosen("weight"):
            weights = [place for place, cells in suspects.items() if cells.may_be_votes]
            meanings["weight"] = sorted(weights, key=lambda place: place in meanings.get("voter_id", ()))
        # Without them, people would be shown under their addresses.
        meanings["name"] = [place for place in header.doubts.get("name", ()) if place in suspects]
        if reader.has_chosen("name") and not (
            reader.has_chosen("first_name") or "first_name" in header.positions
        ):
            meanings["first_name"] = [place for place, cells in suspects.items() if not cells.are_numbers]
        question = Phrase(
            "Does any of this give the voters’ ids, or decide who may vote or how many votes they have?"
        )
        otherwise = Phrase(
            "To decide by dates or amounts who may vote, write eligibility rules in a second table. A number of votes "
            "must be a whole number from 1."
        )
        self.ask(question, otherwise, list(suspects), meanings)

    @property
    def _lacks_ids(self) -> bool:
        return "voter_id" not in self._reader.header.positions

    def _is_answered(self, place: int) -> bool:
        """Tell whether the choice of the ids or the votes, or of none, has settled a column that can only be such."""
        reader, cells = self._reader, self.cells[place]
        if self._lacks_ids and cells.are_distinct:
            if not reader.has_chosen("voter_id"):
                return False
            if cells.are_codes:
                return True
        if not (reader.has_chosen("weight") and cells.are_quantities):
            return False
        # Beside the votes, a few numbers such as 1 and 2 may be statuses.
        return "weight" not in reader.header.positions or not cells.groups


def _ways_to_answer(meanings: Mapping[str, Sequence[int]], *, has_hidden_rows: bool) -> tuple[Phrase, Phrase]:
    """Return the advice for a program, and for a command."""
    letters = {name: column_letter(places[0]) for name, places in meanings.items()}
    arguments = [f'choices={{"{name}": "{letter}"}}' for name, letter in letters.items()]
    arguments.append('skip_values=[("HEADING", "VALUE")]')
    options = [f"--column {name}={letter}" for name, letter in letters.items()]
    options.append("--skip-value HEADING=VALUE")
    if has_hidden_rows:
        arguments.append("skip_hidden=True")
        options.append("--skip-hidden")
    return (
        Phrase(
            "If not, pass evote.office.TableReader(path.read_bytes(), ignore_other_columns=True), or leave those "
            "keys out of dictionaries. If so, give such a key its documented name, or give the reader arguments "
            "such as {arguments}.",
            arguments=", ".join(arguments),
        ),
        Phrase(
            "If not, add --ignore-other-columns. If so, answer at a terminal, which shows the values, or use the "
            "import's options, such as {options}.",
            options=", ".join(options),
        ),
    )
