# SPDX-License-Identifier: GPL-3.0-or-later
"""Detecting a backup restored during the vote, so that the box stops before it accepts another ballot.

Spec: BOX-4
"""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import suppress
from threading import Thread
from typing import Final, Protocol, runtime_checkable

from evote.box.alerts import Alert, AlertKind
from evote.box.phase import log_phase
from evote.box.stores.high_water_mark import HighWaterMark
from evote.box.stores.interfaces import BoxStore, RegisterStore
from evote.errors import StateError
from evote.record.log_entry import LogPhase
from evote.storage.location import Location

_SECONDS_BETWEEN_COUNTS: Final = 10.0
_SECONDS_BETWEEN_ALERTS: Final = 60.0
_SECONDS_TO_WAIT: Final = 0.03
_MAX_BALLOTS_TO_WAIT_FOR: Final = 10_000  # ballots


@runtime_checkable
class GuardedStore(Protocol):
    """Optional for a store: it detects that others may have written to its database."""

    def guard(self, verify: Callable[[Callable[[], int]], None]) -> None:
        """After such a write, call `verify` with a counting function before the next change; it may raise."""


class RollbackDetector:
    """Checks that the stores never hold fewer marks or ballots than they once did.

    A `GuardedStore` also runs the check itself, whenever its database may have been restored.
    """

    def __init__(
        self, private: Location, register: RegisterStore, box: BoxStore, alert: Callable[[Alert], object]
    ) -> None:
        self._private, self._high_water = private, HighWaterMark(private)
        self._register, self._box = register, box
        self._alert = alert
        self._counted_at = self._alerted_at = float("-inf")  # on the monotonic clock
        self._counting: Thread | None = None
        self._was_short = False
        for store in (register, box):
            if isinstance(store, GuardedStore):
                store.guard(self._verify)

    def verify_now(self) -> None:
        """Raise `StateError` if the stores hold fewer marks or ballots than the high-water mark (BOX-4)."""
        try:
            self._verify(self._register.confirmed)
            self._verify(self._box.count)
        except StateError:
            self._was_short = True
            raise
        self._was_short = False
        self._counted_at = time.monotonic()

    def verify_periodically(self) -> None:
        """Run `verify_now` every ten seconds in the background, so that no cast waits for a long count."""
        if time.monotonic() - self._counted_at > _SECONDS_BETWEEN_COUNTS and not self._are_guarded_files():
            self._counted_at = time.monotonic()  # one cast starts the count; the others carry on
            counting = Thread(target=self._count_quietly, daemon=True)
            counting.start()
            self._counting = counting
            counting.join(_SECONDS_TO_WAIT if self._high_water.read() < _MAX_BALLOTS_TO_WAIT_FOR else 0)
        if self._was_short:
            self.verify_now()

    def join(self) -> None:
        """Wait for a background count to finish."""
        if self._counting is not None:
            self._counting.join()

    def _are_guarded_files(self) -> bool:
        """Tell whether both stores are files that detect any foreign write; a count would only block their writers."""
        return all(
            isinstance(store, GuardedStore) and not store.role() for store in (self._register, self._box)
        )

    def _count_quietly(self) -> None:
        with suppress(Exception):  # the next cast reports a shortfall; a silent store is counted later
            self.verify_now()

    def _verify(self, count: Callable[[], int]) -> None:
        """While the vote is open, compare a store's count with the high-water mark; alert at most once a minute."""
        if log_phase(self._private) != LogPhase.VOTING:
            return
        try:
            self._high_water.verify(count)
        except StateError as error:
            if time.monotonic() - self._alerted_at > _SECONDS_BETWEEN_ALERTS:  # every cast gets here
                self._alerted_at = time.monotonic()
                self._alert(Alert(AlertKind.BALLOT_LOST, error.subject, error.phrase))
            raise
