# SPDX-License-Identifier: GPL-3.0-or-later
"""The mirror's connections and transactions.

Spec: SRV-3
"""

from __future__ import annotations

import os
import weakref
from collections import defaultdict
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from typing import Any

from evote.errors import CouldNotCheck
from evote.storage.mirror.rows import Tables
from evote.storage.shared_folder import SharedFolder, require_driver


class Database:
    """A shared folder's database "files", for any thread. It connects on first use."""

    def __init__(self, root: Path, *, fenced: bool = True) -> None:
        self._folder, self._fenced = SharedFolder(root), fenced
        self._idle: dict[int, list[Any]] = defaultdict(list)  # by process: a fork must not use its parent's
        weakref.finalize(self, _close, self._idle)

    def transaction(self) -> AbstractContextManager[Tables]:
        """Commit when the block ends. After a `CouldNotCheck`, the commit may or may not have happened."""
        return self._tables("BEGIN ISOLATION LEVEL READ COMMITTED")

    def autocommit(self) -> AbstractContextManager[Tables]:
        """Commit each statement by itself, as whatever writes or locks a row outside the fence must.

        No takeover ends such a connection, so a server that paused before its commit would block the active one.
        """
        return self._tables("SELECT")

    @contextmanager
    def _tables(self, begin: str) -> Iterator[Tables]:
        if self._fenced:
            self._folder.term()  # a server that gave up stops at once, though nobody has fenced it yet
        require_driver()
        from evote.storage.shared_connections import database_errors

        with database_errors("files"):
            connection = self._connection(begin)
            try:
                yield Tables(connection, self._folder.site_key())
                connection.commit()
            except BaseException:
                connection.close()
                raise
        self._idle[os.getpid()].append(connection)

    def _connection(self, begin: str) -> Any:
        """Return a connection that has run its first statement. An idle one may have died in a failover."""
        from evote.storage.shared_connections import connect, database_errors

        with suppress(IndexError):
            connection = self._idle[os.getpid()].pop()
            with suppress(CouldNotCheck), database_errors("files"):
                usual, connection.timeout = connection.timeout, 5
                connection.execute(begin)
                connection.timeout = usual
                return connection
            connection.close()
            self.close()
        connection = connect(self._folder, "files", fenced=self._fenced)
        connection.execute(begin)
        return connection

    def close(self) -> None:
        """Close the idle connections."""
        _close(self._idle)


def _close(idle: dict[int, list[Any]]) -> None:
    with suppress(IndexError):
        while True:
            idle[os.getpid()].pop().close()
