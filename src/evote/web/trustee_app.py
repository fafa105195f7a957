# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustees' web API and page: an ASGI application over an `Exchange` or a `Board`.

A process serves four requests of one participant at a time; the others wait.

RMT-2: The trustee's page computes in workers, uses fixed windows for secret exponents, and makes no number above 2^20
bits. It warns if the device would be slow to make a key.

Spec: RMT-13, RMT-14, RMT-17, RMT-27
"""

from __future__ import annotations

import inspect
import json
import logging
import threading
from collections import defaultdict
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus
from importlib.metadata import version
from typing import Annotated, Any, Final, TypeVar

import anyio
from anyio.to_thread import run_sync
from fastapi import APIRouter, Depends, FastAPI
from fastapi.exceptions import RequestValidationError
from starlette.background import BackgroundTask
from starlette.datastructures import MutableHeaders
from starlette.exceptions import HTTPException
from starlette.requests import ClientDisconnect, Request
from starlette.responses import HTMLResponse, JSONResponse, Response
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from evote._core.encoding.base64url import decode_base64url
from evote._core.record.key_share import KeyShareFile
from evote._core.record.tally import DecryptionShare
from evote.board.api import Board
from evote.errors import EncodingError, EvoteError
from evote.languages import LANGUAGES, Language, translate
from evote.office.remote.exchange import Exchange
from evote.office.remote.refusal import ExchangeRefusal, missing_token
from evote.software import read_trustee_page
from evote.web._board.exchange import BoardExchange
from evote.web.app import SILENT, ResponseGuard
from evote.web.errors import BodyTooLarge, BodyTooSlow, NotFound, Unavailable, handle_error
from evote.web.file_response import OpenFileResponse
from evote.web.own_copy_instructions import INSTRUCTIONS_POLICY, INSTRUCTIONS_STYLE, render_instructions
from evote.web.route_dependencies import Hook
from evote.web.served_interfaces import ServedExchange, ServedSeat

log = logging.getLogger("evote.web")
_Result = TypeVar("_Result")
_MAX_KEY_BYTES: Final = 32 << 20
_MAX_MESSAGE_BYTES: Final = 8 << 20
_MAX_REMARKS_BYTES: Final = 128 << 10
_BODY_SECONDS: Final = 300.0  # megabytes, over a home connection; only for those who have a token
_WAIT_SECONDS, _POLL_SECONDS = 10.0, 0.05
_DATABASE_POLL_SECONDS: Final = 0.5
_READ_ATTEMPTS: Final = 3
_THREADS: Final = 16
_REQUESTS_EACH: Final = 4  # at once, so that one link cannot take every thread, or fill memory with bodies
_ERRORS: Final = {
    "unknown": ("NotSignedIn", HTTPStatus.UNAUTHORIZED),
    "forbidden": ("Forbidden", HTTPStatus.FORBIDDEN),
    "absent": ("NotFound", HTTPStatus.NOT_FOUND),
    "conflict": ("Conflict", HTTPStatus.CONFLICT),
    "replaced": ("AttemptReplaced", HTTPStatus.GONE),
    "too-large": ("BodyTooLarge", HTTPStatus.REQUEST_ENTITY_TOO_LARGE),
    "invalid": ("Invalid", HTTPStatus.UNPROCESSABLE_ENTITY),
}
_PREFLIGHT_HEADERS: Final = {
    "Access-Control-Allow-Methods": "GET, PUT, POST",
    "Access-Control-Allow-Headers": "Authorization, Content-Type, Accept-Language",
    "Access-Control-Max-Age": "7200",
}
# The page has its own content security policy, which cannot say who may frame it.
_PAGE_HEADERS: Final = {
    "Content-Security-Policy": "frame-ancestors 'none'",
    "Cross-Origin-Opener-Policy": "same-origin",
    "X-Frame-Options": "DENY",
    "X-Robots-Tag": "noindex",
}


def create_trustee_app(
    exchange: Exchange | Board, authenticate: Hook | None = None, on_post: Callable[[], object] | None = None
) -> FastAPI:
    """Create the trustees' page (at `/`) and web API (below `/v1`), to serve or mount.

    A participant's link is the page's address, `#` and their token. If the key meeting was opened with `own_copy`, that
    address shows only how to save and check the page, which is always offered at `/trustee.html`.
    It advances the election after each post. For what is due by the clock, use `advancing`.

    Args:
        exchange: The hosted election, or a `Board`. A board's tokens come from `Board.issue_token`, and requests
            advance it. In mode REAL its trustees use their own copy of the page (BBD-10).
        authenticate: Given the request, returns a participant's id, or raises `NotSignedIn`; by default the bearer
            token is given to `Exchange.identify`. Any origin may call the API, so a hook must not rely on cookies.
        on_post: Called in a worker thread after each post, once the election has advanced.

    Spec: RMT-17
    """
    served: ServedExchange = BoardExchange(exchange) if isinstance(exchange, Board) else exchange
    return _create_app(_Service(served, authenticate, on_post))


def passive_trustee_app(exchange: Exchange) -> FastAPI:
    """Create the same application, but leave every step to a scheduler: a count would hold up a WSGI worker."""
    return _create_app(_Service(exchange, None, None, advances=False))


def shared_trustee_app(exchange: ServedExchange) -> FastAPI:
    """Create the same application for a vote in a database, which waiting requests ask less often than a disk."""
    return _create_app(_Service(exchange, None, None, poll_seconds=_DATABASE_POLL_SECONDS))


def _create_app(service: _Service) -> FastAPI:
    app = FastAPI(
        title="evote trustees",
        version=version("evote"),
        openapi_url=None,
        redirect_slashes=False,
        telemetry=SILENT,
    )
    app.state.trustees = service
    app.include_router(trustee_router)
    app.add_exception_handler(ExchangeRefusal, _handle_refusal)
    for kind in (EvoteError, HTTPException, RequestValidationError):
        app.add_exception_handler(kind, handle_error)
    app.add_middleware(ResponseGuard)
    app.add_middleware(_AnyOrigin)  # outermost, so that a page on another host can read every error
    return app


@dataclass
class _Service:
    """The hosted election and the hooks that the routes share; `create_trustee_app` describes them."""

    exchange: ServedExchange
    authenticate: Hook | None
    on_post: Callable[[], object] | None
    advances: bool = True
    poll_seconds: float = _POLL_SECONDS
    _queued: threading.Lock = field(default_factory=threading.Lock)
    _advancing: threading.Lock = field(default_factory=threading.Lock)
    _threads: anyio.CapacityLimiter = field(default_factory=lambda: anyio.CapacityLimiter(_THREADS))
    turns: defaultdict[str, anyio.Semaphore] = field(
        default_factory=lambda: defaultdict(partial(anyio.Semaphore, _REQUESTS_EACH))
    )

    async def call(self, function: Callable[..., _Result], *arguments: object) -> _Result:
        """Call the library in a worker thread. An error that is not a refusal is the server's, and says "try again".

        Files can change while they are being read, so such a call is first repeated here; every call may be.
        """
        for attempts_left in reversed(range(_READ_ATTEMPTS)):
            try:
                return await run_sync(partial(function, *arguments), limiter=self._threads)
            except ExchangeRefusal:
                raise
            except (EvoteError, OSError) as error:  # repeated, then `Unavailable`: never a verdict
                if not attempts_left:
                    log.error("A trustee's request failed: %s", error)  # noqa: TRY400
        raise Unavailable

    def written(self) -> Response:
        """Return the response to a post, after which the election advances."""
        task = BackgroundTask(self._advance) if self.advances else None
        return Response(status_code=HTTPStatus.NO_CONTENT, background=task)

    def _advance(self) -> None:
        """Advance the election. During a long step, one call waits for it, on behalf of all posts made meanwhile."""
        if not self._queued.acquire(blocking=False):
            return
        with self._advancing:
            self._queued.release()
            try:
                self.exchange.advance()
                if self.on_post:
                    self.on_post()
            except Exception as error:  # noqa: BLE001 - the response is sent; the text may hold anything
                log.error("The election could not advance after a post: %s.", type(error).__name__)  # noqa: TRY400


async def _service(request: Request) -> _Service:
    service: _Service = request.app.state.trustees
    return service


Service = Annotated[_Service, Depends(_service)]


async def _seat(request: Request, service: Service) -> ServedSeat:
    """Authenticate a request, before any of its body is read."""
    exchange, hook = service.exchange, service.authenticate
    if hook is None:
        scheme, _, token = request.headers.get("authorization", "").partition(" ")
        if scheme.lower() != "bearer":
            raise missing_token()
        return await service.call(lambda: exchange.seat(exchange.identify(token.strip())))
    found: Awaitable[str] | str = await run_sync(hook, request)
    return await service.call(exchange.seat, await found if inspect.isawaitable(found) else found)


async def _caller(service: Service, seat: Annotated[ServedSeat, Depends(_seat)]) -> AsyncIterator[ServedSeat]:
    """Make a participant's request wait, with its body unread, while they have too many under way."""
    async with service.turns[seat.participant.id]:
        yield seat


