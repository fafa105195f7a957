# SPDX-License-Identifier: GPL-3.0-or-later
"""Mounts the router of `Elections` in a WSGI, ASGI or Django site, and asks that site who is signed in."""

from __future__ import annotations

import asyncio
import inspect
import os
from collections.abc import Callable, Iterable, Iterator
from itertools import chain
from typing import Any, Final
from urllib.parse import quote, unquote
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from anyio.to_thread import run_sync
from starlette.concurrency import iterate_in_threadpool
from starlette.requests import Request
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from evote._internal.host_process import is_under_gevent
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.web.elections.greenlet_loop import greenlet_loop
from evote.web.elections.mounted_election import VOTER
from evote.web.elections.organiser.access import GRANTED, Organisers, granted, is_for_organiser
from evote.web.elections.router import is_personal
from evote.web.errors import BodyTooSlow, Unavailable, error_response

Authenticate = Callable[[Any], object]
_BUFFERED_BYTES: Final = 1 << 20
_TASK: Final = "evote.task"
_VISITOR: Final = "evote.visitor"
_running: set[asyncio.Task[Any]] = set()
"""The tasks that answer WSGI requests. An event loop holds them only weakly."""


def _voter_id(answer: object) -> str:
    """Return what `authenticate` answered, as an id or "". Nothing is converted: 401 or True would become a voter."""
    if not answer:
        return ""
    if not isinstance(answer, str):
        raise TypeError(
            f"authenticate returned {type(answer).__name__}; return the voter's id on the roll as text, or None."
        )
    return answer


def _log_wrong_mount(prefix: str) -> None:
    log_for_operator(
        f"The votes are mounted elsewhere than at {prefix}/, to which their url makes every link lead."
    )


def asgi_app(
    router: ASGIApp, prefix: str, authenticate: Authenticate, organisers: Organisers | None
) -> ASGIApp:
    """Return an application to mount at `prefix`, or to serve on its own."""

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] == "websocket":
            await send({"type": "websocket.close"})
        if scope["type"] != "http":
            return
        # A proxy may have removed the prefix, or a part of it.
        mount = (
            unquote(prefix) if scope["path"].startswith(f"{unquote(prefix)}/") else scope.get("root_path", "")
        )
        path, answer = scope["path"].removeprefix(mount), None
        if is_personal(path):
            if mount != unquote(prefix):
                _log_wrong_mount(prefix)
            answer = await _awaited(await run_sync(authenticate, Request(scope)))
        own: dict[str, object] = {"path": path, "root_path": "", VOTER: _voter_id(answer)}
        if organisers and is_for_organiser(path):
            answers = await run_sync(organisers.ask, Request(scope), path)
            own[GRANTED] = granted(answers and {name: await _awaited(one) for name, one in answers.items()})
        await router({**scope, **own}, receive, send)

    return app


async def _awaited(answer: object) -> object:
    return await answer if inspect.isawaitable(answer) else answer


