# SPDX-License-Identifier: GPL-3.0-or-later
"""Locks of the box: casts run concurrently, while publishing, opening, closing and recovery are exclusive.

Both kinds queue on one gate lock, so a stream of casts cannot starve exclusive work. The system releases a dead
process's locks, so any unfinished cast seen under the exclusive lock has been abandoned.

Spec: BOX-6
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Final

from evote.storage.election.handed_over_marker import verify_not_handed_over
from evote.storage.file_location_type import Location
from evote.storage.files import hold_lock, lock_file

_GATE: Final = "gate.lock"
_SEQUENCER: Final = "sequencer.lock"
_BOX: Final = "box.lock"
_CASTING: Final = "passing.lock"
_MAX_WAIT_FACTOR: Final = 4
_TRY_SECONDS: Final = 2.0  # seconds
_POLL_SECONDS: Final = 0.002  # seconds


@contextmanager
def sequencer_lock(private: Location, *, handed_over_too: bool = False) -> Iterator[None]:
    """Lock the public log for writing, while ballots can still be cast.

    Take this before `exclusive_lock`, never inside it. A folder that was handed over is refused here, before its
    caller has changed anything.

    Spec: BRD-17
    """
    with hold_lock(private / _SEQUENCER):
        if not handed_over_too:
            verify_not_handed_over(private)
        yield


@contextmanager
def try_sequencer_lock(private: Location) -> Iterator[bool]:
    """Try for two seconds to take the lock for writing the public log; yield whether that succeeded."""
    with lock_file(private / _SEQUENCER) as acquire:
        yield _lock_within(acquire, _TRY_SECONDS)


def shared_lock(private: Location) -> AbstractContextManager[None]:
    """Take the ballot box's lock in shared mode, as casting a ballot does; this waits only for an exclusive holder."""
    return _box_lock(private, shared=True)


def exclusive_lock(private: Location) -> AbstractContextManager[None]:
    """Take the ballot box's lock exclusively among this machine's threads and processes, waiting if necessary."""
    return _box_lock(private, shared=False)


@contextmanager
def all_locks(private: Location, *, handed_over_too: bool = False) -> Iterator[None]:
    """Take the log's write lock and then the ballot box's exclusive lock; the other order could deadlock."""
    with sequencer_lock(private, handed_over_too=handed_over_too), exclusive_lock(private):
        yield


@contextmanager
def cast_in_progress(private: Location) -> Iterator[None]:
    """Signal to background work (`yield_to_casts`) that a ballot is being cast; this blocks no other cast."""
    with lock_file(private / _CASTING) as acquire:
        acquire(shared=True)
        yield


def yield_to_casts(private: Location, seconds: float) -> None:
    """Pause background work for `seconds`, then wait for ballots that are being cast.

    The wait lasts at most four times `seconds`, because casts may never stop.
    """
    time.sleep(seconds)
    with lock_file(private / _CASTING) as acquire:
        _lock_within(acquire, _MAX_WAIT_FACTOR * seconds)


def _lock_within(acquire: Callable[..., bool], seconds: float) -> bool:
    """Poll for an exclusive lock for up to `seconds`; return whether it was acquired."""
    end = time.monotonic() + seconds
    while not acquire(wait=False):
        if time.monotonic() > end:
            return False
        time.sleep(_POLL_SECONDS)
    return True


@contextmanager
def _box_lock(private: Location, *, shared: bool) -> Iterator[None]:
    """Hold the ballot box's lock, shared or exclusive.

    A waiting exclusive caller holds the gate lock, which keeps new casts out.
    """
    with lock_file(private / _BOX) as acquire:
        with hold_lock(private / _GATE):
            acquire(shared=shared)
        yield
