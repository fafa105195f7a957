# SPDX-License-Identifier: GPL-3.0-or-later
"""The `Storage` of a shared folder: each change is committed to PostgreSQL before the disk shows it.

Spec: SRV-3, SRV-4
"""

from __future__ import annotations

import errno
import os
import stat
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path, PurePosixPath
from typing import Final

from evote.errors import CouldNotCheck
from evote.storage.folder import FolderStorage, sync_folder
from evote.storage.folder_or_address import checked_path
from evote.storage.interface import AcquireLock, FileKind
from evote.storage.mirror.catch_up import catch_up, is_committed
from evote.storage.mirror.database import Database
from evote.storage.mirror.disk import Disk, Rename, State, mode_of, names_in, walk
from evote.storage.mirror.names import is_mirrored, is_secret
from evote.storage.mirror.rows import Head, Row, Tables

_MAX_PART_BYTES: Final = 255


@dataclass(frozen=True, slots=True)
class Change:
    """What one transaction does.

    Attributes:
        written: Rows, each with the path at which its contents are now.
        removed: The name of a file or folder that goes.
        target: Its new name, if it is moved.
        on_disk: Makes the change on the disk, if `Disk.apply` would not do.
    """

    written: Sequence[tuple[Row, Path]] = ()
    removed: str = ""
    target: str = ""
    on_disk: Callable[[], object] | None = None


def rows_for(path: Path, name: str) -> list[tuple[Row, Path]]:
    """Return the rows that a file or folder needs if it is called `name`."""
    return [
        (Row(inner, "file", stat.S_IMODE(mode), is_secret(inner) or is_secret(source.name)), source)
        if stat.S_ISREG(mode)
        else (Row(inner, "folder", stat.S_IMODE(mode)), source)
        for inner, source, mode in walk(path, name)
        if stat.S_ISREG(mode) or stat.S_ISDIR(mode)
    ]


def _error(number: int) -> OSError:
    return OSError(number, os.strerror(number))


