# SPDX-License-Identifier: GPL-3.0-or-later
"""Sums, decryption shares, results and seats as they are published.

Spec: SUM, SHR, RES, SEA
"""

from __future__ import annotations

from typing import Annotated, ClassVar, Literal

from evote.crypto.transcript import framed_digest
from evote.encoding import Bytes, Count, Digest, Document, Field, Identifier, Part, Text
from evote.manifest import Method
from evote.record.keys import ProvenShare

Machine = Literal["own", "common"]
"""Whether a trustee decrypted on their own machine or a shared one."""

Units = Annotated[tuple[Identifier, ...], Field(min_length=1, max_length=1000)]


class Sum(Document):
    """`sums/<unit>.json`: the product of a group of units' ciphertexts at the closing checkpoint."""

    type: Literal["evote/sum"] = "evote/sum"
    version: Literal[1] = 1
    election: Digest
    closing_size: Count
    closing_root: Digest
    contest: Identifier
    unit: Identifier
    units: Units
    ballots: Count
    weight: Count
    ciphertext: Bytes


class DecryptionShare(Document):
    """`shares/<unit>/<trustee>.json`: one trustee's share of one sum, proved and signed.

    `machine` says where it was made.
    """

    type: Literal["evote/share"] = "evote/share"
    version: Literal[1] = 1
    election: Digest
    closing_size: Count
    closing_root: Digest
    unit: Identifier
    trustee: Identifier
    machine: Machine
    proven: ProvenShare
    signature: Annotated[Bytes, Field(max_length=64)]

    def signed_bytes(self) -> bytes:
        """Return what the trustee's key signs: a digest of this object without its signature."""
        return framed_digest("evote/v1/share", (self.replace(signature=b"").to_bytes(),))


class Result(Document):
    """`results/<unit>.json`: an opening (m, R) and the counts it proves, blank first."""

    type: Literal["evote/result"] = "evote/result"
    version: Literal[1] = 1
    election: Digest
    contest: Identifier
    unit: Identifier
    value: Bytes
    nonce: Bytes
    counts: Annotated[tuple[Count, ...], Field(min_length=2, max_length=256)]


class Claim(Part):
    """A list's average or remainder for one seat: numerator / denominator, exactly, not reduced."""

    list: Identifier
    numerator: Count
    denominator: Annotated[Count, Field(ge=1)]


class SeatStep(Part):
    """The award of one seat beyond the quotient: each list's average or remainder, and the deciding rule."""

    seat: Count
    claims: tuple[Claim, ...]
    winner: Identifier
    decided_by: Text
    tied: tuple[Identifier, ...]


class ListOutcome(Part):
    """Votes, seats by quotient, seats won, seats filled and the candidates elected, in list order."""

    list: Identifier
    votes: Count
    by_quotient: Count
    won: Count
    seats: Count
    elected: tuple[Text, ...]


class UnionVotes(Part):
    """Votes of a union over all lists: numerator / denominator, exactly, in lowest terms."""

    union: Text
    numerator: Count
    denominator: Annotated[Count, Field(ge=1)]


class SeatsRecord(Document):
    """`seats/<contest>.json`: votes cast / seats is the quotient, never rounded.

    `lots` is the drawn order of the tied lists, and `drawing` is that drawing's digest.
    """

    max_bytes: ClassVar[int] = 16 << 20

    type: Literal["evote/seats"] = "evote/seats"
    version: Literal[1] = 1
    election: Digest
    contest: Identifier
    withheld: bool
    blank: Count
    votes_cast: Count
    seats: Count
    method: Method
    lists: tuple[ListOutcome, ...]
    steps: tuple[SeatStep, ...]
    vacant: Count
    unions: tuple[UnionVotes, ...]
    lots: tuple[Identifier, ...]
    drawing: Annotated[tuple[Digest, ...], Field(max_length=1)]
