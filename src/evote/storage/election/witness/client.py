# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking witnesses to cosign a record's checkpoints, in parallel, with a timeout and without blocking publication.

Spec: WIT-7, WIT-8, BRD-18
"""

from __future__ import annotations

import re
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from queue import Empty, SimpleQueue
from typing import Final, LiteralString

from evote._core.crypto.cosignatures import select_cosignatures
from evote._core.crypto.signed_notes import MAX_NOTE_BYTES
from evote._core.encoding.text_decoding import decode_text_file
from evote._core.manifest.model import Witness
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_tiles import CHECKPOINT
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import REFUSALS, BoardInconsistency, CouldNotCheck, EvoteError, StateError
from evote.phrases import Joined, Phrase, printable
from evote.storage.election.http_fetch import HttpResponse, http_request
from evote.storage.election.record_folder import RecordFolder, log_key
from evote.storage.election.witness.quorum import (
    Cosigned,
    Store,
    checkpoint_files,
    count_cosignatures,
    merge_cosignatures,
    read_checkpoints,
)
from evote.storage.election.witness.server import (
    ADD_CHECKPOINT,
    SIZE_TYPE,
    Submission,
    keep_only_signature_of,
)
from evote.storage.election.witness.server import Witness as LocalWitness
from evote.storage.file_location_type import Location
from evote.storage.files import exists, read_bounded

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
DISTRUSTED_FILE: Final = "distrusted-witnesses"
SECONDS: Final = 5.0
RETRY_SECONDS: Final = 60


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
    """Ask an untrusted witness server to cosign a log checkpoint, and return its reply.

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
    is_conflict = response.status == 409 and response.content_type == SIZE_TYPE
    return int(found[1]) if is_conflict and found else -1


def ask_witnesses(
    record: RecordFolder,
    election: PublicElection,
    path: str,
    witnesses: Sequence[Witness],
    seconds: float,
    *,
    data: bytes = b"",
) -> list[WitnessReply]:
    """Ask several witnesses to cosign a record's checkpoint, in parallel threads, abandoning any that hangs.

    Args:
        path: The checkpoint to be cosigned: `checkpoint` or `checkpoints/close`.
        witnesses: Each must have a URL.
        seconds: How long to wait for each part of an answer; twice as long for everything.
        data: That file, if it has been read.

    Raises:
        VerificationError: The checkpoint is missing or not the log's (REC-2, BRD-6).
        EncodingError: The checkpoint is malformed (BRD-4, BRD-7).

    Spec: WIT-7
    """
    key, log = log_key(election), record.log(election)
    data = data or record.bytes_of(path, MAX_NOTE_BYTES)
    checkpoint, note = Checkpoint.from_note(data, key), keep_only_signature_of(data, key)
    prove = partial(log.consistency_proof, new=checkpoint.size)
    replies = _ask_all(
        witnesses, lambda witness: ask_witness(witness, note, checkpoint, prove, seconds), 2 * seconds
    )
    if path != CHECKPOINT or not any(reply.ahead for reply in replies):
        return replies
    size = record.log(election).checkpoint.size  # another process may have published meanwhile
    return [replace(reply, ahead=0) if reply.ahead <= size else reply for reply in replies]


def _ask_all(
    witnesses: Sequence[Witness], ask: Callable[[Witness], WitnessReply], seconds: float
) -> list[WitnessReply]:
    """Ask all witnesses in parallel; return one reply for each, in order, waiting at most `seconds` in total."""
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


@dataclass(frozen=True, slots=True)
class CosignResult:
    """The outcome of asking the witnesses to cosign the log's checkpoint; true only if their quorum has cosigned.

    Attributes:
        cosigned: For `checkpoints/close` while it may be cosigned, otherwise for `checkpoint`.
        failures: One sentence for each witness that was asked and did not cosign.
        others: Names of witnesses that say they have cosigned more, or another history.
    """

    cosigned: Cosigned
    failures: tuple[Phrase, ...] = ()
    others: tuple[str, ...] = ()

    def __bool__(self) -> bool:
        return self.cosigned.complete


def cosign_published(
    record: RecordFolder, election: PublicElection, private: Location, *, seconds: float = SECONDS
) -> CosignResult:
    """Ask the witnesses for missing cosignatures of the log's checkpoints, and add them to the office's record.

    Safe to repeat.

    `checkpoints/close` goes before `checkpoint`. Refusals are reported in the result instead of being raised.

    Args:
        seconds: Timeout for each part of a witness's answer; twice this in total.

    Spec: WIT-7, WIT-8
    """
    manifest, first = election.manifest, checkpoint_files(record)[0]
    names = tuple(key.name for key in manifest.witness_keys)
    if not names:
        return CosignResult(Cosigned(first, (), (), 0))
    try:
        store = partial(merge_cosignatures, record, manifest, private)
        return collect_cosignatures(record, election, read_checkpoints(record), store, seconds=seconds)
    except REFUSALS as error:
        return CosignResult(Cosigned(first, (), names, manifest.witness_quorum), (error.phrase,))


