# SPDX-License-Identifier: GPL-3.0-or-later
"""A draft has only the age ranks that somebody gave, and a tie by age cannot be sealed without them.

A manifest has a rank for everybody. Where no rule compares ages, the sealing numbers those who have none.

Spec: MAN-30
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from itertools import count

from evote._core.manifest.ballot_options import Candidate
from evote._core.manifest.candidate_checks import is_invented, short_name
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.draft import Draft
from evote._core.manifest.model import Election
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import SeatsRule, uses_ages
from evote.errors import ParameterError
from evote.phrases import Phrase


def _people(question: Question) -> list[Candidate]:
    return [person for option in question.options for person in option.candidates]


def _compares_ages(question: Question) -> bool:
    return uses_ages(question.tie_rule) and len(_people(question)) > 1


def missing_ages(questions: Mapping[str, Question]) -> Iterator[Phrase]:
    """Yield a message for each question, named by its key, whose tie rule needs an age that nobody gave."""
    for name, question in questions.items():
        ageless = [person.name for person in _people(question) if person.age_rank is None]
        if ageless and _compares_ages(question):
            yield Phrase(
                "In {contest} a tie goes by age, but it is not known where {name} comes in the order of age. Give "
                "every candidate a date of birth or an 'age_rank' (1 is the oldest), or have ties broken by lot.",
                contest=name,
                name=ageless[0],
            )


def verify_ages(election: Election) -> None:
    """Raise `ParameterError` for the first of `missing_ages` (MAN-30)."""
    for name, question in election.questions.items():
        for fault in missing_ages({short_name(election, name): question}):
            raise ParameterError("{fault}", fault=fault, check="MAN-30", subject=name)


def with_numbered_candidates(contests: Iterable[AnyContest]) -> list[AnyContest]:
    """Give the candidates without an age the next free ranks, in the ballot's order, where these decide nothing."""
    return _with_questions(contests, lambda _, question: _numbered(question))


def _numbered(question: Question) -> Question:
    people = _people(question)
    if _compares_ages(question) or all(person.age_rank for person in people):
        return question
    free = count(max(person.age_order for person in people) + 1)
    return _with_ranks(question, lambda person: person.age_rank or next(free))


def without_numbering(draft: Draft, *, doubted: Collection[str] = ()) -> Draft:
    """Drop the ranks that may only number the candidates, from a draft of version 1 or one made from a manifest.

    These are the ranks that no rule compares, and those of the `doubted` questions.
    """

    def cleared(name: str, question: Question) -> Question:
        if uses_ages(question.tie_rule) and name not in doubted:
            return question
        # A template's candidate is recognised by name and rank.
        return _with_ranks(question, lambda person: person.age_rank if is_invented(person) else None)

    contests = _with_questions(draft.contests, cleared)
    return draft.replace(version=2, contests=contests)  # type: ignore[call-arg]


def doubted_ages(draft: Draft, sealed: Election | None = None) -> list[str]:
    """Return the questions of a draft of version 1 in which a tie would go by ranks that may be line numbers.

    That version numbered the candidates who had no age, and does not say where. `sealed` is the manifest with which
    the draft was sealed, if any: its signers have read the ages that it compares, and only those.
    """
    if draft.version > 1:
        return []
    signed = sealed.questions if sealed else {}
    return [
        name
        for name, question in draft.questions.items()
        if _compares_ages(question) and _may_be_numbered(question, signed.get(name))
    ]


def _may_be_numbered(question: Question, signed: Question | None) -> bool:
    if signed and uses_ages(signed.tie_rule):
        return False
    # A sealed draft keeps the ranks that no rule compared, and the rule may have been changed since.
    unread = {(person.name, person.age_rank) for person in _people(signed)} if signed else set()
    ranked = ((person.name, person.age_rank) for person in _people(question) if not is_invented(person))
    return _follows_lines(question) or not unread.isdisjoint(ranked)


def _follows_lines(question: Question) -> bool:
    """Tell whether the ranks could be the order of a table's lines, in which lists may alternate."""
    if all(map(is_invented, _people(question))):
        return False
    may_have_moved = isinstance(question.result, SeatsRule) or question.drawing
    groups = [option.candidates for option in question.options] if may_have_moved else [(*_people(question),)]
    ranks = ([person.age_order for person in group] for group in groups)
    return all(of_group == sorted(of_group) for of_group in ranks)


def with_given_ages(draft: Draft) -> Draft:
    """Return a draft of any version with only the ranks that can be taken for ages."""
    return draft if draft.version > 1 else without_numbering(draft, doubted=doubted_ages(draft))


def _with_ranks(question: Question, rank_of: Callable[[Candidate], int | None]) -> Question:
    options = [
        option.replace(candidates=[person.replace(age_rank=rank_of(person)) for person in option.candidates])
        for option in question.options
    ]
    return question.replace(options=options)


def _with_questions(
    contests: Iterable[AnyContest], change: Callable[[str, Question], Question]
) -> list[AnyContest]:
    found = []
    for contest in contests:
        found.append(contest)
        for name, question in contest.by_name.items():
            if (changed := change(name, question)) != question:
                found[-1] = found[-1].with_question(changed)
    return found
