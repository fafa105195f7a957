# SPDX-License-Identifier: GPL-3.0-or-later
"""The table `evote_keys`. It holds every key that is erased some day, and is small enough to be rewritten then.

PostgreSQL keeps a deleted row in its files, and so in every base backup, until it reuses the space. So each deletion
leaves a row in the part `deleted`, until `purge_keys` has rewritten the table without the dead rows. SQLite overwrites
them at once. MariaDB could only rebuild the table, which makes a dump fail that has begun.

Spec: BBD-25
"""

from __future__ import annotations

import secrets
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from typing import Final

import sqlalchemy as sa

from evote.board.tables import KEY
from evote.errors import StorageError
from evote.phrases import Phrase
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.table import ROWS, SqlTable, rows_table

KEYS: Final = rows_table("evote_keys")
_PATIENCE_SECONDS: Final = 3600

# Unlike VACUUM FULL, CLUSTER runs in a transaction, and so behind a pooler, and fails where it lacks the right.
# Every reader queues behind it while it waits for a dump, so it does not wait long.
_REWRITE: Final = (
    sa.text("SET LOCAL lock_timeout = 500"),
    sa.text("CLUSTER evote_keys USING evote_keys_pkey"),
)
# The rewrite keeps the rows that an older snapshot can still see, and `relfrozenxid` tells how old that was.
_FORGET_PURGED: Final = sa.text(
    "DELETE FROM evote_keys WHERE origin = '' AND part = 'deleted'"
    " AND age(xmin) > (SELECT age(relfrozenxid) FROM pg_class WHERE oid = 'evote_keys'::regclass)"
)


@sa.event.listens_for(KEYS, "after_create")
def _keep_out_of_statistics(_table: sa.Table, connection: sa.Connection, **_: object) -> None:
    """Autovacuum would copy keys into `pg_statistic`, where no purge reaches them. A dump keeps this setting."""
    if connection.dialect.name == "postgresql":
        connection.execute(sa.text("ALTER TABLE evote_keys ALTER data SET STATISTICS 0"))


class KeyTable(SqlTable):
    """The keys of one part of an election's rows."""

    def __init__(self, database: Database, origin: str, part: str) -> None:
        super().__init__(database, origin, part, KEYS)

    def delete_all(self, names: Collection[str]) -> None:
        """Delete those of these keys that exist, and note that the table must be purged."""
        if names and self._database.is_postgresql and self.present(names):
            _deletions(self._database).insert(secrets.token_hex(16), b"%d" % (self._database.now() or 0))
        super().delete_all(names)


def _deletions(database: Database) -> SqlTable:
    return SqlTable(database, "", "deleted", KEYS)


def create_tables(database: Database) -> None:
    """Make both tables, unless the database has them. One of release 0.7.0 lacks that of the keys."""
    for table in (ROWS, KEYS):
        if database.has_table(table):
            continue
        try:
            with database.begin() as connection:
                table.create(connection, checkfirst=True)
        except StorageError:
            if not database.has_table(table):  # or else another process has just made it
                raise


def insert_board(
    database: Database, origin: str, public: Mapping[str, bytes], private: Mapping[str, bytes]
) -> None:
    """Store the rows of a board that was kept in two dicts, in the caller's transaction."""
    keys = KeyTable(database, origin, "private")
    keys.delete_all(
        keys.names("")
    )  # those of a former board, whose other rows alone were deleted or put back
    for part, rows in (("private", private), ("public", public)):
        table = SqlTable(database, origin, part)
        for name in sorted(rows):  # any other order could pair a voter's rows anew (BBD-3)
            (keys if name.startswith(KEY) else table).insert(name, rows[name])


def list_keys(database: Database) -> list[tuple[str, ...]]:
    """Return the origin and the name of every erasable key."""
    query = sa.select(KEYS.c.origin, KEYS.c.name).where(KEYS.c.part == "private")
    return sorted(map(tuple, database.read(query, {})))


def purge_keys(database: Database) -> bool:
    """Take the deleted keys out of PostgreSQL's files, and tell whether none is left. Call it outside a transaction."""
    if not (database.is_postgresql and _deletions(database).names("")):
        return True
    with suppress(StorageError), database.begin(takes_lock=False) as connection:  # `unpurged_keys` reports it
        for statement in (*_REWRITE, _FORGET_PURGED):
            connection.execute(statement)
    return not _deletions(database).names("")


def unpurged_keys(database: Database, *, at_once: bool = False) -> Iterator[Phrase]:
    """Say so if deleted keys are still in PostgreSQL's files; unless `at_once`, only after an hour."""
    times = [int(time) for time in _deletions(database).rows("").values()] if database.is_postgresql else []
    if times and (at_once or min(times) + _PATIENCE_SECONDS <= (database.now() or 0)):
        yield Phrase(
            "Deleted keys are still in the database's files, and so in every base backup that is made now. End any "
            "long transaction, and run the scheduler as the owner of the table evote_keys."
        )
