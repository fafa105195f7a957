# SPDX-License-Identifier: GPL-3.0-or-later
"""The options by which a command is told how to read a table, and its report on how it did."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import click

from evote.cli.terminal.console import say
from evote.cli.terminal.i18n import translated
from evote.cli.terminal.options import combined
from evote.errors import ParameterError
from evote.notices import notice
from evote.phrases import Joined, Phrase
from evote.storage.files import read_bounded
from evote.tables import TableReader, column_letter


def _parse_choices(_context: click.Context, _option: click.Parameter, given: Sequence[str]) -> dict[str, str]:
    if not all("=" in choice for choice in given):
        raise click.BadParameter(translated("Write NAME=HEADING, such as name=B."))
    return {name.strip(): heading.strip() for name, _, heading in (choice.partition("=") for choice in given)}


table_options = combined(
    click.option("--column", "choices", multiple=True, callback=_parse_choices, metavar="NAME=HEADING",
                 help="Read the column with this heading or letter as NAME; NAME= reads none. May be repeated."),
    click.option("--sheet", default="", help="The workbook's sheet to read."),
    click.option("--header-line", type=click.IntRange(0, 100), default=0,
                 help="The line of the headings; by default it is searched for."),
    click.option("--skip-line", "skip_lines", type=int, multiple=True,
                 help="Leave out this line, such as a total. May be repeated."),
    click.option("--skip-hidden", is_flag=True, help="Leave out the rows that are hidden, as by a filter."),
)  # fmt: skip
"""The options that `reading_table` takes as keyword arguments."""


@contextmanager
def reading_table(file: Path, limit: int, **options: Any) -> Iterator[TableReader]:
    """Yield a reader for a file. Afterwards say which columns were read, and name the options that may help."""
    reader = TableReader(read_bounded(file, limit), **options)
    try:
        yield reader
    except ParameterError as error:
        skipping = Phrase("--skip-line NUMBER leaves a line out") if "leave it out" in str(error) else None
        if (hint := _hint(reader) or skipping) and (reason := error.phrase.values.get("reason")):
            phrase = error.phrase.filled(reason=Joined("; ", (reason, hint)))
            raise ParameterError(phrase, check=error.check, subject=error.subject) from None
        raise
    finally:
        if reader.header.positions:
            say(reader.describe_columns())
    if hint := _hint(reader):
        notice("{remark}", remark=hint)
    if reader.hidden_rows and not reader.skip_hidden:
        notice("To leave hidden rows out, add: --skip-hidden")


def _hint(reader: TableReader) -> Phrase | None:
    if reader.is_sheet_unclear:
        return Phrase("the option is --sheet NAME")
    if unclear := [*reader.header.missing, *reader.header.doubts]:
        header = reader.header
        if any("@" in heading for heading in header.headings):
            return Phrase("add a first line with the headings, such as Email")
        place, *_ = header.doubts.get(unclear[0], [int(len(header.headings) > 1)])
        return Phrase(
            "choose a column by its heading or letter, as in --column {column}={letter}",
            column=unclear[0],
            letter=column_letter(place),
        )
    return None
