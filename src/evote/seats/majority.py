# SPDX-License-Identifier: GPL-3.0-or-later
"""Results of questions without lists: majorities, most votes, the median grade, and whether a motion is adopted.

Spec: SEA-16 to SEA-18, SEA-20
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fractions import Fraction
from itertools import accumulate
from math import ceil
from typing import NamedTuple

from evote.errors import StateError
from evote.manifest import AnswerRule, MostVotesRule, Question
from evote.manifest.motions import motion_answers
from evote.record.tally import QuestionOutcome


class Majority(NamedTuple):
    """The number of votes that a majority is a fraction of, and the fewest votes that reach it."""

    base: int
    needed: int


def majority_under(rule: AnswerRule | MostVotesRule, valid: int, voters: int, registered: int) -> Majority:
    """Return the majority that a rule requires; all numbers are weights.

    Spec: SEA-16
    """
    base = {"valid": valid, "voters": voters, "registered": registered}[rule.of]
    return Majority(base, votes_needed(rule.majority.fraction, base))


def majority_of(question: Question, outcome: QuestionOutcome, registered: int) -> Majority:
    """Return the majority with which a question was counted; nothing is needed under a rule without one.

    Args:
        registered: The total weight of the contest's roll.

    Spec: SEA-16
    """
    if not isinstance(question.result, AnswerRule | MostVotesRule):
        return Majority(outcome.votes_cast, 0)
    voters = outcome.blank + outcome.votes_cast + abstention_votes(question, outcome.votes)
    return majority_under(question.result, outcome.votes_cast, voters, registered)


def abstention_votes(question: Question, votes: Sequence[int]) -> int:
    """Return the votes for the declared abstentions, which are neither blank nor valid; `votes` has each option's."""
    return sum(votes[question.ids.index(one)] for one in question.abstentions)


def winning_answer(votes: Mapping[str, int], needed: int) -> tuple[str, ...]:
    """Return the answer that has the votes needed and more than any other, or nothing.

    Spec: SEA-16
    """
    most = max(votes.values())
    leaders = tuple(one for one in votes if votes[one] == most)
    return leaders if len(leaders) == 1 and most >= needed else ()


def votes_needed(majority: Fraction, base: int) -> int:
    """Return the fewest votes that are a majority: more than one half, or at least any other fraction.

    Spec: SEA-16
    """
    return base // 2 + 1 if majority == Fraction(1, 2) else max(1, ceil(majority * base))


def most_votes(
    seats: int, votes: Mapping[str, int], needed: int, precedence: Sequence[str]
) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the winners by rank, and the options that were tied for the last seats.

    Args:
        votes: By option, in the order of the ballot.
        needed: The fewest votes that can win.
        precedence: Options in the order in which they win a tie: by age, or as drawn.

    Raises:
        StateError: Lots must be drawn between the options named in `subject` (SEA-6).

    Spec: SEA-17
    """
    ranked = sorted((one for one in votes if votes[one] >= needed), key=lambda one: -votes[one])
    if len(ranked) <= seats or votes[ranked[seats - 1]] > votes[ranked[seats]]:
        return tuple(ranked[:seats]), ()
    tied = tuple(one for one in ranked if votes[one] == votes[ranked[seats]])
    if not set(tied) <= set(precedence):
        names = ",".join(tied)
        raise StateError(
            "Lists {tied} are tied: draw lots and record the order.", tied=names, check="SEA-6", subject=names
        )
    ahead = ranked[: ranked.index(tied[0])]
    return (*ahead, *sorted(tied, key=precedence.index))[:seats], tied


def median_grade(votes: Mapping[str, int]) -> tuple[str, ...]:
    """Return the best grade that more than half of the votes reach, or nothing; `votes` has the best first.

    Spec: SEA-18
    """
    total, so_far = sum(votes.values()), zip(votes, accumulate(votes.values()), strict=True)
    return tuple(grade for grade, reached in so_far if 2 * reached > total)[:1]


@dataclass(frozen=True, slots=True)
class MotionResult:
    """The result of a motion; it is true only if the motion is adopted.

    Attributes:
        quorum: Whether enough people voted. Without the quorum nothing is decided: the motion is neither adopted nor
            rejected.
        needed: The fewest votes for the motion that adopt it.
        base: The number of votes that the majority is a fraction of.
    """

    adopted: bool
    quorum: bool
    votes_for: int
    votes_against: int
    abstentions: int
    needed: int
    base: int

    def __bool__(self) -> bool:
        return self.adopted

    @property
    def rejected(self) -> bool:
        """Whether the quorum was reached and the majority was not."""
        return self.quorum and not self.adopted


def motion_result(question: Question, outcome: QuestionOutcome, registered: int) -> MotionResult | None:
    """Return the result of a motion as it was counted, or None for a question whose answers are not yes and no.

    Args:
        outcome: Of a contest that is not withheld.
        registered: The total weight of the contest's roll.

    Spec: SEA-20
    """
    answers = motion_answers(question)
    if answers is None:
        return None
    votes, majority = (
        dict(zip(question.ids, outcome.votes, strict=True)),
        majority_of(question, outcome, registered),
    )
    return MotionResult(
        adopted=answers.yes in outcome.winners,
        quorum=outcome.quorum,
        votes_for=votes[answers.yes],
        votes_against=votes[answers.no],
        abstentions=sum(votes[one] for one in answers.abstentions),
        needed=max(majority.needed, votes[answers.no] + 1 if question.minority_wins else 0),
        base=majority.base,
    )
