# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognising the words by which a candidate or a list is said to have no union or party.

Spec: MAN-16
"""

from __future__ import annotations

import re
from typing import Final

from evote._core.encoding.text_decoding import plain_words

_ENDING: Final = "( ?e)?( ?s)?"  # as in «indépendant(e)s»
_GROUP: Final = "etiquette|syndicat|organisation|appartenance|affiliation|liste|parti"
_FRENCH: Final = (
    f"((liste|candidat(ure)?{_ENDING}) )?"
    f"((sans|hors|aucune?|pas de?) ({_GROUP})s?( syndicale| politique)?"
    f"|(libre|independant|individuel( ?le)?|isole|non (syndique|affilie|inscrit)){_ENDING})"
    "|aucune?|sans|neant"
)
_ENGLISH: Final = (
    "(independent|individual|unaffiliated|non (affiliated|union|party|partisan))( candidate)?s?"
    "|no (union|party|list|affiliation)|none"
)
_OTHERS: Final = (
    "parteilos|unabhangige?r?|einzel(bewerber|kandidat)(in)?"
    "|(candidat[oa] )?(independiente|indipendente|independente)s?"
    "|onafhankelijke?|partijloos"
)
_INDEPENDENT: Final = re.compile(f"{_FRENCH}|{_ENGLISH}|{_OTHERS}")


def means_independent(text: str) -> bool:
    """Tell whether a list's name or affiliation says that no union or party presents it, like «Sans étiquette»."""
    return bool(_INDEPENDENT.fullmatch(" ".join(plain_words(text))))
