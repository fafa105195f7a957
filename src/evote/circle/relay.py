# SPDX-License-Identifier: GPL-3.0-or-later
"""The relay: it keeps one attempt's messages in memory and hands them to anybody. It learns nothing.

Spec: DKG
"""

from __future__ import annotations

import re
import socket
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socketserver import TCPServer
from typing import Any, Final

from evote.circle.carriers import Carrier, name_of, taken
from evote.circle.invitation import Invitation
from evote.circle.messages import OPENING, most_bytes, most_rounds
from evote.errors import StateError, storage_error

_PATH: Final = re.compile(r"/([0-9a-f]{16})/([0-9]{1,6})(?:/([1-9]))?")
_QUIET: Final = 2.0  # seconds without a request, after which everybody has what they need
_LONGEST_STAY: Final = 60.0


class Relay(Carrier):
    """The messages of one attempt. A round takes none before the previous one is complete."""

    goes_round = False

    def __init__(self, invitation: Invitation) -> None:
        self.invited, self.name = invitation, name_of(invitation)
        self.asked = time.monotonic()
        self._rounds: dict[int, dict[int, bytes]] = {}

    def invitation(self) -> bytes:
        """Return the invitation."""
        return self.invited.to_bytes()

    def takes(self, number: int, sender: int) -> bool:
        """Tell whether there is a place for such a message now."""
        people = self.invited.circle.people
        is_due = number in (OPENING, 1) or len(self._rounds.get(number - 1, ())) == len(people)
        return sender in people and is_due and number <= most_rounds(self.invited)

    def post(self, attempt: str, number: int, sender: int, message: bytes) -> None:  # noqa: ARG002
        """Keep a message, unless its place is taken."""
        if self._rounds.setdefault(number, {}).setdefault(sender, message) != message:
            raise taken()

    def senders(self, attempt: str, number: int) -> set[int]:  # noqa: ARG002
        """Return who has posted in a round."""
        return set(self._rounds.get(number, {}).copy())

    def read(self, attempt: str, number: int, sender: int, limit: int) -> bytes:  # noqa: ARG002
        """Return a message that is there."""
        return self._rounds[number][sender]

    def linger(self) -> None:
        """Wait until the participants have read the last round."""
        end = time.monotonic() + _LONGEST_STAY
        while time.monotonic() < min(end, self.asked + _QUIET):
            time.sleep(0.1)


class _Server(ThreadingHTTPServer):
    relay: Relay
    request_queue_size = 64

    def server_bind(self) -> None:
        TCPServer.server_bind(self)  # without asking for its own name, which takes long in a hall without DNS

    def handle_error(self, *_: Any) -> None:
        """Somebody has hung up."""


class _Requests(BaseHTTPRequestHandler):
    server: _Server
    timeout = 30

    def do_GET(self) -> None:
        relay = self.server.relay
        if self.path == "/invitation":
            self._answer(HTTPStatus.OK, relay.invitation())
        elif place := self._place():
            number, sender = place
            if not sender:
                self._answer(HTTPStatus.OK, bytes(sorted(relay.senders("", number))))
            elif sender in relay.senders("", number):
                self._answer(HTTPStatus.OK, relay.read("", number, sender, 0))
            else:
                self._answer(HTTPStatus.NOT_FOUND)

    def do_PUT(self) -> None:
        relay, length = self.server.relay, self.headers.get("Content-Length", "")
        if not re.fullmatch("[0-9]{1,9}", length) or int(length) > most_bytes(relay.invited):
            self._answer(HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
            return
        message = self.rfile.read(int(length))
        if place := self._place():
            status = HTTPStatus.BAD_REQUEST
            if len(message) == int(length) and relay.takes(*place):
                status = HTTPStatus.CONFLICT
                with suppress(StateError):
                    relay.post("", *place, message)
                    status = HTTPStatus.OK
            self._answer(status)

    def _place(self) -> tuple[int, int] | None:
        found = _PATH.fullmatch(self.path)
        if found and found[1] == self.server.relay.name:
            return int(found[2]), int(found[3] or 0)
        self._answer(HTTPStatus.GONE if found else HTTPStatus.NOT_FOUND)
        return None

    def _answer(self, status: HTTPStatus, body: bytes = b"") -> None:
        self.send_response(status)
        self.send_header("Content-Type", "application/octet-stream")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
        self.server.relay.asked = time.monotonic()

    def log_message(self, *_: Any) -> None:
        """Log nothing."""


@contextmanager
def serving(relay: Relay, host: str, port: int) -> Iterator[str]:
    """Serve a relay, and yield the address for participants; `host` is "" for every network of this machine."""
    try:
        server = _Server((host, port), _Requests)
    except OSError as error:
        raise storage_error(error, "{path}: {reason}.", path=f"{host}:{port}") from None
    server.relay = relay
    with server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield f"{host or _own_address()}:{server.socket.getsockname()[1]}"
        finally:
            server.shutdown()


def _own_address() -> str:
    """Return this machine's address on its usual network, or else its name. Choosing a route sends nothing."""
    with suppress(OSError), socket.socket(type=socket.SOCK_DGRAM) as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        probe.connect(("<broadcast>", 9))
        return str(probe.getsockname()[0])
    return socket.gethostname()
