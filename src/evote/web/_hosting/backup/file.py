# SPDX-License-Identifier: GPL-3.0-or-later
"""The backup file: `MAGIC`, then `encrypted_frames` whose header is a salt, a check of the key and a checksum.

Spec: BAK-14, BAK-15
"""

from __future__ import annotations

import hashlib
import hmac
import os
import secrets
from collections.abc import Iterator
from itertools import count
from pathlib import Path
from typing import IO, Final

from evote.errors import EvoteError
from evote.storage.files import is_file, open_plain
from evote.web._hosting.backup.encrypted_frames import (
    CHUNK_BYTES,
    DamagedFrame,
    decrypted_chunks,
    encrypted_frame,
    framed,
    read_frame,
)

SUFFIX: Final = ".evote-backup"
ANY_VERSION: Final = b"evote-site/backup/"
MAGIC: Final = ANY_VERSION + b"1\n"
DAMAGED: Final = "This backup is incomplete or damaged: copy it again, or use the one before it."
LATER_RELEASE: Final = "This backup was made by a later release: upgrade evote-site first."
_MAX_DEPTH: Final = 64


class BackupError(EvoteError):
    """A backup cannot be written or restored; the message is one sentence for the operator."""

    def __init__(self, text: str) -> None:
        super().__init__("{text}", text=text)


class BackupWriter:
    """Encrypts named chunks into an open file."""

    def __init__(self, file: IO[bytes], key: bytes) -> None:
        salt = secrets.token_bytes(32)
        self._file, self._key, self._header = file, _file_key(key, salt), _header(key, salt)
        self._numbers = count()
        file.write(MAGIC + framed(self._header))

    def write(self, name: str, data: bytes) -> None:
        """Append bytes to the file of this name."""
        for start in range(0, len(data) or 1, CHUNK_BYTES):
            self._frame(os.fsencode(name) + b"\0" + data[start : start + CHUNK_BYTES])

    def finish(self) -> None:
        """Mark the end, without which the backup counts as cut short."""
        self._frame(b"")

    def _frame(self, chunk: bytes) -> None:
        self._file.write(encrypted_frame(self._key, self._header, next(self._numbers), chunk))


def _file_key(key: bytes, salt: bytes) -> bytes:
    return hmac.digest(key, b"frames" + salt, "sha256")


def _header(key: bytes, salt: bytes) -> bytes:
    start = salt + hmac.digest(key, b"check" + salt, "sha256")
    return start + hashlib.sha256(start).digest()  # so that damage is not taken for a wrong key


def read_header(file: IO[bytes], key: bytes | None = None) -> bytes:
    """Return the header, which no other backup has. Refuse any other file, and a wrong key if one is given."""
    if (start := file.read(len(MAGIC))) != MAGIC:
        if MAGIC.startswith(start):
            raise BackupError(DAMAGED)
        other = "This file is not a backup: name one that evote-site backup wrote."
        raise BackupError(LATER_RELEASE if start.startswith(ANY_VERSION) else other)
    try:
        header = read_frame(file)
    except DamagedFrame:
        raise BackupError(DAMAGED) from None
    if header[64:] != hashlib.sha256(header[:64]).digest():
        raise BackupError(DAMAGED)
    if key is not None and not hmac.compare_digest(header, _header(key, header[:32])):
        raise BackupError("This key does not open this backup: it is mistyped, or another site's.")
    return header


def read_backup(file: IO[bytes], key: bytes) -> Iterator[tuple[str, bytes]]:
    """Yield the name and each chunk of every file in a backup. The name of a folder ends in a slash."""
    header = read_header(file, key)
    try:
        for name, chunk in decrypted_chunks(file, _file_key(key, header[:32]), header):
            yield safe_name(os.fsdecode(name)), chunk
    except DamagedFrame:
        raise BackupError(DAMAGED) from None


def safe_name(name: str) -> str:
    """Return a relative name unchanged; refuse one that could lead out of the site's folder."""
    parts = name.removesuffix("/").split("/")
    if {"", ".", ".."} & set(parts) or len(parts) > _MAX_DEPTH or "\0" in name:
        raise BackupError("This backup names a file outside the site, so evote-site did not write it.")
    return name


def begins_with(path: Path, *starts: bytes) -> bool:
    """Tell whether a path is a file that begins in one of these ways."""
    if not is_file(path):
        return False
    with open_plain(path) as file:
        return file.read(max(map(len, starts))).startswith(starts)
