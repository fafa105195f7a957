# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves the trustees' page and API of every hosted election at `/trustee/<name>/`, from the moment it exists."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

from django.conf import settings
from django.http import Http404
from starlette.concurrency import run_in_threadpool
from starlette.responses import JSONResponse
from starlette.types import ASGIApp, Receive, Scope, Send

from evote.errors import EvoteError
from evote.web import create_trustee_app
from voting_site.desk.election_folders import SERVER, find_election
from voting_site.desk.hosted.election import HostedElection

_HEADERS = {"Cache-Control": "no-store", "Access-Control-Allow-Origin": "*"}


class TrusteeAppRouter:
    """An ASGI application, mounted at `/trustee/{name}`, that passes each request to its election's trustee app."""

    def __init__(self) -> None:
        self._apps: dict[tuple[Path, str], ASGIApp] = {}

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Answer a request; an unreadable election is 503, so that a trustee's page tries again."""
        try:
            app = await run_in_threadpool(self._find, scope["path_params"]["name"])
        except (EvoteError, OSError):
            app = _error(503, "StorageError", "The election cannot be read at the moment.")
        await app(scope, receive, send)

    def _find(self, name: str) -> ASGIApp:
        with suppress(Http404):
            if settings.DESK and HostedElection(desk_election := find_election(name)).is_managed:
                notes = desk_election.notes
                if notes.key_holder != SERVER:
                    key = (desk_election.folder, notes.zone)
                    if key not in self._apps:
                        self._apps[key] = create_trustee_app(desk_election.exchange)
                    return self._apps[key]
        return _error(404, "NotFound", "There is no such election.")


def _error(status: int, error: str, message: str) -> JSONResponse:
    return JSONResponse({"error": error, "check": "", "message": message}, status, _HEADERS)
