# SPDX-License-Identifier: GPL-3.0-or-later
"""The web API over an election with toy keys, in this process or behind a real server."""

from __future__ import annotations

import socket
import threading
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

import uvicorn
from fastapi import FastAPI
from starlette.requests import Request

from evote._core.manifest.timetable import Publication
from evote.box import BallotBox
from evote.manifest import Draft, Timetable
from evote.storage.file_location_type import Location
from evote.web import BureauOnly, NotSignedIn, create_app
from support import honest_server as office
from support.asgi import AsgiTransport
from support.ports import listening_socket
from support.voter_client import Device
from support.waiting import DEADLINE, wait_until

HOST = "vote.example.org"
EXAMPLES = Path(__file__).parents[2] / "examples"


def current_plan(audience: str = "bureau", *, opened: int = 60) -> Draft:
    """Return a plan whose vote is open by the clock on the wall; published once, in the past."""
    return plan_from(int(time.time()) - opened, audience)


def plan_from(opens: int, audience: str) -> Draft:
    """Return a plan whose vote lasts two hours, with one publication after the first."""
    return office.two_contests(
        timetable=Timetable.make(opens=opens, closes=opens + 7200, grace_ends=opens + 8400),
        publication=Publication.make(times=(opens + 3600,), audience=audience, delay=600),
    )


def authenticate(request: Request) -> str:
    """Take the voter's id as a bearer token: for tests."""
    kind, _, voter = request.headers.get("authorization", "").partition(" ")
    if kind != "Bearer":
        raise NotSignedIn
    return voter


async def bureau(request: Request) -> str:
    """Know one member of the bureau."""
    if request.headers.get("bureau") != "garnier":
        raise BureauOnly
    return "garnier"


def make_app(folder: Location, box: BallotBox, **options: object) -> FastAPI:
    """Make the application that most tests speak to."""
    fields = {
        "authenticate": authenticate,
        "bureau": bureau,
        "host": HOST,
        "record": folder / "record",
        "body_seconds": DEADLINE,
    }
    return create_app(box, **{**fields, **options})


@contextmanager
def serve(app: object, **options: object) -> Iterator[str]:
    """Serve an application by uvicorn in a thread; yield its address."""
    listener = listening_socket()
    port = listener.getsockname()[1]
    server = uvicorn.Server(uvicorn.Config(app, log_config=None, lifespan="on", **options))
    thread = threading.Thread(target=server.run, kwargs={"sockets": [listener]})
    thread.start()
    try:
        wait_until(lambda: server.started or not thread.is_alive(), "the server to start")
        assert server.started
        yield f"http://127.0.0.1:{port}"
    finally:
        server.should_exit = True
        thread.join(DEADLINE)
        listener.close()


@dataclass
class Site:
    """An election folder, its box and the application over it, which is called in this process unless it has a `url`."""

    folder: Location
    box: BallotBox
    clock: office.Clock
    app: FastAPI
    url: str
    _stack: ExitStack

    def device(self, voter: str = "") -> Device:
        return self._device({"Authorization": f"Bearer {voter}"} if voter else {})

    def bureau(self) -> Device:
        return self._device({"Bureau": "garnier"})

    def _device(self, headers: dict[str, str]) -> Device:
        transport = None if self.url else AsgiTransport(self.app)
        return self._stack.enter_context(Device(self.url or f"http://{HOST}", headers, transport=transport))


def connect(url: str) -> socket.socket:
    parts = urlsplit(url)
    return socket.create_connection((parts.hostname, parts.port), timeout=DEADLINE)


def head(method: str, path: str, *headers: str) -> bytes:
    lines = [
        f"{method} {path} HTTP/1.1",
        "Host: test",
        "Authorization: Bearer ada",
        "Content-Type: application/json",
    ]
    return "\r\n".join([*lines, *headers, "", ""]).encode()


def read_all(connection: socket.socket) -> bytes:
    """Read until the server closes; a server that resets after its answer is no failure of the test."""
    data = b""
    with suppress(ConnectionError):
        while more := connection.recv(65536):
            data += more
    return data
