# SPDX-License-Identifier: GPL-3.0-or-later
"""Signing keys in files, in the text form of C2SP signed notes.

Spec: BRD-5
"""

from __future__ import annotations

from contextlib import suppress
from typing import Final

from evote._core.crypto.signed_notes import (
    AnySigner,
    NamedSigner,
    signer_from_text,
    signer_to_text,
)
from evote.errors import EncodingError, WrongFile, storage_error
from evote.storage.file_location_type import Location, is_on_plain_disk, locate
from evote.storage.files import exists, write_durably
from evote.storage.folder import create_file, sync_folder

_MAX_FILE_BYTES: Final = 1024


def save_key(path: Location, signer: NamedSigner) -> None:
    """Write a secret key, in clear, to a new file that only its owner can read.

    Raises:
        StorageError: The file exists or cannot be written (BRD-5).
    """
    try:
        if is_on_plain_disk(path):  # a file system can refuse an existing file even if two processes race
            create_file(path, signer_to_text(signer).encode(), mode=0o600)
            sync_folder(path.parent)
        elif exists(path):
            raise FileExistsError
        else:
            write_durably(path, signer_to_text(signer).encode(), mode=0o600)
    except FileExistsError:
        raise WrongFile(
            "{path} exists; a key is never overwritten.", path=path, check="BRD-5", subject=str(path)
        ) from None
    except OSError as error:
        raise storage_error(error, "{path}: {reason}.", path=path, check="BRD-5", subject=str(path)) from None


def load_key(path: Location, kind: type[AnySigner]) -> AnySigner:
    """Read a secret signing key from a file, as an instance of `kind`, such as `NoteSigner`.

    Raises:
        StorageError: The file cannot be read (BRD-5).
        EncodingError: It is altered, or holds no key of this kind (BRD-5).
    """
    storage, name = locate(path)
    try:
        with storage.read(name) as file:
            data = file.read(_MAX_FILE_BYTES)
    except OSError as error:
        raise storage_error(error, "{path}: {reason}.", path=path, check="BRD-5", subject=str(path)) from None
    with suppress(ValueError):
        return signer_from_text(data.decode(), kind)
    raise EncodingError("{path} is not a signing key file.", path=path, check="BRD-5", subject=str(path))
