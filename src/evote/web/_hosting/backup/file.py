# SPDX-License-Identifier: GPL-3.0-or-later
"""The backup file: a line with its format, then `encrypted_frames` whose header is a salt, a key check and a checksum.

BAK-15: A backup file appears whole or not at all, and never replaces a file that is not a backup. An incomplete file
never replaces a complete backup.

Spec: BAK-14, BAK-15
"""

from __future__ import annotations

import hashlib
import hmac
import os
import secrets
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from itertools import count, groupby
from pathlib import Path
from typing import IO, Final

from evote.errors import EvoteError
from evote.phrases import Phrase
from evote.storage.files import entries_of, is_file, move, open_plain, remove_file
from evote.web._hosting.backup.encrypted_frames import (
    CHUNK_BYTES,
    DamagedFrame,
    decrypted_chunks,
    encrypted_frame,
    framed,
    read_frame,
)
from evote.web._hosting.backup.local_buffer import LocalBuffer

SUFFIX: Final = ".evote-backup"
SITE_FORMAT: Final = b"evote-site/backup/"
VOTE_FORMAT: Final = b"evote/vote-backup/"
_VERSION: Final = b"1\n"
DAMAGED: Final = Phrase("This backup is incomplete or damaged: copy it again, or use the one before it.")
LATER_RELEASE: Final = Phrase("This backup was made by a later release: upgrade first.")
_OTHER_FILE: Final = {
    SITE_FORMAT: Phrase("This file is not a backup: name one that evote-site backup wrote."),
    VOTE_FORMAT: Phrase("This file is not a backup of a vote: name one from the folder backup_to."),
}
_MAX_DEPTH: Final = 64


class BackupError(EvoteError):
    """A backup cannot be written or restored; the message is one sentence for the operator."""

    def __init__(self, text: str | Phrase) -> None:
        super().__init__("{text}", text=text)


class WrongKeyError(BackupError):
    """A backup's header is sound, but was made with another key."""


class BackupWriter:
    """Encrypts named chunks into an open file."""

    def __init__(self, file: IO[bytes] | LocalBuffer, key: bytes, kind: bytes = SITE_FORMAT) -> None:
        salt = secrets.token_bytes(32)
        self._file, self._key, self._header = file, _file_key(key, salt), _header(key, salt)
        self._numbers = count()
        file.write(kind + _VERSION + framed(self._header))

    def write(self, name: str, data: bytes) -> None:
        """Append bytes to the file of this name."""
        for start in range(0, len(data) or 1, CHUNK_BYTES):
            self._frame(os.fsencode(name) + b"\0" + data[start : start + CHUNK_BYTES])

    def finish(self) -> None:
        """Mark the end, without which the backup counts as cut short."""
        self._frame(b"")

    def _frame(self, chunk: bytes) -> None:
        self._file.write(encrypted_frame(self._key, self._header, next(self._numbers), chunk))


@contextmanager
def temporary_backup(temporary: Path, target: Path) -> Iterator[IO[bytes]]:
    """Yield a new private file, which is removed unless the block passes it to `put_in_place`.

    The caller holds a lock, and always gives the same `temporary`: what a killed backup left is thus replaced.
    """
    try:
        remove_file(temporary)
        # A `Storage` would need the whole file in memory.
        with open(temporary, "xb", opener=lambda name, flags: os.open(name, flags, 0o600)) as file:
            yield file
    except EvoteError:
        raise
    except OSError as error:  # told with the final name, which the operator knows
        text = Phrase(
            "{file} cannot be written ({reason}), so no backup was made.",
            file=str(target),
            reason=error.strerror,
        )
        raise BackupError(text) from None
    finally:
        with suppress(OSError):  # the next backup removes it
            remove_file(temporary)


def put_in_place(file: IO[bytes], target: Path) -> None:
    """Give the file of `temporary_backup` its final name, durably."""
    file.flush()
    os.fsync(file.fileno())
    move(Path(file.name), target)


def _file_key(key: bytes, salt: bytes) -> bytes:
    return hmac.digest(key, b"frames" + salt, "sha256")


def _header(key: bytes, salt: bytes) -> bytes:
    start = salt + hmac.digest(key, b"check" + salt, "sha256")
    return start + hashlib.sha256(start).digest()  # so that damage is not taken for a wrong key


def read_header(file: IO[bytes], key: bytes | None = None, kind: bytes = SITE_FORMAT) -> bytes:
    """Return the header, which no other backup has. Refuse any other file, and a wrong key if one is given."""
    magic = kind + _VERSION
    if (start := file.read(len(magic))) != magic:
        if magic.startswith(start):
            raise BackupError(DAMAGED)
        raise BackupError(LATER_RELEASE if start.startswith(kind) else _OTHER_FILE[kind])
    try:
        header = read_frame(file)
    except DamagedFrame:
        raise BackupError(DAMAGED) from None
    if header[64:] != hashlib.sha256(header[:64]).digest():
        raise BackupError(DAMAGED)
    if key is not None and not hmac.compare_digest(header, _header(key, header[:32])):
        raise WrongKeyError(Phrase("This key does not open this backup: it is mistyped, or another site's."))
    return header


def read_backup(file: IO[bytes], key: bytes, kind: bytes = SITE_FORMAT) -> Iterator[tuple[str, bytes]]:
    """Yield the name and each chunk of every file in a backup. The name of a folder ends in a slash."""
    header = read_header(file, key, kind)
    try:
        for name, chunk in decrypted_chunks(file, _file_key(key, header[:32]), header):
            yield safe_name(os.fsdecode(name)), chunk
    except DamagedFrame:
        raise BackupError(DAMAGED) from None


def folder_members(folder: Path, prefix: str) -> Iterator[tuple[str, bytes]]:
    """Yield an unpacked folder as `read_backup` would, with names that begin with `prefix`."""
    yield prefix, b""
    for entry in entries_of(folder, leftovers=True):
        name = prefix + entry.name
        if entry.kind == "folder":
            yield from folder_members(entry.path, f"{name}/")
        elif entry.kind == "file":
            yield name, b""
            with open_plain(entry.path) as file:
                while chunk := file.read(CHUNK_BYTES):
                    yield name, chunk
        else:  # a link in the record would publish whatever it leads to
            raise BackupError(DAMAGED)


def write_members(members: Iterable[tuple[str, bytes]], folder: Path) -> None:
    """Write what `read_backup` yields into a folder, without syncing it; raises a plain `OSError`."""
    for name, chunks in groupby(members, lambda named: named[0]):
        parts = name.split("/")
        is_private = bool({"private", ".desk"} & set(parts))
        folder.joinpath(*parts[:-1]).mkdir(0o700 if is_private else 0o755, parents=True, exist_ok=True)
        if parts[-1]:
            (folder / name).touch(0o644 if "record" in parts and not is_private else 0o600)
            with (folder / name).open("wb") as out:  # a `Storage` would need the whole file in memory
                out.writelines(chunk for _name, chunk in chunks)


def safe_name(name: str) -> str:
    """Return a relative name unchanged; refuse one that could lead out of the restored folder."""
    parts = name.removesuffix("/").split("/")
    if {"", ".", ".."} & set(parts) or len(parts) > _MAX_DEPTH or "\0" in name:
        raise BackupError(
            Phrase("This backup names a file outside the site, so this software did not write it.")
        )
    return name


def begins_with(path: Path, *starts: bytes) -> bool:
    """Tell whether a path is a file that begins in one of these ways."""
    if not is_file(path):
        return False
    with open_plain(path) as file:
        return file.read(max(map(len, starts))).startswith(starts)
