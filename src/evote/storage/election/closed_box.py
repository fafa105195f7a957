# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a ballot in a log is in the box that the trustees closed.

The server alone signs the log, so it can show voters one log and the trustees another. Only the closing ties them,
and, if a quorum of trustees signs two closings, only the witnesses.

Spec: CKP-1
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Literal

from evote._core.crypto.cosignatures import read_cosignatures
from evote._core.crypto.signed_notes import MAX_NOTE_BYTES
from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Kind
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import verify_signed_act
from evote._core.record.signed_acts import BallotsHead, Closing
from evote.errors import BoardInconsistency, EncodingError, VerificationError, concerning
from evote.phrases import Phrase
from evote.storage.election.log_reader import LogReader
from evote.storage.election.record_folder import RecordFolder, log_key
from evote.storage.election.verified_log_cache import LogCache

ClosingSigner = Literal["trustees", "server", "nobody"]
"""Who signs an election's closing: the server if it holds the key, and nobody if a test's closing is unsigned."""


@dataclass(frozen=True, slots=True)
class ClosedBox:
    """What the closing says about one log.

    Attributes:
        signer: Who signed the closing, or is to sign it.
        size: How many of the log's entries the closing covers; None while nothing is confirmed.
        unread: The log has a `close` entry, but there is no `close.json` to compare it with. Or it has a result, but
            the witnesses' cosignatures of the closing are lacking.
        is_witnessed: The manifest names no witnesses, or their quorum has cosigned the closing of this log.
    """

    signer: ClosingSigner
    size: int | None = None
    unread: bool = False
    is_witnessed: bool = True

    def confirms(self, index: int) -> bool:
        """Tell whether the ballot at a log index is in the closed box; raise if it was added afterwards (ACT-10)."""
        if self.size is not None and index >= self.size:
            raise _other_log()
        return self.size is not None and self.is_witnessed


def expected_signer(election: PublicElection) -> ClosingSigner:
    """Return who is to sign an election's closing."""
    return "server" if election.manifest.policy.is_server_held else "trustees"


def read_closed_box(
    folder: RecordFolder, election: PublicElection, log: LogReader, known: LogCache | None = None
) -> ClosedBox:
    """Check a record's `close.json`, if it has one, against the pinned election's trustees and against the log.

    Raises:
        EncodingError: It is not a closing (ENC).
        VerificationError: It is from another election (ACT-3), or no lawful quorum signed it (ACT-8).
        BoardInconsistency: It closes another log (ACT-10).
    """
    signer = expected_signer(election)
    known = known or LogCache()
    if not folder.has(paths.CLOSE):
        # Single entries of a damaged log are still provable, and stay unconfirmed.
        with suppress(EncodingError, BoardInconsistency):
            return ClosedBox(signer, unread=_has_closing(log, known))
        return ClosedBox(signer)
    data = folder.bytes_of(paths.CLOSE, Closing.max_bytes)
    head, is_signed = known.closing(election.id, data, partial(_verified_closing, election))
    if head.size > log.checkpoint.size:
        if _has_closing(log, known):
            raise _other_log()
        return ClosedBox(signer)  # the log was read before its last ballots were published
    if log.root_at(head.size) != head.root:
        raise _other_log()
    box = ClosedBox(signer if is_signed else "nobody", head.size)
    if not election.manifest.witnesses:
        return box
    kinds = _kinds_of_acts(log, known)
    if Kind.CLOSE in kinds and _is_cosigned(folder, election, log, head.size):
        return box
    return replace(box, unread=Kind.RESULT in kinds, is_witnessed=False)


def _kinds_of_acts(log: LogReader, known: LogCache) -> set[Kind]:
    """Verify the order of all entries (BRD-9): witnesses read none, and would cosign ballots after a first closing."""
    try:
        return {entry.kind for entry in known.acts(log)}
    except BoardInconsistency as error:
        if error.check != "BRD-14":
            raise
    kinds: set[Kind] = set()
    # The same error comes again, but only after the last entry: ballots may have been withdrawn.
    with suppress(BoardInconsistency):
        for bundle in log.bundles():
            kinds.update(entry.kind for entry in bundle.entries)
    return kinds


def _is_cosigned(folder: RecordFolder, election: PublicElection, log: LogReader, ballots_size: int) -> bool:
    """Tell whether the sealed quorum has cosigned this log as far as its `close` entry (ACT-5, ACT-6)."""
    if not folder.has(paths.CLOSING_CHECKPOINT):
        return False
    note = folder.bytes_of(paths.CLOSING_CHECKPOINT, MAX_NOTE_BYTES)  # once: a second reading might differ
    with concerning(paths.CLOSING_CHECKPOINT, EncodingError):
        saved = Checkpoint.from_note(note, log_key(election))
    # The `close` entry follows the last ballot, so the checkpoint must be larger than `ballots_size`.
    is_of_this_log = (
        ballots_size < saved.size <= log.checkpoint.size and log.root_at(saved.size) == saved.root
    )
    if not is_of_this_log or log.entry_at(saved.size - 1).kind != Kind.CLOSE:
        raise _other_log()
    manifest = election.manifest
    return len(read_cosignatures(note, manifest.witness_keys)) >= manifest.witness_quorum


def _has_closing(log: LogReader, known: LogCache) -> bool:
    return any(entry.kind == Kind.CLOSE for entry in known.acts(log))


def _verified_closing(election: PublicElection, data: bytes) -> tuple[BallotsHead, bool]:
    """Verify a closing; return the ballots that it fixes, and whether it is signed."""
    with concerning(paths.CLOSE, EncodingError):
        closing = Closing.from_bytes(data)
    if closing.election != election.id:
        raise VerificationError(
            "The closing belongs to another election.", check="ACT-3", subject=paths.CLOSE
        )
    verify_signed_act(election.keys, closing, election.manifest.mode)
    return closing.ballots, bool(closing.signatures)


def _other_log() -> BoardInconsistency:
    return BoardInconsistency(
        "The ballots in the log do not match the closing.", check="ACT-10", subject=paths.CLOSE
    )


def describe_found(
    signer: ClosingSigner, *, confirmed: bool, unread: bool = False, has_witnesses: bool = False
) -> Phrase:
    """Say where a ballot was found, and on whose word."""
    if unread and has_witnesses:
        return Phrase(
            "The ballot is in the server's list, but whether it is in the closed box could NOT be checked: the vote "
            "is closed, and this record lacks close.json or the witnesses' cosignatures. Get a complete copy. "
            "If there is none, tell the election committee."
        )
    if unread:
        return Phrase(
            "The ballot is in the server's list, but whether it is in the closed box could NOT be checked: the vote "
            "is closed, and this record lacks close.json. Get a complete copy. "
            "If there is none, tell the election committee."
        )
    if not confirmed and has_witnesses:
        return Phrase(
            "The ballot was found in the server's list. Not yet confirmed by a closing that the witnesses have "
            "cosigned."
        )
    if not confirmed and signer == "server":
        return Phrase("The ballot was found in the server's list. Not yet confirmed by the closing.")
    if not confirmed:
        return Phrase("The ballot was found in the server's list. Not yet confirmed by the trustees.")
    if signer == "server":
        return Phrase("The ballot was found in the box that the server closed.")
    if signer == "nobody":
        return Phrase("The ballot was found in the closed box. This is a test, and its closing is unsigned.")
    return Phrase("The ballot was found in the box that the trustees closed.")
