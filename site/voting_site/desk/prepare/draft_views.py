# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's views for creating an election and editing its draft: name, hours and bureau."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any, Final

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET, require_POST

from evote._core.encoding.text_decoding import decode_text_file
from evote._core.manifest.regime import is_second_round
from evote._core.manifest.validation import verify_election
from evote._core.params import MAX_PROFESSION_BYTES
from evote._core.record.roll import weighted_contests
from evote.languages import using_zone
from evote.manifest import Draft, Manifest
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import read_bounded
from evote.web._hosting.contest_titles import titles_of
from voting_site import time_zones
from voting_site.desk import second_round
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import STEPS, DeskElection, create, list_elections
from voting_site.desk.election_templates import (
    TEMPLATES,
    advised_notes,
    first_draft,
    new_origin,
    with_mode,
)
from voting_site.desk.prepare import (
    bureau_upload,
    candidates_table,
    contest_summary,
    key_policy_form,
    paper_fields,
    timetable_form,
    voter_options,
)
from voting_site.desk.prepare.ballot_editor_page import initial_form
from voting_site.desk.prepare.optimistic_locking import locking_context, verify_current
from voting_site.desk.prepare.repeated_forms import form_id, replacing_untouched_draft
from voting_site.desk.prepare.setup_step_decorator import TITLES, setup_step, verify_no_session
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, get_or_post, render_page
from voting_site.desk.roll import voter_spreadsheet_parsing, voter_upload
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import (
    FormError,
    as_form_error,
    clean_line,
    collect_errors,
    parse_title,
    read_upload,
)
from voting_site.serving.downloads import download

_MAX_COPIES_OFFERED: Final = 3


@get_or_post
def new(request: HttpRequest) -> HttpResponse:
    """Create an election from a template or from an uploaded manifest."""
    form_error = None
    if request.method == "POST":
        try:
            return redirect(_create_from_form(request).page(STEPS[0]))
        except DISPLAYED_ERRORS as error:
            form_error = as_form_error(error)
    return render_page(
        request,
        "new",
        examples=TEMPLATES,
        typed=request.POST,
        form_error=form_error,
        titles=TITLES.values(),
        earlier=_earlier_elections(),
        form_id=form_id(request.POST),
    )


def _create_from_form(request: HttpRequest) -> DeskElection:
    form = request.POST
    zone = backend().zone
    if "open" in form:
        data = read_upload(request.FILES.get("manifest"), Draft.max_bytes, "manifest")
        draft = Draft.from_edited_text(decode_text_file(data, DRAFT_FILE, "ENC-5").encode())
        verify_election(draft)
        opened = create(_without_shared_issuer(draft), to_do=["electors", "review"], zone=zone)
        if (
            is_second_round(opened.election) and not opened.is_second_round
        ):  # only its origin says so (MAN-22)
            opened.office.revise(opened.office.draft.replace(round=1))
        return opened
    (title, organiser), kind = collect_errors(partial(parse_names, form), partial(_chosen_template, form))
    template = TEMPLATES[kind]
    draft = first_draft(template, title, real="trial" not in form).replace(title=organiser or title)
    notes = {"organiser": organiser, "number_name": template.number_name, "form_id": form_id(form)}
    with replacing_untouched_draft(form, title):
        created = create(with_mode(draft, form), example=kind, to_do=list(STEPS), zone=zone, **notes)
        if template.rules:
            voter_upload.set_rules(created, template.rules().to_csv())
        return created


def _earlier_elections() -> list[ElectionStatus]:
    """Return the latest elections that were held, to offer their copies; second rounds lack ballots, so not those."""
    readable = (status for status in map(backend().status, list_elections()) if not status.load_error)
    held = [
        status
        for status in readable
        if status.may_be_copied
        and status.desk_election.was_opened
        and not status.desk_election.is_second_round
    ]
    return sorted(held, key=lambda status: (status.is_test, -status.election.timetable.opens))[
        :_MAX_COPIES_OFFERED
    ]


