# SPDX-License-Identifier: GPL-3.0-or-later
"""The slot key: the only link between voters, sealed ballots and published ballots.

It encrypts unpublished ballots and derives the tickets of unfinished casts. It is kept outside both databases, their
archives and their backups, and is replaced after every publication. After that, no copy of the databases can show which
sealed ballot became which published one.

Spec: BOX-4, BOX-15
"""

from __future__ import annotations

import hashlib
import hmac
import secrets
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final, Self

from evote.board.spare_folder import SPARE_MARK, configured_spare, is_restored_elsewhere, writable_spare
from evote.box.stores.interfaces import SealedBallot, SealedHead
from evote.crypto.merkle import leaf_hash
from evote.crypto.password_encryption import decrypt_with_key, encrypt_with_key
from evote.errors import CouldNotCheck, StateError, WrongFile
from evote.phrases import printable
from evote.record.log_entry import Entry, Kind
from evote.storage.file_location_type import Location
from evote.storage.files import (
    exists,
    is_file,
    is_folder,
    overwrite,
    paths_in,
    read_bounded,
    remove_file,
    write_durably,
)

FILE: Final = "slot.key"
_NEXT: Final = "slot.key.next"
_KEY_BYTES: Final = 32
_VERSION_2: Final = b"\x02"
_FILE_BYTES: Final = len(_VERSION_2) + _KEY_BYTES
_MARK_BYTES: Final = 8
_DIGEST_BYTES: Final = 32


@dataclass(frozen=True, slots=True)
class SlotKey:
    """A secret key that encrypts stored ballots, and derives their storage names, until they are published.

    It is a version byte and 32 random bytes. Keys of earlier releases have no version byte, and derive other names.
    """

    key: bytes = field(repr=False)

    @classmethod
    def generate(cls) -> Self:
        """Generate a random key for encrypting stored ballots until their publication."""
        return cls(_VERSION_2 + secrets.token_bytes(_KEY_BYTES))

    def _derive(self, purpose: bytes, data: bytes = b"") -> bytes:
        """Return an HMAC under this key, domain-separated by `purpose`."""
        return hmac.digest(self.key, purpose + b"\x00" + data, hashlib.sha256)

    @property
    def mark(self) -> bytes:
        """The public 8-byte identifier of this key for unpublished ballots."""
        return hashlib.sha256(b"evote/v1/slot-key" + self.key).digest()[:_MARK_BYTES]

    def name(self, digest: bytes) -> bytes:
        """Return the keyed hash under which an unpublished ballot is stored, given the SHA-256 of its bytes."""
        leaf = leaf_hash(Entry(Kind.BALLOT, digest).to_bytes())
        return self.name_of_leaf(leaf) or self._derive(b"ballot", digest)

    def name_of_leaf(self, leaf: bytes) -> bytes | None:
        """Return `name`, given the leaf hash in the ballot's reference; None for a key of an earlier release."""
        return self._derive(b"ballot", leaf) if len(self.key) == _FILE_BYTES else None

    def ticket(self, head: SealedHead) -> bytes:
        """Return the token that links a voter's attendance mark to their stored ballot while it is being cast.

        Each cast has a new one.
        """
        return self._derive(b"ticket", head.key + head.nonce)

    def seal(self, body: bytes, square: bytes, slot: int) -> SealedBallot:
        """Encrypt a ballot for storage until its publication at time `slot`.

        The plaintext is its canonical bytes and `square`, the 32-byte digest of its squared ciphertext.

        Spec: BOX-4
        """
        name = self.name(hashlib.sha256(body).digest())
        sealed = encrypt_with_key(self._derive(b"seal"), square + body, name)
        return SealedBallot(name, self._derive(b"square", square), slot, sealed)

    def open(self, ballot: SealedBallot) -> tuple[bytes, bytes]:
        """Decrypt a stored, unpublished ballot; return its duplicate-detection digest (`square`) and its bytes.

        Raises `StateError` if it was altered.

        Spec: BOX-4
        """
        try:
            data = decrypt_with_key(self._derive(b"seal"), ballot.sealed, ballot.key)
        except StateError:
            raise altered_ballot(ballot.key) from None
        return data[:_DIGEST_BYTES], data[_DIGEST_BYTES:]


