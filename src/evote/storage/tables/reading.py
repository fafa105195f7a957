# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the rows of a table in any format, and reporting how it was understood.

Spec: BOX-1, MAN-16
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from gettext import NullTranslations
from itertools import chain, islice
from typing import Final, Literal

from evote.errors import verify_type
from evote.notices import collect_notices, notice, plain_notice
from evote.phrases import ENGLISH, Joined, Phrase, printable
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.column_names import ColumnName, documented_name, names_in_file
from evote.storage.tables.encoding_question import (
    accept_windows_1252,
    decode_table,
    question_on_guess,
    read_as_windows_1252,
)
from evote.storage.tables.formats.delimited_text import read_csv
from evote.storage.tables.formats.detection import read_workbook
from evote.storage.tables.formats.merged_cells import Covered
from evote.storage.tables.formats.sheet import Rows, Sheet, Struck, Unreadable
from evote.storage.tables.header import Column, Header, column_letter, heading_key
from evote.storage.tables.header_search import TITLE_LINES, find_header
from evote.storage.tables.line_report import LineReason, LineReport, quoted
from evote.storage.tables.open_questions import OpenQuestion, verify_answered
from evote.storage.tables.row_errors import BadLine, Faults
from evote.storage.tables.skipped_values import SkippedValues

_LINES_PER_REPORT: Final = 1000
_PREVIEW_ROWS: Final = 3
_MAX_HEADINGS_SHOWN: Final = 60
_NEVER_SHARED: Final = frozenset(
    {
        "voter_id",
        "voter",
        "name",
        "first_name",
        "candidate",
        "giver",
        "giver_number",
        "weight",
        "email",
        "phone",
    }
)
"""The columns in which a cell merged across rows counts once, since a repetition would add a person or votes."""


OpenChoice = Literal[
    "seats", "bonus", "namesakes", "independents-alone", "independents-together", "date-order"
]
"""What a table does not settle. The reader states the fact, and each front end offers its own way to answer."""


