# SPDX-License-Identifier: GPL-3.0-or-later
"""The words by which an agenda names an office and its seats, in English and French.

Spec: MAN-16
"""

from __future__ import annotations

import re
from typing import Final

from evote.office.readers.agenda.lines import single_spaced, words_of

_NUMBERS: Final = {"une": 1} | {
    word: number
    for words in (
        "one two three four five six seven eight nine ten eleven twelve",
        "un deux trois quatre cinq six sept huit neuf dix onze douze",
    )
    for number, word in enumerate(words.split(), 1)
}
_NUMBER: Final = rf"\b([0-9]{{1,3}}|{'|'.join(_NUMBERS)})\b"
_UNIT: Final = r"(?:seats?|places?|posts?|positions?|vacanc(?:y|ies)|si[eè]ges?|postes?)\b"
_TO_FILL: Final = (
    r"(?:to (?:be )?(?:fill|elect)(?:ed)?|available|vacants?|[aà] (?:pourvoir|[eé]lire|renouveler))"
)
_AT_MOST: Final = r"(?:up to|at most|jusqu['’][aà]|au plus|(?:au )?max(?:imum|\.)?)"
_SEATS: Final = re.compile(
    rf"(?i)[(\[]?(?:\b{_AT_MOST}\s)?"
    rf"(?:{_NUMBER}\s(?:{_UNIT}(?:\s{_TO_FILL})?|(?:\w+\s)?{_TO_FILL}|memb(?:er|re)s?(?=\)))"
    rf"|\b(?:(?:number of |nombre de )?{_UNIT}(?:\s{_TO_FILL})?\s?:|(?:vote for|elect|choose)(?: up to)?)"
    rf"\s?{_NUMBER}(?=\W*$))[)\]]?"
)
_BARE_NUMBER: Final = re.compile(
    rf"(?i)\((?:{_AT_MOST}\s)?{_NUMBER}(?:\s{_AT_MOST})?\)|\s\(?[x×]\s?([0-9]{{1,2}})\b\)?"
)
_NUMBER_IN_TITLE: Final = re.compile(rf"(?:election (?:of|des?) |to elect )?{_NUMBER} ")
_ONE: Final = (
    "chair(man|woman|person)?|presiden(te?|ce)|treasurer|secretary|captain|auditor|officer|webmaster|coordinator"
    "|representative|tresori?er(e|ie)?|secretaire|secretariat|verificateur|commissaire|delegue"
)
_SEVERAL: Final = (
    "committee|board|council|trustees|directors|members|auditors|officers|delegates|representatives|presidents"
    "|comite|conseil|bureau|ca|membres|administrateurs|verificateurs|commissaires|delegues|titulaires|suppleants"
)
_QUALIFIER: Final = (
    "vice|co|deputy|assistant|hon|honorary|general|club|social|membership|welfare|ordinary|executive|management"
    "|elections?|of|the|for|at|large|candidate?s|nominations|adjointe?|generale|directeur|administration|comptes"
    f"|poste|pour|d[eu]?|des|l[ea]?|aux?|a|e|ere|[0-9]+|{'|'.join(_NUMBERS)}"
)
_OFFICE_WORD: Final = re.compile(f"{_ONE}|{_SEVERAL}")
_NO_SURNAME: Final = re.compile(
    r"(?i)^responsable | (secretary|officer|manager|coordinator|representative|committee)$"
)
_HEAD_COUNT: Final = re.compile(r"(?i)\(?\b[0-9]{1,3} (candidate?|nominee|nomination)s?\b\)?(?!.*\w)")
_FRAME: Final = " \xa0\u202f:,;-–—"


def number_in_words(word: str) -> int | None:
    """Return the number from one to twelve that an English or French word names, or None."""
    return _NUMBERS.get(word.casefold())


def has_number(title: str) -> bool:
    """Tell whether a heading holds what could be a number of seats. «Un» and «une» are mostly articles."""
    return any(number.casefold() not in ("un", "une") for number in re.findall(f"(?i){_NUMBER}", title))


def is_office(text: str) -> bool:
    """Tell whether a text has only the words of an office: "Vice-Chair" has, and "Ada Board" has not."""
    words = [word for word in words_of(text).split() if not re.fullmatch(_QUALIFIER, word)]
    if 1 < len(words) < 4 and _NO_SURNAME.search(text) and re.fullmatch(r"[\w'’ ]+", text):
        return True
    has_initial = re.match(r"\w\. ", text)
    return bool(words) and not has_initial and all(map(_OFFICE_WORD.fullmatch, words))


def is_body(title: str) -> bool:
    """Tell whether a title names several people, as "Committee" does and "Chair of the committee" does not."""
    words = words_of(title)
    return bool(re.search(rf"\b({_SEVERAL})\b", words)) and not re.search(rf"\b({_ONE})\b", words)


def split_seats(text: str, *, is_heading: bool) -> tuple[str, int | None]:
    """Return a text without its number of seats, and that number. A bare number counts only in a heading."""
    text = _HEAD_COUNT.sub("", text)
    if found := _SEATS.search(text) or (_BARE_NUMBER.search(text) if is_heading else None):
        text = text[: found.start()] + text[found.end() :]
        text += ")" * (text.count("(") > text.count(")"))
        text = re.sub(r"[, ]+\)", ")", text) if "(" in text else re.sub(r"\s*[,;]\s*(.*\))", r" (\1", text)
    elif is_heading and is_body(text):
        found = _NUMBER_IN_TITLE.match(words_of(text))
    title = single_spaced(text).strip(_FRAME)
    if not found:
        return title, None
    number = words_of("".join(found.groups("")))
    return title, int(number) if number.isdecimal() else _NUMBERS.get(number)
