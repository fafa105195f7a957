# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of a voter's attendance proof and of the bureau's attendance list.

The record holds only their Merkle roots.

Spec: ATT
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from typing import Final

from evote._core.crypto.merkle import leaf_hash, verify_inclusion
from evote._core.manifest.roll_commitment import UnitCommitment, total_weight
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record import paths
from evote._core.record.attendance import (
    AttendanceLine,
    AttendanceProof,
    UnitTrees,
    attendance_mark,
    is_mark_signed,
    roll_entry,
    unit_trees,
)
from evote._core.record.issuer_note import current_key
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote._core.record.signed_acts import Closing
from evote._internal.translatable_count_phrases import voters_in_words
from evote.errors import BoardInconsistency, ParameterError, VerificationError
from evote.phrases import Phrase
from evote.storage.election.record_folder import RecordFolder
from evote.verify.signed_acts import verify_closing_form

_REFUSALS: Final = {
    "ATT-5": Phrase("The voter, section, weight and salt are not at this place in the sealed roll."),
    "ATT-6": Phrase("The closing does not confirm this voter's status."),
}


def read_closing(folder: RecordFolder, election: PublicElection) -> Closing:
    """Return the signed act that closed the vote, after verifying that the record's signed log includes it.

    Ballots are not checked.

    Args:
        folder: The record; untrusted.
        election: Its seal, manifest and keys; the caller compares the election id.

    Raises:
        VerificationError: The election is invalid; or the closing is missing (REC-2), malformed, from another
            election (ACT-1, ACT-3), or does not match the closing checkpoint (ACT-5, REC-3).
        InvalidSignature: Not signed by the register's or the log's key (ACT-3, BRD-6).
        EncodingError: A file is not canonical (ENC, BRD).
        StorageError: The log cannot be read.

    Spec: ACT-3, ACT-5, REC-3
    """
    verify_usable(election)

    # ACT-3: the closing is of this election, well formed and signed.
    act = folder.read(paths.CLOSE, Closing)
    verify_closing_form(election, act)

    # ACT-5: the log extends the closing checkpoint.
    saved = folder.closing_checkpoint(election)
    log = folder.log(election)
    # The closing checkpoint ends with the `close` entry, so its size cannot be 0.
    if not 0 < saved.size <= log.checkpoint.size or log.root_at(saved.size) != saved.root:
        raise VerificationError("The closing checkpoint does not match the log.", check="ACT-5")

    # REC-3: that checkpoint's last entry names this closing.
    index = saved.size - 1
    leaf = leaf_hash(Entry.of(Kind.CLOSE, act.to_bytes()).to_bytes())
    try:
        verify_inclusion(index, log.checkpoint.size, leaf, log.inclusion_proof(index), log.checkpoint.root)
    except BoardInconsistency:
        raise BoardInconsistency(
            "The closing in the log differs from close.json.", check="REC-3", subject=paths.CLOSE
        ) from None
    return act


def verify_attendance(election: PublicElection, closing: Closing, proof: AttendanceProof) -> None:
    """Check a voter's proof that they did or did not vote.

    Args:
        election: Pinned by its id.
        closing: As `read_closing` returns it.
        proof: Untrusted. The caller must check that it names the intended voter and contest.

    Raises:
        VerificationError: Wrong election, contest or section (ATT-4), or a mismatch with the sealed roll (ATT-5) or the
            closing (ATT-6). With voting codes, a false note (ELG-9) or signature (ELG-10).

    Spec: ATT-4 to ATT-6
    """
    # ATT-4: the proof and the closing belong to this election.
    if not election.id == proof.election == closing.election:
        raise VerificationError("The proof belongs to another election.", check="ATT-4", subject="election")

    # ATT-4: the sealed plan counts the section in some unit.
    try:
        unit = election.manifest.unit_of(proof.contest, proof.section).id
    except ParameterError:
        raise VerificationError(
            "The proof names a contest or section that the election does not have.",
            check="ATT-4",
            subject=proof.contest,
        ) from None

    roll = _commitment_of_unit(election.manifest.roll, unit, "ATT-5")
    marks = _commitment_of_unit(closing.marks, unit, "ATT-6")
    entry = roll_entry(unit, proof.voter, proof.section, proof.weight, proof.salt, proof.key or b"")
    # ELG-10: only with voting codes does a mark end with a signature, which is empty for an abstainer.
    signature = None
    if proof.key:
        signature = proof.signature or b""
    mark = attendance_mark(
        election.id, unit, proof.voter, proof.salt, voted=proof.present, signature=signature
    )

    # ATT-5: the entry is at its place in the sealed roll. It has a key exactly if there are voting codes.
    if bool(proof.key) != bool(election.manifest.issuer):
        raise VerificationError(_REFUSALS["ATT-5"], check="ATT-5", subject=proof.contest)
    _verify_leaf(proof, roll.voters, entry, proof.roll_path, roll.root, "ATT-5")

    # ATT-6: the mark is at the same place in the attendance.
    _verify_leaf(proof, roll.voters, mark, proof.attendance_path, marks.root, "ATT-6")

    # ELG-9, ELG-10: a voter who is marked has signed, with the sealed key or that of the issuer's note.
    if proof.key and (proof.present or signature):
        key = current_key(election.manifest, proof.voter, proof.key, proof.letter or b"")
        if not (proof.present and is_mark_signed(election.id, entry, key, signature or b"")):
            raise VerificationError(
                "This voter is marked as having voted, but not with their voting code.",
                check="ELG-10",
                subject=proof.contest,
            )


