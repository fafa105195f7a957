# SPDX-License-Identifier: GPL-3.0-or-later
"""Validation of a `QuestionContest`: limits on marks, result rules and ballot size.

Spec: QST-1 to QST-7, QST-9, QST-10, QST-12, QST-14 to QST-16, RNK-1
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from itertools import count
from typing import Final

from evote._core.manifest.ballot_encoding_plan import plan_ballot
from evote._core.manifest.ballot_options import PLACEHOLDER_OPTION_ID
from evote._core.manifest.contests import LONGEST_NAME, QuestionContest, refuse_contest
from evote._core.manifest.model import Election
from evote._core.manifest.plan_builder import too_large
from evote._core.manifest.preference_rules import JudgmentRule, RankingRule
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import AnswerRule, CountsRule, SeatsRule, uses_ages
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.threshold import Threshold
from evote._core.params import MAX_CIPHERTEXTS, MAX_FORMS, MAX_SUMS, ParameterSet
from evote.errors import ParameterError
from evote.phrases import Phrase

_MAX_BALLOT_BYTES: Final = 750_000  # raw bytes; in base64url the ballot then stays below 2^20
_WIDEST_CELL: Final = 24  # bits of a pairwise table's cell, for any roll below 16 million (RNK-3)
_Errors = Iterator[tuple[str, Phrase]]


def _raise_first(name: str, errors: _Errors) -> None:
    """Raise `ParameterError` for the first (rule id, reason) in `errors`, if there is one."""
    for check, reason in errors:
        raise ParameterError("{name}: {reason}.", name=name, reason=reason, check=check, subject=name)


def verify_questions(election: Election, contest: QuestionContest) -> None:
    """Validate a contest's ballot questions against the rules that do not depend on the voter roll.

    Raises `ParameterError` (QST-1 to QST-5, QST-7, QST-9, QST-10, QST-12, QST-14 to QST-16, RNK-1).
    """
    _raise_first(contest.id, _contest_errors(election, contest))
    for name, question in contest.by_name.items():
        _raise_first(name, _preference_errors(election, question))
        _raise_first(name, _marking_errors(question))
        _raise_first(name, _none_of_the_above_errors(question))
        _raise_first(name, _result_rule_errors(election, question))
        _raise_first(name, _version_3_errors(contest, question))
        _raise_first(name, _version_6_errors(question))


def verify_size(election: Election, contest: QuestionContest, weight: int) -> None:
    """Check that a contest's ballot stays within the size limits, given the total vote weight of its voters.

    Raises `ParameterError` if it does not (QST-4, QST-6).
    """
    sizes = election.sizes
    bits = max(1, weight.bit_length())
    for name, question in contest.by_name.items():
        if question.strike and bits * (len(question.options) + 1) > sizes.capacity_bits:
            _raise_first(name, iter([("QST-4", Phrase("there are too many lists for strike-outs"))]))
    with suppress(ParameterError):  # too large as well
        clauses = plan_ballot(contest, bits, sizes.capacity_bits).clauses
        if _fits(len(clauses.forms), clauses.ciphertexts, sizes):
            return
    for name, question in contest.by_name.items():
        if isinstance(question.result, RankingRule | JudgmentRule):
            most = max_options(question.result, sizes)
            if len(question.options) > most:
                reason = Phrase("its ballot would be too large; offer at most {most} options", most=most)
                _raise_first(name, iter([("QST-6", reason)]))
    raise too_large(contest)


def raw_ballot_size(forms: int, ciphertexts: int, sizes: ParameterSet) -> int:
    """Return the bytes of a ballot's numbers, before they are written as JSON."""
    move = sizes.ciphertext_bytes + sizes.challenge_bytes + sizes.response_bytes
    return forms * move + ciphertexts * sizes.ciphertext_bytes


def _fits(forms: int, ciphertexts: int, sizes: ParameterSet) -> bool:
    size = raw_ballot_size(forms, ciphertexts, sizes)
    return forms <= MAX_FORMS and ciphertexts <= MAX_CIPHERTEXTS and size <= _MAX_BALLOT_BYTES


