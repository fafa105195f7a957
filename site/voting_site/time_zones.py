# SPDX-License-Identifier: GPL-3.0-or-later
"""The time zones that forms offer."""

from __future__ import annotations

from importlib.resources import files

from evote.languages import place_of, zone_by_name, zone_in_words
from evote.web._hosting.screens.page_locale import translated

_REGIONS = ("Africa/", "America/", "Asia/", "Atlantic/", "Australia/", "Europe/", "Indian/", "Pacific/")


def zones(current: str = "UTC") -> list[tuple[str, str]]:
    """Return the time zones to choose from as pairs of key and city, sorted by city.

    Obsolete aliases are left out, but for `current`: saving the form must not change an election's zone.
    """
    table = files("tzdata").joinpath("zoneinfo", "zone.tab").read_text(encoding="utf-8")
    listed = (line.split("\t")[2] for line in table.splitlines() if not line.startswith("#"))
    keys = {current, *(key for key in listed if key.startswith(_REGIONS))} - {"UTC"}
    named = ((key, place_of(key) or translated(zone_in_words(zone_by_name(key)))) for key in keys)
    return [*sorted(named, key=lambda zone: zone[::-1]), ("UTC", "UTC")]
