# SPDX-License-Identifier: GPL-3.0-or-later
"""The first round's winners, stored with a second round so that nobody is elected twice.

Spec: BOX-21
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Final, Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Text, Title
from evote._core.encoding.text_decoding import name_key, plain_words
from evote._core.manifest.draft import Draft
from evote._core.manifest.model import Election
from evote._core.manifest.regime import RegimeId, is_second_round
from evote.errors import ParameterError
from evote.phrases import Joined, Phrase
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document

FIRST_ROUND_FILE: Final = "first-round.json"
"""The file in a second round's folder that names the first round's winners."""
NO_FURTHER_ROUND: Final = Phrase(
    "The second round left seats vacant. For a works council the law provides no further round; another body "
    "may hold one only if its own rules say so."
)


class FirstRoundWinner(Part):
    """A person elected in the first round, whose seat restricts their candidacy in a second-round question.

    `substitute` is true if they won only a substitute's seat and may still stand for a full one.
    """

    question: Text
    name: Title
    substitute: bool


class FirstRound(Document):
    """`first-round.json`: the first round's winners, kept in the second round's folder and never published."""

    type: Literal["evote/first-round"] = "evote/first-round"
    version: Literal[1] = 1
    seated: tuple[FirstRoundWinner, ...]


def follows_first_round(directory: Location, election: Election) -> bool:
    """Tell whether an election is the second round of an earlier one.

    If it does not declare its round, a folder that an older release made without `first-round.json` is recognised by
    its origin and name.
    """
    if election.round:
        return election.round > 1
    names = (" ".join(plain_words(name)) for name in (election.event, election.title))
    has_title = any(name.endswith(("second round", "second tour")) for name in names)
    return is_file(directory / FIRST_ROUND_FILE) or (has_title and is_second_round(election))


def with_regime(directory: Location, draft: Draft, regime: RegimeId) -> Draft:
    """Return a folder's draft with this regime, and with its round, which is then no longer guessed (MAN-22)."""
    number = draft.round or (2 if follows_first_round(directory, draft) else 1)
    return draft.replace(regime=regime, round=number)


def round_errors(directory: Location, draft: Draft) -> Iterator[Phrase]:
    """Yield an error if the folder was made as a second round, and its draft declares a first (MAN-22)."""
    is_declared = draft.regime or draft.round
    if is_declared and not is_second_round(draft) and is_file(directory / FIRST_ROUND_FILE):
        yield Phrase('This election was made as a second round, but does not say so: set "round" to 2.')


def verify_round(directory: Location, draft: Draft) -> None:
    """Raise `ParameterError` for the error that `round_errors` finds."""
    for error in round_errors(directory, draft):
        raise ParameterError("{reason}", reason=error, check="MAN-22")


def reelection_warnings(directory: Location, election: Election) -> list[Phrase]:
    """Return a warning for each candidate of a second round who won a seat in the first."""
    return list(standing_again(_read_winners(directory), election))


def reelection_errors(directory: Location, election: Election) -> list[Phrase]:
    """Return an error message for each second-round candidate who is ineligible because they won in the first round.

    Somebody elected as a substitute may still stand for a full seat.
    """
    members = (winner for winner in _read_winners(directory) if not winner.substitute)
    return list(standing_again(members, election))


def verify_none_barred(directory: Location, election: Election) -> None:
    """Raise `ParameterError` if a candidate cannot be elected because of their first-round seat (BOX-21)."""
    if found := reelection_errors(directory, election):
        raise ParameterError("{doubt}.", doubt=Joined(". ", found), check="BOX-21")


def _read_winners(directory: Location) -> tuple[FirstRoundWinner, ...]:
    path = directory / FIRST_ROUND_FILE
    return read_document(path, FirstRound).seated if is_file(path) else ()


def standing_again(seated: Iterable[FirstRoundWinner], election: Election) -> Iterator[Phrase]:
    """Yield a warning for each first-round winner in `seated` who is a candidate in this election."""
    if not (seated := list(seated)):  # as in any first round, where hundreds of names need no comparing
        return
    standing = {
        # By contest where it has one question: a contest of lists without candidates changes its question's name.
        (name if len(contest.questions) > 1 else contest.id, name_key(candidate.name))
        for contest in election.contests
        for name, question in contest.by_name.items()
        for option in question.options
        for candidate in option.candidates
    }
    for winner in seated:
        contest = winner.question.partition(".")[0]
        if not {(winner.question, name_key(winner.name)), (contest, name_key(winner.name))} & standing:
            continue
        if winner.substitute:
            yield Phrase(
                "{name} was elected substitute in the first round and stands for a full seat in {contest}; if "
                "elected, they give up the substitute's seat, which this round does not fill",
                name=winner.name,
                contest=contest,
            )
        else:
            yield Phrase(
                "{name} won a seat in the first round and cannot also be elected in {contest}; take them off the "
                "ballot or, if this is a namesake, add a second first name",
                name=winner.name,
                contest=contest,
            )
