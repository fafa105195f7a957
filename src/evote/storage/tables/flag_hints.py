# SPDX-License-Identifier: GPL-3.0-or-later
"""The flags by which a command's user settles what is unclear in a table."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from evote.phrases import Phrase
from evote.storage.tables.header import Header, column_letter
from evote.storage.tables.line_report import format_lines
from evote.storage.tables.reading import OpenChoice, TableReader

_CHOICE_HINTS: Final[dict[OpenChoice, Phrase]] = {
    "seats": Phrase('seats can also be given as in --seats "{college}=4"', college=""),
    "bonus": Phrase('a bonus can also be given as in --bonus-seats "{college}=2"', college=""),
    "namesakes": Phrase("if these are different people, add --namesakes"),
    "independents-alone": Phrase("if each independent stands alone, add --independents alone"),
    "independents-together": Phrase("if the independents stand together, add --independents together"),
    "date-order": Phrase("to choose how dates are read, add --month-first or --day-first"),
}


def flag_hints(reader: TableReader) -> Iterator[Phrase]:
    """Name the flags that answer each open question on a table that was read or refused."""
    header = reader.header
    if reader.is_sheet_unclear:
        yield Phrase("the option is --sheet NAME")
        return
    if header.missing or header.doubts:
        yield _column_hint(reader, header)
    if header.is_start_unclear and header.has_headings:
        yield Phrase("if line {line} is a person, add --no-header", line=header.first_line)
    elif header.is_start_unclear:
        yield Phrase(
            "if line {line} holds the headings, add --header-line {line}", line=str(header.first_line)
        )
    if lines := format_lines(noted.line for noted in reader.lines.doubts):
        yield Phrase(
            "to leave out the lines in doubt, add --skip-line {lines}, or to read them as people, --keep-line {lines}",
            lines=lines,
        )
    if lines := format_lines(reader.lines.repeated_ids):
        yield Phrase("if a repeated id is the same person again, add --skip-line {lines}", lines=lines)
    yield from choice_hints(reader)


def choice_hints(reader: TableReader) -> Iterator[Phrase]:
    """Name the flags that settle what an import has left open."""
    for choice, college in reader.open_choices.items():
        yield _CHOICE_HINTS[choice].filled(college=college)


def _column_hint(reader: TableReader, header: Header) -> Phrase:
    name, *_ = (*header.missing, *header.doubts)
    example = int(len(header.headings) > 1 and (header.has_headings or 0 in header.places_read))
    place, *others = header.doubts.get(name, [example])
    columns = {column.name: column for column in reader.columns}
    first_name = next((column.name for column in reader.columns if column.holds == "first_name"), "")
    if name in columns and columns[name].holds == "name" and others and first_name:
        # Which of the two holds the last names is unknown, so they are joined in the file's order.
        return Phrase(
            "choose the column of names, or join first and last names, as in --column {column}={letter}+{other}",
            column=name,
            letter=column_letter(place),
            other=column_letter(others[0]),
        )
    if name in header.doubts and name in columns and columns[name].optional:
        return Phrase(
            "choose a column by its heading or letter, as in --column {column}={letter}, or none with "
            "--column {column}=",
            column=name,
            letter=column_letter(place),
        )
    return Phrase(
        "choose a column by its heading or letter, as in --column {column}={letter}",
        column=name,
        letter=column_letter(place),
    )
