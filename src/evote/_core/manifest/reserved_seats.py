# SPDX-License-Identifier: GPL-3.0-or-later
"""Declaring and validating the seats that a question reserves for categories of staff.

Spec: QST-11
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.contests import refuse_contest
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import SeatsRule
from evote.phrases import Phrase


def _category_key(category: str | None) -> tuple[str, ...]:
    return tuple(re.sub("((?<=n)ne|e{1,2})?s?$", "", word) for word in plain_words(category or ""))


def with_reserved_seats(question: Question, reserved: Mapping[str, int]) -> Question:
    """Return a question that reserves these seats, by category.

    Candidates keep their category only if it is one of these, whatever its case, accents, plural or feminine ending.
    Any other would be published for nothing.
    """
    entries = [{"category": category, "seats": seats} for category, seats in reserved.items() if seats]
    known = {_category_key(category): category for category, seats in reserved.items() if seats}
    options = [
        option.replace(
            candidates=[
                person.replace(category=known.get(_category_key(person.category)))
                if person.category
                else person
                for person in option.candidates
            ]
        )
        for option in question.options
    ]
    rule = question.result
    if isinstance(rule, SeatsRule):
        rule = rule.replace(reserved=entries or None, reserved_to=rule.reserved_to if entries else None)
    return question.replace(options=options, result=rule)


def verify_reserved_seats(name: str, question: Question) -> None:
    """Raise `ParameterError` unless a question's reserved seats can be allocated (QST-11)."""
    rule = question.result
    reserved = question.reserved
    if not question.categories <= reserved.keys():
        raise refuse_contest(
            "QST-11", name, "{contest}: a candidate has a category for which no seat is reserved."
        )
    if question.reserved_to and not reserved:
        raise refuse_contest(
            "QST-11", name, "{contest}: no seat is reserved, so 'reserved_to' does not apply."
        )
    if not (isinstance(rule, SeatsRule) and rule.reserved):
        return
    if len(reserved) < len(rule.reserved) or sum(reserved.values()) > rule.seats:
        raise refuse_contest(
            "QST-11", name, "{contest}: name each category once, and reserve no more seats than there are."
        )
    if not question.strike or "oldest-candidate" not in rule.tie_rule:
        raise refuse_contest(
            "QST-11",
            name,
            "{contest}: seats can be reserved only where names can be struck out and ties go to the oldest.",
        )
    # The record names the elected, and must thereby tell their category.
    if any(
        len({person.name for person in each.candidates}) < len(each.candidates) for each in question.options
    ):
        raise refuse_contest(
            "QST-11", name, "{contest}: with reserved seats, the candidates of a list need distinct names."
        )


def reserved_seat_warnings(questions: Mapping[str, Question]) -> Iterator[Phrase]:
    """Yield a warning for each category that has reserved seats but no candidate; `questions` is keyed by name."""
    for name, question in questions.items():
        for category in question.reserved:
            if question.options and category not in question.categories:
                yield Phrase(
                    "No candidate in {contest} has the category '{category}', so its reserved seats will stay vacant",
                    contest=name,
                    category=category,
                )
