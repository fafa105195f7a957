# SPDX-License-Identifier: GPL-3.0-or-later
"""Messages between a log and a witness (C2SP tlog-witness), and the stateless decision whether to cosign.

Spec: WIT-4, WIT-5
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final, Self

from evote.crypto.merkle import EMPTY_ROOT, HASH_BYTES, verify_consistency
from evote.crypto.signed_notes import (
    MAX_NOTE_BYTES,
    NoteKey,
    decode_base64,
    encode_base64,
    parse_signature,
    split_note,
)
from evote.errors import BoardInconsistency, EncodingError
from evote.record.checkpoint import Checkpoint

ADD_CHECKPOINT: Final = "/add-checkpoint"
SIZE_TYPE: Final = "text/x.tlog.size"
TEXT_TYPE: Final = "text/plain; charset=utf-8"
MAX_PROOF: Final = 63
MAX_REQUEST_BYTES: Final = MAX_NOTE_BYTES + 4096
_OLD: Final = re.compile(r"old (0|[1-9][0-9]{0,15})", re.ASCII)


@dataclass(frozen=True, slots=True)
class WitnessResponse:
    """A witness's HTTP response to a checkpoint: its cosignature, or a refusal."""

    status: int
    body: str
    content_type: str = TEXT_TYPE


@dataclass(frozen=True, slots=True)
class Submission:
    """A request to a witness: a signed checkpoint, and the proof that it extends the log at size `old`.

    Spec: WIT-4
    """

    old: int
    proof: tuple[bytes, ...]
    note: bytes

    def to_bytes(self) -> bytes:
        """Return the body of the `add-checkpoint` request."""
        lines = [f"old {self.old}", *map(encode_base64, self.proof), ""]
        return "".join(f"{line}\n" for line in lines).encode() + self.note

    @classmethod
    def from_bytes(cls, data: bytes) -> Self:
        """Parse an untrusted request body; raise EncodingError if it is malformed (WIT-4)."""
        head, blank, note = data.partition(b"\n\n")
        lines = head.decode("ascii", "replace").split("\n")
        old = _OLD.fullmatch(lines[0])
        if len(data) > MAX_REQUEST_BYTES or not blank or old is None or len(lines) > MAX_PROOF + 1:
            raise EncodingError("This is not a checkpoint with a proof of growth.", check="WIT-4")
        try:
            proof = tuple(decode_base64(line) for line in lines[1:])
        except EncodingError as error:
            raise EncodingError(error.phrase, check="WIT-4") from None
        if any(len(value) != HASH_BYTES for value in proof):
            raise EncodingError("A proof of growth consists of 32-byte hashes.", check="WIT-4")
        return cls(int(old.group(1)), proof, note)


def consistency_refusal(
    submission: Submission, checkpoint: Checkpoint, known: Checkpoint | None
) -> WitnessResponse | None:
    """Return the HTTP refusal for a checkpoint that does not extend the last cosigned one, or None if it does.

    Args:
        submission: Gives old size and proof; untrusted.
        checkpoint: From the note, with the log's signature verified.
        known: The last one that was cosigned, or None.

    Spec: WIT-5
    """
    size, root = (known.size, known.root) if known else (0, EMPTY_ROOT)
    if submission.old > checkpoint.size:
        return WitnessResponse(400, "The old size is greater than the checkpoint's.\n")
    if submission.old != size:
        return WitnessResponse(409, f"{size}\n", SIZE_TYPE)
    if checkpoint.size == size and checkpoint.root != root:
        return WitnessResponse(422, "Another history of this log was cosigned at this size.\n")
    try:
        verify_consistency(size, root, checkpoint.size, checkpoint.root, submission.proof)
    except BoardInconsistency:
        return WitnessResponse(422, "The proof of growth does not verify.\n")
    return None


def keep_only_signature_of(note: bytes, key: NoteKey) -> bytes:
    """Return a verified signed note with all signatures removed but that of `key`."""
    text, lines = split_note(note)
    mine = next(line for line in lines if parse_signature(line)[:2] == (key.name, key.id))
    return f"{text}\n{mine}\n".encode()
