# SPDX-License-Identifier: GPL-3.0-or-later
"""The code that opens a server-held share, as it is stored beside that share.

- `code.ID` holds it encrypted under the host's key of that id. Older ones stay, for processes with an older key.
- `code` holds it in clear: on a host that needs no key, and as releases up to 0.6.0 stored it, or 0.7.0 in a spare
  folder. A restore by 0.7.0 named it `restored-code`.

Each pass of the scheduler opens the code, and raises an alert if it cannot; an open vote still takes ballots. If only
an older key opens it, the pass adds a copy under the first key.

Spec: RMT-28
"""

from __future__ import annotations

import re
from typing import Final

from evote._core.crypto.key_wrapping import WrappingKey
from evote.errors import CouldNotCheck, StateError
from evote.office.remote.host_key import HostKey
from evote.phrases import Phrase
from evote.storage.file_location_type import Location
from evote.storage.files import entries_of, read_bounded, write_durably

WRONG_KEY: Final = Phrase(
    "The server cannot open this vote's key, so it can neither sign nor count. Whoever runs it must set EVOTE_KEY "
    "to its former value, or add that value after a comma, and restart it."
)
_CLEAR: Final = frozenset({"code", "restored-code"})
_ENCRYPTED: Final = re.compile(r"code\.[0-9a-f]{16}")
_PURPOSE: Final = b"evote/server-key/code"
_MAX_BYTES: Final = 1024


def missing_key_error() -> StateError:
    """Return the refusal of a real vote whose key a host without `EVOTE_KEY` would hold."""
    return StateError(
        "The server cannot hold the key of a real vote without EVOTE_KEY, since a copy of its folder would reveal "
        "the votes. Name trustees instead, or run `openssl rand -hex 32` once, keep a copy elsewhere, and start "
        "every process of the server with the environment variable EVOTE_KEY set to the result.",
        check="RMT-28",
    )


def is_code(name: str) -> bool:
    """Tell whether a file of this name holds the code, in any form."""
    return name in _CLEAR or bool(_ENCRYPTED.fullmatch(name))


def _name_under(key: WrappingKey) -> str:
    return f"code.{key.id}"


class ShareCode:
    """The code in one `server-key` folder, which need not exist. To write, hold the lock of `advance`."""

    def __init__(self, folder: Location) -> None:
        self._folder = folder

    def names(self) -> set[str]:
        """Return the names of the files that hold it."""
        return {entry.name for entry in entries_of(self._folder) if is_code(entry.name)}

    def in_clear(self) -> bytes | None:
        """Return the code if the folder alone gives it."""
        for name in sorted(self.names() & _CLEAR, reverse=True):
            return read_bounded(self._folder / name, _MAX_BYTES)
        return None

    def find(self, host_key: HostKey) -> bytes | None:
        """Return the code, or None if there is none that the host's key opens."""
        for key in host_key.keys:
            if code := self._under(key):
                return code
        return self.in_clear()

    def _under(self, key: WrappingKey) -> bytes | None:
        if _name_under(key) not in self.names():
            return None
        return key.decrypt(read_bounded(self._folder / _name_under(key), _MAX_BYTES), _PURPOSE)

    def key_ids(self, host_key: HostKey) -> set[str]:
        """Return the ids of those of the host's keys under which the code is stored."""
        return {key.id for key in host_key.keys if self._under(key)}

    def needs_other_key(self, host_key: HostKey) -> bool:
        """Tell whether only a key that the host lacks could open it. If it has them all, the code is damaged."""
        return self.find(host_key) is None and bool(self.names() - set(map(_name_under, host_key.keys)))

    def read(self, host_key: HostKey) -> bytes:
        """Return the code, or raise `CouldNotCheck`."""
        if (code := self.find(host_key)) is None:
            raise CouldNotCheck(WRONG_KEY, check="RMT-28")
        return code

    def write(self, code: bytes, host_key: HostKey) -> None:
        """Store the code under the newest key. Without a key, store it in clear."""
        if not host_key.keys:
            if not self.names():
                write_durably(self._folder / "code", code, mode=0o600)
            return
        newest = host_key.keys[0]
        write_durably(self._folder / _name_under(newest), newest.encrypt(code, _PURPOSE), mode=0o600)

    def is_outdated(self, host_key: HostKey) -> bool:
        """Tell whether the code has yet to be stored under the newest key."""
        names = self.names()
        if not (host_key.keys and names):
            return False
        # Encrypting what was stored in clear would hide from `check` that earlier copies of the folder hold it.
        return not names & _CLEAR and self._under(host_key.keys[0]) is None

    def renew(self, host_key: HostKey) -> None:
        """Store the code under the newest key if that is due, and raise `CouldNotCheck` if no key opens it."""
        if self.names():
            code = self.read(host_key)
            if self.is_outdated(host_key):
                self.write(code, host_key)
