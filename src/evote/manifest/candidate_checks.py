# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks for mistakes in a draft's candidates. They guard the sealing; verifiers of a record do not apply them.

Spec: MAN-16
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Final

from evote.encoding.text import name_key
from evote.errors import ParameterError
from evote.manifest.contests import AnyContest, QuestionContest
from evote.manifest.lists import Candidate, Option
from evote.manifest.model import Election, Mode
from evote.manifest.questions import Question, SeatsRule
from evote.manifest.templates import invent_candidates
from evote.phrases import Phrase

_LIKE_A_YEAR: Final = 1000
PLACEHOLDER_OPTION_ID: Final = "to-be-filled-in"
"""The id of the option that stands in for candidates who are not known yet."""
SECOND_ROUND_SUFFIX: Final = "/2"
"""The end of a second round's origin."""


def is_second_round(election: Election) -> bool:
    """Tell whether an election has the form of a second round: such an origin, and no quorum for seats (BOX-21)."""
    rules = (one.result for one in election.questions.values())
    return election.origin.endswith(SECOND_ROUND_SUFFIX) and not any(
        isinstance(rule, SeatsRule) and rule.quorum.numerator for rule in rules
    )


def short_name(election: Election, name: str) -> str:
    """Return a question's name as people write it: its contest's id, if that has no other question."""
    contest = election.contest(name.partition(".")[0])
    return name if len(contest.questions) > 1 else contest.id


def awaiting_candidates(election: Election) -> list[str]:
    """Return the short names of the questions whose candidates are still to be filled in."""
    return [
        short_name(election, name)
        for name, one in election.questions.items()
        if PLACEHOLDER_OPTION_ID in one.ids
    ]


def namesake_warnings(questions: Mapping[str, Question]) -> Iterator[Phrase]:
    """Yield a warning for each candidate name that appears twice in a question; they are given by name."""
    for name, question in questions.items():
        seen: dict[tuple[str, ...], str] = {}
        for one in question.options:
            for candidate in one.candidates:
                words = name_key(candidate.name)
                if words in seen:
                    yield Phrase(
                        "{name} appears twice in {contest}: on list {first} and on list {second}",
                        name=candidate.name,
                        contest=name,
                        first=seen[words],
                        second=one.name,
                    )
                seen[words] = one.name


def is_invented(candidate: Candidate) -> bool:
    """Tell whether a candidate comes from a template, which derives the name from the age rank."""
    return invent_candidates(candidate.age_rank, 1) == (candidate,)


def is_stand_in(option: Option, *, second_round: bool) -> bool:
    """Tell whether an option only waits to be replaced: the placeholder or, in a first round, a template's list."""
    invented = bool(option.candidates) and all(map(is_invented, option.candidates))
    return option.id == PLACEHOLDER_OPTION_ID or (invented and not second_round)


def overlong_lists(question: Question) -> list[Option]:
    """Return a works council's lists that have more names than seats; other bodies may allow such lists."""
    return [one for one in question.options if question.strike and len(one.candidates) > question.seats]


def describe_overlong_list(name: str, question: Question, one: Option) -> Phrase:
    """Say that a list of the question with this name is too long."""
    return Phrase(
        "list {list} of {contest} has {names} names for {number} seat; a works council list cannot have more "
        "names than seats",
        "list {list} of {contest} has {names} names for {number} seats; a works council list cannot have more "
        "names than seats",
        question.seats,
        list=one.name,
        contest=name,
        names=len(one.candidates),
    )


def removed_candidates(before: Question, after: Question, *, invented: bool = True) -> tuple[str, ...]:
    """Return who is on the ballot before and not after; an answer without candidates is given by its name.

    A template's candidates count only if `invented` is true.
    """
    staying = Counter(map(name_key, _names(after, invented=True)))
    gone = []
    for name in _names(before, invented=invented):
        staying[name_key(name)] -= 1
        if staying[name_key(name)] < 0:
            gone.append(name)
    return tuple(gone)


def _names(question: Question, *, invented: bool) -> Iterator[str]:
    for one in question.options:
        if not one.candidates:
            yield one.name
        elif one.id != PLACEHOLDER_OPTION_ID:
            yield from (each.name for each in one.candidates if invented or not is_invented(each))


def with_options(question: Question, options: tuple[Option, ...]) -> Question:
    """Return an undrawn question with other options; a voter marks no more than there are.

    A limit that was below the seats only for lack of candidates rises again.
    """
    lacking = not isinstance(question.result, SeatsRule) and len(question.options) <= question.most
    most = max(question.most, question.seats) if lacking else question.most
    most = min(most, max(1, len(options)))
    least = min(question.least, most)
    blank = question.blank or (least > 0 and least >= len(options))
    return question.replace(options=options, drawing=(), least=least, most=most, blank=blank)


def without_candidates(contest: AnyContest) -> QuestionContest:
    """Return a contest as one in which nobody stands (carence); it keeps its seats and their rules.

    Raises:
        ParameterError: It has several questions, or fills no seats (MAN-16).
    """
    question, *others = contest.questions
    if others or not question.seats:
        raise ParameterError(
            "{contest}: only a contest of a single question that fills seats can be without candidates. Remove "
            "the question from the ballot, or give it a contest of its own.",
            contest=contest.id,
            check="MAN-16",
            subject=contest.id,
        )
    empty = with_options(question, ()).replace(least=1, blank=True)
    if isinstance(contest, QuestionContest):
        return contest.replace(questions=[empty])
    shared = {name: value for name, value in contest if name in QuestionContest.model_fields}
    return QuestionContest.make(**shared | {"ballot": "questions", "questions": [empty.replace(id="lists")]})


def candidate_errors(
    questions: Mapping[str, Question], mode: Mode, *, second_round: bool = False
) -> Iterator[Phrase]:
    """Yield, in whole sentences, what must be corrected in the candidates before the sealing.

    In a second round a list may be too long: it is maintained as it stood, and only its authors can shorten it.
    """
    for name, question in questions.items():
        people = [candidate for one in question.options for candidate in one.candidates]
        invented = [one.name for one in people if mode == "REAL" and is_invented(one)]
        if PLACEHOLDER_OPTION_ID in question.ids:
            yield Phrase(
                "{contest} has no candidates yet. Import them (evote lists import), or record that nobody stands "
                "(evote lists none).",
                contest=name,
            )
        elif invented:
            yield Phrase(
                "{contest} still has an invented candidate of the template, {name}. Enter the real candidates.",
                "{contest} still has {number} invented candidates of the template, such as {name}. Enter the real "
                "candidates.",
                len(invented),
                contest=name,
                name=invented[0],
            )
        for one in () if second_round else overlong_lists(question):
            yield Phrase(
                "The lists must be corrected: {fault}.", fault=describe_overlong_list(name, question, one)
            )
        for candidate in people:
            if candidate.age_rank > max(len(people), _LIKE_A_YEAR):
                yield Phrase(
                    "The age rank of {name} in {contest} looks like a date of birth, and would be published; import "
                    "the lists again, or number the candidates from 1, the oldest.",
                    name=candidate.name,
                    contest=name,
                )


def verify_candidates(election: Election) -> None:
    """Raise `ParameterError` for the first of the `candidate_errors` (MAN-16)."""
    questions = {short_name(election, name): one for name, one in election.questions.items()}
    for fault in candidate_errors(questions, election.mode, second_round=is_second_round(election)):
        raise ParameterError("{fault}", fault=fault, check="MAN-16")
