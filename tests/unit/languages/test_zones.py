# SPDX-License-Identifier: GPL-3.0-or-later
"""DOC-2: how time zones are given and named."""

from datetime import UTC, datetime, timedelta, timezone
from zoneinfo import ZoneInfo

import pytest

from evote.errors import ParameterError
from evote.languages import hour_in_words, translate, using_zone, zone_by_name, zone_in_words


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("Etc/GMT+12", "UTC-12"),
        ("Etc/GMT-14", "UTC+14"),
        ("Etc/UTC", "UTC"),
        ("UTC", "UTC"),
        ("EST", "UTC-5"),
        ("CET", "UTC+1, or UTC+2 in summer"),
        ("NZ", "UTC+12, or UTC+13 in summer"),
        ("Canada/Newfoundland", "UTC-3:30, or UTC-2:30 in summer"),
        ("America/Argentina/Buenos_Aires", "Buenos Aires time"),
    ],
)
def test_zone_is_named_by_its_place_or_else_its_real_offset(name: str, words: str) -> None:
    assert translate("en", zone_in_words(ZoneInfo(name))) == words


def test_commands_show_the_real_offset() -> None:
    closes = int(datetime(2027, 1, 19, 6, tzinfo=UTC).timestamp())
    with using_zone("Etc/GMT+12"):
        assert translate("en", hour_in_words(closes)) == "18 January 2027 18:00 UTC-12"


def test_zone_may_be_an_object_that_has_a_name() -> None:
    assert zone_by_name(ZoneInfo("Asia/Tokyo")).key == "Asia/Tokyo"
    assert zone_by_name(UTC).key == "UTC"
    with pytest.raises(ParameterError, match=r"UTC\+02:00"):
        zone_by_name(timezone(timedelta(hours=2)))
