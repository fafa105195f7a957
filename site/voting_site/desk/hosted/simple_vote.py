# SPDX-License-Identifier: GPL-3.0-or-later
"""A simple vote: an ordinary draft of a general meeting, of which one page can show and change everything."""

from __future__ import annotations

import time
from collections.abc import Mapping
from operator import attrgetter
from typing import Any, Final

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from evote.frontend.tables import TypedMotion
from evote.frontend.text import display_zone
from evote.manifest import Draft
from voting_site.desk.election_folders import TRUSTEES, DeskElection
from voting_site.desk.prepare import ballot_form, motion_box, timetable_form
from voting_site.desk.prepare.ballot_form import BallotForm, QuestionForm
from voting_site.desk.prepare.ballot_form_to_draft import with_ballots
from voting_site.desk.prepare.optimistic_locking import digest_of
from voting_site.desk.prepare.typed_agenda import offers_abstention, read_motions, read_offices
from voting_site.form_validation import FormError, collect_errors

TEMPLATE: Final = "association"
NO_QUORUM: Final = "0/1"


def is_simple(desk_election: DeskElection) -> bool:
    """Tell whether the draft is as the simple page saved it. Any other change may be one that the page cannot show."""
    saved = desk_election.notes.simple_revision
    return bool(saved) and saved == _revision(desk_election)


def mark_simple(desk_election: DeskElection) -> None:
    """Note that the simple page can show the draft as it is now."""
    desk_election.update_notes(simple_revision=_revision(desk_election))


def _revision(desk_election: DeskElection) -> str:
    custody = attrgetter("key_holder", "stores_shares", "own_copy")(desk_election.notes)
    return digest_of((desk_election.election.to_bytes(), custody))


def open_from_now(desk_election: DeskElection) -> None:
    """Make the present minute the opening time: the draft may have waited for days, and the minutes state that time."""
    draft = desk_election.office.draft
    desk_election.office.revise(draft.replace(timetable=draft.timetable.replace(opens=_this_minute())))
    mark_simple(desk_election)


def _this_minute() -> int:
    return int(time.time()) // 60 * 60


def ballot_fields(draft: Draft) -> dict[str, str]:
    """Return the page's values for the ballot of a simple vote."""
    (ballot,) = ballot_form.from_draft(draft)
    motions = [_motion_text(question) for question in ballot.parts if not question.has_seats]
    fields = {"motions": "\n".join(motions), "quorum": ballot.quorum, "other_quorum": ballot.other_quorum}
    offices = [question for question in ballot.parts if question.has_seats]
    if len(offices) == 1 and offices[0].title in (draft.event, _("Election of the candidates")):
        return fields | {"candidates": offices[0].lines, "seats": offices[0].seats}
    return fields | {"candidates": "\n\n".join(map(_office_text, offices))}


def _motion_text(motion: QuestionForm) -> str:
    answers = [] if motion.lines == _("Yes\nNo") else motion.lines.splitlines()
    return "\n   • ".join([motion.title, *answers])


def _office_text(office: QuestionForm) -> str:
    heading = ngettext("%(office)s (%(seats)s seat):", "%(office)s (%(seats)s seats):", int(office.seats))
    return heading % {"office": office.title, "seats": office.seats} + "\n" + office.lines


def with_ballot(desk_election: DeskElection, draft: Draft, form: Mapping[str, Any]) -> Draft:
    """Return the draft with the page's motions, candidates and quorum, as the full page of ballots would read them."""
    elections: list[QuestionForm] = []
    quorum, known = _quorum(form), [question.title for question in draft.questions.values()]

    def read_elections() -> None:
        for typed in _elections(form):
            elections.extend(read_offices(typed, "candidates", draft))
            # Tried alone first, so that their mistakes are shown beside those of the motions.
            _with_questions(desk_election, draft, elections, quorum)

    _none, motions = collect_errors(
        read_elections,
        lambda: read_motions(form.get("motions", ""), "motions", known=known, others=len(elections)),
    )
    changed = _with_questions(desk_election, draft, [*map(_motion_form, motions), *elections], quorum)
    if not motions and len(elections) == 1 and elections[0].title != _("Election of the candidates"):
        ((name, question),) = changed.questions.items()  # a lone question was given its ballot's title
        return changed.with_question(name, question.replace(title=elections[0].title))
    return changed


