# SPDX-License-Identifier: GPL-3.0-or-later
"""The ASGI application behind every adapter of `Elections`: it finds the vote, and then its page, API or file."""

from __future__ import annotations

import re
import time
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Final, NamedTuple

from anyio import CapacityLimiter
from anyio.to_thread import run_sync
from starlette.requests import Request
from starlette.responses import PlainTextResponse, RedirectResponse, Response
from starlette.types import ASGIApp, Receive, Scope, Send

from evote.office.box.election_phase import Phase
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.web import api_routes
from evote.web._hosting.page_memo import one_page
from evote.web._hosting.screens.assets import library_files
from evote.web._hosting.screens.page_locale import using_locale
from evote.web._hosting.served_election import ELECTION_FAILURES
from evote.web._hosting.static_files import static_response
from evote.web.app import BodyLimits, ResponseGuard
from evote.web.elections import pages
from evote.web.elections.mounted_election import VOTER, MountedElection
from evote.web.elections.organiser.access import GRANTED
from evote.web.elections.organiser.pages import organiser_page
from evote.web.elections.public_requests import PublicRequests
from evote.web.elections.site_settings import ORGANISER, STATIC, is_name
from evote.web.elections.visit import PAGE_HEADERS, Visit
from evote.web.elections.votes import OVERDUE_SECONDS, Votes
from evote.web.errors import AnotherOrigin, NotFound, Unavailable, error_response
from evote.web.route_dependencies import is_from_another_origin

_THREADS: Final = 16
_BODY_SECONDS: Final = 10.0
_FORM_BYTES: Final = 64 << 10  # the lots of a tie between hundreds
_NOTE_SECONDS: Final = 60  # a restore may have lost the note


class _Page(NamedTuple):
    """A route below a vote's name. The groups of `path` are the view's further arguments."""

    path: str
    view: Callable[..., Response]
    is_personal: bool = False
    methods: tuple[str, ...] = ("GET", "HEAD")
    needs_voter: bool = True


_PAGES: Final = (
    _Page("", pages.dashboard, is_personal=True),
    _Page(r"ballot/([\w.-]+)/", pages.ballot, is_personal=True),
    _Page(r"ballot/([\w.-]+)/([0-9a-f]+)/", pages.ballot, is_personal=True),
    _Page("revoke-proxy", pages.revoke, is_personal=True, methods=("POST",)),
    _Page(r"attendance/([\w.-]+)/", pages.proof_of_voting, is_personal=True, methods=("GET", "POST")),
    _Page("copied/", pages.copied, is_personal=True, methods=("POST",)),
    _Page("state", pages.state, is_personal=True, needs_voter=False),
    _Page("left/", pages.left),
    _Page("lists/([^/]+)/", pages.contest_page),
    _Page("attachments/([^/]+)", pages.attachment),
    _Page("proof/", pages.check),
    _Page(r"proof/units\.json", pages.units),
    _Page("r", pages.scanned),
    _Page("results/", pages.results),
    _Page(r"results/trustee\.html", pages.record_checker),
    _Page("published/([^/]+)", pages.published_file),
)


def is_personal(path: str) -> bool:
    """Tell whether a path below `url` needs the signed-in member. The host is not asked who visits any other."""
    name, slash, page = path.removeprefix("/").partition("/")
    if not (slash and is_name(name)):
        return False
    if page.startswith("v1/"):
        return any(route.path_regex.match(page[2:]) for route in api_routes.voter_router.routes)  # type: ignore[attr-defined]
    return any(known.is_personal and re.fullmatch(known.path, page) for known in _PAGES)


