# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks for mistakes in a draft's candidates. They guard the sealing; verifiers of a record do not apply them.

MAN-16: Lists may be imported from a table until the vote is opened, and a bad line prevents the whole import. Sealing
refuses missing candidates, a template's invented ones in mode REAL, a candidate named like a yes, a no or an
abstention, an age rank that looks like a date, and a first round's list with more names than seats where names can be
struck out. No verifier applies this rule.

Spec: MAN-16
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from itertools import chain
from typing import Final

from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.ballot_options import PLACEHOLDER_OPTION_ID, Candidate, Option
from evote._core.manifest.contests import AnyContest, QuestionContest, refuse_contest
from evote._core.manifest.model import Election, Mode
from evote._core.manifest.option_names import is_an_answer, means_blank_vote, means_none_of_the_above
from evote._core.manifest.questions import Question
from evote._core.manifest.regime import is_second_round
from evote._core.manifest.result_rules import MostVotesRule, SeatsRule
from evote._core.manifest.templates import invent_candidates
from evote.errors import ParameterError
from evote.phrases import Joined, Phrase

_YEAR_LIKE_RANK: Final = 1000


def placeholder_option(name: str) -> Option:
    """Return the option that stands in for candidates who are not known yet."""
    return Option.make(id=PLACEHOLDER_OPTION_ID, name=name, candidates=[{"name": name}])


def short_name(election: Election, name: str) -> str:
    """Return a ballot question's name as people write it: just its contest's id, if it is the only question."""
    contest = election.contest(name.partition(".")[0])
    return name if len(contest.questions) > 1 else contest.id


def awaiting_candidates(election: Election) -> list[str]:
    """Return the short names of the questions whose candidates are still to be filled in."""
    waiting = (name for name, question in election.questions.items() if PLACEHOLDER_OPTION_ID in question.ids)
    return [short_name(election, name) for name in waiting]


def namesake_warnings(questions: Mapping[str, Question]) -> Iterator[Phrase]:
    """Yield a warning for each candidate name that appears twice in a question; `questions` is keyed by name."""
    for name, question in questions.items():
        seen: dict[tuple[str, ...], str] = {}
        for option in question.options:
            for candidate in option.candidates:
                words = name_key(candidate.name)
                if words in seen:
                    yield Phrase(
                        "{name} appears twice in {contest}: on list {first} and on list {second}",
                        name=candidate.name,
                        contest=name,
                        first=seen[words],
                        second=option.name,
                    )
                seen[words] = option.name


def undeclared_none_of_the_above(question: Question) -> list[Option]:
    """Return the options that read like "None of the above", but can win a seat like any other."""
    return [
        option for option in question.contenders if question.seats and means_none_of_the_above(option.name)
    ]


def none_of_the_above_warnings(questions: Mapping[str, Question]) -> Iterator[Phrase]:
    """Yield a warning for each "None of the above" or "Blank vote" that can win; `questions` is keyed by name."""
    for name, question in questions.items():
        refused = _answers_among_people(question)
        for option in question.contenders:
            if question.seats and means_blank_vote(option.name) and option.name not in refused:
                yield Phrase(
                    "“{name}” could be elected like any other option; remove it, since a blank vote needs no line of "
                    "its own, or name it “None of the above”",
                    name=option.name,
                )
        for option in undeclared_none_of_the_above(question):
            yield Phrase(
                "In {contest}, '{name}' would win seats like any other list; remove it if it is meant to reject all "
                "lists, which is what the blank vote is for"
                if isinstance(question.result, SeatsRule)
                else "In {contest}, '{name}' is not set to mean 'None of the above', so it can win like the others",
                contest=name,
                name=option.name,
            )


def _answers_among_people(question: Question) -> list[str]:
    people = (person.name for option in question.contenders for person in option.candidates)
    return [name for name in people if question.seats and is_an_answer(name)]


def answer_errors(questions: Mapping[str, Question]) -> Iterator[Phrase]:
    """Yield a message for each question in which a yes, a no or an abstention stands as a candidate."""
    for title, question in questions.items():
        if names := _answers_among_people(question):
            yield Phrase(
                "In “{title}”, these lines could be elected like people: {names}. Remove them, since a blank vote "
                "needs no line. To let voters reject a candidate, write “None of the above” instead.",
                title=title,
                names=Joined(", ", (Phrase("“{text}”", text=name) for name in names)),
            )


def is_invented(candidate: Candidate) -> bool:
    """Tell whether a candidate is a fictitious one from an election template, recognised by name and age rank."""
    rank = candidate.age_rank
    return rank is not None and invent_candidates(rank, 1)[0].name == candidate.name


