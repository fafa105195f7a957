# SPDX-License-Identifier: GPL-3.0-or-later
"""How several processes run one `SqlBoard`: by the database's clock, and with one of them on each long step.

Each step reads the time anew, so a worker that was frozen brings no old time with it.

Spec: BBD-12, BBD-13
"""

from __future__ import annotations

import logging
from collections.abc import Callable
from contextlib import AbstractContextManager
from time import monotonic
from typing import Final

from evote._core.protocol.gaps import ARRIVAL_SECONDS
from evote._internal.clock import Clock, system_clock
from evote.board import running
from evote.board.context import Context
from evote.board.gaps import note_pass
from evote.board.state import State
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.leases import Leases

log = logging.getLogger("evote.board")
_TOLERATED_SECONDS: Final = 60


class SharedRunning(running.Running):
    """The rules for a database.

    Args:
        is_live: Whether time passes by the database's clock. If not, it is the caller's, who can skip ahead.
        clock: Replaces both.
    """

    def __init__(
        self, database: Database, leases: Leases, *, is_live: bool, clock: Clock | None = None
    ) -> None:
        self._database = database
        self._is_live = is_live and clock is None
        self._clock = clock
        self._is_clock_wrong = False
        self.leases = leases

    def time(self, given: int) -> int:
        """Return the database server's time if that counts, whatever the caller says."""
        now = self._server_time()
        return given if now is None else int(now)

    def clock(self, given: int) -> Callable[[], int]:
        """On a live board, time goes on during a pass, also in SQLite."""
        if not (self._is_live or self._clock):
            return super().clock(given)
        started = monotonic()
        return lambda: self.time(given + int(monotonic() - started))

    def arrival(self, given: int) -> int:
        """Return the server's time, less the seconds that have passed on this process's clock since `given`.

        A wrong clock cancels out of that difference, and no caller can date a ballot back by more than a queue's wait.
        """
        now = self._server_time()
        if now is None or not self._is_live:
            return given if now is None else int(now)
        waited = int(system_clock()) - given
        return int(now) - min(max(waited, 0), ARRIVAL_SECONDS)

    def freezing_delay(self, caller: running.Caller) -> int:
        """On a live board a job waits too, since other processes may have ballots in their queues."""
        return ARRIVAL_SECONDS if self._is_live else super().freezing_delay(caller)

    def lease(
        self, board: Context, state: State, now: int, caller: running.Caller
    ) -> AbstractContextManager[bool]:
        """Return a context that holds the lease, if it can be had."""
        return self.leases.holding(
            "lease",
            caller,
            is_wanted=lambda: board.tables.state() == state,
            on_renewal=lambda age: note_pass(board, self.time(now + age)),  # a long step is no gap
        )

    def _server_time(self) -> float | None:
        if not self._is_live:
            return self._clock() if self._clock else None
        before = system_clock()
        now = self._database.now()
        if now is not None:
            is_wrong = not before - _TOLERATED_SECONDS <= now <= system_clock() + _TOLERATED_SECONDS
            if is_wrong and not self._is_clock_wrong:
                log.warning(
                    "This machine's clock differs from the database's by %d s. The board follows the database's.",
                    abs(now - before),
                )
            self._is_clock_wrong = is_wrong
        return now
