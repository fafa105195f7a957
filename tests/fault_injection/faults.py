# SPDX-License-Identifier: GPL-3.0-or-later
"""A machine that fails once: at one use of a file or a database, or while one document is read or written."""

from __future__ import annotations

import builtins
import errno
import fcntl
import io
import os
import sqlite3
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest
from sqlalchemy.engine.default import DefaultDialect

from evote.encoding import Part

ERRORS = ("EMFILE", "EACCES", "EIO", "ENOSPC", "ESTALE")
OF_DOCUMENTS = ("MemoryError", "KeyboardInterrupt")
_BY_NAME = (
    "open",
    "stat",
    "lstat",
    "scandir",
    "listdir",
    "mkdir",
    "replace",
    "rename",
    "link",
    "unlink",
    "rmdir",
    "chmod",
)


@dataclass(frozen=True)
class Point:
    """Where a machine can fail: in which call, of what, and by which way through the sources."""

    call: str
    what: str
    way: tuple[tuple[str, int], ...]


class Faults:
    """Notes every point after the `skipped` first, and fails at the first of them for which `when` holds."""

    def __init__(
        self, when: Callable[[Point], bool] = lambda _: False, error: str = "EIO", skipped: int = 0
    ) -> None:
        self._when, self._error, self._skipped = when, error, skipped
        self.points: list[Point] = []
        self.struck: Point | None = None

    def _is_due(self, call: str, what: object) -> bool:
        if self.struck:
            return False
        if self._skipped:
            self._skipped -= 1
            return False
        frame, way = sys._getframe(), []
        while frame := frame.f_back:
            if (module := frame.f_globals.get("__name__", "")).startswith("evote."):
                way.append((module, frame.f_lineno))
        self.points.append(point := Point(call, str(what), tuple(way)))
        self.struck = point if self._when(point) else None
        return bool(self.struck)

    def _failure(self, what: object = None) -> BaseException:
        if self._error in OF_DOCUMENTS:
            return getattr(builtins, self._error)()
        number = getattr(errno, self._error)
        return OSError(number, os.strerror(number), str(what))

    def use(self, call: str, what: object) -> None:
        if self._is_due(call, what):
            raise self._failure(what)

    def _of_files(self, name: str, real):
        def failing(first=".", *rest, **options):
            if _is_ours(first) and (name, *rest) != ("flock", fcntl.LOCK_UN):
                self.use(name, first)
            return real(first, *rest, **options)

        return failing

    def _opening(self, real):
        def failing(file, *rest, **options):
            if not _is_ours(file):
                return real(file, *rest, **options)
            if not isinstance(file, int):
                self.use("open", file)
            return _File(real(file, *rest, **options), self)

        return failing

    def _of_databases(self, name: str, real):
        def failing(*given, **options):
            if self._is_due("database", name):
                raise sqlite3.OperationalError("disk I/O error")
            return real(*given, **options)

        return failing

    def _of_documents(self, real):
        def inside(frame, event, _) -> None:  # where pydantic calls back, and wraps what is raised
            if event == "call" and frame.f_globals["__name__"] == "evote.encoding.base64url":
                raise self._failure()

        def failing(first, *rest):
            if not self._is_due(
                "document", f"{real.__name__} {getattr(first, '__name__', type(first).__name__)}"
            ):
                return real(first, *rest)
            sys.setprofile(inside)
            try:
                real(first, *rest)
            finally:
                sys.setprofile(None)
            raise self._failure()

        return failing

    @contextmanager
    def armed(self) -> Iterator[Faults]:
        with pytest.MonkeyPatch.context() as patch:
            for name in (*_BY_NAME, "fsync", "pread", "pwrite"):
                patch.setattr(os, name, self._of_files(name, getattr(os, name)))
            patch.setattr(fcntl, "flock", self._of_files("flock", fcntl.flock))
            for home in (io, builtins):
                patch.setattr(home, "open", self._opening(home.open))
            for name in ("connect", "do_execute", "do_executemany", "do_commit"):
                patch.setattr(DefaultDialect, name, self._of_databases(name, getattr(DefaultDialect, name)))
            patch.setattr(Part, "to_bytes", self._of_documents(Part.to_bytes))
            patch.setattr(Part, "_from_json", classmethod(self._of_documents(Part._from_json.__func__)))
            yield self


def _is_ours(file: object) -> bool:
    """Tell the files of the working folder from those of Python and its packages."""
    return not (name := str(file)).startswith("/") or name.startswith(str(Path.cwd()))


class _File:
    def __init__(self, file, faults: Faults) -> None:
        self._file, self._faults = file, faults

    def __getattr__(self, name: str):
        return getattr(self._file, name)

    def __enter__(self):
        return self

    def __exit__(self, *_) -> None:
        self._file.close()

    def read(self, *size):
        self._faults.use("read", self._file.name)
        return self._file.read(*size)

    def write(self, data):
        self._faults.use("write", self._file.name)
        return self._file.write(data)
