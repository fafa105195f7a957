# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading CSV and its relatives, whatever their encoding and separator."""

from __future__ import annotations

import csv
import io
from collections.abc import Callable, Iterable, Sequence
from itertools import islice
from typing import Final

from evote.encoding.text_decoding import decode_text, encoding_of
from evote.notices import notice
from evote.phrases import Phrase
from evote.tables.formats.sheet import Rows, Sheet
from evote.tables.header import TITLE_LINES, Header
from evote.tables.row_errors import BadLine, Faults

_SEPARATORS: Final = ",;\t|"
_HEADER_LINES: Final = 15  # headings may be wrapped
_LONGEST_HEADER: Final = 1 << 13


def read_csv(data: bytes, find_header: Callable[[Rows], Header], faults: Faults) -> tuple[Header, Sheet]:
    """Detect the separator and the header; return the header and the rows below it."""
    text = _decode(data, faults)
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

    present = [separator for separator in _SEPARATORS if any(separator in line for line in top)]
    headers = {separator: find_header(rows_with(separator)) for separator in present or ","}
    separator, header = max(headers.items(), key=lambda found: found[1].score)
    lines.seek(0)
    return header, Sheet(
        _rows_below(header, islice(lines, header.line, None), separator, faults), text.count("\n") + 1
    )


def _decode(data: bytes, faults: Faults) -> str:
    try:
        text = decode_text(data)
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise faults.error(
            Phrase("line {line}: not UTF-8; in the spreadsheet, save it as 'CSV UTF-8'", line=line)
        ) from None
    if not (encoding := encoding_of(data)).startswith("utf"):
        notice(
            "The file was read as {encoding}, with these accents: {signs}. If they are wrong, save it as "
            "'CSV UTF-8' and load it again.",
            encoding=encoding,
            signs=" ".join(
                sorted(
                    character
                    for character in set(text)
                    if character.isprintable() and not character.isascii()
                )
            ),
        )
    return text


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
