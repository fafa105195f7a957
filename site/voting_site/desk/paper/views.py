# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages of the paper count: one form for each contest, then a review that sends them all (PAP-3, PAP-4)."""

from __future__ import annotations

import time
from collections import defaultdict
from functools import partial
from typing import Any

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET, require_POST

from evote.errors import CouldNotCheck, StateError
from evote.languages import display_zone
from evote.office.documents.paper_act_text import describe_early_station
from evote.office.documents.paper_form import count_as_text, count_sheet
from evote.web._hosting.screens.number_formatting import grouped_hex
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.backend import backend
from voting_site.desk.paper.entry import REVIEW, PaperEntry, locked_entry
from voting_site.desk.prepare.optimistic_locking import StaleFormError
from voting_site.desk.prepare.timetable_form import parse_time
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, get_or_post, render_page
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import (
    FormError,
    as_form_error,
    as_sentence,
    collect_errors,
    parse_text,
    translated,
)
from voting_site.serving.downloads import download


@require_GET
@election_view
def start(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Lead to the first contest that is unfinished, or else to the review."""
    with locked_entry(status) as entry:
        return redirect(entry.url_of(entry.first_unfinished()))


@get_or_post
@election_view
def contest_page(request: HttpRequest, status: ElectionStatus, contest: str) -> HttpResponse:
    """Show a contest's count sheet as a form. What is typed is saved even if it is wrong."""
    with locked_entry(status) as entry:
        if contest not in entry.contests:
            raise Http404
        groups, typed = count_sheet(entry.manifest, contest), entry.typed(contest)
        errors: list[FormError] = []
        if request.method == "POST":
            typed = {row.key: request.POST.get(row.key, "") for group in groups for row in group.rows}
            try:
                if _save_contest(entry, contest, typed, request.POST.get("revision")):
                    return redirect(entry.url_of(entry.first_unfinished()))
            except DISPLAYED_ERRORS as error:
                errors.append(as_form_error(error))
        is_saved = bool(typed) and not errors
        names = {group.key: group.title for group in groups}
        names |= {row.key: row.label for group in groups for row in group.rows if row.kind != "note"}
        faults = defaultdict[str, list[str]](list)
        for problem in entry.read(contest)[1] if is_saved else ():
            faults[problem.field].append(sentence := translated(problem.sentence))
            name = translated(names.get(problem.field, groups[-1].title))
            names_its_subject = {"name", "place"} & problem.sentence.values.keys()
            summary = sentence if names_its_subject else f"{name} – {sentence}"
            errors.append(FormError(summary, problem.field, sentence))
        return _render(
            request,
            status,
            entry,
            contest,
            groups=groups,
            typed=typed,
            faults=dict(faults),
            is_saved=is_saved,
            form_error=errors and FormError.combine(errors),
            stale=errors and isinstance(errors[0], StaleFormError),
            title=entry.contests[contest],
            position=list(entry.contests).index(contest) + 1,
        )


def _save_contest(entry: PaperEntry, contest: str, typed: dict[str, str], revision: str | None) -> bool:
    """Save a form unless that would overwrite another tab's, and tell whether its figures are consistent."""
    count, _problems = entry.read(contest, typed)
    fields = count_as_text(entry.manifest, count) if count else typed
    if fields != entry.typed(contest):
        if revision != entry.revision(contest):
            raise StaleFormError("paper")
        entry.save({contest: fields})
    return count is not None


@get_or_post
@election_view
def review_page(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Show all figures, ask for the actual hours and a correction's reason, and propose the act."""
    with locked_entry(status) as entry:
        typed, form_error = entry.typed(REVIEW), None
        if request.method == "POST":
            typed = {name: request.POST.get(name, value) for name, value in typed.items()}
            try:
                _submit_review(request, status, entry, typed)
                return redirect(status.desk_election.url)
            except DISPLAYED_ERRORS as error:
                form_error = as_form_error(error)
        sheets = [
            {
                "title": title,
                "url": entry.url_of(contest),
                "groups": entry.read(contest)[0] and count_sheet(entry.manifest, contest),
                "typed": entry.typed(contest),
                "sent": entry.sent.get(contest),
                # Any note lets a difference pass, even "Nothing to report".
                "differences": entry.read(contest, entry.typed(contest) | {"note": ""})[1],
            }
            for contest, title in entry.contests.items()
        ]
        early = list(describe_early_station(entry.manifest, entry.closing, entry.hours["opened"]))
        return _render(
            request,
            status,
            entry,
            REVIEW,
            sheets=sheets,
            early=early,
            secrecy_warnings=status.desk_election.office.paper_warnings(entry.finished_counts()),
            typed=typed,
            form_error=form_error,
        )


def _submit_review(
    request: HttpRequest, status: ElectionStatus, entry: PaperEntry, typed: dict[str, str]
) -> None:
    is_unchanged = entry.state.latest and not entry.has_unsent_changes and typed == entry.sent[REVIEW]
    if is_unchanged and entry.state.proposed:  # a second click must not void signatures
        entry.discard_drafts()
        return
    if request.POST.get("revision") != entry.revision(REVIEW):
        raise FormError(
            _("The figures were changed or signed since you opened this page. Check them again below.")
        )
    if "discard" not in request.POST:
        entry.save({REVIEW: typed})
        _propose(status, entry, typed)
    entry.discard_drafts()


def _propose(status: ElectionStatus, entry: PaperEntry, typed: dict[str, str]) -> None:
    if refusal := _refusal(status, entry):
        raise FormError(refusal)
    counts = entry.finished_counts()
    if len(counts) < len(entry.contests):
        raise FormError(_("Finish every count sheet first."))
    acts, missing = entry.state.acts, _("Give a reason. It will be published.")
    opened, closed, reason = collect_errors(
        *(partial(parse_time, typed, name, display_zone(), before) for name, before in entry.hours.items()),
        lambda: parse_text(typed["reason"], "reason", missing=missing) if acts else "",
    )
    if "station" not in entry.voting.channels:  # the page then asks for the end only
        opened = closed
    if closed < opened:
        raise FormError(_("The vote must close after it opens."), "closed_day")
    if closed > time.time() and not status.is_test:
        raise FormError(_("This date and time have not come yet."), "closed_day")
    backend().paper_office(status.desk_election).enter_paper(
        counts, opened=opened, closed=closed, reason=reason
    )


def _refusal(status: ElectionStatus, entry: PaperEntry) -> str:
    if status.desk_election in backend().in_session():
        return _("A session is under way. Leave it before you change the figures.")
    return as_sentence(entry.state.refusal) if entry.state.refusal else ""


def _render(
    request: HttpRequest, status: ElectionStatus, entry: PaperEntry, page: str, **context: Any
) -> HttpResponse:
    return render_page(
        request,
        "paper-review" if page == REVIEW else "paper-contest",
        status=status,
        entry=entry,
        revision=entry.revision(page),
        refusal=_refusal(status, entry),
        fingerprint=grouped_hex(entry.closing.signed_bytes()),
        **context,
    )


@require_POST
@election_view
def withdraw(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Withdraw the proposed figures, which stay in the forms."""
    with locked_entry(status) as entry:
        proposed = entry.state.proposed
        if not proposed or request.POST.get("figures") != entry.act_revision:
            raise FormError(_("This is no longer possible."))
        if refusal := _refusal(status, entry):
            raise FormError(refusal)
        entry.save(entry.sent | entry.drafts)
        status.desk_election.office.withdraw(f"paper-{proposed.number}")
    return redirect(status.desk_election.url)


@require_POST
@election_view
def sheets(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Download the attendance list and count sheets, where no trustee prints them (PAP-2)."""
    if not status.prints_paper_sheets:
        raise FormError(_("This is no longer possible."))
    render = partial(status.desk_election.office.paper_sheets, language=language())
    try:
        return download(render(pdf=True), "paper-sheets.pdf", "application/pdf")
    except (StateError, CouldNotCheck) as error:
        if error.check != "DOC-3":  # the station must open even if this machine cannot make a PDF
            raise
        return download(render(), "paper-sheets.html", "text/html; charset=utf-8")
