# SPDX-License-Identifier: GPL-3.0-or-later
"""What a second round's folder remembers of the first round: who already holds a seat.

Spec: BOX-21
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Final, Literal

from evote.encoding import Document, Part, Text
from evote.encoding.text import plain_words
from evote.errors import ParameterError
from evote.manifest import Election
from evote.manifest.candidate_checks import is_second_round, person
from evote.phrases import Joined, Phrase
from evote.storage.files import is_file, read_document
from evote.storage.location import Location

FIRST_ROUND_FILE: Final = "first-round.json"
NO_FURTHER_ROUND: Final = Phrase(
    "The second round left seats vacant. For a works council the law provides no further round; another body "
    "may hold one only if its own rules say so."
)


class Seated(Part):
    """Somebody whose seat matters to a question of the second round; `substitute` if a full seat is at stake."""

    question: Text
    name: Text
    substitute: bool


class FirstRound(Document):
    """`first-round.json`; it is neither sealed nor published."""

    type: Literal["evote/first-round"] = "evote/first-round"
    version: Literal[1] = 1
    seated: tuple[Seated, ...]


def follows_first_round(directory: Location, election: Election) -> bool:
    """Tell whether a folder was made from a first round. Earlier releases left only the origin and title to tell by."""
    has_title = " ".join(plain_words(election.title)).endswith(("second round", "second tour"))
    return is_file(directory / FIRST_ROUND_FILE) or (has_title and is_second_round(election))


def already_elected(directory: Location, election: Election) -> list[Phrase]:
    """Return a warning for each candidate of a second round who won a seat in the first."""
    return list(standing_again(_seated(directory), election))


def barred(directory: Location, election: Election) -> list[Phrase]:
    """Return those of `already_elected` that prevent the sealing: all but a substitute who seeks a full seat."""
    return list(standing_again((one for one in _seated(directory) if not one.substitute), election))


def verify_none_barred(directory: Location, election: Election) -> None:
    """Raise `ParameterError` if a candidate cannot be elected because of their first-round seat (BOX-21)."""
    if found := barred(directory, election):
        raise ParameterError("{doubt}.", doubt=Joined(". ", found), check="BOX-21")


def _seated(directory: Location) -> tuple[Seated, ...]:
    path = directory / FIRST_ROUND_FILE
    return read_document(path, FirstRound).seated if is_file(path) else ()


def standing_again(seated: Iterable[Seated], election: Election) -> Iterator[Phrase]:
    """Yield a warning for each of these people who is a candidate."""
    standing = {
        # By contest where it has one question: a contest of lists without candidates changes its question's name.
        (name if len(contest.questions) > 1 else contest.id, person(candidate.name))
        for contest in election.contests
        for name, question in contest.by_name.items()
        for option in question.options
        for candidate in option.candidates
    }
    for one in seated:
        contest = one.question.partition(".")[0]
        if not {(one.question, person(one.name)), (contest, person(one.name))} & standing:
            continue
        if one.substitute:
            yield Phrase(
                "{name} was elected substitute in the first round and stands for a full seat in {contest}; if "
                "elected, they give up the substitute's seat, which this round does not fill",
                name=one.name,
                contest=contest,
            )
        else:
            yield Phrase(
                "{name} won a seat in the first round and cannot also be elected in {contest}; take them off the "
                "ballot or, if this is a namesake, add a second first name",
                name=one.name,
                contest=contest,
            )
