# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading and writing a trustee's share file, changing its activation code, and destroying it, safely against crashes.

KEY-11: A trustee may encrypt their share file under another activation code at any time, without the election's
folder. The medium must be writable, and the new file replaces the old one only after it has been read back and opened
with the new code.

Spec: KEY-11, KEY-12
"""

from __future__ import annotations

import errno
import hashlib
import os
import secrets
from collections.abc import Sequence
from glob import escape
from pathlib import Path, PurePosixPath
from typing import Final

from evote._core.crypto.password_encryption import decrypt_with_password, encrypt_with_password
from evote._core.record.key_share import KeyShareFile, SealedSecret, ShareDestruction
from evote.errors import (
    CouldNotCheck,
    EncodingError,
    ParameterError,
    StorageError,
    WrongFile,
    reason_of,
    storage_error,
)
from evote.keys.activation_codes import decrypt_with_code
from evote.notices import notice
from evote.phrases import printable
from evote.storage.election.trustee_inbox import DESTROYED, inbox_folder, post
from evote.storage.file_location_type import Location, is_on_plain_disk
from evote.storage.files import (
    exists,
    is_file,
    is_link,
    move,
    overwrite,
    paths_in,
    read_bounded,
    read_document,
    remove_file,
    write_durably,
)
from evote.storage.folder import create_file, sync_descriptor, sync_folder

ELECTION_LABEL: Final = ".election"
"""The suffix of the note beside a share file that says which election it is for (KEY-16)."""
_DESTROYED: Final = ".destroyed"
_TEMPORARY: Final = ".tmp"
_OVERWRITES: Final = 2


def create_share_file(path: Location, file: KeyShareFile) -> None:
    """Write a trustee's encrypted key share to a new file that only its owner can read; may raise `OSError`."""
    if is_on_plain_disk(path):  # never replace a file, and leave no temporary copy of a share
        create_file(path, file.to_bytes(), mode=0o600)
    elif isinstance(path, Path) and exists(path):
        raise FileExistsError(errno.EEXIST, os.strerror(errno.EEXIST))
    else:
        write_durably(path, file.to_bytes(), mode=0o600)


def recode_share_file(path: Location, file: KeyShareFile, old: str, new: str) -> None:
    """Re-encrypt a key share file under a new activation code, keeping the old file until the new one decrypts.

    Raises:
        StateError: The old code is wrong, or the file was altered (KEY-9).
        ParameterError: The new code is unusable (KEY-9).

    Spec: KEY-11
    """
    header = file.header.to_bytes()
    box = encrypt_with_password(
        decrypt_with_code(file.sealed.box, old, header), new, header, cost=file.sealed.box.cost
    )
    sealed = SealedSecret.of(box)
    fresh = path.with_name(f".{path.name}.{secrets.token_hex(8)}{_TEMPORARY}")
    try:
        try:
            create_share_file(fresh, file.replace(sealed=sealed))
            written = read_document(fresh, KeyShareFile)
            decrypt_with_password(written.sealed.box, new, header)
            move(fresh, path)
        finally:
            remove_file(fresh)
    except OSError as error:
        raise _write_error(path, error) from None


def verify_can_destroy(path: Location) -> None:
    """Raise `StorageError` unless a key share file can be overwritten in place to destroy it (KEY-12)."""
    if not isinstance(path, Path):  # only a disk has permissions and read-only mounts
        return
    try:
        with path.open("r+b"):
            pass
        if not os.access(path.parent, os.W_OK):
            raise PermissionError(errno.EACCES, os.strerror(errno.EACCES))
    except OSError as error:
        # Where the permissions allow writing, a failed write is a fault of the machine.
        is_writable = os.access(path, os.W_OK) and os.access(path.parent, os.W_OK)
        if error.errno != errno.EROFS and (not isinstance(error, PermissionError) or is_writable):
            raise _write_error(path, error) from None
        raise WrongFile(
            "{path} cannot be overwritten ({reason}). Insert a writable medium, or destroy this one by hand "
            "in front of the committee and declare it with --by-hand.",
            reason=reason_of(error),
            path=printable(path),
            check="KEY-12",
        ) from None


def destroy_share_file(path: Location) -> int:
    """Overwrite and remove a key share file, its usage history and any temporary copies; return how many files.

    Each file is first renamed, so that a crash leaves nothing that looks like a share and the next run can finish.

    Spec: KEY-12
    """
    destroyed = 0
    try:
        for file in sorted(_files_of_share(path), key=path.__ne__):  # the share itself first
            renamed = file
            if not file.name.endswith(_DESTROYED):
                renamed = file.with_name(f".{path.name}.{secrets.token_hex(8)}{_DESTROYED}")
                move(file, renamed)
            if file in (path, renamed) and is_file(_pending_statement_path(path)):
                move(_pending_statement_path(path), staged_statement_path(path))
            _overwrite(renamed)
            anonymous = _anonymous_path(path)
            move(renamed, anonymous)
            remove_file(anonymous)
            if isinstance(path, Path):  # the drive may be unplugged next, so the removal must reach it
                sync_folder(path.parent)
            destroyed += 1
    except OSError as error:
        raise _write_error(path, error) from None
    return destroyed


