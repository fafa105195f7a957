# SPDX-License-Identifier: GPL-3.0-or-later
"""One server's copy of a shared folder, and what it keeps for itself in `.server`.

Spec: SRV-3, SRV-7
"""

from __future__ import annotations

import json
import os
import secrets
import shutil
import stat
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from hashlib import file_digest
from pathlib import Path
from typing import Final, NamedTuple

from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote.errors import CouldNotCheck
from evote.storage.folder import FolderStorage, sync_descriptor, sync_folder
from evote.storage.inherit_folder_owner import create_owned, open_owned
from evote.storage.mirror.names import is_mirrored, is_secret
from evote.storage.mirror.rows import Head, Row

EMPTY: Final = Head(0, "")
_STATE: Final = ".server/mirror.json"
_FLAG: Final = ".server/writing"
_KEY: Final = ".server/delivery.key"
_NEXT_KEY: Final = ".server/delivery.next"
_KEY_BYTES: Final = 32


class State(NamedTuple):
    """The version that a disk shows, and the secrets that it lacks, each with its row's version."""

    head: Head
    missing: dict[str, int]


class Rename(NamedTuple):
    """A move that is due on the disk if its version was committed. The inode tells whether it was made already."""

    version: int
    id: str
    source: str
    target: str
    inode: int


def mode_of(path: Path) -> int:
    """Return the type and permissions of a path, without following a link; 0 if it does not exist."""
    try:
        return path.lstat().st_mode
    except (FileNotFoundError, NotADirectoryError):
        return 0


def names_in(folder: Path) -> list[str]:
    """Return the sorted names in a folder."""
    return sorted(name for name, _ in FolderStorage(folder).list(""))


def walk(path: Path, name: str) -> Iterator[tuple[str, Path, int]]:
    """Yield name, path and mode of all that is mirrored of a file or folder, if it is called `name`."""
    mode = mode_of(path)
    if name:
        if not mode or not is_mirrored(name, is_folder=stat.S_ISDIR(mode)):
            return
        yield name, path, mode
    if stat.S_ISDIR(mode):
        for child in names_in(path):
            yield from walk(path / child, f"{name}/{child}" if name else child)


class Disk:
    """A shared folder as plain files. Whoever changes it holds `write_lock`."""

    def __init__(self, root: Path) -> None:
        self.root, self.files = root, FolderStorage(root)
        self.staged = root / ".server/staged"
        self._flag = os.fspath(root / _FLAG)

    @contextmanager
    def write_lock(self) -> Iterator[None]:
        """Hold this machine's write lock. No other lock is ever taken under it."""
        with self.files.lock(".server/write.lock") as acquire:
            acquire()
            self.erase(self.staged)  # a crash may have left a secret there
            try:
                yield
            finally:
                with suppress(OSError):  # the next holder tries again
                    self.erase(self.staged)

    def stage(self, chunks: Iterable[bytes], mode: int) -> None:
        """Write the staged file durably."""
        with os.fdopen(create_owned(self.staged, mode), "wb") as file:
            file.writelines(chunks)
            file.flush()
            sync_descriptor(file.fileno())

    def erase(self, path: Path) -> None:
        """Overwrite a file with zeros and remove it, if it exists."""
        if stat.S_ISREG(mode := mode_of(path)):
            if not mode & stat.S_IWUSR:
                path.chmod(0o600)
            self.files.overwrite(os.fspath(path), bytes(path.stat().st_size), sync=True)
            path.unlink()

    def state(self) -> State:
        """Return what the disk shows."""
        try:
            head, missing = json.loads((self.root / _STATE).read_bytes())
            return State(Head(*head), dict(missing))
        except FileNotFoundError:
            return State(EMPTY, {})
        except (ValueError, TypeError):
            raise CouldNotCheck(
                "{path} is damaged. Remove it, and this server will copy the database again.",
                path=self.root / _STATE,
                check="SRV-5",
            ) from None

    def save_state(self, state: State) -> None:
        """Note durably what the disk shows."""
        self.files.write(_STATE, json.dumps(state).encode(), mode=0o600)

    def is_flagged(self) -> bool:
        """Tell whether a write is under way, or was interrupted."""
        try:
            os.stat(self._flag)  # noqa: PTH116 - every lock comes here
        except FileNotFoundError:
            return False
        return True

    def set_flag(self, rename: Rename | None = None) -> None:
        """Note that the database may be ahead. The bare flag need not be durable: a server catches up at start."""
        if rename:
            self.files.write(_FLAG, json.dumps(rename).encode(), mode=0o600)
        else:
            os.close(open_owned(self.root / _FLAG))

    def pending_rename(self) -> Rename | None:
        """Return the move that the flag names, unless it was made."""
        with suppress(FileNotFoundError, NotADirectoryError, ValueError):
            rename = Rename(*json.loads((self.root / _FLAG).read_bytes()))
            return rename if (self.root / rename.source).lstat().st_ino == rename.inode else None
        return None

    def clear_flag(self) -> None:
        """Note that the disk shows every change made on this machine."""
        (self.root / _FLAG).unlink(missing_ok=True)

    def shows(self, row: Row, state: State) -> bool:
        """Tell whether the disk agrees with a row."""
        mode = mode_of(path := self.root / row.name)
        if row.kind == "deleted":  # what lies behind a link is not ours to remove
            return not mode or path.parent.resolve() != path.parent
        if row.kind == "folder":
            return stat.S_ISDIR(mode)
        if not stat.S_ISREG(mode):
            return False
        if not row.digest:
            return row.version <= state.head.version
        with path.open("rb") as file:
            return file_digest(file, "sha256").hexdigest() == row.digest

    def apply(self, row: Row) -> None:
        """Make the disk show a row, durably; a file's contents have been staged."""
        mode = mode_of(path := self.root / row.name)
        if stat.S_ISDIR(mode):
            if row.kind == "folder":
                return
            for name, inner, _ in list(walk(path, row.name)):
                if is_secret(name):
                    self.erase(inner)
            shutil.rmtree(path)
        elif mode and row.kind != "file":
            if row.is_secret:
                self.erase(path)
            path.unlink(missing_ok=True)
        if row.kind == "folder":
            self.files.make_folder(row.name, mode=row.mode)
        elif row.kind == "file":
            self.files.make_folder(os.fspath(path.parent))
            self.staged.replace(path)
            sync_folder(path.parent)
        elif mode:
            sync_folder(path.parent)

    def _read_key(self, name: str) -> EncryptionKey | None:
        with suppress(FileNotFoundError):
            secret = (self.root / name).read_bytes()
            return EncryptionKey(secret) if len(secret) == _KEY_BYTES and any(secret) else None
        return None

    def delivery_keys(self) -> list[EncryptionKey]:
        """Return this server's delivery keys: two while one replaces the other."""
        return [key for name in (_KEY, _NEXT_KEY) if (key := self._read_key(name))]

    def next_delivery_key(self) -> EncryptionKey:
        """Return the key that is to replace the current one; after an interruption, the same again."""
        if key := self._read_key(_NEXT_KEY):
            return key
        self.files.overwrite(_NEXT_KEY, secret := secrets.token_bytes(_KEY_BYTES), sync=True)
        sync_folder(self.staged.parent)
        return EncryptionKey(secret)

    def retire_delivery_key(self) -> None:
        """Erase the current key, and put the next in its place."""
        self.erase(self.root / _KEY)
        self.files.move(_NEXT_KEY, _KEY)