Caller = Annotated[
    ServedSeat, Depends(_caller, scope="function")
]  # the turn ends before the election advances
trustee_router = APIRouter()


def _language(request: Request) -> Language:
    """Return the first language of the request's Accept-Language that the library speaks; English if none."""
    wanted = (item.strip()[:2].lower() for item in request.headers.get("accept-language", "").split(","))
    return next((language for code in wanted for language in LANGUAGES if language == code), "en")


async def _handle_refusal(request: Request, error: Any) -> JSONResponse:
    """Return the JSON response for an `ExchangeRefusal`, in the form of WEB-6."""
    name, status = _ERRORS[error.kind]
    content = {"error": name, "check": error.check, "message": translate(_language(request), error)}
    return JSONResponse(content, status, {"WWW-Authenticate": "Bearer"} if error.kind == "unknown" else None)


async def _read_body(request: Request, limit: int) -> bytes:
    """Return a request's body, or raise `BodyTooLarge` (WEB-2) or `BodyTooSlow` (WEB-3)."""
    declared = request.headers.get("content-length", "")
    if declared.isascii() and declared.isdigit() and int(declared[:20]) > limit:
        raise BodyTooLarge
    body = bytearray()
    try:
        with anyio.fail_after(_BODY_SECONDS):
            async for chunk in request.stream():
                body += chunk
                if len(body) > limit:
                    raise BodyTooLarge
    except (TimeoutError, ClientDisconnect):
        raise BodyTooSlow from None
    return bytes(body)


