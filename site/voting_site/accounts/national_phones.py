# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a phone number without a country code in the voter's own country, so that no stranger gets their texts."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import suppress
from enum import Enum, auto
from typing import Final, NamedTuple

from django.utils.translation import gettext as _

from evote.notices import collect_notices
from evote.storage.tables.row_errors import BadLine
from voting_site.accounts.contact_validation import (
    is_repaired,
    only_number,
    phone_number,
    without_decimals,
    written_numbers,
)
from voting_site.accounts.countries import region_of
from voting_site.providers.phones import can_receive_texts, is_abroad, phone_region

_FRENCH_PAIRS: Final = re.compile("0[1-9]([ .-][0-9]{2}){4}")
_PHONES_NAMED: Final = 10


class Origin(Enum):
    """How a number's country is known.

    It is `PLAIN` if the number has a country code, or the voter is not known to live abroad. It is `ABROAD` if it was
    read in the voter's country, and `LOCAL` if they seem to have a mobile of the site's, as cross-border workers do.
    """

    PLAIN = auto()
    ABROAD = auto()
    LOCAL = auto()
    UNCLEAR = auto()


class Phone(NamedTuple):
    """A phone number to store, which is empty if its origin is unclear."""

    number: str
    origin: Origin


def read_phone(cell: str, country: str) -> Phone:
    """Read the phone number of a voter whose country is written so, or is "". Raises as `phone_number` does."""
    region = region_of(country) if country else phone_region()
    if (region and not is_abroad(region)) or not _is_national(cell := without_decimals(cell)):
        return Phone(phone_number(cell), Origin.PLAIN)
    abroad, local = _number_in(cell, region) if region else "", _local_mobile(cell)
    looks_french = phone_region() == "FR" and any(map(_FRENCH_PAIRS.fullmatch, written_numbers(cell)))
    if abroad and not local:
        return Phone(abroad, Origin.ABROAD)
    if abroad and can_receive_texts(abroad):  # it is a mobile in both countries
        return Phone("", Origin.UNCLEAR) if looks_french else Phone(abroad, Origin.ABROAD)
    if local and (looks_french or (region and not abroad)):
        return Phone(local, Origin.LOCAL)
    return Phone("", Origin.UNCLEAR)


def _is_national(cell: str) -> bool:
    return not all(written.startswith(("+", "00")) for written in written_numbers(cell))


def _number_in(cell: str, region: str) -> str:
    try:
        return only_number(cell, region)
    except ValueError:
        return ""


def _local_mobile(cell: str) -> str:
    """Return the mobile that a cell would be in the site's country, unless a 0 would have to be added for that."""
    with suppress(ValueError, BadLine), collect_notices(alone=True):
        number = phone_number(cell)
        has_all_digits = not is_repaired(cell) or all(one[0] in "+0" for one in written_numbers(cell))
        if has_all_digits and can_receive_texts(number):
            return number
    return ""


def verify_phone(cell: str, country: str) -> None:
    """Raise `BadLine` if the country of a number is unclear, and otherwise as `phone_number` does."""
    if read_phone(cell, country).origin is Origin.UNCLEAR:
        raise BadLine("{remark}", remark=ask_country_code(cell, country))


def ask_country_code(cell: str, country: str) -> str:
    """Ask for the country code of a number."""
    words = _(
        "The country of %(cell)s is unclear (the voter’s: %(country)s). Begin the number with + and its country code."
    )
    return words % {"cell": cell, "country": country}


def describe_phones(people: Iterable[tuple[str, str, str]]) -> Iterator[str]:
    """Name those whose number is changed or lacks a country code. Each is given by name, phone cell and country."""
    named = defaultdict[Origin, list[str]](list)
    for name, cell, country in people:
        if not (country or is_repaired(cell)):
            continue
        with suppress(ValueError, BadLine):  # the cell of somebody who is no elector was not validated
            number, origin = read_phone(cell, country)
            if origin in (Origin.LOCAL, Origin.UNCLEAR):
                named[origin].append(f"{name} ({cell}, {country})")
            elif origin is Origin.ABROAD or is_repaired(cell):
                named[origin].append(f"{name} ({without_decimals(cell)} → {number})")
    sentences = {
        Origin.PLAIN: _("Corrected phone numbers: %(people)s."),
        Origin.ABROAD: _("Phone numbers read in the voter’s country: %(people)s."),
        Origin.LOCAL: _(
            "These voters seem to live abroad with a mobile of this country (%(region)s), and it is read so. "
            "Begin it with + and its country code to be sure: %(people)s."
        ),
        Origin.UNCLEAR: _(
            "These phone numbers are not used, since their country is unclear. "
            "Begin them with + and their country code: %(people)s."
        ),
    }
    for origin, words in sentences.items():
        if found := named[origin]:
            more = f" (+{len(found) - _PHONES_NAMED})" * (len(found) > _PHONES_NAMED)
            yield words % {"people": ", ".join(found[:_PHONES_NAMED]) + more, "region": phone_region()}
