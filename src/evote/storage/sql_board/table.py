# SPDX-License-Identifier: GPL-3.0-or-later
"""The table `evote_board`, in which each election has its public and its private rows.

A long row is cut into pieces. The first has the number 0, and the numbers of the others go up from a checksum of the
whole row. So a reader who fetches one piece at a time finds none of a row that has been replaced meanwhile.

Spec: BBD-11
"""

from __future__ import annotations

import re
import sys
from collections import defaultdict
from collections.abc import Collection, ItemsView, Iterator, Mapping, MutableMapping, Sequence
from functools import cache
from typing import Any, BinaryIO, Final
from zlib import crc32

import sqlalchemy as sa
from sqlalchemy.dialects.mysql import MEDIUMBLOB, VARCHAR

from evote._core.protocol.gaps import Identity
from evote._internal.joined_file import join_parts
from evote.board.tables import LOCK, NOTE, STATE
from evote.board.transactions import changed_row_error
from evote.errors import StorageError, WrongFile
from evote.storage.database import postgresql
from evote.storage.sql_board.database import TABLE, Database
from evote.storage.sql_board.shared_files import SharedFiles

_PIECE_BYTES: Final = 1 << 20  # a bundle of ballots can be longer than MariaDB's longest statement
_CHECKSUMS: Final = 1 << 30  # the column has 31 bits
_NAMES_AT_ONCE: Final = 900  # older SQLite takes 999 parameters


def _text(length: int) -> sa.types.TypeEngine[str]:
    """Return a type that compares code points. MariaDB's default ignores case, and PostgreSQL's finds no prefix."""
    return (
        sa.String(length)
        .with_variant(VARCHAR(length, charset="utf8mb4", collation="utf8mb4_bin"), "mysql")
        .with_variant(sa.String(length, collation="C"), "postgresql")
    )


def rows_table(name: str) -> sa.Table:
    """Return a table of rows."""
    table = sa.Table(
        name,
        sa.MetaData(),
        sa.Column("origin", _text(200), primary_key=True),
        sa.Column("part", _text(7), primary_key=True),
        sa.Column("name", _text(300), primary_key=True),
        sa.Column("piece", sa.Integer, primary_key=True, autoincrement=False),
        sa.Column("data", sa.LargeBinary().with_variant(MEDIUMBLOB(), "mysql"), nullable=False),
        mysql_engine="InnoDB",
    )
    sa.event.listen(table, "after_create", _keep_to_owner)
    return table


def _keep_to_owner(table: sa.Table, connection: sa.Connection, **_: object) -> None:
    """Platforms such as Supabase grant every new table to public roles."""
    if connection.dialect.name == "postgresql":
        postgresql.keep_to_owner(connection, table.name)


ROWS: Final = rows_table(TABLE)


class _Statements:
    """Those for one table. They are built once, since building a statement takes longer than running it."""

    def __init__(self, table: sa.Table) -> None:
        row = table.c
        of_part = (row.origin == sa.bindparam("of_origin"), row.part == sa.bindparam("of_part"))
        of_name = (*of_part, row.name == sa.bindparam("of_name"))
        is_among = row.name.in_(sa.bindparam("names", expanding=True))
        self.of_part = of_part
        self.get = sa.select(row.data).where(*of_name).order_by(row.piece)
        self.has = sa.select(row.piece).where(*of_name, row.piece == 0)
        self.names = sa.select(row.name).where(*of_part, row.piece == 0)
        self.all = sa.select(row.name, row.data).where(*of_part).order_by(row.name, row.piece)
        self.insert = sa.insert(table)
        self.update = sa.update(table).where(*of_name).values(data=sa.bindparam("new"))
        self.delete = sa.delete(table).where(*of_name)
        self.delete_all = sa.delete(table).where(*of_part, is_among)
        self.delete_array = sa.delete(table).where(
            *of_part, row.name == sa.any_(sa.bindparam("names", type_=sa.ARRAY(sa.Text)))
        )
        self.present = self.names.where(is_among)
        self.pieces = sa.select(row.piece).where(*of_name).order_by(row.piece)
        is_last = row.piece == sa.bindparam("last")
        self.length = sa.select(sa.func.length(row.data)).where(*of_name, is_last)
        self.piece = sa.select(row.data).where(
            *of_name,
            row.piece == sa.bindparam("wanted"),
            # Every row has a piece 0, so only the last one's number tells whether it is still the same row.
            sa.exists(sa.select(row.piece).where(*of_name, is_last).correlate(None)),
        )
        # A server makes a range of a pattern only where its collation allows. SQLite's LIKE ignores case.
        self.like = _ByPrefix(table, self, row.name.like(sa.bindparam("pattern"), escape="!"))
        self.between = _ByPrefix(table, self, row.name.between(sa.bindparam("first"), sa.bindparam("last")))


