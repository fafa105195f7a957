# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes a contest's questions to voters: instructions, rules and candidates."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from pathlib import PurePath
from typing import Literal

from evote._core.manifest.ballot_options import Option
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import CountsRule, SeatsRule
from evote.languages import LANGUAGES
from evote.office.documents.question_text import (
    awards_prize,
    chooses_proposals,
    describe_affiliation,
    describe_contest_quorum,
    describe_no_candidates,
    describe_seats,
    describe_winning_rule,
    join_sentences,
)
from evote.web._hosting.screens.page_locale import active_language, ngettext, translated
from evote.web._hosting.screens.page_locale import gettext as _

Kind = Literal["lists", "names", "pairs", "choices", "answers", "grades"]
Subject = Literal["lists", "candidates", "questions", "both"]


@dataclass(frozen=True)
class QuestionText:
    """The texts that pages show for one question of a contest, in the reader's language."""

    contest: AnyContest
    question: Question
    weighted: bool = False

    @cached_property
    def kind(self) -> Kind:
        """What voters choose among in this question: "lists", "names", "pairs", "answers", "grades" or "choices"."""
        rule, sizes = self.question.result, {len(option.candidates) for option in self.question.contenders}
        if isinstance(rule, CountsRule) and rule.grades:
            return "grades"
        if isinstance(rule, SeatsRule):
            return "lists"
        if sizes == {0} and not self.question.seats:
            return "answers"
        return "names" if sizes == {1} else "pairs" if sizes == {2} else "choices"

    @cached_property
    def alone(self) -> bool:
        """Whether this is the contest's only question."""
        return len(self.contest.questions) == 1

    @property
    def of_people(self) -> bool:
        """Whether a ranking or judgment is of candidates, and not of proposals."""
        return not chooses_proposals(self.question)

    @property
    def is_prize(self) -> bool:
        """Whether its winners get a prize, and no seat."""
        return awards_prize(self.question)

    @property
    def title(self) -> str:
        """The question's title; empty if it is the only question and repeats the contest's title."""
        return "" if self.alone and self.question.title == self.contest.title else self.question.title

    @property
    def instruction(self) -> str:
        """The sentence that tells voters how to answer."""
        if self.question.ranked:
            return (
                _("Tick the candidates in order of preference, or choose their ranks.")
                if self.of_people
                else _("Tick the options in order of preference, or choose their ranks.")
            )
        if self.question.scale:
            return _("Give each candidate a grade.") if self.of_people else _("Give each option a grade.")
        least, most = self.question.least, self.question.most
        if self.question.one_mark:
            return {
                "lists": _("Choose one list."),
                "names": _("Choose one name."),
                "pairs": _("Choose one pair."),
                "grades": _("Choose one grade."),
            }.get(self.kind, _("Choose one answer."))
        values = {"least": least, "some": self._count_with_noun(most)}
        if least == most:
            return _("Tick exactly %(some)s.") % values
        return (_("Tick from %(least)s to %(some)s.") if least > 1 else _("Tick up to %(some)s.")) % values

    @property
    def hint(self) -> str:
        """How a partial ranking or judgment counts; empty for other questions."""
        if self.question.ranked:
            return (
                _("Rank 1 is the best. Equal ranks are allowed, and unranked candidates come last.")
                if self.of_people
                else _("Rank 1 is the best. Equal ranks are allowed, and unranked options come last.")
            )
        if scale := self.question.scale:
            return (
                _("A candidate without a grade gets the lowest: %(grade)s.")
                if self.of_people
                else _("An option without a grade gets the lowest: %(grade)s.")
            ) % {"grade": scale[-1]}
        return ""

    @property
    def counts(self) -> list[str]:
        """The texts of the ballot page's counter ("2 names ticked out of 3"), one for each number of ticks from 0."""
        if self.question.preferential:
            size = len(self.question.options)
            words = (
                _("Ranked: %(some)s of %(all)s") if self.question.ranked else _("Graded: %(some)s of %(all)s")
            )
            return [words % {"some": some, "all": size} for some in range(size + 1)]
        most = self.question.most
        return [
            ngettext("%(some)s ticked out of %(most)s", "%(some)s ticked out of %(most)s", ticks)
            % {"some": self._count_with_noun(ticks), "most": most}
            for ticks in range(most + 1)
        ]

    @property
    def rules(self) -> str:
        """The sentences that explain how the winners follow from the votes."""
        return translated(join_sentences(describe_winning_rule(self.question, weighted=self.weighted)))

    def _count_with_noun(self, number: int) -> str:
        if self.kind == "names":
            words = ngettext("%(number)s name", "%(number)s names", number)
        elif self.kind == "pairs":
            words = ngettext("%(number)s pair", "%(number)s pairs", number)
        else:
            words = ngettext("%(number)s choice", "%(number)s choices", number)
        return words % {"number": number}


def question_texts(contest: AnyContest, weighted: bool = False) -> list[QuestionText]:
    """Return a `QuestionText` for each question of a contest; `weighted` if some voters have several votes."""
    return [QuestionText(contest, question, weighted) for question in contest.questions]


def quorum_rule(contest: AnyContest, weighted: bool = False) -> str:
    """Return the sentence on the quorum for all of a contest's questions, or an empty string if it has none."""
    return translated(join_sentences(describe_contest_quorum(contest, weighted=weighted)))


def ranks_only_people(contest: AnyContest) -> bool:
    """Tell whether all rankings of a contest are of candidates."""
    return not any(question.ranked and chooses_proposals(question) for question in contest.questions)


def at_stake(contest: AnyContest) -> str:
    """Return a phrase saying how many seats (or pairs of seats) a contest fills, or else how many questions it asks."""
    number = len(contest.questions)
    if number == 1 and contest.questions[0].seats:
        return translated(describe_seats(contest.questions[0]))
    return ngettext("%(number)s question", "%(number)s questions", number) % {"number": number}


def backed_by(option: Option) -> str:
    """Return sentences stating which organisation backs a list or candidate, and how a joint list's votes are split."""
    return translated(join_sentences(describe_affiliation(option)))


def without_candidates(contest: AnyContest) -> str:
    """Return the sentence that a contest has no candidates, or an empty string if it has some."""
    return "" if contest.has_candidates else translated(describe_no_candidates())


def file_kind(file: str) -> str:
    """Return an attachment's format, such as "PDF", from its suffix; a file without one counts as a PDF."""
    return PurePath(file).suffix[1:].upper() or "PDF"


def candidate_names(option: Option) -> str:
    """Return the names of a ballot option's candidates joined by commas; "" if the option's name already has them."""
    names = [candidate.name for candidate in option.candidates]
    return "" if all(name in option.name for name in names) else ", ".join(names)


def answer_gloss(option: Option) -> str:
    """Translate a motion's usual answers into a further language, to stand below their sealed names."""
    if option.candidates or active_language() in LANGUAGES:
        return ""
    usual = {"Oui": _("Yes"), "Yes": _("Yes"), "Non": _("No"), "No": _("No"), "Abstention": _("Abstention")}
    gloss = usual.get(option.name, "")
    return "" if gloss == option.name else gloss


def subject_of(contests: Iterable[AnyContest]) -> Subject:
    """Return what some contests ask voters to choose: "lists", "candidates", "questions" or "both" (a mix)."""
    texts = [text for contest in contests for text in question_texts(contest)]
    if all(text.kind == "lists" for text in texts):
        return "lists"
    offers = (text.question.options for text in texts)
    people = {not options or any(option.candidates for option in options) for options in offers}
    return "both" if len(people) > 1 else "candidates" if True in people else "questions"
