# SPDX-License-Identifier: GPL-3.0-or-later
"""Fake SMS and email servers that can succeed, fail, or hang until released."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from email import message_from_bytes, policy
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from socketserver import StreamRequestHandler, ThreadingTCPServer
from threading import Event, Thread

import requests

from support.waiting import DEADLINE, wait_until


def send_text(phone: str, text: str) -> None:
    """Be the function that an integrator writes; it knows no deadline."""
    requests.post(os.environ["TEXTS"], json={"to": phone, "text": text}, timeout=None).raise_for_status()


class Provider:
    """What a provider does, and what it delivered.

    Attributes:
        works: Whether it takes messages.
        goes_on: Unset while it hangs.
        delivered: To whom, and what.
    """

    def __init__(self) -> None:
        self.works, self.goes_on = True, Event()
        self.goes_on.set()
        self.delivered: list[tuple[str, str]] = []

    def next_to(self, whom: str) -> str:
        """Return the first message to somebody, once it is there."""
        return wait_until(lambda: [text for to, text in self.delivered if to == whom], whom)[0]


class Texts(BaseHTTPRequestHandler):
    """Takes text messages by HTTP."""

    provider: Provider

    def do_POST(self) -> None:
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.provider.goes_on.wait(DEADLINE)
        if self.provider.works:
            self.provider.delivered.append((message["to"], message["text"]))
        self.send_response(200 if self.provider.works else 503)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_: object) -> None: ...


class Mails(StreamRequestHandler):
    """Takes mails by SMTP."""

    provider: Provider

    def say(self, line: str) -> None:
        self.wfile.write(f"{line}\r\n".encode())

    def handle(self) -> None:
        with suppress(ConnectionError, StopIteration):  # the sender was killed
            self.converse()

    def converse(self) -> None:
        self.provider.goes_on.wait(DEADLINE)
        self.say("220 ready" if self.provider.works else "554 no")
        for line in self.rfile:
            if line.upper().startswith(b"DATA"):
                self.say("354 go on")
                lines = []
                while (text := next(self.rfile)) != b".\r\n":
                    lines.append(text)
                self.take(b"".join(lines))
            self.say("221 bye" if line.upper().startswith(b"QUIT") else "250 ok")

    def take(self, data: bytes) -> None:
        mail = message_from_bytes(data, policy=policy.default)
        self.provider.delivered.append((mail["To"], f"{mail['Subject']}\n{mail.get_content()}"))


@contextmanager
def providers() -> Iterator[tuple[Provider, Provider, dict[str, str]]]:
    """Run both; yield them, and the settings of a site that uses them."""
    texts, mails = Provider(), Provider()
    by_http = ThreadingHTTPServer(("127.0.0.1", 0), type("Handler", (Texts,), {"provider": texts}))
    by_smtp = ThreadingTCPServer(("127.0.0.1", 0), type("Handler", (Mails,), {"provider": mails}))
    for server in (by_http, by_smtp):
        server.daemon_threads = True
        Thread(target=server.serve_forever, daemon=True).start()
    yield (
        texts,
        mails,
        {
            "SEND_TEXT": "support.message_providers.send_text",
            "PYTHONPATH": str(Path(__file__).parents[1]),
            "TEXTS": f"http://127.0.0.1:{by_http.server_port}/",
            "EMAIL_BACKEND": "django.core.mail.backends.smtp.EmailBackend",
            "EMAIL_PORT": str(by_smtp.server_address[1]),
        },
    )
    for one, server in ((texts, by_http), (mails, by_smtp)):
        one.goes_on.set()
        server.shutdown()
        server.server_close()
