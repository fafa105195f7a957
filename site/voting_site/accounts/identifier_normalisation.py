# SPDX-License-Identifier: GPL-3.0-or-later
"""Normalises typed voter identifiers and professional, staff or membership numbers."""

from __future__ import annotations

import re
import unicodedata

from evote.storage.tables.row_errors import BadLine

LONGEST_NUMBER = 100
"""The length of the longest id that the site takes."""
_DASHES = re.compile("[\u2010-\u2015\u2212]")
_NUMBER = re.compile("(?=[0-9]{4,6}[A-Za-z]?$)0*([1-9][0-9]*)[A-Za-z]?")
_DEPARTMENT = r"(?:[0-9]{2}|2[ABab]|9[78][0-9])"


def normal_number(typed: str) -> str:
    """Normalise a doctor's professional number (Ordre or RPPS) to the form that is stored.

    Of «75/12 345», «75-12345», «12345A», «012345» it is 12345: without the department, the letter at the end, and
    leading zeros. An RPPS number has eleven digits; some cards print an 8 before them. A space sets a department apart
    only where the whole is no number: «12 3456» is 123456.

    Raises:
        ValueError: The text is not a professional number.
    """
    text = re.sub(r"[\s.]+", " ", strip_invisible(typed)).strip()
    whole = text.replace(" ", "").rpartition("/")[2]
    if found := _NUMBER.fullmatch(whole) or re.fullmatch("([0-9]{11})", whole):
        return found[1]
    if found := re.fullmatch(r"8?([0-9]{11})", re.sub("[ /-]", "", text)):
        return found[1]
    after_department = re.split(rf"/|^{_DEPARTMENT}(?: ?-| (?=[0-9]{{4}}))", text)[-1]
    for part in (after_department, re.sub(f"^{_DEPARTMENT} ", "", text)):
        number = re.sub("[ -]", "", part)
        if found := _NUMBER.fullmatch(number):
            return found[1]
    raise ValueError(typed)


def begins_with_department(typed: str) -> bool:
    """Tell whether a text looks like a French département's number followed by a doctor's number, as «7545678».

    Such a text is not stored without its department: it may as well be a longer number that was mistyped.
    """
    text = normal_identifier(typed).replace(".", "")
    return re.fullmatch(rf"{_DEPARTMENT}[0-9]{{4,6}}[A-Z]?", text) is not None


def plain_number(typed: str) -> str:
    """Return a staff number, login or other id as it is stored: in capitals and without spaces.

    Unless it is an email address, it also loses its hyphens, and its leading zeros, which spreadsheets drop.

    Raises:
        ValueError: It is empty, or has a control character.
    """
    text = "".join(strip_invisible(unicodedata.normalize("NFKC", typed)).split()).upper()
    if not text or any(unicodedata.category(character) in ("Cc", "Cs") for character in text):
        raise ValueError(typed)
    if "@" not in text:
        text = text.replace("-", "").lstrip("0") or "0"
    return text[:LONGEST_NUMBER]  # the longest id may have grown, as ß does in capitals


def number_field(number: str, *, is_plain: bool = False) -> str:
    """Return which account field stores a voter's normalised number: "rpps" or "professional_number".

    A doctor's number of 11 digits is an RPPS number (French register of health professionals); `is_plain` says that it
    comes from `plain_number` instead. An empty one gives "".
    """
    return number and ("rpps" if len(number) == 11 and not is_plain else "professional_number")


def normal_identifier(typed: str) -> str:
    """Return a voter's typed sign-in identifier in capitals, without spaces and hyphens."""
    return re.sub(r"[\s-]", "", strip_invisible(typed)).upper()


def strip_invisible(typed: str) -> str:
    """Remove invisible formatting characters, and replace every kind of dash with a hyphen."""
    return _DASHES.sub(
        "-", "".join(character for character in typed if unicodedata.category(character) != "Cf")
    )


def verify_id_fits(voter: str) -> None:
    """Raise `BadLine` for an id that a roll may hold, but that is too long to be typed at the site's sign-in."""
    if len(voter) > LONGEST_NUMBER:
        raise BadLine("{column} has more than {most} characters", column="voter_id", most=LONGEST_NUMBER)
