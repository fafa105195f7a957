# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading an election's archive: checking its files against the list of contents, and decrypting the roll.

Spec: ARC-1 to ARC-3, RCV-2
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import IO, Final, LiteralString

from evote._core.crypto.password_encryption import decrypt_with_key
from evote._core.crypto.signed_notes import NoteKey
from evote._core.crypto.signing import verify_signature
from evote._core.record import paths
from evote._core.record.archive import (
    CONTENTS,
    ISSUER_FILES,
    PURGE_FILE,
    ROLL_DATA,
    ROLL_HEADER,
    Archive,
    ArchivedFile,
    EncryptedRollHeader,
)
from evote._core.record.attendance_list import MAX_LIST_BYTES
from evote._core.record.signed_acts import Seal
from evote.errors import REFUSALS, EvoteError, StateError, VerificationError, WrongFile
from evote.keys.activation_codes import decrypt_with_code
from evote.notices import leave_alone
from evote.phrases import printable
from evote.storage.credentials.files import MAX_FILE_BYTES
from evote.storage.file_location_type import Location, StoragePath, name_below
from evote.storage.files import is_file, is_folder, is_leftover, open_plain, walk_files
from evote.storage.tar_headers import DamagedTar
from evote.storage.tar_storage import TarStorage

_CHUNK: Final = 1 << 20


class ArchiveBundle:
    """Read access to an election's archive, in a folder or a tar file; its contents are untrusted.

    Attributes:
        is_packed: Whether it is a tar file. Only a folder can have gained leftovers, or `purge.json`.
    """

    def __init__(self, folder: Location, *, is_packed: bool) -> None:
        self._folder, self.is_packed = folder, is_packed

    def names(self) -> set[str]:
        """Return the paths of the archive's files; raise `VerificationError` for a link or special file (ARC-1)."""
        found = set()
        for entry in walk_files(self._folder, leftovers=True):
            name = name_below(self._folder, entry.path)
            if entry.kind != "file" and not is_leftover(name):
                raise _bad_file("{name} is not a plain file.", name)
            if name != PURGE_FILE or self.is_packed:
                found.add(name)
        return found

    def has(self, name: str) -> bool:
        """Tell whether the archive has a file of this name."""
        return is_file(self._folder / name)

    def open(self, name: str) -> IO[bytes]:
        """Open one of the archive's files for reading, or raise `StorageError`."""
        if self.is_packed and not self.has(name):
            raise WrongFile("{name} is not in the bundle.", name=printable(name), check="ARC-1")
        return open_plain(self._folder / name)


def _bad_file(sentence: LiteralString, name: str) -> VerificationError:
    return VerificationError(sentence, name=printable(name), check="ARC-1", subject=printable(name))


@contextmanager
def open_bundle(path: Location) -> Iterator[ArchiveBundle]:
    """Open an untrusted election archive (a folder or an uncompressed tar file) for reading.

    Raises:
        StorageError: The path is missing or is not a bundle.
        VerificationError: The tar file holds something else than one folder of plain files (ARC-1).
    """
    if is_folder(path):
        yield ArchiveBundle(path, is_packed=False)
        return
    try:
        storage = TarStorage.open(path, only_ustar=True)
    except DamagedTar:
        raise WrongFile(
            "{path} is not an archive bundle, or is damaged.", path=printable(path), check="ARC-1"
        ) from None
    except VerificationError as error:
        raise VerificationError(error.phrase, check="ARC-1", subject=error.subject) from None
    yield ArchiveBundle(StoragePath(storage), is_packed=True)


def read_bundle_file(bundle: ArchiveBundle, name: str, limit: int) -> bytes:
    """Read one file of an archive; raise `StorageError` if it exceeds `limit` bytes."""
    with bundle.open(name) as file:
        data = file.read(limit + 1)
    if len(data) > limit:
        raise WrongFile("{name} exceeds the limit of {limit} bytes.", name=name, limit=limit, check="ARC-1")
    return data


def read_contents(bundle: ArchiveBundle) -> Archive:
    """Read an archive's list of files and digests, without verifying it."""
    return Archive.from_bytes(read_bundle_file(bundle, CONTENTS, Archive.max_bytes))


