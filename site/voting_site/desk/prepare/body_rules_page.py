# SPDX-License-Identifier: GPL-3.0-or-later
"""The page on which the organiser of a civil service election changes each body's seats, substitutes and tie rule."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import permutations
from typing import Any, Final

from django.http import Http404, HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.utils.translation import gettext as _

from evote.errors import ParameterError
from evote.manifest import Draft
from evote.office.setup.body_rules import BodyRules, body_rules, with_body_rules
from evote.storage.tables.cell_text_cleaning import whole_number
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.prepare.ballot_saving import has_template_ballots
from voting_site.desk.prepare.optimistic_locking import locking_context, verify_current
from voting_site.desk.prepare.setup_step_decorator import verify_no_session
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, get_or_post, render_page
from voting_site.desk.status import ElectionStatus
from voting_site.desk.tie_rule_text import ties_in_words
from voting_site.form_validation import FormError, as_form_error, translated

_TIE_RULES: Final = [
    (*first, last)
    for last in ("lot", "oldest-candidate")
    for length in range(3)
    for first in permutations(("most-votes", "most-candidates"), length)
]
"""Every rule that ends as soon as it must decide (MAN-10)."""


@dataclass
class _Section:
    """One body's part of the form. Its fields are named after its first contest, and not after their place."""

    body: BodyRules
    key: str
    values: dict[str, str]

    @property
    def tie_choices(self) -> dict[str, str]:
        return {" ".join(rule): ties_in_words(rule) for rule in (*_TIE_RULES, self.body.ties)}


def _section(body: BodyRules, form: QueryDict) -> _Section:
    key = body.contests[0]
    saved = {"seats": str(body.seats), "substitutes": str(body.substitutes), "ties": " ".join(body.ties)}
    return _Section(body, key, {rule: form.get(f"{key}-{rule}", value) for rule, value in saved.items()})


def _with_section(desk_election: DeskElection, draft: Draft, section: _Section) -> Draft:
    """Apply the rules one by one, so that a refusal stands beside its field."""
    for rule, typed in section.values.items():
        field_id = f"{section.key}-{rule}"
        value: Any = typed.split() if rule == "ties" else whole_number(typed.strip())
        if value is None:
            raise FormError(_("Write a whole number."), field_id)
        try:
            draft = with_body_rules(draft, section.body.contests, **{rule: value})
        except ParameterError as error:
            raise FormError(translated(error.phrase), field_id) from None
    return draft


def _save(desk_election: DeskElection, sections: list[_Section]) -> None:
    before = draft = desk_election.office.draft
    for section in sections:
        draft = _with_section(desk_election, draft, section)
    if draft != before:
        desk_election.office.revise(draft)
        desk_election.mark_step("review", done=False)


@get_or_post
@election_view
def rules_page(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Show and save the rules, for as long as the ballots can change."""
    desk_election, form_error = status.desk_election, None
    if not status.may_change:
        return redirect(desk_election.url)
    verify_no_session(desk_election)
    sections = [_section(body, request.POST) for body in body_rules(desk_election.office.draft)]
    if not sections:
        raise Http404
    if request.POST:
        try:
            verify_current(request, desk_election, "ballots")
            _save(desk_election, sections)
            return redirect(desk_election.page("rules") + "?saved")
        except DISPLAYED_ERRORS as error:
            form_error = as_form_error(error)
    return render_page(
        request,
        "body-rules",
        status=status,
        sections=sections,
        # The contests that a table will make inherit these rules, but have names and seats of their own.
        awaits_contests=has_template_ballots(status),
        next_step=status.to_do[0] if status.to_do else "review",
        is_saved="saved" in request.GET and not form_error,
        form_error=form_error,
        revision=locking_context(request, desk_election, "ballots", form_error)["revision"],
    )
