# SPDX-License-Identifier: GPL-3.0-or-later
"""Untrusted transports for the messages of key generation: an HTTP relay, or a USB drive that is passed around.

A transport can stop an attempt. It sees only public messages, and cannot forge any because they are signed.

Spec: DKG
"""

from __future__ import annotations

import hashlib
import http.client
from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import closing, contextmanager
from http import HTTPStatus
from typing import Final
from urllib.parse import urlsplit

from evote.errors import ParameterError, ProtocolError, StateError, StorageError, WrongFile
from evote.keys.dkg.session_parameters import Invitation
from evote.phrases import printable
from evote.storage.file_location_type import Location
from evote.storage.files import (
    exists,
    file_info,
    holds,
    is_file,
    is_link,
    paths_in,
    read_bounded,
    remove_tree,
    write_durably,
)

RELAY_PORT: Final = 8642
_TIMEOUT_SECONDS: Final = 30


class TransportUnavailable(Exception):
    """Key generation messages cannot be exchanged now (USB drive unplugged, or relay silent); retry later."""


def duplicate_message_error() -> StateError:
    """Return the error for a second, different message from one participant in one round of key generation."""
    return StateError(
        "This place in the key generation is taken. An attempt is never resumed: the office must begin a new one.",
        check="DKG-1",
    )


def bad_signature_error() -> ProtocolError:
    """Return the error for a key generation message that the relay rejects as not signed for its round and sender."""
    return ProtocolError("This machine's message was replaced on its way.", check="DKG-1")


def superseded_attempt_error() -> StateError:
    """Return the error for an attempt at key generation that the office has replaced with a new one."""
    return StateError("The office has begun a new attempt; join that one.", check="DKG-1")


_ERROR_BY_STATUS: Final = {
    409: duplicate_message_error,
    410: superseded_attempt_error,
    403: bad_signature_error,
}


class Transport(ABC):
    """Stores and delivers the messages of key generation, by attempt name, round and sender.

    Besides the numbered rounds, a relay has the two places of RMT-3: `commit` and `reveal`.
    Every method may raise `TransportUnavailable`.

    Attributes:
        is_offline: Whether people carry the messages from machine to machine, so that each round takes minutes.
    """

    is_offline: bool

    @abstractmethod
    def invitation(self) -> bytes:
        """Return the encoded invitation to the current attempt at key generation; it is untrusted."""

    @abstractmethod
    def post(self, attempt: str, round_number: int | str, sender: int, message: bytes) -> None:
        """Publish a participant's message for a round of key generation.

        Repeating it is harmless; changing it raises `StateError`.
        """

    @abstractmethod
    def senders(self, attempt: str, round_number: int | str) -> set[int]:
        """Return the indices of the participants who have posted a message in a round of key generation."""

    @abstractmethod
    def read(self, attempt: str, round_number: int | str, sender: int, limit: int) -> bytes:
        """Return a participant's untrusted message for a round of key generation; empty if it exceeds `limit` bytes."""


def attempt_name(invitation: Invitation) -> str:
    """Return the id of an attempt at key generation: the first 16 hexadecimal digits of its invitation's digest."""
    return invitation.digest().hex()[:16]


