# SPDX-License-Identifier: GPL-3.0-or-later
"""The requests for a proof of voting of a vote in a database."""

from __future__ import annotations

from collections.abc import Iterator, MutableMapping
from contextlib import contextmanager

from evote.storage.sql_board.named_votes import VoteRows
from evote.web.elections.proof_queue import PREFIX, ProofQueue


class ProofRows(ProofQueue):
    """One row for each entry, in the part that `close_file` erases."""

    def __init__(self, rows: VoteRows) -> None:
        self._rows = rows

    def read(self, prefix: str = PREFIX) -> dict[str, bytes]:
        """Return the entries whose names begin with a prefix."""
        return self._rows.plain.rows(prefix)

    @contextmanager
    def locked(self) -> Iterator[MutableMapping[str, bytes]]:
        """Hold the vote's lock, and have the scheduler look at a finished vote again."""
        with self._rows.locked():
            self._rows.wake()
            yield self._rows.plain