async def _read_texts(request: Request, limit: int) -> dict[str, str]:
    """Return a request's body, which must be a JSON object whose values are strings."""
    body = await _read_body(request, limit)
    found = None
    # Nothing nested is valid, and parsing it could take fifty times its size; text may hold brackets, but is short.
    if len(body) <= _MAX_REMARKS_BYTES or (b"[" not in body and body.count(b":") < 10):
        with suppress(ValueError, RecursionError):
            found = json.loads(body.decode())
    if not isinstance(found, dict) or not all(isinstance(value, str) for value in found.values()):
        raise _not_understood()
    return found


def _not_understood() -> ExchangeRefusal:
    return ExchangeRefusal("The request is not understood.", check="ENC-5")


def _bytes(data: bytes) -> Response:
    return Response(data, media_type="application/octet-stream")


def _index(sender: str) -> int:
    """Return the index of the participant whom a path names."""
    if len(sender) != 1 or sender not in "123456789":
        raise NotFound
    return int(sender)


@trustee_router.get("/")
async def trustee_page(request: Request, service: Service) -> Response:
    """The trustees' page, byte for byte as released; if they use their own copy, only the instructions."""
    if await service.call(service.exchange.uses_own_copy):
        headers = _PAGE_HEADERS | {"Content-Security-Policy": INSTRUCTIONS_POLICY}
        return HTMLResponse(render_instructions(_language(request)), headers=headers)
    return HTMLResponse(await service.call(read_trustee_page), headers=_PAGE_HEADERS)


@trustee_router.get("/instructions.css")
async def instructions_style() -> Response:
    """The style of the instructions, as a file, since a host's own policy may forbid inline styles."""
    return Response(INSTRUCTIONS_STYLE, media_type="text/css")


@trustee_router.get("/trustee.html")
async def download_page(service: Service) -> Response:
    """The trustees' page as a file to save. It is not typed as HTML, so no browser runs it and no proxy edits it."""
    response = _bytes(await service.call(read_trustee_page))
    response.headers["Content-Disposition"] = 'attachment; filename="trustee.html"'
    return response


@trustee_router.get("/v1/state")
async def get_state(request: Request, service: Service, seat: Caller) -> Response:
    """The election's stage and the caller's duties."""
    return JSONResponse(await service.call(seat.state, _language(request)))


@trustee_router.get("/v1/files")
async def list_files(service: Service, seat: Caller) -> Response:
    """The size and tag of each file that trustees may read."""
    files = await service.call(seat.files)
    return JSONResponse({name: {"size": size, "tag": tag} for name, (size, tag) in files.items()})


@trustee_router.get("/v1/files/{name:path}")
async def get_file(name: str, service: Service, seat: Caller) -> Response:
    """One of these files."""
    return OpenFileResponse(await service.call(seat.open_file, name), "application/octet-stream", {})


@trustee_router.post("/v1/attendance")
async def export_attendance(service: Service, seat: Caller) -> Response:
    """The committee's list, in an election with voting codes. It is a POST because the export is logged."""
    return Response(await service.call(seat.export_attendance), media_type="text/csv; charset=utf-8")


@trustee_router.put("/v1/inbox/{path:path}")
async def put_inbox_file(path: str, request: Request, service: Service, seat: Caller) -> Response:
    """Post a file of the caller's, as `<name>`, or of a given trustee's, as `<trustee>/<name>`."""
    trustee, _, name = path.rpartition("/")
    data = await _read_body(request, DecryptionShare.max_bytes)
    await service.call(partial(seat.post_file, name, data, trustee=trustee))
    return service.written()