def max_options(rule: RankingRule | JudgmentRule, sizes: ParameterSet) -> int:
    """Return the most options that can be ranked or graded on a ballot that asks nothing else (QST-6).

    `sizes` is `draft.sizes`. In a judgment, a small key or a roll of great weight can leave room for fewer.
    """
    if isinstance(rule, RankingRule):
        by_size = next(m for m in count(1) if not _fits(2 * m * m + 3 * m + 2, 3 * m, sizes))
        by_sums = next(m for m in count(1) if m > MAX_SUMS * (sizes.capacity_bits // (m * _WIDEST_CELL)))
        return min(by_size, by_sums) - 1
    return next(m for m in count(1) if not _fits(m * len(rule.grades) + 2, m + 1, sizes)) - 1


def verify_unweighted(contest: QuestionContest, voters: int, weight: int) -> None:
    """Raise `ParameterError` if a contest has strike-outs or a ranking although its votes are weighted (QST-5)."""
    if weight > voters and any(question.ranked for question in contest.questions):
        raise refuse_contest(
            "QST-5",
            contest.id,
            "{contest}: where options are ranked, every voter must have one vote; remove the roll's weights.",
        )
    if weight > voters and any(question.strike for question in contest.questions):
        raise refuse_contest(
            "QST-5",
            contest.id,
            "{contest}: where names can be struck out, every voter must have one vote; remove the roll's weights.",
        )


def _contest_errors(election: Election, contest: QuestionContest) -> _Errors:
    """Yield the errors of a contest as a whole: duplicate or overlong ids, its quorum, and its counting units.

    Strike-outs and rankings need a single counting unit.
    """
    for twice, times in Counter(question.id for question in contest.questions).items():
        if times > 1:
            yield "QST-1", Phrase("two of its questions have the id {id!r}", id=twice)
    if max(map(len, contest.by_name)) > LONGEST_NAME:
        yield "QST-1", Phrase("its id and a question's id have more than 94 characters together")
    if any(question.strike for question in contest.questions) and len(election.units_of(contest.id)) > 1:
        yield "QST-5", Phrase("where names can be struck out, all sections must be counted in one unit")
    if any(question.ranked for question in contest.questions) and len(election.units_of(contest.id)) > 1:
        yield "QST-5", Phrase("where options are ranked, all sections must be counted in one unit")
    if contest.quorum and (contest.quorum.is_zero or contest.quorum.fraction > 1):
        yield "QST-14", Phrase("its quorum must be above 0 and at most 1; for none, leave out 'quorum'")
    if contest.quorum_of and not contest.quorum:
        yield "QST-14", Phrase("'quorum_of' needs a 'quorum'")
    if contest.quorum:
        yield from _quorum_errors(contest.quorum)


def _preference_errors(election: Election, question: Question) -> _Errors:
    """Yield what is wrong with a ranking or a majority judgment."""
    awaits_candidates = question.ids == (PLACEHOLDER_OPTION_ID,) and not isinstance(election, Manifest)
    if awaits_candidates or not question.preferential:
        return
    if len(question.options) < 2:
        yield (
            "RNK-1",
            Phrase("at least two options are needed to rank or grade; you can add 'None of the above'"),
        )
    if question.seats > len(question.options):
        yield "RNK-1", Phrase("there are more seats than options")
    if not (question.least == question.most == 1 and question.blank):
        yield "RNK-1", Phrase("to rank or grade, 'least' and 'most' must be 1, and 'blank' true")
    if len(set(question.scale)) < len(question.scale):
        yield "RNK-1", Phrase("two of its grades have the same name")


def _marking_errors(question: Question) -> _Errors:
    """Yield contradictions in how a question may be answered: its limits on marks, blank votes and strike-outs."""
    options = len(question.options)
    rule = question.result
    if not question.least <= question.most <= max(options, 1):
        reason = Phrase(
            "'least' cannot exceed 'most', nor 'most' the number of options, {number}", number=options
        )
        yield "QST-1", reason
    if question.blank and not question.least:
        yield "QST-2", Phrase("with 'least' 0 an empty ballot is valid, so 'blank' must be false")
    if question.least == options and not question.blank:
        yield "QST-3", Phrase("voters have no choice; allow 'blank', or lower 'least'")
    by_average = isinstance(rule, SeatsRule) and rule.method == "highest-average"
    if question.strike and not (question.blank and by_average):
        yield "QST-4", Phrase("'strike' needs 'blank', and the rule 'seats' by 'highest-average'")
    if isinstance(rule, SeatsRule) and question.strike != bool(rule.struck):
        yield "QST-4", Phrase("'struck' must be 'behind' or 'by-votes' with 'strike', and empty without")


def _result_rule_errors(election: Election, question: Question) -> _Errors:
    """Yield the ways in which a question's result rule does not fit its options or its limits on marks (QST-7)."""
    rule = question.result
    if any(isinstance(value, Threshold) and value.fraction > 1 for _, value in rule):
        yield "QST-7", Phrase("a majority or quorum cannot exceed 1")
    grades = isinstance(rule, CountsRule) and rule.grades
    if (grades or isinstance(rule, SeatsRule | AnswerRule)) and not question.one_mark:
        yield "QST-7", Phrase("for seats by list, an answer or grades, 'least' and 'most' must be 1")
    of_people = isinstance(rule, SeatsRule) or uses_ages(question.tie_rule)
    if of_people and not all(option.candidates for option in question.contenders):
        yield "QST-7", Phrase("for seats by list, or ties by age, every option needs candidates")
    if question.minority_wins and isinstance(election, Manifest) and election.version < 3:
        yield "QST-7", Phrase("an answer needs a majority of at least one half")


def _version_3_errors(contest: QuestionContest, question: Question) -> _Errors:
    """Yield errors in a contest's use of format version 3 features: questions without candidates, and abstentions."""
    if not question.options and not (len(contest.questions) == 1 and question.seats and question.blank):
        reason = Phrase("a question without candidates must fill seats, allow 'blank', and stand alone")
        yield "QST-9", reason
    known = tuple(option_id for option_id in question.ids if option_id in question.abstentions)
    if question.abstentions and (known != question.abstentions or known == question.ids):
        reason = Phrase("'abstentions' must be the ids of some options but not all, in the ballot's order")
        yield "QST-10", reason


def _none_of_the_above_errors(question: Question) -> _Errors:
    """Yield an error unless "None of the above" is an option that is nobody, beside at least one other."""
    texts = [option.id for option in question.options if not option.candidates]
    if question.none_of_the_above and not (question.none_of_the_above in texts and question.contenders):
        yield (
            "QST-12",
            Phrase(
                "'none_of_the_above' must be the id of an option without candidates, and not of the only option"
            ),
        )


def _version_6_errors(question: Question) -> _Errors:
    """Yield errors in the answer that adopts a motion, and in strict or fixed thresholds."""
    answers = set(question.ids) - set(question.abstentions)
    if question.adopting and not (question.adopting in answers and len(answers) == 2):
        yield (
            "QST-15",
            Phrase("one answer must adopt the motion and one reject it; declare any other as an abstention"),
        )
    for field, value in question.result:
        if field == "quorum" and isinstance(question.result, AnswerRule):
            yield from _quorum_errors(value)
        elif field != "threshold" and isinstance(value, Threshold) and not value.is_plain:
            yield (
                "QST-16",
                Phrase("only the quorum of a contest or of a motion can have 'strict' or 'minimum'"),
            )


def _quorum_errors(quorum: Threshold) -> _Errors:
    if (quorum.strict and not 0 < quorum.fraction < 1) or (quorum.minimum and quorum.numerator):
        yield (
            "QST-16",
            Phrase("a quorum's fraction must be above 0 and below 1 with 'strict', and 0 with 'minimum'"),
        )