class MirroredStorage(FolderStorage):
    """A shared folder. What the disk would refuse is refused before the commit, since every server must apply it."""

    def __init__(self, root: Path | str, database: Database | None = None) -> None:
        super().__init__(checked_path(root).resolve())
        self._disk, self._database = Disk(self.root), database or Database(self.root)

    def close(self) -> None:
        """Close the idle connections."""
        self._database.close()

    def list(self, name: str) -> Iterator[tuple[str, FileKind]]:
        """Yield a folder's entries, without the server's own."""
        return (entry for entry in super().list(name) if name or entry[0] != ".server")

    def write(self, name: str, data: bytes, *, mode: int = 0o644) -> None:
        """Replace a file atomically, on every server."""
        if is_mirrored(name):
            self.change(lambda: Change(self._stage(name, data, mode, is_secret=is_secret(name))))
        else:
            self.make_folder(name.rpartition("/")[0])
            super().write(name, data, mode=mode)

    def overwrite(self, name: str, data: bytes, *, sync: bool) -> None:
        """Overwrite a secret file in place, on every server."""

        def on_disk() -> None:
            self._disk.files.overwrite(name, data, sync=True)
            sync_folder(path.parent)

        def plan() -> Change:
            path.parent.stat()
            rest = path.read_bytes()[len(data) :] if stat.S_ISREG(mode_of(path)) else b""
            return Change(self._stage(name, data + rest, 0o600, is_secret=True), on_disk=on_disk)

        path = self.root / name
        if is_mirrored(name):
            self.change(plan)
        else:
            super().overwrite(name, data, sync=sync)

    def make_folder(self, name: str, *, mode: int = 0o755) -> None:
        """Create the missing folders, on every server."""
        if not stat.S_ISDIR(mode_of(Path(os.path.realpath(self.root / name)))) and self._missing_folders(
            name, mode
        ):
            self.change(lambda: Change(self._missing_folders(name, mode)))
        super().make_folder(name, mode=mode)

    def move(self, source: str, target: str) -> None:
        """Rename a file or folder. Either name may be one that is not mirrored, or an absolute path elsewhere."""
        old, new = self.root / source, self.root / target

        def plan() -> Change:
            self._verify_can_move(old, new)
            written = rows_for(old, target) if self._is_mirrored(target, old) else []
            for row, path in written:
                if row.kind == "file" and not self._is_mirrored(source, old):
                    with path.open("rb") as file:  # whoever made it may not have synced it
                        os.fsync(file.fileno())
            return Change(written, source, target, lambda: self._disk.files.move(source, target))

        if old != new and (self._is_mirrored(source, old) or self._is_mirrored(target, old)):
            self.change(plan)
        else:
            super().move(source, target)

    def remove(self, name: str) -> None:
        """Remove a file, on every server."""

        def plan() -> Change:
            if self.stat(name, follow_links=False).kind == "folder":
                raise _error(errno.EISDIR)
            self._verify_writable((self.root / name).parent)
            return Change(removed=name)

        if is_mirrored(name):
            self.change(plan)
        else:
            super().remove(name)

    def remove_folder(self, name: str, *, recursive: bool = False) -> None:
        """Remove a folder, on every server."""

        def plan() -> Change:
            if self.stat(name, follow_links=False).kind != "folder":
                raise _error(errno.ENOTDIR)
            if not recursive and names_in(self.root / name):
                raise _error(errno.ENOTEMPTY)
            self._verify_writable((self.root / name).parent)
            return Change(removed=name)

        if is_mirrored(name, is_folder=True):
            self.change(plan)
        else:
            super().remove_folder(name, recursive=recursive)

    @contextmanager
    def lock(self, name: str) -> Iterator[AcquireLock]:
        """Yield a function that locks a file on this machine, and never over an unfinished write."""

        def acquire(*, shared: bool = False, wait: bool = True) -> bool:
            if is_acquired := acquire_on_disk(shared=shared, wait=wait):
                self._finish_interrupted_write()  # only now: the last holder may have died while we waited
            return is_acquired

        with super().lock(name) as acquire_on_disk:
            yield acquire

    def _finish_interrupted_write(self) -> None:
        if self._disk.is_flagged():
            with self._disk.write_lock():
                if self._disk.is_flagged():
                    catch_up(self._disk, self._database)

    def change(self, plan: Callable[[], Change]) -> None:
        """Under the write lock, ask `plan` for a change, commit it, and make it on the disk."""
        disk = self._disk
        with disk.write_lock():
            state = catch_up(disk, self._database) if disk.is_flagged() else disk.state()
            change, head = plan(), state.head.next()
            if not (change.written or change.removed or change.on_disk):
                return
            try:
                rows = self._commit(change, state.head, head)
            except CouldNotCheck:
                if not disk.is_flagged():
                    raise
                # The commit's answer was lost, or the disk is behind. If this fails too, the flag stays.
                disk.erase(disk.staged)
                catch_up(disk, self._database)
                if is_committed(self._database, head):
                    return
                raise
            if change.on_disk:
                change.on_disk()
            else:
                for row in rows:
                    # A folder goes in one step, since every lock waits meanwhile.
                    if row.kind != "deleted" or row.is_secret or row.name == change.removed:
                        disk.apply(row)
            names = {row.name for row in rows}
            disk.save_state(State(head, {name: state.missing[name] for name in state.missing.keys() - names}))
            disk.clear_flag()

    def _commit(self, change: Change, old: Head, new: Head) -> Sequence[Row]:
        """Commit a change and return its rows. The flag is set last, so that an earlier failure blocks no lock."""
        with self._database.transaction() as tables:
            if not tables.advance(old, new):
                self._disk.set_flag()
                raise CouldNotCheck("The shared folder's database has changed. Try again.", check="SRV-4")
            rows = self._put(tables, change, new.version)
            if change.target:
                inode = (self.root / change.removed).lstat().st_ino
                self._disk.set_flag(Rename(*new, change.removed, change.target, inode))
            else:
                self._disk.set_flag()
        return rows

    def _put(self, tables: Tables, change: Change, version: int) -> Sequence[Row]:
        gone = tables.tree(change.removed) if change.removed else {}
        if change.removed and self._is_mirrored(change.removed, self.root / change.removed):
            gone.setdefault(change.removed, Row(change.removed, "deleted"))
        if secret_paths := {self.root / name for name, row in gone.items() if row.is_secret}:
            tables.note_erasure()
        rows: list[Row] = []
        recipients: Sequence[bytes] = ()
        for planned, path in (*self._unknown_parents(tables, change), *change.written):
            row = replace(planned, version=version, is_secret=planned.is_secret or path in secret_paths)
            if row.is_secret and not recipients:
                # Our own key, however old, lets this server finish the write after a crash.
                own = self._disk.delivery_keys() or [self._disk.next_delivery_key()]
                recipients = sorted({*tables.delivery_keys(lock=True).values(), *(key.public for key in own)})
            tables.put(row, path, recipients)
            rows.append(row)
        for name in sorted(gone, reverse=True):
            tables.put(row := Row(name, "deleted", is_secret=gone[name].is_secret, version=version))
            rows.append(row)
        return rows

    def _unknown_parents(self, tables: Tables, change: Change) -> Sequence[tuple[Row, Path]]:
        """Return rows for folders that were made directly, so that the other servers get their permissions."""
        if not change.written:
            return []
        names = [str(parent) for parent in reversed(PurePosixPath(change.written[0][0].name).parents[:-1])]
        known = tables.named(names)
        return [
            (Row(name, "folder", stat.S_IMODE(mode_of(self.root / name))), self.root / name)
            for name in names
            if name not in known
        ]

    def _is_mirrored(self, name: str, like: Path) -> bool:
        return not name.startswith("/") and is_mirrored(name, is_folder=stat.S_ISDIR(mode_of(like)))

    def _stage(self, name: str, data: bytes, mode: int, *, is_secret: bool) -> Sequence[tuple[Row, Path]]:
        if stat.S_ISDIR(mode_of(self.root / name)):
            raise _error(errno.EISDIR)
        _verify_length(name)
        folders = self._missing_folders(name.rpartition("/")[0], 0o755)
        self._disk.stage([data], mode)
        return [*folders, (Row(name, "file", mode, is_secret), self._disk.staged)]

    def _missing_folders(self, name: str, mode: int) -> Sequence[tuple[Row, Path]]:
        _verify_length(name)
        rows: list[tuple[Row, Path]] = []
        while name and not mode_of(path := self.root / name):
            if is_mirrored(name, is_folder=True):
                rows.insert(0, (Row(name, "folder", mode), path))
            name = name.rpartition("/")[0]
        if not name or is_mirrored(name, is_folder=True):
            self._verify_writable(self.root / name)
        return rows

    def _verify_writable(self, folder: Path) -> None:
        found = folder.stat()
        if not stat.S_ISDIR(found.st_mode):
            raise _error(errno.ENOTDIR)
        if found.st_dev != self._disk.staged.parent.stat().st_dev:
            raise _error(errno.EXDEV)
        if not os.access(folder, os.W_OK | os.X_OK):
            raise _error(errno.EACCES)

    def _verify_can_move(self, old: Path, new: Path) -> None:
        is_folder, replaced = stat.S_ISDIR(old.lstat().st_mode), mode_of(new)
        for folder in (old.parent, new.parent):
            self._verify_writable(folder)
        if new.is_relative_to(old):
            raise _error(errno.EINVAL)
        if replaced and is_folder != stat.S_ISDIR(replaced):
            raise _error(errno.ENOTDIR if is_folder else errno.EISDIR)
        if replaced and is_folder and names_in(new):
            raise _error(errno.ENOTEMPTY)


def _verify_length(name: str) -> None:
    if any(len(part) > _MAX_PART_BYTES for part in os.fsencode(name).split(b"/")):
        raise _error(errno.ENAMETOOLONG)