def _verify_leaf(
    proof: AttendanceProof, size: int, entry: bytes, path: tuple[bytes, ...], root: bytes, check: str
) -> None:
    """Verify one of an attendance proof's two Merkle paths; raise VerificationError under rule `check`."""
    try:
        verify_inclusion(proof.place, size, leaf_hash(entry), path, root)
    except BoardInconsistency:
        raise VerificationError(_REFUSALS[check], check=check, subject=proof.contest) from None


def _commitment_of_unit(commitments: Iterable[UnitCommitment], unit: str, check: str) -> UnitCommitment:
    for commitment in commitments:
        if commitment.unit == unit:
            return commitment
    raise VerificationError("There is no commitment for unit {unit}.", unit=unit, check=check, subject=unit)


def verify_roll(manifest: Manifest, lines: Iterable[AttendanceLine]) -> None:
    """Raise VerificationError unless an untrusted voter list is exactly the sealed roll; attendance is ignored.

    The error's `subject` is the unit, contest or voter.

    Spec: ATT-8
    """
    _verified_roll_trees(manifest, tuple(lines))


def verify_attendance_list(
    election: PublicElection, closing: Closing, lines: Iterable[AttendanceLine]
) -> None:
    """Check that an attendance list is the sealed roll, and marks as voted exactly those recorded when the vote closed.

    Args:
        election: Pinned by its id.
        closing: As `read_closing` returns it.
        lines: The whole roll; untrusted. No commitment covers names or voting times.

    Raises:
        VerificationError: Not the sealed roll, or a duplicate voter (ATT-8); not the marks of the closing (ATT-9).
            `subject` is the unit, the contest or the voter.

    Spec: ATT-8, ATT-9
    """
    if closing.election != election.id:
        raise VerificationError("The closing belongs to another election.", check="ATT-9", subject="election")
    for unit, trees in _verified_roll_trees(election.manifest, tuple(lines)).items():
        marks = _commitment_of_unit(closing.marks, unit, "ATT-9")
        marked = trees.marked

        # ATT-9: the number of marked voters and their weight are the closing's.
        if (marks.voters, marks.weight) != (marked.total(), total_weight(marked)):
            raise VerificationError(
                "The list marks {voters} of weight {weight}; the closing has {their_voters} of weight "
                "{their_weight}.",
                voters=voters_in_words(marked.total()),
                weight=total_weight(marked),
                their_voters=marks.voters,
                their_weight=marks.weight,
                check="ATT-9",
                subject=unit,
            )

        # WGT-5: so are the marked voters of each weight.
        _verify_weights(marks, marked)

        # ATT-9: so is the root.
        # With voting codes the root fixes the signatures, and says nothing of who is shown as having voted.
        agrees = all(line.voted == bool(line.signature) for line in trees.lines if line.key)
        if not agrees or marks.root != trees.attendance_root(election.id):
            raise VerificationError(
                "The voters marked in the list do not match the closing.", check="ATT-9", subject=unit
            )


def _verify_weights(commitment: UnitCommitment, weights: Counter[int]) -> None:
    """Check that the published numbers of voters per weight match those of a voter or attendance list.

    Spec: WGT-5
    """
    if commitment.weights is not None and commitment.voters_by_weight != weights:
        raise VerificationError(
            "The number of voters per weight in the list differs from what was published.",
            check="WGT-5",
            subject=commitment.unit,
        )


def _verified_roll_trees(manifest: Manifest, lines: tuple[AttendanceLine, ...]) -> dict[str, UnitTrees]:
    """Check a voter list against the sealed roll, and return each counting unit's Merkle trees.

    Spec: ATT-8
    """
    # ATT-8: nobody appears twice in a contest.
    seen: set[tuple[str, str]] = set()
    for line in lines:
        if (line.contest, line.voter) in seen:
            raise VerificationError(
                "The voter appears twice on the roll of {contest}.",
                contest=line.contest,
                check="ATT-8",
                subject=line.voter,
            )
        seen.add((line.contest, line.voter))

    found = unit_trees(manifest, lines)
    for roll in manifest.roll:
        trees = found[roll.unit]
        weights = trees.weights

        # ATT-8: the number of voters and their weight are the sealed roll's.
        if (roll.voters, roll.weight) != (weights.total(), total_weight(weights)):
            raise VerificationError(
                "The list has {voters} of weight {weight}; the sealed roll has {their_voters} of weight "
                "{their_weight}.",
                voters=voters_in_words(weights.total()),
                weight=total_weight(weights),
                their_voters=roll.voters,
                their_weight=roll.weight,
                check="ATT-8",
                subject=roll.unit,
            )

        # WGT-5: so are the voters of each weight.
        _verify_weights(roll, weights)

        # ATT-8: so is the root.
        if roll.root != trees.roll_root:
            raise VerificationError(
                "The list's voters, sections, weights or salts do not match the sealed roll.",
                check="ATT-8",
                subject=roll.unit,
            )
    return found