class _ByPrefix:
    """The queries for the rows whose names meet a condition."""

    def __init__(self, table: sa.Table, whole: _Statements, condition: sa.ColumnElement[bool]) -> None:
        self.names = whole.names.where(condition)
        self.rows = whole.all.where(condition)
        # MariaDB reads a piece to tell its length, so it is asked only for each row's last one.
        ends = (
            sa.select(table.c.name, sa.func.count().label("pieces"), sa.func.max(table.c.piece).label("last"))
            .where(*whole.of_part, condition)
            .group_by(table.c.name)
            .subquery()
        )
        length = sa.select(sa.func.length(table.c.data)).where(
            *whole.of_part, table.c.name == ends.c.name, table.c.piece == ends.c.last
        )
        self.sizes = sa.select(ends.c.name, ends.c.pieces, length.scalar_subquery())


_statements_of: Final = cache(_Statements)
_OF_ORIGINS: Final = sa.select(ROWS.c.origin, ROWS.c.name, ROWS.c.data).where(
    ROWS.c.origin.in_(sa.bindparam("origins", expanding=True)),
    ROWS.c.part == sa.bindparam("of_part"),
    ROWS.c.name.in_(sa.bindparam("names", expanding=True)),
)


class SqlTable(MutableMapping[str, bytes]):
    """One part of an election's rows. It is written only under the board's lock, so plain statements suffice."""

    def __init__(self, database: Database, origin: str, part: str, table: sa.Table = ROWS) -> None:
        self._sql = _statements_of(table)
        self._database = database
        self._origin = origin
        self._part = part
        self._where = {"of_origin": origin, "of_part": part}
        self._downloads = SharedFiles()

    def __getitem__(self, name: str) -> bytes:
        pieces = self._database.read(self._sql.get, {**self._where, "of_name": name})
        if pieces:
            return b"".join(data for (data,) in pieces)
        if self._part == "private" and name == STATE:  # or the board would begin the election again
            raise no_board_error(self._origin)
        raise KeyError(name)

    def __contains__(self, name: object) -> bool:
        return bool(self._database.read(self._sql.has, {**self._where, "of_name": name}))

    def __setitem__(self, name: str, data: bytes) -> None:
        # The other writers wait for an update of the lock, but would not find a row that is deleted.
        if name in (LOCK, NOTE) and self._database.write(
            self._sql.update, {**self._where, "of_name": name, "new": data}
        ):
            return
        if name == LOCK:
            raise no_board_error(self._origin)
        del self[name]
        self.insert(name, data)

    def insert(self, name: str, data: bytes) -> None:
        """Add a row; the database refuses one that it has."""
        for piece in self._pieces(name, data):
            self._database.write(self._sql.insert, piece)

    def insert_all(self, rows: Mapping[str, bytes]) -> None:
        """Add a few short ones likewise, by one call of the driver."""
        if pieces := [piece for name, data in rows.items() for piece in self._pieces(name, data)]:
            self._database.write(self._sql.insert, pieces)

    def _pieces(self, name: str, data: bytes) -> Iterator[dict[str, object]]:
        key = {"origin": self._origin, "part": self._part, "name": name}
        checksum = crc32(data) % _CHECKSUMS
        for index, start in enumerate(range(0, max(len(data), 1), _PIECE_BYTES)):
            yield {
                **key,
                "piece": checksum + index if index else 0,
                "data": data[start : start + _PIECE_BYTES],
            }

    def __delitem__(self, name: str) -> None:
        self._database.write(self._sql.delete, {**self._where, "of_name": name})

    def delete_all(self, names: Collection[str]) -> None:
        """Delete those of these rows that exist, in few statements."""
        ordered = sorted(names)
        if (
            ordered and self._database.is_postgresql
        ):  # with old statistics, each statement reads the whole part
            self._database.write(self._sql.delete_array, {**self._where, "names": ordered})
            return
        for start in range(0, len(ordered), _NAMES_AT_ONCE):
            self._database.write(
                self._sql.delete_all, {**self._where, "names": ordered[start : start + _NAMES_AT_ONCE]}
            )

    def names(self, prefix: str) -> list[str]:
        """Return the whole names that begin with a prefix, sorted."""
        queries, values = self._by_prefix(prefix)
        return sorted(name for (name,) in self._database.read(queries.names, values))

    def rows(self, prefix: str) -> dict[str, bytes]:
        """Return those rows from one query, which reads them in the order of their names."""
        queries, values = self._by_prefix(prefix)
        return _joined(self._database.read(queries.rows, values))

    def sizes(self, prefix: str) -> dict[str, int]:
        """Return their lengths, in that order, without fetching them."""
        queries, values = self._by_prefix(prefix)
        found = sorted(map(tuple, self._database.read(queries.sizes, values)))
        return {name: (pieces - 1) * _PIECE_BYTES + last for name, pieces, last in found}

    def _by_prefix(self, prefix: str) -> tuple[_ByPrefix, dict[str, str]]:
        if self._database.is_sqlite:
            return self._sql.between, {**self._where, "first": prefix, "last": prefix + chr(sys.maxunicode)}
        return self._sql.like, {**self._where, "pattern": re.sub("[!%_]", r"!\g<0>", prefix) + "%"}

    def present(self, names: Collection[str]) -> set[str]:
        """Return those of a few names that exist, from one query."""
        return {
            name
            for (name,) in self._database.read(self._sql.present, {**self._where, "names": sorted(names)})
        }

    def identity(self, name: str) -> Identity:
        """Return what the database says of itself, and of a short row."""
        return self._database.identity({**self._where, "of_name": name})

    def open(self, name: str) -> BinaryIO:
        """Open a row as a seekable file, which holds one piece at a time, and no connection between two.

        Raises `KeyError` if there is none. Reading raises `CouldNotCheck` if the row has changed or gone since.
        """
        row = {**self._where, "of_name": name}
        pieces = [piece for (piece,) in self._database.read(self._sql.pieces, row)]
        if not pieces:
            raise KeyError(name)
        if len(pieces) == 1:
            return self._downloads.open(name, self[name])

        def fetch(query: sa.Executable, **values: int) -> Any:
            found = self._database.read(query, {**row, "last": pieces[-1], **values})
            if not found:
                raise changed_row_error(name)
            return found[0][0]

        def open_piece(index: int) -> BinaryIO:
            return self._downloads.open(f"{name} {index}", fetch(self._sql.piece, wanted=pieces[index]))

        sizes = [_PIECE_BYTES] * (len(pieces) - 1) + [fetch(self._sql.length)]
        return join_parts(sizes, open_piece)

    def __iter__(self) -> Iterator[str]:
        return (name for (name,) in self._database.read(self._sql.names, self._where))

    def __len__(self) -> int:
        return len(self._database.read(self._sql.names, self._where))

    def items(self) -> ItemsView[str, bytes]:
        """Return all rows from one query, so that they are of one moment."""
        return _joined(self._database.read(self._sql.all, self._where)).items()


def read_of_origins(
    database: Database, origins: Sequence[str], part: str, names: Sequence[str]
) -> dict[str, dict[str, bytes]]:
    """Return a few short rows of each of many elections, in few queries."""
    found: dict[str, dict[str, bytes]] = {origin: {} for origin in origins}
    for start in range(0, len(origins), _NAMES_AT_ONCE):
        values = {"origins": origins[start : start + _NAMES_AT_ONCE], "of_part": part, "names": names}
        for origin, name, data in database.read(_OF_ORIGINS, values):
            found[origin][name] = bytes(data)
    return found


def _joined(pieces: Sequence[Sequence[Any]]) -> dict[str, bytes]:
    by_name: defaultdict[str, list[bytes]] = defaultdict(list)
    for name, data in pieces:
        by_name[name].append(data)
    return {name: b"".join(parts) for name, parts in by_name.items()}


def no_board_error(origin: str) -> StorageError:
    """Return the error for a database that lacks an election."""
    return WrongFile(
        "This database has no board of {origin}. Correct its address; only SqlBoard.create makes a board.",
        origin=origin,
        check="BBD-11",
    )
