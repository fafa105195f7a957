# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that an elector who is added by hand is not on the roll already."""

from __future__ import annotations

from typing import Final

from django.utils.translation import gettext as _

from evote.storage.tables.people.doubles import Doubles
from voting_site.desk.roll.voter_table import Row, VoterTable, address_of, full_name, is_nameless
from voting_site.form_validation import FormError

FIELD: Final = "other-person"


def verify_no_double(table: VoterTable, row: Row, *, is_other_person: bool) -> None:
    """Refuse a row that an import would ask or warn about, unless the organiser says that it is another person."""
    rows, address = list(table.rows.values()), address_of(row)
    sharing = [other for other in rows if address and address_of(other) == address]
    # Where an address is all that is known of a person, it cannot be two people's.
    if table.numbered and sharing and any(map(is_nameless, [row, *sharing])):
        raise FormError(_("This address is already on the roll."), "email")
    if is_other_person:
        return
    doubles = Doubles(has_ids=not table.numbered)
    for place, each in enumerate([*rows, row]):
        doubles.add(place, each["voter_id"], address_of(each), full_name(each))
    found = (*doubles.find(()), *doubles.namesakes(()))
    if others := [rows[first] for entry, first in found if entry.line == len(rows)] or sharing:
        words = _(
            "%(person)s is already on the roll, with this name or address. If you are adding another person, tick "
            "the box."
        )
        person = full_name(others[0]) + f" ({address_of(others[0])})" * bool(address_of(others[0]))
        raise FormError(words % {"person": person}, FIELD)
