# SPDX-License-Identifier: GPL-3.0-or-later
"""The form for an election's opening and closing times and its time zone."""

from __future__ import annotations

import time
from collections.abc import Mapping
from datetime import datetime, timedelta
from functools import partial
from typing import Any
from zoneinfo import ZoneInfo

from django.utils.translation import gettext as _

from evote._core.manifest.templates import daily_publication_times
from evote._core.manifest.timetable import MAX_GRACE
from evote.languages import display_zone, zone_by_name
from evote.manifest import Draft, Timetable
from evote.web._hosting.screens.time_formatting import time_of_day
from voting_site.form_validation import FormError, collect_errors

_YEAR = 366 * 86_400
_CHECKING_MINUTES = (15, 24 * 60)


def to_fields(draft: Draft) -> dict[str, str]:
    """Return an election draft's opening time, closing time and time zone as the values of the timetable form."""
    hours = draft.timetable
    return {"zone": display_zone().key} | fields_of("opens", hours.opens) | fields_of("closes", hours.closes)


def fields_of(name: str, seconds: int) -> dict[str, str]:
    """Return a time as the values of the two fields that `parse_time` reads."""
    moment = datetime.fromtimestamp(seconds, display_zone())
    return {f"{name}_day": f"{moment:%Y-%m-%d}", f"{name}_hour": f"{moment:%H:%M}"}


def minutes_after(typed: str, minutes: int) -> str:
    """Return the formatted time of day that is `minutes` after a typed HH:MM; "" if the text is not a valid time."""
    try:
        hour = datetime.strptime(f"2001-01-01 {typed[:5]}", "%Y-%m-%d %H:%M").replace(tzinfo=display_zone())
    except ValueError:
        return ""
    return time_of_day(hour + timedelta(minutes=minutes))


def with_hours(draft: Draft, form: Mapping[str, Any]) -> Draft:
    """Return the election draft with the opening and closing times of the submitted form.

    What the form does not ask for stays as it is. Ballots are published at the closing; a draft that also has
    earlier publication times keeps them, unless the form asks to drop them.
    """
    zone, old = zone_by_name(form.get("zone", "")), draft.timetable
    opens, closes = collect_errors(
        *(partial(parse_time, form, name, zone, getattr(old, name)) for name in ("opens", "closes"))
    )
    if closes <= time.time():
        raise FormError(_("This date and time have already passed."), "closes_day")
    if closes <= opens:
        raise FormError(_("The vote must close after it opens."), "closes_day")
    verify_duration(opens, closes)
    hours = old.replace(opens=opens, closes=closes, grace_ends=closes + _parse_grace(form, old))
    times = () if form.get("at_closing") else _moved(draft.publication.times, old, hours)
    draft = draft.replace(timetable=hours, publication=draft.publication.replace(times=times))
    return _with_early_closing(draft, form) if "grace" in form else draft


def counting_fields(draft: Draft) -> dict[str, str]:
    """Return the form's values for the grace period, the checking period and early closing."""
    return {
        "grace": str((draft.timetable.grace_ends - draft.timetable.closes) // 60),
        "checking": str(draft.checking_minutes or ""),
        "early_closing": "on" if draft.early_closing else "",
    }


def checking_choices(draft: Draft) -> list[str]:
    """Return the checking periods on offer, in minutes, with any other that the draft has."""
    periods = {*_CHECKING_MINUTES, draft.checking_minutes or _CHECKING_MINUTES[0]}
    return [str(minutes) for minutes in sorted(periods)]


def _parse_grace(form: Mapping[str, Any], old: Timetable) -> int:
    seconds, most = old.grace_ends - old.closes, MAX_GRACE // 60
    typed = form.get("grace", str(seconds // 60)).strip()
    if not (typed.isdecimal() and len(typed) <= 2 and int(typed) <= most):
        raise FormError(_("Enter a number of minutes from 0 to %(most)s.") % {"most": most}, "grace")
    return seconds if int(typed) == seconds // 60 else 60 * int(typed)


def _with_early_closing(draft: Draft, form: Mapping[str, Any]) -> Draft:
    may_close_early = "early_closing" in form and draft.permits("early_closing")
    return draft.replace(early_closing=may_close_early or None)


def with_checking(draft: Draft, form: Mapping[str, Any]) -> Draft:
    """Return the draft with the form's checking period, if its key allows one."""
    checking = form.get("checking", "") if draft.permits("checking_minutes") else ""
    if checking and checking not in checking_choices(draft):
        raise FormError(_("Choose when votes are counted."), "checking")
    return draft.replace(checking_minutes=int(checking) if checking else None)


def verify_duration(opens: int, closes: int, field: str = "closes_day") -> None:
    """Raise a FormError if the vote lasts so long that a year was probably mistyped."""
    if closes - opens > _YEAR:
        raise FormError(_("The vote would last more than a year. Check both years."), field)


def _moved(times: tuple[int, ...], old: Timetable, new: Timetable) -> tuple[int, ...]:
    """Return publication times for new voting hours: daily ones stay daily, and others move with the opening."""
    if times and times == daily_publication_times(old.opens, old.closes):
        return daily_publication_times(new.opens, new.closes)
    moved = (moment + new.opens - old.opens for moment in times)
    return tuple(moment for moment in moved if moment < new.closes)


def parse_time(form: Mapping[str, Any], name: str, zone: ZoneInfo, before: int) -> int:
    """Parse a day and time from the form as POSIX seconds; keep `before` if they are unchanged."""
    typed = f"{form.get(f'{name}_day', '')} {form.get(f'{name}_hour', '')[:5]}"
    if typed == f"{datetime.fromtimestamp(before, zone):%Y-%m-%d %H:%M}":
        return before
    try:
        moment = datetime.strptime(typed, "%Y-%m-%d %H:%M").replace(tzinfo=zone)
    except ValueError:
        moment = None
    if moment is None or not 2000 < moment.year < 3000:
        raise FormError(_("Enter a day and a time."), f"{name}_day")
    if moment.timestamp() != moment.replace(fold=1).timestamp():
        raise FormError(_("The clocks change at that time. Choose another one."), f"{name}_hour")
    return int(moment.timestamp())
