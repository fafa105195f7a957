# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading CSV and its relatives, whatever their separator."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Callable, Iterable, Sequence
from itertools import chain, islice
from typing import Final

from evote.phrases import Phrase
from evote.storage.tables.formats.address_list import is_address_list, read_address_list
from evote.storage.tables.formats.detection import verify_no_markup
from evote.storage.tables.formats.sheet import MAX_LINES, TOO_MANY_LINES, Rows, Sheet, Unreadable
from evote.storage.tables.header import Header
from evote.storage.tables.header_search import TITLE_LINES
from evote.storage.tables.row_errors import BadLine, Faults
from evote.storage.tables.voter_files import belenios_json_as_csv

_SEPARATORS: Final = ",;\t|"
_HEADER_LINES: Final = 15  # headings may be wrapped
_LONGEST_HEADER: Final = 1 << 13
_MAX_WIDTH: Final = 1 << 14  # the limit of spreadsheets
_MAX_EMPTY_CELLS: Final = 16_000_000
_NO_SEPARATOR: Final = "\x1f"
_NO_PUNCTUATION: Final = re.compile(r";(?=\S)|(?<=\D),(?=\d)|[,;](?= ?[^\s,;@]+@)")


def read_csv(
    text: str, find_header: Callable[[Rows], Header], faults: Faults, *, may_be_list: bool
) -> tuple[Header, Sheet]:
    """Detect the separator and the header; return the header and the rows below it."""
    verify_no_markup(text)
    _verify_size(text)
    if re.match(r"\s*\[\s*\{", text):
        text = belenios_json_as_csv(text)
    elif may_be_list and is_address_list(text):
        return _below_header(read_address_list(text), find_header)
    lines = io.StringIO(text)
    top = [line[:_LONGEST_HEADER] for line in islice(lines, TITLE_LINES)]

    def rows_with(separator: str) -> Rows:
        for start in range(
            len(top)
        ):  # parsing restarts at each line, since a title may have an unclosed quote
            reader = csv.reader(
                top[start : start + _HEADER_LINES], delimiter=separator, skipinitialspace=True
            )
            cells = next(reader)
            yield start + reader.line_num, cells
        # Without headings, an optional field may first appear far down, as a voter's weight does.
        if len(top) < TITLE_LINES:
            return
        lines.seek(0)
        widest = max(islice(lines, TITLE_LINES, None), key=lambda line: line.count(separator), default="")
        yield (
            TITLE_LINES + 1,
            next(csv.reader([widest[:_LONGEST_HEADER]], delimiter=separator, skipinitialspace=True)),
        )

    present = [separator for separator in _SEPARATORS if any(separator in line for line in top)]
    headers = {separator: find_header(rows_with(separator)) for separator in present or ","}

    def likelihood(separator: str) -> tuple[int, bool, int]:
        """Between headers that fit equally, prefer one whose separator goes on below it, unlike a title's commas."""
        (fit, width), line = headers[separator].score, headers[separator].line
        following = [row.strip(" \n") for row in top[line:] if row.strip()]
        # Beside a single column, a separator can only come before empty cells.
        separated = sum(separator in row if width > 1 else row.endswith(separator) for row in following)
        return fit, 2 * separated > len(following), width

    header = headers[separator := max(headers, key=likelihood)]
    lines.seek(0)
    below: Iterable[str] = islice(lines, header.line, None)
    if len(header.headings) == 1 and separator in ",;" and separator not in top[header.first_line - 1]:
        below, separator = map(_in_single_column, below), _NO_SEPARATOR
    return header, Sheet(_rows_below(header, below, separator, faults), text.count("\n") + 1)


def _below_header(sheet: Sheet, find_header: Callable[[Rows], Header]) -> tuple[Header, Sheet]:
    top = list(islice(sheet.rows, TITLE_LINES))
    header = find_header(iter(top))
    sheet.rows = chain(top[header.line :], sheet.rows)
    return header, sheet


def _in_single_column(line: str) -> str:
    """Keep commas and semicolons as text, except where no sentence has them: «Femmes;2» is two cells."""
    line = line.rstrip(",; \n")
    return line if '"' in line else _NO_PUNCTUATION.sub(_NO_SEPARATOR, line)


def _verify_size(text: str) -> None:
    """Count lines and cells before any is made, so that a refusal is quick."""
    if text.count("\n") > MAX_LINES:
        raise Unreadable(TOO_MANY_LINES)
    if (
        len(text) > _MAX_EMPTY_CELLS
        and 2 * max(text.count(2 * sign) for sign in _SEPARATORS) > _MAX_EMPTY_CELLS
    ):
        raise Unreadable(
            Phrase(
                "the file exceeds the limit of {most:,} empty cells; delete the unused columns and rows",
                most=_MAX_EMPTY_CELLS,
            )
        )
    for line in re.finditer(f"(?m)^.{{{_MAX_WIDTH},}}", text):
        if max(text.count(sign, *line.span()) for sign in _SEPARATORS) >= _MAX_WIDTH:
            raise Unreadable(Phrase("the file exceeds the limit of {most:,} columns", most=_MAX_WIDTH))


def _rows_below(header: Header, lines: Iterable[str], separator: str, faults: Faults) -> Rows:
    trimmed = (line.rstrip(" \n") + "\n" for line in lines)
    reader = csv.reader(trimmed, delimiter=separator, skipinitialspace=True, strict=True)
    unclosed = BadLine("a quotation mark is not closed at the end of its cell, or the cell is far too long")
    line = header.line + 1
    try:
        for cells in reader:
            last = header.line + reader.line_num
            if last > line and _has_merged_rows(cells, separator, header):
                faults.add(line, unclosed)
            else:
                yield line, cells
            line = last + 1
    except csv.Error:
        faults.add(line, unclosed)


def _has_merged_rows(cells: Sequence[str], separator: str, header: Header) -> bool:
    """Tell whether two stray quotation marks have merged several rows into one cell."""
    read = header.positions.values()
    return any(
        (cell if place in read else cell.partition("\n")[2]).count(separator) >= max(1, len(read) - 1)
        for place, cell in enumerate(cells)
        if "\n" in cell
    )
