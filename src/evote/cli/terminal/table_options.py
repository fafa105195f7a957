# SPDX-License-Identifier: GPL-3.0-or-later
"""The options by which a command is told how to read a table, and its report on how it did."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import click

from evote.cli.terminal.console import say
from evote.cli.terminal.i18n import translated, usage_error
from evote.cli.terminal.options import combined
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.errors import ParameterError
from evote.notices import notice
from evote.office.readers.table_input import read_table_file
from evote.phrases import Joined, Phrase
from evote.storage.tables.flag_hints import flag_hints
from evote.storage.tables.line_report import parse_lines
from evote.storage.tables.reading import TableReader


def parse_choices(_context: click.Context, _option: click.Parameter, given: Sequence[str]) -> dict[str, str]:
    """Return the values of --column as `TableReader.choices`."""
    if not all("=" in choice for choice in given):
        raise click.BadParameter(translated("Write NAME=HEADING, such as name=B."))
    return {name.strip(): heading.strip() for name, _, heading in (choice.partition("=") for choice in given)}


def _parse_values(
    _context: click.Context, _option: click.Parameter, given: Sequence[str]
) -> list[tuple[str, str]]:
    if not all("=" in choice for choice in given):
        raise click.BadParameter(translated("Write HEADING=VALUE, such as Status=Lapsed."))
    return [(heading.strip(), value) for heading, _, value in (choice.partition("=") for choice in given)]


def _parse_lines(_context: click.Context, _option: click.Parameter, given: Sequence[str]) -> list[int]:
    try:
        return parse_lines(",".join(given))
    except ParameterError:
        raise click.BadParameter(translated("Write lines or ranges, such as 5,8-12.")) from None


def _parse_numbers(_context: click.Context, _option: click.Parameter, given: Sequence[str]) -> dict[int, str]:
    pairs = [answer.partition("=")[::2] for answer in given]
    if not all(line.isdecimal() and len(line) < 10 and number for line, number in pairs):
        raise usage_error("Write --number LINE=NUMBER or --number LINE=new, such as --number 5=1002.")
    return {int(line): number for line, number in pairs}


number_options = combined(
    click.option("--number", "numbers", multiple=True, callback=_parse_numbers, metavar="LINE=NUMBER",
                 help="If the roll has no ids and it is unclear who a line is: their earlier number, or new. "
                      "May be repeated."),
    click.option("--same-people", is_flag=True,
                 help="Take each unclear line for the earlier elector, if it resembles only one."),
)  # fmt: skip
"""The answers on who is who, for `with_earlier_numbers`."""

ignore_option = click.option(
    "--ignore-other-columns",
    is_flag=True,
    help="Confirm that no unread column and no hidden row decides ids, electors, votes or the candidates' order.",
)

table_options = combined(
    click.option("--column", "choices", multiple=True, callback=parse_choices, metavar="NAME=HEADING",
                 help="Read the column with this heading or letter as NAME; NAME=D+E joins two, and NAME= reads none. "
                      "May be repeated."),
    ignore_option,
    click.option("--sheet", default="", help="The workbook's sheet to read."),
    click.option("--encoding", default="", metavar="NAME",
                 help="The encoding of a CSV file, such as cp1250; by default it is detected."),
    click.option("--header-line", type=click.IntRange(0, 100), default=0,
                 help="The line of the headings; by default it is searched for."),
    click.option("--no-header", is_flag=True, help="The table has no headings: its first line is a person."),
    click.option("--skip-line", "skip_lines", multiple=True, callback=_parse_lines, metavar="LINES",
                 help="Leave out these lines, such as 5,8-12. May be repeated."),
    click.option("--skip-value", "skip_values", multiple=True, callback=_parse_values, metavar="HEADING=VALUE",
                 help="Leave out the rows with this value under this heading or letter. May be repeated."),
    click.option("--keep-line", "keep_lines", multiple=True, callback=_parse_lines, metavar="LINES",
                 help="Read these lines as people, although they are in doubt. May be repeated."),
    click.option("--skip-hidden", is_flag=True, help="Leave out the rows that are hidden or struck through."),
)  # fmt: skip
"""The options that `reading_table` takes as keyword arguments."""


@contextmanager
def reading_table(file: Path, limit: int, **options: Any) -> Iterator[TableReader]:
    """Yield a reader for a file. Afterwards say what was read, and name the options that may help."""
    reader = TableReader(read_table_file(file, limit), **options)
    try:
        yield reader
    except ParameterError as error:
        hints = list(flag_hints(reader))
        if question := reader.encoding_question:
            guess = Phrase(
                "it was read as {encoding}, which is a guess; name its encoding with --encoding",
                encoding=next(iter(question.spellings)),
            )
            hints.insert(0, guess)
            for encoding, names in question.spellings.items() if is_interactive() else ():
                say("With --encoding {encoding}, it has: {names}", encoding=encoding, names=names)
        if hints and (reason := error.phrase.values.get("reason")):
            phrase = error.phrase.filled(reason=Joined("; ", (reason, *hints)))
            raise ParameterError(phrase, check=error.check, subject=error.subject) from None
        raise
    finally:
        if reader.header.positions:
            say(reader.describe_columns())
    if reader.lines.people:
        say(reader.lines.describe_people())
    for hint in flag_hints(reader):
        notice("{remark}", remark=hint)
