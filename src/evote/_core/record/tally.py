# SPDX-License-Identifier: GPL-3.0-or-later
"""Sums, decryption shares, results and seats as they are published.

Spec: SUM, SHR, RES, SEA
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Final, Literal

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Bytes, Count, Digest, DottedName, Field, Identifier, Text, Title
from evote._core.manifest.contests import AnyContest, Contest
from evote._core.manifest.result_rules import Method
from evote._core.params import MAX_OPTIONS
from evote._core.record.keys import ProvenShare

Machine = Literal["own", "common"]
"""Whether a trustee decrypted on their own machine or a shared one."""

Units = Annotated[tuple[Identifier, ...], Field(min_length=1, max_length=1000)]
_Row = Annotated[tuple[Count, ...], Field(min_length=2, max_length=MAX_OPTIONS - 1)]
_Tier = Annotated[tuple[Identifier, ...], Field(min_length=1, max_length=MAX_OPTIONS - 1)]


class _SumDocument(Document):
    """Base class of the tally's documents: encrypted sums of ballots, decryption shares and decrypted results.

    In version 2, a unit's further sums are `<unit>.2` and so on.
    """

    if TYPE_CHECKING:
        unit: str

    def fits_version(self) -> bool:
        """Tell whether the encrypted sum's name is allowed in this format version: version 1 has no dotted names."""
        return self.version > 1 or "." not in self.unit


class Sum(_SumDocument):
    """`sums/<unit>.json`: the encrypted sum of the ballots of a group of counting units, at the close of voting.

    It is the product of their ciphertexts at the log's closing checkpoint.
    """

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
    """`shares/<unit>/<trustee>.json`: a trustee's partial decryption of one sum of ballots, proved and signed.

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
        """Return the message that the trustee signs: a digest of this decryption share without its signature."""
        return framed_digest("evote/v1/share", (self.replace(signature=b"").to_bytes(),))


class Result(_SumDocument):
    """`results/<unit>.json`: a decrypted sum of ballots: its plaintext, the nonce that proves it, and the counts.

    The counts are in the order of the ballot layout.
    """

    type: Literal["evote/result"] = "evote/result"
    version: Literal[1, 2] = 1
    election: Digest
    contest: Identifier
    unit: DottedName
    value: Bytes
    nonce: Bytes
    counts: Annotated[tuple[Count, ...], Field(min_length=1, max_length=2046)]

    def fits_version(self) -> bool:
        """Tell whether this decrypted result's name and number of vote counts are allowed in its format version."""
        return super().fits_version() and (self.version > 1 or 2 <= len(self.counts) <= MAX_OPTIONS)


class Claim(Part):
    """The average or remainder with which a candidate list competes for one seat, as an exact, unreduced fraction."""

    list: Identifier
    numerator: Count
    denominator: Annotated[Count, Field(ge=1)]


class SeatStep(Part):
    """How one seat left over after the electoral quotient was awarded: each list's claim, and the deciding rule.

    A claim is the list's average or remainder.
    """

    seat: Count
    claims: tuple[Claim, ...]
    winner: Identifier
    decided_by: Text
    tied: tuple[Identifier, ...]


class ListOutcome(Part):
    """A candidate list's result: its votes, seats by quotient, seats won, seats filled and candidates elected.

    The elected candidates are in list order. `substitutes` are the names that follow them, and None unless the rule
    has `substitutes_per_seat` (SEA-27). `by_bonus` is None unless it has `bonus_seats`; `won` includes it (SEA-31).
    """

    optional: ClassVar[frozenset[str]] = frozenset({"substitutes", "by_bonus"})

    list: Identifier
    votes: Count
    by_quotient: Count
    won: Count
    seats: Count
    elected: tuple[Title, ...]
    substitutes: tuple[Title, ...] | None = None
    by_bonus: Count | None = None


class UnionVotes(Part):
    """A trade union's votes over all candidate lists, as an exact fraction in lowest terms."""

    union: Title
    numerator: Count
    denominator: Annotated[Count, Field(ge=1)]


class QuestionOutcome(Part):
    """A ballot question's vote counts, and the seats or winners that follow from them under its result rule.

    `lists`, `steps` and `unions` belong to the rule `seats`; `winners` to `most-votes` and `answer`.
    `votes_cast` are the valid votes: neither blank nor a declared abstention.

    A ranking or judgment has `winners` too, and alone has `table`, the pairwise table or the merit profiles, and
    `order`, the tiers of tied options, best first. Its `votes` are the sums of the table's rows.
    """

    optional: ClassVar[frozenset[str]] = frozenset({"table", "order"})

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
    table: Annotated[tuple[_Row, ...], Field(min_length=2, max_length=MAX_OPTIONS - 1)] | None = None
    order: Annotated[tuple[_Tier, ...], Field(min_length=1, max_length=MAX_OPTIONS - 1)] | None = None

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults for the omitted fields of a question's outcome: no seats allocated and no winners."""
        empty = ("struck", "lists", "steps", "unions", "winners", "tied", "median")
        return {"quorum": True, "vacant": 0, **dict.fromkeys(empty, ())}


class QuestionsRecord(Document):
    """`seats/<contest>.json` for a contest that asks questions: the votes and outcome of each question."""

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
        """A list contest's seat allocation as a single `QuestionOutcome`, to treat both kinds of contest alike."""
        return self._questions

    @cached_property
    def _questions(self) -> tuple[QuestionOutcome, ...]:
        shared = {name: getattr(self, name) for name in SHARED_FIELDS}
        votes = [outcome.votes for outcome in self.lists]
        return (QuestionOutcome.make(question=self.contest, votes=votes, quorum=not self.withheld, **shared),)


AnyOutcome = SeatsRecord | QuestionsRecord


def outcome_kind(contest: AnyContest) -> type[AnyOutcome]:
    """Return the document class of a contest's outcome (its seats or winners), `seats/<contest>.json`."""
    return SeatsRecord if isinstance(contest, Contest) else QuestionsRecord
