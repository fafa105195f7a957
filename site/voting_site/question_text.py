# SPDX-License-Identifier: GPL-3.0-or-later
"""Questions as pages word them: what is marked, and how many."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from pathlib import PurePath
from typing import Literal

from django import template
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from evote.documents.question_text import (
    describe_affiliation,
    describe_no_candidates,
    describe_seats,
    describe_winning_rule,
    join_sentences,
)
from evote.languages import say_in
from evote.manifest import CountsRule, Option, Question, SeatsRule
from evote.manifest.contests import AnyContest
from voting_site.time_formatting import language

Kind = Literal["lists", "names", "pairs", "choices", "answers", "grades"]
Subject = Literal["lists", "candidates", "questions", "both"]
register = template.Library()


@dataclass(frozen=True)
class Asked:
    """A question of a contest, in the reader's language."""

    contest: AnyContest
    question: Question

    @cached_property
    def kind(self) -> Kind:
        """What its options are."""
        rule, sizes = self.question.result, {len(one.candidates) for one in self.question.options}
        if isinstance(rule, CountsRule) and rule.grades:
            return "grades"
        if isinstance(rule, SeatsRule):
            return "lists"
        if sizes == {0} and not self.question.seats:
            return "answers"
        return "names" if sizes == {1} else "pairs" if sizes == {2} else "choices"

    @cached_property
    def alone(self) -> bool:
        """Whether its ballot asks nothing else."""
        return len(self.contest.questions) == 1

    @property
    def title(self) -> str:
        """Its title, unless the contest's says it all."""
        return "" if self.alone and self.question.title == self.contest.title else self.question.title

    @property
    def instruction(self) -> str:
        """What to mark."""
        least, most = self.question.least, self.question.most
        if self.question.one_mark:
            return {
                "lists": _("Choose one list."),
                "names": _("Choose one name."),
                "pairs": _("Choose one pair."),
                "grades": _("Choose one grade."),
            }.get(self.kind, _("Choose one answer."))
        values = {"least": least, "some": self._some(most)}
        if least == most:
            return _("Tick exactly %(some)s.") % values
        return (_("Tick from %(least)s to %(some)s.") if least > 1 else _("Tick up to %(some)s.")) % values

    @property
    def counts(self) -> list[str]:
        """What the page says for each number of ticks, from 0."""
        most = self.question.most
        return [
            ngettext("%(some)s ticked out of %(most)s", "%(some)s ticked out of %(most)s", ticks)
            % {"some": self._some(ticks), "most": most}
            for ticks in range(most + 1)
        ]

    @property
    def rules(self) -> str:
        """How the result follows from the votes."""
        return say_in(language(), join_sentences(describe_winning_rule(self.question)))

    def _some(self, number: int) -> str:
        if self.kind == "names":
            words = ngettext("%(number)s name", "%(number)s names", number)
        elif self.kind == "pairs":
            words = ngettext("%(number)s pair", "%(number)s pairs", number)
        else:
            words = ngettext("%(number)s choice", "%(number)s choices", number)
        return words % {"number": number}


@register.filter
def asked(contest: AnyContest) -> list[Asked]:
    """Return a contest's questions."""
    return [Asked(contest, one) for one in contest.questions]


@register.filter
def at_stake(contest: AnyContest) -> str:
    """Say how many seats or pairs a contest fills, or else how many questions it asks."""
    number = len(contest.questions)
    if number == 1 and contest.questions[0].seats:
        return say_in(language(), describe_seats(contest.questions[0]))
    return ngettext("%(number)s question", "%(number)s questions", number) % {"number": number}


@register.filter
def backed_by(option: Option) -> str:
    """Say an option's affiliation, and how the votes for a joint list are divided."""
    return say_in(language(), join_sentences(describe_affiliation(option)))


@register.filter
def without_candidates(contest: AnyContest) -> str:
    """Say that nobody stands in a contest; nothing if somebody does."""
    return "" if contest.has_candidates else say_in(language(), describe_no_candidates())


@register.filter
def file_kind(file: str) -> str:
    """Return the format of a sealed file; one without a suffix is taken for a PDF."""
    return PurePath(file).suffix[1:].upper() or "PDF"


@register.filter
def unnamed(option: Option) -> str:
    """Return an option's candidates, unless its name has them all."""
    names = [one.name for one in option.candidates]
    return "" if all(name in option.name for name in names) else ", ".join(names)


def subject_of(contests: Iterable[AnyContest]) -> Subject:
    """Return what there is to read before voting in some contests."""
    questions = [one for contest in contests for one in asked(contest)]
    if all(one.kind == "lists" for one in questions):
        return "lists"
    people = {
        not one.question.options or any(option.candidates for option in one.question.options)
        for one in questions
    }
    return "both" if len(people) > 1 else "candidates" if True in people else "questions"
