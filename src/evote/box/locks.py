# SPDX-License-Identifier: GPL-3.0-or-later
"""Who may work at once: many casts side by side, or one who publishes, opens, closes or cleans up, alone.

Both kinds come in by the same gate, so that a stream of casts cannot keep the other one out. The system
gives the locks back when a process dies: so what an unfinished cast left behind is seen only by who is alone.

Spec: BOX-6
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from typing import Final

from evote.files import hold_lock, lock_file

_GATE: Final = "gate.lock"
_SEQUENCER: Final = "sequencer.lock"
_BOX: Final = "box.lock"
_PASSING: Final = "passing.lock"
_PATIENCE: Final = 4
_SOON: Final = 2.0  # seconds
_LOOK: Final = 0.002  # seconds


def sequencing(private: Path) -> AbstractContextManager[None]:
    """Be the only one who writes the log; voters go on casting. Taken before `alone`, never inside it.

    Raises:
        StorageError: The lock file cannot be opened.

    Spec: BRD-17
    """
    return hold_lock(private / _SEQUENCER)


@contextmanager
def sequencing_soon(private: Path) -> Iterator[bool]:
    """Do as `sequencing` does, unless somebody else goes on with it for seconds; tell whether it was done.

    Raises:
        StorageError: The lock file cannot be opened.
    """
    with lock_file(private / _SEQUENCER) as take:
        yield _lock_within(take, _SOON)


def beside_others(private: Path) -> AbstractContextManager[None]:
    """Work while nobody is alone, beside others who do the same.

    Raises:
        StorageError: A lock file cannot be opened.
    """
    return _holding(private, shared=True)


def alone(private: Path) -> AbstractContextManager[None]:
    """Be the only one, among threads and processes of this machine; waits for the others.

    Raises:
        StorageError: A lock file cannot be opened.
    """
    return _holding(private, shared=False)


@contextmanager
def exclusive(private: Path) -> Iterator[None]:
    """Take `sequencing` and `alone`, in the right order."""
    with sequencing(private), alone(private):
        yield


@contextmanager
def passing(private: Path) -> Iterator[None]:
    """Be somebody whom `let_pass` lets pass; keeps nobody from anything.

    Raises:
        StorageError: The lock file cannot be opened.
    """
    with lock_file(private / _PASSING) as take:
        take(shared=True)
        yield


def let_pass(private: Path, seconds: float) -> None:
    """Pause, then go on once nobody is passing: a few times as long at most, for they may come in a stream.

    Raises:
        StorageError: The lock file cannot be opened.
    """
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
def _holding(private: Path, *, shared: bool) -> Iterator[None]:
    with lock_file(private / _BOX) as take:
        with hold_lock(private / _GATE):
            take(shared=shared)
        yield
