# SPDX-License-Identifier: GPL-3.0-or-later
"""Translating the library's messages, and choosing the time zone in which it shows times.

LNG-3: Errors, help, documents, and what commands print and ask are translated.

LNG-4: No catalogue of a release lacks a translation, or holds one that is unused, is marked as fuzzy, or has other
placeholders than the English.

LNG-5: Numbers, times and punctuation follow the conventions of the reader's language, and a time names its zone.

LNG-6: Anything that is typed, stored, signed or read by programs stays untranslated, such as commands, options, the
keys of JSON, identifiers and the log of operations. So does what the election committee wrote itself.

Spec: LNG
"""

from __future__ import annotations

import locale
import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import UTC, datetime, timedelta, tzinfo
from functools import cache
from gettext import NullTranslations, translation
from pathlib import Path
from typing import Final, Literal
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from evote.errors import EvoteError, ParameterError, is_about_the_file, reason_of, storage_error
from evote.phrases import ENGLISH, Phrase, Translated

Language = Literal["fr", "en"]
LANGUAGES: Final[tuple[Language, ...]] = ("fr", "en")
"""The languages into which messages and documents are translated."""
DOMAIN: Final = "evote"
CATALOGUES: Final = Path(__file__).parent / "_internal" / "locale"
DEFAULT_ZONE: Final = "Europe/Paris"
_AREAS: Final = (
    "Africa/", "America/", "Antarctica/", "Arctic/", "Asia/", "Atlantic/", "Australia/", "Europe/", "Indian/",
    "Pacific/",
)  # fmt: skip
"""The zones of these areas are named after places. Other names can mislead: Etc/GMT+12 is 12 hours behind UTC."""
_ACCENTED_PLACES: Final = {"Noumea": "Nouméa", "Reunion": "La Réunion"}
_FRENCH_PLACES: Final = {
    "Algiers": "Alger", "Andorra": "Andorre", "Athens": "Athènes", "Azores": "l’archipel des Açores",
    "Beirut": "Beyrouth", "Brussels": "Bruxelles", "Bucharest": "Bucarest", "Cairo": "Égypte",
    "Copenhagen": "Copenhague", "Damascus": "Damas", "Dubai": "Dubaï", "Ho Chi Minh": "Hô Chi Minh-Ville",
    "Jerusalem": "Jérusalem", "Kolkata": "Calcutta", "Lisbon": "Lisbonne", "Lome": "Lomé", "London": "Londres",
    "Mahe": "Mahé", "Malta": "Malte", "Manila": "Manille", "Marquesas": "l’archipel des Marquises",
    "Mauritius": "Maurice", "Mexico City": "Mexico", "Montreal": "Montréal", "Moscow": "Moscou",
    "Ndjamena": "N’Djaména", "Nicosia": "Nicosie", "Riyadh": "Riyad", "Sao Paulo": "São Paulo", "Seoul": "Séoul",
    "Singapore": "Singapour", "St Barthelemy": "Saint-Barthélemy", "Tehran": "Téhéran", "Vienna": "Vienne",
    "Warsaw": "Varsovie",
}  # fmt: skip
"""The zone database names its places in English."""
MONTHS: Final = (
    Phrase("January"),
    Phrase("February"),
    Phrase("March"),
    Phrase("April"),
    Phrase("May"),
    Phrase("June"),
    Phrase("July"),
    Phrase("August"),
    Phrase("September"),
    Phrase("October"),
    Phrase("November"),
    Phrase("December"),
)
_zone: Final = ContextVar("zone", default="")
_LOCALE_VARIABLES: Final = ("LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG")


def language_of_locale(environment: Mapping[str, str] = os.environ) -> Language:
    """Return the locale's language, looked up as gettext does; English if it is not supported.

    Spec: LNG-2
    """
    for name in _LOCALE_VARIABLES:
        for wanted in environment.get(name, "").split(":"):
            if not wanted:
                continue
            for language in LANGUAGES:
                if wanted[:2].lower() == language:
                    return language
            if name != "LANGUAGE":
                return "en"  # the locale is set to an unsupported language
    # Windows sets none of these variables, and names its locales like "French_France" or "fr_FR".
    return "fr" if os.name == "nt" and (locale.getlocale()[0] or "").lower().startswith("fr") else "en"


@cache
def translations(language: str) -> NullTranslations:
    """Return the gettext catalogue for a language; for English, the source language, it leaves messages unchanged."""
    if language == "en":
        return ENGLISH
    return translation(DOMAIN, CATALOGUES, [language], fallback=True)


def translate(language: str, text: Phrase | Exception | str) -> str:
    """Return a `Phrase`, an error of this library or a plain message as text in a language.

    Beyond `LANGUAGES`, only the sentences that voters read are translated; anything else is returned in English.

    Spec: LNG-1
    """
    phrase = getattr(text, "phrase", text)
    if isinstance(phrase, Phrase):
        return phrase.render(translations(language))
    return translations(language).gettext(phrase) if isinstance(phrase, str) else str(phrase)


