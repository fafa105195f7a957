# SPDX-License-Identifier: GPL-3.0-or-later
"""The lease, which chooses the active server, and the fence, which shuts out the other.

Safety rests on the fence, and on no clock. Every connection takes the advisory lock of its term, and then reads the
fence's token. So an old one either held its lock before the fence was written and is terminated, or sees the new token.

SRV-11: A server takes an expired lease in one statement, which increments the term and sets a new token. Renewing and
releasing need that token.

SRV-13: In each database, the lease's new holder writes its term to the fence, terminates the connections of earlier
terms, and waits until the database's standby has every earlier commit.

SRV-12: Unless forced, a server does not take the lease while its clock is two seconds or more off the database's.

Spec: SRV-11, SRV-12, SRV-13
"""

from __future__ import annotations

import secrets
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from evote.errors import CouldNotCheck
from evote.storage.server_term import Term, not_active
from evote.storage.shared_folder import DATABASES, SharedFolder, require_driver

if TYPE_CHECKING:
    from evote.storage.shared_connections import SharedConnection

_MAX_CLOCK_OFFSET: Final = 2  # seconds
_POLL_SECONDS: Final = 0.01
_FENCE_TABLE: Final = """
    CREATE TABLE IF NOT EXISTS fence (
        one boolean PRIMARY KEY DEFAULT true CHECK (one), term integer NOT NULL, token text NOT NULL);
    INSERT INTO fence VALUES (true, 0, '') ON CONFLICT DO NOTHING"""
_LEASE_TABLE: Final = """
    CREATE TABLE IF NOT EXISTS lease (LIKE fence INCLUDING ALL, expires timestamptz NOT NULL);
    INSERT INTO lease VALUES (true, 0, '', clock_timestamp()) ON CONFLICT DO NOTHING"""
_ACQUIRE: Final = """
    UPDATE lease SET term = term + 1, token = %s, expires = clock_timestamp() + %s * interval '1 s'
     WHERE expires < clock_timestamp() RETURNING term"""
_RENEW: Final = (
    "UPDATE lease SET expires = clock_timestamp() + %s * interval '1 s' WHERE token = %s RETURNING term"
)
# Without its token, a renewal that was delayed on the network cannot revive the lease.
_RELEASE: Final = "UPDATE lease SET token = '', expires = clock_timestamp() WHERE token = %s RETURNING term"
_SKIP_TERMS: Final = "UPDATE lease SET term = greatest(term, %s) WHERE token = %s RETURNING term"
_STATUS: Final = "SELECT term, date_part('epoch', expires), date_part('epoch', clock_timestamp()) FROM lease"
_FENCE: Final = (
    "UPDATE fence SET term = %(number)s, token = %(token)s WHERE term < %(number)s OR token = %(token)s"
)
_END_OLD_CONNECTIONS: Final = """
    SELECT pg_terminate_backend(pid) FROM pg_locks
     WHERE locktype = 'advisory' AND classid::bigint = %s AND objsubid = 2 AND objid::bigint < %s
       AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"""


class WrongClock(CouldNotCheck):
    """The server's clock differs from the database's, so it might open or close a vote at the wrong time.

    Spec: SRV-12
    """


class LeaseStatus(NamedTuple):
    """The lease as the database sees it.

    Attributes:
        term: The number of the latest term; 0 before the first.
        seconds_left: Until it expires; negative afterwards.
        clock_offset: Seconds by which this server's clock is certainly ahead of the database's; negative if behind.
    """

    term: int
    seconds_left: float
    clock_offset: float