class SlotKeyFiles:
    """The files of the slot key, which encrypts stored ballots until they are published.

    They are `slot.key`, plus `slot.key.next` during replacement, in the private and spare folders.

    The box's state identifies the valid key, and `settle` recovers it after a crash. The spare folder, on another disk,
    is never created here; it is skipped while the marker written by `mark_spare` is not visible.

    Spec: BOX-15
    """

    def __init__(self, private: Location, spare: Location | None = None) -> None:
        self._private = private
        self._spare = spare

    @property
    def _folders(self) -> tuple[Location, ...]:
        folders = [self._private, writable_spare(self._private)]
        with suppress(CouldNotCheck):  # vote on without the spare; the integrity check reports it
            if (
                self._spare is not None
                and is_file(self._spare / SPARE_MARK)
                and not is_restored_elsewhere(self._private)
            ):
                folders.append(self._spare)
        return tuple(filter(None, folders))

    @property
    def spare_is_away(self) -> bool:
        """Whether the folder for spare copies of the slot key is configured but unavailable.

        It may still hold an old key.
        """
        spares = filter(None, (self._spare, configured_spare(self._private)))
        return not all(is_file(spare / SPARE_MARK) for spare in spares)

    def current(self) -> SlotKey:
        """Return the key for unpublished ballots from `slot.key`, not checked against the box's state.

        Raises `StateError` if it is missing (BOX-15).
        """
        if (key := self.find()) is None:
            raise _missing()
        return key

    def find(self) -> SlotKey | None:
        """Return the key for unpublished ballots from `slot.key`, or None if the file holds none.

        After a crash, `settle` may still recover it.
        """
        if key := _read(self._private / FILE):  # a cast must not wait for another disk
            return key
        return next(filter(None, (_read(path) for path in _paths(self._folders, FILE))), None)

    def prepare(self, key: SlotKey | None = None) -> SlotKey:
        """Write the next key for unpublished ballots (a fresh one by default), and return it.

        The current key stays until `settle`.
        """
        key = key or SlotKey.generate()
        for path in _paths(self._folders, _NEXT):
            write_durably(path, key.key, mode=0o600)
        return key

    def settle(self, mark: bytes) -> None:
        """Make the key with this identifier the current key for unpublished ballots, and erase all others.

        Raises `StateError` if it is missing, since the sealed ballots cannot be read without it (BOX-15).
        """
        folders = self._folders
        found = {path: _read(path) for path in _paths(folders, FILE, _NEXT)}
        key = next((key for key in found.values() if key is not None and key.mark == mark), None)
        if key is None:
            raise _missing()
        _erase_unfinished(folders)
        if [found[path] for path in _paths(folders, FILE)] != [key] * len(folders):
            # A copy of the valid key exists at every step, so a crash cannot lose it.
            for path, other in found.items():
                if other != key:
                    _erase(path)
            for path in _paths(folders, FILE):
                write_durably(path, key.key, mode=0o600)
        for path in _paths(folders, _NEXT):
            _remove(path)

    def destroy(self) -> None:
        """Erase every copy of the slot key, which encrypts unpublished ballots."""
        _erase_unfinished(self._folders)
        for path in _paths(self._folders, FILE, _NEXT):
            _remove(path)


def slot_keys_in(folder: Location) -> dict[str, SlotKey]:
    """Return the slot keys in a private or spare folder, by file name."""
    return {name: key for name in (FILE, _NEXT) if (key := _read(folder / name))}


def erase_slot_keys_in(folder: Location) -> None:
    """Erase the slot keys in one folder, and not those in its spare."""
    _erase_unfinished([folder])
    for path in _paths([folder], FILE, _NEXT):
        _remove(path)


def _paths(folders: Sequence[Location], *names: str) -> Iterator[Location]:
    yield from (folder / name for name in names for folder in folders)


def _erase_unfinished(folders: Sequence[Location]) -> None:
    """Erase temporary key files left by a crash."""
    for folder in folders:
        for path in paths_in(folder, f".{FILE}*.tmp", leftovers=True):
            _remove(path)


def _remove(path: Location) -> None:
    """Overwrite a key file with zeros, then remove it."""
    _erase(path)
    remove_file(path)


def altered_ballot(name: bytes) -> StateError:
    """Return the error for a stored, unpublished ballot that was altered or removed."""
    return StateError("A ballot in the box was altered or removed.", check="BOX-4", subject=name.hex())


def _missing() -> StateError:
    return StateError(
        "The box's slot key is missing: restore private/slot.key or its spare copy. If the register or box "
        "was restored from a backup, restore the latest version.",
        check="BOX-15",
    )


def mark_spare(folder: Location) -> None:
    """Mark an existing folder as the place for spare copies of the key that encrypts unpublished ballots (BOX-15)."""
    if not is_folder(folder):
        raise WrongFile(
            "{folder} is not a folder; create it first.", folder=printable(folder), check="BOX-15"
        )
    write_durably(folder / SPARE_MARK, b"Spare copies of the slot key; in no backup.\n", mode=0o600)


def _read(path: Location) -> SlotKey | None:
    """Read the key for unpublished ballots from a file; return None if the file is missing, truncated or erased."""
    if not is_file(path):
        return None
    try:
        data = read_bounded(path, _FILE_BYTES)
    except WrongFile:  # too long for a key; another copy may be whole
        return None
    return SlotKey(data) if len(data) >= _KEY_BYTES and any(data) else None


def _erase(path: Location) -> None:
    """Overwrite a key file with zeros, in place as far as the storage allows."""
    if exists(path):
        overwrite(path, bytes(_FILE_BYTES), sync=True)
