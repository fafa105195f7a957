# SPDX-License-Identifier: GPL-3.0-or-later
"""The issuer's signing key and state, in one file encrypted under a passphrase.

Its first line is JSON: the signing seed and a data key, under the passphrase. The rest is the state, under that key.
"""

from __future__ import annotations

import secrets
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Self

from evote._core.crypto.password_encryption import (
    STANDARD_COST,
    decrypt_with_key,
    decrypt_with_password,
    encrypt_with_key,
    encrypt_with_password,
)
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.crypto.signing import KEY_BYTES, SigningKey
from evote._core.record.key_share import SealedSecret
from evote.errors import EncodingError, StateError
from evote.keys.activation_codes import verify_new_code
from evote.office.issuer.state import State
from evote.phrases import printable
from evote.storage.files import read_bounded, write_durably

STORE: Final = "issuer.secret"
_MAX_BYTES: Final = 1 << 30
_FORMAT: Final = b"evote issuer 1 "


@dataclass(frozen=True, repr=False)
class EncryptedStore:
    """The unlocked keys of an issuer's folder."""

    folder: Path
    signer: NoteSigner
    _data_key: bytes
    _header: bytes

    @classmethod
    def generate(cls, folder: Path, passphrase: str, origin: str) -> Self:
        """Make new keys, and write nothing yet."""
        verify_new_code(passphrase, (origin,))
        signer, data_key = NoteSigner.generate(f"{origin}/issuer"), secrets.token_bytes(KEY_BYTES)
        secret = data_key + signer.key.seed_bytes() + signer.name.encode()
        box = encrypt_with_password(secret, passphrase, _FORMAT, cost=STANDARD_COST)
        return cls(folder, signer, data_key, SealedSecret.of(box).model_dump_json().encode())

    @classmethod
    def load(cls, folder: Path, passphrase: str) -> tuple[Self, State]:
        """Unlock a folder's file."""
        header, _, body = read_bounded(folder / STORE, _MAX_BYTES).partition(b"\n")
        try:
            secret = decrypt_with_password(SealedSecret.from_edited_text(header).box, passphrase, _FORMAT)
            data_key, seed, name = (
                secret[:KEY_BYTES],
                secret[KEY_BYTES : 2 * KEY_BYTES],
                secret[2 * KEY_BYTES :],
            )
            state = decrypt_with_key(data_key, body, _FORMAT)
        except (StateError, EncodingError):
            raise StateError(
                "The passphrase is wrong, or {path} is damaged.",
                path=printable(folder / STORE),
                check="KEY-9",
            ) from None
        signer = NoteSigner(name.decode(), SigningKey.from_seed(seed))
        return cls(folder, signer, data_key, header), State.from_bytes(state)

    def save(self, state: State) -> None:
        """Replace the state atomically."""
        body = encrypt_with_key(self._data_key, state.to_bytes(), _FORMAT)
        write_durably(self.folder / STORE, self._header + b"\n" + body, mode=0o600)

    def write(self, path: Path, data: bytes) -> None:
        """Write another encrypted file, which can be read only under the same name."""
        write_durably(path, encrypt_with_key(self._data_key, data, _FORMAT + path.name.encode()), mode=0o600)

    def read(self, path: Path) -> bytes:
        """Read what `write` wrote, or raise `StateError`."""
        return decrypt_with_key(self._data_key, read_bounded(path, _MAX_BYTES), _FORMAT + path.name.encode())
