# SPDX-License-Identifier: GPL-3.0-or-later
"""What the answers to a sealed motion mean: as it declares, or else by their names in French and English.

Spec: QST-10, SEA-20
"""

from __future__ import annotations

from typing import NamedTuple

from evote._core.manifest.option_names import FROZEN, adopting_by_name, options_named
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import AnswerRule


class MotionAnswers(NamedTuple):
    """The ids of the ballot options that mean yes, no and abstention in a vote on a motion."""

    yes: str
    no: str
    abstaining: tuple[str, ...]


def abstention_options(question: Question) -> list[str]:
    """Return the ids of a motion's options that are declared or named as abstentions; empty for other questions.

    A motion is a question whose result rule is an `AnswerRule`.
    """
    if not isinstance(question.result, AnswerRule):
        return []
    named = [] if question.adopting else options_named(question.options, FROZEN.abstaining)
    found = {*question.abstentions, *named}
    return [option_id for option_id in question.ids if option_id in found]


def motion_answers(question: Question) -> MotionAnswers | None:
    """Return the ids of a motion's yes, no and abstention options; None for any other kind of question."""
    abstaining = abstention_options(question)
    answers = [option for option in question.options if option.id not in abstaining]
    yes = question.adopting or adopting_by_name(question.options, abstaining, FROZEN)
    others = [option.id for option in answers if option.id != yes]
    if not isinstance(question.result, AnswerRule) or yes is None or (len(answers), len(others)) != (2, 1):
        return None
    return MotionAnswers(yes, others[0], tuple(abstaining))
