# SPDX-License-Identifier: GPL-3.0-or-later
"""Encryption of a choice on the voter's device.

Spec: BAL, SEL
"""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import cached_property

from evote._core.crypto.big_integer_arithmetic import RandomBits, random_bits
from evote._core.crypto.fixed_base_exponentiation import PowerOfBase, signed_power
from evote._core.crypto.merkle import leaf_hash
from evote._core.proofs.ballot_validity import (
    SelectionWitness,
    encrypt_selection,
    exponent_bits,
    prove_selection,
)
from evote._core.protocol.roll_inclusion_check import verify_slot
from evote._core.record.ballot import Ballot, Slot
from evote._core.record.ballot_reference import Receipt, short_code, verify_reference
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote.ballot.choice import Choice
from evote.errors import FaultyBoard, ParameterError, VerificationError, verify_type


@dataclass(frozen=True)
class EncryptedBallot:
    """An encrypted ballot with its validity proof, ready to be cast. It keeps neither the choice nor the nonce.

    Attributes:
        election: The ballot's election.
        ballot: The document to send.
    """

    election: PublicElection = field(repr=False)
    ballot: Ballot = field(repr=False)

    def to_bytes(self) -> bytes:
        """Return the encrypted ballot as the canonical bytes to send to the voting service."""
        return self._bytes

    @cached_property
    def _bytes(self) -> bytes:
        return self.ballot.to_bytes()

    @cached_property
    def leaf_hash(self) -> bytes:
        """The Merkle leaf hash of this ballot's entry in the public log, known before the ballot is sent."""
        return leaf_hash(Entry.of(Kind.BALLOT, self._bytes).to_bytes())

    @property
    def code(self) -> str:
        """The short code by which the voter identifies this ballot, known before the ballot is sent."""
        return short_code(self.election.id, self.leaf_hash)

    def check_receipt(self, receipt: Receipt) -> None:
        """Check that a receipt matches this ballot. Do this before showing the receipt to the voter.

        Args:
            receipt: Untrusted.

        Raises:
            FaultyBoard: The receipt is for another ballot, or not signed by this election's reference key in
                use: the voter must not rely on it and should report it (REF-2, REF-3, REF-6, ACT-7).

        Spec: REF-6
        """
        verify_usable(self.election)  # its faults are not the receipt's

        # REF-2, REF-3. The reference is signed by a key of this election.
        try:
            signed = verify_reference(self.election, receipt.reference)
        except VerificationError as error:
            raise FaultyBoard(
                "The receipt is not signed by this election; report it and do not rely on it.",
                check=error.check,
            ) from error

        # REF-6. That key is the one in use.
        if signed.key.withdrawn:
            raise FaultyBoard("The receipt is signed by a key that was withdrawn; report it.", check="REF-6")

        # REF-6. It promises a publication time in force, plus the sealed delay.
        publication_time = receipt.reference.publish_by - self.election.manifest.publication.delay
        if publication_time not in self.election.publication_times:
            raise FaultyBoard(
                "The receipt promises publication outside this election's schedule; report it.", check="REF-6"
            )

        # REF-6. Its contest, leaf hash and code are those of this ballot.
        received = (signed.contest, receipt.reference.leaf_hash, receipt.code)
        if received != (self.ballot.contest, self.leaf_hash, self.code):
            raise FaultyBoard(
                "The receipt is for another ballot; report it and do not rely on it.", check="REF-6"
            )


def _has_distinct_slots(election: PublicElection, contest: str) -> bool:
    """Tell whether a contest's voters differ in counting unit or sealed vote weight.

    Such a difference could let the voting service tell their ballots apart.
    """
    units = {unit.id for unit in election.manifest.counting.units if unit.contest == contest}
    rolls = (roll for roll in election.manifest.roll if roll.unit in units)
    return sum(len(roll.weights or ()) for roll in rolls) > 1


def encrypt_ballot(
    election: PublicElection, slot: Slot, choice: Choice, *, powers: PowerOfBase | None = None
) -> EncryptedBallot:
    """Encrypt a voter's choice into a ballot, with a zero-knowledge proof that it is a valid vote.

    Args:
        election: Manifest and keys, checked against the election id that the voter knows.
        slot: The voter's contest, unit and weight, with their proof, as returned by `BallotBox.slot`. A slot built by
            hand has no such proof; it is accepted only in a version 1 election, or if all voters of the contest have
            the same unit and weight.
        choice: Secret.
        powers: Powers of H; the default chain of squares suits a single ballot. For many ballots, pass
            `base_table(election.key)`, which is built once and cached (8 MB at 3072 bits).

    Returns:
        The ballot, about 17 kB at 3072 bits and 11 options. The choice and nonce are discarded.

    Raises:
        ParameterError: The choice is unknown or is not a `Choice` (MAN-1), or the ballot does not allow it (QST-8).
        VerificationError: The contest, unit or weight is unknown (BAL-3), or is not the voter's on the sealed roll
            (WGT-4); or the election is invalid, as `PublicElection` describes.

    Spec: BAL, SEL-P1 to SEL-P4, WGT-4
    """
    verify_inputs(election, slot, choice)
    return encrypt_at(election, slot, choice, random_bits, powers)


def verify_inputs(election: PublicElection, slot: Slot, choice: Choice) -> None:
    """Check the election, the caller's types, and that the place is the voter's on the sealed roll (WGT-4)."""
    verify_usable(election)
    verify_type("slot", slot, Slot)
    if not isinstance(choice, Choice):
        raise ParameterError("Create a choice with Choice.blank() or Choice.list(id).", check="MAN-1")
    # WGT-4. A service that gave one voter a unit or weight of their own could read that vote in the result.
    if slot.voter or _has_distinct_slots(election, slot.contest):
        verify_slot(election, slot)


def encrypt_at(
    election: PublicElection,
    slot: Slot,
    choice: Choice,
    randomness: RandomBits,
    powers: PowerOfBase | None = None,
) -> EncryptedBallot:
    """Encrypt and prove a choice in a verified election, without WGT-4, drawing numbers in the order of CHK-1."""
    plan = election.plan(slot.contest)
    key = election.key
    picks = plan.picks(choice.answers_to(plan.contest))
    nonces = tuple(randomness(key.parameters.nonce_bits) for _ in range(plan.clauses.ciphertexts))
    witness = SelectionWitness(picks, nonces)
    table = signed_power(key, exponent_bits(key, plan.clauses), powers)
    ciphertexts = encrypt_selection(key, plan.clauses, witness, table)
    statement = election.statement(slot.contest, slot.unit, slot.weight, *ciphertexts)
    proof = prove_selection(statement, witness, table, randomness)
    return EncryptedBallot(election, Ballot.of(statement, proof, plan.version))
