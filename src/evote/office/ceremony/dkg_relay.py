# SPDX-License-Identifier: GPL-3.0-or-later
"""An HTTP relay for key generation: keeps one attempt's public messages in memory and serves them to anybody.

At the end the relay stays until every participant has read the last messages, for a minute at most.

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
from evote.keys.dkg.messages import OPENING_ROUND, Transcript, max_message_bytes, max_rounds
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.dkg.short_authentication_string import COMPARISON_ROUNDS, VALUE_BYTES
from evote.office.ceremony.dkg_transport import (
    Transport,
    attempt_name,
    bad_signature_error,
    duplicate_message_error,
)

_PATH: Final = re.compile(r"/([0-9a-f]{16})/([0-9]{1,6}|commit|reveal)(?:/([1-9]))?")
_IDLE_SECONDS: Final = 2.0  # seconds without a request, after which nobody is still reading
_MAX_SHUTDOWN_SECONDS: Final = 60.0


class Relay(Transport):
    """The relay server's in-memory store for the messages of one attempt at distributed key generation.

    It stores only validly signed messages, so that from round 2 nobody can block a participant by posting first.
    Participants do not rely on this, and verify everything themselves.

    Attributes:
        session: The attempt's invitation.
        name: The attempt's name in URLs.
        last_request: When the last response was sent, by the monotonic clock.
    """

    is_offline = False

    def __init__(self, invitation: Invitation) -> None:
        self.session = invitation
        self.name = attempt_name(invitation)
        self.last_request = time.monotonic()
        self._transcript = Transcript(invitation)
        self._lock = threading.Lock()
        self._rounds: dict[int | str, dict[int, bytes]] = {}
        self._delivered = Counter[tuple[int | str, int]]()

    def invitation(self) -> bytes:
        """Return the encoded invitation to this attempt at distributed key generation."""
        return self.session.to_bytes()

    def post(self, attempt: str, round_number: int | str, sender: int, message: bytes) -> None:  # noqa: ARG002
        """Store a key generation message if it is validly signed and its sender's first for the round.

        It must belong to the current round, or reveal the sender's secret after an abort. The values of RMT-3 are
        not signed, and only have a length.
        """
        transcript = self._transcript
        participants = self.session.access_structure.participants
        with self._lock:
            if stored := self._rounds.get(round_number, {}).get(sender):
                if stored != message:
                    raise duplicate_message_error()
                return
            is_due = round_number == transcript.next_round <= max_rounds(self.session)
            if sender not in participants:
                is_valid = False
            elif round_number in COMPARISON_ROUNDS:
                is_valid = bool(transcript.first_round) and len(message) == VALUE_BYTES
            elif round_number == OPENING_ROUND:
                is_valid = transcript.is_opening(sender, message)
            else:
                is_valid = is_due and transcript.is_from(sender, message)
            if not is_valid:
                raise bad_signature_error()
            (posted := self._rounds.setdefault(round_number, {}))[sender] = message
            if is_due and len(posted) == len(participants):
                with suppress(ProtocolError):  # the participants will refuse it
                    transcript.add([posted[j] for j in participants])

    def senders(self, attempt: str, round_number: int | str) -> set[int]:  # noqa: ARG002
        """Return the indices of the participants who have posted a message in a round of key generation."""
        return set(self._rounds.get(round_number, {}).copy())

    def read(self, attempt: str, round_number: int | str, sender: int, limit: int) -> bytes:  # noqa: ARG002
        """Return the message that a participant posted in a round of key generation."""
        return self._rounds[round_number][sender]

    def note_delivered(self, round_number: int | str, sender: int) -> None:
        """Count one download of a message, so that `wait_for_readers` knows when the relay may stop."""
        with self._lock:
            self._delivered[round_number, sender] += 1

    def wait_for_readers(self, pause: Callable[[], object], *, for_everybody: bool) -> bool:
        """Delay the relay's shutdown until requests cease; return False if that takes more than a minute.

        Args:
            pause: Called between checks.
            for_everybody: Also wait until every participant has read the last round, for which they would otherwise
                wait for ever. Readers are anonymous, so downloads are counted.
        """
        deadline = time.monotonic() + _MAX_SHUTDOWN_SECONDS
        participants = self.session.access_structure.participants
        last = max((number for number in self._rounds.copy() if isinstance(number, int)), default=0)
        readers = len(participants) * for_everybody
        while time.monotonic() < self.last_request + _IDLE_SECONDS or any(
            self._delivered[last, j] < readers for j in participants
        ):
            if time.monotonic() >= deadline:
                return False
            pause()
        return True


class _RelayServer(ThreadingHTTPServer):
    """The threaded HTTP server that relays messages between the participants in distributed key generation."""

    relay: Relay
    request_queue_size = 64

    def server_bind(self) -> None:
        TCPServer.server_bind(self)  # without asking for its own name, which takes long in a hall without DNS

    def handle_error(self, *_: Any) -> None:
        """Ignore a failed request, such as a closed connection, instead of printing a traceback."""


class _RelayHandler(BaseHTTPRequestHandler):
    """Handles the key generation relay's HTTP routes: `/invitation`, `/NAME/ROUND` and `/NAME/ROUND/SENDER`."""

    server: _RelayServer
    timeout = 30

    def do_GET(self) -> None:
        relay = self.server.relay
        if self.path == "/invitation":
            self._respond(HTTPStatus.OK, relay.invitation())
        elif target := self._parse_path():
            round_number, sender = target
            if not sender:
                self._respond(HTTPStatus.OK, bytes(sorted(relay.senders("", round_number))))
            elif sender in relay.senders("", round_number):
                self._respond(HTTPStatus.OK, relay.read("", round_number, sender, 0))
                relay.note_delivered(round_number, sender)
            else:
                self._respond(HTTPStatus.NOT_FOUND)

    def do_PUT(self) -> None:
        relay = self.server.relay
        length = self.headers.get("Content-Length", "")
        if not re.fullmatch("[0-9]{1,9}", length) or int(length) > max_message_bytes(relay.session):
            self._respond(HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
            return
        message = self.rfile.read(int(length))
        if target := self._parse_path():
            try:
                relay.post("", *target, message)
            except StateError:
                self._respond(HTTPStatus.CONFLICT)
            except ProtocolError:
                self._respond(HTTPStatus.FORBIDDEN)
            else:
                self._respond(HTTPStatus.OK)

    def _parse_path(self) -> tuple[int | str, int] | None:
        """Return the round number and sender index (0 if absent) in the URL, or send 404 or 410 and return None."""
        match = _PATH.fullmatch(self.path)
        if match and match[1] == self.server.relay.name:
            return match[2] if match[2] in COMPARISON_ROUNDS else int(match[2]), int(match[3] or 0)
        self._respond(HTTPStatus.GONE if match else HTTPStatus.NOT_FOUND)
        return None

    def _respond(self, status: HTTPStatus, body: bytes = b"") -> None:
        self.send_response(status)
        self.send_header("Content-Type", "application/octet-stream")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
        self.server.relay.last_request = time.monotonic()

    def log_message(self, *_: Any) -> None:
        """Suppress the HTTP access log."""


@contextmanager
def serve_relay(relay: Relay, host: str, port: int) -> Iterator[str]:
    """Serve the message relay for distributed key generation over HTTP in a thread, and yield its address.

    An empty `host` listens on every interface.
    """
    try:
        server = _RelayServer((host, port), _RelayHandler)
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
    """Return this machine's IP address on its default network, or else its host name. No packet is sent."""
    with suppress(OSError), socket.socket(type=socket.SOCK_DGRAM) as probe:  # no route
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        probe.connect(("<broadcast>", 9))
        return str(probe.getsockname()[0])
    return socket.gethostname()
