# SPDX-License-Identifier: GPL-3.0-or-later
"""Conformance tests for a `Storage`.

Spec: STO-1
"""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from errno import EISDIR, ENOENT, ENOTDIR, ENOTEMPTY, EPERM
from functools import partial
from io import SEEK_END
from itertools import product
from typing import Final

from evote.storage.interface import Storage
from evote.testing.assertions import require, require_equal, run_concurrently

_BLOCKED_SECONDS: Final = 0.02  # for how long a waiting thread is watched


def _read(storage: Storage, name: str) -> bytes:
    with storage.read(name) as file:
        return file.read()


def _require_errno(method: Callable[[str], object], name: str, *expected: int) -> None:
    try:
        method(name)
    except OSError as error:  # the suite checks the raw error
        require(error.errno in expected, f"The errno for {name!r} must be in {expected}, not {error.errno}.")
    else:
        raise AssertionError(f"The call must raise an OSError for {name!r}.")


def _is_lock_free(storage: Storage, name: str, *, shared: bool = False, waiting: bool = False) -> bool:
    with storage.lock(name) as acquire:
        return acquire(shared=shared, wait=waiting)


class StorageSuite:
    """Conformance tests for an implementation of `Storage`, which holds an election's files.

    Subclass it and provide a `storage` fixture that returns an empty storage.

    One process cannot test durability after a power cut, the secrecy that `mode` asks for, the erasure of old
    versions, or the release of a dead process's locks. Test those yourself.

    Spec: STO-1
    """

    def test_written_file_is_read_and_listed(self, storage: Storage) -> None:
        """A written file can be read and listed, its parent folders are created, and similar names stay distinct."""
        storage.write("a/b/é 1", bytes(range(256)) * 400)
        storage.write("a/bc", b"", mode=0o600)
        with storage.read("a/b/é 1") as file:
            found = len(file.read(100_000)), file.seek(0, SEEK_END), file.seek(65), file.read(2)
        require_equal(found, (100_000, 102_400, 65, b"AB"), "A stream must be seekable and read in full.")
        require_equal(storage.stat("a/b/é 1"), ("file", 102_400), "stat must give a file's kind and size.")
        require_equal(storage.stat("a/bc", follow_links=False), ("file", 0), "An empty file must exist.")
        require_equal({storage.stat(name).kind for name in ("", "a")}, {"folder"}, "Parents must be folders.")
        listings = [sorted(storage.list(name)) for name in ("", "a", "a/b")]
        expected = [[("a", "folder")], [("b", "folder"), ("bc", "file")], [("é 1", "file")]]
        require_equal(listings, expected, "list must yield the direct entries only.")

    def test_missing_name_or_wrong_kind_raises_its_errno(self, storage: Storage) -> None:
        """A missing file, or a file and folder mixed up, raises an errno that tells it from a storage failure."""
        storage.write("folder/file", b"kept")
        list_, write = (lambda name: list(storage.list(name))), partial(storage.write, data=b"")
        move = partial(storage.move, target="new")
        for method in (storage.read, storage.stat, list_, move, storage.remove, storage.remove_folder):
            _require_errno(method, "absent", ENOENT)
            _require_errno(method, "folder/file/below", ENOTDIR, ENOENT)
        for method in (storage.read, write):
            _require_errno(method, "folder", EISDIR)
        _require_errno(storage.remove, "folder", EISDIR, EPERM)  # the latter on macOS
        for method in (list_, storage.remove_folder):
            _require_errno(method, "folder/file", ENOTDIR)
        require_equal(_read(storage, "folder/file"), b"kept", "A refused call must change nothing.")

    def test_write_replaces_file_atomically(self, storage: Storage) -> None:
        """An open stream keeps the old contents, and concurrent readers see one whole version."""
        versions = [bytes([number]) * (50_000 - number) for number in range(3)]
        storage.write("file", versions[0])
        with storage.read("file") as file:
            storage.write("file", versions[1])
            require(file.read() == versions[0], "A later write must not affect an open stream.")

        def rewrite_and_read(data: bytes) -> bytes:
            storage.write("file", data)
            return _read(storage, "file")

        seen = run_concurrently([partial(rewrite_and_read, data) for data in versions * 8])
        require(set(seen) <= set(versions), "A reader must never see part of a write.")
        require_equal(list(storage.list("")), [("file", "file")], "A write must leave nothing else behind.")

    def test_move_renames_folder_and_replaces_file(self, storage: Storage) -> None:
        """Moving a folder moves its contents and nothing else; moving a file replaces the target."""
        for name in ("old/deep/file", "older"):
            storage.write(name, name.encode())
        storage.move("old", "new")
        require_equal(
            _read(storage, "new/deep/file"), b"old/deep/file", "A folder's files must move with it."
        )
        storage.move("older", "new/deep/file")
        require_equal(_read(storage, "new/deep/file"), b"older", "move must replace a file.")
        require_equal(list(storage.list("")), [("new", "folder")], "The old names must be gone.")

    def test_folder_exists_until_it_is_removed(self, storage: Storage) -> None:
        """A folder exists even while empty, and one with contents is removed only on request."""
        storage.make_folder("a/empty", mode=0o700)
        for name in ("a/full/x", "a/full/deep/y", "a/fuller"):
            storage.write(name, b"x")
        storage.make_folder("a/full")
        _require_errno(storage.remove_folder, "a/full", ENOTEMPTY)
        storage.remove_folder("a/empty")
        storage.remove_folder("a/full", recursive=True)
        storage.remove("a/fuller")
        require_equal(list(storage.list("a")), [], "A folder must remain when its last entry is removed.")

    def test_overwrite_creates_or_replaces_locked_file(self, storage: Storage) -> None:
        """`overwrite` works on a file that is locked, as the ballot counter needs: its file is also its lock."""
        storage.make_folder("private")
        for data, sync in ((b"1", False), (b"22", True), (b"33", False)):
            with storage.lock("private/counter") as acquire:
                acquire()
                storage.overwrite("private/counter", data, sync=sync)
                require(not _is_lock_free(storage, "private/counter"), "overwrite must keep the lock.")
            require_equal(_read(storage, "private/counter"), data, "Locking must keep a file's contents.")

    def test_lock_admits_only_shared_holders_together(self, storage: Storage) -> None:
        """Locks are not reentrant, are independent by name, and are released even by an exception."""
        storage.make_folder("")
        for first, second in product((False, True), repeat=2):
            with suppress(InterruptedError), storage.lock("lock") as acquire:
                require(_is_lock_free(storage, "lock"), "A lock must be free until it is acquired.")
                require(acquire(shared=first, wait=False), "A free lock must be acquired.")
                for _ in range(2):  # the end of the second holder's block must not release the first
                    admitted = _is_lock_free(storage, "lock", shared=second)
                    require_equal(admitted, first and second, "Only shared holders may hold a lock together.")
                require(_is_lock_free(storage, "other"), "Locks of different names must be independent.")
                raise InterruptedError
        require(_is_lock_free(storage, "lock"), "A lock must be released when its block ends.")

    def test_lock_waits_for_holder_in_another_thread(self, storage: Storage) -> None:
        """A caller waiting for a lock acquires it after its release, and not before."""
        storage.make_folder("")
        with ThreadPoolExecutor(1) as pool, storage.lock("lock") as acquire:
            acquire(shared=True)
            waiter = pool.submit(_is_lock_free, storage, "lock", waiting=True)
            require(not wait([waiter], _BLOCKED_SECONDS).done, "acquire must wait while the lock is held.")
        require(waiter.result(), "acquire must return True once the lock is free.")
