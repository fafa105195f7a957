# SPDX-License-Identifier: GPL-3.0-or-later
"""Noticing that a roll was given in place of the candidates, or the reverse. This changes nothing that is read."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Final

from evote.notices import notice
from evote.phrases import Phrase
from evote.storage.tables.common_columns import EMAIL, VOTER_ID
from evote.storage.tables.header import Column, Header
from evote.storage.tables.reading import TableReader

_OF_ELECTORS: Final = (VOTER_ID, EMAIL)
_OF_CANDIDATES: Final = (
    Column("list", ("liste", "list name", "nom de la liste")),
    Column("candidate", ("candidates", "candidat", "candidats", "nom du candidat")),
    Column("seats", ("seats to fill", "sièges", "nombre de sièges", "sièges à pourvoir")),
    Column("contest", ("scrutin", "body", "instance")),
    Column("position_on_list", ("rank", "rang")),
    Column("profession_de_foi"),
)


def swap_hint(wanted: Collection[str], headings: Sequence[str], *, lacks_column: bool) -> Phrase | None:
    """Return a hint if the headings are those of the other table. `wanted` names the columns that the import reads."""
    of_candidates = Header(0, headings, _OF_CANDIDATES).positions.keys()
    has_candidacies = not of_candidates.isdisjoint({"list", "candidate", "seats"})
    # Candidates may have staff numbers and addresses, and a roll may have one column such as «Liste».
    if "candidate" in wanted:
        if lacks_column and not has_candidacies and Header(0, headings, _OF_ELECTORS).positions:
            return Phrase(
                "This may be the table of electors, and not of candidates. Check that you chose the right file."
            )
    elif "voter_id" in wanted and has_candidacies and (lacks_column or len(of_candidates) > 1):
        return Phrase(
            "This may be the table of candidates, and not of electors. Check that you chose the right file."
        )
    return None


def note_swap(reader: TableReader) -> None:
    """Give the hint, if any, as a notice about a table that has been opened."""
    wanted, header = [column.name for column in reader.columns], reader.header
    if hint := swap_hint(wanted, header.headings, lacks_column=bool(header.missing)):
        notice("{remark}", remark=hint)