def begin_destruction(path: Location, statement: ShareDestruction, directory: Location) -> None:
    """Check that a key share file can be destroyed, and save the trustee's statement of destruction beside it.

    `finish_destruction` does the rest.

    Raises:
        CouldNotCheck: The medium is missing or unwritable.

    Spec: KEY-12
    """
    if not is_file(path):  # the mount point may outlive an unplugged medium
        raise _medium_missing_error(path)
    verify_can_destroy(path)
    probe = inbox_folder(directory, statement.trustee) / f".{DESTROYED}{_TEMPORARY}"
    write_durably(probe, b"")  # destroy nothing unless the statement can be posted
    remove_file(probe)
    write_durably(_pending_statement_path(path), statement.to_bytes())


def _pending_statement_path(path: Location) -> Location:
    """Return where a trustee's statement that their key share is destroyed waits while the share is still intact."""
    return path.with_name(f".{path.name}.pending")


def finish_destruction(path: Location, directory: Location) -> Location:
    """Destroy a key share file, then post the trustee's saved statement of destruction; return the posted path.

    Raises:
        CouldNotCheck: The medium is missing or unwritable.

    Spec: KEY-12
    """
    destroy_share_file(path)
    if not is_file(staged_statement_path(path)) or exists(path):
        raise _medium_missing_error(path)
    statement = read_document(staged_statement_path(path), ShareDestruction)
    try:
        posted = post(directory, statement.trustee, DESTROYED, statement)
    except StorageError as error:
        raise CouldNotCheck(
            "The share is destroyed; run the command again to post its statement. {error}",
            error=error,
            check="KEY-12",
        ) from None
    for copy in paths_in(path.parent, f"{escape(PurePosixPath(path.name).stem)}[ (]*", leftovers=True):
        notice("{path} may be a copy of this share; it was left alone.", path=printable(copy))
    remove_file(staged_statement_path(path))
    return posted


def _medium_missing_error(path: Location) -> CouldNotCheck:
    """Return the error for a key share file whose drive was unplugged during its destruction."""
    return CouldNotCheck(
        "The medium holding {path} is gone, so no statement was made; reinsert it and run the command again.",
        path=printable(path),
        check="KEY-12",
    )


def _anonymous_path(path: Location) -> Location:
    """Return the name given to a key share file just before deletion, so that no trace on disk names its trustee."""
    return path.with_name(f".{hashlib.sha256(os.fsencode(path.name)).hexdigest()[:16]}{_DESTROYED}")


def _files_of_share(path: Location) -> Sequence[Location]:
    """Return the paths of a key share file, its usage history, and any temporary files left by interruptions."""

    def belongs(file: Location) -> bool:
        notes = (".served", ".served.lock", ELECTION_LABEL)
        is_history = file.name.startswith(f"{path.name}.") and file.name.endswith(notes)
        is_leftover = file.name.startswith(f".{path.name}.") and file.name.endswith((_TEMPORARY, _DESTROYED))
        return file in (path, _anonymous_path(path)) or is_history or is_leftover

    beside = paths_in(path.parent, leftovers=True)
    return [file for file in beside if not is_link(file) and is_file(file) and belongs(file)]


def staged_statement_path(path: Location) -> Location:
    """Return where a trustee's statement of destruction waits between erasing the key share and being posted."""
    return path.with_name(f".{path.name}.statement")


def is_half_destroyed(path: Location) -> bool:
    """Tell whether the destruction of a key share file has begun and was interrupted."""
    if exists(path):
        return False
    return is_file(staged_statement_path(path)) or any(
        file.name.endswith(_DESTROYED) for file in _files_of_share(path)
    )


def _overwrite(path: Location) -> None:
    """Overwrite a file's contents in place with random bytes; on a disk, twice, and then truncate it."""
    if not is_on_plain_disk(path):  # other storages erase in their own way
        overwrite(path, secrets.token_bytes(len(read_bounded(path, KeyShareFile.max_bytes))), sync=True)
        return
    size = path.stat().st_size
    with path.open("r+b", buffering=0) as file:
        for _ in range(_OVERWRITES):
            file.seek(0)
            file.write(secrets.token_bytes(size))
            sync_descriptor(file.fileno())
        file.truncate(0)
        sync_descriptor(file.fileno())


def _write_error(path: Location, error: OSError) -> StorageError:
    """Return the error for a key share file that cannot be written."""
    return storage_error(
        error,
        "{path} cannot be written ({reason}); insert a writable medium and run the command again.",
        path=printable(path),
        check="KEY-11",
    )


def read_share_file(path: Location) -> KeyShareFile:
    """Read a trustee's encrypted key share file; raise `ParameterError` if it is malformed (KEY-9)."""
    try:
        return read_document(path, KeyShareFile)
    except EncodingError:
        raise ParameterError(
            "{path} is not a share file, or it is damaged; use the file that the ceremony wrote.",
            path=path,
            check="KEY-9",
        ) from None
