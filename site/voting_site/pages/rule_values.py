# SPDX-License-Identifier: GPL-3.0-or-later
"""One cell of the eligibility rules, worded for voters.

A cell lists every spelling that an export may use. Only values that have the shape of another are left out, since
hiding a distinct one would tell its voters that they have no vote.
"""

from __future__ import annotations

import re
from functools import lru_cache

from django.utils.text import slugify
from django.utils.translation import gettext as _

_COMPARISON = re.compile("(<=|>=|[<>≤≥])")
_LINKING_WORDS = frozenset({"à", "d", "de", "du", "en", "et", "l", "la", "and", "of", "on"})


def values_of(cell: str) -> list[str]:
    """Return the alternatives in a cell; none if it admits anybody."""
    values = [value.strip() for value in cell.split(";") if value.strip()]
    return [] if "*" in values else values


@lru_cache(4096)  # each category is compared with those before it
def _stems(value: str) -> tuple[str, ...]:
    """Return what the spellings of a value share: its words without accents, linking words and endings."""
    *words, last = re.findall(r"\w+|[+<>=≤≥]|-(?=\d)", value) or [value]
    return tuple(map(_stem, [*(word for word in words if word.lower() not in _LINKING_WORDS), last]))


def _stem(word: str) -> str:
    plain = slugify(word) if len(slugify(word)) == len(word) else word.lower()
    is_acronym = len(word) < 3 or (word.isupper() and len(word) < 6)
    return plain if is_acronym else plain.removesuffix("ement").rstrip("es") or plain


def may_overlap(first: list[str], second: list[str]) -> bool:
    """Tell whether somebody could have a value of each list. In doubt, as with numbers, they could."""
    if not (first and second and all(value[0].isalpha() for value in first + second)):
        return True
    return not {_stems(value.lower()) for value in first}.isdisjoint(
        _stems(value.lower()) for value in second
    )


def in_words(values: list[str]) -> str:
    """List each value once, in its first spelling, without the initials of those that are written out."""
    distinct: dict[tuple[str, ...], str] = {}
    for value in values:
        distinct.setdefault(_stems(value), value)
    initials = {"".join(word[0] for word in words).upper() for words in distinct if len(words) > 1}
    return ", ".join(_value_in_words(value) for value in distinct.values() if value not in initials)


def _value_in_words(value: str) -> str:
    if value.lower() in ("(vide)", "(empty)"):
        return _("not specified")
    if not _COMPARISON.match(value):
        return value
    pieces = _COMPARISON.split(value.replace("≤", "<=").replace("≥", ">="))[1:]
    return (" " + _("and") + " ").join(map(_bound_in_words, pieces[::2], pieces[1::2]))


def _bound_in_words(sign: str, limit: str) -> str:
    limit = limit.strip().removesuffix(" et").removesuffix(" and")
    of_number, of_date = {
        "<": (_("less than %(limit)s"), _("before %(limit)s")),
        "<=": (_("at most %(limit)s"), _("on or before %(limit)s")),
        ">": (_("more than %(limit)s"), _("after %(limit)s")),
        ">=": (_("at least %(limit)s"), _("on or after %(limit)s")),
    }[sign]
    return (of_number if re.fullmatch(r"-?\d+([.,]\d+)?\s?%?", limit) else of_date) % {"limit": limit}
