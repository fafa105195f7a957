# SPDX-License-Identifier: GPL-3.0-or-later
"""A process's memory of what has passed a slow check."""

from __future__ import annotations

from threading import Lock
from typing import Final

_MAX_DIGESTS: Final = 4096


class VerifiedDigests:
    """A bounded, thread-safe set of the digests of documents that have passed one check; the oldest is dropped first.

    Failures are not kept, so whatever is invalid is examined again each time.
    """

    def __init__(self) -> None:
        self._digests: dict[bytes, None] = {}
        self._lock = Lock()

    def __contains__(self, digest: bytes) -> bool:
        return digest in self._digests

    def add(self, digest: bytes) -> None:
        """Remember that the document with this digest has passed."""
        # Nobody waits: a forked process may inherit a held lock, and a digest that is lost only costs a second check.
        if self._lock.acquire(blocking=False):
            try:
                self._digests[digest] = None
                if len(self._digests) > _MAX_DIGESTS:
                    del self._digests[next(iter(self._digests))]
            finally:
                self._lock.release()
