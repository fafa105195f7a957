# SPDX-License-Identifier: GPL-3.0-or-later
"""The languages in which the library speaks to people, their message catalogues, and the zone whose hours it tells.

Spec: LNG
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from datetime import datetime
from functools import cache
from gettext import NullTranslations, translation
from pathlib import Path
from typing import Final, Literal
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from evote.errors import ParameterError, is_about_the_file, storage_error
from evote.phrases import ENGLISH, Phrase

Language = Literal["fr", "en"]
LANGUAGES: Final[tuple[Language, ...]] = ("fr", "en")
DOMAIN: Final = "evote"
CATALOGUES: Final = Path(__file__).parent / "locale"
DEFAULT_ZONE: Final = "Europe/Paris"
_ACCENTS: Final = {"Noumea": "Nouméa", "Reunion": "La Réunion"}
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
_VARIABLES: Final = ("LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG")


def language_of_locale(environment: Mapping[str, str] = os.environ) -> Language:
    """Return the language that the locale asks for, in the order of gettext; English if it is none of ours.

    Spec: LNG-2
    """
    for name in _VARIABLES:
        for wanted in environment.get(name, "").split(":"):
            if not wanted:
                continue
            for language in LANGUAGES:
                if wanted[:2].lower() == language:
                    return language
            if name != "LANGUAGE":
                return "en"  # the locale is decided, and is none of ours
    return "en"


@cache
def translations(language: Language) -> NullTranslations:
    """Return the catalogue of a language; English is what the sources hold."""
    if language == "en":
        return ENGLISH
    return translation(DOMAIN, CATALOGUES, [language], fallback=True)


def say_in(language: Language, text: Phrase | Exception | str) -> str:
    """Return a text, an error's sentence or a literal in a language.

    Args:
        text: A phrase, an error of this library, or a template without values.

    Spec: LNG-1
    """
    phrase = getattr(text, "phrase", text)
    if isinstance(phrase, Phrase):
        return phrase.render(translations(language))
    return translations(language).gettext(phrase) if isinstance(phrase, str) else str(phrase)


def zone_of(name: str) -> ZoneInfo:
    """Return a time zone by its name in the IANA database.

    Raises:
        ParameterError: There is none (DOC-2).
    """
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


def own_zone() -> ZoneInfo:
    """Return the zone whose hours people are told here, on the terminal and in documents: `EVOTE_ZONE`, else Paris.

    Raises:
        ParameterError: The machine does not know it (DOC-2).

    Spec: DOC-2
    """
    return zone_of(os.environ.get("EVOTE_ZONE", DEFAULT_ZONE))


def zone_in_words(zone: ZoneInfo) -> Phrase:
    """Return a time zone as people call it: «Paris time», «heure de Paris».

    Args:
        zone: By its name in the IANA database.

    Spec: DOC-2
    """
    region, _, place = zone.key.rpartition("/")
    place = place.replace("_", " ")
    if not region:  # as UTC
        return Phrase("{zone}", zone=place)
    return Phrase("{place} time", place=_ACCENTS.get(place, place))


def hour_in_words(seconds: int) -> Phrase:
    """Return POSIX seconds in the zone of the minutes: «18 June 2024 17:00 CEST»; what no calendar has, as it is."""
    zone = own_zone()
    try:
        time = datetime.fromtimestamp(seconds, zone)
    except (ValueError, OverflowError, OSError):  # no calendar has it
        return Phrase("{text}", text=str(seconds))
    return Phrase(
        "{day} {month} {year} {hour}:{minute} {zone}",
        day=Phrase("{number}", "{number}", time.day),  # plural, because French says «1er»
        month=MONTHS[time.month - 1],
        year=time.year,
        hour=f"{time:%H}",
        minute=f"{time:%M}",
        zone=time.tzname(),
    )


def odd_offset(written: datetime) -> Phrase | None:
    """Say what an hour means here, if its offset is not that of this place on that day."""
    local = written.astimezone(own_zone())
    if local.utcoffset() == written.utcoffset():
        return None
    return Phrase(
        "{written} is {local} {zone}, not {hour}: on that day the offset here is {offset}",
        written=written.isoformat(),
        local=f"{local:%H:%M}",
        zone=zone_in_words(own_zone()),
        hour=f"{written:%H:%M}",
        offset=local.isoformat()[-6:],
    )
