# SPDX-License-Identifier: GPL-3.0-or-later
"""A board's erasable keys: random keys that are deleted as soon as what they protect is no longer needed.

The board's secret lasts, and a database keeps deleted rows in its log and its backups. So whatever must be forgotten
is encrypted or named under one of these keys, which a database keeps in a small table that can be purged.

The row `key/NAME` holds a key once for each wrapping key, after that one's id. The key in use also depends on the
board's secret, so a wrapping key alone opens nothing.

Spec: BBD-25
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Sequence
from typing import Final

from evote._core.crypto.key_wrapping import WrappingKey
from evote._core.protocol.slot_key import KEY_BYTES, SlotKey
from evote.board.context import Context
from evote.board.tables import KEY, Rows, damaged_row
from evote.errors import CouldNotCheck, StateError
from evote.phrases import Phrase

NO_KEY: Final = Phrase(
    "No key of this site opens the vote. Set EVOTE_KEY to the key that last did, or add that key after a comma."
)
_ID_BYTES: Final = 8
_ENTRY_BYTES: Final = _ID_BYTES + 12 + KEY_BYTES + 16  # the id, a nonce, the key and its tag


def key_for(board: Context, name: str) -> tuple[SlotKey, dict[str, bytes]]:
    """Return the key of this name, and if it is new the row that stores it. The caller holds the lock."""
    # None is replaced: a restore of the other rows alone may have left one, which a better restore would need.
    if key := read_key(board, name):
        return key, {}
    secret, row = secrets.token_bytes(KEY_BYTES), KEY + name
    entries = (_entry(wrapping_key, secret, row) for wrapping_key in board.wrapping_keys)
    return board.slot_key.combined_with(secret), {row: b"".join(entries)}


def read_key(board: Context, name: str) -> SlotKey | None:
    """Return a key, if there is one of this name."""
    data = board.tables.keys.get(name)
    return None if data is None else _opened(board, name, data)


def read_keys(board: Context, prefix: str) -> dict[str, SlotKey]:
    """Return the keys whose names have a prefix. They are never cached, or a process would outlast their erasure."""
    return {name: _opened(board, name, data) for name, data in board.tables.keys.rows(prefix).items()}


def erased(*names: str) -> Rows:
    """Return the deletion of these keys."""
    return dict.fromkeys(KEY + name for name in names)


def encrypted_rows(board: Context, row: str, data: bytes) -> Rows:
    """Return a private row that is encrypted under the key of the same name, and that key's row."""
    key, key_row = key_for(board, row)
    return {row: WrappingKey(key.key).encrypt(data, row.encode()), **key_row}


def erased_rows(row: str) -> Rows:
    """Return the deletion of both."""
    return {row: None, **erased(row)}


def read_encrypted(board: Context, row: str, as_released: Callable[[bytes], bytes | None]) -> bytes | None:
    """Return what `encrypted_rows` was given, if the row exists. `as_released` reads one of release 0.7.0."""
    key, stored = read_key(board, row), board.tables.private.get(row)
    if stored is None:
        return None
    data = WrappingKey(key.key).decrypt(stored, row.encode()) if key else None
    # Even beside a key: a backup of that release restores the row, and leaves the table of keys alone.
    if (data := data or as_released(stored)) is None:
        raise damaged_row(row) if key else missing_key_error(row)
    return data


def renewed_row(wrapping_keys: Sequence[WrappingKey], row: str, data: bytes) -> bytes:
    """Return a key's row with an entry for the first wrapping key. The older ones stay, for workers that lag."""
    newest = wrapping_keys[0]
    if newest.id in _entries(data):
        return data
    return data + _entry(newest, _unwrap(wrapping_keys, row, data), row)


def missing_key_error(name: str) -> StateError:
    """Return the error for a key that rows still need."""
    return StateError(
        "The key {name} is missing. Restore the table evote_keys from the same backup as evote_board.",
        name=name,
        check="BBD-25",
        subject=name,
    )


def _opened(board: Context, name: str, data: bytes) -> SlotKey:
    return board.slot_key.combined_with(_unwrap(board.wrapping_keys, KEY + name, data))


def _unwrap(wrapping_keys: Sequence[WrappingKey], row: str, data: bytes) -> bytes:
    entries = _entries(data)
    wrapping_key = next((one for one in wrapping_keys if one.id in entries), None)
    if wrapping_key is None:
        raise CouldNotCheck(NO_KEY, check="BBD-21")
    if (secret := wrapping_key.decrypt(entries[wrapping_key.id], _purpose(row))) is None:
        raise damaged_row(row)
    return secret


def _entry(wrapping_key: WrappingKey, secret: bytes, row: str) -> bytes:
    return bytes.fromhex(wrapping_key.id) + wrapping_key.encrypt(secret, _purpose(row))


def _entries(data: bytes) -> dict[str, bytes]:
    entries = (data[start : start + _ENTRY_BYTES] for start in range(0, len(data), _ENTRY_BYTES))
    return {entry[:_ID_BYTES].hex(): entry[_ID_BYTES:] for entry in entries}


def _purpose(row: str) -> bytes:
    return b"evote/erasable-key\0" + row.encode()
