# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballot box's database, which holds no voters and no time or order of arrival.

Unpublished ballots are encrypted and named with the slot key; published ones are stored by digest. The only trace of
arrival is the publication slot, which is erased at closing.

Spec: BOX-4, BAL-4
"""

# ruff: noqa: D102 - the methods are documented in interfaces.py

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import asdict
from functools import cached_property
from typing import Any, Final

import sqlalchemy as sa
from sqlalchemy.dialects import postgresql, sqlite

from evote._core.protocol.slot_key import NONCE_BYTES, SealedBallot, SealedHead
from evote.office.box.stores.database import Database
from evote.office.box.stores.interfaces import BoxState, PublishedBallot, PutResult
from evote.office.box.stores.postgresql import replace_rows

_PAGE: Final = 128  # rows: few enough not to hold up SQLite writers, even with a cold cache
_TABLES: Final = sa.MetaData()
_SEALED: Final = sa.Table(
    "sealed",
    _TABLES,
    sa.Column("key", sa.LargeBinary, primary_key=True),
    sa.Column("square", sa.LargeBinary, nullable=False, unique=True),
    sa.Column("slot", sa.BigInteger, nullable=False),
    sa.Column("sealed", sa.LargeBinary, nullable=False),
    sqlite_with_rowid=False,
)
_PUBLISHED: Final = sa.Table(
    "ballots",
    _TABLES,
    sa.Column("digest", sa.LargeBinary, primary_key=True),
    sa.Column("square", sa.LargeBinary, nullable=False, unique=True),
    sa.Column("slot", sa.BigInteger, nullable=False),
    sa.Column("body", sa.LargeBinary, nullable=False),
    sqlite_with_rowid=False,
)
_STATE: Final = sa.Table(
    "state",
    _TABLES,
    sa.Column("id", sa.SmallInteger, primary_key=True, autoincrement=False),
    sa.Column("slot_key", sa.LargeBinary, nullable=False),
    sa.Column("closed_until", sa.BigInteger, nullable=False),
    sa.Column("published_until", sa.BigInteger, nullable=False),
    sa.Column("log_size", sa.BigInteger, nullable=False),
    sa.Column("log_root", sa.LargeBinary, nullable=False),
    sqlite_with_rowid=False,
)


_READ_STATE: Final = sa.select(_STATE)
_COUNT: Final = sa.select(
    sa.select(sa.func.count()).select_from(_SEALED).scalar_subquery()
    + sa.select(sa.func.count()).select_from(_PUBLISHED).scalar_subquery()
)


def _sealed_values(ballot: SealedBallot) -> dict[str, Any]:
    return {"key": ballot.key, "square": ballot.square, "slot": ballot.slot, "sealed": ballot.sealed}


class SqlBox(Database):
    """A ballot store (`BoxStore`) in SQLite or PostgreSQL.

    Spec: BOX-4, BOX-10, BAL-4
    """

    _kind = "box"
    _tables = _TABLES
    _counted = _COUNT

    def _insert(self, table: sa.Table) -> postgresql.Insert | sqlite.Insert:
        """Return an INSERT statement in the database's own SQL dialect, which can skip an existing row."""
        return postgresql.insert(table) if self._is_postgresql else sqlite.insert(table)

    # The state

    def state(self) -> BoxState:
        row = self.first_row(_READ_STATE)
        if row is None:
            return BoxState()
        return BoxState(
            bytes(row.slot_key), row.closed_until, row.published_until, row.log_size, bytes(row.log_root)
        )

    def set_state(self, old: BoxState, new: BoxState) -> bool:
        with self.transaction() as connection:
            return self._replace(connection, old, new)

    def _replace(self, connection: sa.Connection, old: BoxState, new: BoxState) -> bool:
        """Replace the ballot store's state if it equals `old`, in the caller's transaction; return whether it did."""
        if old == BoxState():
            first = self._insert(_STATE).values(id=1, **asdict(old)).on_conflict_do_nothing()
            connection.execute(first)
        unchanged = [_STATE.c[name] == value for name, value in asdict(old).items()]
        done = connection.execute(sa.update(_STATE).where(*unchanged).values(**asdict(new)))
        return done.rowcount == 1

    # Unpublished ballots

    @cached_property
    def _put(self) -> sa.Executable:
        """The statement of `put`, built once."""
        is_published = sa.exists().where(
            sa.or_(
                _PUBLISHED.c.digest == sa.bindparam("digest"),
                _PUBLISHED.c.square == sa.bindparam("public_square"),
            )
        )
        row = sa.select(*(sa.bindparam(f"new_{column.name}", type_=column.type) for column in _SEALED.c))
        allowed = row.where(sa.exists().where(_STATE.c.slot_key == sa.bindparam("slot_key")), ~is_published)
        statement = self._insert(_SEALED).from_select(_SEALED.c.keys(), allowed)
        return statement.on_conflict_do_nothing().returning(_SEALED.c.key)

    def put(self, ballot: SealedBallot, digest: bytes, square: bytes, slot_key: bytes) -> PutResult:
        values = {f"new_{name}": value for name, value in _sealed_values(ballot).items()}
        values |= {"digest": digest, "public_square": square, "slot_key": slot_key}
        with self.transaction() as connection:
            if connection.execute(self._put, values).first():
                return "stored"
        return "copy" if self.state().slot_key == slot_key else "stale"

    def sealed(self, keys: Sequence[bytes]) -> list[SealedBallot]:
        rows = self.rows(sa.select(_SEALED).where(_SEALED.c.key.in_(keys)))
        return [SealedBallot(bytes(row.key), bytes(row.square), row.slot, bytes(row.sealed)) for row in rows]

    def sealed_heads(self) -> Iterator[SealedHead]:
        nonce = sa.func.substr(_SEALED.c.sealed, 1, NONCE_BYTES).label("nonce")
        for row in self._paged(_SEALED.c.key, _SEALED.c.slot, nonce):
            yield SealedHead(bytes(row.key), row.slot, bytes(row.nonce))

    def forget(self, keys: Sequence[bytes]) -> None:
        self.write(sa.delete(_SEALED).where(_SEALED.c.key.in_(keys)))

    # Publication

    def add(self, ballots: Sequence[PublishedBallot]) -> None:
        rows = [
            {"digest": ballot.digest, "square": ballot.square, "slot": ballot.slot, "body": ballot.body}
            for ballot in ballots
        ]
        # Any other conflict must raise.
        statement = self._insert(_PUBLISHED).on_conflict_do_nothing(index_elements=[_PUBLISHED.c.digest])
        with self.transaction() as connection:
            connection.execute(statement, rows)

    def turn(self, old: BoxState, new: BoxState, rest: Sequence[SealedBallot]) -> bool:
        with self.transaction() as connection:
            if not self._replace(connection, old, new):
                return False
            rows = [_sealed_values(ballot) for ballot in sorted(rest, key=lambda ballot: ballot.key)]
            if connection.engine.driver == "psycopg":
                replace_rows(connection, _SEALED, rows)
            else:
                connection.execute(sa.delete(_SEALED))
                if rows:
                    connection.execute(sa.insert(_SEALED), rows)
            return True

    # Published ballots

    def published(self, digest: bytes) -> PublishedBallot | None:
        row = self.first_row(sa.select(_PUBLISHED).where(_PUBLISHED.c.digest == digest))
        return PublishedBallot(digest, bytes(row.square), row.slot, bytes(row.body)) if row else None

    def digests(self) -> Iterator[bytes]:
        return (bytes(row.digest) for row in self._paged(_PUBLISHED.c.digest))

    def bodies(self) -> Iterator[tuple[bytes, bytes]]:
        for row in self._paged(_PUBLISHED.c.digest, _PUBLISHED.c.body):
            yield bytes(row.digest), bytes(row.body)

    def _paged(self, key: sa.Column[bytes], *others: sa.ColumnElement[Any]) -> Iterator[sa.Row[Any]]:
        """Yield a table's rows in key order, reading one page at a time."""
        ordered, last = sa.select(key, *others).order_by(key), b""
        while rows := self.rows(ordered.where(key > last).limit(_PAGE)):
            yield from rows
            last = bytes(rows[-1][0])

    def rebuild(self) -> None:
        self.write(sa.update(_PUBLISHED).values(slot=0))
        self._rewrite(on_disk=True)
