# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches every byte of a folder for facts about people and ballots, however they are written or packed."""

from __future__ import annotations

import base64
import bz2
import gzip
import io
import json
import lzma
import re
import sqlite3
import tarfile
import zipfile
import zlib
from collections.abc import Hashable, Iterable, Iterator, Mapping
from contextlib import closing, suppress
from hashlib import sha256
from pathlib import Path
from urllib.parse import quote

_BEGINNING = 6  # bytes by which spellings are looked up; shorter ones would be found by chance
_CHUNK = 1 << 20
_DEEPEST = 3
_LONGEST = 1 << 26
_STREAM = re.compile(rb"\x78[\x01\x5e\x9c\xda]")
_SESSION = re.compile(rb"\.eJ[\w-]{20,}")  # Django's: base64url of what zlib packed
_PACKED = {b"\x1f\x8b": gzip.decompress, b"BZh": bz2.decompress, b"\xfd7zXZ\0": lzma.decompress}


def spellings(fact: str | bytes) -> set[bytes]:
    """Return how a text or some bytes may stand in a file."""
    plain = fact.encode() if isinstance(fact, str) else fact
    found = {plain, plain.hex().encode(), plain.hex().upper().encode(), *_base64(plain)}
    if isinstance(fact, str):
        found |= {fact.encode("utf-16-le"), json.dumps(fact)[1:-1].encode(), quote(fact, safe="").encode()}
    return {one for one in found if len(one) >= _BEGINNING}


def _base64(data: bytes) -> Iterator[bytes]:
    """Yield what base64 and base64url make of bytes in the middle of others, but for what these others decide."""
    for before in range(3):
        text = base64.b64encode(bytes(before) + data)
        own = text[(0, 2, 3)[before] : (before + len(data)) * 8 // 6]
        yield from (own, own.translate(bytes.maketrans(b"+/", b"-_")))


def unpacked(data: bytes, depth: int = 0) -> Iterator[bytes]:
    """Yield some bytes, and whatever is packed in them."""
    yield data
    if depth < _DEEPEST:
        for one in _packed_in(data):
            yield from unpacked(one, depth + 1)


def _packed_in(data: bytes) -> Iterator[bytes]:
    for magic, unpack in _PACKED.items():
        if data.startswith(magic):
            with suppress(OSError, EOFError, lzma.LZMAError):
                yield unpack(data)
    if data.startswith(b"PK\x03\x04"):
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            yield from map(archive.read, archive.namelist())
    elif data[257:262] == b"ustar":
        with tarfile.open(fileobj=io.BytesIO(data)) as archive:
            yield from (archive.extractfile(one).read() for one in archive if one.isfile())
    elif data.startswith(b"SQLite format 3\0"):
        yield _rows(data)
    elif data.startswith(b"mozLz40\0"):
        yield _lz4(data[12:])
    for found in _SESSION.finditer(data):
        with suppress(ValueError):
            yield base64.urlsafe_b64decode(found[0][1:] + b"=" * (-len(found[0][1:]) % 4))
    for found in _STREAM.finditer(data):  # in PDF, databases, caches
        with suppress(zlib.error):
            yield zlib.decompressobj().decompress(data[found.start() :], _LONGEST)


def _rows(data: bytes) -> bytes:
    """Return the values of a database, each whole: in its file long ones are cut into pages."""
    with closing(sqlite3.connect(":memory:")) as database, suppress(sqlite3.Error):
        database.deserialize(data)
        tables = database.execute("SELECT name FROM sqlite_master WHERE type = 'table'").fetchall()
        rows = [row for (name,) in tables for row in database.execute(f'SELECT * FROM "{name}"')]
        return b"\n".join(one if isinstance(one, bytes) else str(one).encode() for row in rows for one in row)
    return b""


def _lz4(data: bytes) -> bytes:
    """Unpack a block of LZ4, as Firefox keeps its sessions."""
    out, at = bytearray(), 0

    def length(short: int) -> int:
        nonlocal at
        more = 255 if short == 15 else 0
        while more == 255:
            more = data[at]
            at, short = at + 1, short + more
        return short

    while at < len(data):
        token, at = data[at], at + 1
        literals = length(token >> 4)
        out += data[at : at + literals]
        at += literals + 2
        if at <= len(data):
            back = int.from_bytes(data[at - 2 : at], "little")
            for _ in range(length(token & 15) + 4):
                out.append(out[-back])
    return bytes(out)


class Search:
    """Finds facts in files.

    Args:
        facts: A fact -> its texts and bytes.
    """

    def __init__(self, facts: Mapping[Hashable, Iterable[str | bytes]]) -> None:
        self._wanted: dict[bytes, set[tuple[bytes, Hashable]]] = {}
        for fact, given in facts.items():
            for spelling in set().union(*map(spellings, given)):
                self._wanted.setdefault(spelling[:_BEGINNING], set()).add((spelling, fact))
        self._known: dict[bytes, dict[Hashable, int]] = {}

    def places(self, data: bytes) -> dict[Hashable, int]:
        """Return where each fact that stands in some bytes stands first."""
        if (name := sha256(data).digest()) not in self._known:
            found: dict[Hashable, int] = {}
            for start in range(0, len(data), _CHUNK):
                chunk = data[start : start + _CHUNK + _BEGINNING]
                for beginning in self._wanted.keys() & {
                    chunk[at : at + _BEGINNING] for at in range(len(chunk))
                }:
                    for spelling, fact in self._wanted[beginning]:
                        if (place := data.find(spelling)) >= 0:
                            found[fact] = min(place, found.get(fact, place))
            self._known[name] = found
        return self._known[name]

    def file(self, path: Path, name: str = "") -> list[dict[Hashable, int]]:
        """Return the places in a file, in what is packed in it, and in its name or that of what a link leads to."""
        names = f"{name}\n{path.readlink() if path.is_symlink() else ''}".encode()
        data = path.read_bytes() if path.is_file() and not path.is_symlink() else b""
        return [found for part in (names, *unpacked(data)) if (found := self.places(part))]

    def folder(self, top: Path) -> dict[str, list[dict[Hashable, int]]]:
        """Return the same for everything below a folder that holds a fact."""
        below = {path.relative_to(top).as_posix(): path for path in sorted(top.rglob("*"))}
        return {name: found for name, path in below.items() if (found := self.file(path, name))}
