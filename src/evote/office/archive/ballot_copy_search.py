# SPDX-License-Identifier: GPL-3.0-or-later
"""Searching for an election's ballots in copies of its record, bundles, databases and archives.

Spec: ARC-5
"""

from __future__ import annotations

import bz2
import gzip
import lzma
import os
import re
import stat
import zipfile
import zlib
from collections.abc import Callable, Iterable, Iterator
from enum import IntEnum
from pathlib import Path
from typing import IO, Final

from evote._core.encoding.base64url import encode_base64url
from evote.errors import StorageError
from evote.storage.files import open_plain

_CHUNK: Final = 1 << 20
_Stream = IO[bytes] | gzip.GzipFile | bz2.BZ2File | lzma.LZMAFile
_DECOMPRESSORS: Final[dict[bytes, Callable[[IO[bytes]], _Stream]]] = {
    b"\x1f\x8b": lambda file: gzip.GzipFile(fileobj=file),
    b"BZh": bz2.BZ2File,
    b"\xfd7zXZ": lzma.LZMAFile,
}
_TAR_BLOCK: Final = 512
_COMPRESSED_MAGIC: Final = re.compile(
    rb"PK\x03\x04|\x1f\x8b\x08|BZh[1-9]1AY&SY|\xfd7zXZ|\x28\xb5\x2f\xfd|\x04\x22\x4d\x18|7z\xbc\xaf|Rar!\x1a"
)
"""Magic bytes of zip, gzip, bzip2, xz, zstd, lz4, 7z and rar."""
_UNREADABLE: Final = (
    StorageError,
    OSError,
    EOFError,
    RuntimeError,
    zlib.error,
    lzma.LZMAError,
    zipfile.BadZipFile,
)


class _Found(IntEnum):
    """The result of searching one file for copies of ballots; a higher value takes precedence."""

    NOTHING = 0
    UNREAD = 1
    BALLOTS = 2


def find_ballots(places: Iterable[Path], election: bytes) -> Iterator[tuple[Path, bool]]:
    """Search folders for stray copies of an election's ballots.

    Yield (path, True) for each file that holds some, and (path, False) for each that could not be fully read.
    Tar, zip, gzip, bzip2 and xz files are searched. Nested compression, zstd, lz4, 7z, rar and links leading out of
    `places` are reported as unread. Data that is encrypted, or compressed by a database, is not detected.

    Spec: ARC-5
    """
    needles = (encode_base64url(election).encode(), b'"evote/ballot"')
    roots = {place: os.path.realpath(place) for place in places}
    for place in roots:  # this searches disks, not an election's storage
        unreadable: list[OSError] = []
        for folder, folders, names in os.walk(place, onerror=unreadable.append):
            for path in (Path(folder, name) for name in sorted(folders + names)):
                if found := _search_entry(path, needles, roots.values()):
                    yield path, found == _Found.BALLOTS
        yield from ((Path(error.filename), False) for error in unreadable)


def _search_entry(path: Path, needles: Iterable[bytes], roots: Iterable[str]) -> _Found:
    """Search one directory entry for ballots; an unreadable file or a link out of `roots` counts as unread."""
    try:
        mode = path.lstat().st_mode
        if stat.S_ISLNK(mode) and not any(map(Path(os.path.realpath(path)).is_relative_to, roots)):
            return _Found.UNREAD
        return _search_file(path, needles) if stat.S_ISREG(mode) else _Found.NOTHING
    except _UNREADABLE:
        return _Found.UNREAD


def _search_file(path: Path, needles: Iterable[bytes]) -> _Found:
    """Search a file, or each file packed in it, for the byte strings that together identify a ballot."""
    with open_plain(path) as file:
        start = file.read(6)
        file.seek(0)
        if start.startswith(b"PK\x03\x04"):
            found = _Found.NOTHING
            with zipfile.ZipFile(file) as archive:
                for member in archive.infolist():
                    found = max(found, _search_stream(archive.open(member), needles))
                    if found == _Found.BALLOTS:
                        break
            return found
        unpack = next((unpack for magic, unpack in _DECOMPRESSORS.items() if start.startswith(magic)), None)
        return _search_stream(unpack(file) if unpack else file, needles)


def _search_stream(stream: _Stream, needles: Iterable[bytes]) -> _Found:
    """Search a stream for the byte strings that together identify a ballot; nested compression counts as unread.

    Compressed data is looked for at every tar block boundary.
    """
    missing, end, found = set(needles), b"", _Found.NOTHING
    while missing and (data := stream.read(_CHUNK)):
        if any(_COMPRESSED_MAGIC.match(data, at) for at in range(0, len(data), _TAR_BLOCK)):
            found = _Found.UNREAD
        end += data
        missing = {needle for needle in missing if needle not in end}
        end = end[-64:]  # a match can span two chunks
    return found if missing else _Found.BALLOTS
