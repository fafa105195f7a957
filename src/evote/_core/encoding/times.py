# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading a time that a caller passes."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime

from evote._core.encoding.fields import MAX_TIME, localized
from evote.errors import ParameterError


def posix_seconds(argument: str, time: object) -> int:
    """Return an aware datetime, its ISO 8601 text or a number of POSIX seconds as whole seconds."""
    if isinstance(time, str):
        with suppress(ValueError):
            time = datetime.fromisoformat(time)
    if isinstance(time, datetime):
        if time.utcoffset() is None:
            raise ParameterError("This time needs a time zone.", argument=argument, check="ENC-5")
        time = localized(time).timestamp()
    if isinstance(time, bool) or not isinstance(time, int | float) or not 0 <= time <= MAX_TIME:
        raise ParameterError(
            "Give a date and a time, between the years 1970 and 9990.", argument=argument, check="ENC-5"
        )
    return int(time)