def collect_cosignatures(
    record: RecordFolder,
    election: PublicElection,
    notes: Mapping[str, bytes],
    store: Store,
    *,
    everybody: bool = False,
    seconds: float = SECONDS,
) -> CosignResult:
    """Ask the witnesses about each of `read_checkpoints` in turn, and store their lines before the next.

    Args:
        everybody: Also ask those who have cosigned the newest checkpoint. They may know a later one (BRD-18).

    Spec: WIT-7
    """
    manifest, online = election.manifest, _online_witnesses(election)
    failures: dict[str, Phrase] = {}
    behind: set[str] = set()
    for path, note in notes.items():
        is_for_all = everybody and path == CHECKPOINT
        wanted = set(online if is_for_all else count_cosignatures(record, manifest, path).missing) - behind
        asked = [witness for name, witness in online.items() if name in wanted]
        replies = ask_witnesses(record, election, path, asked, seconds, data=note) if asked else []
        store([reply.line for reply in replies if reply.line])
        failures |= {reply.name: reply.failure for reply in replies if reply.failure}
        others = tuple(reply.name for reply in replies if reply.ahead or reply.conflict)
        # These may still cosign the closing, but never once they have cosigned a later checkpoint.
        behind = failures.keys() - others
    cosigned = count_cosignatures(record, manifest, next(iter(notes)))
    return CosignResult(cosigned, tuple(failures.values()), others)


def cosign_record(witness: LocalWitness, record: RecordFolder, election: PublicElection) -> bytes:
    """Have a witness cosign a local record's log checkpoints offline, if they extend what it cosigned before.

    Args:
        witness: Knows this log's key.
        record: Untrusted.

    Returns:
        One or two cosigned notes for the bureau.

    Raises:
        BoardInconsistency: The record does not continue what the witness has cosigned (BRD-15).
        CouldNotCheck: It is shorter than that, and may be an old copy (BRD-15).
        VerificationError: A checkpoint is missing or not the log's (REC-2, BRD-6, BRD-7).
        EncodingError: A checkpoint is malformed (BRD-4, BRD-7).

    Spec: WIT-8
    """
    key, log = log_key(election), record.log(election)
    cosigned: dict[str, str] = {}
    for path in checkpoint_files(record):
        note = record.bytes_of(path, MAX_NOTE_BYTES)
        checkpoint, last = Checkpoint.from_note(note, key), witness.cosigned(key.name)
        old = last.checkpoint.size if last else 0
        if checkpoint.size < old or checkpoint.to_text() in cosigned:
            continue
        proof = tuple(log.consistency_proof(old, checkpoint.size))
        response = witness.add_checkpoint(
            Submission(old, proof, keep_only_signature_of(note, key)).to_bytes()
        )
        if response.status != 200:
            raise BoardInconsistency(
                "{path} is refused: {answer}",
                path=path,
                answer=response.body.strip(),
                check="BRD-15",
                subject=path,
            )
        cosigned[checkpoint.to_text()] = response.body
    if not cosigned:
        raise CouldNotCheck(
            "This witness has cosigned more entries than this record holds; get the latest copy.",
            check="BRD-15",
        )
    return "".join(f"{text}\n{line}" for text, line in cosigned.items()).encode()


def verify_no_rollback(
    record: RecordFolder,
    election: PublicElection,
    private: Location,
    *,
    seconds: float = SECONDS,
    replayed_size: int = 0,
) -> None:
    """Raise StateError if a witness has cosigned a longer or different log, as after restoring an old backup.

    Call this when the log's writer starts, not at every cast. Witnesses are ignored if they do not answer or are
    listed, one per line, in `private/distrusted-witnesses`.

    Args:
        record: The office's own record; the vote is open or closed.
        seconds: Timeout for each part of a witness's answer; twice this in total.
        replayed_size: The size to which a restore will bring the log; a witness may know that many entries.

    Raises:
        StateError: A witness reports such a log (BRD-18).
        VerificationError: The checkpoint is missing or not the log's (REC-2, BRD-6).

    Spec: BRD-18
    """
    ignored = _distrusted_witnesses(private)
    asked = [witness for name, witness in _online_witnesses(election).items() if name not in ignored]
    if not asked:
        return
    with suppress(*REFUSALS):  # a damaged closing checkpoint is reported by whatever needs it
        asked = _past_the_closing(record, election, asked, seconds)
    replies = ask_witnesses(record, election, CHECKPOINT, asked, seconds)
    others = Joined("; ", (one.failure for one in replies if one.ahead > replayed_size or one.conflict))
    if others:
        raise StateError(
            "The log refuses to sign: {others} Was a backup restored? Restore the latest state. A faulty "
            "witness can be listed in private/{file}.",
            others=others,
            file=DISTRUSTED_FILE,
            check="BRD-18",
        )


def _past_the_closing(
    record: RecordFolder, election: PublicElection, witnesses: list[Witness], seconds: float
) -> list[Witness]:
    """Leave out the witnesses whom the closing still needs, unless they know a later or another log.

    Once a witness has cosigned a later checkpoint it never cosigns the closing, and nothing could be counted (ACT-6).
    """
    path = checkpoint_files(record)[0]
    if path == CHECKPOINT or (cosigned := count_cosignatures(record, election.manifest, path)):
        return witnesses
    awaited = [witness for witness in witnesses if witness.witness_key.name in cosigned.missing]
    replies = ask_witnesses(record, election, path, awaited, seconds)
    behind = {reply.name for reply in replies if not (reply.ahead or reply.conflict)}
    return [witness for witness in witnesses if witness.witness_key.name not in behind]


def _online_witnesses(election: PublicElection) -> dict[str, Witness]:
    """Return the manifest's witnesses that have a URL, by name."""
    return {witness.witness_key.name: witness for witness in election.manifest.witnesses if witness.url}


def _distrusted_witnesses(private: Location) -> set[str]:
    """Return the names of the witnesses that the operator has listed as faulty."""
    path = private / DISTRUSTED_FILE
    if not exists(path):
        return set()
    return set(decode_text_file(read_bounded(path, 1 << 16), printable(path), "BRD-18").split())
