# SPDX-License-Identifier: GPL-3.0-or-later
"""The form fields for majorities and quorums: a choice of common fractions, or any typed fraction or percentage."""

from __future__ import annotations

import re
from contextlib import suppress
from fractions import Fraction
from typing import Final

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from evote.manifest import Threshold
from evote.office.readers.agenda.office_headings import number_in_words
from voting_site.form_validation import FormError

MORE_THAN_HALF: Final = ">1/2"
"""Offered only for the quorum of a ballot or motion."""
COMMON_FRACTIONS: Final = {
    "0/1": gettext_lazy("none"),
    "1/4": gettext_lazy("one quarter"),
    "1/3": gettext_lazy("one third"),
    "1/2": gettext_lazy("one half"),
    MORE_THAN_HALF: gettext_lazy("more than half"),
    "3/5": gettext_lazy("three fifths"),
    "2/3": gettext_lazy("two thirds"),
    "3/4": gettext_lazy("three quarters"),
    "4/5": gettext_lazy("four fifths"),
    "1/1": gettext_lazy("all"),
}
BASES: Final = {
    "valid": gettext_lazy("the valid votes (without blank votes and abstentions)"),
    "voters": gettext_lazy("all who voted (present or represented)"),
    "registered": gettext_lazy("the whole electorate (all staff, all members)"),
}
_MAX_DENOMINATOR: Final = 1000


def to_fields(threshold: Threshold | None) -> tuple[str, str]:
    """Return the two form values that show a majority or quorum: the selected fraction, and the freely typed one.

    The typed one is empty if the fraction is one of the common choices; otherwise the selected one is "0/1".
    """
    if threshold and threshold.minimum:
        return "0/1", str(threshold.minimum)
    text = f"{threshold.numerator}/{threshold.denominator}" if threshold else "0/1"
    if threshold and threshold.strict:
        text = f">{text}"
    return (text, "") if text in COMMON_FRACTIONS else ("0/1", text)


def parse(chosen: str, typed: str, field_id: str) -> Threshold:
    """Parse a majority or quorum from a form: the typed fraction or percentage if any, otherwise the selected one.

    Raise a FormError if it is invalid.
    """
    text, numerator, denominator = "".join(typed.split()) or chosen, 0, 0
    if found := re.fullmatch(r"([0-9]{1,4})/([0-9]{1,4})", text):
        numerator, denominator = int(found[1]), int(found[2])
    elif found := re.fullmatch(r"([0-9]{1,3}([.,][0-9])?)%", text):
        numerator, denominator = (Fraction(found[1].replace(",", ".")) / 100).as_integer_ratio()
    if not 0 < denominator <= _MAX_DENOMINATOR or numerator > denominator:
        # A bare number is not taken for a percentage: a quorum of 20 may mean 20 people.
        example = text if re.fullmatch(r"[1-9][0-9]?|100", text) else "70"
        words = _(
            "Enter a fraction of at most 1, such as 2/3, or a percentage with its sign, such as %(example)s."
        )
        raise FormError(words % {"example": f"{example}\u202f%"}, field_id)
    return Threshold.make(numerator=numerator, denominator=denominator)


def parse_quorum(chosen: str, typed: str, field_id: str) -> Threshold:
    """Parse the quorum of a ballot or motion: as `parse` does, or a number of electors, or ">" and a fraction."""
    text = "".join(typed.split()) or chosen
    text = re.sub(
        r"(?i)(of(the)?|des)?(member|elector|voter|membre|[ée]lecteur|adh[ée]rent)s?$",
        "",
        text,
    )
    text = str(number_in_words(text) or text)
    if re.fullmatch(r"[0-9]{1,9}", text):
        return Threshold.of_number(int(text)) if int(text) else Threshold.make(numerator=0, denominator=1)
    with suppress(FormError):
        share = parse(text.removeprefix(">"), "", field_id)
        if not text.startswith(">"):
            return share
        if 0 < share.fraction < 1:
            return share.replace(strict=True)
    raise FormError(
        _("Enter a number in figures, such as 7, or a fraction of at most 1, such as 2/3."), field_id
    )