@dataclass
class TableReader:
    """A CSV, `.xlsx`, `.xls` or `.ods` file, and a person's choices on how to read it. Every import takes one.

    After an import, even a refused one, it tells how the file was understood.

    Attributes:
        data: The file; untrusted.
        choices: Column name -> its heading, letter or index from 0; "" to do without that column, or letters such as
            "D+E" to join several. The other columns are found by their headings and their cells.
        sheet: The sheet to read; by default the one that has the header.
        header_line: The line of the headings; by default it is searched for.
        skip_lines: Lines to leave out, such as a total.
        skip_hidden: Whether to leave out the rows that are hidden, by hand or by a filter, or struck through.
        progress: Called now and then with ("lines", done, total).
        keep_lines: Lines to read as people, although they are in doubt.
        no_header: Whether the table has no headings, so that its first line is a person; by default that is inferred.
        skip_values: Pairs of a column, named as in `choices`, and a value. The rows that have one are left out.
            "(filled)" stands for any value.
        ignore_other_columns: Answers "none of them" to the question on the unread columns and the hidden rows.
        encoding: The encoding of a text file, such as "cp1250". It answers the question on one that was guessed.
        columns: The columns that the import looked for.
        header: The header that was found.
        sheets: The names of a workbook's visible sheets, the one that was read first.
        is_sheet_unclear: Whether several sheets hold such a table, and none was chosen.
        preview: The first rows below the header.
        hidden_rows: How many hidden rows were met.
        lines: What became of the lines of a table of people.
        after_gap: The lines that follow an empty one.
        source_lines: In a list of addresses, each person counts as a line. Where that number differs from the line
            of the text, this gives the latter.
        open_choices: What the import leaves a person to settle, each with the college that it concerns, if any.
        questions: What the import could not tell. It is refused until it is made again with the answers.
    """

    data: bytes = field(repr=False)
    choices: Mapping[str, str | int] = field(default_factory=dict)
    sheet: str = ""
    header_line: int = 0
    skip_lines: Collection[int] = ()
    skip_hidden: bool = False
    progress: Callable[[str, int, int], None] | None = None
    keep_lines: Collection[int] = ()
    no_header: bool = False
    skip_values: Collection[tuple[str | int, str]] = ()
    ignore_other_columns: bool = False
    encoding: str = ""
    columns: Sequence[Column] = field(default=(), init=False)
    header: Header = field(default_factory=lambda: Header(0, (), ()), init=False)
    sheets: list[str] = field(default_factory=list, init=False)
    is_sheet_unclear: bool = field(default=False, init=False)
    preview: list[list[str]] = field(default_factory=list, init=False, repr=False)
    hidden_rows: int = field(default=0, init=False)
    lines: LineReport = field(default_factory=LineReport, init=False, repr=False)
    after_gap: set[int] = field(default_factory=set, init=False, repr=False)
    source_lines: dict[int, int] = field(default_factory=dict, init=False, repr=False)
    open_choices: dict[OpenChoice, str] = field(default_factory=dict, init=False, repr=False)
    questions: list[OpenQuestion] = field(default_factory=list, init=False, repr=False)

    def open(
        self,
        columns: Sequence[Column],
        faults: Faults,
        limit: int,
        *,
        find: Callable[..., Header] | None = None,
    ) -> Iterator[tuple[int, list[str]]]:
        """Find the header, even an incomplete one; return the line number and raw cells of each row that is not empty.

        Use it to ask about columns, or to keep faulty rows for correction. The arguments are those of `read_rows`;
        `find` replaces the search for the header, for a table whose people are already known.
        """
        self.verify_size(faults, limit)
        self.columns, self.hidden_rows, self.lines, self.after_gap = columns, 0, LineReport(), set()
        self.open_choices, self.questions = {}, []
        choices = self._choices_by_name(faults)
        may_be_list = find is None and any(column.holds == "name" for column in columns)
        find = partial(
            find or find_header,
            columns=columns,
            choices=choices,
            line=self.header_line,
            no_header=self.no_header,
        )
        try:
            sheets = read_workbook(self.data, limit)
            self.header, sheet = (
                self._choose_sheet(sheets, find)
                if sheets
                else self._read_text(find, faults, may_be_list=may_be_list)
            )
        except Unreadable as error:
            raise faults.error(error.phrase) from None
        for name in {"weight", "position"}.difference(self.header.twice):
            self.header.doubts.pop(name, None)  # such columns are judged by their cells (BOX-24)
        faults.column_names = names_in_file(columns, self.header)
        self.source_lines = sheet.source_lines
        self._note_start()
        rows = self._rows(sheet, faults)
        first = list(islice(rows, _PREVIEW_ROWS))
        self.preview = [[printable(" ".join(cell[:60].split())) for cell in cells] for _line, cells in first]
        if not any(
            "<" in cell for _line, cells in first for cell in cells
        ):  # as in «Ada Roy <ada@example.org>»
            self._note_missing_names()
        return chain(first, rows)

    def has_chosen(self, name: str) -> bool:
        """Tell whether a person has said which column this is, or that it is none."""
        also = (heading for column in self.columns if column.name == name for heading in column.also)
        keys = set(map(heading_key, (name, *also)))
        return not keys.isdisjoint(map(heading_key, self.choices))

    def _read_text(
        self, find: Callable[[Rows], Header], faults: Faults, *, may_be_list: bool
    ) -> tuple[Header, Sheet]:
        decoded = decode_table(self.data, self.encoding)
        text, encoding, is_guess = decoded
        if is_guess or (encoding == "cp1252" and not self.encoding and not accept_windows_1252(text)):
            # The question needs all the rows, and is asked even if the import stops at the header.
            with collect_notices(alone=True):
                header, sheet = read_csv(text, find, replace(faults, found=[]), may_be_list=may_be_list)
            named = (column.name for column in self.columns if column.holds in ("name", "first_name"))
            places = {header.positions[name] for name in named if name in header.positions}
            rows = (cells for _line, cells in sheet.rows)
            above = text.split("\n", header.line)[:-1]
            self.questions.append(question_on_guess(decoded, rows, places, above))
        return read_csv(text, find, faults, may_be_list=may_be_list)

    @property
    def encoding_question(self) -> OpenQuestion | None:
        """The question on the encoding of an opened table, if that was guessed."""
        return next((question for question in self.questions if question.kind == "encoding"), None)

    def verify_encoding(self, faults: Faults, *, has_option: bool) -> None:
        """Refuse an opened table whose encoding is a guess. It is for the imports that ask nothing else.

        `has_option` tells whether the person can name the encoding, or can only save the file again.
        """
        if not (question := self.encoding_question):
            return
        guess, names = next(iter(question.spellings.items()))
        if guess == "cp1252":  # mostly right, and these tables put no name on the roll or the ballot
            self.questions.remove(question)
            notice("{remark}", remark=read_as_windows_1252(names))
            return
        if not has_option:
            raise faults.error(Phrase("its encoding is unclear; in the spreadsheet, save it as 'CSV UTF-8'"))
        verify_answered([question])

    def verify_size(self, faults: Faults, limit: int) -> None:
        """Refuse a file of more than `limit` bytes."""
        verify_type("data", self.data, bytes, bytearray)
        if len(self.data) > limit:
            raise faults.error(Phrase("the file exceeds the limit of {size} MiB", size=limit >> 20))

    def _note_start(self) -> None:
        header, report = self.header, self.lines
        for line, cells in header.above:
            if line not in header.people_above:
                report.left_out.append(report.noted(line, LineReason.ABOVE, cells))
        if header.program:
            plain_notice(
                Phrase(
                    "The table has no headings, and was read as a voter file of {program}.",
                    program=header.program,
                )
            )

    def _note_missing_names(self) -> None:
        header = self.header
        if header.substituted and header.has_headings:
            plain_notice(
                Phrase(
                    "The table has no names, so people are shown under their {heading!r}.",
                    heading=header.heading_of(header.substituted[0]),
                )
            )
        elif header.substituted:
            plain_notice(Phrase("The table has no names, so people are shown under their email addresses."))

    def _choices_by_name(self, faults: Faults) -> dict[str, str | int]:
        """Return the choices under the columns' own names; a person may use any accepted heading for one."""
        names = {heading_key(heading): column.name for column in self.columns for heading in column.also}
        names |= {heading_key(column.name): column.name for column in self.columns}
        for name in self.choices:
            if heading_key(name) not in names:
                known = Joined(", ", map(ColumnName, self.columns))
                raise faults.error(
                    Phrase("{name!r} is none of the columns that are read ({known})", name=name, known=known)
                )
        return {names[heading_key(name)]: choice for name, choice in self.choices.items()}

    def _choose_sheet(self, sheets: dict[str, Sheet], find: Callable[[Rows], Header]) -> tuple[Header, Sheet]:
        headers = {}
        for name, sheet in sheets.items():
            if self.sheet in ("", name):
                top = list(islice(sheet.rows, TITLE_LINES))
                headers[name] = header = find(iter(top))
                sheet.rows = chain([row for row in top if row[0] > header.line], sheet.rows)
        if not headers:
            known = printable(", ".join(sheets))
            raise Unreadable(
                Phrase("it has no sheet {sheet!r}, but {sheets}", sheet=self.sheet, sheets=known)
            )
        best = max(
            headers, key=lambda name: (headers[name].is_known, not headers[name].missing, headers[name].score)
        )
        least = min(2, len(headers[best].positions))
        rivals = [found for found in headers.values() if found.is_known == headers[best].is_known]
        self.is_sheet_unclear = (
            sum(not found.missing and len(found.positions) >= least for found in rivals) > 1
        )
        self.sheets = [best, *(name for name in sheets if name != best)]
        return headers[best], sheets[best]

    def _rows(self, sheet: Sheet, faults: Faults) -> Rows:
        header, skipped, used = self.header, set(self.skip_lines), set[int]()
        previous: tuple[int, list[str]] | None = None
        is_after_gap = False
        try:
            values = SkippedValues(header, self.skip_values)
            for line, cells in sheet.rows:
                if self.progress and line % _LINES_PER_REPORT == 0:
                    self.progress("lines", line, sheet.length)
                if not any(map(str.strip, cells)):
                    continue
                if previous and line > previous[0] + 1:  # in a text file, a wrapped cell takes several lines
                    is_after_gap |= line > previous[0] + 1 + "".join(previous[1]).count("\n")
                previous = line, cells
                if self.skip_values and values.matches(self._with_merged(cells)):
                    skipped.add(line)
                if reason := self._reason_to_skip(line, cells, sheet, skipped):
                    self.lines.left_out.append(self.lines.noted(line, reason, cells))
                    is_after_gap &= reason is not LineReason.HEADINGS
                    continue
                if is_after_gap:
                    self.after_gap.add(line)
                    is_after_gap = False
                row = self._with_merged(cells)
                if header.fallbacks:
                    row = self._with_fallbacks(row, used)
                if header.parts:
                    row = self._with_parts(row)
                yield line, header.complete(row) if header.complete else row
        except Unreadable as error:
            raise faults.error(error.phrase) from None
        if self.progress and sheet.length >= _LINES_PER_REPORT:
            self.progress("lines", sheet.length, sheet.length)
        self.lines.skipped_by = values.places_used()
        for remark in values.describe_unused():
            notice("{remark}", remark=remark)

    def _reason_to_skip(
        self, line: int, cells: list[str], sheet: Sheet, skipped: Collection[int]
    ) -> LineReason | None:
        if self.header.is_repeated(cells):
            return LineReason.HEADINGS
        if line in skipped:
            return LineReason.SKIPPED
        if line in sheet.hidden:
            self.hidden_rows += 1
            return LineReason.HIDDEN if self.skip_hidden else None
        return LineReason.STRUCK if self.skip_hidden and self.is_struck(cells) else None

    def is_struck(self, cells: Sequence[str]) -> bool:
        """Tell whether a name in a row is struck through."""
        if Struck not in map(type, cells):
            return False
        names = (self.header.positions.get(column.name) for column in self.columns if column.holds == "name")
        places = {self.header.place_of("name"), self.header.place_of("first_name"), *names}
        return any(type(cell) is Struck for place, cell in enumerate(cells) if place in places)

    def _with_parts(self, cells: list[str]) -> list[str]:
        """Join the columns that make one name. A particle comes first, wherever its column is."""
        cells = [*cells, *[""] * (len(self.header.headings) - len(cells))]
        for place, places in self.header.parts.items():
            parts = sorted((cell_at(cells, part) for part in places), key=lambda part: not part.islower())
            cells[place] = type(cells[place])(" ".join(filter(None, parts)))
        return cells

    def _with_merged(self, cells: list[str]) -> list[str]:
        """Give a row the values of the cells that it shares with the rows above, as the sheet shows them."""
        if Covered not in map(type, cells):
            return cells
        positions = self.header.positions
        own = {place for name, place in positions.items() if name in _NEVER_SHARED}
        if (first := positions.get("first_name", len(cells))) < len(cells) and cells[first].strip():
            own -= {positions.get("name"), positions.get("candidate")}  # a family shares its name
        return [
            cell.shown
            if isinstance(cell, Covered) and cell.top > self.header.line and place not in own
            else cell
            for place, cell in enumerate(cells)
        ]

    def _with_fallbacks(self, cells: list[str], used: set[int]) -> list[str]:
        for place, other in self.header.fallbacks.items():
            cells = [*cells, *[""] * (max(place, other) + 1 - len(cells))]
            if not cells[place].strip() and cells[other].strip():
                cells[place], headings = cells[other], self.header.headings
                if place not in used:
                    plain_notice(
                        Phrase(
                            "Where {heading!r} is empty, {other!r} was read.",
                            heading=headings[place],
                            other=headings[other],
                        )
                    )
                used.add(place)
        return cells

    @property
    def is_unclear(self) -> bool:
        """Whether there is something for a person to choose: the encoding, the sheet, the first line, or a column."""
        header = self.header
        if self.encoding_question:
            return True
        return self.is_sheet_unclear or header.is_start_unclear or bool(header.missing or header.doubts)

    def verify_header(self, faults: Faults) -> None:
        """Refuse the table unless its sheet and its required and chosen columns are clear; note what is ignored."""
        header = self.header
        if self.is_sheet_unclear:
            sheets = printable(", ".join(self.sheets))
            raise faults.error(
                Phrase("several sheets hold such a table; choose one of {sheets}", sheets=sheets)
            )
        faults.column_names = names_in_file(self.columns, header)
        absent: dict[str, Phrase | str] = {
            column.name: ColumnName(column, " / ".join([column.name, *column.also[-1:]]))
            for column in self.columns
            if column.name in header.missing
        }
        absent |= {
            name: repr(choice)
            for name, choice in self._choices_by_name(faults).items()
            if choice != "" and name not in header.positions
        }
        if missing := Joined(", ", (words for name, words in absent.items() if name not in header.twice)):
            found = self.list_headings(range(len(header.headings))) or "–"
            if not header.has_headings:
                raise faults.error(
                    Phrase(
                        "it has no headings, and which column is {columns} is unclear (found: {found})",
                        columns=missing,
                        found=found,
                    )
                )
            faults.add(
                header.line,
                BadLine("the header has no column {columns} (found: {found})", columns=missing, found=found),
            )
        if twice := Joined(", ", (documented_name(self.columns, name) for name in header.twice)):
            faults.add(header.line, BadLine("the header has the column {columns} twice", columns=twice))
        faults.refuse_if_any()
        if len(self.sheets) > 1:
            notice("Only the sheet {sheet!r} was read.", sheet=self.sheets[0])
        if header.is_start_unclear:
            notice("{remark}", remark=self.describe_start())
        if header.unread:
            plain_notice(Phrase("These columns were ignored: {columns}.", columns=", ".join(header.unread)))
        for name, places in header.doubts.items():
            notice(
                "No column was read as {column}; it may be among: {found}.",
                column=documented_name(self.columns, name),
                found=self.list_headings(places),
            )

    def list_headings(self, places: Sequence[int]) -> str:
        """Return the letters and headings of these columns, to choose from; without headings, their first cells."""
        headings = self.header.headings
        if not self.header.has_headings:
            headings = [
                max((cell_at(row, place) for row in self.preview), key=bool, default="")
                for place in range(len(headings))
            ]
        return ", ".join(
            f"[{column_letter(place)}] {headings[place]}"
            for place in places[:_MAX_HEADINGS_SHOWN]
            if headings[place]
        )

    def describe_start(self) -> Phrase:
        """Say whether the first line of a table without a known heading was read as headings or as a person."""
        header = self.header
        if header.has_headings:
            return Phrase(
                "No heading is known. Line {line} was read as headings, not as a person: {text}.",
                line=header.first_line,
                text=quoted(header.headings),
            )
        return Phrase(
            "No heading is known. Line {line} was read as a person, not as headings: {text}.",
            line=header.first_line,
            text=quoted(self.preview[0] if self.preview else ()),
        )

    def describe_columns(self) -> Phrase:
        """Say which heading was read as which column."""
        names = sorted(self.header.positions, key=self.header.positions.__getitem__)
        read = (
            _HeadingAs(self.header.heading_of(name), documented_name(self.columns, name))
            for name in names
            if self.header.positions[name] not in self.header.added_places
        )
        line = self.header.line if self.header.has_headings else self.header.first_line
        return Phrase("Columns read, from line {line}: {columns}.", line=line, columns=Joined(", ", read))

    def describe_hidden_rows(self) -> Phrase:
        """Say what became of the hidden rows."""
        if self.skip_hidden:
            return Phrase(
                "{number:,} hidden row was left out.",
                "{number:,} hidden rows were left out.",
                self.hidden_rows,
            )
        return Phrase(
            "{number:,} hidden row was read.", "{number:,} hidden rows were read.", self.hidden_rows
        )

    def clean_rows(
        self, rows: Iterator[tuple[int, list[str]]], faults: Faults, least: int = 2
    ) -> Iterator[tuple[int, dict[str, str]]]:
        """Verify the header, and turn the rows that `open` returned into those of `read_rows`."""
        self.verify_header(faults)
        for line, cells in rows:
            try:
                yield line, self.header.read(cells, least)
            except BadLine as fault:
                faults.add(line, fault)
        if self.hidden_rows:
            notice("{remark}", remark=self.describe_hidden_rows())


