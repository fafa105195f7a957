# SPDX-License-Identifier: GPL-3.0-or-later
"""The columns of a table of proxies, and what its headings say about them."""

from __future__ import annotations

import re
from enum import Enum, auto
from functools import lru_cache
from typing import Final, NamedTuple

from evote.storage.tables.cell_text_cleaning import clean_name
from evote.storage.tables.common_columns import FIRST_NAME, LAST_NAME, VOTER_ID
from evote.storage.tables.header import Column, heading_words

_MANDATE: Final = "(pouvoir|procuration|mandat|proxy)"
_GIVER: Final = (
    f"mandant( ?e)?|giver|grantor|delegant|donneur( d[eu] {_MANDATE})?"
    f"|{_MANDATE} (de|donnee? par|from|given by)"
)
_HOLDER: Final = (
    f"mandataire|(proxy ?)?holder|delegataire|representant|(porteur|detenteur|beneficiaire)( d[eu]( la)? {_MANDATE})?"
    f"|((a )?donne )?{_MANDATE}( donnee?| confiee?| given)? (a|to)|represente( ?e)? par|represented by"
    "|donnee? a|given to"
)
_MANDATES: Final = f"({_MANDATE}s?|proxies)"
_RECEIVED: Final = (
    f"({_MANDATES} )?(recue?s? de|received from)|{_MANDATES} for|(mandataire|representant) de|represents"
)
_MEMBER: Final = "(adherent|membre|electeur|associe|coproprietaire|societaire)( ?e)?s?|member|voter"
_NAME: Final = "(nom( (et )?prenom)?|(last )?name)"
_FIRST_NAME: Final = "(prenom|first name)"
_NUMBER: Final = "(n|no|numero|matricule|number|id)"
_DETAILS: Final = {"number": _NUMBER, "name": _NAME, "first_name": _FIRST_NAME}
_OWN_DETAILS: Final = {
    "number": f"voter id|{VOTER_ID.similar[0]}",
    "name": "|".join((_NAME, "full name|nom complet", *LAST_NAME.similar)),
    "first_name": "|".join((f"{_FIRST_NAME}s?", *FIRST_NAME.similar)),
}
_MAY_TURN_ROUND: Final = r"\b(de|pour|for|of|from|par|by)$|\b(detenue?|portee?|held|holds)s?\b"


def _of(detail: str, person: str) -> str:
    return f"{detail}( du| of)? ({person})|({person})( s)? {detail}"


def _tidy_givers(cell: str) -> str:
    """Clean a cell that may list several people, one to a line."""
    return clean_name(", ".join(filter(str.strip, cell.splitlines())))


PROXY_COLUMNS: Final = (
    Column(
        "giver",
        ("grantor", "représenté", "mandant"),
        tidy=_tidy_givers,
        similar=(_of(_NAME, _GIVER), _GIVER, _NAME, _MEMBER),
        holds="name",
    ),
    Column(
        "giver_first_name",
        ("prénom du mandant",),
        optional=True,
        similar=(_of(_FIRST_NAME, _GIVER), _FIRST_NAME),
        tidy=clean_name,
    ),
    Column(
        "giver_number", ("numéro du mandant",), optional=True, similar=(_of(_NUMBER, _GIVER),), holds="id"
    ),
    Column(
        "holder",
        ("proxy", "proxy holder", "représenté par", "mandataire"),
        similar=(_of(_NAME, _HOLDER), _HOLDER),
        tidy=clean_name,
        holds="name",
    ),
    Column(
        "holder_first_name",
        ("prénom du mandataire",),
        optional=True,
        similar=(_of(_FIRST_NAME, _HOLDER),),
        tidy=clean_name,
    ),
    Column("holder_number", ("numéro du mandataire",), optional=True, similar=(_of(_NUMBER, _HOLDER),)),
    Column("received_from", optional=True, tidy=_tidy_givers),
)
"""`giver` and `holder` hold a name or a number. In a list of members, `received_from` has whom each represents."""


class Side(Enum):
    """Whom a heading speaks of."""

    UNKNOWN = auto()
    GIVER = auto()
    HOLDER = auto()
    MEMBER = auto()
    """The line's own person, in a list of members."""
    RECEIVED = auto()
    """A giver whose proxy that member holds."""
    PROXY = auto()
    """Somebody under a bare «Pouvoir». Beside a member, that is the holder."""
    REPRESENTED = auto()
    """A giver, or a mere tick on an attendance sheet."""


class Meaning(NamedTuple):
    """What a heading says.

    Attributes:
        detail: "number", "name" or "first_name", if it tells.
        is_exact: Whether all its words are understood. Otherwise it counts only above cells that name electors.
    """

    side: Side
    detail: str = ""
    is_exact: bool = True


@lru_cache(maxsize=1024)
def meaning_of(heading: str) -> Meaning:
    """Return what a heading says; `heading` is at most a hundred characters long."""
    words = heading_words(heading)
    if re.fullmatch("represente( ?e)?|represented", words):
        return Meaning(Side.REPRESENTED)
    if words == "proxy":
        return Meaning(Side.HOLDER)
    for side, person in ((Side.RECEIVED, _RECEIVED), (Side.GIVER, _GIVER), (Side.HOLDER, _HOLDER)):
        if re.fullmatch(person, words):
            return Meaning(side)
        for detail, pattern in _DETAILS.items():
            if re.fullmatch(_of(pattern, person), words):
                return Meaning(side, detail)
    for detail, pattern in _OWN_DETAILS.items():
        if re.fullmatch(pattern, words):
            return Meaning(Side.MEMBER, detail)
    if re.fullmatch(_MEMBER, words):
        return Meaning(Side.MEMBER)
    if re.fullmatch(_MANDATE, words):
        return Meaning(Side.PROXY)
    detail = "first_name" if re.search(rf"\b{_FIRST_NAME}\b", words) and "nom" not in words.split() else ""
    return Meaning(_side_among(words), detail, is_exact=False)


def _side_among(words: str) -> Side:
    """Return the side that one word of a longer heading gives away."""
    is_giver = re.search(r"\b(mandante?|giver|grantor|delegant)s?\b", words)
    is_holder = re.search(r"\b(mandataire|holder|delegataire)s?\b", words)
    if (is_giver and is_holder) or re.search(_MAY_TURN_ROUND, words):
        return Side.UNKNOWN
    if is_giver or is_holder:
        return Side.GIVER if is_giver else Side.HOLDER
    if re.search(r"\b(recue?s?|received)\b", words):
        return Side.RECEIVED
    return Side.PROXY if re.search(rf"\b{_MANDATE}\b", words) else Side.UNKNOWN
