# SPDX-License-Identifier: GPL-3.0-or-later
"""A large personnel export: the example's rows over and over, with new numbers, names and addresses."""

from __future__ import annotations

import csv
import io
from collections.abc import Iterator
from itertools import cycle, islice

from benchmarks.hosted_desk import EXAMPLE

from evote._core.manifest.hospital_election_drafts import replay_2024
from evote.notices import collect_notices
from evote.office import EligibilityRules, read_roll

Person = dict[str, str]
NUMBER, ORDINAL, NAME, FIRST_NAME, EMAIL, PHONE = (
    "N° RPPS", "N° ordinal", "Nom", "Prénom", "Courriel", "Portable",
)  # fmt: skip
DOMAIN = "hopital.example"
_SYLLABLES = [consonant + vowel for consonant in "BCDFGLMNRV" for vowel in "AEIOU"]


def make_export(electors: int, *, one_contest: bool) -> tuple[bytes, Person, Person]:
    """Return an export that lacks one of so many electors, its first elector, and the one whom it lacks.

    With one contest everybody is an elector. Otherwise it also has those whom the rules exclude.
    """
    data = (EXAMPLE / "personnel.csv").read_bytes()
    models = list(csv.DictReader(io.StringIO(data.decode("utf-8-sig")), delimiter=";"))
    if one_contest:
        columns, excluded = [NUMBER, NAME, FIRST_NAME, EMAIL, PHONE], set()
    else:
        with collect_notices():
            prepared = read_roll(data, replay_2024(0, "toy-512"), EligibilityRules.of_cspm_2024())
        columns, excluded = list(models[0]), {person.voter for person in prepared.excluded}
    first = next(_person(model, place) for place, model in enumerate(models) if model[NUMBER] not in excluded)
    table = io.StringIO()
    writer = csv.DictWriter(table, columns, delimiter=";", extrasaction="ignore")
    writer.writeheader()
    for place, model in enumerate(cycle(models)):
        electors -= model[NUMBER] not in excluded
        if not electors:
            return table.getvalue().encode("utf-8-sig"), first, _person(model, place)
        writer.writerow(_person(model, place))
    raise AssertionError


def _person(model: Person, place: int) -> Person:
    new = {
        NUMBER: _with_check_digit(f"999{place:07}"),
        ORDINAL: f"{model[ORDINAL].partition('/')[0]}/{100_000 + place}",
        NAME: f"{model[NAME]}-{''.join(islice(_syllables(place), 3))}",
        EMAIL: f"doctor{place}@{DOMAIN}",
        PHONE: f"063998{place % 10_000:04}",  # the range that is reserved for fiction
    }
    return model | {column: cell for column, cell in new.items() if model[column]}


def _syllables(number: int) -> Iterator[str]:
    while True:
        number, digit = divmod(number, len(_SYLLABLES))
        yield _SYLLABLES[digit]


def _with_check_digit(digits: str) -> str:
    """Append Luhn's check digit, as an RPPS number has."""
    doubled = (int(digit) * (2 - place % 2) for place, digit in enumerate(reversed(digits)))
    return digits + str(-sum(sum(divmod(value, 10)) for value in doubled) % 10)
