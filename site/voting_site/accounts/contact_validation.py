# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses and validates phone numbers from spreadsheet cells, and masks them for display."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Mapping

from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

from evote.notices import notice
from evote.storage.tables.cell_text_cleaning import verify_not_rounded
from evote.storage.tables.row_errors import BadLine
from voting_site.accounts.identifier_normalisation import strip_invisible
from voting_site.providers.phones import mobile_e164, phone_country, phone_region, valid_e164

_LONGEST_PHONE_CELL = 100
_DECIMALS = re.compile(r"^([0-9][0-9 ]*)[.,]00?$")
_PUNCTUATION = re.compile(r"[ ./()-]")
_DIGITS = re.compile(r"\+?[0-9]{8,17}")
_WRITTEN_NUMBER = re.compile(r"(?:\+ ?)?[0-9](?:[0-9 ./()-]*[0-9])?")


def read_cell(row: Mapping[str, str], column: str, normal: Callable[[str], str]) -> str:
    """Parse an optional spreadsheet cell with the function `normal`; raise BadLine if its value is invalid.

    A ".0" that the spreadsheet added to a number is dropped. An empty cell gives an empty string.
    """
    verify_not_rounded(row[column], column)
    cell = without_decimals(row[column])
    try:
        return cell and normal(cell)
    except (ValueError, ValidationError):
        raise BadLine("{cell!r} is not a valid {column}", cell=cell[:60], column=column) from None


def without_decimals(cell: str) -> str:
    """Drop the ".0" that a spreadsheet added to a number."""
    return _DECIMALS.sub(r"\1", cell)


def phone_number(cell: str) -> str:
    """Validate a phone number and return it as written, which is how a SEND_TEXT function receives it.

    A cell with unusual dashes, a label, a landline beside the mobile, or a French mobile without its 0 is repaired,
    with a notice. Its mobile is returned in E.164.
    """
    digits = _PUNCTUATION.sub("", cell := without_decimals(cell))
    if _needs_repair(digits):
        number = only_number(cell)
        words = _(
            "Some phone numbers were corrected: unusual dashes, labels and a landline beside a mobile are dropped, "
            "and a missing 0 is restored."
        )
        notice("{remark}", remark=words)
        return number
    if digits[0] not in "+0":
        if len(digits) < 10:  # too short to begin with a country
            words = _("phone %(cell)s has lost its 0; format that column as text and enter it again")
            raise BadLine("{remark}", remark=words % {"cell": cell})
        words = _(
            "Some phone numbers begin with neither 0 nor +. If the spreadsheet dropped that, make the column text."
        )
        notice("{remark}", remark=words)
    return cell if len(cell) <= 20 else digits


def is_repaired(cell: str) -> bool:
    """Tell whether `phone_number` has to repair a cell."""
    return _needs_repair(_PUNCTUATION.sub("", without_decimals(cell)))


def _needs_repair(digits: str) -> bool:
    return not _DIGITS.fullmatch(digits) or _has_lost_zero(digits)


def _has_lost_zero(digits: str) -> bool:
    return len(digits) == 9 and digits[0] in "67" and phone_region() == "FR"


def written_numbers(cell: str) -> list[str]:
    """Return the runs of digits in a cell, with the signs that group them."""
    if len(cell) > _LONGEST_PHONE_CELL or "@" in cell:
        raise ValueError(cell)
    text = strip_invisible(unicodedata.normalize("NFKC", cell))
    text = "".join("-" if unicodedata.category(character) == "Pd" else character for character in text)
    return _WRITTEN_NUMBER.findall(text)


def only_number(cell: str, region: str = "") -> str:
    """Return a cell's only mobile, or else its only number. Every digit must belong to a possible number.

    A number without a country code must exist in `region`, if that is given.
    """
    numbers = {number for written in written_numbers(cell) for number in _numbers_in(written, region)}
    if len(chosen := set(filter(None, map(mobile_e164, numbers))) or numbers) > 1:
        words = _("“%(cell)s” holds several phone numbers; keep one mobile number")
        raise BadLine("{remark}", remark=words % {"cell": cell})
    if not chosen:
        raise ValueError(cell)
    return chosen.pop()


def _numbers_in(written: str, region: str) -> list[str]:
    """Read one number or two: the signs that part two numbers also group the digits of one."""
    if number := _possible_number(written, region):
        return [number]
    for gap in _PUNCTUATION.finditer(written):
        parts = written[: gap.start()], written[gap.end() :]
        if all(pair := [_possible_number(part, region) for part in parts]):
            return pair
    raise ValueError(written)


def _possible_number(written: str, region: str) -> str:
    digits = _PUNCTUATION.sub("", written)
    if region and not digits.startswith(("+", "00")):
        return valid_e164(digits, region)
    digits = "0" * _has_lost_zero(digits) + digits
    is_whole = _DIGITS.fullmatch(digits) and (digits[0] in "+0" or len(digits) >= 10)
    return digits if is_whole and phone_country(digits) else ""


def masked_phone(phone: str) -> str:
    """Return a phone number with all digits hidden but the first and last few."""
    return re.sub(r"(?<=...)\d(?=(\D*\d){2})", "•", phone)
