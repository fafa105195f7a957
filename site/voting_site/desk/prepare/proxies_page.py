# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's page of proxies, and the attendance list that shows who was present or represented."""

from __future__ import annotations

from typing import Final

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.views.decorators.http import require_POST

from evote.notices import collect_notices
from evote.office.documents.proxy_text import describe_proxies
from evote.office.readers.proxies.table import MAX_PROXIES_BYTES
from evote.web._hosting.result_publishing import is_published
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.prepare import proxy_upload
from voting_site.desk.prepare.setup_step_decorator import verify_no_session
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, get_or_post, render_page
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, as_form_error, clean_line, parse_number, read_upload
from voting_site.serving.downloads import download

_PAGE_SIZE: Final = 200


@get_or_post
@election_view
def proxies_page(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Show the proxies in force, and set their limit, add some or revoke one. It never shows who has voted."""
    desk_election, form_error = status.desk_election, None
    if desk_election.is_copy or status.notes.away:
        return redirect(desk_election.url)
    with collect_notices() as noticed:
        try:
            if request.method == "POST":
                _change(request, status)
                if not noticed.sentences:
                    return redirect(desk_election.page("proxies"))
        except DISPLAYED_ERRORS as error:
            form_error = as_form_error(error)
    proxies = desk_election.office.proxies()
    names = (
        {voter.id: f"{voter.name} ({voter.id})" for voter in desk_election.office.voters()} if proxies else {}
    )
    rows = [
        (giver, names.get(giver, giver), names.get(holder, holder))
        for giver, holder in reversed(proxies.items())
    ]
    return render_page(
        request,
        "proxies",
        status=status,
        form_error=form_error,
        typed=request.POST,
        notices=noticed.sentences.values(),
        rule=list(describe_proxies(status.election)),
        proxies=Paginator(rows, _PAGE_SIZE).get_page(request.GET.get("page")),
        may_revoke=not (status.election.issuer or is_published(desk_election.folder)),
        **proxy_upload.context(desk_election),
    )


def _change(request: HttpRequest, status: ElectionStatus) -> None:
    form, office = request.POST, status.desk_election.office
    verify_no_session(status.desk_election)
    if "revoke" in form:
        office.revoke_proxy(form.get("revoke", ""))
    elif "giver" in form:
        for field_id in ("giver", "holder"):
            if not clean_line(form.get(field_id, "")):
                raise FormError(_("Enter this elector’s number or whole name."), field_id)
        office.add_proxy(clean_line(form.get("giver", "")), clean_line(form.get("holder", "")))
    elif "discard" in form:
        proxy_upload.discard(status.desk_election)
    elif "columns" in form:
        proxy_upload.read_again(status.desk_election, form)
    elif "limit" not in form:
        data = read_upload(file := request.FILES.get("table"), MAX_PROXIES_BYTES, "table")
        proxy_upload.read(status.desk_election, getattr(file, "name", ""), data)
    elif status.may_change:
        limit = form.get("limit", "")
        office.allow_proxies(0 if limit.strip() in ("", "0") else parse_number(limit, "limit", 100))
    else:
        raise FormError(_("This is no longer possible."))


@require_POST
@election_view
def attendance_list(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Download the attendance list to print and sign, once the results are published."""
    if not is_published(status.desk_election.folder):
        raise FormError(_("The attendance list is available once the results are published."))
    office = status.desk_election.office
    data = office.attendance_list(reason=_("To print and sign."), language=language(), pdf=True)
    return download(data, "attendance.pdf")
