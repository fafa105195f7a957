# SPDX-License-Identifier: GPL-3.0-or-later
"""Collecting cosignatures for published checkpoints, without ever blocking publication.

Spec: WIT-7, WIT-8, BRD-18
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from evote.board.record_folder import RecordFolder, log_key
from evote.board.witness.client import ask_witnesses
from evote.board.witness.protocol import Submission, keep_only_signature_of
from evote.board.witness.quorum import Cosigned, checkpoint_files, count_cosignatures, merge_cosignatures
from evote.board.witness.server import Witness
from evote.crypto.signed_notes import MAX_NOTE_BYTES
from evote.encoding.text import decode_text_file
from evote.errors import REFUSALS, BoardInconsistency, CouldNotCheck, StateError
from evote.phrases import Joined, Phrase, printable
from evote.record.checkpoint import Checkpoint
from evote.record.election import PublicElection
from evote.record.log_tiles import CHECKPOINT
from evote.storage.files import exists, read_bounded
from evote.storage.location import Location

DISTRUSTED_FILE: Final = "distrusted-witnesses"
SECONDS: Final = 5.0


@dataclass(frozen=True, slots=True)
class CosignResult:
    """The outcome of asking the manifest's witnesses to cosign; true only if their quorum has cosigned.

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
    """Request the missing cosignatures and add them to the office's record; safe to repeat.

    `checkpoints/close` goes before `checkpoint`. Refusals are reported in the result instead of being raised.

    Args:
        seconds: Timeout for each part of a witness's answer; twice this in total.

    Spec: WIT-7, WIT-8
    """
    manifest, failures = election.manifest, dict[str, Phrase]()
    others: tuple[str, ...] = ()
    paths = checkpoint_files(record)
    if not manifest.witnesses:
        return CosignResult(Cosigned(paths[0], (), (), 0))
    cosigned = Cosigned(
        paths[0], (), tuple(key.name for key in manifest.witness_keys), manifest.witness_quorum
    )
    try:
        for path in paths:
            wanted = set(count_cosignatures(record, manifest, path).missing) - set(failures)
            waiting = [
                witness
                for witness in manifest.witnesses
                if witness.url and witness.witness_key.name in wanted
            ]
            replies = ask_witnesses(record, election, path, waiting, seconds) if waiting else []
            merge_cosignatures(record, manifest, private, [reply.line for reply in replies if reply.line])
            failures |= {reply.name: reply.failure for reply in replies if reply.failure}
            if path == CHECKPOINT:
                others = tuple(reply.name for reply in replies if reply.ahead or reply.conflict)
        cosigned = count_cosignatures(record, manifest, paths[0])
    except REFUSALS as error:
        failures[""] = error.phrase
    return CosignResult(cosigned, tuple(failures.values()), others)


def cosign_record(witness: Witness, record: RecordFolder, election: PublicElection) -> bytes:
    """Have a witness cosign a local record offline, provided it extends what the witness cosigned before.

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
    record: RecordFolder, election: PublicElection, private: Location, *, seconds: float = SECONDS
) -> None:
    """Raise StateError if a witness has cosigned a longer or different log, as after restoring an old backup.

    Call this when the log's writer starts, not at every cast. Witnesses are ignored if they do not answer or are
    listed, one per line, in `private/distrusted-witnesses`.

    Args:
        record: The office's own record; the vote is open or closed.
        seconds: Timeout for each part of a witness's answer; twice this in total.

    Raises:
        StateError: A witness reports such a log (BRD-18).
        VerificationError: The checkpoint is missing or not the log's (REC-2, BRD-6).

    Spec: BRD-18
    """
    ignored = _distrusted_witnesses(private)
    asked = [
        witness
        for witness in election.manifest.witnesses
        if witness.url and witness.witness_key.name not in ignored
    ]
    if not asked:
        return
    replies = ask_witnesses(record, election, CHECKPOINT, asked, seconds)
    others = Joined("; ", (reply.failure for reply in replies if reply.ahead or reply.conflict))
    if others:
        raise StateError(
            "The log refuses to sign: {others} Was a backup restored? Restore the latest state. A faulty "
            "witness can be listed in private/{file}.",
            others=others,
            file=DISTRUSTED_FILE,
            check="BRD-18",
        )


def _distrusted_witnesses(private: Location) -> set[str]:
    """Return the names of the witnesses that the operator has listed as faulty."""
    path = private / DISTRUSTED_FILE
    if not exists(path):
        return set()
    return set(decode_text_file(read_bounded(path, 1 << 16), printable(path), "BRD-18").split())
