# SPDX-License-Identifier: GPL-3.0-or-later
"""Making the electoral roll from a table of people. Bad lines are reported and prevent the whole import.

BOX-1: The roll is a table of at most 256 MiB, with each voter once, under an id of 1 to 255 characters and a name of
at most 200. Each voter has at least one contest of the manifest, and in each a section of that contest and a whole
weight from 1 to 1,000,000.

Spec: BOX-1
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from evote._core.manifest.model import Election
from evote._core.record.roll import Roll
from evote.errors import ParameterError
from evote.notices import notice, plain_notice
from evote.office.readers.doubts import collect_doubts, in_all_languages
from evote.office.readers.roll.builder import (
    MAX_NAME,
    RollBuilder,
    is_for_doctors,
    person_name,
)
from evote.office.readers.roll.eligibility_rules import EligibilityRules
from evote.office.readers.roll.numbering import FIRST_VOTER_NUMBER
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.roll.program_rows import ProgramRows
from evote.office.readers.roll.unknown_labels import UnknownLabelsError
from evote.office.readers.swapped_tables import note_swap
from evote.office.readers.table_input import Table, is_program_rows, list_rows, table_reader
from evote.phrases import Joined, Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.cell_text_cleaning import Verbatim
from evote.storage.tables.open_questions import verify_answered
from evote.storage.tables.people.personal_columns import PersonalColumns
from evote.storage.tables.people.reader import PeopleReader
from evote.storage.tables.people.rpps import RepeatedRpps, rpps_place
from evote.storage.tables.people.unread_columns import UnreadRollColumns
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults, RepeatedId

MAX_ROLL_BYTES: Final = 256 << 20
"""The size limit of a table of electors, also once unpacked."""


def read_roll(
    table: Table,
    election: Election,
    rules: EligibilityRules | None = None,
    *,
    numbering: bool = False,
    verbatim: bool = False,
    month_first: bool | None = None,
) -> PreparedRoll:
    """Read an electoral roll, and change nothing: look at the result, then give it to `Office.import_roll`.

    Args:
        table: At most 256 MiB; untrusted. Dictionaries are read as by `Office.import_roll`.
        rules: Decide who is an elector, and for which ballots.
        numbering: Number the voters from 1001 if no column even resembles their ids, or none is chosen. At the
            import, those of an earlier roll get their numbers back.
        verbatim: Leave ids and names untidied, to compare them with a roll imported that way. Nothing is asked.
        month_first: Whether 9/3/2026 in the table is 3 September. By default it is 9 March, and a notice names those
            for whom that matters, unless another date proves it.

    Raises:
        ParameterError: There are bad lines, which are all named (BOX-1), or a question is open (BOX-24).

    Spec: BOX-1
    """
    builder = RollBuilder(election, rules, month_first=month_first)
    with collect_doubts() as doubts:
        prepared = _read_table(table, election, builder, numbering=numbering, verbatim=verbatim)
    return replace(prepared, doubts=tuple(doubts))


def _read_table(
    table: Table, election: Election, builder: RollBuilder, *, numbering: bool, verbatim: bool
) -> PreparedRoll:
    if not verbatim and is_program_rows(table):
        table = list_rows(table)
        if not table:
            raise roll_faults().error(Phrase("it names no voter"))
        rows = ProgramRows(table, builder.columns)
        if not numbering or "voter_id" in rows.reader.header.positions:
            return _read_program_rows(rows, builder)
    reader, faults = table_reader(table, MAX_ROLL_BYTES), roll_faults()
    try:
        people = None if verbatim else _open(reader, builder, election, faults)
        prepared = _read_file(reader, people, builder, faults, numbering=numbering)
    except ParameterError as error:
        if not (labels := builder.unknown_labels()):
            raise
        refusal = UnknownLabelsError(error.phrase, check=error.check, subject=error.subject)
        advice = Phrase("import it again in a terminal, and say what each unknown label means")
        refusal.labels = labels
        refusal.brief = faults.error(Joined("; ", [*faults.describe(but=builder.is_unknown_label), advice]))
        raise refusal from None
    if not verbatim:
        verify_answered(reader.questions)
    return prepared


def _open(reader: TableReader, builder: RollBuilder, election: Election, faults: Faults) -> PeopleReader:
    """Find a table's columns. Of several that may hold doctors' ids, that of RPPS numbers does."""
    people = PeopleReader(reader, builder.columns, faults, MAX_ROLL_BYTES)
    note_swap(reader)
    place, doubts = rpps_place(reader.header), reader.header.doubts.get("voter_id", ())
    if place is None or place not in doubts or reader.is_sheet_unclear or not is_for_doctors(election):
        return people
    reader.choices = {**reader.choices, "voter_id": place}
    return PeopleReader(reader, builder.columns, faults, MAX_ROLL_BYTES)


def _read_program_rows(rows: ProgramRows, builder: RollBuilder) -> PreparedRoll:
    faults, header = roll_faults(), rows.reader.header
    header.missing += ["voter_id"] * ("voter_id" not in header.positions)
    header.missing += ["contests"] * builder.lacks_colleges(rows.reader)
    rows.verify_keys(faults)
    bad: dict[int, BadLine] = {}
    seen: set[str] = set()
    for number in rows.numbers():
        voter_id = ""
        try:
            row = rows.read(number)
            voter_id = row["voter_id"]
            if len(name := person_name(row)) > MAX_NAME:
                row.update(first_name="", name=Verbatim(name[:MAX_NAME].rstrip()))
            builder.add(number + header.line, row, exact_id=True, is_person=True)
        except BadLine as fault:
            is_repeated = fault.column == "voter_id" and voter_id and voter_id in seen
            bad[number] = BadLine("this id is given twice") if is_repeated else fault
        seen.add(voter_id)
    rows.refuse_if_any(bad, faults)
    prepared = builder.result()
    _verify_result(prepared, faults, rows.reader)
    rows.note_changed_ids()
    rows.verify_no_question()
    return prepared


def _read_file(
    reader: TableReader, people: PeopleReader | None, builder: RollBuilder, faults: Faults, *, numbering: bool
) -> PreparedRoll:
    """Read the rows of a file; verbatim, without `people`."""
    verbatim, personal, rpps = people is None, PersonalColumns(reader.header), dict[int, str]()
    unread = None
    if people is None:
        columns = [replace(column, tidy=lambda cell: Verbatim(cell.strip())) for column in builder.columns]
        cells = reader.open(columns, faults, MAX_ROLL_BYTES)
    else:
        rows = people.rows()
        if numbering or "voter_id" in reader.header.positions:  # otherwise the refusal names the possible ids
            unread = UnreadRollColumns(reader, [rpps_place(reader.header)])
            rows = unread.watching(rows)
        cells = _noting(personal.watching(rows), rpps_place(reader.header), rpps)
    header = reader.header
    builder.headings = {name: header.heading_of(name) for name in header.positions}
    is_numbered = "voter_id" not in header.positions
    raw, numbered = dict[int, list[str]](), dict[str, tuple[int, str, str, str]]()
    if is_numbered:
        cells = _keeping(cells, raw)
    header.missing += ["voter_id"] * (is_numbered and (not numbering or "voter_id" in header.doubts))
    header.missing += ["contests"] * builder.lacks_colleges(reader)
    for number, (line, row) in enumerate(
        reader.clean_rows(cells, faults, 2 - is_numbered), FIRST_VOTER_NUMBER
    ):
        if is_numbered:
            row["voter_id"] = str(number)
        if line in rpps:
            row["rpps"] = rpps.pop(line)
        try:
            voter = builder.add(line, row, exact_id=verbatim, is_person=True)
            if voter and is_numbered:
                college = row.get("college") or row.get("contests", "")
                own = raw.pop(line)
                address = "" if header.address_place is None else cell_at(own, header.address_place)
                numbered[voter.id] = line, address, college, "\t".join(own)
        except BadLine as fault:
            for each in (fault, *builder.further_faults(line, row, fault, exact_id=verbatim)):
                if isinstance(each, RepeatedId | RepeatedRpps):
                    reader.lines.repeated_ids.append(line)
                faults.add(line, each)
    prepared = replace(builder.result(), numbered=numbered)
    if people:
        people.finish([person.line for person in prepared.excluded])
        prepared = replace(
            prepared,
            doubtful_lines=tuple(noted.line for noted in reader.lines.doubts),
            line_doubts=tuple(map(in_all_languages, reader.lines.describe_doubts())),
        )
        _note_personal_columns(personal, reader, prepared)
    _verify_result(prepared, faults, reader)
    if unread:
        unread.ask_about_roll()
    if is_numbered:
        plain_notice(
            Phrase(
                "The table has no voter ids, so its rows were numbered from {first}.",
                first=str(FIRST_VOTER_NUMBER),
            )
        )
    return prepared


def _noting(
    rows: Iterator[tuple[int, list[str]]], place: int | None, noted: dict[int, str]
) -> Iterator[tuple[int, list[str]]]:
    """Yield rows, and keep one raw cell of each by line: a damaged cell of an unread column refuses nothing."""
    for line, cells in rows:
        if place is not None:
            noted[line] = cell_at(cells, place)
        yield line, cells


def _keeping(
    rows: Iterator[tuple[int, list[str]]], kept: dict[int, list[str]]
) -> Iterator[tuple[int, list[str]]]:
    """Yield rows, and keep their raw cells by line."""
    for line, cells in rows:
        kept[line] = cells
        yield line, cells


def _note_personal_columns(personal: PersonalColumns, reader: TableReader, prepared: PreparedRoll) -> None:
    excluded = {person.line for person in prepared.excluded}
    named = {*excluded, *prepared.doubtful_lines, *reader.lines.repeated_ids, *reader.keep_lines}
    for remark in (
        *personal.describe_invalid(lambda line: line not in excluded),
        *personal.describe_repeats(personal.repeats(), lambda line: line not in named),
    ):
        notice("{remark}", remark=remark)


def _verify_result(prepared: PreparedRoll, faults: Faults, reader: TableReader) -> None:
    """Note doubtful dates; refuse a roll that had bad lines or has nobody on it."""
    if dates := prepared.describe_dates():
        notice("{remark}", remark=dates)
        reader.open_choices["date-order"] = ""
    faults.refuse_if_any()
    if not prepared.roll.entries:
        raise faults.error(
            Phrase("the rules exclude everybody") if prepared.excluded else Phrase("it names no voter")
        )


def parse_roll(data: bytes, election: Election, *, verbatim: bool = False) -> Roll:
    """Return the roll that `read_roll` reads without rules, to compare it with a list. It asks nothing (BOX-24)."""
    reader, builder, faults = TableReader(data), RollBuilder(election), roll_faults()
    with collect_doubts():
        people = None if verbatim else _open(reader, builder, election, faults)
        return _read_file(reader, people, builder, faults, numbering=False).roll


def roll_faults() -> Faults:
    """Return a collector for the errors in a table of electors."""
    return Faults("The roll was not imported: {reason}.", "BOX-1", "roll")
