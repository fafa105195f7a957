# SPDX-License-Identifier: GPL-3.0-or-later
"""Consistency checks of a contest of questions; each refusal gives its reason.

Spec: QST-1 to QST-7, QST-9, QST-10
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Final

from evote.errors import ParameterError
from evote.manifest.ballot_plan import plan_ballot, too_large
from evote.manifest.contests import LONGEST_NAME, QuestionContest
from evote.manifest.model import Election, Manifest
from evote.manifest.questions import AnswerRule, CountsRule, Question, SeatsRule, Threshold
from evote.phrases import Phrase

_MOST_BYTES: Final = 750_000  # of numbers, which base64url keeps below 2^20
_Faults = Iterator[tuple[str, Phrase]]


def _refuse(name: str, faults: _Faults) -> None:
    for check, reason in faults:
        raise ParameterError("{name}: {reason}.", name=name, reason=reason, check=check, subject=name)


def verify_questions(election: Election, contest: QuestionContest) -> None:
    """Check the rules that do not depend on the roll; raise `ParameterError` (QST-1 to QST-5, QST-7, QST-9, QST-10)."""
    _refuse(contest.id, _of_contest(election, contest))
    for name, question in contest.by_name.items():
        _refuse(name, _of_marks(question))
        _refuse(name, _of_result(election, question))
        _refuse(name, _of_version_3(contest, question))


def verify_size(election: Election, contest: QuestionContest, weight: int) -> None:
    """Check that the ballot fits a roll of this total weight; raise `ParameterError` (QST-4, QST-6)."""
    sizes, bits = election.sizes, max(1, weight.bit_length())
    for name, question in contest.by_name.items():
        if question.strike and bits * (len(question.options) + 1) > sizes.capacity_bits:
            _refuse(name, iter([("QST-4", Phrase("there are too many lists for strike-outs"))]))
    clauses = plan_ballot(contest, bits, sizes.capacity_bits).clauses
    move = sizes.ciphertext_bytes + sizes.challenge_bytes + sizes.response_bytes
    if len(clauses.forms) * move + clauses.ciphertexts * sizes.ciphertext_bytes > _MOST_BYTES:
        raise too_large(contest)


def verify_unweighted(contest: QuestionContest, voters: int, weight: int) -> None:
    """Raise `ParameterError` if names can be struck out although votes have weights (QST-5)."""
    if weight > voters and any(one.strike for one in contest.questions):
        raise ParameterError(
            "{contest}: where names can be struck out, every voter must have one vote; remove the roll's weights.",
            contest=contest.id,
            check="QST-5",
            subject=contest.id,
        )


def _of_contest(election: Election, contest: QuestionContest) -> _Faults:
    for twice, times in Counter(one.id for one in contest.questions).items():
        if times > 1:
            yield "QST-1", Phrase("two of its questions have the id {id!r}", id=twice)
    if max(map(len, contest.by_name)) > LONGEST_NAME:
        yield "QST-1", Phrase("its id and a question's id have more than 94 characters together")
    if any(one.strike for one in contest.questions) and len(election.units_of(contest.id)) > 1:
        yield "QST-5", Phrase("where names can be struck out, all sections must be counted in one unit")


def _of_marks(question: Question) -> _Faults:
    options, rule = len(question.options), question.result
    if not question.least <= question.most <= max(options, 1):
        yield (
            "QST-1",
            Phrase(
                "'least' cannot exceed 'most', nor 'most' the number of options, {number}", number=options
            ),
        )
    if question.blank and not question.least:
        yield "QST-2", Phrase("with 'least' 0 an empty ballot is valid, so 'blank' must be false")
    if question.least == options and not question.blank:
        yield "QST-3", Phrase("voters have no choice; allow 'blank', or lower 'least'")
    by_average = isinstance(rule, SeatsRule) and rule.method == "highest-average"
    if question.strike and not (question.blank and by_average):
        yield "QST-4", Phrase("'strike' needs 'blank', and the rule 'seats' by 'highest-average'")
    if isinstance(rule, SeatsRule) and question.strike != bool(rule.struck):
        yield "QST-4", Phrase("'struck' must be 'behind' or 'by-votes' with 'strike', and empty without")


def _of_result(election: Election, question: Question) -> _Faults:
    rule = question.result
    if any(isinstance(one, Threshold) and one.fraction > 1 for _, one in rule):
        yield "QST-7", Phrase("a majority or quorum cannot exceed 1")
    grades = isinstance(rule, CountsRule) and rule.grades
    if (grades or isinstance(rule, SeatsRule | AnswerRule)) and not question.one_mark:
        yield "QST-7", Phrase("for seats by list, an answer or grades, 'least' and 'most' must be 1")
    of_people = isinstance(rule, SeatsRule) or "oldest-candidate" in question.tie_rule
    if of_people and not all(one.candidates for one in question.options):
        yield "QST-7", Phrase("for seats by list, or ties by age, every option needs candidates")
    if question.minority_wins and isinstance(election, Manifest) and election.version < 3:
        yield "QST-7", Phrase("an answer needs a majority of at least one half")


def _of_version_3(contest: QuestionContest, question: Question) -> _Faults:
    if not question.options and not (len(contest.questions) == 1 and question.seats and question.blank):
        yield (
            "QST-9",
            Phrase("a question without candidates must fill seats, allow 'blank', and stand alone"),
        )
    known = tuple(one for one in question.ids if one in question.abstentions)
    if question.abstentions and (known != question.abstentions or known == question.ids):
        yield (
            "QST-10",
            Phrase("'abstentions' must be the ids of some options but not all, in the ballot's order"),
        )
