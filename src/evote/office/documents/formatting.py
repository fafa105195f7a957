# SPDX-License-Identifier: GPL-3.0-or-later
"""Localised formatting of numbers, fractions, percentages, dates, times and fingerprints.

DOC-2: Documents give fractions exactly, and times in one named time zone: `Europe/Paris`, or the IANA zone that
`EVOTE_ZONE` or `--zone` names. A zone that is named after no place is shown by its offset from UTC. An unknown zone
is refused, and so is a typed date whose day could be the month. A typed time without an offset needs
`EVOTE_ZONE`, unless the machine and Paris agree on it; a terminal asks.

Spec: DOC-2, SEA-21
"""

from __future__ import annotations

import fractions
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from typing import Final
from zoneinfo import ZoneInfo

from evote.languages import MONTHS, Language, translate, zone_in_words
from evote.office.documents.building_blocks import (
    Approximation,
    DateTime,
    Fingerprint,
    Fraction,
    Lines,
    Ratio,
    Strong,
    TimeRange,
    ZoneName,
)
from evote.phrases import Joined, Phrase

_DECIMALS: Final = 2


@dataclass(frozen=True, slots=True)
class _LocaleFormats:
    """A language's number and time formats, which contain no words to translate."""

    group: str
    point: str
    percent: str
    hour: str
    full_hour: str
    first: str


_FORMATS: Final[dict[Language, _LocaleFormats]] = {
    "fr": _LocaleFormats("\u202f", ",", "\u202f%", "{hour}\u00a0h\u00a0{minute:02}", "{hour}\u00a0h", "1er"),
    "en": _LocaleFormats(",", ".", "%", "{hour}:{minute:02}", "{hour}:00", "1"),
}


class _GroupedNumber(str):
    """An integer that is already written with separators, and so also fills a placeholder such as `{number:,}`."""

    __slots__ = ()

    def __format__(self, specification: str) -> str:
        return super().__format__(specification.removesuffix(","))


@dataclass(frozen=True)
class LocaleFormatter:
    """Formats a document's phrases, numbers and times for one language and time zone."""

    language: Language
    zone: ZoneInfo

    @property
    def _formats(self) -> _LocaleFormats:
        return _FORMATS[self.language]

    def write(self, value: object) -> str:
        """Format a phrase, a number or a value of `building_blocks` as text in this language and time zone.

        Spec: DOC-2
        """
        match value:
            case Joined():
                return translate(self.language, value.map_parts(self.write))
            case Phrase():
                return translate(self.language, self._filled(value))
            case Strong():
                return self.write(value.value)
            case Lines():
                return "\n".join(map(self.write, value.lines))
            case int():
                return f"{value:,}".replace(",", self._formats.group)
            case Ratio() if value.denominator == 0:
                return "–"
            case Ratio():
                fraction = self.write(Fraction(value.numerator, value.denominator))
                return f"{fraction}\u00a0{self._approximation(value)}"
            case Fraction():
                return f"{self.write(value.numerator)}/{self.write(value.denominator)}"
            case Approximation():
                return self._approximation(value)
            case DateTime():
                return self._date_time(value.seconds)
            case TimeRange():
                return self._time_range(value)
            case ZoneName():
                return self.write(zone_in_words(self.zone))
            case Fingerprint():
                return value.digest.hex(" ", -2)
        return str(value)

    def _filled(self, phrase: Phrase) -> Phrase:
        """Return a phrase with its values formatted for this locale."""
        values: dict[str, object] = {"number": phrase.number} if phrase.plural else {}
        values |= phrase.values
        if not values:
            return phrase
        return phrase.filled(**{name: self._placeholder_value(value) for name, value in values.items()})

    def _placeholder_value(self, value: object) -> object:
        if isinstance(value, int):
            return _GroupedNumber(self.write(value))
        return value if isinstance(value, Exception) else self.write(value)

    def _approximation(self, approximation: Approximation) -> str:
        if approximation.denominator == 0:
            return "–"
        formats, exact = self._formats, fractions.Fraction(approximation.numerator, approximation.denominator)
        if approximation.percent:
            shown, exact = rounded_percent(exact, approximation.thresholds, places=_DECIMALS), 100 * exact
        else:
            shown = Decimal(f"{(2 * exact * 10**_DECIMALS + 1) // 2}e-{_DECIMALS}")
        whole, _, decimals = f"{shown:f}".partition(".")
        number = f"{self.write(int(whole))}{formats.point}{decimals}{formats.percent if approximation.percent else ''}"
        return f"{'=' if fractions.Fraction(shown) == exact else '≈'}\u00a0{number}"

    def local(self, seconds: int) -> datetime:
        """Convert POSIX seconds to a `datetime` in the document's time zone."""
        return datetime.fromtimestamp(seconds, self.zone)

    def day(self, seconds: int) -> str:
        """Format POSIX seconds as a day and month."""
        local = self.local(seconds)
        day = self._formats.first if local.day == 1 else str(local.day)
        return f"{day} {self.write(MONTHS[local.month - 1])}"

    def _hour(self, hour: int, minute: int) -> str:
        pattern = self._formats.hour if minute else self._formats.full_hour
        return pattern.format(hour=hour, minute=minute)

    def _date_time(self, seconds: int) -> str:
        local = self.local(seconds)
        hour = self._hour(local.hour, local.minute)
        if local.replace(fold=0).utcoffset() != local.replace(fold=1).utcoffset():  # the hour comes twice
            hour = f"{hour}\u00a0{local.tzname()}"
        return self.write(
            Phrase("{day} {year} at {hour}", day=self.day(seconds), year=str(local.year), hour=hour)
        )

    def _time_range(self, hours: TimeRange) -> str:
        start, end = self.local(hours.start), self.local(hours.end)
        until, days = self._hour(end.hour, end.minute), (end.date() - start.date()).days
        if days == 1 and (end.hour, end.minute) == (0, 0):
            until = self._hour(24, 0)
        elif days:
            until = self.write(Phrase("{hour} (+{days} d)", hour=until, days=str(days)))
        since = self._hour(start.hour, start.minute)
        offsets = {time.replace(fold=fold).utcoffset() for time in (start, end) for fold in (0, 1)}
        if len(offsets) > 1:  # the clocks change
            return f"{since}\u00a0{start.tzname()} – {until}\u00a0{end.tzname()}"
        return f"{since} – {until}"


THRESHOLDS: Final = tuple(fractions.Fraction(percent, 100) for percent in (0, 10, 30, 50, 100))


def rounded_percent(
    share: fractions.Fraction, thresholds: Iterable[fractions.Fraction] = (), *, places: int = 2
) -> Decimal:
    """Return a fraction as a percentage, rounded half up, with extra decimals if rounding would reach a threshold.

    For example, 9.999 is not shown as 10.00.

    Args:
        thresholds: Besides 0, 10, 30, 50 and 100 %, such as a question's majority and quorum.
        places: The fewest decimals.

    Spec: SEA-21
    """
    others = [threshold for threshold in (*THRESHOLDS, *thresholds) if threshold != share]
    while True:
        scale = 10 ** (places + 2)
        digits = (2 * share * scale + 1) // 2
        if all(
            (fractions.Fraction(digits, scale) - threshold) * (share - threshold) > 0 for threshold in others
        ):
            return Decimal(f"{digits}e-{places}")
        places += 1
