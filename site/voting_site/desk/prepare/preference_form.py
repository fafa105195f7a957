# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses and validates what only a ranking or a majority judgment has in the ballot form (RNK-1, QST-5, QST-6)."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from functools import partial

from django.utils.translation import gettext as _

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.preference_rules import MAX_GRADES
from evote._core.manifest.question_validation import max_options
from evote._core.manifest.validation import check_capacity
from evote._core.params import ParameterSet
from evote.errors import ParameterError
from evote.manifest import Draft, JudgmentRule, RankingRule
from evote.storage.tables.cell_text_cleaning import whole_number
from voting_site.desk.prepare.ballot_form import OLDEST, BallotForm, QuestionForm, emptied
from voting_site.desk.prepare.ballot_option_parsing import verify_distinct
from voting_site.form_validation import FormError, clean_line, collect_errors, parse_title


def parse_grades(question_form: QuestionForm) -> list[str]:
    """Return a judgment's grades, best first, or raise a FormError."""
    field_id = f"{question_form.key}-grades"
    grades = [
        parse_title(line, field_id, missing="")
        for line in question_form.grades.splitlines()
        if clean_line(line)
    ]
    if not 2 <= len(grades) <= MAX_GRADES:
        raise FormError(_("Enter from 2 to %(most)s grades, one to a line.") % {"most": MAX_GRADES}, field_id)
    verify_distinct([(grade, field_id) for grade in grades])
    return grades


def provisional_rule(question_form: QuestionForm) -> RankingRule | JudgmentRule:
    """Return a rule with the question's limits; the usual grades stand in for invalid ones."""
    if question_form.kind == "ranking":
        return RankingRule.make()
    with suppress(FormError):
        return JudgmentRule.make(grades=parse_grades(question_form))
    return JudgmentRule.make(grades=parse_grades(emptied(QuestionForm(kind="judgment"))))


def verify_limits(question_form: QuestionForm, sizes: ParameterSet) -> None:
    """Raise a FormError if a question's options are too few or too many, or do not fit its seats or its tie rule."""
    if question_form.is_preferential:
        collect_errors(partial(_verify_numbers, question_form, sizes), partial(_verify_tie, question_form))


def _verify_numbers(question_form: QuestionForm, sizes: ParameterSet) -> None:
    key, most = question_form.key, max_options(provisional_rule(question_form), sizes)
    options = (
        0 if question_form.nobody else sum(bool(line.strip()) for line in question_form.lines.splitlines())
    )
    if options > most:
        words = _("There are %(options)s options, and this ballot holds at most %(most)s.")
        raise FormError(words % {"options": options, "most": most}, f"{key}-lines", "number")
    if options < 2 and not question_form.nobody:
        words = _(
            "Enter at least two options; for a single one, use an election of people or a yes-or-no question."
        )
        raise FormError(words if options else _("Enter at least two options."), f"{key}-lines", "number")
    if (whole_number(question_form.seats.strip()) or 0) > (options or most):
        words = _("There cannot be more seats than options: enter %(most)s at most.")
        raise FormError(words % {"most": options or most}, f"{key}-seats")


def _verify_tie(question_form: QuestionForm) -> None:
    if question_form.tie == OLDEST and not question_form.has_people:
        raise FormError(_("Proposals have no age, so settle ties by lot."), f"{question_form.key}-tie")


def verify_single_unit(draft: Draft, ballots: Sequence[BallotForm]) -> None:
    """Raise a FormError if a ballot with a ranking is counted in several units."""
    for ballot in ballots:
        rankings = [question_form for question_form in ballot.parts if question_form.kind == "ranking"]
        if rankings and sum(unit.contest == ballot.was for unit in draft.counting.units) > 1:
            words = _(
                "This ballot is counted by section, which a ranking cannot be: add another ballot for the ranking."
            )
            raise FormError(words, rankings[0].key)


def verify_capacity(draft: Draft, contest: AnyContest, ballot: BallotForm) -> None:
    """Raise a FormError, at the longest ranking or judgment, if a ballot's questions are together too large."""
    forms = [question_form for question_form in ballot.parts if question_form.is_preferential]
    if not (forms and contest.has_candidates):
        return
    try:
        check_capacity(draft, contest, 1)
    except ParameterError:
        longest = max(forms, key=lambda question_form: len(question_form.lines.splitlines()))
        words = _(
            "This ballot would be too large: offer fewer options, or move a question to another ballot."
        )
        raise FormError(words, f"{longest.key}-lines") from None
