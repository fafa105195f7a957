# SPDX-License-Identifier: GPL-3.0-or-later
"""Offline settlement of a voter's complaint, from a dispute file and a copy of the record.

Spec: REF-9
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final, Literal

from evote._core.crypto.merkle import leaf_hash
from evote._core.proofs.ballot_validity import verify_selection
from evote._core.record.ballot_reference import Dispute, read_reference
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import REFUSALS, BoardInconsistency, CouldNotCheck, VerificationError
from evote.phrases import Phrase
from evote.storage.election.ballot_lookup import check_reference_in
from evote.storage.election.record_folder import RecordFolder, log_key
from evote.storage.election.reference_verdict import ReferenceVerdict

Ruling = Literal["unfounded", "early", "altered", "forged", "undecided"]
SENTENCES: Final[dict[Ruling, Phrase]] = {
    "unfounded": Phrase("The complaint is unfounded: the ballot is in the box, unaltered."),
    "early": Phrase(
        "The complaint is premature: the ballot was accepted and is not due to be published yet."
    ),
    "altered": Phrase(
        "THE BOX WAS ALTERED. The election accepted something this record lacks: keep both files."
    ),
    "forged": Phrase("The complaint proves nothing: this election did not issue what is in it."),
    "undecided": Phrase("Inconclusive: the signing key was stolen, and the ballot is not in the box."),
}
_RULING_BY_PRESENCE: Final[dict[str, Ruling]] = {
    "found": "unfounded",
    "pending": "early",
    "missing": "altered",
}


@dataclass(frozen=True, slots=True)
class Settlement:
    """The ruling on a voter's complaint about a missing ballot, its reasons, and the verdict on their ballot reference.

    It is true only if the ballot is in the box or not yet due.
    """

    finding: Ruling
    reasons: tuple[Phrase, ...]
    reference: ReferenceVerdict

    def __bool__(self) -> bool:
        return self.finding in ("unfounded", "early")


def settle_dispute(
    folder: RecordFolder, election: PublicElection, dispute: Dispute, now: float
) -> Settlement:
    """Decide whether a voter's complaint about a missing ballot is unfounded, or the ballot box was altered.

    Args:
        folder: The latest available copy of the record; untrusted.
        election: Checked against the election id that the bureau announced.
        dispute: Untrusted.

    Raises:
        VerificationError: The complaint is from another election (REF-9).
        CouldNotCheck: This copy may be too old to decide, or lacks the closing that its log names (REF-9).
        EvoteError: The record is damaged.

    Spec: REF-9
    """
    if dispute.election != election.id:
        raise VerificationError("The complaint and this record are from different elections.", check="REF-9")

    # "forged": the reference is not signed by this election, or is for another ballot.
    verdict = check_reference_in(folder, election, dispute.reference, now)
    if not verdict.signature:
        return Settlement("forged", (verdict.signature_phrase,), verdict)
    entry = Entry.of(Kind.BALLOT, dispute.ballot.to_bytes())
    if leaf_hash(entry.to_bytes()) != read_reference(election, dispute.reference).leaf_hash:
        reason = Phrase("The reference does not match the ballot in the complaint.")
        return Settlement("forged", (verdict.signature_phrase, reason), verdict)

    # "altered": the log does not extend a checkpoint that its own key has signed (BRD-15).
    reasons = [verdict.signature_phrase, _describe_ballot_validity(election, dispute)]
    for note in dispute.checkpoints:
        if not _log_extends(folder, election, note):
            reasons.append(Phrase("The log's key has signed a history other than this record's."))
            return Settlement("altered", tuple(reasons), verdict)

    # ANS-1: this copy of the record cannot show whether the ballot is in the box.
    is_cut_off = verdict.cancelled and verdict.presence == "unknown"  # cancelled before the closing (CAN-2)
    if verdict.overdue or verdict.closing_unread or is_cut_off:
        raise CouldNotCheck(verdict.presence_phrase, check="REF-9")

    # Otherwise the ballot's presence decides (REF-4), unless the reference's key was stolen (REF-7).
    reasons.append(verdict.presence_phrase)
    return Settlement(_RULING_BY_PRESENCE.get(verdict.presence, "undecided"), tuple(reasons), verdict)


def _describe_ballot_validity(election: PublicElection, dispute: Dispute) -> Phrase:
    try:
        verify_selection(*election.selection_item(dispute.ballot))
    except REFUSALS as error:
        return Phrase("The box accepted a ballot that it should have refused: {error}", error=error)
    return Phrase("The ballot is valid: there was no reason to leave it out.")


def _log_extends(folder: RecordFolder, election: PublicElection, note: bytes) -> bool:
    """Tell whether the record's log extends a checkpoint; True also if the log's key did not sign that checkpoint."""
    try:
        seen = Checkpoint.from_note(note, log_key(election))
    except REFUSALS:
        return True
    log = folder.log(election)
    if seen.size > log.checkpoint.size:
        raise CouldNotCheck(
            "The complaint refers to {seen} log entries, but this copy has {size}: get the latest record.",
            seen=seen.size,
            size=log.checkpoint.size,
            check="REF-9",
        )
    try:
        log.verify_extends(seen)
    except BoardInconsistency as error:
        if error.check != "BRD-15":
            raise
        return False
    return True
