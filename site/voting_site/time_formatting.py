# SPDX-License-Identifier: GPL-3.0-or-later
"""Template filters that format dates and times in the election's time zone, for pages and emails.

`static/time.js` adds the reader's own hour where it differs.
"""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from functools import cache

from django import template
from django.utils.dates import MONTHS, WEEKDAYS
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.timezone import get_current_timezone, get_current_timezone_name, localtime
from django.utils.translation import get_language, ngettext
from django.utils.translation import gettext as _

from evote.frontend.text import Language, zone_by_name, zone_in_words
from voting_site.languages import active_language, translated

register = template.Library()


def language() -> Language:
    """Return the language of staff pages and documents: "fr", or "en" for a reader of any other."""
    return "fr" if get_language() == "fr" else "en"


def in_language(setting: str) -> str:
    """Pick the text in the reader's language from a bilingual setting, written as «French | English».

    A setting without the `|` is returned whole. Other languages get the English, unless it is a usual name of the
    voter's number.
    """
    french, _, english = setting.partition("|")
    if usual := _usual_number_name(english):
        return usual[:1].upper() + usual[1:]
    return (english if english and language() == "en" else french).strip()


@register.filter
def within_sentence(setting: str) -> str:
    """Return a bilingual name as it is written within a sentence, where German keeps a noun's capital."""
    return _usual_number_name(setting.partition("|")[2]) or in_language(setting).lower()


def _usual_number_name(english: str) -> str:
    if active_language() == language():
        return ""
    return {
        "voter number": _("voter number"),
        "staff number": _("staff number"),
        "membership number": _("membership number"),
        "licence number": _("licence number"),
    }.get(english.strip().lower(), "")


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
    return translated(zone_in_words(zone_by_name(get_current_timezone_name())))


@register.simple_tag
def day_names() -> str:
    """Return the translated names of the weekdays from Monday, separated by commas, for `time.js`."""
    return _calendar_names(active_language())[0]


@register.simple_tag
def month_names() -> str:
    """Return the translated names of the months, separated by commas, for `time.js`."""
    return _calendar_names(active_language())[1]


@cache
def _calendar_names(_language: str) -> list[str]:
    return [",".join(map(str, names.values())) for names in (WEEKDAYS, MONTHS)]


@register.simple_tag
def steady_offset(now: int) -> str:
    """Return the vote's UTC offset in seconds, or an empty string within a day of a daylight saving change."""
    zone = get_current_timezone()
    before, offset, after = (
        datetime.fromtimestamp(now + days * 86_400, zone).utcoffset() or timedelta() for days in (-1, 0, 1)
    )
    return f"{offset.total_seconds():.0f}" if before == after else ""


@register.filter
def day(time: datetime) -> str:
    """Format a date with its weekday, such as «Monday 1 June 2026»."""
    local = localtime(time)
    first = "er" if language() == "fr" and local.day == 1 else ""
    return _date(WEEKDAYS[local.weekday()], f"{local.day}{first}", MONTHS[local.month], local.year)


def _date(weekday: object, day: object, month: object, year: object) -> str:
    parts = {"weekday": weekday, "day": day, "month": month, "year": year}
    return _("%(weekday)s %(day)s\u00a0%(month)s %(year)s") % parts


@register.simple_tag
def time_pattern() -> str:
    """Return how the language writes a date and time, with `$0` to `$4` for the parts, for `time.js`."""
    return _("%(day)s at %(time)s") % {"day": _date("$0", "$1", "$2", "$3"), "time": "$4"}


@register.filter
def time_of_day(time: datetime) -> str:
    """Format a time as 17:05 or 17 h 05; for the hour that repeats in autumn, say which of the two it is."""
    local = localtime(time)
    twice = local.utcoffset() != local.replace(fold=1 - local.fold).utcoffset()
    french = f"{local.hour}\u00a0h" + (f"\u00a0{local:%M}" if local.minute else "")
    text = french if language() == "fr" else f"{local:%H:%M}"
    if not twice:
        return text
    which = _("%(time)s after the clocks go back") if local.fold else _("%(time)s before the clocks go back")
    return which % {"time": text}


@register.filter
def day_and_time(time: datetime) -> str:
    """Format a date and time without the time zone, for pages that name the zone nearby."""
    return _("%(day)s at %(time)s") % {"day": day(time), "time": time_of_day(time)}


@register.filter
def time_with_zone(time: datetime) -> str:
    """Format a date and time with the time zone as plain text, for emails."""
    return f"{day_and_time(time)} ({zone_words()})"


@register.filter
def time_element(time: datetime) -> SafeString:
    """Format a date and time with the time zone as a `<time>` element, for pages."""
    iso_time = f"{time.astimezone(UTC):%Y-%m-%dT%H:%M:%SZ}"
    return format_html(
        '<time datetime="{}"><b>{}</b> ({})</time>', iso_time, day_and_time(time), zone_words()
    )
