# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's choice before encryption, and parsing it from text.

Spec: QST-8
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final, Self

from evote.encoding.text_decoding import plain_words
from evote.errors import ParameterError, verify_type
from evote.manifest import Answer, AnyContest, Contest
from evote.phrases import Phrase

_ANSWER_SYNTAX: Final = re.compile(r"(?:([^=:]+)=)?([^=:]+)(?::([0-9]{1,4}(?:,[0-9]{1,4})*))?")
_BLANK: Final = ("blank", "blanc")
_HINT_ONE_QUESTION: Final = Phrase(
    "Write the ids with commas between them, or blank; add :2,5 to strike out the second and fifth name."
)
_HINT_SEVERAL_QUESTIONS: Final = Phrase(
    "Write each answer as question=option,option or question=blank; add :2,5 to strike out names."
)


def _normalize_id(typed: str) -> str:
    """Turn a typed name of a question or option into its id, ignoring capitals, accents and spaces."""
    return typed if re.fullmatch("[a-z0-9-]+", typed) else "-".join(plain_words(typed))


@dataclass(frozen=True, slots=True)
class Choice:
    """A voter's secret choice in one contest: a candidate list, a blank vote, or an answer to each question.

    Attributes:
        id: List id, or "blank"; empty where questions are answered one by one.
        struck: Places of the names struck out on that list, from 1.
        given: Question ids with their answers.
    """

    id: str = field(repr=False)
    struck: tuple[int, ...] = field(default=(), repr=False)
    given: tuple[tuple[str, Answer], ...] = field(default=(), repr=False)

    @classmethod
    def list(cls, list_id: str, *, struck: Iterable[int] = ()) -> Self:
        """Make the choice to vote for a candidate list, or for one answer to a contest's only question.

        `struck` holds the positions on the list, from 1, of the names that the voter strikes out.

        Striking out every name of the list makes the vote blank.
        """
        verify_type("struck", struck, Iterable)
        return cls(list_id, tuple(struck))

    @classmethod
    def blank(cls) -> Self:
        """Vote blank on every question of the contest."""
        return cls("blank")

    @classmethod
    def answers(cls, answers: Mapping[str, str | Iterable[str] | Choice]) -> Self:
        """Make a voter's choice from an answer to every question of a contest, keyed by question id.

        An answer is an option's id, several of them, "blank", or `Choice.list(...)`.
        """
        verify_type("answers", answers, Mapping)
        if not all(isinstance(name, str) for name in answers):
            raise ParameterError("Give each question by its id, as a str.", check="QST-8")
        return cls("", given=tuple((name, _as_answer(answer)) for name, answer in answers.items()))

    @classmethod
    def from_text(cls, text: str, contest: AnyContest) -> Self:
        """Parse a voter's typed choice, such as `list-a:2,5`, `ada,bo` or `budget=yes board=ada,bo`.

        Invalid input raises `ParameterError`, as in `answers_to`.
        """
        if isinstance(contest, Contest):
            return cls(text.strip())
        only = contest.questions[0] if len(contest.questions) == 1 else None
        text = re.sub(r"\s*([=:,])\s*", r"\1", text.strip())
        if _normalize_id(text) in _BLANK and not (only and _normalize_id(text) in only.ids):
            return cls.blank()
        options, given = {question.id: question.ids for question in contest.questions}, []
        for word in [text] if only else text.split():
            if not (found := _ANSWER_SYNTAX.fullmatch(word)) or not (found[1] or only):
                raise ParameterError(_HINT_ONE_QUESTION if only else _HINT_SEVERAL_QUESTIONS, check="QST-8")
            question = _normalize_id(found[1]) if found[1] else contest.questions[0].id
            marked = tuple(map(_normalize_id, found[2].split(",")))
            if len(marked) == 1 and marked[0] in _BLANK and marked[0] not in options.get(question, ()):
                marked = ()
            given.append((question, Answer(marked, tuple(map(int, found[3].split(","))) if found[3] else ())))
        return cls("", given=tuple(given))

    def answers_to(self, contest: AnyContest) -> tuple[Answer, ...]:
        """Validate this choice against a contest's rules, and return the voter's answer to each of its questions.

        Raises:
            ParameterError: The list is unknown (MAN-1), or the ballot does not allow this choice (QST-8).
        """
        ids = [question.id for question in contest.questions]
        if isinstance(contest, Contest) and not self.given:
            contest.option(self.id)
        given = self.given or [(name, _as_answer(self)) for name in (ids if self.id == "blank" else ids[:1])]
        if unknown := [name for name, _ in given if name not in ids]:
            raise ParameterError(
                "{contest} has no question {name!r}; its questions are {ids}.",
                contest=contest.id,
                name=unknown[0],
                ids=", ".join(ids),
                check="QST-8",
            )
        if missing := [name for name in ids if name not in dict(given)]:
            raise ParameterError(
                "{contest}: there is no answer to {ids}.",
                contest=contest.id,
                ids=", ".join(missing),
                check="QST-8",
            )
        if len(given) != len(ids):
            raise ParameterError(
                "Answer each question of {contest} once: {ids}.",
                contest=contest.id,
                ids=", ".join(ids),
                check="QST-8",
            )
        name = contest.id if len(ids) == 1 else ""
        return tuple(question.lawful(dict(given)[question.id], name) for question in contest.questions)


def _as_answer(given: str | Iterable[str] | Choice) -> Answer:
    """Convert an option id, several ids, "blank" or a `Choice` into a voter's `Answer` to one question."""
    if isinstance(given, str):
        return Answer(() if given == "blank" else (given,))
    if isinstance(given, Choice):
        return Answer(_as_answer(given.id).marked, given.struck)
    marked = tuple(given) if isinstance(given, Iterable) else (given,)
    if not all(isinstance(option, str) for option in marked):
        raise ParameterError(
            'Give each answer as the id of an option, such as "yes", as a list of ids, or as "blank".',
            check="QST-8",
        )
    return Answer(marked)
