# SPDX-License-Identifier: GPL-3.0-or-later
"""Building the web API's FastAPI application: routes, error handlers, request limits and response headers.

The box is called only once a body is complete, so a slow client ties up no thread. Voters and look-ups in the log have
separate, bounded thread pools, so look-ups never take threads from voters.

Spec: WEB
"""

from __future__ import annotations

import logging
from collections.abc import Iterable
from contextlib import AbstractAsyncContextManager, suppress
from functools import partial
from importlib.metadata import version
from typing import TYPE_CHECKING, Final

import anyio
from fastapi import FastAPI
from fastapi.exceptions import RequestValidationError
from starlette.datastructures import Headers, MutableHeaders
from starlette.exceptions import HTTPException
from starlette.types import ASGIApp, Lifespan, Message, Receive, Scope, Send

from evote._core.record.ballot import Ballot
from evote.ballot.receipt_qr_code import base_url
from evote.board.api import Board
from evote.errors import EvoteError, ParameterError
from evote.office.box.service import BallotBox
from evote.storage.file_location_type import LocationLike
from evote.web import api_routes
from evote.web._board.box import BoardBox
from evote.web._board.record_box import RecordBox
from evote.web.arrival import arrived_now
from evote.web.background_ballot_publisher import publishing
from evote.web.errors import (
    BodyTooLarge,
    BodyTooSlow,
    LengthRequired,
    RequestRefused,
    ServiceFailed,
    error_response,
    handle_error,
)
from evote.web.record_files import open_amendment, open_record_file, record_to_serve
from evote.web.route_dependencies import Hook, Service, parse_origins

if TYPE_CHECKING:
    from fastapi.telemetry import TelemetryConfig

_PREFIX: Final = "/v1"


SILENT: Final[TelemetryConfig] = {
    "tracing": False,
    "metrics": False,
    "logs": False,
    "operation_spans": False,
    "auto_configure": False,
}
"""Pass this as `FastAPI(telemetry=…)`; otherwise traces and logs would record who voted and when."""
log = logging.getLogger("evote.web")
_SMALL_BODY: Final = 4 << 10
_BALLOT_PATHS: Final = (f"{_PREFIX}/ballot", f"{_PREFIX}/receipt")
_SLOWEST_UPLOAD: Final = 4000  # bytes a second, as in the browser client
_LINGER_SECONDS: Final = 2.0
_HEADERS: Final = {
    "Cache-Control": "no-store",
    "Content-Security-Policy": "default-src 'none'; frame-ancestors 'none'",
    "Referrer-Policy": "no-referrer",
    "X-Content-Type-Options": "nosniff",
}


def create_app(
    box: BallotBox | Board,
    *,
    authenticate: Hook,
    host: str,
    bureau: Hook | None = None,
    record: LocationLike | None = None,
    origins: Iterable[str] = (),
    sequencer: bool = False,
    threads: int = 8,
    body_seconds: float = 10.0,
) -> FastAPI:
    """Create the web API of a ballot box, to serve on its own or mount in another application.

    Args:
        box: A `Board`, or a ballot box that stays open as long as the application is used. A board serves its own
            record, and is advanced by the requests (BBD-12).
        authenticate: Given the request, returns the voter's id on the roll, or raises `NotSignedIn`. A plain
            function is called in a worker thread.
        host: The host name, with a port and a path if needed, as in `club.example.org/votes/agm`. A receipt's `url`
            leads to `/r` below it, where you serve a page that checks references.
        bureau: Given the request, returns the committee member's id, or raises `BureauOnly`. Without it, nobody can
            read the committee's data until the vote is closed.
        record: The record to serve, in any storage; by default only its amendments are served.
        origins: Other origins whose pages may vote for the signed-in user, such as `https://app.example.org`. Pages
            of any other are refused whatever needs a sign-in, even if your CORS middleware admits them (WEB-4).
        sequencer: Publish in the background. This uses the application's lifespan, which does not run when it is
            mounted; in that case use `publishing` in the parent's lifespan.
        threads: The maximum number of concurrent casts. Reads have as many threads of their own.
        body_seconds: Time for a request's body to arrive; it is extended while a large ballot keeps coming (WEB-3).

    Raises:
        ParameterError: `host` is not such an address (REF-8), `origins` is no list of origins (WEB-4), `record` is
            not the box's record or a copy of it (WEB-5), or a board is given with `record` or `sequencer`.

    Spec: WEB
    """
    if isinstance(box, Board):
        if record is not None or sequencer:
            raise ParameterError(
                "A board serves its own record and publishes by itself; leave out `record` and `sequencer`.",
                check="BBD-12",
            )
        return create_board_app(
            BoardBox(box),
            authenticate=authenticate,
            host=host,
            bureau=bureau,
            origins=origins,
            threads=threads,
            body_seconds=body_seconds,
        )
    address = base_url(host)
    allowed = parse_origins(origins)
    opener = partial(open_amendment, box)
    if record is not None:
        opener = partial(open_record_file, record_to_serve(box, record))
    service = Service(box, authenticate, bureau, address, opener, threads, allowed)
    return _application(
        service, body_seconds, Ballot.max_bytes, partial(_publishing, box) if sequencer else None
    )


def create_board_app(
    box: BoardBox | RecordBox,
    *,
    authenticate: Hook,
    host: str,
    bureau: Hook | None = None,
    origins: Iterable[str] = (),
    threads: int = 8,
    body_seconds: float = 10.0,
) -> FastAPI:
    """Do as `create_app` does, for the library's own callers, whose pages share the box with its API."""
    allowed = parse_origins(origins)
    service = Service(box, authenticate, bureau, base_url(host), box.open_record_file, threads, allowed)
    ballot_bytes = min(Ballot.max_bytes, max(box.largest_ballot, _SMALL_BODY))
    return _application(service, body_seconds, ballot_bytes, None)


