# SPDX-License-Identifier: GPL-3.0-or-later
"""Web servers for `urllib` inside the test's process: real HTTP over a pair of sockets, without ports or time-outs."""

from __future__ import annotations

import socket
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, SimpleHTTPRequestHandler
from itertools import count
from pathlib import Path
from threading import Event, Thread
from types import SimpleNamespace

import pytest

from evote.storage.election import http_fetch
from evote.storage.election.witness import client
from support.waiting import DEADLINE


class QuietFiles(SimpleHTTPRequestHandler):
    """What `python -m http.server` does, without its log."""

    def log_message(self, *_: object) -> None:
        pass


class LocalWeb:
    """All that `urllib` can reach; any other address refuses the connection.

    Attributes:
        patient: Whether a client waits for each read however short its time-out is.
        ended: Set when the test ends; a server that hangs waits for it.
    """

    def __init__(self) -> None:
        self.patient, self.ended = True, Event()
        self._hosts = (f"server-{number}.invalid" for number in count())
        self._handlers: dict[str, Callable[..., object]] = {}
        self._threads: list[Thread] = []

    def nobody(self) -> str:
        """Return an address without a server."""
        return f"http://{next(self._hosts)}"

    def serve(self, handler: Callable[..., object], url: str = "") -> str:
        """Return the address of a new server, given a handler class of `http.server`."""
        url = url or self.nobody()
        self._handlers[url] = handler
        return url

    def serve_folder(self, folder: Path, handler: type[SimpleHTTPRequestHandler] = QuietFiles) -> str:
        return self.serve(partial(handler, directory=str(folder)))

    @contextmanager
    def answering(self, answer: Callable[[BaseHTTPRequestHandler], None], url: str = "") -> Iterator[str]:
        """Serve for a while by a function, which finds the request's body in the handler; yield the address."""

        class Handler(QuietFiles):
            def do_POST(self) -> None:
                self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                answer(self)

            do_GET = do_POST  # noqa: N815 - the name is http.server's

        url = self.serve(Handler, url)
        yield url
        del self._handlers[url]

    def connect(self, connection: HTTPConnection) -> None:
        handler = self._handlers.get(f"http://{connection.host}")
        if handler is None:
            raise ConnectionRefusedError("Connection refused")
        connection.sock, other_end = socket.socketpair()
        connection.sock.settimeout(DEADLINE if self.patient else connection.timeout)

        def handle() -> None:
            with other_end, suppress(ConnectionError):  # a client may hang up
                handler(other_end, ("client", 0), None)

        thread = Thread(target=handle, daemon=True)
        thread.start()
        self._threads.append(thread)

    def close(self) -> None:
        self.ended.set()
        for thread in self._threads:
            thread.join()


@pytest.fixture
def local_web(monkeypatch: pytest.MonkeyPatch) -> Iterator[LocalWeb]:
    web, ask_all = LocalWeb(), client._ask_all
    monkeypatch.setenv("no_proxy", "*")
    monkeypatch.setattr(HTTPConnection, "connect", lambda connection: web.connect(connection))  # noqa: PLW0108 - binds
    monkeypatch.setattr(http_fetch, "time", SimpleNamespace(monotonic=lambda: 0))
    monkeypatch.setattr(client, "_ask_all", lambda witnesses, ask, _: ask_all(witnesses, ask, DEADLINE))
    yield web
    web.close()