class UsbTransport(Transport):
    """Carries the messages of key generation as files in the folder `circle` of a USB drive."""

    is_offline = True

    def __init__(self, folder: Location) -> None:
        self._folder = folder / "circle"
        self._invitation = self._folder / "invitation.json"

    def invite(self, invitation: Invitation) -> None:
        """Write the invitation to a new attempt at key generation to the USB drive, deleting any earlier messages."""
        if not exists(self._folder.parent):
            raise WrongFile("{path}: the folder is missing.", path=printable(self._folder.parent))
        self._reject_symlink()
        if is_file(self._invitation):
            remove_tree(self._folder)
        write_durably(self._invitation, invitation.to_bytes())

    def _reject_symlink(self) -> None:
        """Raise `WrongFile` if the drive's folder is a symbolic link, which could redirect writes and deletions."""
        if is_link(self._folder):
            raise WrongFile("It is a symbolic link.", check="EXC-4", subject=printable(self._folder))

    @contextmanager
    def _attempt_folder(self, attempt: str) -> Iterator[Location]:
        """Yield the USB drive's folder of messages, if it is plugged in and holds this attempt at key generation."""
        try:
            if hashlib.sha256(self.invitation()).hexdigest()[:16] != attempt:
                raise superseded_attempt_error()
            yield self._folder
        except StorageError:
            self.invitation()  # raises if the drive was unplugged; otherwise the fault is real
            raise

    def invitation(self) -> bytes:
        """Read the encoded invitation to key generation from the USB drive."""
        self._reject_symlink()
        try:
            return read_bounded(self._invitation, Invitation.max_bytes)
        except StorageError:  # the drive is in another machine
            raise TransportUnavailable from None

    def post(self, attempt: str, round_number: int | str, sender: int, message: bytes) -> None:
        """Write a key generation message to the USB drive atomically, unless its sender has one for this round."""
        with self._attempt_folder(attempt) as folder:
            path = folder / f"{round_number}-{sender}.message"
            if not exists(path):
                write_durably(path, message)
            if not holds(path, message):
                raise duplicate_message_error()

    def senders(self, attempt: str, round_number: int | str) -> set[int]:
        """Return the indices of the participants whose message for a round of key generation is on the USB drive."""
        with self._attempt_folder(attempt) as folder:
            paths = paths_in(folder, f"{round_number}-[1-9].message")
            return {int(path.name.removesuffix(".message")[-1]) for path in paths}

    def read(self, attempt: str, round_number: int | str, sender: int, limit: int) -> bytes:
        """Read a key generation message from the USB drive; empty if it is longer than `limit` bytes."""
        with self._attempt_folder(attempt) as folder:
            path = folder / f"{round_number}-{sender}.message"
            info = file_info(path)
            return b"" if info and info.kind == "file" and info.size > limit else read_bounded(path, limit)


class RelayClient(Transport):
    """The HTTP client of a key generation relay, at an address such as `192.168.1.20` or `192.168.1.20:8642`."""

    is_offline = False

    def __init__(self, address: str) -> None:
        try:
            parts = urlsplit(address.strip() if "//" in address else f"//{address.strip()}")
            self._host = parts.hostname or ""
            self._port = parts.port or RELAY_PORT
        except ValueError:
            self._host = ""
        if not self._host or not self._host.isascii() or not self._host.isprintable() or " " in self._host:
            raise ParameterError("Write the relay's address as it shows it, such as 192.168.1.20:8642.")

    def _request(self, method: str, path: str, limit: int, body: bytes | None = None) -> bytes:
        """Send one HTTP request to the relay and return the response body; empty if it exceeds `limit` bytes."""
        try:
            with closing(
                http.client.HTTPConnection(self._host, self._port, timeout=_TIMEOUT_SECONDS)
            ) as connection:
                connection.request(method, path, body)
                response = connection.getresponse()
                data = response.read(limit + 1)
                is_complete = len(data) > limit or not response.length
        except (OSError, ValueError, http.client.HTTPException):  # the relay may come back
            raise TransportUnavailable from None
        if make_error := _ERROR_BY_STATUS.get(response.status):
            raise make_error()
        if response.status != HTTPStatus.OK or not is_complete:
            raise TransportUnavailable
        return b"" if len(data) > limit else data

    def invitation(self) -> bytes:
        """Download the encoded invitation to key generation from the relay server."""
        return self._request("GET", "/invitation", Invitation.max_bytes)

    def post(self, attempt: str, round_number: int | str, sender: int, message: bytes) -> None:
        """Upload a participant's message for a round of key generation to the relay server."""
        self._request("PUT", f"/{attempt}/{round_number}/{sender}", 0, message)

    def senders(self, attempt: str, round_number: int | str) -> set[int]:
        """Ask the relay server for the indices of the participants who have posted in a round of key generation."""
        return set(self._request("GET", f"/{attempt}/{round_number}", 9))

    def read(self, attempt: str, round_number: int | str, sender: int, limit: int) -> bytes:
        """Download a participant's message for a round of key generation; empty if it exceeds `limit` bytes."""
        return self._request("GET", f"/{attempt}/{round_number}/{sender}", limit)
