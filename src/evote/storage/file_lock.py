# SPDX-License-Identifier: GPL-3.0-or-later
"""Locks on files, which the operating system releases when a process dies, and the check for a POSIX system.

ANS-8: The core, the commands that only read a record, and a trustee's commands on a copy of the election run on
Windows. There, every other command answers "could not be checked" before it changes anything.

Spec: STO-2, ANS-8
"""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, closing, contextmanager, suppress
from errno import ENOLCK
from pathlib import Path
from typing import Final

from evote._internal.host_process import is_under_gevent
from evote.errors import CouldNotCheck
from evote.storage.inherit_folder_owner import create_owned, open_owned
from evote.storage.interface import AcquireLock

try:
    import fcntl
except ImportError:  # Windows
    _HAS_FLOCK = False
else:
    _HAS_FLOCK = True

_RETRY_SECONDS: Final = 0.02
_GREENLET_RETRY_SECONDS: Final = 0.005  # each cast takes several locks


def require_posix(folder: object = None) -> None:
    """Raise `CouldNotCheck` on Windows, unless `folder` is given and lies in a storage other than the disk.

    The office and the ballot box rely on POSIX permissions and on syncing folders, which Windows lacks.

    Spec: ANS-8
    """
    if not _HAS_FLOCK and isinstance(folder, Path | str | None):
        raise CouldNotCheck(
            "This needs Linux or macOS; on Windows, evote only checks records and does a trustee's part."
        )


def lock_path(path: Path) -> AbstractContextManager[AcquireLock]:
    """Return a context manager that yields a function to lock a file, with `flock` or, failing that, SQLite.

    It implements `Storage.lock`.
    """
    return _flock(path) if _HAS_FLOCK else _sqlite_lock(path)


@contextmanager
def _flock(path: Path) -> Iterator[AcquireLock]:
    """Lock a file with `flock`, which also excludes other threads, since each opens its own descriptor."""

    def acquire(*, shared: bool = False, wait: bool = True) -> bool:
        if (
            wait and is_under_gevent()
        ):  # waiting in the kernel would stop every greenlet, even the lock's holder
            while not acquire(shared=shared, wait=False):
                time.sleep(_GREENLET_RETRY_SECONDS)
            return True
        try:
            fcntl.flock(
                descriptor, (fcntl.LOCK_SH if shared else fcntl.LOCK_EX) | (0 if wait else fcntl.LOCK_NB)
            )
        except BlockingIOError:
            return False
        return True

    descriptor = open_owned(path)
    try:
        yield acquire
    finally:
        fcntl.flock(descriptor, fcntl.LOCK_UN)  # also for a child that was forked meanwhile
        os.close(descriptor)


@contextmanager
def _sqlite_lock(path: Path) -> Iterator[AcquireLock]:
    """Lock a file by holding an SQLite transaction on it. Nothing is committed, so the file stays empty.

    SQLite has the only readers-writer lock in the standard library of Windows, where it calls `LockFileEx`.
    """
    import sqlite3

    @_as_os_error()
    def acquire(*, shared: bool = False, wait: bool = True) -> bool:
        while True:
            try:
                database.execute("PRAGMA journal_mode = MEMORY")  # no journal file next to the lock
                database.execute("BEGIN" if shared else "BEGIN EXCLUSIVE")
                database.execute("SELECT * FROM sqlite_master")  # a plain BEGIN takes no lock until it reads
            except sqlite3.OperationalError as error:
                if error.sqlite_errorcode != sqlite3.SQLITE_BUSY:
                    raise
                database.rollback()
            else:
                return True
            if not wait:
                return False
            time.sleep(_RETRY_SECONDS)  # SQLite's own waiting would not notice Ctrl-C

    with suppress(FileExistsError):  # unlike SQLite, this says why the file cannot be created
        os.close(create_owned(path, 0o600))
    with _as_os_error():
        database = sqlite3.connect(path, timeout=0, isolation_level=None, check_same_thread=False)
    with closing(database):
        yield acquire


@contextmanager
def _as_os_error() -> Iterator[None]:
    """Convert an error of SQLite into the `OSError` that `Storage` promises."""
    import sqlite3

    try:
        yield
    except sqlite3.Error as error:
        raise OSError(ENOLCK, str(error)) from None