def _motion_form(motion: TypedMotion) -> QuestionForm:
    """Return a motion with the rules of a simple vote. Among more than two answers, the most votes win."""
    abstains = offers_abstention(motion)
    return QuestionForm(
        kind="answers",
        title=motion.title,
        lines="\n".join(motion.answers) or _("Yes\nNo"),
        abstention="" if abstains else "on",
        majority="0/1" if len(motion.answers) - abstains > 2 else "1/2",
    )


def full_page_fields(draft: Draft, form: Mapping[str, Any]) -> dict[str, str]:
    """Return the form of the full page of ballots, with whatever was typed on the simple page."""
    questions = [ballot_form.new_question("answers"), *_elections(form)]
    ballot = _ballot(draft, questions, _quorum(form))
    motion_box.add_boxes([ballot])
    ballot.motions = form.get("motions", "")
    return ballot_form.to_form([ballot])


def _elections(form: Mapping[str, Any]) -> list[QuestionForm]:
    """Return the election of the candidates, unless both its fields are empty."""
    lines, seats = form.get("candidates", "").replace("\r\n", "\n"), form.get("seats", "")
    if not (lines.strip() or seats.strip()):
        return []
    return [QuestionForm(kind="names", title=_("Election of the candidates"), lines=lines, seats=seats)]


def _quorum(form: Mapping[str, Any]) -> tuple[str, str]:
    """Return the chosen quorum, and the typed one that overrides it."""
    return form.get("quorum", NO_QUORUM), form.get("other_quorum", "")


def _ballot(draft: Draft, questions: list[QuestionForm], quorum: tuple[str, str]) -> BallotForm:
    ballot = BallotForm(
        like=draft.contests[0].id,
        title=draft.event,
        college=_("All voters"),
        quorum=quorum[0],
        other_quorum=quorum[1],
        quorum_of="people",  # the page speaks of electors, and a spreadsheet may give them weights
        parts=questions,
    )
    return ballot_form.assign_keys([ballot])[0]


def _with_questions(
    desk_election: DeskElection, draft: Draft, questions: list[QuestionForm], quorum: tuple[str, str]
) -> Draft:
    if not questions:
        raise FormError(_("Enter a motion, or some candidates."), "motions")
    ballot = _ballot(draft, questions, quorum)
    fields = {f"{ballot.key}-other_quorum": "other_quorum"}
    for question in questions:
        if question.has_seats:
            fields |= {f"{question.key}-lines": "candidates", f"{question.key}-seats": "seats"}
    try:
        return with_ballots(desk_election.folder, draft, [ballot])
    except FormError as form_error:
        for error in form_error.all:
            error.field_id = fields.get(error.field_id, "motions")
        raise


def hours_fields(draft: Draft) -> dict[str, str]:
    """Return the values of the page's two fields for a day and a time."""
    fields = timetable_form.to_fields(draft)
    return {name: f"{fields[f'{name}_day']}T{fields[f'{name}_hour']}" for name in ("opens", "closes")}


def with_hours(draft: Draft, form: Mapping[str, Any]) -> Draft:
    """Return the draft with the page's closing time. Only trustees, who must meet first, need an opening time."""
    names = ["closes"]
    if form.get("key_holder") == TRUSTEES and (form.get("opens") or "more" not in form):
        names.append("opens")
    draft = draft.replace(timetable=draft.timetable.replace(opens=_this_minute()))
    fields = timetable_form.fields_of("opens", draft.timetable.opens) | {"zone": display_zone().key}
    for name in names:
        fields[f"{name}_day"], _separator, fields[f"{name}_hour"] = form.get(name, "").partition("T")
    try:
        return timetable_form.with_hours(draft, fields)
    except FormError as form_error:
        for error in form_error.all:
            error.field_id = error.field_id.partition("_")[0]
        raise
