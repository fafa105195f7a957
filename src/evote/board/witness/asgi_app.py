# SPDX-License-Identifier: GPL-3.0-or-later
"""A witness as an ASGI application with one route, `POST add-checkpoint`.

Spec: WIT-5
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, MutableMapping
from typing import Any, Final

from evote.board.witness.protocol import ADD_CHECKPOINT, MAX_REQUEST_BYTES, WitnessResponse
from evote.board.witness.server import Witness
from evote.errors import EvoteError

Message = MutableMapping[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]
_BODY_TIMEOUT_SECONDS: Final = 10.0


class WitnessApp:
    """An ASGI application that serves a log witness at any path that ends in `/add-checkpoint`."""

    def __init__(self, witness: Witness) -> None:
        self._witness = witness

    async def __call__(self, scope: Message, receive: Receive, send: Send) -> None:
        """Handle an HTTP request or the ASGI server's lifespan events."""
        if scope["type"] == "lifespan":
            await _handle_lifespan(receive, send)
        elif scope["type"] == "http":
            await _send(send, await self._respond(scope, receive))

    async def _respond(self, scope: Message, receive: Receive) -> WitnessResponse:
        if not scope["path"].endswith(ADD_CHECKPOINT):
            return WitnessResponse(404, "There is only add-checkpoint here.\n")
        if scope["method"] != "POST":
            return WitnessResponse(405, "add-checkpoint is asked by POST.\n")
        try:
            body = await asyncio.wait_for(_read_body(receive), _BODY_TIMEOUT_SECONDS)
        except TimeoutError:
            return WitnessResponse(408, "The request is too slow.\n")
        if body is None:
            return WitnessResponse(413, "The request is too long.\n")
        try:
            return await asyncio.to_thread(self._witness.add_checkpoint, body)
        except EvoteError:  # a disk or state error; the operator sees it at the next start
            return WitnessResponse(500, "The witness cannot work now; nothing was cosigned.\n")


async def _read_body(receive: Receive) -> bytes | None:
    """Return the body of a request, or None if it is too long."""
    body = b""
    while True:
        message = await receive()
        if message["type"] != "http.request":  # the client has gone
            return body
        body += bytes(message.get("body", b""))
        if len(body) > MAX_REQUEST_BYTES:
            return None
        if not message.get("more_body", False):
            return body


async def _send(send: Send, response: WitnessResponse) -> None:
    body = response.body.encode()
    headers = [(b"content-type", response.content_type.encode()), (b"content-length", b"%d" % len(body))]
    await send({"type": "http.response.start", "status": response.status, "headers": headers})
    await send({"type": "http.response.body", "body": body})


async def _handle_lifespan(receive: Receive, send: Send) -> None:
    while True:
        message = await receive()
        await send({"type": f"{message['type']}.complete"})
        if message["type"] == "lifespan.shutdown":
            return
