# SPDX-License-Identifier: GPL-3.0-or-later
"""The frames of a transfer file and of a backup: a four-byte length, then that many bytes.

The first frame is a header in clear. Each further one is encrypted, and bound to the header and to its own number. It
holds a file's name, a zero byte and a chunk of that file. An empty one marks the end.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from itertools import count
from typing import IO, Final

from evote._core.crypto.password_encryption import decrypt_with_key, encrypt_with_key
from evote.errors import REFUSALS

TRANSFER_MAGIC: Final = b"evote-site/parcel/1\n"
CHUNK_BYTES: Final = 1 << 20
_MAX_FRAME_BYTES: Final = CHUNK_BYTES + 8192


class DamagedFrame(Exception):
    """A frame is cut short, altered, out of place or missing."""


def framed(data: bytes) -> bytes:
    """Return a frame in clear."""
    return len(data).to_bytes(4) + data


def encrypted_frame(key: bytes, header: bytes, number: int, chunk: bytes) -> bytes:
    """Return the frame with this number, counted from 0 after the header."""
    return framed(encrypt_with_key(key, chunk, _associated_data(header, number)))


def read_frame(file: IO[bytes]) -> bytes:
    """Return the contents of the next frame, as they are."""
    size = int.from_bytes(start := file.read(4))
    if len(start) < 4 or size > _MAX_FRAME_BYTES or len(data := file.read(size)) < size:
        raise DamagedFrame
    return data


def decrypted_chunks(file: IO[bytes], key: bytes, header: bytes) -> Iterator[tuple[bytes, bytes]]:
    """Yield the untrusted name and the chunk of each frame after the header."""
    for number in count():
        try:
            chunk = decrypt_with_key(key, read_frame(file), _associated_data(header, number))
        except REFUSALS:
            raise DamagedFrame from None
        if not chunk:
            return
        name, _zero, data = chunk.partition(b"\0")
        yield name, data


def _associated_data(header: bytes, number: int) -> bytes:
    return hashlib.sha256(header).digest() + number.to_bytes(8)
