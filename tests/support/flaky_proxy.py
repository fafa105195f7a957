# SPDX-License-Identifier: GPL-3.0-or-later
"""A proxy between browsers and the site that drops or delays responses."""

from __future__ import annotations

import math
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

from support.waiting import DEADLINE

LOST = math.inf


class Proxy(ThreadingHTTPServer):
    """Stands before a site, and brings every request there at once.

    Attributes:
        late: Seconds by which the answers to a path are late that ends with this text; `LOST`: they never come.
        brought: Paths of the requests whose answers the site has given.
    """

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, url: str) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.behind = urlsplit(url).netloc
        self.late: dict[str, float] = {}
        self.brought: list[str] = []
        self.over = threading.Event()


class _Handler(BaseHTTPRequestHandler):
    server: Proxy

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        behind = HTTPConnection(self.server.behind, timeout=DEADLINE)
        self.close_connection = True
        try:
            headers = {**self.headers, "Connection": "close"}
            behind.request(self.command, self.path, body, headers)
            answer = behind.getresponse()
            data = answer.read()
        except (OSError, HTTPException):
            return  # the site has not answered: neither does this
        finally:
            behind.close()
        late = next((late for end, late in self.server.late.items() if self.path.endswith(end)), 0)
        self.server.brought.append(self.path)
        if late == LOST or self.server.over.wait(late):
            return
        self.send_response_only(answer.status)
        for name, value in answer.getheaders():
            if name.lower() not in ("connection", "transfer-encoding", "content-length"):
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(data)))
        self.send_header("Connection", "close")
        with suppress(OSError):  # who asked has left
            self.end_headers()
            self.wfile.write(data)

    do_POST = do_GET  # noqa: N815 - as http.server names it

    def log_message(self, *_: object) -> None:
        """Say nothing."""


@contextmanager
def weather(url: str) -> Iterator[tuple[Proxy, str]]:
    """Put a proxy before a site; yield it with its address."""
    with Proxy(url) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        try:
            yield proxy, f"http://localhost:{proxy.server_port}"
        finally:
            proxy.over.set()
            proxy.shutdown()
