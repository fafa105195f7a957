# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC-5: the times that callers may pass."""

import pytest

from evote._core.encoding.fields import MAX_TIME
from evote._core.encoding.times import posix_seconds
from evote.errors import ParameterError


@pytest.mark.parametrize("time", [True, -1, MAX_TIME + 1, None])
def test_what_is_no_time_in_range_is_refused(time) -> None:
    with pytest.raises(ParameterError, match="between the years"):
        posix_seconds("now", time)


@pytest.mark.parametrize("time", [0, MAX_TIME])
def test_both_ends_of_the_range_are_times(time) -> None:
    assert posix_seconds("now", time) == time
