# SPDX-License-Identifier: GPL-3.0-or-later
"""The relay: it keeps one attempt's messages in memory and hands them to anybody. It learns nothing.

Spec: DKG
"""

from __future__ import annotations

import re
import socket
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socketserver import TCPServer
from typing import Any, Final

from evote.errors import ProtocolError, StateError, storage_error
from evote.keys.dkg.invitation import Invitation
from evote.keys.dkg.messages import OPENING, Transcript, most_bytes, most_rounds
from evote.office.ceremony.dkg_transport import Carrier, name_of, taken, unsigned

_PATH: Final = re.compile(r"/([0-9a-f]{16})/([0-9]{1,6})(?:/([1-9]))?")
_QUIET: Final = 2.0  # seconds without a request, after which nobody is still reading
_LONGEST_STAY: Final = 60.0


class Relay(Carrier):
    """The messages of one attempt. It takes only what is signed for its place, so nobody can block another's."""

    goes_round = False

    def __init__(self, invitation: Invitation) -> None:
        self.invited, self.name = invitation, name_of(invitation)
        self.asked = time.monotonic()
        self._transcript, self._lock = Transcript(invitation), threading.Lock()
        self._rounds: dict[int, dict[int, bytes]] = {}
        self._delivered = Counter[tuple[int, int]]()

    def invitation(self) -> bytes:
        """Return the invitation."""
        return self.invited.to_bytes()

    def post(self, attempt: str, number: int, sender: int, message: bytes) -> None:  # noqa: ARG002
        """Keep a message, unless its place is taken or it is not signed for it."""
        transcript, people = self._transcript, self.invited.circle.people
        with self._lock:
            if kept := self._rounds.get(number, {}).get(sender):
                if kept != message:
                    raise taken()
                return
            is_due = number == transcript.number <= most_rounds(self.invited)
            is_right = transcript.is_opening if number == OPENING else transcript.is_from
            if not (sender in people and (is_due or number == OPENING) and is_right(sender, message)):
                raise unsigned()
            (posted := self._rounds.setdefault(number, {}))[sender] = message
            if is_due and len(posted) == len(people):
                with suppress(ProtocolError):  # the participants will refuse it
                    transcript.add([posted[one] for one in people])

    def senders(self, attempt: str, number: int) -> set[int]:  # noqa: ARG002
        """Return who has posted in a round."""
        return set(self._rounds.get(number, {}).copy())

    def read(self, attempt: str, number: int, sender: int, limit: int) -> bytes:  # noqa: ARG002
        """Return a message that is there."""
        return self._rounds[number][sender]

    def note_delivered(self, number: int, sender: int) -> None:
        """Count a message that has gone out over the network."""
        with self._lock:
            self._delivered[number, sender] += 1

    def linger(self, rest: Callable[[], object], *, for_everybody: bool) -> bool:
        """Wait, calling `rest`, until nobody asks any more; return False if that takes more than a minute.

        With `for_everybody`, each participant must also have read the last round, without which they would wait for
        ever. Readers are anonymous, so they are counted.
        """
        end, people = time.monotonic() + _LONGEST_STAY, self.invited.circle.people
        last, readers = max(self._rounds, default=0), len(people) * for_everybody
        while time.monotonic() < self.asked + _QUIET or any(
            self._delivered[last, j] < readers for j in people
        ):
            if time.monotonic() >= end:
                return False
            rest()
        return True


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
                relay.note_delivered(number, sender)
            else:
                self._answer(HTTPStatus.NOT_FOUND)

    def do_PUT(self) -> None:
        relay, length = self.server.relay, self.headers.get("Content-Length", "")
        if not re.fullmatch("[0-9]{1,9}", length) or int(length) > most_bytes(relay.invited):
            self._answer(HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
            return
        message = self.rfile.read(int(length))
        if place := self._place():
            try:
                relay.post("", *place, message)
            except StateError:
                self._answer(HTTPStatus.CONFLICT)
            except ProtocolError:
                self._answer(HTTPStatus.FORBIDDEN)
            else:
                self._answer(HTTPStatus.OK)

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
    with suppress(OSError), socket.socket(type=socket.SOCK_DGRAM) as probe:  # no route
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        probe.connect(("<broadcast>", 9))
        return str(probe.getsockname()[0])
    return socket.gethostname()