class Router:
    """Answers a request whose `path` is the part below `url`, and whose scope says who is signed in."""

    def __init__(self, votes: Votes) -> None:
        self._votes = votes
        self._settings = votes.settings
        self._public_requests = PublicRequests(votes)
        self._next_notes: dict[str, float] = {}
        self._threads = CapacityLimiter(
            _THREADS
        )  # of its own, so that a vote that hangs leaves the host its threads

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Answer a request."""
        name, slash, page = scope["path"].removeprefix("/").partition("/")
        if is_name(name) or scope.get(GRANTED):
            await self._note_served(ORGANISER if name == ORGANISER else "")
        is_private = GRANTED in scope or is_personal(scope["path"])
        app: ASGIApp
        if name == STATIC:
            app = static_response(library_files() | self._settings.theme.files, page, scope)
        elif is_private and is_from_another_origin(Request(scope), self._settings.url):
            # The host's CORS middleware may have told the browser that this origin is welcome.
            app = ResponseGuard(error_response(AnotherOrigin()))
        elif GRANTED in scope:
            serve = partial(self._serve, partial(organiser_page, self._votes))
            app = ResponseGuard(BodyLimits(serve, _BODY_SECONDS, _FORM_BYTES, _FORM_BYTES))
        elif is_name(name) and (not slash or page == "trustee"):
            query = scope["query_string"].decode("latin-1")
            address = f"{self._settings.path}{scope['path']}/" + (f"?{query}" if query else "")
            app = RedirectResponse(address, 303, PAGE_HEADERS)
        elif page.startswith("v1/"):
            scope = {**scope, "root_path": f"/{name}"}
            app = await run_sync(self._web_api, name, scope, limiter=self._threads)
        elif page.startswith("trustee/"):
            scope = {**scope, "root_path": f"/{name}/trustee"}
            app = await run_sync(self._trustee_app, name, page, limiter=self._threads)
        else:
            app = ResponseGuard(BodyLimits(partial(self._serve, self._page), _BODY_SECONDS))
        await app(scope, receive, send)

    async def _note_served(self, folder: str) -> None:
        if time.monotonic() >= self._next_notes.get(folder, 0):
            self._next_notes[folder] = time.monotonic() + _NOTE_SECONDS
            if not await run_sync(self._votes.note_served, folder, limiter=self._threads):
                self._next_notes[folder] = 0

    def _served(self, name: str, scope: Scope) -> MountedElection | None:
        if served := self._votes.served(name):
            self._public_requests.verify_allowed(served, scope)
        return served

    def _web_api(self, name: str, scope: Scope) -> ASGIApp:
        try:
            served, voter = self._served(name, scope), scope[VOTER]
            if served and voter:  # a ballot may have been on the screen for longer than a visit lasts
                served.note_visit(voter)
                scope[api_routes.BALLOTS] = served.ballot_states
            return served.web_api() if served else error_response(NotFound())
        except ELECTION_FAILURES as error:
            _log_failure(name, error)
            return error_response(Unavailable())

    def _trustee_app(self, name: str, page: str) -> ASGIApp:
        try:
            if not self._votes.has(name):
                return error_response(NotFound())
            if page == "trustee/":
                self._votes.note_waiting(name)
            return self._votes.trustee_app(name)
        except ELECTION_FAILURES as error:
            _log_failure(name, error)
            return error_response(Unavailable())

    async def _serve(
        self, view: Callable[[Request, bytes], Response], scope: Scope, receive: Receive, send: Send
    ) -> None:
        request = Request(scope, receive)
        response = await run_sync(view, request, await request.body(), limiter=self._threads)
        await response(scope, receive, send)

    def _page(self, request: Request, body: bytes) -> Response:
        name, _, page = request.scope["path"].removeprefix("/").partition("/")
        unknown = Visit(self._settings, request, name if is_name(name) else "", body)
        try:
            with one_page():
                return self._route(unknown, page)
        except ELECTION_FAILURES as error:
            _log_failure(name, error)
            with using_locale(unknown.locale):
                return pages.unavailable(unknown, is_halted=self._votes.is_halted(unknown.name))

    def _route(self, visit: Visit, page: str) -> Response:
        matches = ((known, re.fullmatch(known.path, page)) for known in _PAGES)
        known, match = next((pair for pair in matches if pair[1]), (None, None))
        if not (known and match and self._votes.has(visit.name)):
            with using_locale(visit.locale):
                return pages.not_found(visit)
        if visit.request.method not in known.methods:
            return PlainTextResponse(
                "Method Not Allowed", 405, PAGE_HEADERS | {"Allow": ", ".join(known.methods)}
            )
        if known.is_personal and known.needs_voter and not visit.voter:
            with using_locale(visit.locale):
                return visit.ask_to_sign_in(page)
        served = self._served(visit.name, visit.request.scope)
        if served is None or _may_be_overdue(served):
            self._votes.note_waiting(visit.name)
        visit = replace(visit, served=served)
        with using_locale(visit.locale):
            return known.view(visit, served, *match.groups()) if served else pages.not_ready(visit)


def _may_be_overdue(served: MountedElection) -> bool:
    hours, late = served.public.timetable, served.clock() - OVERDUE_SECONDS
    due = {Phase.SEALED: hours.opens, Phase.GRACE: hours.grace_ends}.get(served.phase)
    return due is not None and due < late


def _log_failure(name: str, error: Exception) -> None:
    log_for_operator(f"The vote {name} cannot be served: {error}")
