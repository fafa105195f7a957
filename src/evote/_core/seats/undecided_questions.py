# SPDX-License-Identifier: GPL-3.0-or-later
"""Which questions a count leaves undecided, so that a second round asks them again.

Spec: BOX-21, SEA-26
"""

from __future__ import annotations

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.motion_answer_recognition import motion_answers
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import AnswerRule
from evote._core.record.tally import AnyOutcome, QuestionOutcome


def is_undecided(question: Question, outcome: QuestionOutcome) -> bool:
    """Tell whether a question that fills no seats is still open after the count (BOX-21).

    It is if it missed a quorum, if its ballots were not opened, or if none of its answers won. A motion that only
    missed its majority is rejected, and so decided.
    """
    if question.seats:
        return False
    needs_winner = isinstance(question.result, AnswerRule) and motion_answers(question) is None
    return not outcome.quorum or (needs_winner and not outcome.winners)


def lacks_quorum_throughout(contest: AnyContest, outcome: AnyOutcome) -> bool:
    """Tell whether a contest has one quorum for all its questions, and not one of them could be decided."""
    has_quorum = contest.quorum is not None and contest.has_candidates
    return has_quorum and not any(result.quorum for result in outcome.questions)
