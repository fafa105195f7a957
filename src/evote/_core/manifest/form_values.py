# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the values that a form passes to a draft's constructors. Each refusal names its argument.

No stored file is read through here. The constructors import it late, since a voter's device does not need it.

A number that is given as text or as a decimal is stored exactly, and never rounded.

Spec: ANS-7
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from decimal import Decimal
from fractions import Fraction
from typing import Final

from evote._core.encoding.allowed_characters import is_visible, is_visible_title
from evote._core.params import MAX_OPTIONS
from evote.errors import ParameterError
from evote.phrases import Phrase

_LONGEST_TEXT: Final = 1000
_LARGEST_DENOMINATOR: Final = 1000
_NUMBER_NAMES: Final = {
    "seats": Phrase("The number of seats"),
    "minimum": Phrase("The minimum"),
    "threshold": Phrase("The threshold"),
}


def invalid(argument: str, reason: Phrase, check: str = "ENC-5") -> ParameterError:
    """Return the refusal of an argument."""
    return ParameterError(reason, argument=argument, check=check)


def text(argument: str, value: object, *, allows_joiners: bool = True) -> str:
    """Return a title or a name on one line. One that can be stored as it is stays the same, with its spaces."""
    if _is_blank(value):
        raise invalid(argument, Phrase("This cannot be left empty."))
    if not isinstance(value, str):
        raise invalid(argument, Phrase("This must be text."))
    line = value if is_visible_title(value) else re.sub(r"[\t\r\n]+", " ", value).strip()
    if len(line) > _LONGEST_TEXT:
        raise invalid(
            argument, Phrase("A title or name can have at most {most} characters.", most=_LONGEST_TEXT)
        )
    if not (is_visible_title(line) if allows_joiners else is_visible(line)):
        shown = "".join(filter(is_visible, line))[:80]
        raise invalid(
            argument,
            Phrase("“{text}” holds an invisible character. Type it instead of pasting it.", text=shown),
        )
    return line


def names(argument: str, values: object, *, least: int = 0, most: int = MAX_OPTIONS - 1) -> list[str]:
    """Return a list of names. An empty one is not skipped, since it may be a candidate who was forgotten."""
    if isinstance(values, str | bytes) or not isinstance(values, Iterable):
        raise invalid(argument, Phrase("Give the options as a list of names."))
    found = []
    for place, value in enumerate(values, 1):
        if _is_blank(value):
            raise invalid(argument, Phrase("Entry {place} is empty. Fill it in, or remove it.", place=place))
        found.append(text(argument, value))
        if len(value.strip().splitlines()) > 1:
            raise invalid(
                argument, Phrase("Entry {place} has several lines. Give each name separately.", place=place)
            )
    if not least <= len(found) <= most:
        raise invalid(
            argument, Phrase("Give from {least} to {most} entries.", least=max(least, 1), most=most)
        )
    return found


def distinct_names(
    argument: str, values: object, *, least: int = 0, most: int = MAX_OPTIONS - 1
) -> list[str]:
    """Like `names`, for those between which a voter chooses."""
    found = names(argument, values, least=least, most=most)
    for name, times in Counter(map(str.strip, found)).items():
        if times > 1:
            reason = Phrase(
                "{name} appears twice. If these are two people, add something that tells them apart, such as a "
                "second first name.",
                name=name,
            )
            raise invalid(argument, reason, "MAN-1")
    return found


def whole_number(argument: str, value: object, *, most: int) -> int:
    """Return a number from 1 to `most`."""
    number = None if isinstance(value, bool) else _number(value)
    if number is None or number.denominator != 1 or not 1 <= number <= most:
        shown = "…"
        with suppress(ValueError):  # Python refuses to print a huge number
            shown = repr(value)[:80]
        reason = Phrase(
            "{what} must be a whole number from 1 to {most}, and not {value}.",
            what=_NUMBER_NAMES[argument],
            most=most,
            value=shown,
        )
        raise invalid(argument, reason)
    return int(number)


def fraction(argument: str, value: object) -> Fraction:
    """Return a majority or quorum exactly as it is written. The float `2 / 3` is refused, and never rounded."""
    number = _number(value)
    if number is None or not 0 <= number <= 1 or number.denominator > _LARGEST_DENOMINATOR:
        raise invalid(argument, Phrase("Give an exact fraction from 0 to 1, such as 2/3 or 0.25."), "QST-7")
    return number


def verify_choice(argument: str, value: object, choices: Sequence[str], check: str = "ENC-5") -> None:
    """Refuse a value that is none of the choices."""
    if value not in choices:
        reason = Phrase(
            "There is no option {id!r}; write one of {ids}.", id=str(value)[:80], ids=", ".join(choices)
        )
        raise invalid(argument, reason, check)


def _is_blank(value: object) -> bool:
    return value is None or (isinstance(value, str) and not value.strip())


def _number(value: object) -> Fraction | None:
    if isinstance(value, Fraction | int):
        return Fraction(value)
    written = str(value).strip() if isinstance(value, str | float | Decimal) else ""
    # No exponent: "1e999999999" would take minutes to expand.
    return (
        Fraction(written) if re.fullmatch(r"[0-9]{1,20}(\.[0-9]{1,30}|/[1-9][0-9]{0,9})?", written) else None
    )
