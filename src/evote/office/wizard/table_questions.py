# SPDX-License-Identifier: GPL-3.0-or-later
"""The questions of a guided session on how to read a table of people. Each answer changes the reader's options."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress

from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.office.readers.swapped_tables import swap_hint
from evote.office.wizard.encoding_question import ask_about_encoding
from evote.office.wizard.prompts import choose, confirm, tell
from evote.phrases import Joined, Phrase, printable
from evote.storage.tables.column_names import documented_name
from evote.storage.tables.line_report import NotedLine, group_by_reason, listed
from evote.storage.tables.open_questions import OpenQuestion
from evote.storage.tables.people.column_cells import describe_group
from evote.storage.tables.reading import TableReader


def ask_about_columns(reader: TableReader) -> bool:
    """Ask for the encoding, the sheet, or one missing column; return whether there is an answer to try."""
    header = reader.header
    if ask_about_encoding(reader):  # a wrong one also garbles the headings
        return True
    if reader.is_sheet_unclear:
        reader.sheet = reader.sheets[choose("Which sheet holds the electors?", _entries(reader.sheets))]
        return True
    wanted = next(iter([*header.missing, *header.twice]), "")
    labels = {
        place: label
        for place in range(len(header.headings))
        if place not in header.positions.values() and (label := reader.list_headings([place]))
    }
    if not wanted or wanted in reader.choices or not labels or len(header.headings) < 2:
        return False
    names = [column.name for column in reader.columns]
    if hint := swap_hint(names, header.headings, lacks_column=bool(header.missing)):
        tell(hint)
    others = header.doubts.get(wanted, [])
    _choose_column(reader, wanted, labels)
    first_name = next((column.name for column in reader.columns if column.holds == "first_name"), "")
    is_name = any(column.holds == "name" and column.name == wanted for column in reader.columns)
    if is_name and first_name and first_name not in header.positions and len(others) > 1:
        _choose_column(
            reader, first_name, {place: labels[place] for place in labels if place != reader.choices[wanted]}
        )
    return True


def _choose_column(reader: TableReader, name: str, labels: dict[int, str]) -> None:
    entries = [*_entries(list(labels.values())), Phrase("None of them")]
    chosen = choose(
        Phrase("Which column is {column}?", column=documented_name(reader.columns, name)), entries
    )
    reader.choices = {**reader.choices, name: list(labels)[chosen] if chosen < len(labels) else ""}


def ask_about_lines(reader: TableReader) -> bool:
    """Ask whether the first line and the lines in doubt are people; return whether anything was asked."""
    header = reader.header
    if header.is_start_unclear:
        tell(reader.describe_start())
        reader.no_header = confirm(Phrase("Is line {line} a person?", line=header.first_line))
        reader.header_line = 0 if reader.no_header else header.first_line
        return True
    doubts = list(reader.lines.doubts)
    _settle_lines(reader, doubts)
    return bool(doubts)


def answer_open_questions(reader: TableReader, read: Callable[[], object]) -> None:
    """Try a reading that stores nothing, and again after each answer, until it leaves nothing to ask."""
    while True:
        with collect_notices(alone=True), suppress(ParameterError):  # the real reading reports both
            read()
        if not ask_open_questions(reader):
            return


def ask_open_questions(reader: TableReader) -> bool:
    """Ask the first question that the last reading left open; return whether there is an answer to try."""
    if ask_about_encoding(reader):
        return True
    if not reader.questions:
        return False
    question, label = reader.questions[0], reader.header.label
    places = list(question.samples)
    entries = [
        Phrase("None of them: the hidden rows count too")
        if question.has_hidden_rows
        else Phrase("None of them")
    ]
    entries += (
        Phrase("{column}: {values}", column=label(place), values=question.samples[place]) for place in places
    )
    if question.has_hidden_rows:
        entries.append(Phrase("The hidden rows: leave them out"))
    chosen = choose(question.text, entries)
    if chosen == 0:
        reader.ignore_other_columns = True
    elif chosen > len(places):
        reader.skip_hidden = True
    else:
        _ask_what_it_decides(reader, question, places[chosen - 1])
    return True


def _ask_what_it_decides(reader: TableReader, question: OpenQuestion, place: int) -> None:
    names = [name for name, places in question.columns.items() if place in places]
    groups = [(value, people) for own, value, people in reader.lines.unread_values if own == place]
    entries = [Phrase("Read it as {column}", column=documented_name(reader.columns, name)) for name in names]
    if groups:
        entries.append(Phrase("Leave some people out by it"))
    asked = Phrase("What is to be done with {column}?", column=reader.header.label(place))
    chosen = choose(asked, [*entries, Phrase("Something else: stop here")]) if entries else 0
    if chosen == len(entries):
        raise ParameterError(
            Joined(" ", [Phrase("The table was not imported."), question.otherwise]), check="BOX-24"
        )
    if chosen < len(names):
        reader.choices = {**reader.choices, names[chosen]: place}
        return
    for value, people in groups:
        if confirm(Phrase("Leave out: {group}?", group=describe_group(value, people))):
            reader.skip_values = [*reader.skip_values, (place, value)]


def _settle_lines(reader: TableReader, doubts: Sequence[NotedLine]) -> None:
    for reason, lines in group_by_reason(doubts).items():
        tell("{reason}: {lines}.", reason=reason.describe(len(lines)), lines=listed(lines))
        skipped = _lines_to_skip(lines)
        reader.skip_lines = {*reader.skip_lines, *skipped}
        reader.keep_lines = {*reader.keep_lines, *(noted.line for noted in lines)} - reader.skip_lines


def _lines_to_skip(lines: Sequence[NotedLine]) -> list[int]:
    if len(lines) > 1:
        entries = [Phrase("Leave them out"), Phrase("Read them as people"), Phrase("Decide line by line")]
        match choose("What is to be done with these lines?", entries):
            case 0:
                return [noted.line for noted in lines]
            case 1:
                return []
    return [noted.line for noted in lines if confirm(Phrase("Leave out {line}?", line=noted.phrase))]


def _entries(names: list[str]) -> list[Phrase]:
    return [Phrase("{name}", name=printable(name)) for name in names]
