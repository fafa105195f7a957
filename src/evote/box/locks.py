# SPDX-License-Identifier: GPL-3.0-or-later
"""Who may work at once: many casts side by side, or one who publishes, opens, closes or cleans up, alone.

Both kinds come in by the same gate, so that a stream of casts cannot keep the other one out. The system
gives the locks back when a process dies: so what an unfinished cast left behind is seen only by who is alone.

Spec: BOX-6
"""

from __future__ import annotations

import fcntl
import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Final

from evote.board.files import hold_lock, printable
from evote.errors import StorageError, reason_of

_GATE: Final = "gate.lock"
_SEQUENCER: Final = "sequencer.lock"
_BOX: Final = "box.lock"
_PASSING: Final = "passing.lock"
_PATIENCE: Final = 4
_SOON: Final = 2.0  # seconds
_LOOK: Final = 0.002  # seconds


@contextmanager
def sequencing(private: Path) -> Iterator[None]:
    """Be the only one who writes the log; voters go on casting. Taken before `alone`, never inside it.

    Raises:
        StorageError: The lock file cannot be opened.

    Spec: BRD-17
    """
    with hold_lock(private / _SEQUENCER):
        yield


@contextmanager
def sequencing_soon(private: Path) -> Iterator[bool]:
    """Do as `sequencing` does, unless somebody else goes on with it for seconds; tell whether it was done.

    Raises:
        StorageError: The lock file cannot be opened.
    """
    with _lock_file(private / _SEQUENCER) as descriptor:
        yield _lock_within(descriptor, _SOON)


@contextmanager
def beside_others(private: Path) -> Iterator[None]:
    """Work while nobody is alone, beside others who do the same.

    Raises:
        StorageError: A lock file cannot be opened.
    """
    with _holding(private, fcntl.LOCK_SH):
        yield


@contextmanager
def alone(private: Path) -> Iterator[None]:
    """Be the only one, among threads and processes of this machine; waits for the others.

    Raises:
        StorageError: A lock file cannot be opened.
    """
    with _holding(private, fcntl.LOCK_EX):
        yield


@contextmanager
def passing(private: Path) -> Iterator[None]:
    """Be somebody whom `let_pass` lets pass; keeps nobody from anything.

    Raises:
        StorageError: The lock file cannot be opened.
    """
    with _lock_file(private / _PASSING) as descriptor:
        fcntl.flock(descriptor, fcntl.LOCK_SH)
        yield


def let_pass(private: Path, seconds: float) -> None:
    """Pause, then go on once nobody is passing: a few times as long at most, for they may come in a stream.

    Raises:
        StorageError: The lock file cannot be opened.
    """
    time.sleep(seconds)
    with _lock_file(private / _PASSING) as descriptor:
        _lock_within(descriptor, _PATIENCE * seconds)


def _lock_within(descriptor: int, seconds: float) -> bool:
    end = time.monotonic() + seconds
    while True:
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return True
        except BlockingIOError:
            if time.monotonic() > end:
                return False
            time.sleep(_LOOK)


@contextmanager
def _holding(private: Path, kind: int) -> Iterator[None]:
    with _lock_file(private / _BOX) as descriptor:
        with hold_lock(private / _GATE):
            fcntl.flock(descriptor, kind)
        yield


@contextmanager
def _lock_file(path: Path) -> Iterator[int]:
    try:
        descriptor = os.open(path, os.O_RDWR | os.O_CREAT, 0o600)
    except OSError as error:
        name = printable(path)
        raise StorageError("{name}: {reason}.", name=name, reason=reason_of(error), subject=name) from None
    try:
        yield descriptor
    finally:
        fcntl.flock(descriptor, fcntl.LOCK_UN)  # also for a child that was forked meanwhile
        os.close(descriptor)