class Lease:
    """The right to be a shared folder's active server. One thread may renew it while another fences.

    Every method raises `CouldNotCheck` if a database fails, or is silent for half the lease (at least two seconds).

    Spec: SRV-11
    """

    def __init__(self, folder: SharedFolder, seconds: float = 10) -> None:
        """Prepare to hold the lease for `seconds` at a time; this contacts no database."""
        require_driver()
        self._folder = folder
        self._seconds = seconds
        self._timeout = max(2, seconds / 2)
        self._lock = threading.Lock()
        self._connection: SharedConnection | None = None

    def create_tables(self) -> None:
        """Create the tables of the lease and the fence, unless they exist."""
        for database in DATABASES:
            with self._connect(database) as connection:
                connection.execute(_FENCE_TABLE)
                if database == "files":
                    connection.execute(_LEASE_TABLE)

    def status(self) -> LeaseStatus:
        """Read the lease, and compare this server's clock with the database's."""
        before = time.clock_gettime(time.CLOCK_REALTIME)
        term, expires, now = self._row(_STATUS)
        after = time.clock_gettime(time.CLOCK_REALTIME)
        # The database read its clock between our two readings, so a slow answer is not taken for a wrong clock.
        return LeaseStatus(term, expires - now, min(max(now, before), after) - now)

    def acquire(self, *, force: bool = False) -> Term | None:
        """Take the lease and return the new term, or None if the lease has not expired.

        Raises:
            WrongClock: This server's clock is two seconds off the database's, and `force` is not set.
        """
        if not force and (offset := abs(self.status().clock_offset)) >= _MAX_CLOCK_OFFSET:
            raise WrongClock(
                "Could not take over: this server's clock is {seconds} s off the database's. Set both clocks.",
                seconds=round(offset),
                check="SRV-12",
            )
        token = secrets.token_hex(16)
        row = self._row(_ACQUIRE, token, self._seconds)
        return Term(row[0], token) if row else None

    def renew(self, term: Term) -> bool:
        """Extend the lease; return False if it was released, or another server has taken it."""
        return self._row(_RENEW, self._seconds, term.token) is not None

    def release(self, term: Term) -> None:
        """Become a standby, and let another server take over at once. Stop this server's workers first."""
        try:
            self._folder.clear_term()
        finally:  # a failed disk is one of the reasons to hand over
            self._row(_RELEASE, term.token)

    def fence(self, term: Term) -> None:
        """Shut all earlier terms out of the four databases. It can be repeated after a database's failure.

        Raises:
            NotActive: A database is fenced for a later term, or for another one of this number. Release the lease.

        Spec: SRV-13
        """
        from evote.storage.shared_connections import FENCE_LOCK, wait_for_standby

        for database in DATABASES:
            with self._connect(database) as connection:
                if not connection.execute(_FENCE, term._asdict()).rowcount:
                    # If the lease's database lost several terms, the next attempt skips them all.
                    ((latest,),) = connection.execute("SELECT term FROM fence")
                    self._row(_SKIP_TERMS, latest, term.token)
                    raise not_active(self._folder.root)
                end = time.monotonic() + self._timeout
                while connection.execute(_END_OLD_CONNECTIONS, (FENCE_LOCK, term.number)).rowcount:
                    if time.monotonic() > end:
                        raise CouldNotCheck(
                            "Could not take over: an old connection to the database {name} is still open.",
                            name=database,
                            check="SRV-13",
                        )
                    time.sleep(_POLL_SECONDS)
                wait_for_standby(connection)  # an old connection may have ended in the middle of that wait

    def close(self) -> None:
        """Close the connection. This does not release the lease."""
        with self._lock:
            if self._connection is not None:
                self._connection.close()

    @contextmanager
    def _connect(self, database: str) -> Iterator[SharedConnection]:
        from evote.storage.shared_connections import connect, database_errors

        connection = connect(self._folder, database, fenced=False, timeout=self._timeout)
        with database_errors(database), closing(connection):
            yield connection

    def _row(self, statement: str, *values: object) -> Any:
        """Run a statement on the lease in its own transaction; return its row, or None."""
        from evote.storage.shared_connections import connect, database_errors

        with self._lock, database_errors("files"):
            if self._connection is None or self._connection.closed:
                self._connection = connect(self._folder, "files", fenced=False, timeout=self._timeout)
            try:
                return self._connection.execute(statement, values).fetchone()
            except BaseException:
                self._connection.close()  # the next call looks for the primary again
                raise