def _application(
    service: Service, body_seconds: float, ballot_bytes: int, lifespan: Lifespan[FastAPI] | None
) -> FastAPI:
    app = FastAPI(
        title="evote",
        summary="A ballot box for verifiable elections: evote/1.",
        version=version("evote"),
        lifespan=lifespan,
        openapi_url=f"{_PREFIX}/openapi.json",
        docs_url=None,  # these pages load third-party scripts
        redoc_url=None,
        redirect_slashes=False,
        generate_unique_id_function=lambda route: route.name,
        telemetry=SILENT,
    )
    app.state.service = service
    for router in (api_routes.voter_router, api_routes.public_router, api_routes.file_router):
        app.include_router(router, prefix=_PREFIX)
    for kind in (EvoteError, HTTPException, RequestValidationError):
        app.add_exception_handler(kind, handle_error)
    app.add_middleware(BodyLimits, seconds=body_seconds, ballot_bytes=ballot_bytes)
    app.add_middleware(ResponseGuard)  # outermost
    return app


def _publishing(box: BallotBox, _: FastAPI) -> AbstractAsyncContextManager[None]:
    return publishing(box)


class ResponseGuard:
    """Middleware that adds HTTP security headers (WEB-7), and answers an unexpected exception with status 500.

    Only the class of such an exception is logged, because its message could contain a voter's id. Under WSGI it
    also refuses a chunked body, which would be read as empty.

    Spec: WEB-2, WEB-6, WEB-7
    """

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Handle an ASGI connection, adding security headers and answering an unexpected exception with status 500."""
        if scope["type"] != "http":
            await self._app(scope, receive, send)
            return
        started, is_wsgi = False, "wsgi_environ" in scope  # from a2wsgi
        app = error_response(LengthRequired()) if is_wsgi and _lacks_length(scope) else self._app

        async def send_with_headers(message: Message) -> None:
            nonlocal started
            if message["type"] == "http.response.start":
                started = True
                headers = MutableHeaders(scope=message)
                for name, value in _HEADERS.items():
                    headers.setdefault(name, value)
                if is_wsgi:  # PEP 3333 leaves this header to the server
                    del headers["Connection"]
            await send(message)

        try:
            await app(scope, receive, send_with_headers)
        except Exception as error:  # noqa: BLE001 - whatever it is, its text must not get into a log
            log.error("A request failed: %s.", type(error).__name__)  # noqa: TRY400 - no traceback
            if not started:
                await error_response(ServiceFailed())(scope, receive, send_with_headers)


def _lacks_length(scope: Scope) -> bool:
    headers = Headers(scope=scope)
    return "transfer-encoding" in headers and not headers.get("content-length")


class BodyLimits:
    """Middleware that reads a request's whole body, within size and time limits, before calling the application.

    Spec: WEB-2, WEB-3
    """

    def __init__(
        self,
        app: ASGIApp,
        seconds: float,
        ballot_bytes: int = Ballot.max_bytes,
        other_bytes: int = _SMALL_BODY,
    ) -> None:
        self._app = app
        self._other_bytes = other_bytes
        self._ballot_bytes = ballot_bytes
        self._seconds = seconds

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Handle an ASGI connection, reading an HTTP request's whole body within the limits before passing it on."""
        if scope["type"] != "http":
            await self._app(scope, receive, send)
            return
        limit = self._ballot_bytes if scope["path"].endswith(_BALLOT_PATHS) else self._other_bytes
        try:
            body = await self._read(scope, receive, limit)
        except RequestRefused as error:
            await _refuse(error, scope, receive, send)
            return
        if body is None:
            return
        waiting = [body]

        async def replay() -> Message:
            if waiting:
                return {"type": "http.request", "body": waiting.pop(), "more_body": False}
            return await receive()

        with arrived_now():
            await self._app(scope, replay, send)

    async def _read(self, scope: Scope, receive: Receive, limit: int) -> bytes | None:
        """Return the request's body, or None if the client disconnects.

        Raises `BodyTooLarge` (WEB-2) or `BodyTooSlow` (WEB-3).
        """
        declared = Headers(scope=scope).get("content-length", "")
        if declared.isascii() and declared.isdigit() and int(declared[:20]) > limit:
            raise BodyTooLarge
        body = bytearray()
        try:
            with anyio.fail_after(self._seconds) as waiting:
                while True:
                    message = await receive()
                    if message["type"] != "http.request":
                        return None
                    body += (chunk := message.get("body", b""))
                    extended = waiting.deadline + len(chunk) / _SLOWEST_UPLOAD
                    waiting.deadline = min(extended, anyio.current_time() + self._seconds)
                    if len(body) > limit:
                        raise BodyTooLarge
                    if not message.get("more_body", False):
                        return bytes(body)
        except TimeoutError:
            raise BodyTooSlow from None


async def _refuse(error: RequestRefused, scope: Scope, receive: Receive, send: Send) -> None:
    """Send an HTTP error at once, then drain the request: a client cut off while sending would miss the response."""
    found = error_response(error)
    await send({"type": "http.response.start", "status": found.status_code, "headers": found.raw_headers})
    await send({"type": "http.response.body", "body": bytes(found.body), "more_body": True})
    if "expect" not in Headers(scope=scope):  # a client waiting for 100 Continue sends no body
        with (
            anyio.move_on_after(_LINGER_SECONDS),
            suppress(BodyTooSlow),
        ):  # a WSGI server says so of a cut upload
            while (await receive()).get("more_body", False):
                pass
    await send({"type": "http.response.body", "body": b"", "more_body": False})
