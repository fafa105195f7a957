# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's page for editing ballots and candidates."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any

from django.http import Http404, HttpRequest
from django.utils.translation import gettext as _

from evote._core.manifest.candidate_checks import is_invented
from evote._core.manifest.list_rule_validation import allows_list_rules
from evote._core.manifest.regime import council_contests
from evote._core.params import MAX_PROFESSION_BYTES
from evote.errors import ParameterError
from evote.manifest import Draft
from evote.notices import collect_notices
from evote.office.documents.missing_font_check import missing_fonts
from evote.office.documents.works_council_details import CouncilDetails
from evote.office.readers.agenda.majority_words import majority_warnings
from evote.office.readers.doubts import collect_doubts
from evote.office.setup.ballot_doubts import update_ballot_doubts
from evote.office.setup.works_council import WorksCouncil
from voting_site.desk import birth_dates
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.election_templates import TEMPLATES
from voting_site.desk.preference_limits import describe_limits
from voting_site.desk.prepare import (
    ballot_buttons,
    ballot_form,
    contest_summary,
    contests_page,
    majority_quorum_fields,
    motion_box,
    preference_form,
    unsaved_doubts,
)
from voting_site.desk.prepare.ballot_form_to_draft import with_ballots, with_one_ballot
from voting_site.desk.prepare.ballot_option_parsing import SpecialNames, people_of_list
from voting_site.desk.prepare.ballot_saving import has_template_ballots, removed_candidates, save_ballots
from voting_site.desk.prepare.birth_dates_to_age_ranks import typed_dates
from voting_site.desk.prepare.candidates_table import NOT_IN_FORM, fill_from_table, sample_names
from voting_site.desk.prepare.candidates_upload import CandidatesUpload, earlier_menus
from voting_site.desk.prepare.draft_pdf_attachments import is_stored, save_pdf
from voting_site.desk.prepare.optimistic_locking import digest_of, verify_current
from voting_site.desk.prepare.setup_step_decorator import setup_step
from voting_site.desk.prepare.typed_lines import with_read_lines
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, collect_errors, read_upload


def initial_form(status: ElectionStatus) -> list[ballot_form.BallotForm]:
    """Return the ballot-editing form before any edit: from the template for a new election, else from its draft."""
    draft = status.desk_election.office.draft
    if typed := status.notes.unfinished_forms.get("ballots"):
        return ballot_form.from_form(typed)
    if has_template_ballots(status):
        return ballot_form.from_template(draft, TEMPLATES[status.notes.example])
    return ballot_form.from_draft(draft, WorksCouncil(status.desk_election.folder).details().sexes)


