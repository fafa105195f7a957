# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers as a voter types them. Only the syntax is checked here.

Spec: QST-8
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.answers import Answer
from evote._core.manifest.contests import QuestionContest
from evote._core.manifest.questions import Question
from evote.errors import ParameterError
from evote.phrases import Phrase

_MARKS: Final = re.compile(r"([^=:]+)(?::([0-9]{1,4}(?:,[0-9]{1,4})*))?")
_WORDS: Final = re.compile(r"\w+(?:[ '’-]\w+)*")
_BLANK: Final = ("blank", "blanc")
_HINT_ONE_QUESTION: Final = Phrase(
    "Write the ids with commas between them, or blank; add :2,5 to strike out the second and fifth name."
)
_HINT_SEVERAL_QUESTIONS: Final = Phrase(
    "Write each answer as question=option,option or question=blank; add :2,5 to strike out names."
)
RANKING_HINT: Final = Phrase(
    "Write the ids in order, best first, with commas between them, or = between equal ones."
)
GRADES_HINT: Final = Phrase(
    "Write id:grade for each option, with commas between them. Give a grade by its name, or as #1 for the best."
)


def _normalize_id(typed: str) -> str:
    """Turn a typed name of a question or option into its id, ignoring capitals, accents and spaces."""
    return typed if re.fullmatch("[a-z0-9-]+", typed) else "-".join(plain_words(typed))


def _option_id(typed: str, question: Question | None) -> str:
    """Return the id that is meant, or else the text as typed: "C" must not vote for "C++", whose id is `c`."""
    derived = _normalize_id(typed)
    options = question.options if question else ()
    named = {option.id for option in options if option.name.casefold() == typed.casefold()}
    return typed if named - {derived} or ";" in typed else derived


def is_blank(text: str, question: Question | None) -> bool:
    """Tell whether a text is the word for a blank vote, and not the id of one of the question's options."""
    word = _normalize_id(text.strip())
    return word in _BLANK and not (question and word in question.ids)


def only_question(contest: QuestionContest) -> Question | None:
    """Return a contest's question if it has no other. A voter need not name that one."""
    return contest.questions[0] if len(contest.questions) == 1 else None


def read_answers(text: str, contest: QuestionContest) -> Iterator[tuple[str, Answer]]:
    """Yield the id of each question that a text answers, with the answer."""
    questions = {question.id: question for question in contest.questions}
    only = only_question(contest)
    text = "".join(part.strip() for part in re.split("([=:,>])", text))
    words = [text] if only else text.split()
    for word in words:
        head, equals, rest = word.partition("=")
        name = _normalize_id(head)
        if only and not (equals and _is_question_name(name, only)):
            name = only.id
            rest = word
        question = questions.get(name)
        if question and question.preferential and not is_blank(rest, question):
            read = _read_ranks if question.ranked else _read_grades
            yield name, read(rest, question)
        elif head and (found := _MARKS.fullmatch(rest)):
            options, struck = found.groups(default="")
            yield name, _read_marks(options, struck, question)
        else:
            raise ParameterError(_HINT_ONE_QUESTION if only else _HINT_SEVERAL_QUESTIONS, check="QST-8")


def _is_question_name(name: str, only: Question) -> bool:
    """Tell whether what stands before the first = is meant as a question's name, in a contest that has only one."""
    if not only.ranked:
        return True
    # In a ranking, = also stands between equal options.
    return name == only.id and name not in only.ids


def _read_marks(options: str, struck: str, question: Question | None) -> Answer:
    places = tuple(map(int, struck.split(","))) if struck else ()
    if "," not in options and is_blank(options, question):
        return Answer((), places)
    return Answer(tuple(_option_id(option, question) for option in options.split(",")), places)


def _read_ranks(text: str, question: Question) -> Answer:
    # Commas are the usual form, since a shell takes > for a redirection. Beside a >, one might be meant as a tie.
    mixes_separators = "," in text and ">" in text
    if not text or ":" in text or "<" in text or mixes_separators:
        raise ParameterError(RANKING_HINT, check="QST-8")
    tiers = enumerate(re.split("[,>]", text), 1)
    return Answer(
        ranks=tuple(
            (_option_id(option, question), rank) for rank, tier in tiers for option in tier.split("=")
        )
    )


def _read_grades(text: str, question: Question) -> Answer:
    pairs = [entry.partition(":") for entry in text.split(",")]
    if not all(grade for _, _, grade in pairs):
        raise ParameterError(GRADES_HINT, check="QST-8")
    return Answer(
        grades=tuple(
            (_option_id(option, question), _grade(grade, question.scale)) for option, _, grade in pairs
        )
    )


def _grade(typed: str, scale: tuple[str, ...]) -> str:
    """Return the grade that is meant, or else the text as typed. Signs and digits matter: A+ is not A, nor -1 1."""
    if typed in scale:
        return typed
    numbered = {f"#{number}": grade for number, grade in enumerate(scale, 1)}
    in_words = (grade for grade in scale if _WORDS.fullmatch(grade) and _WORDS.fullmatch(typed))
    alike = [grade for grade in in_words if plain_words(grade) == plain_words(typed)]
    if len(alike) == 1:
        return alike[0]
    return numbered.get(typed, typed)
