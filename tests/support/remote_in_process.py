# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets `RemoteElection` and the trustee's commands reach a server in this process, without a socket."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from unittest.mock import patch

import httpx
from anyio.from_thread import start_blocking_portal
from starlette.types import ASGIApp

from evote.office.remote_client import http_connection
from evote.office.remote_client.http_connection import Answer, Link

Server = Callable[[str, str, dict[str, str], bytes | None], Answer]
"""Answers a method, a URL, headers and a body."""


@contextmanager
def answering(server: Server) -> Iterator[None]:
    """Send the requests of every `RemoteElection` that is made in this block to a function."""

    class Channel:
        def __init__(self, link: Link) -> None:
            self._origin = link.address.removesuffix(link.path)

        def close(self) -> None:
            """Nothing is open."""

        def send(
            self, method: str, path: str, headers: dict[str, str], body: bytes | None, limit: int
        ) -> Answer:
            status, data = server(method, self._origin + path.removesuffix("?wait=1"), headers, body)
            return Answer(status, data[: limit + 1] if status == 200 else data)

    with patch.object(http_connection, "Channel", Channel):
        yield


@contextmanager
def asgi_server(application: ASGIApp) -> Iterator[Server]:
    """Yield a function that puts requests to an ASGI application."""
    transport = httpx.ASGITransport(application)

    async def send(method: str, url: str, headers: dict[str, str], body: bytes | None) -> Answer:
        answer = await transport.handle_async_request(
            httpx.Request(method, url, headers=headers, content=body)
        )
        return Answer(answer.status_code, await answer.aread())

    with start_blocking_portal() as portal:
        yield lambda *request: portal.call(send, *request)


@contextmanager
def answering_with(application: ASGIApp) -> Iterator[None]:
    """Send the requests of every `RemoteElection` that is made in this block to an ASGI application."""
    with asgi_server(application) as server, answering(server):
        yield
