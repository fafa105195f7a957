# SPDX-License-Identifier: GPL-3.0-or-later
"""Counting every ballot in the box once, while voting continues.

Spec: BOX-13
"""

from __future__ import annotations

import hashlib
import json
from collections import Counter, defaultdict
from collections.abc import Iterator

from evote.board import Kind, LogWriter
from evote.box.stores.sealed_ballots import SealedBallots


class BallotScan:
    """An incremental count of the box's ballots. The caller holds the sequencer lock, so none is published meanwhile.

    Attributes:
        published: Digests of the published ballots.
        sealed: Digests of the others; after an interrupted publication a ballot can be in both sets.
    """

    def __init__(self, ballots: SealedBallots) -> None:
        self._urn = ballots
        self._names: set[bytes] = set()
        self._found: defaultdict[str, Counter[int]] = defaultdict(Counter)
        self.published: set[bytes] = set()
        self.sealed: set[bytes] = set()

    @property
    def stored_twice(self) -> int:
        """How many ballots are stored both sealed and published."""
        return len(self.published & self.sealed)

    def of_unit(self, unit: str) -> Counter[int]:
        """Return how many ballots of each weight a unit has."""
        return self._found[unit]

    def read_published(self) -> int:
        """Read the published ballots; return how many were altered, which are not counted."""
        altered = 0
        for digest, body in self._urn.store.bodies():
            if hashlib.sha256(body).digest() == digest:
                self._count(body)
                self.published.add(digest)
            else:
                altered += 1
        return altered

    def read_sealed(self) -> None:
        """Read the sealed ballots cast since the last call; raise `StateError` if one was altered (BOX-4)."""
        for name, ballot in self._urn.sealed(self._names):
            self._names.add(name)
            self.sealed.add(ballot.digest)
            if ballot.digest not in self.published:
                self._count(ballot.body)

    def _count(self, body: bytes) -> None:
        """Add a ballot to the count of its unit and weight."""
        ballot = json.loads(body)  # it was verified when it was cast, and is unaltered
        self._found[ballot["unit"]][ballot["weight"]] += 1


def logged_ballots(log: LogWriter, start: int = 0) -> Iterator[bytes]:
    """Yield the digest of each ballot in the log, from entry `start` onwards."""
    return (entry.digest for entry in log.entries(start, log.size) if entry.kind == Kind.BALLOT)
