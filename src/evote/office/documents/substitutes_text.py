# SPDX-License-Identifier: GPL-3.0-or-later
"""Substitutes who come from the same list as the full members, in words. None is paired with a full member.

Spec: DOC-5
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from evote._core.manifest.model import Election
from evote._core.manifest.questions import Question
from evote._core.record.tally import ListOutcome, QuestionOutcome
from evote.phrases import Phrase


def elects_substitutes(election: Election) -> bool:
    """Tell whether any question takes substitutes from the full members' list."""
    return any(question.substitutes_per_seat for question in election.questions.values())


def describe_substitutes_rule(question: Question) -> Iterator[Phrase]:
    """Yield a sentence on the substitutes that come from the same list, if the question has them (SEA-27)."""
    if question.substitutes_per_seat:
        yield Phrase(
            "For each seat, a list also gets {number} substitute, from its next names.",
            "For each seat, a list also gets {number} substitutes, from its next names.",
            question.substitutes_per_seat,
        )


def describe_substitutes(lists: Iterable[ListOutcome]) -> Iterator[Phrase]:
    """Yield a sentence that names the substitutes of these lists, if they have any."""
    if names := [name for won in lists for name in won.substitutes or ()]:
        yield Phrase("Substitute: {names}.", "Substitutes: {names}.", len(names), names=", ".join(names))


def describe_missing_substitutes(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Yield a sentence for each list that is too short to provide all its substitutes."""
    for party, won in zip(question.options, outcome.lists, strict=False):
        places, filled = (question.substitutes_per_seat or 0) * won.seats, len(won.substitutes or ())
        if filled < places:
            yield Phrase(
                "{list} has too few candidates. Substitutes' places filled: {filled} of {places}.",
                list=party.name,
                filled=filled,
                places=places,
            )
