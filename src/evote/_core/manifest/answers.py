# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's answer to one question, and which answers are lawful. No refusal repeats the answer.

Spec: QST-8, RNK-2
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, LiteralString

from evote.errors import ParameterError

if TYPE_CHECKING:
    from evote._core.manifest.questions import Question


@dataclass(frozen=True, slots=True)
class Answer:
    """A voter's answer to one question; secret. `Answer()` is a blank vote.

    Attributes:
        marked: Ids of options.
        struck: Places of the names struck out on the marked list, from 1.
        ranks: In a ranking, option ids with their ranks; 1 is best.
        grades: In a majority judgment, option ids with their grades.
    """

    marked: tuple[str, ...] = field(default=(), repr=False)
    struck: tuple[int, ...] = field(default=(), repr=False)
    ranks: tuple[tuple[str, int], ...] = field(default=(), repr=False)
    grades: tuple[tuple[str, str], ...] = field(default=(), repr=False)


def _refuse(name: str, sentence: LiteralString, /, **values: object) -> ParameterError:
    return ParameterError(sentence, check="QST-8", subject="", question=name, **values)


def _verify_ids(question: Question, ids: Sequence[str], name: str) -> None:
    if not set(ids) <= set(question.ids) or len(set(ids)) < len(ids):
        raise _refuse(name, "{question}: choose among {ids}, and none twice.", ids=", ".join(question.ids))


def lawful_marks(question: Question, answer: Answer, name: str) -> Answer:
    """Check marks and strike-outs; a list with every name struck out becomes a blank vote."""
    if answer.ranks or answer.grades:
        raise _refuse(name, "{question}: its options are marked, not ranked or graded.")
    _verify_ids(question, answer.marked, name)
    marked = answer.marked
    struck = set(answer.struck)
    least, most = question.least, question.most
    if len(marked) > most:
        raise _refuse(name, "{question}: mark at most {most}.", most=most)
    if len(marked) < least and (marked or not question.blank):
        raise _refuse(name, "{question}: mark at least {least} and at most {most}.", least=least, most=most)
    names = sum(
        len(option.candidates) for option in question.options if option.id in marked and question.strike
    )
    if not struck <= set(range(1, names + 1)) or len(struck) < len(answer.struck):
        raise _refuse(
            name,
            "{question}: only names on the chosen list can be struck out, by their place from 1, and only "
            "where the ballot allows it.",
        )
    return Answer() if struck and len(struck) == names else answer


def lawful_ranks(question: Question, answer: Answer, name: str) -> Answer:
    """Check a ranking and renumber it without gaps; one that prefers nothing becomes a blank vote."""
    if answer.marked or answer.struck or answer.grades:
        raise _refuse(name, "{question}: give a ranking of its options, or vote blank.")
    _verify_ids(question, [option for option, _ in answer.ranks], name)
    given = dict(answer.ranks)
    if not all(type(rank) is int and rank > 0 for rank in given.values()):
        raise _refuse(name, "{question}: a rank is a whole number from 1.")
    if len({given.get(option) for option in question.ids}) == 1:
        return Answer()
    used = sorted(set(given.values()))
    return Answer(
        ranks=tuple((option, used.index(given[option]) + 1) for option in question.ids if option in given)
    )


def lawful_grades(question: Question, answer: Answer, name: str) -> Answer:
    """Check a judgment, and give the worst grade to options without one, unless the vote is blank."""
    _verify_ids(question, [option for option, _ in answer.grades], name)
    given = dict(answer.grades)
    scale = question.scale
    if answer.marked or answer.struck or answer.ranks or any(grade not in scale for grade in given.values()):
        raise _refuse(
            name, "{question}: give each option one of the grades {grades}.", grades=", ".join(scale)
        )
    return Answer(grades=tuple((option, given.get(option, scale[-1])) for option in question.ids if given))