class _Bridge:
    """Passes WSGI requests to the router, whose event loop starts with the first one, and so after any fork."""

    def __init__(self, router: ASGIApp, authenticate: Authenticate, organisers: Organisers | None) -> None:
        from a2wsgi import ASGIMiddleware

        self._authenticate, self._organisers = authenticate, organisers

        async def app(scope: Scope, receive: Receive, send: Send) -> None:
            environ = scope["wsgi_environ"]
            if task := asyncio.current_task():
                environ[_TASK] = task
                _running.add(task)
                task.add_done_callback(_running.discard)

            async def receive_until_cut() -> Message:
                message = await receive()
                if (
                    message.get("more_body") and not message["body"]
                ):  # a2wsgi would repeat this without a pause
                    raise BodyTooSlow
                return message

            await router({**scope, **environ[_VISITOR]}, receive_until_cut, send)

        self._middleware = ASGIMiddleware(app)  # type: ignore[arg-type]

    def __call__(
        self,
        environ: WSGIEnvironment,
        start_response: StartResponse,
        path: str,
        request: object,
    ) -> Iterable[bytes]:
        """Answer for a path below `url`. The host is asked in the request's own thread, where its session is."""
        visitor: dict[str, object] = {
            VOTER: _voter_id(self._authenticate(request)) if is_personal(path) else ""
        }
        if self._organisers and is_for_organiser(path):
            visitor[GRANTED] = granted(self._organisers.ask(request, path))
        own = {
            _VISITOR: visitor,
            "SCRIPT_NAME": "",
            "SERVER_PORT": "0",  # a Unix socket has no port, and no route needs one
            "REMOTE_PORT": "",
            "PATH_INFO": path if path.isascii() else "/",  # no such path exists, and a2wsgi could fail on it
            "QUERY_STRING": quote(environ.get("QUERY_STRING", ""), safe="%&=+", errors="replace"),
        }
        return self._respond({**environ, **own}, start_response)

    def _respond(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterator[bytes]:
        if is_under_gevent():
            self._middleware.loop = greenlet_loop(os.getpid())
        try:
            yield from self._middleware(environ, start_response)  # type: ignore[arg-type]
        finally:
            # If the browser has left, a2wsgi would let the task wait for ever, with its file open.
            if (task := environ.pop(_TASK, None)) and not task.done():
                task.get_loop().call_soon_threadsafe(task.cancel)


def wsgi_app(
    router: ASGIApp,
    prefix: str,
    host: WSGIApplication,
    authenticate: Authenticate,
    organisers: Organisers | None,
) -> WSGIApplication:
    """Return an application that answers below `prefix`, and leaves every other request to `host`."""
    bridge = _Bridge(router, authenticate, organisers)
    mount = unquote(prefix, encoding="latin-1")  # as WSGI gives paths

    def app(environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        path = environ.get("SCRIPT_NAME", "") + environ.get("PATH_INFO", "")
        if not path.startswith(f"{mount}/"):
            return host(environ, start_response)
        return bridge(environ, start_response, path.removeprefix(mount), environ)

    return app


def django_urls(
    router: ASGIApp, prefix: str, authenticate: Authenticate, organisers: Organisers | None
) -> Any:
    """Return the second argument of Django's `path`."""
    from django.core.handlers.asgi import ASGIRequest
    from django.db import Error, connections, transaction
    from django.http import HttpRequest, HttpResponse, HttpResponseBase, StreamingHttpResponse
    from django.urls import include, re_path

    bridge = _Bridge(router, authenticate, organisers)

    def view(request: HttpRequest, path: str) -> HttpResponseBase:
        if is_personal(f"/{path}") and request.path != f"{unquote(prefix)}/{path}":
            _log_wrong_mount(prefix)
        started: list[Any] = []

        def start_response(*status_and_headers: object) -> Any:
            started.extend(status_and_headers)

        environ = {**request.META, "wsgi.input": request}  # not `request.body`, which stops at 2.5 MB
        try:
            answer = bridge(environ, start_response, f"/{path}", request)
        except Error as error:
            # The sessions are often in the votes' database, and fail with it. The error's text could quote a row.
            log_for_operator(f"authenticate could not use the site's database: {type(error).__name__}.")
            refusal = error_response(Unavailable())
            start_response(str(refusal.status_code), refusal.headers.items())
            answer = [bytes(refusal.body)]
        first, rest = _read_ahead(iter(answer))
        status, headers = int(started[0][:3]), started[1]
        response: HttpResponseBase
        if rest is None:
            response = HttpResponse(first, status=status)
        else:
            chunks = chain([first], rest)  # under ASGI, Django would read a plain iterator to its end first
            body = iterate_in_threadpool(chunks) if isinstance(request, ASGIRequest) else chunks
            response = StreamingHttpResponse(body, status=status)
        del response["Content-Type"]
        for name, value in headers:
            if name == "set-cookie":
                response.cookies.load(value)
            else:
                response[name] = value
        if rest is None and response.get("Content-Type", "").startswith("text/html"):
            del response["Content-Length"]  # as from any other view, since a middleware may rewrite the page
        for directive in (
            "no-store",
            "no-cache",
        ):  # the cache middleware of older Djangos heeds only `private`
            if directive in response.get("Cache-Control", ""):
                response["Cache-Control"] = f"{directive}, private"
        if status == 404:
            # A receipt's page has this status. `LocaleMiddleware` would redirect it to any route of the host that
            # matches below a language's prefix, so it is shown our routes alone.
            vars(request)["urlconf"] = routes
        # Django would log each refusal with its time, and every vote has one: the log is not public before the closing.
        # It would mail each failure to `ADMINS`, with the member's cookies and address. evote logs only the cause.
        vars(response)["_has_been_logged"] = True
        return response

    # The API accepts only JSON, which another site's form cannot send, and the pages have their own tokens and sign-in.
    vars(view).update(csrf_exempt=True, login_required=False)
    for database in connections:  # or a trustee who waits for the others would keep a transaction open
        transaction.non_atomic_requests(database)(view)
    routes = (re_path("^(?P<path>.*)", view),)
    return include(list(routes))


def _read_ahead(chunks: Iterator[bytes]) -> tuple[bytes, Iterator[bytes] | None]:
    """Read the beginning of a body, and return it with the rest; that is None for all but large downloads."""
    first = bytearray()
    for chunk in chunks:
        first += chunk
        if len(first) > _BUFFERED_BYTES:
            return bytes(first), chunks
    return bytes(first), None
