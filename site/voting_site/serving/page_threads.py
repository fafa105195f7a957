# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs Django's pages in threads, with one change of thread for an ordinary page where a2wsgi makes four or five."""

from __future__ import annotations

import asyncio
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from contextvars import copy_context
from io import BytesIO
from typing import Any, Final

from a2wsgi.wsgi import Body, build_environ
from starlette.requests import ClientDisconnect, Request
from starlette.types import Message, Receive, Scope, Send

_SMALL_BODY_BYTES: Final = 8 << 10


class PageThreads:
    """Django's WSGI application as an ASGI application. Uploads and downloads are streamed."""

    def __init__(self, django: Any, threads: int) -> None:
        self._django = django
        self._executor = ThreadPoolExecutor(threads, "WSGI")

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Answer a request."""
        if scope["type"] != "http":
            await send({"type": "websocket.close"})
            return
        loop, request = asyncio.get_running_loop(), Request(scope, receive)
        length = request.headers.get("content-length", "")
        is_small = length.isdecimal() and len(length) < 10 and int(length) <= _SMALL_BODY_BYTES
        try:
            if is_small and "transfer-encoding" not in request.headers:
                body: Any = BytesIO(await request.body())
            else:  # read only as far as the page wants it
                body = Body(loop, receive)  # type: ignore[arg-type]
        except ClientDisconnect:
            return
        environ = build_environ(scope, body)  # type: ignore[arg-type]
        unsent: list[Message] = []

        async def flush() -> None:
            while unsent:
                await send(unsent.pop(0))

        def start_response(status: str, headers: list[tuple[str, str]]) -> None:
            encoded = [(name.lower().encode(), value.strip().encode("latin-1")) for name, value in headers]
            unsent.append({"type": "http.response.start", "status": int(status[:3]), "headers": encoded})

        def respond() -> None:
            # Closed in this thread, whose database connection that gives back.
            with closing(self._django(environ, start_response)) as response:
                for chunk in response if response.streaming else ():
                    unsent.append({"type": "http.response.body", "body": chunk, "more_body": True})
                    asyncio.run_coroutine_threadsafe(flush(), loop).result()
                unsent.append(
                    {"type": "http.response.body", "body": b"" if response.streaming else response.content}
                )

        await loop.run_in_executor(self._executor, copy_context().run, respond)
        await flush()
