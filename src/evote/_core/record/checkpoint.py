# SPDX-License-Identifier: GPL-3.0-or-later
"""The signed head of the log (C2SP tlog-checkpoint).

Spec: BRD-7
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final, Self

from evote._core.crypto.merkle import EMPTY_ROOT, HASH_BYTES
from evote._core.crypto.signed_notes import (
    NoteKey,
    NoteSigner,
    decode_base64,
    encode_base64,
    is_key_name,
    open_note,
    sign_note,
)
from evote.errors import BoardInconsistency, EncodingError, ParameterError

_SIZE: Final = re.compile(r"0|[1-9][0-9]{0,15}", re.ASCII)
# The size of the log also appears in JSON documents, whose integers are below 2^53 (ENC-2).
_SIZE_BOUND: Final = 1 << 53


@dataclass(frozen=True, slots=True)
class Checkpoint:
    """The state of an append-only log at one moment: its number of entries and its Merkle root.

    Attributes:
        origin: Name of the log.
        size: Number of entries, below 2^53.
        root: Root of the Merkle tree over them, 32 bytes.

    Spec: BRD-7
    """

    origin: str
    size: int
    root: bytes

    def __post_init__(self) -> None:
        if (
            not is_key_name(self.origin)
            or not 0 <= self.size < _SIZE_BOUND
            or len(self.root) != HASH_BYTES
            or (self.size == 0 and self.root != EMPTY_ROOT)
        ):
            raise EncodingError("The origin, size and root do not form a checkpoint.", check="BRD-7")

    def to_text(self) -> str:
        """Return the log checkpoint's text, which the log's key signs: log name, size and root hash, one per line."""
        return f"{self.origin}\n{self.size}\n{encode_base64(self.root)}\n"

    @classmethod
    def from_text(cls, text: str) -> Self:
        """Parse a log checkpoint's text: the log's name, size and root hash, one per line.

        Raises:
            EncodingError: Not the canonical text of a checkpoint (BRD-7).
        """
        origin, _, rest = text.partition("\n")
        size, _, root = rest.partition("\n")
        if not _SIZE.fullmatch(size):
            raise EncodingError("The size of a checkpoint must be a decimal number.", check="BRD-7")
        try:
            checkpoint = cls(origin, int(size), decode_base64(root.removesuffix("\n")))
        except EncodingError as error:
            raise EncodingError(error.phrase, check="BRD-7") from None
        if checkpoint.to_text() != text:  # extension lines
            raise EncodingError("A checkpoint has only an origin, a size and a root.", check="BRD-7")
        return checkpoint

    def sign(self, signer: NoteSigner) -> bytes:
        """Sign the checkpoint with the log's key, and return it as a C2SP signed note.

        Args:
            signer: The log's key; its name is the origin; secret.

        Raises:
            ParameterError: The key has another name (BRD-7).
        """
        if signer.name != self.origin:
            raise ParameterError("A log's key must be named after its origin.", check="BRD-7")
        return sign_note(self.to_text(), [signer])

    @classmethod
    def from_note(cls, data: bytes, key: NoteKey) -> Self:
        """Verify a signed checkpoint and read it.

        Args:
            data: Untrusted.
            key: The log's key, pinned by the seal; its name is the origin.

        Raises:
            EncodingError: Not a note (BRD-4) or not a checkpoint (BRD-7).
            InvalidSignature: Not signed by the log (BRD-6).
            BoardInconsistency: The checkpoint of another log (BRD-7).
        """
        checkpoint = cls.from_text(open_note(data, [key]))
        if checkpoint.origin != key.name:
            raise BoardInconsistency(
                "The checkpoint is from another log.", check="BRD-7", subject=checkpoint.origin
            )
        return checkpoint