def is_stand_in(option: Option, *, second_round: bool) -> bool:
    """Tell whether a ballot option still awaits real candidates.

    That is so for a placeholder and, except in a second round, for a template's list of fictitious candidates.
    """
    invented = bool(option.candidates) and all(map(is_invented, option.candidates))
    return option.id == PLACEHOLDER_OPTION_ID or (invented and not second_round)


def overlong_lists(question: Question) -> list[Option]:
    """Return a works council election's candidate lists with more names than seats; other bodies may allow them."""
    lists = question.options if question.strike else ()
    return [option for option in lists if len(option.candidates) > question.seats]


def describe_overlong_list(name: str, question: Question, option: Option) -> Phrase:
    """Return the message that a list of the question `name` has more candidates than seats."""
    return Phrase(
        "list {list} of {contest} has {names} names for {number} seat; a works council list cannot have more "
        "names than seats",
        "list {list} of {contest} has {names} names for {number} seats; a works council list cannot have more "
        "names than seats",
        question.seats,
        list=option.name,
        contest=name,
        names=len(option.candidates),
    )


def removed_candidates(before: Question, after: Question, *, invented: bool = True) -> tuple[str, ...]:
    """Return the candidates' names that are on the ballot in `before` but no longer in `after`.

    An option without candidates counts under its own name.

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
    """Yield the names of a question's candidates, or an option's own name if it has no candidates.

    A template's fictitious candidates are included only if `invented` is true.
    """
    for option in question.options:
        if not option.candidates:
            yield option.name
        elif option.id != PLACEHOLDER_OPTION_ID:
            yield from (person.name for person in option.candidates if invented or not is_invented(person))


def with_options(question: Question, options: tuple[Option, ...]) -> Question:
    """Return a copy of a ballot question with new options, and its limits on how many may be chosen adjusted.

    The drawing of lots for the options' order is dropped.

    A limit that was below the seats only for lack of candidates rises again.
    """
    lacking = isinstance(question.result, MostVotesRule) and len(question.options) <= question.most
    most = max(question.most, question.seats) if lacking else question.most
    most = min(most, max(1, len(options)))
    least = min(question.least, most)
    blank = question.blank or (least > 0 and least >= len(options))
    if question.none_of_the_above not in {option.id for option in options}:
        question = question.with_none_of_the_above(None)
    # Names without Latin letters get their ids by position, so the same id may now be the opposite answer.
    adopting = {(option.id, option.name) for option in question.options if option.id == question.adopting}
    if question.adopting and adopting.isdisjoint((option.id, option.name) for option in options):
        question = question.replace(result=question.result.replace(adopting=None))
    return question.replace(options=options, drawing=(), least=least, most=most, blank=blank)


def without_candidates(contest: AnyContest) -> QuestionContest:
    """Return a copy of a contest that records that no candidate stands (carence); its seats and rules are kept.

    Raises:
        ParameterError: It has several questions, or fills no seats (MAN-16).
    """
    question, *others = contest.questions
    if others or not question.seats:
        raise refuse_contest(
            "MAN-16",
            contest.id,
            "{contest}: only a contest of a single question that fills seats can be without candidates. Remove "
            "the question from the ballot, or give it a contest of its own.",
        )
    empty = with_options(question, ()).replace(least=1, blank=True)
    if isinstance(contest, QuestionContest):
        return contest.replace(questions=[empty])
    shared = {name: value for name, value in contest if name in QuestionContest.model_fields}
    shared |= {"ballot": "questions", "questions": [empty.replace(id="lists")]}
    return QuestionContest.make(**shared)


def candidate_errors(
    questions: Mapping[str, Question], mode: Mode, *, second_round: bool = False
) -> Iterator[Phrase]:
    """Yield a message for each mistake in an election's candidates that must be corrected before it is sealed.

    In a second round a list may be too long: it is maintained as it stood, and only its authors can shorten it.
    """
    for name, question in questions.items():
        people = [candidate for option in question.options for candidate in option.candidates]
        invented = [candidate.name for candidate in people if mode == "REAL" and is_invented(candidate)]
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
        if not second_round:
            for option in overlong_lists(question):
                fault = describe_overlong_list(name, question, option)
                yield Phrase("The lists must be corrected: {fault}.", fault=fault)
        for candidate in people:
            if candidate.age_order > max(len(people), _YEAR_LIKE_RANK):
                yield Phrase(
                    "The age rank of {name} in {contest} looks like a date of birth, and would be published; import "
                    "the lists again, or number the candidates from 1, the oldest.",
                    name=candidate.name,
                    contest=name,
                )


def verify_candidates(election: Election) -> None:
    """Raise `ParameterError` for the first mistake in an election's candidates that prevents sealing (MAN-16)."""
    questions = {short_name(election, name): question for name, question in election.questions.items()}
    errors = candidate_errors(questions, election.mode, second_round=is_second_round(election))
    for fault in chain(errors, answer_errors(questions)):
        raise ParameterError("{fault}", fault=fault, check="MAN-16")
