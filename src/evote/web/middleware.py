# SPDX-License-Identifier: GPL-3.0-or-later
"""ASGI middleware that limits the size and duration of requests and adds response headers.

Spec: WEB-2, WEB-3, WEB-6, WEB-7
"""

from __future__ import annotations

import logging
from collections.abc import Mapping
from typing import Final

import anyio
from starlette.datastructures import Headers, MutableHeaders
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from evote.web.errors import BodyTooLarge, BodyTooSlow, RequestRefused, ServiceFailed, error_response

log = logging.getLogger("evote.web")
_LINGER_SECONDS: Final = 2.0
_HEADERS: Final = {
    "Cache-Control": "no-store",
    "Content-Security-Policy": "default-src 'none'; frame-ancestors 'none'",
    "Referrer-Policy": "no-referrer",
    "X-Content-Type-Options": "nosniff",
}


class ResponseGuard:
    """Middleware that adds the security headers of WEB-7, and answers an unexpected exception with status 500.

    Only the class of such an exception is logged, because its message could contain a voter's id.

    Spec: WEB-6, WEB-7
    """

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Handle a connection."""
        if scope["type"] != "http":
            await self._app(scope, receive, send)
            return
        started = False

        async def send_with_headers(message: Message) -> None:
            nonlocal started
            if message["type"] == "http.response.start":
                started = True
                headers = MutableHeaders(scope=message)
                for name, value in _HEADERS.items():
                    headers.setdefault(name, value)
            await send(message)

        try:
            await self._app(scope, receive, send_with_headers)
        except Exception as error:  # noqa: BLE001 - whatever it is, its text must not get into a log
            log.error("A request failed: %s.", type(error).__name__)  # noqa: TRY400 - no traceback
            if not started:
                await error_response(ServiceFailed())(scope, receive, send_with_headers)


class BodyLimits:
    """Middleware that reads a request's whole body, within size and time limits, before calling the application.

    Args:
        default: Maximum body size in bytes.
        longer: Other maximum sizes, by path suffix.

    Spec: WEB-2, WEB-3
    """

    def __init__(self, app: ASGIApp, default: int, longer: Mapping[str, int], seconds: float) -> None:
        self._app = app
        self._default = default
        self._longer = longer
        self._seconds = seconds

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Handle a connection."""
        if scope["type"] != "http":
            await self._app(scope, receive, send)
            return
        limit = next(
            (size for end, size in self._longer.items() if scope["path"].endswith(end)), self._default
        )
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

        await self._app(scope, replay, send)

    async def _read(self, scope: Scope, receive: Receive, limit: int) -> bytes | None:
        """Return the body, or None on disconnection; raise `BodyTooLarge` (WEB-2) or `BodyTooSlow` (WEB-3)."""
        declared = Headers(scope=scope).get("content-length", "")
        if declared.isascii() and declared.isdigit() and int(declared[:20]) > limit:
            raise BodyTooLarge
        body = bytearray()
        try:
            with anyio.fail_after(self._seconds):
                while True:
                    message = await receive()
                    if message["type"] != "http.request":
                        return None
                    body += message.get("body", b"")
                    if len(body) > limit:
                        raise BodyTooLarge
                    if not message.get("more_body", False):
                        return bytes(body)
        except TimeoutError:
            raise BodyTooSlow from None


async def _refuse(error: RequestRefused, scope: Scope, receive: Receive, send: Send) -> None:
    """Respond at once, then drain the request: a client cut off while sending would miss the response."""
    found = error_response(error)
    await send({"type": "http.response.start", "status": found.status_code, "headers": found.raw_headers})
    await send({"type": "http.response.body", "body": bytes(found.body), "more_body": True})
    if "expect" not in Headers(scope=scope):  # a client waiting for 100 Continue sends no body
        with anyio.move_on_after(_LINGER_SECONDS):
            while (await receive()).get("more_body", False):
                pass
    await send({"type": "http.response.body", "body": b"", "more_body": False})
