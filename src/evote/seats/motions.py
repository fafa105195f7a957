# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a motion is adopted or rejected, with the votes that it needed.

Spec: SEA-20
"""

from __future__ import annotations

from dataclasses import dataclass

from evote.manifest import Question
from evote.manifest.motions import motion_answers
from evote.record.tally import QuestionOutcome
from evote.seats.majority import majority_of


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