def read_rows(
    data: bytes | TableReader, columns: Sequence[Column], faults: Faults, limit: int, *, least: int = 2
) -> Iterator[tuple[int, dict[str, str]]]:
    """Read a table; yield the line number and the cells, by column name, of each well-formed row.

    Args:
        data: CSV, `.xlsx`, `.xls` or `.ods`; untrusted.
        columns: The columns to read.
        faults: Collects the malformed rows.
        limit: Maximum size in bytes, also once unpacked.
        least: A row with fewer cells filled in is taken for a note or a total.

    Raises:
        ParameterError: The file is too large, is unreadable, or lacks a column.
    """
    reader = data if isinstance(data, TableReader) else TableReader(data)
    yield from reader.clean_rows(reader.open(columns, faults, limit), faults, least)


class _HeadingAs(Phrase):
    """A heading with the column as which it was read, unless the heading says that in the reader's language."""

    def __init__(self, heading: str, column: Phrase) -> None:
        super().__init__("")
        self._heading, self._column = heading, column

    def render(self, translations: NullTranslations = ENGLISH) -> str:
        if self._heading.casefold() == self._column.render(translations).casefold():
            return Phrase("{heading!r}", heading=self._heading).render(translations)
        return Phrase("{heading!r} as {column}", heading=self._heading, column=self._column).render(
            translations
        )
