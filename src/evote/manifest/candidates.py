# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks for likely mistakes in a manifest's candidates.

Spec: MAN-16
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Final

from evote.encoding.text import plain_words
from evote.errors import ParameterError
from evote.manifest.model import Contest
from evote.phrases import Phrase

_LIKE_A_YEAR: Final = 1000


def namesakes(contests: Iterable[Contest]) -> Iterator[Phrase]:
    """Yield a warning for each candidate name that appears twice in a contest."""
    for contest in contests:
        seen: dict[tuple[str, ...], str] = {}
        for one in contest.lists:
            for candidate in one.candidates:
                words = tuple(sorted(plain_words(candidate.name)))
                if words in seen:
                    yield Phrase(
                        "{name} appears twice in {contest}: on list {first} and on list {second}",
                        name=candidate.name,
                        contest=contest.id,
                        first=seen[words],
                        second=one.id,
                    )
                seen[words] = one.id


def verify_no_birth_dates(contests: Iterable[Contest]) -> None:
    """Raise `ParameterError` for an age rank that can only be a year or a date (MAN-16)."""
    for contest in contests:
        people = [candidate for one in contest.lists for candidate in one.candidates]
        for candidate in people:
            if candidate.age_rank > max(len(people), _LIKE_A_YEAR):
                raise ParameterError(
                    "The age rank of {name} in {contest} looks like a date of birth, and would be published; import "
                    "the lists again, or number the candidates from 1, the oldest.",
                    name=candidate.name,
                    contest=contest.id,
                    check="MAN-16",
                )
