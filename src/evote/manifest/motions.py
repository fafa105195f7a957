# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognising the answers to a motion by their names, in French and English.

Spec: QST-10, SEA-20
"""

from __future__ import annotations

from typing import Final, NamedTuple

from evote.encoding.text import plain_words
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
    """The ids of a motion's answers."""

    yes: str
    no: str
    abstention_options: tuple[str, ...]


def _named(question: Question, names: frozenset[str]) -> list[str]:
    """Return the options with one of these names. Voters read the name, so the id plays no part."""
    return [one.id for one in question.options if " ".join(plain_words(one.name)) in names]


def abstention_options(question: Question) -> list[str]:
    """Return the options that a question under the rule `answer` declares or names as an abstention."""
    if not isinstance(question.result, AnswerRule):
        return []
    found = {*question.abstentions, *_named(question, _ABSTAINING)}
    return [one for one in question.ids if one in found]


def motion_answers(question: Question) -> MotionAnswers | None:
    """Return the answers of a motion: a question that offers yes, no, and only abstentions besides."""
    yes, no, abstaining = _named(question, _FOR), _named(question, _AGAINST), abstention_options(question)
    if not isinstance(question.result, AnswerRule) or len(yes) != 1 or len(no) != 1:
        return None
    if sorted([*yes, *no, *abstaining]) != sorted(question.ids):
        return None
    return MotionAnswers(yes[0], no[0], tuple(abstaining))
