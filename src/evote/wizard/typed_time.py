# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading a date and time that somebody has typed."""

from __future__ import annotations

from datetime import datetime

from evote.errors import ParameterError
from evote.languages import display_zone, utc_offset_warning
from evote.notices import notice


def parse_time(text: str) -> int:
    """Return POSIX seconds, refusing a local time that daylight saving repeats or skips."""
    try:
        found = datetime.fromisoformat(text.strip())
    except ValueError:
        found = None
    if found is None or ":" not in text:
        raise ParameterError("Write the date and time as in 2024-06-18 18:00.")
    if found.tzinfo is not None:
        if 1 < found.year < 9999 and (doubt := utc_offset_warning(found)):
            notice("{doubt}.", doubt=doubt)
        return int(found.timestamp())
    found = found.replace(tzinfo=display_zone())
    if len({found.replace(fold=fold).timestamp() for fold in (0, 1)}) > 1:
        raise ParameterError("The clocks change at that time; add the offset, as in 2024-10-27T02:30+01:00.")
    return int(found.timestamp())
