# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets `RemoteElection` and the trustee's commands reach a server in this process, without a socket."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from hashlib import sha256
from typing import Any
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


TOKEN = "secret-token_" + "A" * 30
LINK = f"https://vote.test/trustee/club/#{TOKEN}"


class FileServer:
    """A server that offers any files and any state to the trustee `you`, and accepts every post.

    Attributes:
        answers: Route -> what to answer instead, or a function that may return that.
        requests: The method and route of each request so far.
    """

    def __init__(self, files: Mapping[str, bytes], you: str = "alice", **state: object) -> None:
        self.files = dict(files)
        self.answers: dict[str, Answer | Callable[[], Answer | None]] = {}
        self.requests: list[tuple[str, str]] = []
        self.state: dict[str, Any] = {
            "version": 1,
            "revision": "1",
            "time": 0,
            "event": "Vote",
            "mode": "TEST",
            "zone": "Europe/Paris",
            "you": {"id": you, "name": you.title(), "role": "trustee", "chair": False},
            "trustees": [{"id": you, "name": you.title()}],
            "stage": "voting",
            "meeting": "",
            "attempt": "",
            **{name: [] for name in ("duties", "awaited", "signers", "alerts", "remarks")},
            **dict.fromkeys(("hold", "stores_shares", "share_stored", "remarks_closed"), False),
            **state,
        }

    def listing(self) -> dict[str, Any]:
        return {
            name: {"size": len(data), "tag": sha256(data).hexdigest()} for name, data in self.files.items()
        }

    def __call__(self, method: str, url: str, *_: object) -> Answer:
        self.requests.append((method, route := url.partition("/v1/")[2]))
        instead = self.answers.get(route)
        if answer := instead() if callable(instead) else instead:
            return answer
        if method != "GET":
            return Answer(204, b"")
        if route in ("state", "files"):
            return Answer(200, json.dumps(self.state if route == "state" else self.listing()).encode())
        name = route.removeprefix("files/")
        return Answer(200, self.files[name]) if name in self.files else Answer(404, b"")
