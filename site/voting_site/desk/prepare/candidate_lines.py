# SPDX-License-Identifier: GPL-3.0-or-later
"""A works council's candidate as a line of the ballot form: «Ada Roy ; 31/05/1964 ; F ; Cadre»."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import NamedTuple

from evote.office.readers.agenda.items import is_meant_as_age
from evote.storage.tables.common_columns import read_sex
from voting_site.form_validation import clean_line


class CandidateLine(NamedTuple):
    """A line's parts; `person` is the name and age, as on any other ballot."""

    person: str
    sex: str
    category: str


def candidate_line(name: str, age: str, sex: str = "", category: str = "") -> str:
    """Write a line. A category needs an age or a sex before it, or it would be read as part of the name."""
    return " ; ".join(filter(None, (name, age, sex, (age or sex) and category)))


def split_line(line: str) -> CandidateLine:
    """Take the sex and the category out of a typed or pasted line."""
    if " + " in line:
        return CandidateLine(line, "", "")
    first, *cells = [clean_line(cell) for cell in re.split("[;\t]", line) if clean_line(cell)] or [""]
    name, age, sex, category = [first], "", "", list[str]()
    for cell in cells:
        if not age and is_meant_as_age(cell):
            age = cell
        elif not sex and read_sex(cell):
            sex = read_sex(cell)
        else:
            (category if age or sex else name).append(cell)
    return CandidateLine(candidate_line(" ".join(name), age), sex, " ".join(category))


def reserved_text(reserved: Mapping[str, int]) -> str:
    """Write reserved seats as the form shows them."""
    return " ; ".join(f"{category} : {seats}" for category, seats in reserved.items())
