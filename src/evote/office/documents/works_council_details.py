# SPDX-License-Identifier: GPL-3.0-or-later
"""What the forms of a works council election ask for and no record holds: the employer, the colleges, the sexes.

The details are in `private/works-council.json`. They are neither sealed nor published, and may change at any time. They
are copied to a second round, and deleted by the purge. They hold no date of birth.

Spec: DOC-10
"""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import date
from fractions import Fraction
from typing import Final

from evote._core.encoding.allowed_characters import is_visible
from evote._core.encoding.text_decoding import strip_invisible_marks
from evote._core.manifest.ballot_options import Option
from evote._core.manifest.independent_names import means_independent
from evote.errors import ParameterError
from evote.phrases import Phrase

_MAX_LENGTH: Final = 1000
_LA_POSTE: Final = "356000000"  # has too many establishments for the usual check digit


def is_free_list(option: Option) -> bool:
    """Tell whether a list's affiliation, which by default is its name, says that no union presents it."""
    return not option.unions and means_independent(option.affiliation)


@dataclass
class CouncilDetails:
    """The private details of a works council election. Whatever is absent is left blank on its sheets.

    Attributes:
        employer: Name in `EMPLOYER_FIELDS` -> value.
        colleges: (college, name in `COLLEGE_FIELDS`) -> value.
        sexes: (contest id, candidate's name) -> "F" or "M".
        union_lists: In a second round, the names of the first round's lists, which only unions could present.
    """

    employer: dict[str, str] = field(default_factory=dict)
    colleges: dict[tuple[str, str], str] = field(default_factory=dict)
    sexes: dict[tuple[str, str], str] = field(default_factory=dict)
    union_lists: set[str] = field(default_factory=set)


@dataclass(frozen=True, slots=True)
class DetailField:
    """A detail that the organiser enters. `normalise` returns its stored form, or "" if it does not follow `hint`."""

    label: Phrase
    hint: Phrase | None = None
    normalise: Callable[[str], str] = str

    def parse(self, typed: str) -> str:
        """Return the stored form of a typed value, which may be empty, or raise `ParameterError` (DOC-10)."""
        text = " ".join(strip_invisible_marks(typed).split())
        if text and (len(text) > _MAX_LENGTH or not is_visible(text)):
            raise ParameterError(
                "{label}: this is too long, or contains an invisible character.",
                label=self.label,
                check="DOC-10",
            )
        if text and not (text := self.normalise(text)):
            raise ParameterError(
                "{label}: this is not valid. {hint}", label=self.label, hint=self.hint, check="DOC-10"
            )
        return text


def _matching(pattern: str) -> Callable[[str], str]:
    return lambda text: text if re.fullmatch(pattern, text) else ""


def _siret(text: str) -> str:
    if not re.fullmatch("[0-9]{14}", digits := re.sub("[ .]", "", text)):
        return ""
    luhn = sum(sum(divmod(int(digit) * (2 - place % 2), 10)) for place, digit in enumerate(digits))
    return digits if luhn % 10 == 0 or digits.startswith(_LA_POSTE) else ""


def _sirets(text: str) -> str:
    numbers = list(map(_siret, re.split("[,;]", text)))
    return ", ".join(numbers) if all(numbers) else ""


def _idccs(text: str) -> str:
    numbers = re.split(" ?[,;] ?", text)
    return (
        ", ".join(number.zfill(4) for number in numbers) if all(map(_matching("[0-9]{1,4}"), numbers)) else ""
    )


def _date(text: str) -> str:
    with suppress(ValueError):
        iso = "-".join(part.zfill(2) for part in reversed(text.split("/")))
        return f"{date.fromisoformat(iso):%d/%m/%Y}"
    return ""


def _percentage(text: str) -> str:
    number = text.removesuffix("%").strip().replace(",", ".")
    if not re.fullmatch(r"[0-9]{1,3}(\.[0-9]{1,6})?", number):
        return ""
    return "" if 0 < Fraction(number) < 1 or Fraction(number) > 100 else number  # 0.53 is meant as 53%


def _years(text: str) -> str:
    found = re.fullmatch("([1-4]|[0-3][.,][0-9]+) ?(ans?|years?)?", text.lower())
    return found[1] if found else ""


def _yes_or_no(text: str) -> str:
    return {"yes": "oui", "oui": "oui", "no": "non", "non": "non"}.get(text.casefold(), "")


_SIRET: Final = Phrase("14 digits, of which the last checks the others.")
_DATE: Final = Phrase("A date like 31/05/2023.")
EMPLOYER_FIELDS: Final = {
    "name": DetailField(Phrase("Company name")),
    "address": DetailField(Phrase("Address of the establishment")),
    "postcode": DetailField(Phrase("Postcode"), Phrase("5 digits."), _matching("[0-9]{5}")),
    "town": DetailField(Phrase("Town")),
    "siret": DetailField(Phrase("SIRET number"), _SIRET, _siret),
    "idcc": DetailField(
        Phrase("Collective agreement (IDCC)"), Phrase("Up to 4 digits; separate several by commas."), _idccs
    ),
    "other-sirets": DetailField(
        Phrase("SIRET of the other establishments concerned"),
        Phrase("SIRET numbers, separated by commas."),
        _sirets,
    ),
    "previous-siret": DetailField(Phrase("SIRET at the previous election"), _SIRET, _siret),
    "previous-date": DetailField(Phrase("First round of the previous election"), _DATE, _date),
    "partial": DetailField(Phrase("By-election"), Phrase("Yes or no."), _yes_or_no),
    "term": DetailField(Phrase("Term of office, in years"), Phrase("At most 4."), _years),
    "colleges": DetailField(
        Phrase("Number of colleges"),
        Phrase("A number; by default, those that vote here."),
        _matching("[1-9][0-9]?"),
    ),
    "contact": DetailField(Phrase("Person to contact: name, phone, email")),
}
"""The details of the employer and of the whole election, by name."""
COLLEGE_FIELDS: Final = {
    "composition": DetailField(Phrase("Categories of staff in the college")),
    "women": DetailField(
        Phrase("Women on the roll"), Phrase("A number; by default, from the roll."), _matching("[0-9]{1,7}")
    ),
    "share": DetailField(
        Phrase("Share of women in the pre-election agreement"),
        Phrase("A percentage like 42.5, or 0 if below 1; by default, from the roll."),
        _percentage,
    ),
}
"""The details of each college, by name."""
