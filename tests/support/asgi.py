# SPDX-License-Identifier: GPL-3.0-or-later
"""HTTP to an ASGI application in this process, without a socket."""

from __future__ import annotations

import asyncio

import httpx
from anyio.from_thread import start_blocking_portal
from starlette.types import ASGIApp


class AsgiTransport(httpx.BaseTransport):
    """A transport for a synchronous `httpx.Client`. What the application raises reaches the test, unless `raising` is off."""

    def __init__(self, application: ASGIApp, *, raising: bool = True) -> None:
        self._transport = httpx.ASGITransport(application, raise_app_exceptions=raising)

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        request.read()
        if _is_loop_running():  # Playwright's: the application then needs a thread of its own
            with start_blocking_portal() as portal:
                return portal.call(self._answer, request)
        with asyncio.Runner(loop_factory=asyncio.new_event_loop) as runner:
            return runner.run(self._answer(request))

    async def _answer(self, request: httpx.Request) -> httpx.Response:
        answer = await self._transport.handle_async_request(request)
        body = b"".join([part async for part in answer.aiter_raw()])
        return httpx.Response(answer.status_code, headers=answer.headers, stream=httpx.ByteStream(body))


def _is_loop_running() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True
