# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads phone numbers as people write them, and gives them in the E.164 form that gateways need."""

from __future__ import annotations

import re
from typing import Final

import phonenumbers
from django.conf import settings
from phonenumbers import PhoneNumber, PhoneNumberType, ValidationResult

_FRENCH_PLAN: Final = (33, 262, 590, 594, 596)
"""France and its overseas departments share one plan of ten digits, under different country codes."""
_TEXTABLE: Final = (PhoneNumberType.MOBILE, PhoneNumberType.FIXED_LINE_OR_MOBILE, PhoneNumberType.UNKNOWN)
"""A range that the library does not know may have been allotted since its release."""
_MAINLAND_MOBILE: Final = re.compile(r"(0|\+33)((?:6[0-24-8]|7[3-8])[0-9]{7}|63998[0-9]{4})")
"""Most of a French roll. The library would take seconds to parse a large one.

06 39 98 is kept for examples, although it lies in the range of Mayotte.
"""


def mobile_e164(phone: str) -> str:
    """Return a number such as "+33612345678", or "" for a landline or an impossible number."""
    number, kind = _parse(phone)
    if not number or kind not in _TEXTABLE:
        return ""
    return phonenumbers.format_number(number, phonenumbers.PhoneNumberFormat.E164)


def can_receive_texts(phone: str) -> bool:
    """Return False for a landline or an impossible number."""
    return bool(mobile_e164(phone))


def phone_country(phone: str) -> str:
    """Return a number's country code, such as "+33", or "" for an impossible number."""
    number, _ = _parse(phone)
    return f"+{number.country_code}" if number else ""


def phone_region() -> str:
    """Return the country of numbers that are written without a country code."""
    return getattr(settings, "PHONE_REGION", "FR")  # the laptop's desk has no such setting


def is_abroad(region: str) -> bool:
    """Tell whether a country's national numbers are read otherwise than the site's."""
    return not _has_plan(phone_region(), phonenumbers.country_code_for_region(region))


def foreign_code(phone: str) -> str:
    """Return a number's country code, such as "+34", if it is of another numbering plan than the site's; else ""."""
    code = phone_country(phone)
    return "" if not code or _has_plan(phone_region(), int(code)) else code


def _has_plan(region: str, country_code: int) -> bool:
    own = phonenumbers.country_code_for_region(region)
    return own == country_code or (own in _FRENCH_PLAN and country_code in _FRENCH_PLAN)


def valid_e164(phone: str, region: str) -> str:
    """Return a number as it is understood in this country, in E.164; "" unless that country has such numbers."""
    number, kind = _parse(phone, region)
    if not number or kind == PhoneNumberType.UNKNOWN or not _has_plan(region, number.country_code or 0):
        return ""
    return phonenumbers.format_number(number, phonenumbers.PhoneNumberFormat.E164)


def _parse(phone: str, region: str = "") -> tuple[PhoneNumber | None, int]:
    """Return the number and its PhoneNumberType."""
    region = region or phone_region()
    if region == "FR" and (common := _MAINLAND_MOBILE.fullmatch(phone.replace(" ", "").replace(".", ""))):
        return PhoneNumber(33, int(common[2])), PhoneNumberType.MOBILE
    if not (number := _possible(phone, region) or _possible(f"+{phone}", region)):  # spreadsheets drop the +
        return None, PhoneNumberType.UNKNOWN
    kind = phonenumbers.number_type(number)
    if kind == PhoneNumberType.UNKNOWN and number.country_code in _FRENCH_PLAN:
        for country in _FRENCH_PLAN:
            if phonenumbers.is_valid_number(other := PhoneNumber(country, number.national_number)):
                return other, phonenumbers.number_type(other)
    return number, kind


def _possible(phone: str, region: str) -> PhoneNumber | None:
    try:
        number = phonenumbers.parse(phone, region)
    except phonenumbers.NumberParseException:
        return None
    is_possible = phonenumbers.is_possible_number_with_reason(number) == ValidationResult.IS_POSSIBLE
    has_extra_zero = number.italian_leading_zero and number.country_code in _FRENCH_PLAN
    return number if is_possible and not has_extra_zero else None
