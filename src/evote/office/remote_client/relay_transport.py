# SPDX-License-Identifier: GPL-3.0-or-later
"""The transport of key generation through an election's server.

A client retries for as long as a failure of the network lasts, since the relay has no deadlines (RMT-4).

Spec: DKG, RMT-17
"""

from __future__ import annotations

import json
from contextlib import suppress
from http import HTTPStatus

from evote.errors import CouldNotCheck
from evote.keys.dkg.messages import OPENING_ROUND
from evote.keys.dkg.session_parameters import MAX_PARTICIPANTS, Invitation
from evote.office.ceremony.dkg_transport import (
    Transport,
    TransportUnavailable,
    bad_signature_error,
    superseded_attempt_error,
)
from evote.office.remote_client.http_connection import ServerRefusal
from evote.office.remote_client.remote_election import RemoteElection


class ServerRelay(Transport):
    """Carries the messages of key generation through the server of a `RemoteElection`."""

    is_offline = False

    def __init__(self, election: RemoteElection) -> None:
        self._api = election._api  # noqa: SLF001 - a part of that class, kept out of the public interface
        self._last_polled: tuple[str, int | str] | None = None

    def _request(self, method: str, route: str, limit: int = 0, body: bytes | None = None) -> bytes:
        """Send a request below `circle/`, and return the answer's body; empty if it exceeds `limit` bytes."""
        try:
            data = self._api.request(method, f"circle/{route}", body, limit=limit)
        except CouldNotCheck:  # the relay has no deadlines, so a network that comes back loses nothing
            raise TransportUnavailable from None
        except ServerRefusal as refusal:
            if refusal.status == HTTPStatus.GONE:
                raise superseded_attempt_error() from None
            if refusal.status == HTTPStatus.UNPROCESSABLE_ENTITY:
                raise bad_signature_error() from None
            raise
        return data if len(data) <= limit else b""

    def invitation(self) -> bytes:
        """Download the encoded invitation to the current attempt; it is untrusted."""
        return self._request("GET", "invitation", Invitation.max_bytes)

    def start_again(self) -> None:
        """As the chair, replace the current attempt by a new one."""
        self._api.request("POST", "circle/invitation", b"")

    def post(self, attempt: str, round_number: int | str, sender: int, message: bytes) -> None:
        """Upload a participant's message for a round."""
        self._request("PUT", f"{attempt}/{round_number}/{sender}", body=message)

    def senders(self, attempt: str, round_number: int | str) -> set[int]:
        """Return the indices of those who have posted in a round.

        The first call for a round returns at once, so that the caller can say who is awaited. Later ones let the server
        hold the request until the round is complete, which is both quicker and cheaper than polling.
        """
        query = ""
        if round_number != OPENING_ROUND:
            query = "?wait=1" if self._last_polled == (attempt, round_number) else ""
            self._last_polled = attempt, round_number
        with suppress(ValueError):
            found = json.loads(self._request("GET", f"{attempt}/{round_number}{query}", 8 * MAX_PARTICIPANTS))
            if isinstance(found, list) and all(type(sender) is int for sender in found):
                return set(found)
        raise TransportUnavailable

    def read(self, attempt: str, round_number: int | str, sender: int, limit: int) -> bytes:
        """Download a participant's untrusted message for a round; empty if it exceeds `limit` bytes."""
        return self._request("GET", f"{attempt}/{round_number}/{sender}", limit)