@trustee_router.put("/v1/key")
async def put_key(request: Request, service: Service, seat: Caller) -> Response:
    """Bring the public files of a key that was made on the committee's laptop."""
    texts = await _read_texts(request, _MAX_KEY_BYTES)
    try:
        files = {name: decode_base64url(text) for name, text in texts.items()}
    except (EncodingError, ValueError):
        raise _not_understood() from None
    await service.call(seat.post_key, files)
    return service.written()


@trustee_router.get("/v1/share")
async def get_share(service: Service, seat: Caller, keys: str = "") -> Response:
    """The caller's encrypted share file."""
    return _bytes(await service.call(seat.read_share, keys))


@trustee_router.put("/v1/share")
async def put_share(request: Request, service: Service, seat: Caller) -> Response:
    """Store the caller's encrypted share file."""
    await service.call(seat.store_share, await _read_body(request, KeyShareFile.max_bytes))
    return service.written()


@trustee_router.get("/v1/minutes/{version}")
async def get_minutes(version: str, request: Request, service: Service, seat: Caller) -> Response:
    """The minutes as a document: `draft` while they await signatures, and `final` once the log has ended."""
    if version not in ("draft", "final"):
        raise NotFound
    document = await service.call(partial(seat.read_minutes, _language(request), draft=version == "draft"))
    media_type = "application/pdf" if document.startswith(b"%PDF") else "text/html"
    return Response(document, media_type=media_type, headers={"Content-Disposition": "attachment"})


@trustee_router.post("/v1/remarks")
async def post_remarks(request: Request, service: Service, seat: Caller) -> Response:
    """Replace the caller's remarks for the minutes."""
    fields = await _read_texts(request, _MAX_REMARKS_BYTES)
    if fields.keys() != {"text"}:
        raise _not_understood()
    await service.call(seat.post_remarks, fields["text"])
    return service.written()


@trustee_router.post("/v1/end")
async def post_end(service: Service, seat: Caller) -> Response:
    """Let the log end once a quorum has signed the minutes."""
    await service.call(seat.end_log)
    return service.written()


@trustee_router.get("/v1/circle/invitation")
async def get_invitation(service: Service, seat: Caller) -> Response:
    """The invitation to the last attempt at key generation."""
    return _bytes(await service.call(seat.invitation))


@trustee_router.post("/v1/circle/invitation")
async def post_invitation(service: Service, seat: Caller) -> Response:
    """Start a new attempt."""
    await service.call(seat.restart_attempt)
    return service.written()


@trustee_router.get("/v1/circle/{attempt}/{round_name}")
async def get_senders(
    request: Request, attempt: str, round_name: str, service: Service, seat: Caller, wait: str = ""
) -> Response:
    """Who has posted in a round; with `wait=1`, once it is complete, somebody has refused, or time is up."""
    environ = request.scope.get(
        "wsgi_environ"
    )  # from a2wsgi; without threads, waiting would hold up a whole worker
    may_wait = wait == "1" and (environ is None or environ.get("wsgi.multithread"))
    deadline = anyio.current_time() + (_WAIT_SECONDS if may_wait else 0)
    while True:  # polled, since the post may reach another process
        senders, is_over = await service.call(seat.senders, attempt, round_name)
        if is_over or anyio.current_time() >= deadline:
            return JSONResponse(senders)
        await anyio.sleep(service.poll_seconds)


@trustee_router.get("/v1/circle/{attempt}/{round_name}/{sender}")
async def get_message(attempt: str, round_name: str, sender: str, service: Service, seat: Caller) -> Response:
    """One participant's message for a round."""
    return _bytes(await service.call(seat.read_message, attempt, round_name, _index(sender)))


@trustee_router.put("/v1/circle/{attempt}/{round_name}/{sender}")
async def put_message(
    attempt: str, round_name: str, sender: str, request: Request, service: Service, seat: Caller
) -> Response:
    """Post the caller's message for a round."""
    message = await _read_body(request, _MAX_MESSAGE_BYTES)
    await service.call(seat.post_message, attempt, round_name, _index(sender), message)
    return service.written()


class _AnyOrigin:
    """Middleware that lets a page from any host, or a saved file, call the API; never with cookies.

    Spec: RMT-14
    """

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        async def send_to_any_origin(message: Message) -> None:
            if message["type"] == "http.response.start":
                MutableHeaders(scope=message)["Access-Control-Allow-Origin"] = "*"
            await send(message)

        app = self._app
        if scope["type"] == "http" and scope["method"] == "OPTIONS":
            app = Response(status_code=HTTPStatus.NO_CONTENT, headers=_PREFLIGHT_HEADERS)
        await app(scope, receive, send_to_any_origin)
