# SPDX-License-Identifier: GPL-3.0-or-later
"""The click parameter type for dates and times."""

from __future__ import annotations

from datetime import datetime
from typing import Any

import click

from evote.cli.terminal.i18n import translated
from evote.languages import display_zone, odd_offset
from evote.notices import notice


class TimeParameter(click.ParamType[int]):
    """A time: `2024-06-18 18:00` in the display time zone, or with an offset, `2024-06-18T18:00+02:00`."""

    name = "HOUR"

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> int:
        """Return POSIX seconds, refusing a local time that a clock change repeats or skips."""
        if isinstance(value, int):
            return value
        try:
            found = datetime.fromisoformat(str(value).strip())
        except ValueError:
            found = None
        if found is None or ":" not in str(value):
            self.fail(translated("Write the date and time as in 2024-06-18 18:00."), param, ctx)
        if found.tzinfo is not None:
            if 1 < found.year < 9999 and (doubt := odd_offset(found)):
                notice("{doubt}.", doubt=doubt)
            return int(found.timestamp())
        found = found.replace(tzinfo=display_zone())
        if len({found.replace(fold=fold).timestamp() for fold in (0, 1)}) > 1:
            self.fail(
                translated("The clocks change at that time; add the offset, as in 2024-10-27T02:30+01:00."),
                param,
                ctx,
            )
        return int(found.timestamp())
