# SPDX-License-Identifier: GPL-3.0-or-later
"""What an election's folder keeps beside the roll: its eligibility rules, numbers of women and men, and last names."""

from __future__ import annotations

import itertools
from contextlib import suppress
from dataclasses import replace
from typing import ClassVar, Final, Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Count, Identifier
from evote._core.manifest.draft import Draft
from evote.errors import ParameterError
from evote.notices import notice
from evote.office.box.last_names import LAST_NAMES_FILE, save_last_names
from evote.office.readers.roll.columns import ROLL_COLUMNS
from evote.office.readers.roll.eligibility_rules import MAX_RULES_BYTES, RULES_FILE, EligibilityRules
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.roll.reading import MAX_ROLL_BYTES, roll_faults
from evote.office.readers.roll.second_round_rules import rules_for_second_round
from evote.office.setup.doubts import save_doubts
from evote.phrases import printable
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, read_document, remove_file, write_durably
from evote.storage.tables.line_report import format_lines
from evote.storage.tables.reading import TableReader

_SEXES_FILE: Final = "electorate.json"
_DOUBTS_FILE: Final = "roll-doubts.txt"
_MAX_DOUBTS_BYTES: Final = 1 << 16


class _SexCount(Part):
    contest: Identifier
    sex: Literal["F", "M", ""]
    electors: Count


class _Electorate(Document):
    max_bytes: ClassVar[int] = 1 << 20

    type: Literal["evote/electorate"] = "evote/electorate"
    version: Literal[1] = 1
    counts: tuple[_SexCount, ...]


def forget_details(directory: Location) -> None:
    """Remove the details of a roll that is about to be replaced, so that they never describe another."""
    save_doubts(directory, "roll", ())
    save_doubts(directory, "roll-lines", ())
    for name in (RULES_FILE, _SEXES_FILE, _DOUBTS_FILE, LAST_NAMES_FILE):
        if is_file(path := ElectionFolder(directory).private / name):
            remove_file(path)


def save_details(directory: Location, prepared: PreparedRoll) -> None:
    """Keep the details of the roll that was just imported."""
    private = ElectionFolder(directory).private
    save_last_names(private, prepared.last_names)
    save_doubts(directory, "roll", [doubt for doubt in prepared.doubts if doubt not in prepared.line_doubts])
    save_doubts(directory, "roll-lines", prepared.line_doubts)
    if prepared.doubtful_lines:
        write_durably(private / _DOUBTS_FILE, format_lines(prepared.doubtful_lines).encode(), mode=0o600)
    if prepared.rules:
        write_durably(private / RULES_FILE, prepared.rules.to_csv(), mode=0o600)
    if prepared.sexes:
        counts = [
            {"contest": contest, "sex": sex, "electors": number}
            for (contest, sex), number in prepared.sexes.items()
        ]
        write_durably(private / _SEXES_FILE, _Electorate.make(counts=counts).to_bytes(), mode=0o600)


def read_applied_rules(directory: Location) -> EligibilityRules | None:
    """Return the rules with which the roll was imported, if any."""
    path = ElectionFolder(directory).private / RULES_FILE
    return EligibilityRules.read(path) if is_file(path) else None


def read_doubtful_lines(directory: Location) -> str:
    """Return the roll's `PreparedRoll.doubtful_lines`, as in "5,8-12"; "" if there are none."""
    path = ElectionFolder(directory).private / _DOUBTS_FILE
    return printable(read_bounded(path, _MAX_DOUBTS_BYTES).decode(errors="replace")) if is_file(path) else ""


def read_sexes(directory: Location) -> dict[tuple[str, str], int]:
    """Return the roll's `PreparedRoll.sexes`."""
    path = ElectionFolder(directory).private / _SEXES_FILE
    counts = read_document(path, _Electorate).counts if is_file(path) else ()
    return {(count.contest, count.sex): count.electors for count in counts}


def _read_rules(path: Location, draft: Draft) -> EligibilityRules:
    """Read a folder's rules. Their contests matter only if they are applied, or are refused anyway."""
    try:
        return EligibilityRules.read(path)
    except ParameterError:
        return EligibilityRules.read(path, draft)


def save_rules(directory: Location, rules: EligibilityRules, before: EligibilityRules) -> None:
    """Replace a folder's rules. A file that holds anything but the rules `before`, such as comments, is kept."""
    path = directory / RULES_FILE
    if is_file(path) and (former := read_bounded(path, MAX_RULES_BYTES)) != before.to_csv():
        copies = (directory / f"eligibility-{number}.csv" for number in itertools.count(1))
        write_durably(copy := next(itertools.filterfalse(is_file, copies)), former)
        notice("The former rules are kept in {path}.", path=printable(copy))
    write_durably(path, rules.to_csv())


def stored_rules(directory: Location, draft: Draft) -> EligibilityRules | None:
    """Return the rules in the folder's `eligibility.csv`, if it has one."""
    path = directory / RULES_FILE
    return _read_rules(path, draft) if is_file(path) else None


def carry_rules(first: Location, second: Location) -> None:
    """Give a second round's folder the first's rules, for a roll that is imported there."""
    if is_file(first / RULES_FILE):
        table = read_bounded(first / RULES_FILE, MAX_RULES_BYTES)
        with suppress(ParameterError):  # an import then refuses them, as in the first round
            rules = EligibilityRules.read(table)
            table = rules_for_second_round(rules, read_draft(first), read_draft(second)).to_csv()
        write_durably(second / RULES_FILE, table)


def default_rules(directory: Location, reader: TableReader, draft: Draft) -> EligibilityRules | None:
    """Return the rules in the folder's `eligibility.csv`, if they apply to this table."""
    return applicable_rules(stored_rules(directory, draft), directory, reader)


def applicable_rules(
    rules: EligibilityRules | None, directory: Location, reader: TableReader
) -> EligibilityRules | None:
    """Return an election's rules, unless the table has none of the columns that they test.

    A table that names each voter's contests is a finished roll, and must have all that they require.
    """
    if rules is None:
        return None
    path = directory / RULES_FILE
    probe = replace(reader, progress=None)
    with suppress(ParameterError):  # the import itself says why
        probe.open(rules.with_columns(ROLL_COLUMNS), roll_faults(), MAX_ROLL_BYTES)
    header = probe.header
    if rules.headings.keys().isdisjoint([*header.positions, *header.doubts]):
        return None
    if "contests" in header.positions and header.missing:
        notice(
            "The rules in {path} were not applied: the table lacks a column that they test.",
            path=printable(path),
        )
        return None
    notice("The eligibility rules are those in {path}.", path=printable(path))
    return rules