def describe_error(error: EvoteError | OSError) -> Phrase:
    """Return an error as one translatable sentence, with the file or person concerned and the id of the broken rule."""
    if not isinstance(error, EvoteError):
        if not error.filename:
            return Phrase("{doubt}.", doubt=reason_of(error))
        return Phrase("{path}: {reason}.", path=str(error.filename), reason=reason_of(error))
    where = "" if error.subject in str(error) else f"{error.subject}: "
    return Phrase("{where}{text}{check}", where=where, text=error, check=error.check and f" [{error.check}]")


def zone_by_name(name: str | tzinfo) -> ZoneInfo:
    """Return a time zone by IANA name, or raise `ParameterError` (DOC-2). A zone of `zoneinfo` or pytz has one."""
    name = str(name)
    try:
        return ZoneInfo(name)
    except (ZoneInfoNotFoundError, ValueError, OSError) as error:
        if isinstance(error, OSError) and not is_about_the_file(error):
            raise storage_error(error, "{name}: {reason}.", name=name) from None
        raise ParameterError(
            "{name} is not a time zone known to this machine; use one such as Europe/Paris.",
            name=repr(name),
            check="DOC-2",
        ) from None


def display_zone() -> ZoneInfo:
    """Return the time zone in which times are shown: the one set by `using_zone`, else `EVOTE_ZONE`, else Paris.

    Spec: DOC-2
    """
    return zone_by_name(_zone.get() or os.environ.get("EVOTE_ZONE", DEFAULT_ZONE))


def is_zone_chosen() -> bool:
    """Tell whether somebody has named `display_zone`, which is otherwise only a default."""
    return bool(_zone.get()) or "EVOTE_ZONE" in os.environ


@contextmanager
def using_zone(name: str) -> Iterator[None]:
    """Show times in the IANA time zone `name` during the block, in this thread; "" restores the default."""
    token = _zone.set(name)
    try:
        yield
    finally:
        _zone.reset(token)


def place_of(name: str) -> str | None:
    """Return the place after which an IANA time zone is named, in English; None for a zone such as Etc/GMT+12."""
    return name.rpartition("/")[2].replace("_", " ") if name.startswith(_AREAS) else None


def zone_in_words(zone: ZoneInfo) -> Phrase:
    """Return a time zone's everyday name, «Paris time» or «heure de Paris», or else its offset: «UTC-12».

    Spec: DOC-2
    """
    if place := place_of(zone.key):
        place = _ACCENTED_PLACES.get(place, place)
        return Phrase("{place} time", place=Translated(place, _FRENCH_PLACES.get(place, place)))
    # One name stands for all the times of a page or a document, so a zone such as CET needs both of its offsets.
    year = datetime.now(UTC).year
    winter, summer = sorted(
        datetime(year, month, 1, tzinfo=zone).utcoffset() or timedelta() for month in (1, 7)
    )
    if winter == summer:
        return Phrase("{zone}", zone=_offset_name(winter))
    return Phrase("{winter}, or {summer} in summer", winter=_offset_name(winter), summer=_offset_name(summer))


def _offset_name(offset: timedelta | None) -> str:
    """Return «UTC», «UTC-12» or «UTC+5:30». The sign is ASCII, since mail and consoles may lack a minus sign."""
    if not offset:
        return "UTC"
    hours, minutes = divmod(abs(offset) // timedelta(minutes=1), 60)
    name = f"UTC{'-' if offset < timedelta() else '+'}{hours}"
    return f"{name}:{minutes:02}" if minutes else name


def day_of_month(day: int) -> Phrase:
    """Return the number of a day. It has a plural form, because French says «1er»."""
    return Phrase("{number}", "{number}", day)


def hour_in_words(seconds: int) -> Phrase:
    """Format POSIX seconds as «18 June 2024 17:00 CEST», or as a bare number if out of range."""
    zone = display_zone()
    try:
        time = datetime.fromtimestamp(seconds, zone)
    except (ValueError, OverflowError, OSError):  # outside the range of dates
        return Phrase("{text}", text=str(seconds))
    return Phrase(
        "{day} {month} {year} {hour}:{minute} {zone}",
        day=day_of_month(time.day),
        month=MONTHS[time.month - 1],
        year=time.year,
        hour=f"{time:%H}",
        minute=f"{time:%M}",
        zone=time.tzname() if place_of(zone.key) else _offset_name(time.utcoffset()),
    )


def utc_offset_warning(written: datetime) -> Phrase | None:
    """Return a warning if a time's UTC offset is not that of the display time zone on that day, and otherwise None."""
    local = written.astimezone(display_zone())
    if local.utcoffset() == written.utcoffset():
        return None
    return Phrase(
        "{written} is {local} {zone}, not {hour}: on that day the offset here is {offset}",
        written=written.isoformat(),
        local=f"{local:%H:%M}",
        zone=zone_in_words(display_zone()),
        hour=f"{written:%H:%M}",
        offset=local.isoformat()[-6:],
    )
