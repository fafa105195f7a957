# SPDX-License-Identifier: GPL-3.0-or-later
"""Formats dates and times in the election's time zone, for pages and emails.

`static/time.js` adds the reader's own hour where it differs.
"""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

from markupsafe import Markup

from evote.languages import zone_in_words
from evote.web._hosting.screens.page_locale import active_zone, language, ngettext, translated
from evote.web._hosting.screens.page_locale import gettext as _


def from_timestamp(seconds: float) -> datetime:
    """Convert POSIX seconds to an aware datetime in UTC."""
    return datetime.fromtimestamp(seconds, UTC)


def duration(minutes: int) -> str:
    """Return a rounded duration in words."""
    if minutes < 120:
        return ngettext("about %(count)s minute", "about %(count)s minutes", minutes) % {"count": minutes}
    if minutes < 48 * 60:
        return _("about %(count)s hours") % {"count": round(minutes / 60)}
    return _("about %(count)s days") % {"count": round(minutes / 1440)}


def zone_words() -> str:
    """Return the name of the current time zone in words, such as «Paris time»."""
    return translated(zone_in_words(active_zone()))


def day_names() -> list[str]:
    """Return the translated names of the weekdays, from Monday."""
    return [_("Monday"), _("Tuesday"), _("Wednesday"), _("Thursday"), _("Friday"), _("Saturday"), _("Sunday")]


def month_names() -> list[str]:
    """Return the translated names of the months."""
    return [
        _("January"), _("February"), _("March"), _("April"), _("May"), _("June"),
        _("July"), _("August"), _("September"), _("October"), _("November"), _("December"),
    ]  # fmt: skip


def steady_offset(now: int) -> str:
    """Return the vote's UTC offset in seconds, or an empty string within a day of a daylight saving change."""
    zone = active_zone()
    before, offset, after = (
        datetime.fromtimestamp(now + days * 86_400, zone).utcoffset() or timedelta() for days in (-1, 0, 1)
    )
    return f"{offset.total_seconds():.0f}" if before == after else ""


def day(time: datetime) -> str:
    """Format a date with its weekday, such as «Monday 1 June 2026»."""
    local = time.astimezone(active_zone())
    first = "er" if language() == "fr" and local.day == 1 else ""
    return _date(
        day_names()[local.weekday()], f"{local.day}{first}", month_names()[local.month - 1], local.year
    )


def _date(weekday: object, day: object, month: object, year: object) -> str:
    parts = {"weekday": weekday, "day": day, "month": month, "year": year}
    return _("%(weekday)s %(day)s\u00a0%(month)s %(year)s") % parts


def time_pattern() -> str:
    """Return how the language writes a date and time, with `$0` to `$4` for the parts, for `time.js`."""
    return _("%(day)s at %(time)s") % {"day": _date("$0", "$1", "$2", "$3"), "time": "$4"}


def time_of_day(time: datetime) -> str:
    """Format a time as 17:05 or 17 h 05; for the hour that repeats in autumn, say which of the two it is."""
    local = time.astimezone(active_zone())
    twice = local.utcoffset() != local.replace(fold=1 - local.fold).utcoffset()
    french = f"{local.hour}\u00a0h" + (f"\u00a0{local:%M}" if local.minute else "")
    text = french if language() == "fr" else f"{local:%H:%M}"
    if not twice:
        return text
    which = _("%(time)s after the clocks go back") if local.fold else _("%(time)s before the clocks go back")
    return which % {"time": text}


def day_and_time(time: datetime) -> str:
    """Format a date and time without the time zone, for pages that name the zone nearby."""
    return _("%(day)s at %(time)s") % {"day": day(time), "time": time_of_day(time)}


def time_with_zone(time: datetime) -> str:
    """Format a date and time with the time zone as plain text, for emails."""
    return f"{day_and_time(time)} ({zone_words()})"


def time_element(time: datetime) -> Markup:
    """Format a date and time with the time zone as a `<time>` element, for pages."""
    iso_time = f"{time.astimezone(UTC):%Y-%m-%dT%H:%M:%SZ}"
    return Markup('<time datetime="{}"><b>{}</b> ({})</time>').format(
        iso_time, day_and_time(time), zone_words()
    )
