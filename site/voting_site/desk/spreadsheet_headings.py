# SPDX-License-Identifier: GPL-3.0-or-later
"""The column headings of the desk's spreadsheet templates, which error messages use instead of the library's names."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Final

from django.utils.translation import gettext_lazy as _

from evote.storage.tables.row_errors import BadLine, Faults

VOTER_HEADINGS: Final = {
    "voter_id": _("Number"),
    "name": _("Last name"),
    "first_name": _("First name"),
    "email": _("Email"),
    "rpps": _("RPPS number"),
    "ordre_number": _("Ordre registration number"),
    "phone": _("Phone"),
    "college": _("College"),
    "contests": _("Ballots"),
    "section": _("Section"),
    "weight": _("Weight"),
    "sex": _("Sex"),
    "postal_street": _("Postal address"),
    "postal_extra": _("Address line 2"),
    "postal_locality": _("Address line 3"),
    "postal_postcode": _("Postcode"),
    "postal_town": _("Town"),
    "postal_country": _("Country"),
}
CANDIDATE_HEADINGS: Final = {
    "contest": _("Contest"),
    "list": _("List"),
    "candidate": _("Last name"),
    "first_name": _("First name"),
    "born": _("Date of birth"),
    "name": _("List name"),
    "affiliation": _("Affiliation"),
    "unions": _("Unions"),
    "position": _("Position"),
    "age": _("Age rank"),
    "college": _("College"),
    "seat": _("Kind of seat"),
    "seats": _("Seats to fill"),
    "bonus_seats": _("Bonus seats"),
    "reserved": _("Reserved seats"),
    "category": _("Category"),
    "body": _("Body"),
    "section": _("Section"),
    "profession_de_foi": _("Election statement"),
    "sex": _("Sex"),
}


def with_headings(fault: BadLine, headings: Mapping[str, object]) -> BadLine:
    """Return a spreadsheet line's error with internal column names replaced by the headings that the user sees."""
    if type(fault) is not BadLine:
        return fault
    phrase = fault.phrase
    named = {
        key: ", ".join(
            str(headings.get(column.partition(" / ")[0], column)) for column in str(value).split(", ")
        )
        for key, value in phrase.values.items()
        if key in ("column", "columns")
    }
    return BadLine(phrase.template, **phrase.values | named)


@dataclass(slots=True)
class FaultsWithHeadings(Faults):
    """Collects the errors in an imported spreadsheet's lines, naming columns by the headings that the user sees."""

    headings: Mapping[str, object] = field(default_factory=dict)

    def add(self, line: int, fault: BadLine) -> None:
        """Record the error found in a spreadsheet line, naming its columns by the headings that the user sees."""
        Faults.add(self, line, with_headings(fault, self.headings))
