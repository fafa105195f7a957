# SPDX-License-Identifier: GPL-3.0-or-later
"""The leases under which one process takes a long step, so that the others do not repeat its work.

A lease only saves work. If two processes believe that they hold it, `Tables.commit` discards the slower one's step.
A lease's row has its expiry and its holder's random name, and `scheduled` the time of a scheduler's last whole pass.

`advance` waits for a lease, and a request does not. In a real vote, web workers take none for three minutes after a
scheduler's pass, so a job keeps the long steps away from the voters.

Spec: BBD-13
"""

from __future__ import annotations

import secrets
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from functools import partial
from typing import Final

from evote._internal.clock import system_clock
from evote.board.running import Caller
from evote.errors import EvoteError
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.table import SqlTable

_SCHEDULED: Final = "scheduled"
_LEASE_SECONDS: Final = 60
_RENEWAL_SECONDS: Final = 20
_LONGEST_SECONDS: Final = 3600  # a step that hangs while its process lives must pass on too
_SCHEDULER_SECONDS: Final = 180
_TIME: Final = 8  # bytes


class Leases:
    """One process's use of the leases in a private table. Its times are the database's, also in a test election.

    Args:
        locked: Returns a context that holds the table's lock.
    """

    def __init__(
        self, database: Database, private: SqlTable, locked: Callable[[], AbstractContextManager[object]]
    ) -> None:
        self._database = database
        self._private = private
        self._locked = locked
        self._unreleased: dict[str, bytes] = {}

    def note_scheduler(self) -> None:
        """Tell the web workers of a real vote to leave the long steps to this caller, which has no voters to serve."""
        if not self._was_scheduled(_RENEWAL_SECONDS):
            with self._locked():
                self._private[_SCHEDULED] = self._now().to_bytes(_TIME)

    @contextmanager
    def holding(
        self,
        lease: str,
        caller: Caller,
        is_wanted: Callable[[], bool] = lambda: True,
        on_renewal: Callable[[int], object] = lambda _age: None,
        is_in_time: Callable[[int], bool] = lambda age: age < _LONGEST_SECONDS,
    ) -> Iterator[bool]:
        """Hold and renew a lease, or yield False.

        Args:
            lease: The name of its row.
            is_wanted: Asked under the lock, since the last holder may have just taken this very step.
            on_renewal: Called with the lease's age in seconds.
            is_in_time: Asked likewise before each renewal. After a no, the lease is left to expire.
        """
        name = secrets.token_bytes(16)
        is_left_to_scheduler = caller == "request" and self._was_scheduled(_SCHEDULER_SECONDS)
        if is_left_to_scheduler or not self._take(lease, name, is_wanted):
            yield False
            return
        has_ended = threading.Event()
        try:
            renew = partial(self._renew, lease, name, on_renewal, is_in_time, has_ended)
            threading.Thread(target=renew, name="evote-lease", daemon=True).start()
            yield True
        finally:
            has_ended.set()
            self._release(lease, name)

    def _take(self, lease: str, name: bytes, is_wanted: Callable[[], bool]) -> bool:
        if self._is_held(lease):  # most who ask find that, and need not hold up a cast
            return False
        with self._locked():
            if not is_wanted() or self._is_held(lease):
                return False
            self._write(lease, name)
        return True

    def _renew(
        self,
        lease: str,
        name: bytes,
        on_renewal: Callable[[int], object],
        is_in_time: Callable[[int], bool],
        has_ended: threading.Event,
    ) -> None:
        started = time.monotonic()
        while not has_ended.wait(_RENEWAL_SECONDS) and is_in_time(age := int(time.monotonic() - started)):
            with suppress(EvoteError):  # the step meets the same failure, and raises it
                with self._locked():
                    if self._holder(lease) == name:
                        self._write(lease, name)
                on_renewal(age)

    def _release(self, lease: str, name: bytes) -> None:
        try:
            with self._locked():
                if self._holder(lease) == name:
                    del self._private[lease]
        except EvoteError:  # it expires by itself, and this process need not wait for that
            self._unreleased[lease] = name

    def _write(self, lease: str, name: bytes) -> None:
        self._private[lease] = (self._now() + _LEASE_SECONDS).to_bytes(_TIME) + name

    def _holder(self, lease: str) -> bytes:
        return self._private.get(lease, b"")[_TIME:]

    def _is_held(self, lease: str) -> bool:
        row = self._private.get(lease)
        if not row or row[_TIME:] == self._unreleased.get(lease):
            return False
        # An expiry that is too far ahead comes from a clock that has been put back since.
        return 0 < int.from_bytes(row[:_TIME]) - self._now() <= 2 * _LEASE_SECONDS

    def _was_scheduled(self, seconds: int) -> bool:
        row = self._private.get(_SCHEDULED)
        return row is not None and abs(self._now() - int.from_bytes(row)) < seconds

    def _now(self) -> int:
        return int(self._database.now() or system_clock())  # SQLite is for one machine
