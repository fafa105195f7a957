# SPDX-License-Identifier: GPL-3.0-or-later
"""Dates and times as people type them."""

from __future__ import annotations

import pytest

from evote.errors import ParameterError
from evote.languages import translate, using_zone
from evote.notices import collect_notices
from evote.office.wizard.typed_time import TimeReader
from support.machine_zone import machine_zone


@pytest.fixture(autouse=True)
def paris():
    with machine_zone("Europe/Paris"):
        yield


def parse_time(text: str) -> int:
    return TimeReader(may_ask=False).parse(text)


def test_machine_needs_no_zone_on_the_days_when_it_agrees_with_paris():
    with machine_zone("Africa/Algiers"):
        assert parse_time("2027-01-15 09:00") == parse_time("2027-01-15T09:00+01:00")
        with pytest.raises(ParameterError, match="EVOTE_ZONE"):
            parse_time("2027-06-15 09:00")
        with using_zone("UTC"):
            assert parse_time("2027-06-15 09:00") == parse_time("2027-06-15T09:00+00:00")


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("01/01/2027 22h05", "2027-01-01 22:05"),
        ("le 15/6/2027 à 9\u00a0h", "2027-06-15 09:00"),
        ("15.06.2027, 9:30:10", "2027-06-15 09:30:10"),
        ("2027-06-08 9H30", "2027-06-08 09:30"),
        ("1er aout 2027 à 17 h 30", "2027-08-01 17:30"),
        ("8 June 2027 at 9:00", "2027-06-08 09:00"),
    ],
)
def test_time_with_one_reading_is_read_without_a_word(typed, meant):
    with collect_notices() as notices:
        assert parse_time(typed) == parse_time(meant)
    assert not notices.sentences


@pytest.mark.parametrize(
    ("typed", "advice"),
    [
        ("08/06/2027 9h", "2027-06-08 09:00 for 8 June, or 2027-08-06 09:00 for 6 August"),
        ("31/10/2027 2h30", "The clocks change"),
        ("31/06/2027 9h", "as in"),
        ("06/15/2027 9:00", "as in"),
        ("15/06/27 9h", "as in"),
        ("15/06/2027", "as in"),
        ("0001-01-01 00:00", "as in"),
        ("15/06/2027 9h5", "as in"),
        ("15/06/2027 9:00 pm", "as in"),
        ("15 jui 2027 9h", "as in"),
    ],
)
def test_doubtful_time_is_refused_with_what_to_write(typed, advice):
    with pytest.raises(ParameterError, match=advice):
        parse_time(typed)


def test_french_advice_writes_the_first_of_a_month_as_an_ordinal():
    with pytest.raises(ParameterError) as refusal:
        parse_time("01/02/2027 9h")
    assert "1er février" in translate("fr", refusal.value)
