# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's page of a rehearsal on the server: its address, made-up voters and messages, and its buttons."""

from __future__ import annotations

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET

from evote.web._hosting.screens.page_locale import language
from voting_site.accounts.models import active_accounts
from voting_site.bilingual_settings import in_language
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.hosted import rehearsal
from voting_site.desk.rehearsal import MANUAL_VOTERS, server_rehearsal_of
from voting_site.desk.rendering import election_view, get_or_post, render_page
from voting_site.desk.roll import voter_import
from voting_site.desk.status import ElectionStatus
from voting_site.elections.registry import served_elections
from voting_site.form_validation import FormError
from voting_site.outbox.rehearsal_messages import kept_messages
from voting_site.sign_in.links import issue_link
from voting_site.sign_in.requirements import signs_in_by_link
from voting_site.votes import using_vote


@get_or_post
@election_view
def rehearsal_page(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Show an election's rehearsal. A POST starts, counts or leaves it, as `action` says."""
    real = status.desk_election
    if request.method == "POST":
        _act(status, request.POST.get("action", ""))
    vote = server_rehearsal_of(real)
    if vote is None or request.method == "POST":
        return redirect(real.page("rehearsal") if vote else real.url)
    (served,) = served_elections(vote)
    voters = list(voter_import.accounts_of(DeskElection(served.folder), MANUAL_VOTERS).values())
    with using_vote(vote):
        for voter in voters if signs_in_by_link() else ():
            account = active_accounts().filter(identifier=voter["identifier"]).first()
            voter["link"] = issue_link(account) if account else vote.url
    context = {
        "has_links": bool(served.manifest.sign_in),
        "rehearsal": vote,
        "minutes": served.is_published and f"{served.downloads}/minutes-{language()}.html",
        "voters": voters,
        "number_name": in_language(vote.number_name),
        "site": {"messages": kept_messages(vote)},
    }
    return render_page(request, "server-rehearsal", status=status, **context)


def _act(status: ElectionStatus, action: str) -> None:
    if action == "start":
        if "ballots" in status.notes.to_do:
            raise FormError(_("Enter the ballots first: a rehearsal is a copy of them."))
        rehearsal.start_server_rehearsal(status.desk_election)
    elif action == "count":
        rehearsal.count_server_rehearsal(status.desk_election)
    elif action == "leave":
        rehearsal.remove_server_rehearsal(status.desk_election)


@require_GET
@election_view
def messages(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Render the messages that the rehearsal would have sent; its page polls this."""
    vote = server_rehearsal_of(status.desk_election)
    if vote is None:
        raise Http404
    return render_page(request, "parts/messages", site={"messages": kept_messages(vote)})
