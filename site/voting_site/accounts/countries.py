# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises the country in which a voter lives, from a spreadsheet's cell or a postal address."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cache, lru_cache
from typing import Final

from babel import Locale, localedata
from babel.core import get_global
from phonenumbers import SUPPORTED_REGIONS

from evote._core.encoding.text_decoding import plain_words
from evote.storage.tables.postal_columns import postal_address
from voting_site.languages import all_languages

_OTHER_NAMES: Final = {
    "FR": ("F", "France métropolitaine", "Métropole", "99100"),  # the last is its code in French payrolls
    "GB": ("UK", "Great Britain", "Grande-Bretagne", "England", "Angleterre", "Scotland", "Écosse", "Wales"),
    "NL": ("Holland", "Hollande"),
    "US": ("United States of America", "États-Unis d’Amérique"),
}
"""What people write, and Babel does not know."""
_ARTICLES: Final = frozenset({"the", "la", "le", "les", "l"})
_LONGEST_CODE: Final = 3


@lru_cache(maxsize=1024)
def region_of(country: str) -> str:
    """Return the two letters of a country that is named in a voters' language or by ISO code; "" if it is unknown."""
    if country.startswith("+"):  # +250 is not the country whose ISO code is 250
        return ""
    return _regions_by_name(tuple(all_languages())).get(_key(country), "")


def country_in(row: Mapping[str, str]) -> str:
    """Return a row's country as it is written, in its own column or at the end of the address; "" if it has none."""
    return row.get("postal_country") or country_in_address(postal_address(row))


def country_in_address(address: str) -> str:
    """Return the end of a postal address if that is a country's name. A code there may be a staircase or a state."""
    last = re.split("[,\n]", address.strip())[-1].strip()
    return last if len(last) > _LONGEST_CODE and not last.isdecimal() and region_of(last) else ""


def _key(name: str) -> str:
    return "".join(word for word in plain_words(name) if word not in _ARTICLES) or name.casefold()


@cache
def _regions_by_name(languages: tuple[str, ...]) -> dict[str, str]:
    names = [
        (name, region)
        for language in filter(localedata.exists, languages)
        for region, name in Locale(language).territories.items()
    ]
    # These are the codes of three letters and of three digits.
    names += [(code, now[0]) for code, now in get_global("territory_aliases").items() if len(now) == 1]
    names += [(name, region) for region, others in _OTHER_NAMES.items() for name in others]
    names += [(region, region) for region in SUPPORTED_REGIONS]
    return {_key(name): region for name, region in names if region in SUPPORTED_REGIONS}
