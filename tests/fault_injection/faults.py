# SPDX-License-Identifier: GPL-3.0-or-later
"""Injecting one fault: at one use of a file or a database, or while one document is parsed or serialised."""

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

from evote._core.encoding.canonical_document_base import Part
from support import shortcuts

ERRORS = ("EMFILE", "EACCES", "EIO", "ENOSPC", "ESTALE")
DOCUMENT_ERRORS = ("MemoryError", "KeyboardInterrupt")
_PATH_CALLS = (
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
    """A place where a fault can be injected: the call, its file or document, and the stack of evote's modules and lines."""

    call: str
    what: str
    stack: tuple[tuple[str, int], ...]


class Faults:
    """Skips `skipped` points, then records each one, and raises `error` at the first for which `when` is true."""

    def __init__(
        self, when: Callable[[Point], bool] = lambda _: False, error: str = "EIO", skipped: int = 0
    ) -> None:
        self._when, self.error, self._skipped = when, error, skipped
        self.points: list[Point] = []
        self.injected: Point | None = None

    def _is_due(self, call: str, what: object) -> bool:
        """Record a fault point, and tell whether to fail there."""
        if self.injected:
            return False
        if self._skipped:
            self._skipped -= 1
            return False
        frame, stack = sys._getframe(), []
        while frame := frame.f_back:
            if (module := frame.f_globals.get("__name__", "")).startswith("evote."):
                stack.append((module, frame.f_lineno))
        self.points.append(point := Point(call, str(what), tuple(stack)))
        self.injected = point if self._when(point) else None
        return bool(self.injected)

    def _failure(self, what: object = None) -> BaseException:
        """Return the exception to inject."""
        if self.error in DOCUMENT_ERRORS:
            return getattr(builtins, self.error)()
        number = getattr(errno, self.error)
        return OSError(number, os.strerror(number), str(what))

    def use(self, call: str, what: object) -> None:
        """Pass a fault point of a file operation, raising the error if it is due."""
        if self._is_due(call, what):
            raise self._failure(what)

    def _wrap_file_call(self, name: str, real):
        def failing(first=".", *rest, **options):
            if _is_in_working_folder(first) and (name, *rest) != ("flock", fcntl.LOCK_UN):
                self.use(name, first)
            return real(first, *rest, **options)

        return failing

    def _wrap_open(self, real):
        def failing(file, *rest, **options):
            if not _is_in_working_folder(file):
                return real(file, *rest, **options)
            if not isinstance(file, int):
                self.use("open", file)
            return _FaultyFile(real(file, *rest, **options), self)

        return failing

    def _wrap_database_call(self, name: str, real):
        def failing(*given, **options):
            if self._is_due("database", name):
                raise sqlite3.OperationalError("disk I/O error")
            return real(*given, **options)

        return failing

    def _wrap_document_call(self, real):
        def inside(frame, event, _) -> None:  # where pydantic calls back, and wraps what is raised
            if event == "call" and frame.f_globals["__name__"] == "evote._core.encoding.base64url":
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
        """Patch the file, lock, database and document functions for the block."""
        with pytest.MonkeyPatch.context() as patch, shortcuts.bypassed():
            for name in (*_PATH_CALLS, "fsync", "pread", "pwrite"):
                patch.setattr(os, name, self._wrap_file_call(name, getattr(os, name)))
            patch.setattr(fcntl, "flock", self._wrap_file_call("flock", fcntl.flock))
            for module in (io, builtins):
                patch.setattr(module, "open", self._wrap_open(module.open))
            for name in ("connect", "do_execute", "do_executemany", "do_commit"):
                patch.setattr(
                    DefaultDialect, name, self._wrap_database_call(name, getattr(DefaultDialect, name))
                )
            patch.setattr(Part, "to_bytes", self._wrap_document_call(Part.to_bytes))
            patch.setattr(Part, "_from_json", classmethod(self._wrap_document_call(Part._from_json.__func__)))
            yield self


def _is_in_working_folder(file: object) -> bool:
    """Tell the files of the working folder from those of Python and its packages."""
    return not (name := str(file)).startswith("/") or name.startswith(str(Path.cwd()))


class _FaultyFile:
    """An open file whose reads and writes are fault points."""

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
