# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognising the answers to a motion by their names, in French and English.

Spec: QST-10, SEA-20
"""

from __future__ import annotations

from typing import Final, NamedTuple

from evote.encoding.text_decoding import plain_words
from evote.manifest.questions import AnswerRule, Question

_FOR: Final = frozenset({
    "oui", "pour", "favorable", "avis favorable", "j approuve", "approuve", "j accepte", "accepte", "j adopte",
    "adopte", "d accord", "je suis pour", "je vote pour", "yes", "for", "in favour", "in favor", "approve",
    "i approve", "accept", "i accept", "agree", "i agree", "aye",
})  # fmt: skip
_AGAINST: Final = frozenset({
    "non", "contre", "defavorable", "avis defavorable", "je rejette", "rejete", "je refuse", "refuse",
    "je desapprouve", "je n approuve pas", "je n accepte pas", "pas d accord", "je suis contre", "je vote contre",
    "no", "against", "reject", "i reject", "i refuse", "disapprove", "i disapprove", "i do not approve", "disagree",
    "i disagree", "oppose", "opposed", "nay",
})  # fmt: skip
_ABSTAINING: Final = frozenset({
    "abstention", "abstentions", "je m abstiens", "ne se prononce pas", "sans opinion", "vote blanc",
    "ne prend pas part au vote", "nppv", "abstain", "i abstain", "no opinion", "blank vote",
})  # fmt: skip


class MotionAnswers(NamedTuple):
    """The ids of the ballot options that mean yes, no and abstention in a vote on a motion."""

    yes: str
    no: str
    abstaining: tuple[str, ...]


def _options_named(question: Question, names: frozenset[str]) -> list[str]:
    """Return the ids of a question's options that have one of these display names.

    Voters read the name, so an option's id plays no part in the match.
    """
    return [option.id for option in question.options if " ".join(plain_words(option.name)) in names]


def abstention_options(question: Question) -> list[str]:
    """Return the ids of a motion's options that are declared or named as abstentions; empty for other questions.

    A motion is a question whose result rule is an `AnswerRule`.
    """
    if not isinstance(question.result, AnswerRule):
        return []
    found = {*question.abstentions, *_options_named(question, _ABSTAINING)}
    return [option_id for option_id in question.ids if option_id in found]


def motion_answers(question: Question) -> MotionAnswers | None:
    """Return the ids of a motion's yes, no and abstention options; None for any other kind of question."""
    yes, no = _options_named(question, _FOR), _options_named(question, _AGAINST)
    abstaining = abstention_options(question)
    if not isinstance(question.result, AnswerRule) or len(yes) != 1 or len(no) != 1:
        return None
    if sorted([*yes, *no, *abstaining]) != sorted(question.ids):
        return None
    return MotionAnswers(yes[0], no[0], tuple(abstaining))
