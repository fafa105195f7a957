# SPDX-License-Identifier: GPL-3.0-or-later
"""Locks of the box: casts run concurrently, while publishing, opening, closing and recovery are exclusive.

Both kinds pass through one gate, so a stream of casts cannot starve exclusive work. The system releases a dead
process's locks, so any unfinished cast seen under the exclusive lock has been abandoned.

Spec: BOX-6
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Final

from evote.storage.files import hold_lock, lock_file
from evote.storage.location import Location

_GATE: Final = "gate.lock"
_SEQUENCER: Final = "sequencer.lock"
_BOX: Final = "box.lock"
_PASSING: Final = "passing.lock"
_PATIENCE: Final = 4
_SOON: Final = 2.0  # seconds
_LOOK: Final = 0.002  # seconds


def sequencer_lock(private: Location) -> AbstractContextManager[None]:
    """Lock the log for writing while casts continue. Take it before `exclusive_lock`, never inside it.

    Spec: BRD-17
    """
    return hold_lock(private / _SEQUENCER)


@contextmanager
def try_sequencer_lock(private: Location) -> Iterator[bool]:
    """Try for two seconds to take `sequencer_lock`; yield whether that succeeded."""
    with lock_file(private / _SEQUENCER) as take:
        yield _lock_within(take, _SOON)


def shared_lock(private: Location) -> AbstractContextManager[None]:
    """Take the box lock in shared mode."""
    return _holding(private, shared=True)


def exclusive_lock(private: Location) -> AbstractContextManager[None]:
    """Take the box lock exclusively among this machine's threads and processes, waiting if necessary."""
    return _holding(private, shared=False)


@contextmanager
def all_locks(private: Location) -> Iterator[None]:
    """Take `sequencer_lock` and `exclusive_lock`, in the right order."""
    with sequencer_lock(private), exclusive_lock(private):
        yield


@contextmanager
def cast_in_progress(private: Location) -> Iterator[None]:
    """Signal to `yield_to_casts` that a cast is running; this blocks nobody."""
    with lock_file(private / _PASSING) as take:
        take(shared=True)
        yield


def yield_to_casts(private: Location, seconds: float) -> None:
    """Pause, then wait for running casts, but only a few times as long: they may never stop arriving."""
    time.sleep(seconds)
    with lock_file(private / _PASSING) as take:
        _lock_within(take, _PATIENCE * seconds)


def _lock_within(take: Callable[..., bool], seconds: float) -> bool:
    end = time.monotonic() + seconds
    while not take(wait=False):
        if time.monotonic() > end:
            return False
        time.sleep(_LOOK)
    return True


@contextmanager
def _holding(private: Location, *, shared: bool) -> Iterator[None]:
    with lock_file(private / _BOX) as take:
        with hold_lock(private / _GATE):
            take(shared=shared)
        yield
