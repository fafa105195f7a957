# SPDX-License-Identifier: GPL-3.0-or-later
"""The encrypted ballot as it is published.

Spec: BAL
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Annotated, Any, ClassVar, Final, Literal, Self

from evote._core.crypto.big_integer_arithmetic import decode_number, encode_number, mpz
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Bytes, Digest, Field, Identifier
from evote._core.params import MAX_CIPHERTEXTS, MAX_FORMS, MAX_OPTIONS
from evote._core.proofs.ballot_validity import SelectionProof, SelectionStatement
from evote.errors import EncodingError, VerificationError

_MAX_COMMAS: Final = 3 * MAX_FORMS + MAX_CIPHERTEXTS + 6  # between 8 fields, 3 proof fields and their values
Moves = Annotated[tuple[Bytes, ...], Field(min_length=2, max_length=MAX_FORMS)]


class BallotProof(Part):
    """A ballot's zero-knowledge proof of validity, as bytes: commitments `a`, challenges `e`, responses `z`."""

    a: Moves
    e: Moves
    z: Moves


class Ballot(Document):
    """A voter's encrypted choice with its validity proof, bound to an election, contest, counting unit and weight.

    Version 1 has one `ciphertext`; version 2, for questions, has `ciphertexts`. The fields are declared in canonical
    JSON order.
    """

    max_bytes: ClassVar[int] = 1 << 20

    ciphertext: Bytes | None = None
    ciphertexts: Annotated[tuple[Bytes, ...], Field(min_length=1, max_length=MAX_CIPHERTEXTS)] | None = None
    contest: Identifier
    election: Digest
    proof: BallotProof
    type: Literal["evote/ballot"] = "evote/ballot"
    unit: Identifier
    version: Literal[1, 2] = 1
    weight: Annotated[int, Field(ge=1, lt=1 << 53)]

    @classmethod
    def of(cls, statement: SelectionStatement, proof: SelectionProof, version: int) -> Self:
        """Build a ballot from its validity proof and the statement proved, which holds the ciphertexts."""
        written = tuple(map(statement.key.ciphertext_bytes, statement.ciphertexts))
        return cls.make(
            version=version,
            election=statement.election,
            contest=statement.contest,
            unit=statement.unit,
            weight=statement.weight,
            proof=proof_bytes(statement.key, proof),
            **({"ciphertexts": written} if version > 1 else {"ciphertext": written[0]}),
        )

    @classmethod
    def from_bytes(cls, data: bytes) -> Self:
        """Parse and validate a ballot from its canonical JSON bytes, as `Document.from_bytes` does.

        Ballots are untrusted, so one with impossibly many values is refused before any of them is parsed.
        """
        if data.count(b",") > _MAX_COMMAS and len(data) <= cls.max_bytes:
            raise EncodingError("{kind}: not a valid object.", kind=cls.__name__, check="ENC-5")
        return super().from_bytes(data)

    def fits_version(self) -> bool:
        """Tell whether the ballot has the fields of its format version, and a proof no longer than that allows."""
        if self.version > 1:
            return self.ciphertext is None and self.ciphertexts is not None
        moves = max(len(self.proof.a), len(self.proof.e), len(self.proof.z))
        return self.ciphertext is not None and self.ciphertexts is None and moves <= MAX_OPTIONS

    def _serialise(self) -> bytes:
        """Encode the ballot as canonical JSON without sorting keys, as this is the verifier's most frequent operation.

        Spec: ENC-1
        """
        return self.model_dump_json(exclude_none=True).encode()

    def numbers(self, key: PublicKey) -> tuple[mpz, SelectionProof]:
        """Decode the ballot's first ciphertext and its validity proof from bytes to numbers.

        Raises:
            EncodingError: A number has the wrong width (PAR-3).
        """
        return self.ciphertext_numbers(key)[0], self.proof_numbers(key)

    def proof_numbers(self, key: PublicKey) -> SelectionProof:
        """Decode the ballot's validity proof from bytes to numbers; raise `EncodingError` for a wrong width."""
        sizes = key.parameters
        return SelectionProof(
            tuple(key.read_ciphertext(a) for a in self.proof.a),
            tuple(decode_number(e, sizes.challenge_bytes) for e in self.proof.e),
            tuple(decode_number(z, sizes.response_bytes) for z in self.proof.z),
        )

    def ciphertext_numbers(self, key: PublicKey) -> tuple[mpz, ...]:
        """Decode all of the ballot's ciphertexts from bytes to numbers; raise `EncodingError` for a wrong width."""
        if self.ciphertexts:
            return tuple(map(key.read_ciphertext, self.ciphertexts))
        return (key.read_ciphertext(self.ciphertext or b""),)


def proof_bytes(key: PublicKey, proof: SelectionProof) -> BallotProof:
    """Encode the numbers of a ballot's validity proof as fixed-width bytes."""
    sizes = key.parameters
    return BallotProof.make(
        a=tuple(key.ciphertext_bytes(a) for a in proof.commitments),
        e=tuple(encode_number(e, sizes.challenge_bytes) for e in proof.challenges),
        z=tuple(encode_number(z, sizes.response_bytes) for z in proof.responses),
    )


@dataclass(frozen=True, slots=True)
class Slot:
    """A voter's place in one contest (section, counting unit and vote weight), with proof that it is theirs.

    The fields from `voter` on are the voter's private entry on the sealed roll, hidden from `repr`. They are empty
    if the election seals no weights. Otherwise `encrypt_ballot` needs them, unless all voters of the contest share
    one unit and one weight. Read a service's answer with `Slot.from_answer`.

    Attributes:
        contest: Contest id.
        section: Section id.
        unit: Counting unit id.
        weight: Weight of the vote, at least 1.
        voter: Voter id.
        salt: The voter's salt in this contest, 32 bytes as base64url.
        place: Index of their entry.
        roll_path: Inclusion proof of the entry: hashes of 32 bytes as base64url.
        key: With voting codes, the voter's sealed public key as base64url.
        letter: The issuer's note that gives this place to another key, if there is one (ELG-9, ELG-12).
    """

    contest: str
    section: str
    unit: str
    weight: int
    voter: str = field(default="", repr=False)
    salt: str = field(default="", repr=False)
    place: int = field(default=0, repr=False)
    roll_path: tuple[str, ...] = field(default=(), repr=False)
    key: str = field(default="", repr=False)
    letter: str = field(default="", repr=False)

    @classmethod
    def from_answer(cls, answer: Mapping[str, Any], *, contest: str, voter: str) -> Self:
        """Read a service's answer to `slot`, and check that it is for the contest and voter that were asked for.

        `encrypt_ballot` then checks it against the sealed roll, where any other genuine entry would pass too.

        Args:
            answer: The decoded JSON; untrusted.
            contest: The contest in which the voter means to vote.
            voter: The id on the roll of the person whose ballot this is: for a proxy, the one who gave it.

        Raises:
            VerificationError: The answer lacks a slot's fields, or names another contest or voter (WGT-4).

        Spec: WGT-4
        """
        try:
            slot = cls(**{**answer, "roll_path": tuple(answer.get("roll_path", ()))})
        except TypeError:
            slot = None
        # An election that seals no weights names no voter. `encrypt_ballot` knows where one is needed.
        if slot is None or slot.contest != contest or slot.voter not in ("", voter):
            raise VerificationError(
                "The voting service did not answer for this voter and this contest. Nothing was encrypted; "
                "report it.",
                check="WGT-4",
                subject=contest,
            )
        return slot
