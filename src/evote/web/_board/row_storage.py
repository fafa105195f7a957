# SPDX-License-Identifier: GPL-3.0-or-later
"""A board's public rows as a read-only storage, from which nothing is fetched until it is read.

Spec: STO-3, BBD-12
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from errno import ENOENT, EROFS
from typing import BinaryIO, Final, NoReturn

from evote.board.tables import ReadOnlyView
from evote.storage.interface import FileInfo, FileKind, Storage

# Names come from requests. PostgreSQL fails on a zero byte, and MariaDB ignores spaces at the end.
_NAME: Final = re.compile(r"[!-~]{1,290}")


class RowStorage(Storage):
    """The rows whose names have a prefix, as they are at each call. A folder exists while it has a file."""

    def __init__(self, table: Mapping[str, bytes], prefix: str = "") -> None:
        self._rows = ReadOnlyView(table, prefix)

    def __str__(self) -> str:
        return "<board>"

    def read(self, name: str) -> BinaryIO:
        """Open a row, of which one piece at a time is in memory."""
        _verify_name(name)
        try:
            return self._rows.open(name)
        except KeyError:
            raise _error(ENOENT) from None

    def stat(self, name: str, *, follow_links: bool = True) -> FileInfo:  # noqa: ARG002 - it has no links
        """Return the kind and size of a file or folder."""
        if not name:
            return FileInfo("folder")
        _verify_name(name)
        names = self._rows.names(name)
        if name in names and (size := self._rows.sizes(name).get(name)) is not None:
            return FileInfo("file", size)
        if any(found.startswith(f"{name}/") for found in names):
            return FileInfo("folder")
        raise _error(ENOENT)

    def list(self, name: str) -> Iterator[tuple[str, FileKind]]:
        """Yield a folder's entries."""
        prefix = ""
        if name:
            _verify_name(name)
            prefix = f"{name}/"
        entries: dict[str, FileKind] = {}
        for row in self._rows.names(prefix):
            entry, slash, _ = row.removeprefix(prefix).partition("/")
            entries[entry] = "folder" if slash else "file"
        if name and not entries:
            raise _error(ENOENT)
        return iter(entries.items())

    def _refuse_change(self, *_: object, **__: object) -> NoReturn:
        raise _error(EROFS)

    write = make_folder = move = remove = remove_folder = lock = _refuse_change


def _verify_name(name: str) -> None:
    if not _NAME.fullmatch(name):
        raise _error(ENOENT)


def _error(number: int) -> OSError:
    return OSError(number, os.strerror(number))