@setup_step
def ballots_page(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Handle the page for editing ballots and candidates; return whether the election draft was saved.

    Where the contests come from a table, the page is their summary, from which one or all of them can be edited.
    """
    if contests_page.is_asked_for(request, status):
        return contests_page.handle(request, status, context)
    context["to_step"] = "ballot" in request.GET
    return _edit(request, status, context)


def _edit(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Take the editor's file uploads, its editing buttons and its save button."""
    desk_election, draft, form = status.desk_election, status.desk_election.office.draft, request.POST
    ballots = ballot_form.from_form(form) if form else initial_form(status)
    if only := request.GET.get("ballot"):
        ballots = [ballot for ballot in ballots if ballot.was == only]
        if not ballots:
            raise Http404
    context |= {"only": only, "takes_table": contest_summary.takes_table(status)}
    context["table_doubts"] = form.get("table_doubts", "")
    ballot_form.assign_keys(ballots)
    people = [candidate for option in draft.options for candidate in option.candidates]
    entered = [] if has_template_ballots(status) else people
    invented = {candidate.name for candidate in entered if is_invented(candidate)}
    names = SpecialNames(
        invented | sample_names() if draft.mode == "REAL" else (),
        {candidate.name for candidate in people} if desk_election.is_second_round else (),
        birth_dates.kept(desk_election),
    )
    council, parts = WorksCouncil(desk_election.folder), ballot_form.attachable_parts(ballots)
    try:
        collect_errors(*(partial(_attach, request, desk_election, part) for part in parts))
        if "table" in request.FILES or form.get("do") in ("read", "columns"):
            if _read_table(request, desk_election, ballots, invented, context):
                _verify_imported(draft, ballot_form.assign_keys(ballots), names)
                # Until the form is complete, the review does this check.
                with suppress(FormError), collect_notices(alone=True):
                    unsaved = _changed(desk_election, draft, ballots, names, is_one=False)
                    context["balance"] = council.balance(unsaved, _with_sexes(council, unsaved, ballots))
        elif form.get("do"):
            context["focus"] = ballot_buttons.rearrange(ballots, form["do"])
            preference_form.verify_single_unit(draft, ballot_form.assign_keys(ballots))
        elif form:
            with collect_doubts() as doubts:
                _none, changed = collect_errors(
                    partial(motion_box.read_boxes, ballots),
                    partial(_changed, desk_election, draft, ballots, names, is_one=bool(only)),
                )
            if changed != draft:
                verify_current(request, desk_election, "ballots")
            removed = removed_candidates(status, draft, changed, is_typed=True)
            if removed and form.get("agreed") != digest_of(removed):
                context |= {"leaving": removed, "agreed": digest_of(removed), "focus": "leaving"}
                return False
            save_ballots(desk_election, draft, changed)
            unsaved_doubts.save(desk_election.folder, changed, context["table_doubts"])
            update_ballot_doubts(desk_election.folder, draft, changed, doubts)
            with collect_notices(alone=True):  # the same doubts again
                ballots[:] = with_read_lines(ballots, draft)
            birth_dates.keep(desk_election, {**names.born, **typed_dates(ballot_form.questions_of(ballots))})
            if council_contests(changed):
                council.save(_with_sexes(council, changed, ballots))
            return True
        return False
    finally:
        motion_box.add_boxes(ballots)
        context |= _context(status, draft, ballot_form.assign_keys(ballots))
        if "majority" in request.GET and not form:
            context |= _majorities_in_doubt(draft, ballots)


def _majorities_in_doubt(draft: Draft, ballots: list[ballot_form.BallotForm]) -> dict[str, Any]:
    """Return the context that unfolds the motions of whose majority the review warns, and focuses on the first."""
    titles = {warning.values["text"] for warning in majority_warnings(draft.questions.values())}
    keys = [part.key for part in ballot_form.questions_of(ballots) if part.title in titles]
    return {"majorities_in_doubt": keys, "focus": f"{keys[0]}-majority" if keys else ""}


def _changed(
    desk_election: DeskElection,
    draft: Draft,
    ballots: list[ballot_form.BallotForm],
    names: SpecialNames,
    *,
    is_one: bool,
) -> Draft:
    """Return the draft that the form describes, or raise a FormError. With `is_one`, it holds one of its ballots."""
    apply = with_one_ballot if is_one else with_ballots
    with motion_box.without_boxes(ballots) as whole:
        changed: Draft = collect_errors(
            *(partial(_verify_file, desk_election, part) for part in ballot_form.attachable_parts(whole)),
            lambda: apply(desk_election.folder, draft, with_read_lines(whole, draft), names),
        )[-1]
    return changed


def _read_table(
    request: HttpRequest,
    desk_election: DeskElection,
    ballots: list[ballot_form.BallotForm],
    invented: set[str],
    context: dict[str, Any],
) -> bool:
    """Fill the form from a spreadsheet; return False if the organiser must first say how to read it."""
    context |= earlier_menus(request)
    upload = CandidatesUpload.of(request, ballot_form.to_form(ballots))
    ballots[:], trial = ballot_form.from_form(upload.fields), ballot_form.from_form(upload.fields)
    reader = upload.reader
    try:
        with collect_notices(alone=True) as noticed, collect_doubts() as doubts:
            filled = fill_from_table(
                trial,
                reader,
                invented,
                may_add=not desk_election.is_second_round,
                independents=upload.standing,
            )
        upload.independents = list(dict.fromkeys(filled.independents))
        if upload.independents and not upload.standing:
            upload.standing = "together" if filled.are_together else "alone"
            context["asks_about_independents"] = True
        elif not upload.has_questions:
            ballots[:] = trial
            context |= {
                "table_doubts": unsaved_doubts.with_table(
                    context["table_doubts"], doubts, filled.names, filled.present
                ),
                "filled": filled,
                "fonts": missing_fonts(filled.names),
                "remarks": noticed.sentences.values(),
            }
    except ParameterError:
        if not (upload.has_questions and reader.header.headings):
            raise
    finally:
        context |= upload.context(has_filled="filled" in context, unused=NOT_IN_FORM)
    return "filled" in context


def _with_sexes(council: WorksCouncil, draft: Draft, ballots: list[ballot_form.BallotForm]) -> CouncilDetails:
    """Return a works council's details with the sexes in the form from which this draft was made."""
    sexes = {
        (contest.id, name): line.sex
        for contest, ballot in zip(draft.contests, ballots, strict=True)
        for entry in ballot.parts[0].parts
        for name, line in ballot.parts[0].details_in(entry.people).items()
    }
    return replace(council.details(), sexes=sexes)


def _context(status: ElectionStatus, draft: Draft, ballots: list[ballot_form.BallotForm]) -> dict[str, Any]:
    questions = ballot_form.questions_of(ballots)
    files = {part.statement for part in ballot_form.attachable_parts(ballots) if part.statement}
    alone = (
        option
        for question in draft.questions.values()
        if ballot_form.question_kind(question) == "names"
        for option in question.options
    )
    return {
        "ballots": ballots,
        "boxes": {ballot.key: motion_box.box_context(ballot) for ballot in ballots},
        "has_box": any(ballot.motions is not None for ballot in ballots),
        "has_seats": any(question_form.has_seats for question_form in questions),
        "only_people": all(question_form.kind in ("lists", "names") for question_form in questions),
        "limits": {
            question_form.key: describe_limits(preference_form.provisional_rule(question_form), draft.sizes)
            for question_form in questions
            if question_form.is_preferential
        },
        "of_lists": {contest.id for contest in draft.contests if contest.ballot == "list"},
        "with_list_rules": {
            each.key
            for each in questions
            if each.has_list_rules or (each.kind == "lists" and not each.struck and allows_list_rules(draft))
        },
        "pairs": status.notes.example == "order" or any(len(option.candidates) > 1 for option in alone),
        "lost": {file_name for file_name in files if not is_stored(status.desk_election.folder, file_name)},
        "fractions": majority_quorum_fields.COMMON_FRACTIONS,
        "bases": majority_quorum_fields.BASES,
        "keeps_rules": any(contest.quorum for contest in draft.contests)
        or not all(question.seats for question in draft.questions.values()),
        "second_round": status.desk_election.is_second_round,
    }


def _attach(
    request: HttpRequest, desk_election: DeskElection, part: ballot_form.QuestionForm | ballot_form.OptionForm
) -> None:
    """Store the PDF that was uploaded for a question, list or candidate of the ballot-editing form, if any.

    It is stored at once, because browsers clear file inputs when the form is shown again.
    """
    if file := request.FILES.get(field_id := f"{part.key}-file"):
        part.statement = save_pdf(
            desk_election.folder, read_upload(file, MAX_PROFESSION_BYTES, field_id), field_id
        )


def _verify_file(
    desk_election: DeskElection, part: ballot_form.QuestionForm | ballot_form.OptionForm
) -> None:
    if part.statement and not is_stored(desk_election.folder, part.statement):
        raise FormError(_("This file is not here. Add it again, or remove it."), f"{part.key}-file")


def _verify_imported(draft: Draft, ballots: list[ballot_form.BallotForm], names: SpecialNames) -> None:
    """Raise a FormError if lists or options imported from a spreadsheet are invalid and could not be saved."""
    questions = ballot_form.questions_of(ballots)
    lists = [(question, entry) for question in questions for entry in question.parts if entry.people]
    filled = [question_form for question_form in questions if question_form.lines]
    collect_errors(
        *(partial(people_of_list, question_form, entry, names) for question_form, entry in lists),
        *(partial(preference_form.verify_limits, question_form, draft.sizes) for question_form in filled),
    )
