# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading a date and time that somebody has typed."""

from __future__ import annotations

import re
import unicodedata
from datetime import MAXYEAR, datetime
from typing import Final

from evote.errors import ParameterError
from evote.languages import MONTHS, day_of_month, display_zone, is_zone_chosen, translate, utc_offset_warning
from evote.notices import notice
from evote.office.wizard.prompts import choose
from evote.phrases import Phrase

_FIRST_YEAR: Final = 1971  # Windows converts no local time near or before the epoch
_HOUR: Final = (
    r",? (?:a |at )?(?P<hour>\d{1,2})(?: ?h| heures?|(?::| ?h ?)(?P<minute>\d\d)(?::(?P<second>\d\d))?)"
)
_YEAR_FIRST: Final = re.compile(r"(?P<year>\d{4})[-/.](?P<month>\d{1,2})[-/.](?P<day>\d{1,2})" + _HOUR)
_DAY_FIRST: Final = re.compile(
    r"(?:le )?(?P<day>\d{1,2})(?:er)?[-/. ](?P<month>\d{1,2}|[a-z]+)[-/. ](?P<year>\d{4})" + _HOUR
)


class TimeReader:
    """Reads the times of one command or form.

    Args:
        may_ask: Whether somebody is there to say which time zone they mean. They are asked at most once.
    """

    def __init__(self, *, may_ask: bool) -> None:
        self._may_ask = may_ask
        self._means_machine_zone: bool | None = None

    def parse(self, text: str) -> int:
        """Return POSIX seconds for ISO 8601, `18/06/2024 18h00` or `18 June 2024 18:00`.

        A time with two readings is refused: a day that could be the month, an hour at which the clocks change, or
        one that differs between Paris and this machine while nobody has named a zone (DOC-2).
        """
        found = _read_iso(text) or _read_everyday(_folded(text))
        if found is None or not _FIRST_YEAR <= found.year < MAXYEAR:
            raise ParameterError("Write the date and time as in 2024-06-18 18:00.")
        if found.tzinfo is not None:
            if doubt := utc_offset_warning(found):
                notice("{doubt}.", doubt=doubt)
            return int(found.timestamp())
        if not self._is_in_machine_zone(found):
            found = found.replace(tzinfo=display_zone())
        if len({found.replace(fold=fold).timestamp() for fold in (0, 1)}) > 1:
            raise ParameterError(
                "The clocks change at that time; add the offset, as in 2024-10-27T02:30+01:00."
            )
        return int(found.timestamp())

    def _is_in_machine_zone(self, typed: datetime) -> bool:
        """Tell whether a time without an offset is meant in the machine's zone, and not in the display zone."""
        if is_zone_chosen():
            return False
        in_paris = typed.replace(tzinfo=display_zone())
        if in_paris.timestamp() == typed.timestamp():
            return False
        paris, machine = _with_offset(in_paris), _with_offset(typed.astimezone())
        if not self._may_ask:
            raise ParameterError(
                "This machine is not on Paris time. Write {paris} for Paris, or {machine} for this machine’s time. "
                "Or name your time zone in the environment, as in EVOTE_ZONE=Europe/Paris.",
                paris=paris,
                machine=machine,
            )
        if self._means_machine_zone is None:
            entries = [
                Phrase("Paris time: {time}", time=paris),
                Phrase("This machine’s time: {time}", time=machine),
            ]
            self._means_machine_zone = choose("Which time zone do you mean?", entries) == 1
        return self._means_machine_zone


def _with_offset(time: datetime) -> str:
    return time.isoformat(timespec="seconds" if time.second else "minutes")


def _read_iso(text: str) -> datetime | None:
    try:
        return datetime.fromisoformat(text.strip()) if ":" in text else None
    except ValueError:
        return None


def _read_everyday(text: str) -> datetime | None:
    parts = _YEAR_FIRST.fullmatch(text) or _DAY_FIRST.fullmatch(text)
    if parts is None:
        return None
    fields = parts.groupdict("0") | {"month": _month_number(parts["month"])}
    found = _read_iso("{year}-{month:0>2}-{day:0>2} {hour:0>2}:{minute:0>2}:{second:0>2}".format_map(fields))
    can_swap = parts.re is _DAY_FIRST and parts["month"].isdigit()
    # A notice would come too late: some commands act at once, and an extension cannot be undone.
    if found and can_swap and found.day <= len(MONTHS) and found.day != found.month:
        raise ParameterError(
            "This date can be read in two ways. Write {one} for {day} {month}, or {other} for {other_day} "
            "{other_month}.",
            one=f"{found:%Y-%m-%d %H:%M}",
            day=day_of_month(found.day),
            month=MONTHS[found.month - 1],
            other=f"{found:%Y-%d-%m %H:%M}",
            other_day=day_of_month(found.month),
            other_month=MONTHS[found.day - 1],
        )
    return found


def _month_number(typed: str) -> str:
    """Return the number of a month that is named in English or French, and any other text unchanged."""
    for number, month in enumerate(MONTHS, 1):
        if typed in (_folded(str(month)), _folded(translate("fr", month))):
            return str(number)
    return typed


def _folded(text: str) -> str:
    """Return text in lower case, without accents, and with single plain spaces."""
    letters = unicodedata.normalize("NFKD", text.casefold())
    return " ".join("".join(letter for letter in letters if not unicodedata.combining(letter)).split())
