# SPDX-License-Identifier: GPL-3.0-or-later
"""Formatting of numbers, fractions and times in documents."""

from __future__ import annotations

import re
from fractions import Fraction as Exact
from typing import get_args
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.manifest.result_rules import Method, TieRule
from evote._core.manifest.trustee_threshold_policy import Role
from evote._core.record.amendments import What
from evote._core.record.key_share import ShareDestruction
from evote._core.record.operations_audit_log import Operation
from evote._core.record.tally import Machine
from evote.errors import ParameterError
from evote.languages import zone_by_name
from evote.office.documents.building_blocks import (
    Approximation,
    DateTime,
    Fingerprint,
    Fraction,
    Ratio,
    TimeRange,
    ZoneName,
)
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.identifier_display_names import (
    CHANGES,
    DECISIONS,
    DESTRUCTIONS,
    MACHINES,
    METHOD_NAMES,
    OPERATIONS,
    ROLES,
)
from evote.phrases import Phrase
from support.forgery import refused

PARIS = zone_by_name("Europe/Paris")
ENGLISH, FRENCH = LocaleFormatter("en", PARIS), LocaleFormatter("fr", PARIS)
NINE = 1_718_089_200  # 11 June 2024, 9:00 in Paris
HOUR = 3600


@pytest.mark.parametrize(
    ("value", "english", "french"),
    [
        (0, "0", "0"),
        (23456, "23,456", "23\u202f456"),
        (Ratio(7289, 5), "7,289/5\u00a0=\u00a01,457.80", "7\u202f289/5\u00a0=\u00a01\u202f457,80"),
        (Ratio(3608, 3), "3,608/3\u00a0≈\u00a01,202.67", "3\u202f608/3\u00a0≈\u00a01\u202f202,67"),
        (Ratio(1, 3, percent=True), "1/3\u00a0≈\u00a033.33%", "1/3\u00a0≈\u00a033,33\u202f%"),
        (Ratio(0, 0), "–", "–"),
        (Fraction(0, 7), "0/7", "0/7"),
        (Approximation(1, 200, percent=False), "≈\u00a00.01", "≈\u00a00,01"),  # a half is rounded up
        (Approximation(1, 2, percent=True), "=\u00a050.00%", "=\u00a050,00\u202f%"),
        (Approximation(0, 0), "–", "–"),
        (Fingerprint(b"\x01\x23\x45\x67"), "0123 4567", "0123 4567"),
        ("{not} a template", "{not} a template", "{not} a template"),
    ],
)
def test_document_values_are_formatted_in_english_and_french(value, english, french) -> None:
    assert ENGLISH.write(value) == english
    assert FRENCH.write(value) == french


def test_document_times_use_configured_time_zone() -> None:
    assert ENGLISH.write(DateTime(NINE)) == "11 June 2024 at 9:00"
    assert ENGLISH.write(DateTime(NINE + 61)) == "11 June 2024 at 9:01"
    assert LocaleFormatter("en", zone_by_name("UTC")).write(DateTime(NINE)) == "11 June 2024 at 7:00"
    assert ENGLISH.write(DateTime(NINE - 10 * 24 * HOUR)) == "1 June 2024 at 9:00"


@pytest.mark.parametrize(
    ("start", "end", "text"),
    [
        (0, 1, "9:00 – 10:00"),
        (14, 15, "23:00 – 24:00"),
        (14, 22, "23:00 – 7:00 (+1 d)"),
        (14, 39, "23:00 – 0:00 (+2 d)"),
        (0, 48, "9:00 – 9:00 (+2 d)"),
    ],
)
def test_time_range_past_midnight_shows_day_offset(start, end, text) -> None:
    assert ENGLISH.write(TimeRange(NINE + start * HOUR, NINE + end * HOUR)) == text


def test_numbers_and_times_inside_phrases_are_localised() -> None:
    inner = Phrase("{number} seat", "{number} seats", 1200)
    text = Phrase("{seats} of {name} at {when}", seats=inner, name="A{b}", when=DateTime(NINE))
    assert ENGLISH.write(text) == "1,200 seats of A{b} at 11 June 2024 at 9:00"


@given(st.integers(0, 10**9), st.integers(1, 10**9), st.booleans())
def test_rounded_fraction_is_within_half_of_last_decimal_place(numerator, denominator, percent) -> None:
    mark, text = ENGLISH.write(Approximation(numerator, denominator, percent=percent)).split("\u00a0")
    scale = 100 if percent else 1
    shown = Exact(text.rstrip("%").replace(",", "")) / scale
    off = abs(shown - Exact(numerator, denominator))
    assert off <= Exact(1, 200 * scale)
    assert (mark == "=") == (off == 0)


@pytest.mark.parametrize("name", ["Paris", "", "../etc/passwd", "Europe/Nowhere"])
def test_unknown_time_zone_is_rejected(name) -> None:
    with refused(ParameterError, "DOC-2"):
        zone_by_name(name)


@pytest.mark.parametrize(
    ("words", "names"),
    [
        (ROLES, get_args(Role)),
        (METHOD_NAMES, get_args(Method)),
        (DECISIONS, (*get_args(TieRule), "average", "remainder", "no-effect", "run-off")),
        (CHANGES, (*get_args(What), "resealed", "cancel")),
        (OPERATIONS, get_args(Operation)),
        (MACHINES, get_args(Machine)),
        (DESTRUCTIONS, get_args(ShareDestruction.model_fields["method"].annotation)),
    ],
)
def test_every_record_enum_value_has_label(words, names) -> None:
    assert set(words) == set(names)


def test_repeated_daylight_saving_hour_shows_zone_abbreviation() -> None:
    two = 1_729_987_200  # 27 October 2024, 2:00 in Paris, for the first time
    rows = [ENGLISH.write(TimeRange(two + one * HOUR, two + (one + 1) * HOUR)) for one in (-1, 0, 1, 2)]
    assert [re.findall("CES?T", row) for row in rows] == [
        ["CEST", "CEST"],
        ["CEST", "CET"],
        ["CET", "CET"],
        [],
    ]
    assert [ENGLISH.write(DateTime(two + one * HOUR)).partition(" at ")[2] for one in (-1, 0, 1, 2)] == [
        "1:00",
        "2:00\u00a0CEST",
        "2:00\u00a0CET",
        "3:00",
    ]


def test_document_writes_a_message_that_groups_its_own_thousands():
    ballots = Phrase("{number:,} ballot", "{number:,} ballots", 3000)
    assert LocaleFormatter("fr", ZoneInfo("UTC")).write(ballots) == "3\u202f000 bulletins"


@pytest.mark.parametrize(
    ("zone", "english", "french"),
    [
        ("Europe/London", "London time", "heure de Londres"),
        ("Africa/Algiers", "Algiers time", "heure d’Alger"),
    ],
)
def test_zone_is_named_in_the_language_of_the_document(zone: str, english: str, french: str) -> None:
    said = [LocaleFormatter(language, zone_by_name(zone)).write(ZoneName()) for language in ("en", "fr")]
    assert said == [english, french]
