# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's choice before encryption.

Spec: QST-8
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Self

from evote._core.manifest.answers import Answer
from evote._core.manifest.contests import AnyContest, Contest
from evote.errors import ParameterError, verify_type


@dataclass(frozen=True, slots=True)
class Choice:
    """A voter's secret choice in one contest: a candidate list, a blank vote, or an answer to each question.

    Attributes:
        id: List id, or "blank"; empty where questions are answered one by one.
        struck: Places of the names struck out on that list, from 1.
        given: Question ids with their answers.
        preference: The ranking or the grades, if that is the whole choice.
    """

    id: str = field(repr=False)
    struck: tuple[int, ...] = field(default=(), repr=False)
    given: tuple[tuple[str, Answer], ...] = field(default=(), repr=False)
    preference: Answer | None = field(default=None, repr=False)

    @classmethod
    def list(cls, list_id: str, *, struck: Iterable[int] = ()) -> Self:
        """Make the choice to vote for a candidate list, or for one answer to a contest's only question.

        `struck` holds the positions on the list, from 1, of the names that the voter strikes out.

        Striking out every name of the list makes the vote blank.
        """
        verify_type("struck", struck, Iterable)
        return cls(list_id, tuple(struck))

    @classmethod
    def ranking(cls, order: Sequence[str | Iterable[str]] | Mapping[str, int]) -> Self:
        """Rank options by their ids, best first, with equal ones grouped: `["ada", ["bo", "cy"]]`.

        `{"ada": 1, "bo": 2, "cy": 2}` says the same. Options left out tie for last.
        """
        if isinstance(order, Mapping):
            return cls("", preference=Answer(ranks=tuple(order.items())))
        verify_type("order", order, list, tuple)
        ranks = ((option, rank) for rank, tier in enumerate(order, 1) for option in _ids(tier))
        return cls("", preference=Answer(ranks=tuple(ranks)))

    @classmethod
    def grades(cls, grades: Mapping[str, str]) -> Self:
        """Grade the options of a majority judgment: `{"ada": "Good"}`. Options left out get the worst grade."""
        verify_type("grades", grades, Mapping)
        return cls("", preference=Answer(grades=tuple(grades.items())))

    @classmethod
    def blank(cls) -> Self:
        """Vote blank on every question of the contest."""
        return cls("blank")

    @classmethod
    def answers(cls, answers: Mapping[str, str | Iterable[str] | Choice]) -> Self:
        """Make a voter's choice from an answer to every question of a contest, keyed by question id.

        An answer is an option's id, several of them, "blank", or made by `list`, `ranking` or `grades`.
        """
        verify_type("answers", answers, Mapping)
        if not all(isinstance(name, str) for name in answers):
            raise ParameterError("Give each question by its id, as a str.", check="QST-8")
        return cls("", given=tuple((name, _as_answer(answer)) for name, answer in answers.items()))

    @classmethod
    def from_text(cls, text: str, contest: AnyContest) -> Self:
        """Parse a voter's typed choice, such as `list-a:2,5`, `ada,bo` or `budget=yes board=ada,bo`.

        A ranking is `ada,bo=cy` or `ada>bo=cy`, and a judgment `ada:good,bo:poor`.

        Invalid input raises `ParameterError`, as in `answers_to`.
        """
        # Imported late, since most devices parse no text.
        from evote.ballot.typed_answers import is_blank, only_question, read_answers

        if isinstance(contest, Contest):
            return cls(text.strip())
        if is_blank(text, only_question(contest)):
            return cls.blank()
        return cls("", given=tuple(read_answers(text, contest)))

    def answers_to(self, contest: AnyContest) -> tuple[Answer, ...]:
        """Validate this choice against a contest's rules, and return the voter's answer to each of its questions.

        Raises:
            ParameterError: The list is unknown (MAN-1), or the ballot does not allow this choice (QST-8).
        """
        ids = [question.id for question in contest.questions]

        # MAN-1. In a contest of lists, the chosen list exists; `option` raises otherwise.
        if isinstance(contest, Contest) and not (self.given or self.preference):
            contest.option(self.id)

        # A choice that names no question answers the first. Only a blank vote answers all.
        answered = ids if self.id == "blank" else ids[:1]
        given = self.given or [(name, _as_answer(self)) for name in answered]

        # QST-8. Every question of the contest is answered once, and no other.
        if unknown := [name for name, _ in given if name not in ids]:
            raise ParameterError(
                "{contest} has no question {name!r}; its questions are {ids}.",
                contest=contest.id,
                name=unknown[0],
                ids=", ".join(ids),
                check="QST-8",
            )
        answers = dict(given)
        if missing := [name for name in ids if name not in answers]:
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

        # QST-8. Each answer is one that its question allows.
        name = contest.id if len(ids) == 1 else ""
        return tuple(question.lawful(answers[question.id], name) for question in contest.questions)


def _as_answer(given: str | Iterable[str] | Choice) -> Answer:
    """Convert an option id, several ids, "blank" or a `Choice` into a voter's `Answer` to one question."""
    if isinstance(given, str):
        return Answer(() if given == "blank" else (given,))
    if isinstance(given, Choice):
        return given.preference or Answer(_as_answer(given.id).marked, given.struck)
    return Answer(_ids(given))


def _ids(given: str | Iterable[str]) -> tuple[str, ...]:
    """Return one option id or several as a tuple."""
    marked = tuple(given) if isinstance(given, Iterable) and not isinstance(given, str) else (given,)
    if not all(isinstance(option, str) for option in marked):
        raise ParameterError(
            'Give each answer as the id of an option, such as "yes", as a list of ids, or as "blank".',
            check="QST-8",
        )
    return marked
