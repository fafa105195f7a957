# SPDX-License-Identifier: GPL-3.0-or-later
"""The reader that every table of people goes through: the roll, accounts, candidates, proxies and letters.

Spec: BOX-1, MAN-16
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from itertools import chain
from typing import Final

from evote.notices import notice, plain_notice
from evote.storage.tables.cell_shapes import cell_at, is_address
from evote.storage.tables.formats.sheet import SeveralAddresses
from evote.storage.tables.header import Column, Header
from evote.storage.tables.line_report import (
    READ_IN_DOUBT,
    LineReason,
    LineReport,
    NotedLine,
    format_lines,
    quoted,
)
from evote.storage.tables.people.doubles import Doubles, birth_place
from evote.storage.tables.people.names import split_whole_name, whole_name
from evote.storage.tables.people.stray_rows import NO_PERSON, RowShapes, is_total_row, may_be_total
from evote.storage.tables.people.table_end import TableEnd
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults

_BY_SHAPE: Final = frozenset({None, LineReason.UNLIKE, LineReason.FOOTER})
_REFUSED: Final = frozenset(
    {LineReason.TOTAL, LineReason.COUNT, LineReason.NO_ADDRESS, LineReason.SAME_ADDRESS}
)


class PeopleReader:
    """Reads the people of a table, and accounts for its other lines in `reader.lines`.

    Go through `rows` or `clean_rows`, and then call `finish`, or `settle` to ask about the doubts yourself.

    Args:
        columns: The columns to read. `Column.holds` tells which are the name, the id and so on.
        faults: Collects the bad lines.
        limit: The maximum size in bytes, also once unpacked.
        doubles: Whether to look for people who are there twice.
        is_elector: Tells whether an id is on the roll already. Its line is then a person, whatever it looks like.
        find: As for `TableReader.open`.
        is_known: For a table that can only name people of a known list: tells whether a row's cells name one. No row
            is then doubted for its shape, and a total or a footer is left out without a question.

    Attributes:
        header: How the columns were understood.

    Raises:
        ParameterError: The file is too large, or unreadable.
    """

    def __init__(
        self,
        reader: TableReader,
        columns: Sequence[Column],
        faults: Faults,
        limit: int,
        *,
        doubles: bool = True,
        is_elector: Callable[[str], bool] | None = None,
        find: Callable[..., Header] | None = None,
        is_known: Callable[[list[str]], bool] | None = None,
    ) -> None:
        self._reader, self._faults = reader, faults
        self._rows = reader.open(columns, faults, limit, find=find)
        self._is_known = is_known
        self.header = header = reader.header
        self._keep = frozenset(reader.keep_lines)
        self._id, self._name, self._first_name = map(header.place_of, ("id", "name", "first_name"))
        self._names_by_address = any(
            column.holds == "name" and column.substitutes and not column.optional for column in columns
        )
        self._strays = RowShapes(header)
        self._doubles = Doubles(has_ids=self._id is not None) if doubles else None
        self._birth = birth_place(header)
        self._doubts: dict[int, NotedLine] = {}
        self._nameless: list[int] = []
        self._is_elector, self._electors = is_elector, set[int]()

    def rows(self, is_option: Callable[[list[str]], bool] | None = None) -> Iterator[tuple[int, list[str]]]:
        """Yield the line and the raw cells of each person, with first and last name apart where they are known.

        The rows for which `is_option` holds, such as proposals, are yielded too, but not judged or counted as people.
        """
        header, report = self.header, self._reader.lines
        above = (
            (line, cells, LineReason.PERSON_ABOVE)
            for line, cells in header.above
            if line in header.people_above
        )
        for line, cells, mark in chain(above, TableEnd(self._reader).marked(self._rows)):
            if mark is LineReason.HEADINGS:
                report.left_out.append(report.noted(line, mark, cells))
                continue
            if mark is LineReason.PERSON_ABOVE and line in self._reader.skip_lines:
                report.left_out.append(report.noted(line, LineReason.SKIPPED, cells))
                continue
            if is_option and mark in _BY_SHAPE and is_option(cells) and not self._reader.is_struck(cells):
                yield line, cells
                continue
            own = cell_at(cells, self._id), cell_at(cells, self._name), cell_at(cells, self._first_name)
            address = cell_at(cells, header.address_place)
            reason: LineReason | None = mark
            if mark is None or mark in READ_IN_DOUBT:
                reason = self._reason_against(cells, own, address) or mark
            if self._is_elector and self._is_elector(own[0]):
                self._electors.add(line)
                reason = reason if reason is LineReason.STRUCK else None
            if self._is_known and reason in (LineReason.TOTAL, LineReason.FOOTER, LineReason.UNLIKE):
                if reason is not LineReason.UNLIKE and line not in self._keep and not self._is_known(cells):
                    report.left_out.append(report.noted(line, reason, cells))
                    continue
                reason = LineReason.STRUCK if self._reader.is_struck(cells) else None
            if reason and self.doubt(line, reason, cells) and reason not in READ_IN_DOUBT:
                continue
            if not self._is_known:
                self._strays.add(line, cells, own)
            if not own[1] or header.has_whole_names:
                cells = self._with_name(line, cells, own, address)  # noqa: PLW2901
                own = own[0], cell_at(cells, self._name), cell_at(cells, self._first_name)
            if self._doubles and own[1] and (address or self._id is None or self._birth is not None):
                bare = address.rpartition("<")[2].removesuffix(">")
                self._doubles.add(line, own[0], bare, whole_name(own[2], own[1]), cell_at(cells, self._birth))
            report.people += 1
            yield line, cells

    def clean_rows(self, least: int = 2) -> Iterator[tuple[int, dict[str, str]]]:
        """Verify the header, and yield each person's line and cleaned cells by column name, as `read_rows` does."""
        return self._reader.clean_rows(self.rows(), self._faults, least)

    def find_doubles_among(self, names: Iterable[tuple[int, str]]) -> None:
        """Look for doubles among these lines and whole names only, as among the candidates of one contest."""
        doubles = Doubles(has_ids=False)
        for line, name in names:
            doubles.add(line, "", "", name)
        for entry, first in doubles.find(()):
            self.doubt(entry.line, LineReason.DOUBLE, [entry.name], first)

    def _reason_against(self, cells: list[str], own: tuple[str, str, str], address: str) -> LineReason | None:
        """Return what a row by itself says against being a person."""
        header, (voter_id, name, first_name) = self.header, own
        has_first_name = first_name[:1].isalpha() and not name[:1].isdigit()
        if not (has_first_name or "@" in address) and may_be_total(cells) and self._is_total(cells):
            return LineReason.TOTAL
        if header.substituted and not _may_be_address(name) and (name or not voter_id):
            return LineReason.NO_ADDRESS
        if type(cells[0]) is SeveralAddresses:
            return LineReason.SEVERAL_ADDRESSES
        return LineReason.STRUCK if self._reader.is_struck(cells) else None

    def _is_total(self, cells: list[str]) -> bool:
        row = {column: cell_at(cells, place) for column, place in self.header.positions.items()}
        for column in self._reader.columns:
            is_own = self.header.positions.get(column.name, -1) in (self._id, self._name)
            if column.holds in ("id", "name") and is_own:
                row["voter_id" if column.holds == "id" else "name"] = cell = row.pop(column.name)
                if cell.startswith("'"):  # marked as intentional
                    return False
        return is_total_row(row)

    def doubt(self, line: int, reason: LineReason, cells: Iterable[str], first: int = 0) -> bool:
        """Note a line that may be nobody; return whether that is still open, as it is unless the person kept it."""
        report = self._reader.lines
        if line in self._keep:
            report.kept.append(report.noted(line, reason, cells, first))
            return False
        if line not in self._doubts or reason in _REFUSED:
            self._doubts[line] = report.noted(line, reason, cells, first)
        return True

    def _with_name(self, line: int, cells: list[str], own: tuple[str, str, str], address: str) -> list[str]:
        """Return a row in which the column of names has a last name, or else what the person is shown under."""
        voter_id, name, first_name = own
        if name:
            first_name, name = split_whole_name(first_name, name) if first_name else ("", name)
        elif not self._names_by_address:
            return cells
        elif first_name:
            first_name, name = "", first_name
        elif address.count("@") == 1:
            name = address
            self._nameless.append(line)
        elif self.header.program:
            name = voter_id
        cells = [*cells, *[""] * (len(self.header.headings) - len(cells))]
        for place, text in ((self._name, name), (self._first_name, first_name)):
            if place is not None:
                cells[place] = text
        return cells

    def settle(self, ignored: Iterable[int] = ()) -> LineReport:
        """Complete the report, after the last row. The `ignored` lines are excluded anyway, and raise no doubt."""
        report = self._reader.lines
        strays = [stray for stray in self._strays.strays() if stray[0] not in self._electors]
        has_doubts = strays or self._doubts or self._nameless or (self._doubles and self._doubles.has_any)
        ignored = frozenset(ignored if has_doubts else ())  # a caller may have to compute them
        for line, is_sure, cells in strays:
            reason = LineReason.COUNT if is_sure else LineReason.UNLIKE
            if line not in ignored and self.doubt(line, reason, cells):
                report.people -= is_sure
        if self._doubles:
            self._doubt_doubles(
                self._doubles,
                {
                    *ignored,
                    *(
                        line
                        for line, noted in self._doubts.items()
                        if noted.reason is not LineReason.SEVERAL_ADDRESSES
                    ),
                },
            )
        if (nameless := [line for line in self._nameless if line not in ignored]) and not self.header.program:
            notice(
                "These lines have no name, so their people are shown under their email addresses: {lines}.",
                lines=format_lines(nameless),
            )
        self._note_addresses_above()
        report.doubts = sorted(noted for line, noted in self._doubts.items() if line not in ignored)
        return report

    def _note_addresses_above(self) -> None:
        """Doubt an address above the table: it may be the secretary's, or an elector's who fits no column."""
        for line, cells in self.header.above:
            is_settled = line in self.header.people_above or line in self._reader.skip_lines
            if not is_settled and any("@" in cell for cell in cells):
                notice(
                    "Line {line} has an address, but is above the table and was left out: {text}. "
                    "If it is a person, move it into the table.",
                    line=line,
                    text=quoted(cells),
                )

    def _doubt_doubles(self, doubles: Doubles, nobody: set[int]) -> None:
        # Where an address is all that is known of a person, it cannot be two people's.
        is_sure = bool(self.header.substituted) and self._id is None
        for reason, find in (
            (LineReason.SAME_ADDRESS if is_sure else LineReason.DOUBLE, doubles.find),
            (LineReason.SAME_BIRTH, doubles.same_births),
            (LineReason.NAMESAKE, doubles.namesakes),
        ):
            for entry, first in list(find(nobody)):
                nobody.add(entry.line)
                if self.doubt(entry.line, reason, [entry.name], first):
                    self._reader.lines.people -= reason is LineReason.SAME_ADDRESS

    def finish(self, ignored: Collection[int] = (), *, strict: bool = True) -> None:
        """Settle the report without asking: add the lines that are surely nobody to the faults, and note the others.

        Unless `strict`, all are only noted. That suits an import which takes nobody but those of `is_elector`.
        """
        report, faults = self.settle(ignored), self._faults
        reasons = _REFUSED if strict else frozenset()
        refused = [noted for noted in report.doubts if noted.reason in reasons]
        # Its empty college is not what is wrong with a heading.
        faults.forget({noted.line for noted in refused})
        for noted in refused:
            faults.add(noted.line, _fault_of(noted))
        others = LineReport(doubts=[noted for noted in report.doubts if noted.reason not in reasons])
        for sentence in report.describe_left_out():
            plain_notice(sentence, has_names=True)
        for sentence in others.describe_doubts():
            notice("{remark}", remark=sentence)


def _may_be_address(cell: str) -> bool:
    """Tell whether a cell is one email address, even a mistyped one, and hides no other."""
    return cell.count("@") == 1 and (not ("," in cell or ";" in cell) or is_address(cell))


def _fault_of(noted: NotedLine) -> BadLine:
    match noted.reason:
        case LineReason.TOTAL:
            return BadLine("it looks like a total, not a person; leave it out")
        case LineReason.NO_ADDRESS:
            return BadLine("{cell!r} is not one email address", cell=noted.text)
        case LineReason.SAME_ADDRESS:
            return BadLine("voter {voter} is already on line {first}", voter=noted.text, first=noted.first)
    return NO_PERSON
