# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's ASGI application: Django pages, each election's web API, static files and background tasks."""

from __future__ import annotations

import gc
import os
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager

from django.core.wsgi import get_wsgi_application
from starlette.applications import Starlette
from starlette.exceptions import HTTPException
from starlette.middleware import Middleware
from starlette.responses import PlainTextResponse, Response
from starlette.routing import Mount
from starlette.staticfiles import StaticFiles
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from voting_site.serving.http_limits import limit_default_connections
from voting_site.serving.page_threads import PageThreads

limit_default_connections()
os.environ.setdefault("DJANGO_SETTINGS_MODULE", "voting_site.settings")
pages = PageThreads(get_wsgi_application(), threads=16)

import voting_site.urls  # noqa: E402, F401 - now, and not for the first voter
from evote.web import advancing  # noqa: E402
from evote.web._hosting.security_headers import CSP_HEADER, HEADERS, PUBLISHED_POLICY  # noqa: E402
from voting_site.backup.replaced_site import finish_own_removals  # noqa: E402
from voting_site.desk.hosted.rehearsal import remove_old_rehearsals  # noqa: E402
from voting_site.desk.hosted.scheduler import advancing_elections  # noqa: E402
from voting_site.desk.hosted.trustee_app_router import TrusteeAppRouter  # noqa: E402
from voting_site.elections.channel_changes import log_changed_settings  # noqa: E402
from voting_site.elections.committee_reports import reporting_to_committees  # noqa: E402
from voting_site.elections.integrity_alert_emails import run_in_background  # noqa: E402
from voting_site.elections.log_followers import following_logs  # noqa: E402
from voting_site.elections.mounts import election_mounts, web_api_of  # noqa: E402
from voting_site.elections.registry import SiteElection, proof_pool  # noqa: E402
from voting_site.health.worker import reporting_health  # noqa: E402
from voting_site.overload.waiting_room import WaitingRoom  # noqa: E402
from voting_site.sending.sender import sending_messages  # noqa: E402
from voting_site.serving.static_files import static_mounts  # noqa: E402
from voting_site.sign_in.sessions import periodic_cleanup  # noqa: E402
from voting_site.votes import REHEARSAL_PREFIX, split_path  # noqa: E402

INDEXED_PATHS = (
    "/",
    "/results/",
    "/advice/",
    "/program/",
    "/eligibility/",
    "/legal-notice/",
    "/personal-data/",
    "/accessibility/",
)
"""The only paths, within a vote, that search engines may index."""


class ResultDownloads(StaticFiles):
    """Serves the files published after the count: the minutes, result tables and archive of the public record."""

    headers = HEADERS | {"Cache-Control": "no-cache", CSP_HEADER: PUBLISHED_POLICY}

    async def check_config(self) -> None:
        """Skip Starlette's check that the folder of static files exists, since it may be created later."""

    async def get_response(self, path: str, scope: Scope) -> Response:
        """Return the requested static file or a plain-text error, with security and caching headers."""
        try:
            response = await super().get_response(path, scope)
        except HTTPException as error:
            response = PlainTextResponse(error.detail, error.status_code)
        response.headers.update(self.headers)
        if response.status_code >= 400:
            response.headers["Cache-Control"] = "no-store"
        return response


async def downloads_of(served: SiteElection) -> ASGIApp:
    """Return the application that serves an election's result files."""
    return ResultDownloads(directory=served.published, check_dir=False)


class NoIndexMiddleware:
    """ASGI middleware that tells search engines not to index the site, except for a few paths.

    Pages, PDFs and the public election record name candidates (R211-535).
    """

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass the request on, adding `X-Robots-Tag` to the response unless the path may be indexed."""

        async def send_with_noindex(message: Message) -> None:
            if message["type"] == "http.response.start":
                message["headers"] = [*message.get("headers", ()), (b"x-robots-tag", b"noindex, nofollow")]
            await send(message)

        vote, path = split_path(scope.get("path", ""))
        indexed = path in INDEXED_PATHS and not vote.startswith(REHEARSAL_PREFIX)
        await self._app(scope, receive, send if indexed else send_with_noindex)


@asynccontextmanager
async def lifespan(_: Starlette) -> AsyncIterator[None]:
    """Run the background tasks while the site is up: elections' steps, messages, publication, checks and clean-up."""
    async with AsyncExitStack() as stack:
        run_in_background(log_changed_settings)  # an election that hangs must not keep the site from starting
        await stack.enter_async_context(sending_messages())
        await stack.enter_async_context(periodic_cleanup())
        await stack.enter_async_context(reporting_to_committees())
        await stack.enter_async_context(following_logs())
        await stack.enter_async_context(advancing_elections())
        await stack.enter_async_context(advancing(remove_old_rehearsals, every=3600))
        await stack.enter_async_context(advancing(finish_own_removals, every=3600))
        await stack.enter_async_context(reporting_health())  # last, since it says that this worker is ready
        stack.callback(gc.set_threshold, *gc.get_threshold())
        gc.set_threshold(20_000)  # most of a request's objects are freed before a collection would visit them
        gc.freeze()  # or every full collection would walk through all imported modules
        stack.callback(gc.unfreeze)
        yield
    proof_pool().shutdown()


application = Starlette(
    lifespan=lifespan,
    middleware=[Middleware(NoIndexMiddleware), Middleware(WaitingRoom)],
    routes=[
        *static_mounts(),
        *election_mounts("vote", web_api_of),
        *election_mounts("published", downloads_of),
        Mount("/trustee/{name}", TrusteeAppRouter()),
        Mount("/", pages),
    ],
)
