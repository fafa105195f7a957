# SPDX-License-Identifier: GPL-3.0-or-later
"""Detecting a backup restored during the vote, so that the box stops before it accepts another ballot.

A ballot counter is kept outside the databases. It only grows, counts every cast and uses no clock. It is overwritten in
place, so it works on a full disk; after a power cut it may miss the last few seconds.

Spec: BOX-4
"""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from threading import Thread
from typing import Final, LiteralString, Protocol, runtime_checkable

from evote._core.record.log_entry import LogPhase
from evote._internal.translatable_count_phrases import ballots_in_words
from evote.errors import StateError, WrongFile
from evote.office.box.election_phase import log_phase
from evote.office.box.integrity_problem_types import Alert, AlertKind
from evote.office.box.stores.interfaces import BoxStore, RegisterStore
from evote.phrases import Phrase
from evote.storage.election.spare_folder import spare_ballot_count, write_spare_ballot_count
from evote.storage.file_location_type import Location
from evote.storage.files import exists, hold_lock, open_plain, overwrite, storing

_FILE: Final = "ballots.most"
_DIGITS: Final = 20
_SECONDS_BETWEEN_COUNTS: Final = 10.0
_SECONDS_BETWEEN_ALERTS: Final = 60.0
_SECONDS_TO_WAIT: Final = 0.03
_MAX_BALLOTS_TO_WAIT_FOR: Final = 10_000  # ballots


class HighWaterMark:
    """A counter in a file: the greatest number of ballots that the box was seen to hold."""

    def __init__(self, private: Location) -> None:
        self._private, self._path = private, private / _FILE

    def read(self) -> int:
        """Return the most ballots that the box was seen to hold, initially 0.

        Raises `StorageError` if the counter's file is damaged (BOX-4).
        """
        if not exists(self._path):
            return 0
        with hold_lock(self._path):
            return self._number()

    def read_offline(self) -> int:
        """Like `read`, in a folder that nobody serves. It takes no lock, so the disk may be read-only."""
        return self._number()

    def add(self) -> None:
        """Add one to the counter of stored ballots."""
        self._change(lambda most: most + 1)

    def raise_to(self, ballots: int) -> None:
        """Raise the counter of stored ballots to `ballots` if it is lower."""
        if ballots > self.read():
            self._change(lambda most: max(most, ballots))

    def recall_spare(self) -> None:
        """Raise the counter to its copy in the spare, which is higher if the whole disk was rolled back.

        Spec: BAK-35
        """
        if copy := spare_ballot_count(self._private):
            with suppress(WrongFile):  # whoever needs a damaged counter reports it
                self.raise_to(copy)

    def copy_to_spare(self) -> None:
        """Make the counter and its copy in the spare equal, by raising the lower.

        The copy is written even if nobody has voted, or the file's time would be that of the last cast.
        """
        with self._copy_lock():
            self.recall_spare()
            write_spare_ballot_count(self._private, self.read())

    def reset(self) -> None:
        """Forget the ballots seen so far, once their loss is known (SRV-38)."""
        with self._copy_lock():
            write_spare_ballot_count(self._private, 0)
            self._change(lambda _most: 0)

    def _copy_lock(self) -> AbstractContextManager[None]:
        """Keep a copy that is under way from undoing a reset. Casts take another lock, since the spare may hang."""
        return hold_lock(self._private / "spare-count.lock")

    def verify(self, count: Callable[[], int]) -> None:
        """Raise `StateError` if `count()` finds fewer ballots than the counter, which is read first.

        Spec: BOX-4
        """
        most = self.read()
        verify_not_fewer(most, count())

    def _change(self, change: Callable[[int], int]) -> None:
        """Replace the ballot counter's value by `change(value)`, under its lock."""
        # The counter is its own lock file, so that a full disk needs no room for another.
        with hold_lock(self._path):
            overwrite(self._path, f"{change(self._number()):0{_DIGITS}}".encode(), sync=False)

    def _number(self) -> int:
        """Parse the ballot counter's file; the caller holds its lock, which may have just created the file empty."""
        if not exists(self._path):
            return 0
        with open_plain(self._path) as file, storing(self._path):
            text = file.read(_DIGITS + 1)
        if text and (not text.isdigit() or len(text) > _DIGITS):
            raise WrongFile("{path} is damaged; remove it.", path=self._path, check="BOX-4", subject=_FILE)
        return int(text or b"0")


def verify_not_fewer(most: int, now: int) -> None:
    """Raise `StateError` if the box holds fewer ballots than it once did (BOX-4)."""
    if now < most:
        raise rollback_error("the box held {most}, but now holds {now}", most=ballots_in_words(most), now=now)


def rollback_error(reason: LiteralString, /, **values: object) -> StateError:
    """Return the error that stops the voting service when its data seems to have been restored from an old backup."""
    return StateError(
        "The service refuses to continue: {reason}. Was a backup restored? Restore the latest register, box "
        "and election folder.",
        reason=Phrase(reason, **values),
        check="BOX-4",
        subject=_FILE,
    )


@runtime_checkable
class GuardedStore(Protocol):
    """An optional interface of a register or ballot store that detects when others may have written to its database."""

    def guard(self, verify: Callable[[Callable[[], int]], None]) -> None:
        """Register `verify`, a rollback check to run before the next change if others may have written here.

        It is called with a function that counts the store's marks or ballots, and may raise.
        """


class RollbackDetector:
    """Detects a restored backup, by checking that the numbers of attendance marks and ballots never decrease.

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
        """Raise `StateError` if there are fewer attendance marks or ballots than the box once held (BOX-4)."""
        try:
            self._verify(self._register.confirmed)
            self._verify(self._box.count)
        except StateError:
            self._was_short = True
            raise
        self._was_short = False
        self._counted_at = time.monotonic()

    def verify_periodically(self) -> None:
        """Check for lost ballots or attendance marks in the background, at most every ten seconds.

        That way no cast waits for a long count.
        """
        if time.monotonic() - self._counted_at > _SECONDS_BETWEEN_COUNTS and not self._are_guarded_files():
            self._counted_at = time.monotonic()  # one cast starts the count; the others carry on
            counting = Thread(target=self._count_quietly, daemon=True)
            counting.start()
            self._counting = counting
            counting.join(_SECONDS_TO_WAIT if self._high_water.read() < _MAX_BALLOTS_TO_WAIT_FOR else 0)
        if self._was_short:
            self.verify_now()

    def join(self) -> None:
        """Wait for a background count of attendance marks and ballots to finish."""
        if self._counting is not None:
            self._counting.join()

    def _are_guarded_files(self) -> bool:
        """Tell whether the register and the ballot store are both database files that detect writes by others.

        A periodic count would then only block their writers.
        """
        return all(
            isinstance(store, GuardedStore) and not store.role() for store in (self._register, self._box)
        )

    def _count_quietly(self) -> None:
        with suppress(Exception):  # the next cast reports a shortfall; a silent store is counted later
            self.verify_now()

    def _verify(self, count: Callable[[], int]) -> None:
        """While the vote is open, raise `StateError` if a store counts fewer ballots or voters than it once did.

        An alert is also sent, at most once a minute.
        """
        if log_phase(self._private) != LogPhase.VOTING:
            return
        try:
            self._high_water.verify(count)
        except StateError as error:
            if time.monotonic() - self._alerted_at > _SECONDS_BETWEEN_ALERTS:  # every cast gets here
                self._alerted_at = time.monotonic()
                self._alert(Alert(AlertKind.BALLOT_LOST, error.subject, error.phrase))
            raise
