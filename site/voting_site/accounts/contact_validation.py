# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses and validates email addresses and phone numbers from spreadsheet cells, and masks them for display."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping

from django.core.exceptions import ValidationError
from django.core.validators import validate_email

from evote.frontend.tables import BadLine, verify_not_rounded
from evote.frontend.text import notice

_LONGEST_ADDRESS = 254


def read_cell(row: Mapping[str, str], column: str, normal: Callable[[str], str]) -> str:
    """Parse an optional spreadsheet cell with the function `normal`; raise BadLine if its value is invalid.

    A ".0" that the spreadsheet added to a number is dropped. An empty cell gives an empty string.
    """
    verify_not_rounded(row[column], column)
    cell = re.sub(r"^([0-9][0-9 ]*)[.,]00?$", r"\1", row[column])
    try:
        return cell and normal(cell)
    except (ValueError, ValidationError):
        raise BadLine("{cell!r} is not a valid {column}", cell=cell[:60], column=column) from None


def mail_address(cell: str) -> str:
    """Extract and validate an email address, dropping a display name or `mailto:` around it."""
    address = re.sub(r"^mailto:|^[^<@]*<(.*)>$", r"\1", cell)
    if len(address) > _LONGEST_ADDRESS:
        raise ValueError(cell)
    validate_email(address)
    return address


def phone_number(cell: str) -> str:
    """Validate a phone number and return it as written, which is how a SEND_TEXT function receives it."""
    digits = re.sub(r"[ ./()-]", "", cell)
    if not re.fullmatch(r"\+?[0-9]{8,17}", digits):
        raise ValueError(cell)
    if digits[0] not in "+0":
        if len(digits) < 10:  # too short to begin with a country
            raise BadLine(
                "phone {cell} has lost its 0; format that column as text and enter it again", cell=cell
            )
        notice(
            "Some phone numbers begin with neither 0 nor +. If the spreadsheet dropped that, make the column text."
        )
    return cell if len(cell) <= 20 else digits


def masked_phone(phone: str) -> str:
    """Return a phone number with all digits hidden but the first and last few."""
    return re.sub(r"(?<=...)\d(?=(\D*\d){2})", "•", phone)


def masked_email(address: str) -> str:
    """Return enough of an email address for its owner to recognise it."""
    name, at, domain = address.rpartition("@")
    return address and f"{name[: min(2, len(name) // 2)]}•••{at}{domain}"
