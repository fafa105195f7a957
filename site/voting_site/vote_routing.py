# SPDX-License-Identifier: GPL-3.0-or-later
"""Django middleware that serves the same pages for every vote below `/e/<name>/`, each with its own cookies."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Final

from django.conf import settings
from django.contrib.auth.models import AnonymousUser
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.shortcuts import render
from django.urls import get_script_prefix, is_valid_path, set_script_prefix
from django.utils.encoding import escape_uri_path
from django.utils.functional import SimpleLazyObject

from evote.storage.election.file_closure_markers import is_voter_data_purged
from evote.web._hosting.page_memo import one_page
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.accounts.session_user import signed_in_user
from voting_site.accounts.voter_usernames import voter_id
from voting_site.elections.registry import log_failure, served_elections
from voting_site.overload.outages import report_outage
from voting_site.pages.vote_list import vote_list
from voting_site.votes import Vote, current_vote, find_vote, root_vote, split_path, using_vote

Handler = Callable[[HttpRequest], HttpResponse]
SITE_PATHS: Final = (
    "/e/",
    "/office/",
    "/sign-out/",
    "/state",
    "/left/",
    "/delivery-reports/",
    "/emblem",
    "/legal-notice/",
    "/personal-data/",
    "/accessibility/",
)
"""The beginnings of the paths that are served even if there is no vote, or if it cannot be read."""
_OFFICER_PATHS: Final = ("/bureau/", "/help-desk/")
"""A vote's pages that use the officers' session, which is the site's."""
_VOTER_DATA_PATHS: Final = (*_OFFICER_PATHS, "/sign-in/", "/recover/")
_PROVIDER_RETURN_PATHS: Final = ("/", "/sign-in/openid/back/")
"""Where the OpenID provider sends browsers back. Only the root's addresses are registered with it."""


def select_vote(get_response: Handler) -> Handler:
    """Outer middleware: find the request's vote, and handle the request as if that vote were the whole site."""

    def middleware(request: HttpRequest) -> HttpResponse:
        name, path = split_path(request.path_info)
        vote = find_vote(name) if name else None
        if vote is None:
            with using_vote(root_vote()):
                return _redirect_into_vote(request) or get_response(request)
        if path.startswith("/office/"):  # officers sign in once, for the whole site
            return _redirect(request, path)
        request.path_info = path
        with using_vote(vote), _reversing_below(vote):
            if path.startswith(_OFFICER_PATHS):
                return get_response(request)
            return _with_own_cookies(vote, request, get_response)

    return middleware


def _redirect_into_vote(request: HttpRequest) -> HttpResponse | None:
    """Redirect to a vote from its address without the final slash, or on the return from the OpenID provider."""
    name, path = split_path(f"{request.path_info}/")
    if request.path_info in _PROVIDER_RETURN_PATHS:
        name, path = request.GET.get("state", "").rpartition(".")[0], request.path_info
    elif path != "/":
        return None
    vote = find_vote(name) if name else None
    return _redirect(request, vote.path + path[1:]) if vote else None


def _redirect(request: HttpRequest, path: str) -> HttpResponse:
    query = request.GET.urlencode()
    return HttpResponseRedirect(escape_uri_path(path) + (query and f"?{query}"))


@contextmanager
def _reversing_below(vote: Vote) -> Iterator[None]:
    before = get_script_prefix()
    set_script_prefix(vote.path)
    try:
        yield
    finally:
        set_script_prefix(before)


def _with_own_cookies(vote: Vote, request: HttpRequest, get_response: Handler) -> HttpResponse:
    """Handle a request with the vote's own session and CSRF cookies, which Django sees under its usual names.

    Signing in to one vote then ends no session of another, nor an organiser's. The cookies differ by name, since a
    `__Host-` cookie cannot have a path.
    """
    names = (settings.SESSION_COOKIE_NAME, settings.CSRF_COOKIE_NAME)
    sent = request.COOKIES
    request.COOKIES = {name: value for name, value in sent.items() if name not in names} | {
        name: sent[vote.cookie_name(name)] for name in names if vote.cookie_name(name) in sent
    }
    response = get_response(request)
    for name in names:
        if (cookie := response.cookies.pop(name, None)) is not None:
            cookie.set(vote.cookie_name(name), cookie.value, cookie.coded_value)
            if cookie.value:  # it ends with the browser, or those of past votes would pile up
                cookie["expires"] = cookie["max-age"] = ""
            response.cookies[cookie.key] = cookie
    return response


def require_vote(get_response: Handler) -> Handler:
    """Innermost middleware: treat another vote's voter as anonymous, and answer for a vote that is absent or broken."""

    def middleware(request: HttpRequest) -> HttpResponse:
        if request.path_info.startswith(("/office/", *_OFFICER_PATHS)):  # these pages change votes
            return answer(request)
        with one_page():
            return answer(request)

    def answer(request: HttpRequest) -> HttpResponse:
        vote = current_vote()
        request.user = SimpleLazyObject(lambda: _user_within(vote, request))  # type: ignore[assignment]
        is_site_page = request.path_info.startswith(SITE_PATHS)
        if not vote.folders:
            # Old letters and receipts lead to a vote's pages at the root. Any other path gets Django's 404.
            is_vote_page = not is_site_page and is_valid_path(request.path_info)
            return vote_list(request) if is_vote_page else get_response(request)
        if request.path_info.startswith(_VOTER_DATA_PATHS) and all(map(is_voter_data_purged, vote.folders)):
            return render(request, "file-closed.html", status=410)
        if _can_be_served(vote, request):
            return get_response(request)
        with using_vote(replace(vote, folders=())):
            if is_site_page:
                return get_response(request)
            response = render(request, "vote-unavailable.html", status=503)
        response["Retry-After"] = "10"
        return response

    return middleware


def _user_within(vote: Vote, request: HttpRequest) -> object:
    user = signed_in_user(request)
    return user if getattr(user, "is_staff", False) or voter_id(user, vote) else AnonymousUser()


def _can_be_served(vote: Vote, request: HttpRequest) -> bool:
    """Tell whether the vote's elections have a readable phase and manifest, which every page shows."""
    try:
        for served in served_elections(vote):
            _ = served.phase, served.public
    except ELECTION_FAILURES as error:
        log_failure(vote, error)
        report_outage(request)
        return False
    return True
