# SPDX-License-Identifier: GPL-3.0-or-later
"""What a draft and its roll come to: who stands for what, how many must vote, and which answer adopts a motion.

These are statements, not findings: only the organiser can tell whether they are what was meant.

Spec: BOX-17
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from evote._core.manifest.ballot_options import PLACEHOLDER_OPTION_ID
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.draft import Draft
from evote._core.manifest.motion_answer_recognition import motion_answers
from evote._core.manifest.questions import Question, with_declared_meaning
from evote._core.manifest.result_rules import AnswerRule, SeatsRule
from evote._core.record.roll import RegisteredVoter
from evote.office.documents.list_rule_text import describe_sharing
from evote.office.documents.question_text import (
    contest_name,
    describe_seats,
    describe_threshold_and_bonus,
    describe_tie_rule,
    elects_pairs,
    fills_seats,
    seats_in_words,
)
from evote.phrases import Joined, Phrase


class _Quorum(NamedTuple):
    title: str
    needed: int
    roll: int
    text: Phrase


def describe_consequences(draft: Draft, voters: Iterable[RegisteredVoter]) -> Iterator[Phrase]:
    """Yield a line for each election, each quorum whose contest has a roll, and each wording of the motions."""
    meanings: list[tuple[str, Phrase]] = []
    for contest in draft.contests:
        for question in contest.questions:
            if fills_seats(question) and question.options and PLACEHOLDER_OPTION_ID not in question.ids:
                yield _about(_title(draft, contest, question), _candidates(question))
            elif sentences := list(_meaning(with_declared_meaning(question))):
                meanings.append((_title(draft, contest, question), Joined(" ", sentences)))
    yield from describe_list_rules(draft)
    for quorum in _quorums(draft, voters):
        yield (
            quorum.text
            if quorum.title == draft.title and len(draft.contests) == 1
            else _about(quorum.title, quorum.text)
        )
    asked = sum(isinstance(question.result, AnswerRule) for question in draft.questions.values())
    if len(meanings) == asked and len({str(text) for _, text in meanings}) == 1:
        yield meanings[0][1]
    else:
        yield from (_about(title, text) for title, text in meanings)


def describe_list_rules(draft: Draft) -> Iterator[Phrase]:
    """Yield a line for each question with a threshold, a bonus, Sainte-Laguë or a tie for the youngest."""
    for contest in draft.contests:
        for question in contest.questions:
            if sharing := list(describe_sharing(question)):
                rules = [*describe_threshold_and_bonus(question), *sharing, *describe_tie_rule(question)]
                yield _about(_title(draft, contest, question), Joined(" ", rules))


def unreachable_quorum_warnings(draft: Draft, voters: Iterable[RegisteredVoter]) -> Iterator[Phrase]:
    """Yield a warning for each fixed quorum that is larger than its roll."""
    for quorum in _quorums(draft, voters):
        if quorum.needed > quorum.roll:
            yield Phrase(
                "“{title}” has a quorum of {needed:,} and a roll of only {roll:,}, so nothing could be decided. Lower "
                "the quorum, or complete the roll",
                title=quorum.title,
                needed=quorum.needed,
                roll=quorum.roll,
            )


def _title(draft: Draft, contest: AnyContest, question: Question) -> str:
    if len(draft.contests) == 1:
        return question.title
    name = contest_name(draft, contest.id)
    return f"{name} – {question.title}" if len(contest.questions) > 1 else name


def _about(title: str, text: Phrase) -> Phrase:
    return Phrase("{name}: {detail}", name=title, detail=text)


def _candidates(question: Question) -> Phrase:
    number = len(question.contenders)
    if isinstance(question.result, SeatsRule):
        people = sum(len(option.candidates) for option in question.options)
        standing = Phrase(
            "{lists}, {candidates}",
            lists=Phrase("{number} list", "{number} lists", number),
            candidates=Phrase("{number} candidate", "{number} candidates", people),
        )
    elif elects_pairs(question):
        standing = describe_seats(question, number)
    else:
        standing = Phrase("{number} candidate", "{number} candidates", number)
    return Phrase("{candidates} for {seats}.", candidates=standing, seats=seats_in_words(question.seats))


def _meaning(question: Question) -> Iterator[Phrase]:
    if answers := motion_answers(question):
        names = {option.id: option.name for option in question.options}
        yield Phrase("“{answer}” is a vote to adopt.", answer=names[answers.yes])
        for option_id in answers.abstaining:
            if names[option_id] != "Abstention":
                yield Phrase("“{answer}” is an abstention.", answer=names[option_id])


def _quorums(draft: Draft, voters: Iterable[RegisteredVoter]) -> Iterator[_Quorum]:
    electors, weights = Counter[str](), Counter[str]()
    for voter in voters:
        for slot in voter.slots:
            electors[slot.contest] += 1
            weights[slot.contest] += slot.weight
    for contest in draft.contests:
        if not (contest.has_candidates and electors[contest.id]):
            continue
        owners: list[tuple[str, AnyContest | AnswerRule | SeatsRule]] = [
            (contest_name(draft, contest.id), contest)
        ]
        owners += [
            (_title(draft, contest, question), question.result)
            for question in contest.questions
            if isinstance(question.result, AnswerRule | SeatsRule)
        ]
        for title, owner in owners:
            if owner.quorum is None or owner.quorum.is_zero:
                continue
            of_people = not isinstance(owner, SeatsRule) and owner.quorum_of == "people"
            roll = (electors if of_people else weights)[contest.id]
            needed = owner.quorum.quorum_needed(roll)
            if isinstance(owner, SeatsRule):
                text = Phrase(
                    "For the quorum, {needed:,} of {roll:,} possible votes must be cast and valid.",
                    needed=needed,
                    roll=roll,
                )
            elif roll == electors[contest.id]:
                text = Phrase(
                    "For the quorum, {needed:,} of the {roll:,} electors must vote.", needed=needed, roll=roll
                )
            else:
                text = Phrase(
                    "For the quorum, those who vote must hold {needed:,} of {roll:,} votes.",
                    needed=needed,
                    roll=roll,
                )
            yield _Quorum(title, needed, roll, text)
