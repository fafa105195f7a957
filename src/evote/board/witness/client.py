# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking untrusted witnesses for cosignatures, in parallel and with a short timeout.

Spec: WIT-7
"""

from __future__ import annotations

import re
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from queue import Empty, SimpleQueue
from typing import Final, LiteralString

from evote.board.http_fetch import HttpResponse, http_request
from evote.board.record_folder import RecordFolder, log_key
from evote.board.witness.protocol import ADD_CHECKPOINT, SIZE_TYPE, Submission, keep_only_signature_of
from evote.crypto.cosignatures import select_cosignatures
from evote.crypto.signed_notes import MAX_NOTE_BYTES
from evote.errors import EvoteError
from evote.manifest import Witness
from evote.phrases import Phrase
from evote.record.checkpoint import Checkpoint
from evote.record.election import PublicElection

_ATTEMPTS: Final = 3  # another process may be asking the same witness
_SIZE: Final = re.compile(rb"(0|[1-9][0-9]{0,15})\n?")
_REASONS: Final = {
    400: Phrase("it does not understand the checkpoint"),
    403: Phrase("it does not accept the log's key: was the election sealed again since it was set up?"),
    404: Phrase("it does not know this log: its operator must add it with evote witness serve --log"),
    409: Phrase("it has cosigned ANOTHER HISTORY of this log: keep the record, and compare"),
    422: Phrase(
        "the proof of growth does not start from what it cosigned: ANOTHER HISTORY of this log, or damaged tiles"
    ),
}
_CONFLICTS: Final = (409, 422)
ConsistencyProver = Callable[[int], list[bytes]]
"""Old size -> proof that the checkpoint continues it."""


@dataclass(frozen=True, slots=True)
class WitnessReply:
    """The outcome of asking one witness to cosign a checkpoint.

    Attributes:
        line: Its verified cosignature, or "".
        ahead: The size it claims to have cosigned, if larger than the checkpoint's; else 0.
        conflict: Whether it claims to have cosigned another history.
        failure: Why there is no line, in one sentence.
    """

    name: str
    line: str = ""
    ahead: int = 0
    conflict: bool = False
    failure: Phrase | None = None


def _failed_reply(name: str, sentence: LiteralString, /, **values: object) -> WitnessReply:
    return WitnessReply(name, failure=Phrase(sentence, name=name, **values))


def ask_witness(
    witness: Witness, note: bytes, checkpoint: Checkpoint, prove: ConsistencyProver, seconds: float
) -> WitnessReply:
    """Ask an untrusted witness to cosign a checkpoint.

    Args:
        note: The checkpoint with the log's signature.
        seconds: How long to wait for each part of an answer.

    Spec: WIT-7
    """
    key, old = witness.witness_key, 0  # the witness corrects the old size with a 409, so none is stored here
    for _ in range(_ATTEMPTS):
        try:
            body = Submission(old, tuple(prove(old)), note).to_bytes()
            url = witness.url.rstrip("/") + ADD_CHECKPOINT
            response = http_request(url, MAX_NOTE_BYTES, seconds, body)
        except EvoteError as error:  # a failed request proves nothing
            return _failed_reply(key.name, "{name}: {reason}", reason=error)
        if response.status == 200:
            lines = response.body.decode("utf-8", "replace").split("\n")
            if line := select_cosignatures(checkpoint.to_text(), lines, [key]).get(key):
                return WitnessReply(key.name, line)
            return _failed_reply(key.name, "{name}: its answer holds no valid cosignature of its own.")
        named = _size_in_conflict(response)
        if named > checkpoint.size:
            sentence = Phrase(
                "{name}: it claims to have cosigned {named} entries, but the log has {size}.",
                name=key.name,
                named=named,
                size=checkpoint.size,
            )
            return WitnessReply(key.name, ahead=named, failure=sentence)
        if named in (-1, old):
            break
        old = named
    else:
        return _failed_reply(key.name, "{name}: it is busy with other requests; try again.")
    same_size = response.status == 422 and old == checkpoint.size  # no proof was sent, so the roots differ
    reason = _REASONS.get(
        409 if same_size else response.status, Phrase("it returned status {status}", status=response.status)
    )
    failure = Phrase("{name}: {reason}.", name=key.name, reason=reason)
    return WitnessReply(key.name, conflict=response.status in _CONFLICTS, failure=failure)


def _size_in_conflict(response: HttpResponse) -> int:
    """Return the log size that a witness's 409 response says it last cosigned; -1 for any other response."""
    found = _SIZE.fullmatch(response.body)
    return (
        int(found.group(1)) if response.status == 409 and response.content_type == SIZE_TYPE and found else -1
    )


def ask_witnesses(
    record: RecordFolder,
    election: PublicElection,
    path: str,
    witnesses: Sequence[Witness],
    seconds: float,
) -> list[WitnessReply]:
    """Ask several witnesses to cosign a record's checkpoint, in parallel threads, abandoning any that hangs.

    Args:
        path: The checkpoint to be cosigned: `checkpoint` or `checkpoints/close`.
        witnesses: Each must have a URL.
        seconds: How long to wait for each part of an answer; twice as long for everything.

    Raises:
        VerificationError: The checkpoint is missing or not the log's (REC-2, BRD-6).
        EncodingError: The checkpoint is malformed (BRD-4, BRD-7).

    Spec: WIT-7
    """
    key, log = log_key(election), record.log(election)
    data = record.bytes_of(path, MAX_NOTE_BYTES)
    checkpoint, note = Checkpoint.from_note(data, key), keep_only_signature_of(data, key)
    prove = partial(log.consistency_proof, new=checkpoint.size)
    replies = _ask_all(
        witnesses, lambda witness: ask_witness(witness, note, checkpoint, prove, seconds), 2 * seconds
    )
    if not any(reply.ahead for reply in replies):
        return replies
    size = record.log(election).checkpoint.size  # another process may have published meanwhile
    return [
        replace(reply, ahead=0) if log.checkpoint.size < reply.ahead <= size else reply for reply in replies
    ]


def _ask_all(
    witnesses: Sequence[Witness], ask: Callable[[Witness], WitnessReply], seconds: float
) -> list[WitnessReply]:
    """Return one reply per witness, in order, waiting no longer than `seconds` in total."""
    replies: SimpleQueue[WitnessReply] = SimpleQueue()

    def run(name: str, witness: Witness) -> None:
        try:
            replies.put(ask(witness))
        except Exception as error:  # noqa: BLE001 - no witness may keep the others from being asked
            replies.put(
                _failed_reply(name, "{name}: it cannot be reached ({kind}).", kind=type(error).__name__)
            )

    names = [witness.witness_key.name for witness in witnesses]
    for name, witness in zip(names, witnesses, strict=True):
        threading.Thread(target=run, args=(name, witness), daemon=True).start()
    deadline = time.monotonic() + seconds
    found: dict[str, WitnessReply] = {}
    with suppress(Empty):
        while len(found) < len(witnesses):
            reply = replies.get(timeout=max(0.0, deadline - time.monotonic()))
            found[reply.name] = reply
    return [
        found.get(name)
        or _failed_reply(name, "{name}: it did not answer within {seconds:g} seconds.", seconds=seconds)
        for name in names
    ]
