# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC-5: the times that callers may pass."""

from datetime import UTC, datetime, timedelta, timezone, tzinfo

import pytest

from evote._core.encoding.fields import MAX_TIME
from evote._core.encoding.times import posix_seconds
from evote._core.manifest.timetable import Timetable
from evote.errors import ParameterError


@pytest.mark.parametrize("time", [True, -1, MAX_TIME + 1, None])
def test_what_is_no_time_in_range_is_refused(time) -> None:
    with pytest.raises(ParameterError, match="between the years"):
        posix_seconds("now", time)


@pytest.mark.parametrize("time", [0, MAX_TIME])
def test_both_ends_of_the_range_are_times(time) -> None:
    assert posix_seconds("now", time) == time


class PytzParis(tzinfo):
    """What `pytz.timezone("Europe/Paris")` does in winter."""

    def utcoffset(self, time):
        return timedelta(minutes=9)

    def tzname(self, time):
        return "LMT"

    def localize(self, time, is_dst=False):
        return time.replace(tzinfo=timezone(timedelta(hours=1)))


def test_time_with_a_pytz_zone_is_that_zones_present_time() -> None:
    ten = datetime(2027, 1, 15, 10, tzinfo=PytzParis())
    meant = datetime(2027, 1, 15, 9, tzinfo=UTC).timestamp()
    assert posix_seconds("opens", ten) == meant
    assert Timetable.make(opens=ten, closes=ten + timedelta(days=1)).opens == meant
