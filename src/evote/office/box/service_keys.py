# SPDX-License-Identifier: GPL-3.0-or-later
"""The service's signing keys for the log, references and the register.

BOX-5: The service's three Ed25519 keys are kept in `private/` with mode 0600, and must be those that the seal and its
amendments name.

Spec: BOX-5
"""

from __future__ import annotations

from hashlib import sha256
from typing import Final

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.protocol.manifest_and_seal_building import ServiceKeys
from evote.errors import StateError
from evote.storage.election.log_writer_state import LOG_KEY
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import exists, make_folder, move, remove_file, storing
from evote.storage.signing_key_files import load_key, save_key

REFERENCE_KEY: Final = "reference.key"
REGISTER_KEY: Final = "register.key"
SECRETS_KEY: Final = "secrets.key"
"""The first log key of an election that was sealed again. It signs no log; front ends' secrets derive from it."""
KEY_FILES: Final = {LOG_KEY: "", REFERENCE_KEY: "/reference", REGISTER_KEY: "/register"}


def create_service_keys(private: Location, origin: str) -> ServiceKeys:
    """Create the private folder and any missing signing keys for the log, ballot references and the register.

    Existing keys are renamed to match the election's origin.

    Spec: BOX-5
    """
    with storing(private):
        make_folder(private, mode=0o700)
    for file, suffix in KEY_FILES.items():
        path, name = private / file, origin + suffix
        if not exists(path):
            save_key(path, NoteSigner.generate(name))
        elif (found := load_key(path, NoteSigner)).name != name:
            _rename_key(path, NoteSigner(name, found.key))
    return load_service_keys(private, origin)


def secrets_key_path(private: Location) -> Location:
    """Return the key file that `derive_secret` uses: the log's, until a resealing replaces it."""
    return private / (SECRETS_KEY if exists(private / SECRETS_KEY) else LOG_KEY)


def derive_secret(directory: Location, purpose: str) -> bytes:
    """Return 32 secret bytes for a front end's own use, derived from the log's first private key and `purpose`.

    They are the same wherever the election's folder is moved and after a resealing, and differ for each purpose.
    Raises `StorageError` in a trustee's copy.
    """
    key = load_key(secrets_key_path(ElectionFolder(directory).private), NoteSigner).key
    return sha256(key.sign(purpose.encode())).digest()  # the signature itself must not leave


def _rename_key(path: Location, signer: NoteSigner) -> None:
    """Save a signing key under a new name, because the election's origin was edited before anything was signed."""
    fresh = path.with_name(path.name + ".new")
    remove_file(fresh)
    save_key(fresh, signer)
    with storing(path):
        move(fresh, path)


def load_service_keys(private: Location, origin: str) -> ServiceKeys:
    """Read the service's secret keys for signing the log, ballot references and the voter register's statements.

    Spec: BOX-5
    """
    return ServiceKeys(*(load_service_key(private, file, origin) for file in KEY_FILES))


def load_service_key(private: Location, file: str, origin: str) -> NoteSigner:
    """Read just one of the service's signing keys (`KEY_FILES`), so that a lost key stops only the work that needs it.

    Raises:
        EncodingError: The file is not a key (BRD-5).
        StateError: The key belongs to another origin (BOX-5).

    Spec: BOX-5
    """
    signer = load_key(private / file, NoteSigner)
    if signer.name != origin + KEY_FILES[file]:
        raise StateError(
            "{file} belongs to another origin, {name}.",
            file=file,
            name=signer.name,
            check="BOX-5",
            subject=file,
        )
    return signer
