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

from evote._core.manifest.motion_answer_recognition import motion_answers
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import AnswerRule, MostVotesRule
from evote._core.record.tally import QuestionOutcome
from evote._core.seats.allocation import lots_required


class Majority(NamedTuple):
    """A required majority: `needed` is the fewest votes that reach it, out of `base` votes."""

    base: int
    needed: int


def majority_under(rule: AnswerRule | MostVotesRule, valid: int, voters: int, registered: int) -> Majority:
    """Return how many votes a result rule requires for a majority, and out of how many; all votes are weighted.

    Spec: SEA-16
    """
    base = {"valid": valid, "voters": voters, "registered": registered}[rule.of]
    share = rule.majority.fraction
    # One half must be exceeded; any other fraction need only be reached.
    return Majority(base, base // 2 + 1 if share == Fraction(1, 2) else max(1, ceil(share * base)))


def majority_of(question: Question, outcome: QuestionOutcome, registered: int) -> Majority:
    """Return how many votes a counted question needed for a majority, and out of how many; 0 needed if none applies.

    Args:
        registered: The total weight of the contest's roll.

    Spec: SEA-16
    """
    if not isinstance(question.result, AnswerRule | MostVotesRule):
        return Majority(outcome.votes_cast, 0)
    voters = outcome.blank + outcome.votes_cast + abstention_votes(question, outcome.votes)
    return majority_under(question.result, outcome.votes_cast, voters, registered)


def abstention_votes(question: Question, votes: Sequence[int]) -> int:
    """Add up the votes for a question's abstention options, which count as neither blank nor valid.

    `votes` holds the votes by option.
    """
    return sum(votes[question.ids.index(option_id)] for option_id in question.abstentions)


def winning_answer(votes: Mapping[str, int], needed: int) -> tuple[str, ...]:
    """Return the winning answer's id in a tuple, if it leads alone and has at least `needed` votes; otherwise ().

    Spec: SEA-16
    """
    most = max(votes.values())
    leaders = tuple(option_id for option_id in votes if votes[option_id] == most)
    return leaders if len(leaders) == 1 and most >= needed else ()


def most_votes(
    seats: int, votes: Mapping[str, int], needed: int, precedence: Sequence[str] | None
) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Elect the options with the most votes; return the winners by rank, and any options tied for the last seats.

    Args:
        votes: By option, in the order of the ballot.
        needed: The fewest votes that can win.
        precedence: Options in the order in which they win a tie: by age, or as drawn. None elects none of the tied.

    Raises:
        StateError: Lots must be drawn between the options named in `subject` (SEA-6).

    Spec: SEA-17, SEA-25
    """
    ranked = sorted((option for option in votes if votes[option] >= needed), key=lambda key: -votes[key])
    if len(ranked) <= seats or votes[ranked[seats - 1]] > votes[ranked[seats]]:
        return tuple(ranked[:seats]), ()
    tied = tuple(option_id for option_id in ranked if votes[option_id] == votes[ranked[seats]])
    ahead = ranked[: ranked.index(tied[0])]
    if precedence is None:
        return tuple(ahead), tied
    if not set(tied) <= set(precedence):
        raise lots_required(",".join(tied))
    return (*ahead, *sorted(tied, key=precedence.index))[:seats], tied


def run_off_options(question: Question, outcome: QuestionOutcome) -> tuple[str, ...]:
    """Return the ids of the tied options between which a run-off must decide; () if none is needed (SEA-25)."""
    return outcome.tied if "run-off" in question.tie_rule else ()


def median_grade(votes: Mapping[str, int]) -> tuple[str, ...]:
    """Return the median grade, the best that more than half of the votes reach, in a tuple; () without votes.

    `votes` has the best grade first.

    Spec: SEA-18
    """
    total = sum(votes.values())
    so_far = zip(votes, accumulate(votes.values()), strict=True)
    return tuple(grade for grade, reached in so_far if 2 * reached > total)[:1]


@dataclass(frozen=True, slots=True)
class MotionResult:
    """The result of a vote on a motion; in a boolean context it is true only if the motion is adopted.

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
        """Whether the motion was rejected: enough people voted, but it did not get the required majority."""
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
    votes = dict(zip(question.ids, outcome.votes, strict=True))
    majority = majority_of(question, outcome, registered)
    return MotionResult(
        adopted=answers.yes in outcome.winners,
        quorum=outcome.quorum,
        votes_for=votes[answers.yes],
        votes_against=votes[answers.no],
        abstentions=sum(votes[option_id] for option_id in answers.abstaining),
        needed=max(majority.needed, votes[answers.no] + 1 if question.minority_wins else 0),
        base=majority.base,
    )
