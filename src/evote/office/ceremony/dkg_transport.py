# SPDX-License-Identifier: GPL-3.0-or-later
"""What carries the messages: a relay on the local network, or a stick that goes round. Neither is trusted.

Spec: DKG
"""

from __future__ import annotations

import hashlib
import http.client
from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import closing, contextmanager
from http import HTTPStatus
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

from evote.errors import ParameterError, ProtocolError, StateError, StorageError, WrongFile
from evote.keys.dkg.invitation import Invitation
from evote.phrases import printable
from evote.storage.files import (
    exists,
    holds,
    is_file,
    is_link,
    paths_in,
    read_bounded,
    remove_tree,
    write_durably,
)

PORT: Final = 8642
_SECONDS: Final = 30


class Away(Exception):
    """The stick is not plugged in, or the relay does not answer; try again."""


def taken() -> StateError:
    """Return the refusal of a second message for one place."""
    return StateError(
        "This place in the circle is taken. An attempt is never resumed: the office must begin a new one.",
        check="DKG-1",
    )


def unsigned() -> ProtocolError:
    """Return the refusal of a message that is not signed for its place."""
    return ProtocolError("This machine's message was replaced on its way.", check="DKG-1")


def replaced() -> StateError:
    """Return the refusal to go on with an attempt that the office has given up."""
    return StateError("The office has begun a new attempt; join that one.", check="DKG-1")


class Carrier(ABC):
    """Messages by attempt, round and sender. Every method may raise `Away`."""

    goes_round: bool

    @abstractmethod
    def invitation(self) -> bytes:
        """Return the current invitation."""

    @abstractmethod
    def post(self, attempt: str, number: int, sender: int, message: bytes) -> None:
        """Add a message; the same one may be posted again."""

    @abstractmethod
    def senders(self, attempt: str, number: int) -> set[int]:
        """Return who has posted in a round."""

    @abstractmethod
    def read(self, attempt: str, number: int, sender: int, limit: int) -> bytes:
        """Return a message that is there, or nothing if it is too long."""


def name_of(invitation: Invitation) -> str:
    """Return the name under which an attempt's messages are carried."""
    return invitation.digest().hex()[:16]


class Stick(Carrier):
    """The folder `circle` on a stick."""

    goes_round = True

    def __init__(self, folder: Path) -> None:
        self._folder = folder / "circle"
        self._invitation = self._folder / "invitation.json"

    def invite(self, invitation: Invitation) -> None:
        """Begin an attempt, in place of any earlier one."""
        if not exists(self._folder.parent):
            raise WrongFile("{path}: the folder is missing.", path=printable(self._folder.parent))
        self._refuse_link()
        if is_file(self._invitation):
            remove_tree(self._folder)
        write_durably(self._invitation, invitation.to_bytes())

    def _refuse_link(self) -> None:
        if is_link(self._folder):
            raise WrongFile("It is a symbolic link.", check="EXC-4", subject=printable(self._folder))

    @contextmanager
    def _plugged_in(self, attempt: str) -> Iterator[Path]:
        try:
            if hashlib.sha256(self.invitation()).hexdigest()[:16] != attempt:
                raise replaced()
            yield self._folder
        except StorageError:
            self.invitation()  # unless it was pulled out, the fault is real
            raise

    def invitation(self) -> bytes:
        """Return the current invitation."""
        self._refuse_link()
        try:
            return read_bounded(self._invitation, Invitation.max_bytes)
        except StorageError:  # it is in another machine
            raise Away from None

    def post(self, attempt: str, number: int, sender: int, message: bytes) -> None:
        """Write a message, whole or not at all."""
        with self._plugged_in(attempt) as folder:
            path = folder / f"{number}-{sender}.message"
            if not exists(path):
                write_durably(path, message)
            if not holds(path, message):
                raise taken()

    def senders(self, attempt: str, number: int) -> set[int]:
        """Return who has posted in a round."""
        with self._plugged_in(attempt) as folder:
            return {int(one.stem[-1]) for one in paths_in(folder, f"{number}-[1-9].message")}

    def read(self, attempt: str, number: int, sender: int, limit: int) -> bytes:
        """Return a message that is there."""
        with self._plugged_in(attempt) as folder:
            path = folder / f"{number}-{sender}.message"
            return b"" if is_file(path) and path.stat().st_size > limit else read_bounded(path, limit)


class RelayClient(Carrier):
    """A relay, at an address such as `192.168.1.20` or `192.168.1.20:8642`."""

    goes_round = False

    def __init__(self, address: str) -> None:
        try:
            parts = urlsplit(address.strip() if "//" in address else f"//{address.strip()}")
            self._host, self._port = parts.hostname or "", parts.port or PORT
        except ValueError:
            self._host = ""
        if not self._host or not self._host.isascii() or not self._host.isprintable() or " " in self._host:
            raise ParameterError("Write the relay's address as it shows it, such as 192.168.1.20:8642.")

    def _ask(self, method: str, path: str, limit: int, body: bytes | None = None) -> bytes:
        try:
            with closing(http.client.HTTPConnection(self._host, self._port, timeout=_SECONDS)) as connection:
                connection.request(method, path, body)
                answer = connection.getresponse()
                data = answer.read(limit + 1)
                is_whole = len(data) > limit or not answer.length
        except (OSError, ValueError, http.client.HTTPException):  # it may come back
            raise Away from None
        if refusal := {409: taken, 410: replaced, 403: unsigned}.get(answer.status):
            raise refusal()
        if answer.status != HTTPStatus.OK or not is_whole:
            raise Away
        return b"" if len(data) > limit else data

    def invitation(self) -> bytes:
        """Return the current invitation."""
        return self._ask("GET", "/invitation", Invitation.max_bytes)

    def post(self, attempt: str, number: int, sender: int, message: bytes) -> None:
        """Send a message."""
        self._ask("PUT", f"/{attempt}/{number}/{sender}", 0, message)

    def senders(self, attempt: str, number: int) -> set[int]:
        """Return who has posted in a round."""
        return set(self._ask("GET", f"/{attempt}/{number}", 9))

    def read(self, attempt: str, number: int, sender: int, limit: int) -> bytes:
        """Return a message that is there."""
        return self._ask("GET", f"/{attempt}/{number}/{sender}", limit)
