# SPDX-License-Identifier: GPL-3.0-or-later
"""The review's remark on a closing at 00:00, which people often take for the end of that day.

Spec: BOX-17
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from typing import Final

from evote._core.manifest.model import Election
from evote.languages import display_zone
from evote.phrases import Phrase

_WEEKDAYS: Final = (
    Phrase("Monday"),
    Phrase("Tuesday"),
    Phrase("Wednesday"),
    Phrase("Thursday"),
    Phrase("Friday"),
    Phrase("Saturday"),
    Phrase("Sunday"),
)


def midnight_closing_warnings(election: Election) -> Iterator[Phrase]:
    """Yield a sentence that names the last day, if the vote closes as a day begins."""
    closes = datetime.fromtimestamp(election.timetable.closes, display_zone())
    if closes.hour == closes.minute == 0:
        yield Phrase(
            "Voting closes at 00:00, as {day} begins, so {eve} is the last day. To include {day}, close at 23:59",
            day=_WEEKDAYS[closes.weekday()],
            eve=_WEEKDAYS[closes.weekday() - 1],
        )
