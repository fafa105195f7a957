# SPDX-License-Identifier: GPL-3.0-or-later
"""The voters' pages. No view is ever told a choice, a reference or a code: these stay on the voter's device."""

from __future__ import annotations

import logging
from collections.abc import Iterator
from contextlib import suppress

from django.contrib.auth.decorators import login_required
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.utils.crypto import salted_hmac
from django.views.decorators.http import require_GET, require_POST

from evote.errors import REFUSALS, NotEligible
from evote.manifest import AnyContest
from voting_site.accounts.voter_usernames import voter_id
from voting_site.elections.registry import ServedElection, election_or_404, served_elections
from voting_site.languages import active_language
from voting_site.page_context import voter_contests
from voting_site.pages.ballot_counting_unit_lookup import has_whole_log
from voting_site.pages.custom_pages import page_text
from voting_site.pages.offline_check_page import page_settings
from voting_site.pages.proxies import proxy_notices
from voting_site.pages.visited_ballot_pages import mark_opened, opened_urls
from voting_site.question_text import subject_of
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
    context = {
        "done": sum(voter_contest.state == "voted" for voter_contest in own),
        "all": len(own),
        "opened": opened_urls(request, own),
        "without_candidates": list(_without_candidates(request)),
        "proxies": list(proxy_notices(request)),
    }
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


def _without_candidates(request: HttpRequest) -> Iterator[AnyContest]:
    voter = voter_id(request.user)
    for served in served_elections() if voter else ():
        with suppress(NotEligible):
            yield from map(served.contest, served.box.without_candidates(voter))


@require_GET
@login_required
def vote(request: HttpRequest, election: str, contest: str, proxy: str = "") -> HttpResponse:
    """Show a contest's voting page. Choice, review, encryption and receipt then happen in the browser."""
    others = {(one.served.name, one.contest.id, one.proxy_key): one for one in voter_contests(request)}
    voter_contest = others.pop((election, contest, proxy), None)
    if voter_contest is None and proxy:  # revoked; the list of ballots says so
        return redirect("dashboard")
    if voter_contest is None:
        raise Http404
    if voter_contest.open:
        mark_opened(request, voter_contest)
    issuer = voter_contest.served.manifest.issuer
    is_last = all(other.state == "voted" for other in others.values())
    settings = {
        "api": voter_contest.served.api,
        "election": voter_contest.served.public.id.hex(),
        "contest": voter_contest.contest.id,
        "voter": voter_contest.voter,
        "holder": voter_contest.holder,
        "open": voter_contest.open,
        "voted": voter_contest.state == "voted",
        "place": voter_contest.storage_name,
        "key": voter_contest.storage_secret("key"),
        "last": is_last,
        "audit": voter_contest.served.manifest.ballot_audit is not False,
        "needsCode": issuer is not None,
        "draftKey": _session_key(request, voter_contest.url),  # for a choice, while the language changes
        "credentialKey": _session_key(request, f"credential of {issuer}"),
    }
    context = {
        "voter_contest": voter_contest,
        "next": next((voter_contest for voter_contest in others.values() if voter_contest.open), None),
        "weighted": voter_contest.served.public.manifest.is_weighted(voter_contest.contest.id),
        "last": is_last,
        "opened": opened_urls(request, [voter_contest, *others.values()]),
        "settings": settings,
    }
    return render(request, "vote.html", context)


def _session_key(request: HttpRequest, purpose: str) -> str:
    """Derive a key under which a tab encrypts something for its next page; it depends on the session's cookie."""
    return salted_hmac(purpose, request.session.session_key or "", algorithm="sha256").hexdigest()


@require_GET
def lists(request: HttpRequest) -> HttpResponse:
    """Show the public list of all contests, grouped by the body that they elect."""
    bodies: dict[str, list[tuple[ServedElection, AnyContest]]] = {}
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
    context = {
        "served": served,
        "contest": selected,
        "weighted": served.public.manifest.is_weighted(selected.id),
        "only_lists": subject_of([selected]) == "lists",
    }
    return render(request, "contest.html", context)


@require_GET
def proof(request: HttpRequest, status: int = 200) -> HttpResponse:
    """Show the page on which a voter's browser checks, from their receipt, that their ballot was recorded.

    It reads no session cookie.
    """
    settings = [page_settings(served) for served in served_elections()]
    early = not all(map(has_whole_log, served_elections()))
    return render(request, "proof.html", {"settings": settings, "early": early}, status=status)


def scanned(request: HttpRequest) -> HttpResponse:
    """Show the page for checking a ballot to a voter who scanned the QR code on their receipt.

    It is sent with status 404, which keeps it out of the browser's history.
    """
    return proof(request, status=404)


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
