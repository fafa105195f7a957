# SPDX-License-Identifier: GPL-3.0-or-later
"""What a supervisor and its web framework need of the four databases.

SRV-26: Voting continues if a database has lost its standby, and if there is no standby server. Both are reported by
email, but a database without a standby only if this server has seen it with one, and a missing standby server only
during a vote.

Spec: SRV-15, SRV-26
"""

from __future__ import annotations

from contextlib import suppress
from typing import Any, Final, NamedTuple

from evote.errors import CouldNotCheck
from evote.storage.shared_folder import DATABASES, SharedFolder, require_driver

# Without privileges, a role sees that a replica is connected, but not whether it is the synchronous one.
_STATUS: Final = """
    SELECT current_setting('synchronous_standby_names') <> '' AND EXISTS (SELECT FROM pg_stat_replication), token
      FROM fence WHERE current_setting('transaction_read_only') = 'off'"""


class DatabaseStatus(NamedTuple):
    """The state of one of a shared folder's databases.

    Attributes:
        is_reachable: It answers, and is not read-only.
        is_synchronous: Its commits wait for a standby. Replication beneath PostgreSQL is not seen.
        token: Of the term for which it is fenced.
    """

    is_reachable: bool = False
    is_synchronous: bool = False
    token: str = ""


class DatabaseWatch:
    """Asks a shared folder's databases for their state, on either server. For one thread."""

    def __init__(self, folder: SharedFolder, timeout: float = 5) -> None:
        """Prepare to wait `timeout` seconds for each answer; this contacts no database."""
        require_driver()
        self._folder, self._timeout = folder, timeout
        self._connections: dict[str, Any] = {}

    def statuses(self) -> dict[str, DatabaseStatus]:
        """Return each database's state by name."""
        return {name: self._status(name) for name in DATABASES}

    def close(self) -> None:
        """Close the connections."""
        while self._connections:
            self._connections.popitem()[1].close()

    def _status(self, name: str) -> DatabaseStatus:
        from evote.storage.shared_connections import connect, database_errors

        was_connected = name in self._connections
        with suppress(CouldNotCheck), database_errors(name):
            if not was_connected:
                self._connections[name] = connect(self._folder, name, fenced=False, timeout=self._timeout)
            if row := self._connections[name].execute(_STATUS).fetchone():
                return DatabaseStatus(True, *row)
        if name in self._connections:
            self._connections.pop(name).close()
        return self._status(name) if was_connected else DatabaseStatus()  # the primary may have changed


def fenced_connection_class(folder: SharedFolder) -> type:
    """Return the `connection_class` for a psycopg pool, such as Django's, on the database "site".

    Its connections pass the fence, and fail if a commit may have missed the database's standby.
    """
    require_driver()
    from evote.storage.shared_connections import connection_class

    return connection_class(folder, "site")
