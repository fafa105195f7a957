# SPDX-License-Identifier: GPL-3.0-or-later
"""A college's two contests, of full members and of substitutes, and the people who stand in both.

Spec: MAN-17
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence
from typing import Final

from evote.encoding.text import name_key, plain_words
from evote.manifest.contests import AnyContest
from evote.manifest.key_policy import refuse
from evote.manifest.questions import SeatsRule

_FULL: Final = frozenset({"titulaire", "titulaires", "full"})
_SUBSTITUTE: Final = frozenset(
    {"suppleant", "suppleants", "suppleante", "suppleantes", "substitute", "substitutes"}
)
_OF_THE_KIND: Final = _FULL | _SUBSTITUTE | {"membre", "membres", "member", "members"}


def is_proportional(contest: AnyContest) -> bool:
    """Tell whether a contest's only question shares seats among lists."""
    first, *others = contest.questions
    return not others and isinstance(first.result, SeatsRule)


def candidate_names(contest: AnyContest) -> list[str]:
    """Return the names of all its candidates, in the order of the ballot."""
    return [
        each.name for question in contest.questions for one in question.options for each in one.candidates
    ]


def candidates_in_both(full: AnyContest, substitutes: AnyContest) -> list[str]:
    """Return the names that stand in both contests."""
    others = set(candidate_names(substitutes))
    return [name for name in dict.fromkeys(candidate_names(full)) if name in others]


def spelling_variants(full: AnyContest, substitutes: AnyContest) -> list[tuple[str, str]]:
    """Return the names in the two contests that differ only in accents, letter case, punctuation or word order."""
    spellings = defaultdict(list)
    for name in candidate_names(full):
        spellings[name_key(name)].append(name)
    found = ((name, spellings.get(name_key(name))) for name in candidate_names(substitutes))
    return [(alike[0], name) for name, alike in found if alike and name not in alike]


def is_titled_substitutes(contest: AnyContest) -> bool:
    """Tell whether a contest's id or title says that it elects substitutes, and not full members too."""
    return _kinds(contest) == (False, True)


def _kinds(contest: AnyContest) -> tuple[bool, bool]:
    words = set(plain_words(f"{contest.id} {contest.title}"))
    return bool(words & _FULL), bool(words & _SUBSTITUTE)


def _without_kind(text: str) -> tuple[str, ...]:
    return tuple(word for word in plain_words(text) if word not in _OF_THE_KIND)


def find_pairs(contests: Sequence[AnyContest]) -> dict[str, str]:
    """Return the full members' contest of each substitutes' contest, by id: as declared, or as their titles say.

    Titles are needed for drafts and records that were written before a pair could be declared.
    """
    pairs = {one.id: one.substitutes_of for one in contests if one.substitutes_of}
    paired = {*pairs, *pairs.values()}
    colleges = defaultdict(list)
    for one in contests:
        if one.id not in paired and is_proportional(one):
            colleges[_without_kind(one.body), _without_kind(one.college)].append(one)
    for college in colleges.values():
        if not (found := _pair_of(college)):
            titles = defaultdict(list)
            for one in college:
                titles[_without_kind(one.title)].append(one)
            found = dict(pair for alike in titles.values() for pair in _pair_of(alike).items())
        pairs |= found
    return pairs


def _pair_of(contests: Sequence[AnyContest]) -> dict[str, str]:
    full = [one.id for one in contests if _kinds(one) == (True, False)]
    substitutes = [one.id for one in contests if is_titled_substitutes(one)]
    return {substitutes[0]: full[0]} if len(full) == len(substitutes) == 1 else {}


def verify_pairs(contests: Sequence[AnyContest]) -> None:
    """Check the declared pairs; raise `ParameterError` (MAN-17)."""
    free = {one.id: one for one in contests if not one.substitutes_of}
    for one in contests:
        if not one.substitutes_of:
            continue
        full = free.pop(one.substitutes_of, None)
        if full is None or not (is_proportional(full) and is_proportional(one)):
            raise refuse(
                "MAN-17",
                one.id,
                "{contest}: 'substitutes_of' must name a contest of full members that has no other substitutes, and "
                "both must only share seats among lists.",
                contest=one.id,
            )
        times = Counter(candidate_names(full) + candidate_names(one))
        for name in candidates_in_both(full, one):
            if times[name] > 2:
                raise refuse(
                    "MAN-17",
                    one.id,
                    "Several candidates in {full} and {contest} are called {name}, so it is not clear who stands for "
                    "both seats; tell them apart, for example by a second first name.",
                    full=full.id,
                    contest=one.id,
                    name=name,
                )
