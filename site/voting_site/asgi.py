# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole site under an ASGI server: pages, web APIs, static files, and the publication of ballots."""

from __future__ import annotations

import os
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from threading import Timer
from typing import Any

from a2wsgi import WSGIMiddleware
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from starlette.applications import Starlette
from starlette.exceptions import HTTPException
from starlette.middleware import Middleware
from starlette.middleware.gzip import GZipMiddleware
from starlette.responses import PlainTextResponse, Response
from starlette.routing import Mount
from starlette.staticfiles import StaticFiles
from starlette.types import ASGIApp, Message, Receive, Scope, Send

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "voting_site.settings")
pages: Any = WSGIMiddleware(get_wsgi_application(), workers=16)  # type: ignore[arg-type]

import voting_site.urls  # noqa: E402, F401 - now, and not for the first voter
from evote.web import publishing  # noqa: E402 - after Django is set up
from voting_site.accounts.sessions import forgetting  # noqa: E402
from voting_site.asset_digests import FOLDERS  # noqa: E402
from voting_site.ballot_boxes import make_api, places, proof_processes  # noqa: E402
from voting_site.desk.views import SECONDS_TO_RESTART, remove_what_was_left  # noqa: E402
from voting_site.office.integrity_scheduler import watching  # noqa: E402
from voting_site.security_headers import HEADERS, POLICY, PUBLISHED_POLICY  # noqa: E402

INDEXED = (
    "/",
    "/results/",
    "/advice/",
    "/program/",
    "/eligibility/",
    "/legal-notice/",
    "/personal-data/",
    "/accessibility/",
)

for waited in places():
    waited.wait_for_stores()


class Files(StaticFiles):
    """Files with the headers of pages: a download, or a program in a thread of its own, heeds none but its own.

    A browser keeps them for two minutes, so that the thread that encrypts need not fetch again what the page just
    has. Not for longer: after an upgrade, it refuses an old program by its digest.
    """

    headers = HEADERS | {"Cache-Control": "max-age=120"}

    async def check_config(self) -> None:
        """Accept a folder that is not there yet."""

    async def get_response(self, path: str, scope: Scope) -> Response:
        """Return a file, or why not."""
        try:
            response = await super().get_response(path, scope)
        except HTTPException as error:
            response = PlainTextResponse(error.detail, error.status_code)
        response.headers.update(self.headers)
        if response.status_code >= 400:
            response.headers["Cache-Control"] = "no-store"
        elif path.endswith(".woff2"):  # or every page would change its font before the reader's eyes
            response.headers["Cache-Control"] = "max-age=86400"
        return response


class Downloads(Files):
    """What is published after the count."""

    headers = HEADERS | {
        "Cache-Control": "no-cache",
        POLICY: PUBLISHED_POLICY,
    }


class Unindexed:
    """Closes all but a few pages to search engines: candidates are named in pages, PDFs and the record (R211-535)."""

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Answer a request."""

        async def marked(message: Message) -> None:
            if message["type"] == "http.response.start":
                message["headers"] = [*message.get("headers", ()), (b"x-robots-tag", b"noindex, nofollow")]
            await send(message)

        await self._app(scope, receive, send if scope.get("path") in INDEXED else marked)


@asynccontextmanager
async def lifespan(_: Starlette) -> AsyncIterator[None]:
    """Publish ballots, check integrity and forget old sessions as long as the site runs."""
    async with AsyncExitStack() as stack:
        await stack.enter_async_context(forgetting())
        await stack.enter_async_context(watching())
        if settings.DESK:  # an election that has come back leaves a folder behind
            later = Timer(SECONDS_TO_RESTART + 5, remove_what_was_left)
            later.start()
            stack.callback(later.cancel)
        for place in places():
            await stack.enter_async_context(publishing(place.box))
        yield
    proof_processes().shutdown()


application = Starlette(
    lifespan=lifespan,
    middleware=[Middleware(Unindexed)],
    routes=[
        *(Mount(f"/vote/{place.name}", make_api(place)) for place in places()),
        *(
            Mount(f"/published/{place.name}", Downloads(directory=place.published, check_dir=False))
            for place in places()
        ),
        *(
            Mount(f"/static/{name}", GZipMiddleware(Files(directory=folder)))
            for name, folder in FOLDERS.items()
        ),
        Mount("/", pages),
    ],
)
