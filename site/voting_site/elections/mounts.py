# SPDX-License-Identifier: GPL-3.0-or-later
"""ASGI applications that find an election by the request's path, and pass the request to its web API or downloads."""

from __future__ import annotations

from collections.abc import Awaitable, Callable

from anyio import CapacityLimiter, to_thread
from starlette.responses import JSONResponse
from starlette.routing import Mount
from starlette.types import ASGIApp, Receive, Scope, Send

from evote.web._hosting.security_headers import HEADERS
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.elections.registry import SiteElection, log_failure, served_elections
from voting_site.votes import find_vote, root_vote

AppFinder = Callable[[SiteElection], Awaitable[ASGIApp]]


def election_mounts(folder: str, app_of: AppFinder) -> list[Mount]:
    """Return the routes `<folder>/<election>`, at the root and below each vote, that lead to `app_of` the election."""

    async def dispatch(scope: Scope, receive: Receive, send: Send) -> None:
        await (await _find_app(scope["path_params"], app_of))(scope, receive, send)

    return [Mount(f"{prefix}/{folder}/{{election}}", dispatch) for prefix in ("", "/e/{vote}")]


async def _find_app(names: dict[str, str], app_of: AppFinder) -> ASGIApp:
    """Return the application of the named election, or a refusal in the web API's form (WEB-6).

    The look-up reads a small file or two. That is quicker than a change of thread, so it runs in the event loop.
    """
    vote = None
    try:
        vote = find_vote(names["vote"]) if "vote" in names else root_vote()
        for served in served_elections(vote) if vote else ():
            if served.name == names["election"]:
                return await app_of(served)
    except ELECTION_FAILURES as error:
        if vote:
            log_failure(vote, error)
        sentence = "The service cannot answer now; send the same request again in a moment."
        return _refusal(503, "Unavailable", sentence, {"Retry-After": "2"})
    return _refusal(404, "NotFound", "No election is served at this address.", {})


def _refusal(status: int, name: str, sentence: str, headers: dict[str, str]) -> JSONResponse:
    return JSONResponse({"error": name, "check": "WEB-6", "message": sentence}, status, HEADERS | headers)


async def web_api_of(served: SiteElection) -> ASGIApp:
    """Return an election's web API. If its ballot box must be opened first, that takes a thread of its own."""
    return served.web_api_if_open() or await to_thread.run_sync(
        served.web_api, abandon_on_cancel=True, limiter=CapacityLimiter(1)
    )
