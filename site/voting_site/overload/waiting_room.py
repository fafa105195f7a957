# SPDX-License-Identifier: GPL-3.0-or-later
"""ASGI middleware that queues newcomers under overload, and answers with the waiting page while a database is away."""

from __future__ import annotations

import asyncio
import threading
import time
from collections import defaultdict
from itertools import islice
from typing import Final

from django.conf import settings
from starlette.requests import ClientDisconnect, Request
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from voting_site.overload.admission_queue import Place, place_in_queue
from voting_site.overload.outages import OUTAGE_KEY
from voting_site.overload.waiting_page import POLL_PATH, Visit
from voting_site.votes import find_vote, root_vote, split_path

BUSY_REQUESTS, BUSY_SECONDS = 16, 0.25
"""A worker is overloaded if so many of a vote's requests have been unanswered for so long."""
DEADLINE_SECONDS = 45.0
"""After this, the waiting page stands in for a page. A proxy would give up with an error after a minute."""
QUEUE_FILE: Final = "private/queue.lock"
_MAX_FORM_BYTES: Final = 8 << 10
_SIGN_IN_PATHS: Final = ("/sign-in/", "/sign-in/link/", "/recover/")
_PUBLIC_PATHS: Final = ("/", "/lists/", "/results/")
_EXEMPT_PATHS: Final = ("/static/", "/published/", "/trustee/", "/office/", "/bureau/", "/help-desk/")
"""Downloads, and the work of officers and trustees, which may take long and is not safe to repeat."""


class WaitingRoom:
    """Makes newcomers wait their turn, so that those who are signing in or voting can finish."""

    def __init__(self, app: ASGIApp) -> None:
        self._app = app
        self._unanswered = defaultdict[str, dict[Visit, float]](dict)  # by vote: since when, oldest first

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass a request on, or answer it with the waiting page."""
        visit = _visit_of(scope, receive)
        if visit is None:
            await self._app(scope, receive, send)
        elif visit.path == POLL_PATH:
            await visit.poll_answer(self._place(visit))(scope, receive, send)
        elif not _is_repeatable_navigation(visit.request):
            await self._serve(visit, receive, send)
        else:
            try:
                visit.form = await visit.request.body() if visit.request.method == "POST" else b""
            except ClientDisconnect:
                return
            if _is_newcomer(visit) and (place := self._place(visit)):
                await visit.waiting_page(place)(scope, receive, send)
            else:
                await self._serve_page(visit, receive, send)

    def _place(self, visit: Visit) -> Place | None:
        oldest = list(islice(self._unanswered[visit.vote.key].values(), BUSY_REQUESTS))
        busy = len(oldest) == BUSY_REQUESTS and all(
            time.monotonic() - since >= BUSY_SECONDS for since in oldest
        )
        return place_in_queue(visit.vote.folders[0] / QUEUE_FILE, visit.ticket, busy=busy)

    async def _serve(self, visit: Visit, receive: Receive, send: Send) -> None:
        """Pass a request on. It counts as load from its last byte to the answer's first, so a slow client is none."""
        unanswered, form = self._unanswered[visit.vote.key], visit.form
        held: list[Message] = []

        async def receive_counting() -> Message:
            nonlocal form
            message, form = {"type": "http.request", "body": form} if form else await receive(), b""
            if visit.request.method == "POST" and not message.get("more_body"):
                unanswered.setdefault(visit, time.monotonic())
            return message

        async def send_counting(message: Message) -> None:
            unanswered.pop(visit, None)
            held.append(message)
            # Headers leave with the body: if this worker died in between, a proxy could not ask another.
            while held and message["type"] != "http.response.start":
                await send(held.pop(0))

        if form or visit.request.method == "GET":
            unanswered[visit] = time.monotonic()
        try:
            await self._app(visit.request.scope, receive_counting, send_counting)
        finally:
            unanswered.pop(visit, None)

    async def _serve_page(self, visit: Visit, receive: Receive, send: Send) -> None:
        """Pass a navigation on; send the waiting page instead of an answer that is late or reports an outage."""
        scope, started, replaced = visit.request.scope, False, False
        outage = scope[OUTAGE_KEY] = threading.Event()

        async def send_unless_replaced(message: Message) -> None:
            nonlocal started
            if message["type"] == "http.response.start":
                started = not (replaced or (outage.is_set() and message["status"] >= 500))
                if visit.path.startswith("/scrutins/") and visit.ticket:  # so that none is sent with a ballot
                    message["headers"] = [*message["headers"], visit.ticket_cookie(None)]
            if started:
                await send(message)

        serving = asyncio.create_task(self._serve(visit, receive, send_unless_replaced))
        await asyncio.wait([serving], timeout=DEADLINE_SECONDS)
        if serving.done():
            serving.result()  # a fault of the program is no reason to wait
        if not started:
            replaced = True
            await visit.waiting_page()(scope, receive, send)
        await serving  # its thread cannot be cancelled


def _visit_of(scope: Scope, receive: Receive) -> Visit | None:
    """Return a request as a visit to a vote; None if the waiting room has nothing to do with it."""
    name, path = split_path(scope.get("path", ""))
    if scope["type"] != "http" or path.startswith(_EXEMPT_PATHS):
        return None
    try:
        vote = find_vote(name) if name else root_vote()
    except OSError:  # the application reports it
        return None
    return Visit(Request(scope, receive), vote, path) if vote and vote.folders else None


def _is_repeatable_navigation(request: Request) -> bool:
    """Tell whether a browser will show the answer, and the waiting page could make the request again.

    It must not repeat another site's form, which would then seem to come from this one.
    """
    headers = request.headers
    length = headers.get("content-length", "")
    return "text/html" in headers.get("accept", "") and (
        request.method == "GET"
        or (
            request.method == "POST"
            and headers.get("origin") == settings.SITE_ADDRESS
            and headers.get("content-type") == "application/x-www-form-urlencoded"
            and "transfer-encoding" not in headers
            and length.isdecimal()
            and 0 < int(length) <= _MAX_FORM_BYTES
        )
    )


def _is_newcomer(visit: Visit) -> bool:
    """Tell whether a page is behind the queue. The session is not checked: a stale one opens only public pages."""
    has_session = visit.vote.cookie_name(settings.SESSION_COOKIE_NAME) in visit.request.cookies
    return visit.path in _SIGN_IN_PATHS or (visit.path in _PUBLIC_PATHS and not has_session)
