# SPDX-License-Identifier: GPL-3.0-or-later
"""The voters' pages. No view is ever told a choice, a reference or a code: these stay on the voter's device."""

from __future__ import annotations

import logging
from contextlib import suppress
from functools import partial
from typing import cast

from django.contrib.auth.decorators import login_required
from django.contrib.auth.models import User
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.utils.crypto import salted_hmac
from django.views.decorators.http import require_GET, require_POST

from evote._core.manifest.contests import AnyContest
from evote.errors import REFUSALS
from evote.web._hosting.screens.check_page import units_as_json
from evote.web._hosting.screens.contexts import (
    ballot_context,
    check_context,
    contest_page_context,
    dashboard_context,
)
from evote.web._hosting.screens.page_locale import active_language
from voting_site.accounts.voter_usernames import voter_id
from voting_site.elections.registry import SiteElection, election_or_404, served_elections
from voting_site.pages.custom_pages import page_text
from voting_site.pages.visited_ballot_pages import mark_opened, opened_urls
from voting_site.presentation.page_context import voter_contests
from voting_site.sign_in.ballot_status_after_sign_out import delete_summary_cookie
from voting_site.sign_in.views import JUST_SIGNED_IN_KEY, SIGN_OUT_REASONS, signed_out_url
from voting_site.support import support_for

log = logging.getLogger("voting_site")


@require_GET
def home(request: HttpRequest) -> HttpResponse:
    """Show the home page: the voting hours, a countdown before the opening, and the link to sign in."""
    reason = request.GET.get("state", "").rpartition(".")[2].rstrip("_")
    if reason in SIGN_OUT_REASONS:  # back from the identity provider, which knows this address alone
        return redirect(signed_out_url(reason))
    return render(request, "home.html", {"eligibility": page_text("eligibility", active_language())})


@require_GET
@login_required
def dashboard(request: HttpRequest) -> HttpResponse:
    """Show the signed-in voter's contests and whether they have voted in each; after a sign-in, their only ballot."""
    own = voter_contests(request)
    voter = voter_id(request.user)
    context = dashboard_context(voter, own, served_elections() if voter else ())
    context["full_name"] = cast("User", request.user).get_full_name()
    context["opened"] = opened_urls(request, own)
    has_more_to_say = len(own) != 1 or not own[0].open or context["without_candidates"] or context["proxies"]
    has_more_to_say = has_more_to_say or own[0].vote_status.restore
    is_skipped = request.session.pop(JUST_SIGNED_IN_KEY, False) and not (has_more_to_say or own[0].holder)
    # Opening a ballot marks it "in progress", which a program that only signs in has not asked for.
    is_browser = "text/html" in request.headers.get("Accept", "")
    response = (
        redirect(own[0].url) if is_skipped and is_browser else render(request, "dashboard.html", context)
    )
    delete_summary_cookie(response)  # every sign-in leads here
    return response


@require_GET
@login_required
def vote(request: HttpRequest, election: str, contest: str, proxy: str = "") -> HttpResponse:
    """Show a contest's voting page. Choice, review, encryption and receipt then happen in the browser."""
    own = voter_contests(request)
    by_address = {(one.served.name, one.contest.id, one.proxy_key): one for one in own}
    voter_contest = by_address.get((election, contest, proxy))
    if voter_contest is None and proxy:  # revoked; the list of ballots says so
        return redirect("dashboard")
    if voter_contest is None:
        raise Http404
    if voter_contest.open:
        mark_opened(request, voter_contest)
    context = ballot_context(voter_contest, own, partial(_session_key, request))
    context["opened"] = opened_urls(request, own)
    return render(request, "vote.html", context)


def _session_key(request: HttpRequest, purpose: str) -> str:
    """Derive a key under which a tab encrypts something for its next page; it depends on the session's cookie."""
    return salted_hmac(purpose, request.session.session_key or "", algorithm="sha256").hexdigest()


@require_GET
def lists(request: HttpRequest) -> HttpResponse:
    """Show the public list of all contests, grouped by the body that they elect."""
    bodies: dict[str, list[tuple[SiteElection, AnyContest]]] = {}
    for served in served_elections():
        for contest in served.public.manifest.contests:
            bodies.setdefault(contest.body, []).append((served, contest))
    return render(request, "lists.html", {"bodies": list(bodies.items())})


@require_GET
def contest_lists(request: HttpRequest, election: str, contest: str) -> HttpResponse:
    """Show the candidate lists or questions of one contest, with the candidates and their statements."""
    served = election_or_404(election)
    try:
        selected = served.contest(contest)
    except REFUSALS as error:
        raise Http404 from error
    return render(request, "contest.html", contest_page_context(served, selected))


@require_GET
def proof(request: HttpRequest, status: int = 200) -> HttpResponse:
    """Show the page on which a voter's browser checks, from their receipt, that their ballot was recorded.

    It reads no session cookie.
    """
    return render(request, "proof.html", check_context(served_elections()), status=status)


@require_GET
def units(request: HttpRequest) -> HttpResponse:
    """Return the counting unit (group tallied together) of each ballot in the public log, for that page."""
    return HttpResponse(units_as_json(served_elections()), content_type="application/json")


def scanned(request: HttpRequest) -> HttpResponse:
    """Show the page for checking a ballot to a voter who scanned the QR code on their receipt.

    It is sent with status 404, which keeps it out of the browser's history.
    """
    return proof(request, status=404)


@require_POST
@login_required
def revoke(request: HttpRequest, election: str) -> HttpResponse:
    """Revoke the signed-in voter's proxy. Their list of ballots then shows where it stands."""
    election_or_404(election).revoke_proxy(voter_id(request.user))
    return redirect("dashboard")


@require_POST
@login_required
def copied(request: HttpRequest) -> HttpResponse:
    """Log a browser's report that somebody else copied its encrypted ballot and cast it first (A47)."""
    log.error("A ballot was copied on its way, and encrypted afresh by its voter's device.")
    return HttpResponse(status=204)


@require_GET
def advice(request: HttpRequest) -> HttpResponse:
    """Show advice on recognising the genuine site and keeping a device safe."""
    return render(request, "advice.html", {"served_elections": served_elections()})


def server_error(request: HttpRequest) -> HttpResponse:
    """Show the error page with whom to contact, but without the usual context, which needs the databases."""
    support = None
    with suppress(Exception):  # the settings may be what failed
        support = support_for()
    return HttpResponse(render_to_string("500.html", {"support": support}), status=500)
