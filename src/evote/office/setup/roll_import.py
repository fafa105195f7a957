# SPDX-License-Identifier: GPL-3.0-or-later
"""Importing the electoral roll from a spreadsheet. Bad lines are reported and prevent the whole import.

Spec: BOX-1
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from evote.encoding.text_decoding import plain_words
from evote.errors import ParameterError
from evote.manifest import AnyContest, Election
from evote.phrases import Phrase
from evote.record.attendance import MAX_VOTER_ID_LENGTH
from evote.record.ballot import Slot
from evote.record.roll import RegisteredVoter, Roll
from evote.tables import FIRST_NAME, BadLine, Column, Faults, UnknownName, read_id, read_rows, whole_number
from evote.tables.cell_text_cleaning import Verbatim

MAX_ROLL_BYTES: Final = 256 << 20
MAX_WEIGHT: Final = 10**6
_MAX_NAME: Final = 200
_ID: Final = re.compile("[a-z0-9-]+")
_BETWEEN_ITEMS: Final = re.compile(";|,(?![0-9])")  # not the comma of a decimal weight
ROLL_COLUMNS: Final = (
    Column(
        "voter_id",
        (
            "voter",
            "id",
            "n° électeur",
            "numéro d'électeur",
            "n° adhérent",
            "numéro d'adhérent",
            "identifiant",
            "matricule",
        ),
    ),
    Column("name", ("last name", "full name", "nom complet", "nom et prénom", "nom")),
    FIRST_NAME,
    Column("section", optional=True),
    Column("weight", ("poids",), optional=True, filled=True),
)
"""The columns of an electoral roll, except `contests`, for `evote.tables.read_rows`."""


def parse_roll(data: bytes, election: Election, *, verbatim: bool = False) -> Roll:
    """Parse an electoral roll with columns `voter_id,name,contests`; `;` separates `contest[:section[:weight]]`.

    Args:
        data: CSV or `.xlsx`, at most 256 MiB; untrusted.
        verbatim: Leave ids and names untidied, to compare them with a roll imported that way.

    Raises:
        ParameterError: There are bad lines; up to ten are named (BOX-1).

    Spec: BOX-1
    """
    faults = Faults("The roll was not imported: {reason}.", "BOX-1", "roll")
    voters: list[RegisteredVoter] = []
    lines: dict[str, int] = {}
    columns = [
        *ROLL_COLUMNS,
        Column(
            "contests", ("contest", "scrutin", "scrutins"), optional=len(election.contests) == 1, filled=True
        ),
    ]
    if verbatim:
        columns = [replace(column, tidy=lambda cell: Verbatim(cell.strip())) for column in columns]
    for line, row in read_rows(data, columns, faults, MAX_ROLL_BYTES):
        try:
            voter = read_voter(row, election)
            first = lines.setdefault(voter.id if verbatim else voter.id.casefold(), line)
            if first != line:
                raise BadLine("voter {voter} is already on line {first}", voter=voter.id, first=first)
            voters.append(voter)
        except BadLine as fault:
            faults.add(line, fault)
    faults.refuse_if_any()
    if not voters:
        raise faults.error(Phrase("it names no voter"))
    return Roll(tuple(voters))


def read_voter(row: Mapping[str, str], election: Election) -> RegisteredVoter:
    """Parse one row of the roll, given by column name, into a voter; raise `BadLine` if it is invalid."""
    voter = read_id(row["voter_id"], "voter_id", MAX_VOTER_ID_LENGTH)
    name = f"{row['first_name']} {row['name']}".strip()
    if len(name) > _MAX_NAME:
        raise BadLine("the name has more than {most} characters", most=_MAX_NAME)
    slots: dict[str, Slot] = {}
    for item in filter(str.strip, _BETWEEN_ITEMS.split(row["contests"] or election.contests[0].id)):
        slot = _read_slot(item, row, election)
        if slot.contest in slots:
            raise BadLine("contest {contest} appears twice", contest=slot.contest)
        slots[slot.contest] = slot
    if not slots:
        raise BadLine("{column} has no value", column="contests")
    return RegisteredVoter(voter, name, tuple(slots.values()))


def _read_slot(item: str, row: Mapping[str, str], election: Election) -> Slot:
    """Parse a voter's right to vote in one contest, written `contest[:section[:weight]]`."""
    if item.count(":") > 2:
        raise BadLine("{item!r} is not contest[:section[:weight]]", item=item)
    name, section, weight = [*item.split(":"), "", ""][:3]
    contest = find_contest(election, name)
    if weight.strip() and row["weight"] and whole_number(weight.strip()) != whole_number(row["weight"]):
        raise BadLine("{item!r} disagrees with the weight column", item=item)
    if len(contest.sections) > 1:
        section = section.strip() or row["section"]
        if not section:
            raise BadLine("{contest} has several sections; specify one", contest=contest.id)
    section = id_from_cell(section) if section.strip() else contest.sections[0].id
    try:
        unit = election.unit_of(contest.id, section)
    except ParameterError:
        kind = Phrase("section of {contest}", contest=contest.id)
        raise UnknownName(kind, section, [known.id for known in contest.sections]) from None
    return Slot(contest.id, section, unit.id, _read_weight(weight.strip() or row["weight"] or "1"))


def _read_weight(text: str) -> int:
    weight = whole_number(text) or 0
    if not 1 <= weight <= MAX_WEIGHT:
        raise BadLine("the weight {weight!r} is not a number from 1 to {most}", weight=text, most=MAX_WEIGHT)
    return weight


def find_contest(election: Election, cell: str) -> AnyContest:
    """Return the contest that a spreadsheet cell names, or raise `BadLine`."""
    try:
        return election.contest(id_from_cell(cell))
    except ParameterError:
        raise UnknownName(
            Phrase("contest"), cell.strip(), [contest.id for contest in election.contests]
        ) from None


def id_from_cell(cell: str) -> str:
    """Turn a spreadsheet cell into an identifier: "Comité A" becomes `comite-a`."""
    return cell.strip() if _ID.fullmatch(cell.strip()) else "-".join(plain_words(cell))
