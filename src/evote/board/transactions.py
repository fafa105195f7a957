# SPDX-License-Identifier: GPL-3.0-or-later
"""What a board asks of the place that keeps its tables: two dicts, or the database of an `SqlBoard`.

Spec: BBD-2
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, MutableMapping
from contextlib import AbstractContextManager, suppress
from io import BytesIO
from threading import RLock
from typing import BinaryIO, Final, Protocol, cast

from evote._core.protocol.gaps import Identity
from evote.errors import CouldNotCheck

Table = MutableMapping[str, bytes]

_PROCESS_LOCK: Final = RLock()  # one for all boards, since several may share their dicts


class Transactions(Protocol):
    """How a board begins a transaction over its two tables."""

    def begin(self) -> AbstractContextManager[object]:
        """Return a context that has committed when it exits."""

    def confirm(self) -> None:
        """Return once no failure can lose the rows that were read."""


class InMemory:
    """The `Transactions` of two dicts. They exclude other threads, and undo nothing."""

    def begin(self) -> AbstractContextManager[object]:
        """Return the lock."""
        return _PROCESS_LOCK

    def confirm(self) -> None:
        """Do nothing."""


class _InDatabase(Protocol):
    def names(self, prefix: str) -> list[str]: ...
    def rows(self, prefix: str) -> dict[str, bytes]: ...
    def sizes(self, prefix: str) -> dict[str, int]: ...
    def present(self, names: Collection[str]) -> set[str]: ...
    def open(self, name: str) -> BinaryIO: ...
    def delete_all(self, names: Collection[str]) -> None: ...
    def insert_all(self, rows: Mapping[str, bytes]) -> None: ...
    def identity(self, name: str) -> Identity: ...


def names_in(table: Mapping[str, bytes], prefix: str) -> list[str]:
    """Return the names that have a prefix, in order."""
    if isinstance(table, dict):
        return sorted(name for name in list(table) if name.startswith(prefix))
    return cast("_InDatabase", table).names(prefix)


def rows_in(table: Mapping[str, bytes], prefix: str) -> dict[str, bytes]:
    """Return the rows whose names have a prefix, read in the order of their names."""
    if isinstance(table, dict):
        rows = {}
        for name in names_in(table, prefix):
            with suppress(KeyError):  # another thread has deleted it
                rows[name] = bytes(table[name])
        return rows
    return cast("_InDatabase", table).rows(prefix)


def sizes_in(table: Mapping[str, bytes], prefix: str) -> dict[str, int]:
    """Return the length of each row whose name has a prefix, in the order of their names."""
    if isinstance(table, dict):
        return {name: len(data) for name, data in rows_in(table, prefix).items()}
    return cast("_InDatabase", table).sizes(prefix)


def present_in(table: Mapping[str, bytes], names: Collection[str]) -> set[str]:
    """Return those of a few names that the table has."""
    if isinstance(table, dict):
        return {name for name in names if name in table}
    return cast("_InDatabase", table).present(names)


def open_in(table: Mapping[str, bytes], name: str) -> BinaryIO:
    """Open a row as a seekable file; raise `KeyError` if there is none."""
    if isinstance(table, dict):
        return BytesIO(table[name])  # which copies nothing
    return cast("_InDatabase", table).open(name)


def delete_from(table: Table, names: Collection[str]) -> None:
    """Delete those of these rows that exist. Casts wait meanwhile, so a database gets few statements."""
    if not isinstance(table, dict):
        cast("_InDatabase", table).delete_all(names)
        return
    for name in names:
        if name in table:
            del table[name]


def insert_into(table: Table, rows: Mapping[str, bytes]) -> None:
    """Add rows that the table does not have."""
    if isinstance(table, dict):
        table.update(rows)
    else:
        cast("_InDatabase", table).insert_all(rows)


def identity_of_row(table: Table, name: str) -> Identity:
    """Return what a table's database says of itself, and of a row."""
    return Identity() if isinstance(table, dict) else cast("_InDatabase", table).identity(name)


def changed_row_error(name: str) -> CouldNotCheck:
    """Return the error for a row that was replaced or deleted while it was being read."""
    return CouldNotCheck(
        "The row {name} has changed while it was read; try again.", name=name, check="BRD-17"
    )
