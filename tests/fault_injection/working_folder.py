# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the working folder quickly, and undoing a trial's changes to it, even under a waiting parent process."""

from __future__ import annotations

import ctypes
import fcntl
import os
import struct
import weakref
from contextlib import suppress
from io import FileIO
from pathlib import Path
from typing import NamedTuple

Files = dict[str, bytes]
"""Relative path -> contents. A folder's path ends in a slash."""


_LIBC = ctypes.CDLL(None)
_CHANGES = 0x3C6  # inotify: modified, attributes changed, moved out, moved in, created, deleted
_IS_FOLDER = 0x40000000
_EVENT = struct.Struct("iIII")


def read_working_folder() -> Files:
    """Return every file and folder under the working folder."""
    return WorkingFolder(watch=False).read()


class WorkingFolder:
    """Reads the working folder. On Linux, inotify tells which files must be read again, which saves most of the time."""

    def __init__(self, *, watch: bool = True) -> None:
        self._files: Files = {}
        self._stats: dict[str, os.stat_result] = {}
        self._watched: dict[int, str] = {}
        self._events = _LIBC.inotify_init1(os.O_NONBLOCK) if watch and hasattr(_LIBC, "inotify_init1") else -1
        if self._events >= 0:
            weakref.finalize(self, os.close, self._events)

    def read(self) -> Files:
        """Return every file and folder as it is now."""
        if (changed := self._changed_files()) is None:
            self._scan()
        else:  # SQLite writes its -shm files through a memory map, which inotify does not see
            for name in changed | {name for name in self._files if name.endswith("-shm")}:
                self._read_file(name)
        return dict(self._files)

    def snapshot(self) -> Snapshot:
        """Return the present state, to restore later."""
        return Snapshot(self.read(), dict(self._stats))

    def _changed_files(self) -> set[str] | None:
        """Return the files that have changed since the last call, or None if everything must be read."""
        data, changed = b"", set()
        with suppress(BlockingIOError):
            while self._events >= 0:
                data += os.read(self._events, 1 << 16)
        while data:
            watch, mask, _, length = _EVENT.unpack_from(data)
            name, data = data[_EVENT.size : _EVENT.size + length], data[_EVENT.size + length :]
            if mask & _IS_FOLDER or not length or watch not in self._watched:
                return None
            changed.add(self._watched[watch] + os.fsdecode(name.rstrip(b"\0")))
        return changed if self._watched and -1 not in self._watched else None

    def _scan(self) -> None:
        self._files, self._stats, self._watched, folders = {}, {}, {}, [""]
        for folder in folders:
            if self._events >= 0:
                self._watched[_LIBC.inotify_add_watch(self._events, os.fsencode(folder or "."), _CHANGES)] = (
                    folder
                )
            with os.scandir(folder or ".") as entries:
                for entry in entries:
                    if entry.is_dir():
                        folders.append(name := f"{folder}{entry.name}/")
                        self._files[name], self._stats[name] = b"", entry.stat()
                    else:
                        self._read_file(folder + entry.name)

    def _read_file(self, name: str) -> None:
        try:
            with FileIO(name) as file:
                self._files[name], self._stats[name] = file.readall(), os.fstat(file.fileno())
        except FileNotFoundError:
            self._files.pop(name, None)


class Snapshot(NamedTuple):
    """The files of the working folder at one moment, with their permissions and times."""

    files: Files
    stats: dict[str, os.stat_result]

    def restore(self, current: Files) -> None:
        """Undo the differences between `current`, which the folder holds now, and this snapshot."""
        for name in sorted(current.keys() - self.files.keys(), reverse=True):
            Path(name).rmdir() if name.endswith("/") else Path(name).unlink()
        for name in sorted(name for name, data in self.files.items() if current.get(name) != data):
            path, stat = Path(name), self.stats[name]
            path.mkdir() if name.endswith("/") else path.write_bytes(self.files[name])
            path.chmod(stat.st_mode)
            os.utime(name, ns=(stat.st_atime_ns, stat.st_mtime_ns))


class OpenFiles:
    """The descriptors that this process has open in the working folder, and shares with a forked child.

    The child moves their offsets, releases their locks, and may remove or replace their files. A hard link in `stash`
    keeps each file, so that its name can be given back to the very inode that the descriptor refers to.
    """

    def __init__(self, stash: Path) -> None:
        self._links: dict[str, Path] = {}
        self._descriptors: list[tuple[int, int, int]] = []  # number, offset, flock operation
        home = f"{Path.cwd()}/"
        for number in os.listdir("/proc/self/fd"):  # noqa: PTH208
            with suppress(FileNotFoundError):  # the listing's own descriptor
                target = os.readlink(f"/proc/self/fd/{number}")  # noqa: PTH115
                if target.startswith(home):
                    self._remember(int(number), target.removeprefix(home), stash / number)

    def _remember(self, number: int, name: str, link: Path) -> None:
        with FileIO(f"/proc/self/fdinfo/{number}") as file:
            info = file.readall().split()
        lock = (fcntl.LOCK_EX if b"WRITE" in info else fcntl.LOCK_SH) if b"FLOCK" in info else 0
        self._descriptors.append((number, int(info[1]), lock))
        if name not in self._links and Path(name).is_file():
            link.hardlink_to(name)
            self._links[name] = link

    def restore_names(self, current: Files) -> None:
        """Link each open file back under its name, and note its contents in `current`."""
        for name, link in self._links.items():
            if name not in current or not link.samefile(name):
                Path(name).parent.mkdir(parents=True, exist_ok=True)
                current |= {f"{folder}/": b"" for folder in Path(name).parents[:-1]}
                Path(name).unlink(missing_ok=True)
                Path(name).hardlink_to(link)
                current[name] = link.read_bytes()

    def restore_descriptors(self) -> None:
        """Restore the offsets and locks, in the parent."""
        for number, offset, lock in self._descriptors:
            os.lseek(number, offset, os.SEEK_SET)
            if lock:
                fcntl.flock(number, lock | fcntl.LOCK_NB)

    def close(self) -> None:
        """Remove the hard links."""
        for link in self._links.values():
            link.unlink()
