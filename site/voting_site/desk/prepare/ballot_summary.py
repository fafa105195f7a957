# SPDX-License-Identifier: GPL-3.0-or-later
"""What the review says of the questions: a rule that several share is stated once, and the others stand out."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection
from dataclasses import dataclass

from django.utils.translation import gettext as _

from evote._core.manifest.contests import AnyContest
from evote.manifest import Draft
from evote.office.documents.question_text import describe_contest_quorum
from evote.web._hosting.screens.question_text import QuestionText, question_texts
from voting_site.desk.tie_rule_text import ties_in_words
from voting_site.form_validation import translated


@dataclass(frozen=True)
class QuestionSummary:
    """One question of the review.

    Attributes:
        rules: Its own rules; empty if it has the shared ones.
        is_exception: Whether the others of its kind share other rules.
    """

    text: QuestionText
    rules: str
    is_exception: bool


@dataclass(frozen=True)
class BallotSummary:
    """The contests with their questions and quorum, and the shared rules with what each applies to."""

    contests: list[tuple[AnyContest, list[QuestionSummary], str]]
    shared: list[tuple[str, str]]


def summarise(draft: Draft, weighted: Collection[str]) -> BallotSummary:
    """Sum up a draft's ballots. In the `weighted` contests, some electors have several votes."""
    texts = {
        contest.id: question_texts(contest, contest.id in weighted) if contest.has_candidates else []
        for contest in draft.contests
    }
    counts = defaultdict[str, Counter[str]](Counter)
    for text in (text for own in texts.values() for text in own):
        counts[_kind_name(text)][_rules(text)] += 1
    most_common = {kind: rules.most_common(1)[0] for kind, rules in counts.items()}
    shared = {kind: rules for kind, (rules, times) in most_common.items() if times > 1}

    def summary(text: QuestionText) -> QuestionSummary:
        rules, usual = _rules(text), shared.get(_kind_name(text))
        if rules == usual:
            return QuestionSummary(text, "", is_exception=False)
        return QuestionSummary(text, rules, is_exception=usual is not None)

    contests = []
    for contest in draft.contests:
        quorum = describe_contest_quorum(contest, weighted=contest.id in weighted)
        contests.append((contest, list(map(summary, texts[contest.id])), " ".join(map(translated, quorum))))
    return BallotSummary(contests, list(shared.items()))


def _kind_name(text: QuestionText) -> str:
    if text.question.seats:
        return _("Rules for the seats")
    return _("Rules for the grades") if text.kind == "grades" else _("Rules for the motions")


def _rules(text: QuestionText) -> str:
    question, sentences = text.question, []
    if not question.seats:
        names = ", ".join(option.name for option in question.options)
        sentences.append(_("The answers are: %(answers)s.") % {"answers": names})
    if question.scale:
        sentences.append(_("Grades, the best first: %(grades)s.") % {"grades": ", ".join(question.scale)})
    if question.seats or not question.one_mark:
        sentences.append(text.instruction)
    sentences.append(text.rules)
    if question.tie_rule:
        steps = ties_in_words(question.tie_rule)
        sentences.append(_("In a tie, the seat goes %(steps)s.") % {"steps": steps})
    return " ".join(filter(None, sentences))