def _without_shared_issuer(draft: Draft) -> Draft:
    """Give a copy of one of this desk's elections no voting codes and its own origin, so that no letter fits both."""
    readable = (status for status in map(backend().status, list_elections()) if not status.load_error)
    if draft.issuer and any(status.election.origin == draft.origin for status in readable):
        return draft.with_issuer(None).replace(origin=new_origin(draft.event))
    return draft


def _organiser(form: Mapping[str, Any]) -> str:
    """Return the name of the organisation that holds the election: as typed on a laptop, as configured on a server.

    The minutes print it beside the election's name.
    """
    typed = backend().organiser(form)
    return parse_title(typed, "organiser", missing="") if clean_line(typed) else ""


def parse_names(form: Mapping[str, Any]) -> list[str]:
    """Validate a submitted form and return the name of the election and the name of the organisation that holds it."""
    title = partial(parse_title, form.get("title", ""), "title", missing=_("Give the election a name."))
    return collect_errors(title, partial(_organiser, form))


def _chosen_template(form: Mapping[str, Any]) -> str:
    if form.get("example", "") not in TEMPLATES:
        raise FormError(_("Choose a kind of vote."), "example")
    return str(form["example"])


@require_POST
@election_view
def begin_second_round(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Create the second round of a counted election, or redirect to it if it exists."""
    first = status.desk_election
    if existing := second_round.second_round_of(first):
        return redirect(existing.url)
    second = second_round.existing_or_new(request, first)
    return redirect(second.page("ballots") if second else first.url)


@setup_step
def hours_page(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Handle the page for editing the vote's opening time, closing time and time zone; return whether it saved them."""
    desk_election, draft = status.desk_election, status.desk_election.office.draft
    typed = timetable_form.to_fields(draft)
    if desk_election.holds_samples("hours"):
        typed = {"zone": typed["zone"], "opens_hour": "09:00", "closes_hour": "17:00"}
    typed |= timetable_form.counting_fields(draft) | paper_fields.to_fields(draft.paper)
    grace = int(typed["grace"])
    count = timetable_form.minutes_after((request.POST or typed).get("closes_hour", ""), grace)
    context |= {
        "typed": request.POST or typed,
        "zones": time_zones.zones(typed["zone"]),
        "may_close_early": draft.permits("early_closing"),
        "grace": grace,
        "count": count,
        "publishes_early": bool(draft.publication.times),
    }
    if request.POST:
        changed = paper_fields.with_paper(timetable_form.with_hours(draft, request.POST), request.POST)
        if changed != draft:
            verify_current(request, desk_election, "hours")
        if bool(changed.paper) != bool(draft.paper):
            desk_election.mark_step("review", done=False)  # it says what happens if very few people vote
        with using_zone(request.POST["zone"]):
            desk_election.office.revise(changed)
        desk_election.update_notes(zone=request.POST["zone"])
    return bool(request.POST)


@setup_step
def bureau_page(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Handle the page for editing who holds shares of the decryption key, and how many are needed to decrypt.

    Return whether this key policy was saved, with the choices that are asked beside it.
    """
    office = status.desk_election.office
    policy = office.draft.policy
    if request.POST:
        bureau = key_policy_form.from_form(request.POST)
    elif "bureau" in status.notes.to_do:
        bureau = key_policy_form.empty_form(status.notes.example)
    else:
        bureau = key_policy_form.from_policy(policy)
    context |= key_policy_form.page_context(bureau, policy) | voter_options.page_context(status, request.POST)
    context |= bureau_upload.page_context(request)
    if bureau_upload.is_asked(request):
        if lines := bureau_upload.read(request, context, addresses=False):
            bureau.people = [(line.name, line.role) for line in lines]
    elif "more" in request.POST:
        context["focus"] = bureau.add_person(status.notes.example)
    elif request.POST:
        policy, _answered = collect_errors(
            partial(key_policy_form.to_policy, bureau, policy),
            partial(voter_options.verify_answered, status, request.POST),
        )
        changed = voter_options.with_options(status, office.draft.replace(policy=policy), request.POST)
        if changed != office.draft:
            verify_current(request, status.desk_election, "bureau")
        is_changed = policy != office.draft.policy
        voter_options.save(status.desk_election, changed, request.POST)
        bureau_upload.save(request, office.folder, bureau, is_changed=is_changed)
        return True
    return False


@get_or_post
@election_view
def rename(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Edit the election's name, its organiser, and whether it is a test."""
    desk_election, draft = status.desk_election, status.desk_election.office.draft
    form, form_error = request.POST, None
    if not status.may_change:
        return redirect(desk_election.url)
    verify_no_session(desk_election)
    if form:
        try:
            (title, organiser), own = (
                parse_names(form),
                draft.title not in (draft.event, status.notes.organiser),
            )
            changed = draft.replace(event=title, title=draft.title if own else organiser or title)
            has_new_mode = ("trial" in form) != status.is_test
            if has_new_mode or (status.is_test and ("quick" in form) != draft.sizes.toy):
                if status.has_begun_key:
                    raise FormError(
                        _("This is fixed once the key meeting has opened or a key exists."), "trial"
                    )
                if draft.issuer and has_new_mode:
                    words = _(
                        "Switch voting codes off first: a test and a real election must not share letters."
                    )
                    raise FormError(words, "trial")
                changed = with_mode(changed, form)
            if (changed, organiser) != (draft, status.notes.organiser):
                verify_current(request, desk_election, "rename")
            if (draft.mode, changed.mode) == ("TEST", "REAL"):
                desk_election.mark_step("review", done=False)  # a trial is not asked about small counts
                desk_election.update_notes(**advised_notes(changed))
            desk_election.office.revise(changed)
            desk_election.update_notes(organiser=organiser)
            return redirect(desk_election.page("review"))
        except DISPLAYED_ERRORS as error:
            form_error = as_form_error(error)
    typed = form or {
        "title": draft.event,
        "organiser": status.notes.organiser,
        "trial": status.is_test,
        "quick": draft.sizes.toy,
    }
    context = locking_context(request, desk_election, "rename", form_error)
    return render_page(request, "rename", status=status, typed=typed, form_error=form_error, **context)


@require_GET
@election_view
def preview(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Preview a ballot as voters will see it, using the voting site's own templates."""
    contests = status.election.contests
    contest = next((contest for contest in contests if contest.id == request.GET.get("ballot")), contests[0])
    titles = titles_of(status.election)
    if isinstance(status.election, Manifest):
        weighted = status.election.is_weighted(contest.id)
    else:
        weighted = contest.id in weighted_contests(status.desk_election.office.voters())
    return render_page(
        request, "preview", status=status, contest=contest, weighted=weighted, preview=True, titles=titles
    )


@require_GET
@election_view
def statement(request: HttpRequest, status: ElectionStatus, file: str) -> HttpResponse:
    """Download a candidate statement or a motion's text that the preview links to."""
    if not any(file == attachment.file for attachment in status.election.attachments):
        raise Http404
    path = ElectionFolder(status.desk_election.folder).professions / file
    return download(read_bounded(path, MAX_PROFESSION_BYTES), file)


@require_GET
@election_view
def spreadsheet_template(request: HttpRequest, status: ElectionStatus, table: str) -> HttpResponse:
    """Download the CSV template for voters, for candidates, or for candidates with their contests."""
    if table == "electors":
        rules = voter_upload.rules(status.desk_election)
        numbers = ("N° RPPS", "N° ordinal") if voter_upload.is_for_doctors(status.desk_election) else ()
        data = voter_spreadsheet_parsing.template_csv(status.election, rules, numbers)
        return download(data, "electors.csv", "text/csv")
    if table == "contests":
        return download(contest_summary.template_csv(status), "candidates.csv", "text/csv")
    return download(candidates_table.template_csv(initial_form(status)), "candidates.csv", "text/csv")