def audit_bundle(bundle: ArchiveBundle) -> tuple[Archive, list[EvoteError]]:
    """Compare every file of an untrusted archive with its list of contents, and the list with the sealed election.

    Return the list and the problems found, or raise if the list is unreadable. The record itself is not verified.

    Spec: ARC-1, ARC-3
    """
    archive = read_contents(bundle)
    problems: list[EvoteError] = []
    listed = {file.path: file for file in archive.files}
    names = bundle.names() - {CONTENTS}
    left = set() if bundle.is_packed else set(filter(is_leftover, names - set(listed)))
    leave_alone(map(printable, left))
    names -= left
    problems += [
        _bad_file("{name} is not in the contents list.", name) for name in sorted(names - set(listed))
    ]
    problems += [_bad_file("{name} is missing.", name) for name in sorted(set(listed) - names)]
    if len(listed) != len(archive.files):
        problems.append(_bad_file("The contents list names a file twice.", CONTENTS))
    for name in sorted(names & set(listed)):
        if _digest_of(bundle, listed[name]) != listed[name].digest:
            problems.append(_bad_file("{name} is not the file that was archived.", name))
    try:
        _verify_origin(bundle, archive)
    except REFUSALS as error:
        problems.append(error)
    return archive, problems


def _digest_of(bundle: ArchiveBundle, listed: ArchivedFile) -> bytes:
    """Return an archived file's SHA-256 digest, or b"" if its size differs from that in the list of contents."""
    digest, size = hashlib.sha256(), 0
    with bundle.open(listed.path) as file:
        while size <= listed.size and (data := file.read(_CHUNK)):
            digest.update(data)
            size += len(data)
    return digest.digest() if size == listed.size else b""


def _verify_origin(bundle: ArchiveBundle, archive: Archive) -> None:
    """Check that an archive's list of contents names the archived election, and that any signature is valid (ARC-3)."""
    seal = Seal.from_bytes(read_bundle_file(bundle, f"record/{paths.SEAL}", Seal.max_bytes))
    if seal.digest() != archive.election:
        raise VerificationError("The bundle and its record are from different elections.", check="ARC-3")
    if archive.signer == "nobody":
        return
    text = seal.register_key if archive.signer == "register" else seal.log_key
    key = NoteKey.from_text(text).public
    verify_signature(key, archive.signed_bytes(), archive.signature, check="ARC-3", subject=CONTENTS)


def open_sealed_roll(bundle: ArchiveBundle, code: str) -> tuple[bytes, dict[str, bytes]]:
    """Decrypt the list of who voted (ATT-7) in an untrusted archive, and any files of the issuer, by name.

    Raises:
        StateError: The code is wrong (KEY-9), or the list was altered (ARC-2).
        StorageError: The roll was never archived, or was destroyed.

    Spec: ARC-2
    """
    roll = EncryptedRollHeader.from_bytes(
        read_bundle_file(bundle, ROLL_HEADER, EncryptedRollHeader.max_bytes)
    )
    key = _decrypt_roll_key(roll, code)

    def decrypt(path: str, what: str, limit: int) -> bytes:
        data = read_bundle_file(bundle, path, limit + _CHUNK)
        try:
            return decrypt_with_key(key, data, EncryptedRollHeader.associated(roll.election, what))
        except StateError:
            raise StateError("The sealed roll was altered.", check="ARC-2", subject=path) from None

    return decrypt(ROLL_DATA, "list", MAX_LIST_BYTES), {
        name: decrypt(path, name, MAX_FILE_BYTES) for name, path in ISSUER_FILES.items() if bundle.has(path)
    }


def _decrypt_roll_key(roll: EncryptedRollHeader, code: str) -> bytes:
    """Return the key that decrypts the archived electoral roll, trying a secret code on each encrypted copy of it."""
    associated = EncryptedRollHeader.associated(roll.election, "key")
    for lock in roll.locks:
        with suppress(StateError):  # another keeper's code
            return decrypt_with_code(lock.sealed.box, code, associated)
    raise StateError("This code does not unlock the roll.", check="KEY-9", subject=ROLL_HEADER)
