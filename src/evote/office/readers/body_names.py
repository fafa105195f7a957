# SPDX-License-Identifier: GPL-3.0-or-later
"""Naming contests as people do: by body, college and section.

Spec: MAN-16, BOX-1
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from functools import lru_cache
from typing import Final, NamedTuple, Self

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.contest_sections import body_and_section, section_in_title, split_acronym
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.hospital_election_drafts import HOSPITAL_BODIES, HOSPITAL_TERMS

_Words = frozenset[str]
_ORDINAL: Final = re.compile("0*([0-9]+)(er|ere|re|e|eme|nd|nde|st|rd|th)?")
_NUMBERS: Final = {
    "premier": "1",
    "first": "1",
    "deuxieme": "2",
    "second": "2",
    "troisieme": "3",
    "third": "3",
}
_FILLERS: Final = frozenset({"college", "et", "and", "de", "n", "no"})
_ARTICLES: Final = re.compile(r"(?i)\b(?:[dl]['’]|(?:du|la|les?|of|the|section) (?=\w))")
_DOTTED: Final = re.compile(r"\b(?:[A-Z]\.){2,}(?:[A-Z]\b)?")


@lru_cache(maxsize=4096)  # a table's new contest is compared with all the earlier ones
def name_words(text: str) -> frozenset[str]:
    """Return the words that tell a college or a contest from the others: in the singular, with ordinals as digits."""
    words = (found[1] if (found := _ORDINAL.fullmatch(word)) else word for word in plain_words(text))
    return frozenset(_NUMBERS.get(word, word.removesuffix("s") or word) for word in words) - _FILLERS


@lru_cache(maxsize=4096)
def _words(text: str) -> _Words:
    """Return a name's words without its articles; «C.S.N.» is one word."""
    return name_words(_ARTICLES.sub("", _DOTTED.sub(lambda found: found[0].replace(".", ""), text)))


class ContestName(NamedTuple):
    """A contest's body, college and section. The section is "" unless the college has a contest for each."""

    body: str
    college: str
    section: str

    @classmethod
    def parse(cls, body: str, title: str, college: str) -> Self:
        """Find a contest's section, which ends both its body and its title: «… (CSN) – Biologie», «CSN, Biologie»."""
        name, section = section_in_title(body, title)
        return cls(name, college, section)

    @classmethod
    def of(cls, contest: AnyContest) -> Self:
        """Return the name of a contest of an election."""
        body, section = body_and_section(contest)
        if section:
            return cls(body, contest.college, section)
        return cls.parse(contest.body, contest.title, contest.college)  # a draft of an earlier release

    @property
    def is_hospital(self) -> bool:
        """Whether the body is one of the hospital doctors', whose contests are fixed and have other usual names."""
        return self.body in HOSPITAL_BODIES

    def spellings(self, part: str) -> list[_Words]:
        """Return the ways to write its "body", "college" or "section"."""
        name = getattr(self, part)
        names = [name, *split_acronym(name)]
        if self.is_hospital:
            names += HOSPITAL_TERMS.get(name, ())
        spellings = list(map(_words, names))
        if part == "college":  # «2» and «cadres» both name «2e collège (cadres)»
            numbers = frozenset(filter(str.isdigit, _words(name)))
            spellings += [numbers, _words(name) - numbers]
        return list(filter(None, spellings))


@lru_cache(maxsize=4096)
def _spellings(name: ContestName, part: str) -> list[_Words]:
    return name.spellings(part)


def _is_made_of(words: _Words, spellings: Iterable[_Words]) -> bool:
    """Tell whether some words are one spelling or several, as «Collège 2 (PH)» is."""
    return bool(words) and words == frozenset().union(*(each for each in spellings if each <= words))


def having(part: str, cell: str, names: Sequence[ContestName]) -> list[ContestName]:
    """Return the names whose "body", "college" or "section" a cell spells; none if it fits several."""
    words = _words(cell)
    found = [name for name in names if _words(getattr(name, part)) == words] or [
        name for name in names if _is_made_of(words, _spellings(name, part))
    ]
    return found if len({getattr(name, part) for name in found}) == 1 else []


def named_by(text: str, names: Sequence[ContestName]) -> list[ContestName]:
    """Return the names that one text gives: a body, with or without a college and a section, as in «CSN, PH»."""
    words = _words(text)
    return having("body", text, names) or [
        name
        for name in names
        if any(body <= words for body in name.spellings("body"))
        and _is_made_of(words, (each for part in ContestName._fields for each in name.spellings(part)))
    ]
