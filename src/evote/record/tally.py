# SPDX-License-Identifier: GPL-3.0-or-later
"""Sums, decryption shares, results and seats as they are published.

Spec: SUM, SHR, RES, SEA
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Final, Literal

from evote.crypto.fiat_shamir_transcript import framed_digest
from evote.encoding import Bytes, Count, Digest, Document, Field, Identifier, Part, Text
from evote.encoding.fields import DottedName
from evote.manifest import Contest, Method
from evote.manifest.contests import AnyContest
from evote.params import MAX_OPTIONS
from evote.record.keys import ProvenShare

Machine = Literal["own", "common"]
"""Whether a trustee decrypted on their own machine or a shared one."""

Units = Annotated[tuple[Identifier, ...], Field(min_length=1, max_length=1000)]


class _SumDocument(Document):
    """Base of sums, decryption shares and results. In version 2, a unit's further sums are `<unit>.2` and so on."""

    if TYPE_CHECKING:
        unit: str

    def fits_version(self) -> bool:
        """Tell whether the sum's name is allowed in this format version: version 1 has no dotted names."""
        return self.version > 1 or "." not in self.unit


class Sum(_SumDocument):
    """`sums/<unit>.json`: the product of a group of units' ciphertexts at the closing checkpoint."""

    type: Literal["evote/sum"] = "evote/sum"
    version: Literal[1, 2] = 1
    election: Digest
    closing_size: Count
    closing_root: Digest
    contest: Identifier
    unit: DottedName
    units: Units
    ballots: Count
    weight: Count
    ciphertext: Bytes


class DecryptionShare(_SumDocument):
    """`shares/<unit>/<trustee>.json`: one trustee's share of one sum, proved and signed.

    `machine` says where it was made.
    """

    type: Literal["evote/share"] = "evote/share"
    version: Literal[1, 2] = 1
    election: Digest
    closing_size: Count
    closing_root: Digest
    unit: DottedName
    trustee: Identifier
    machine: Machine
    proven: ProvenShare
    signature: Annotated[Bytes, Field(max_length=64)]

    def signed_bytes(self) -> bytes:
        """Return the message that the trustee signs: a digest of this share without its signature."""
        return framed_digest("evote/v1/share", (self.replace(signature=b"").to_bytes(),))


class Result(_SumDocument):
    """`results/<unit>.json`: an opening (m, R) and the counts it proves, in the order of the plan."""

    type: Literal["evote/result"] = "evote/result"
    version: Literal[1, 2] = 1
    election: Digest
    contest: Identifier
    unit: DottedName
    value: Bytes
    nonce: Bytes
    counts: Annotated[tuple[Count, ...], Field(min_length=1, max_length=2046)]

    def fits_version(self) -> bool:
        """Tell whether the sum's name and the number of counts are allowed in this format version."""
        return super().fits_version() and (self.version > 1 or 2 <= len(self.counts) <= MAX_OPTIONS)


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


class QuestionOutcome(Part):
    """The votes of a question, and what follows from them under its rule.

    `lists`, `steps` and `unions` belong to the rule `seats`; `winners` to `most-votes` and `answer`.
    `votes_cast` are the valid votes: neither blank nor a declared abstention.
    """

    question: Identifier
    blank: Count
    votes_cast: Count
    votes: tuple[Count, ...]
    struck: tuple[tuple[Count, ...], ...]
    quorum: bool
    lists: tuple[ListOutcome, ...]
    steps: tuple[SeatStep, ...]
    unions: tuple[UnionVotes, ...]
    winners: tuple[Identifier, ...]
    tied: tuple[Identifier, ...]
    median: Annotated[tuple[Identifier, ...], Field(max_length=1)]
    vacant: Count
    lots: tuple[Identifier, ...]
    drawing: Annotated[tuple[Digest, ...], Field(max_length=1)]

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Default to no winner of any kind."""
        empty = ("struck", "lists", "steps", "unions", "winners", "tied", "median")
        return {"quorum": True, "vacant": 0, **dict.fromkeys(empty, ())}


class QuestionsRecord(Document):
    """`seats/<contest>.json` for a contest of questions."""

    max_bytes: ClassVar[int] = 16 << 20

    type: Literal["evote/seats"] = "evote/seats"
    version: Literal[2] = 2
    election: Digest
    contest: Identifier
    withheld: bool
    questions: Annotated[tuple[QuestionOutcome, ...], Field(min_length=1, max_length=50)]


SHARED_FIELDS: Final = ("blank", "votes_cast", "lists", "steps", "vacant", "unions", "lots", "drawing")
"""What a `SeatsRecord` has in common with the outcome of a question."""


class SeatsRecord(Document):
    """`seats/<contest>.json`: a list contest's seat allocation. The quotient, valid votes / seats, is never rounded.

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

    @property
    def questions(self) -> tuple[QuestionOutcome, ...]:
        """The record as the outcome of the contest's only question."""
        shared = {name: getattr(self, name) for name in SHARED_FIELDS}
        votes = [outcome.votes for outcome in self.lists]
        return (QuestionOutcome.make(question=self.contest, votes=votes, quorum=not self.withheld, **shared),)


AnyOutcome = SeatsRecord | QuestionsRecord


def outcome_kind(contest: AnyContest) -> type[AnyOutcome]:
    """Return the type of a contest's `seats/<contest>.json`."""
    return SeatsRecord if isinstance(contest, Contest) else QuestionsRecord
