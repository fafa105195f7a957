# SPDX-License-Identifier: GPL-3.0-or-later
"""The transactions in which a board writes, with guards against the usual mistakes in a caller's own.

A call that only reads begins none: inside the caller's transaction, that could commit their work, undo it, or hang.

Spec: BBD-2
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Iterator, MutableMapping
from contextlib import AbstractContextManager, contextmanager, suppress
from threading import RLock
from typing import Final, LiteralString, Protocol

from evote.errors import ParameterError
from evote.notices import notice

PROBE: Final = "probe/"
Table = MutableMapping[str, bytes]

# One for all boards, since threads may share a connection, and one's rollback would then undo another's rows.
_PROCESS_LOCK: Final = RLock()


class Transactions(Protocol):
    """How a board begins a transaction over its two tables."""

    def begin(self) -> AbstractContextManager[object]:
        """Return a context that has committed when it exits, and rolls back after an error."""

    def end_snapshot(self) -> None:
        """Let the next read see all that others have committed."""

    def is_only_lock(self) -> bool:
        """Tell whether a transaction excludes other writers, but can undo nothing."""


class CallersTransactions:
    """The function that a caller has passed to `Board`."""

    def __init__(self, transaction: Callable[[], AbstractContextManager[object]]) -> None:
        self._transaction = transaction
        self._is_lock = False

    @contextmanager
    def begin(self) -> Iterator[None]:
        """Begin a transaction on a fresh snapshot."""
        with _PROCESS_LOCK:
            self.end_snapshot()
            with self._checked():
                yield

    def end_snapshot(self) -> None:
        """Run an empty transaction.

        Most drivers begin one at a read. At REPEATABLE READ its snapshot would outlast the lock, and hide a ballot.
        """
        with _PROCESS_LOCK, self._checked():
            pass

    def is_only_lock(self) -> bool:
        """Tell whether the caller's function has returned a lock."""
        return self._is_lock

    @contextmanager
    def _checked(self) -> Iterator[None]:
        context = self._transaction()
        self._is_lock = hasattr(context, "acquire")
        has_ended = False
        with context as begun:
            if _is_savepoint(begun):
                raise _refusal(
                    "This connection is already in a transaction, so a ballot could be lost after its receipt. Use "
                    "SqlBoard, or a connection in autocommit mode, outside any transaction of yours."
                )
            yield
            has_ended = True
        if not has_ended:  # a receipt would be signed for rows that were rolled back
            raise _refusal("The transaction has hidden an error. After its rollback, raise the error again.")


def _is_savepoint(begun: object) -> bool:
    """Recognise the nested transactions of psycopg, of SQLAlchemy's session and of its connection."""
    name = getattr(begun, "savepoint_name", None)
    if isinstance(name, str) and name:
        return True
    return getattr(begun, "nested", None) is True or type(begun).__name__ == "NestedTransaction"


class _Undo(Exception):
    """Ends the transaction whose rows must not last."""


def verify_rolls_back(
    public: Table,
    private: Table,
    transactions: Transactions,
    locked: Callable[[], AbstractContextManager[object]],
) -> None:
    """Refuse tables that keep a row which was rolled back.

    Such a mistake passes every test with one thread, and then gives a voter two receipts.
    """
    name = PROBE + secrets.token_hex(8)  # other processes may be probing too
    data = secrets.token_bytes(8)
    with suppress(_Undo), locked():
        private[name] = data
        public[name] = data
        raise _Undo
    with locked():
        found = [public.get(name), private.get(name)]
        for table in (public, private):
            if name in table:
                del table[name]
    if found == [None, None]:
        return
    if all(kept is data for kept in found):  # the very object: both tables are in this process's memory
        return
    if not transactions.is_only_lock():
        raise _refusal(
            "A row has outlasted a rollback, so the transaction does not cover both tables. Use SqlBoard, or run "
            "every statement on the transaction's own connection."
        )
    notice(
        "This board's transaction is only a lock. Unless every process shares it and none ever fails, ballots can "
        "be lost. Use SqlBoard."
    )


def roll_back(locked: Callable[[], AbstractContextManager[object]]) -> None:
    """Undo whatever an earlier transaction has failed to commit."""
    with suppress(_Undo), locked():
        raise _Undo


def uncommitted_error() -> ParameterError:
    """Return the error for rows that were gone after that."""
    return _refusal("Rows were lost after their transaction, which must commit when it exits. Use SqlBoard.")


def _refusal(sentence: LiteralString) -> ParameterError:
    return ParameterError(sentence, argument="transaction", check="BBD-2")
