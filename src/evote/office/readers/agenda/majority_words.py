# SPDX-License-Identifier: GPL-3.0-or-later
"""The words by which an agenda calls for a special majority, in English and French.

Spec: BOX-17
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Final

from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import AnswerRule
from evote.office.readers.agenda.lines import words_of
from evote.phrases import Phrase

_MAJORITY: Final = re.compile(
    r"\b(majority|majorite|supermajority|unanim\w+|special resolutions?|(resolutions?|partie|titre) extraordinaires?"
    r"|(two thirds|three quarters|deux tiers|trois quarts|2 3|3 4|75) (required|needed|vote|requis|des voix))\b"
)
_SIMPLE_MAJORITY: Final = re.compile("simple majority|majorite simple")


def majority_doubt(text: str) -> Phrase | None:
    """Return a warning if a text calls for a special majority."""
    if not _MAJORITY.search(_SIMPLE_MAJORITY.sub("", words_of(text))):
        return None
    return Phrase(
        "“{text}” may need a special majority, which these words do not set. Check the majority required",
        text=text,
    )


def majority_warnings(questions: Iterable[Question]) -> Iterator[Phrase]:
    """Yield a warning for each motion whose title calls for a special majority, but whose rule has none."""
    for question in questions:
        rule = question.result
        is_simple = isinstance(rule, AnswerRule) and rule.of == "valid" and 2 * rule.majority.fraction <= 1
        if is_simple and (doubt := majority_doubt(question.title)):
            yield doubt
