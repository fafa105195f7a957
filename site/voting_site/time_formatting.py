# SPDX-License-Identifier: GPL-3.0-or-later
"""Days and hours as pages and emails tell them: those of the election, with their zone in words.

`static/time.js` adds the reader's own hour where it differs.
"""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

from django import template
from django.conf import settings
from django.utils.dates import MONTHS, WEEKDAYS
from django.utils.formats import date_format
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.timezone import localtime
from django.utils.translation import get_language
from django.utils.translation import gettext as _

from evote.languages import Language, say_in, zone_in_words, zone_of

register = template.Library()


def language() -> Language:
    """Return the reader's language."""
    return "fr" if get_language() == "fr" else "en"


def in_language(setting: str) -> str:
    """Return the reader's half of a setting written as «French | English», or all of it."""
    french, _, english = setting.partition("|")
    return (english if english and language() == "en" else french).strip()


def moment(seconds: float) -> datetime:
    """Return the time that the library gives in POSIX seconds."""
    return datetime.fromtimestamp(seconds, UTC)


def zone_words() -> str:
    """Return the zone whose hours are told, as «Paris time»."""
    return say_in(language(), zone_in_words(zone_of(settings.TIME_ZONE)))


@register.simple_tag
def day_names() -> str:
    """Return the names of the days, from Monday."""
    return " ".join(map(str, WEEKDAYS.values()))


@register.simple_tag
def month_names() -> str:
    """Return the names of the months."""
    return " ".join(map(str, MONTHS.values()))


@register.simple_tag
def steady_offset(now: int) -> str:
    """Return by how many seconds the election's clock is ahead of UTC; nothing within a day of its being changed."""
    before, after = (localtime(moment(now + days * 86_400)).strftime("%z") for days in (-1, 1))
    return (
        f"{(localtime(moment(now)).utcoffset() or timedelta()).total_seconds():.0f}"
        if before == after
        else ""
    )


@register.filter
def day(time: datetime) -> str:
    """Write a day with its name."""
    local = localtime(time)
    first = "er" if language() == "fr" and local.day == 1 else ""
    return f"{date_format(local, 'l j')}{first}\u00a0{date_format(local, 'F Y')}"


@register.filter
def time_of_day(time: datetime) -> str:
    """Write 17:05 or 17 h 05. Of the hour that comes twice in autumn, say which it is."""
    local = localtime(time)
    twice = local.utcoffset() != local.replace(fold=1 - local.fold).utcoffset()
    french = f"{local.hour}\u00a0h" + (f"\u00a0{local:%M}" if local.minute else "")
    told = french if language() == "fr" else f"{local:%H:%M}"
    if not twice:
        return told
    which = _("%(time)s after the clocks go back") if local.fold else _("%(time)s before the clocks go back")
    return which % {"time": told}


@register.filter
def clock(time: datetime) -> str:
    """Write day and hour, where the zone is named nearby."""
    return _("%(day)s at %(time)s") % {"day": day(time), "time": time_of_day(time)}


@register.filter
def written(time: datetime) -> str:
    """Write an hour with its zone, for emails."""
    return f"{clock(time)} ({zone_words()})"


@register.filter
def hour(time: datetime) -> SafeString:
    """Write an hour with its zone, for pages."""
    machine = f"{time.astimezone(UTC):%Y-%m-%dT%H:%M:%SZ}"
    return format_html('<time datetime="{}"><b>{}</b> ({})</time>', machine, clock(time), zone_words())
