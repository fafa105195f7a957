# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule that a key share decrypts for one election and one set of ballots only.

Whoever obtained the sums of two sets of ballots could subtract them, and learn the votes in which they differ.

Spec: SHR-5
"""

from __future__ import annotations

from typing import Protocol

from evote.errors import StateError


class ShareUsageLog(Protocol):
    """Remembers what a key share has decrypted. For a real election, it must outlast the process."""

    def bind(self, keys: bytes, election: bytes, closing_root: bytes) -> None:
        """Record that the key with this digest is used for this election id and root, before anything is computed.

        Raises:
            StateError: The key was used for another election or root (SHR-5).
        """


class MemoryUsageLog:
    """A `ShareUsageLog` that lasts as long as this object, for tests and notebooks."""

    def __init__(self) -> None:
        self._used: dict[bytes, tuple[bytes, bytes]] = {}

    def bind(self, keys: bytes, election: bytes, closing_root: bytes) -> None:
        """Record the first use of a key; raise `StateError` for any other use (SHR-5)."""
        if self._used.setdefault(keys, (election, closing_root)) != (election, closing_root):
            raise StateError(
                "This key share has decrypted the sums of other ballots; it opens one box only.",
                check="SHR-5",
            )
