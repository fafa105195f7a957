# SPDX-License-Identifier: GPL-3.0-or-later
"""The signed messages of key generation, and the hash-chained transcript that makes an untrusted channel a broadcast.

Every signature covers the chain hash of all earlier rounds. Participants who were shown different messages have
different chain hashes, so their signatures fail for each other in the next round.

Spec: DKG-1
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from evote._core.crypto.fiat_shamir_transcript import framed_digest, u32
from evote._core.crypto.signing import SIGNATURE_BYTES, SigningKey, is_public_key, verify_signature
from evote.errors import InvalidSignature, ProtocolError
from evote.keys.dkg.session_parameters import Invitation

Items = list[bytes]
"""The fields of one message: numbers, keys, digests or ciphertexts."""
RoundItems = list[Items]
"""The items of every participant's message in one round, in the order of participants."""
OPENING_ROUND: Final = 0
"""The round number of the messages that reveal secrets after an abort; ordinary rounds are numbered from 1."""
DIGEST_BYTES: Final = 32
"""The length of a SHA-256 digest."""
_LENGTH_BYTES: Final = 4  # each field of a body follows its length, as a u32
_ROUNDS_OUTSIDE_SEARCH: Final = 9  # DKG-P1 to DKG-P3, and DKG-P6 to DKG-P11
_ROUNDS_PER_BATCH: Final = 2  # DKG-P4 and DKG-P5
# DKG-8. The search gives up at these multiples of the mean number of candidates.
_SEARCH_LIMIT: Final = 6
_TOY_SEARCH_LIMIT: Final = 16


class SignedDigest(NamedTuple):
    """Evidence of what a participant sent in key generation: the SHA-256 of a message's body, and its signature.

    The signature has 64 bytes.
    """

    digest: bytes
    signature: bytes


def encode_body(name: str, items: Sequence[bytes]) -> bytes:
    """Encode the body of a key generation message: the round's name, then the items, each prefixed with its length."""
    return b"".join(u32(len(item)) + item for item in (name.encode(), *items))


def decode_body(body: bytes, limit: int) -> tuple[bytes, Items] | None:
    """Split the untrusted body of a key generation message into the round's name and the items.

    Returns None if it is malformed or has more than `limit` items.
    """
    fields: Items = []
    offset = 0
    while offset + _LENGTH_BYTES <= len(body) and len(fields) <= limit:
        start = offset + _LENGTH_BYTES
        end = start + int.from_bytes(body[offset:start])
        fields.append(body[start:end])
        offset = end
    # The body has a name, and ends exactly where its last field does.
    if not fields or offset != len(body):
        return None
    return fields[0], fields[1:]


def items_of(message: bytes, limit: int) -> Items:
    """Return the items of an untrusted message, without verifying its signature; none if `decode_body` refuses it."""
    body = decode_body(message[SIGNATURE_BYTES:], limit)
    if body is None:
        return []
    _, items = body
    return items


def _signed_statement(chain: bytes, round_number: int, sender: int, digest: bytes) -> bytes:
    """Return the 32-byte digest that the sender of a key generation message signs.

    They bind the body to attempt, round and sender, against replays.
    """
    return framed_digest("evote/v1/circle-message", (chain, u32(round_number), u32(sender), digest))


def sign_message(key: SigningKey, chain: bytes, round_number: int, sender: int, body: bytes) -> bytes:
    """Sign a key generation message, and return it as sent: a 64-byte Ed25519 signature, followed by the body."""
    return key.sign(_signed_statement(chain, round_number, sender, hashlib.sha256(body).digest())) + body


def signed_digest_of(message: bytes) -> SignedDigest:
    """Reduce a key generation message to the digest of its body and its signature, without verifying anything."""
    return SignedDigest(hashlib.sha256(message[SIGNATURE_BYTES:]).digest(), message[:SIGNATURE_BYTES])


def is_signed(key: bytes, chain: bytes, round_number: int, sender: int, evidence: SignedDigest) -> bool:
    """Tell whether a key generation message's digest is validly signed for this chain hash, round and sender."""
    statement = _signed_statement(chain, round_number, sender, evidence.digest)
    with suppress(InvalidSignature):
        verify_signature(key, statement, evidence.signature, check="DKG-1")
        return True
    return False


def next_chain(chain: bytes, digests: Sequence[bytes]) -> bytes:
    """Extend the running hash of a key generation transcript with the digests of one round's messages."""
    return framed_digest("evote/v1/circle-round", (chain, *digests))


def max_items(invitation: Invitation) -> int:
    """Return an upper bound on the number of items in an honest participant's key generation message."""
    return invitation.batch + 1000


def max_message_bytes(invitation: Invitation) -> int:
    """Return an upper bound on the length in bytes of an honest participant's key generation message."""
    return invitation.batch * (invitation.sizes.number_bytes + _LENGTH_BYTES) + (4 << 20)


def max_candidates(invitation: Invitation) -> int:
    """Return the number of candidates after which the search for a modulus gives up (DKG-8).

    At k times the mean, an honest search fails once in e^k. People can start again, and must not wait long for a
    saboteur to be named. Toy keys are made by the hundred in automated tests, where their candidates cost little.
    """
    multiple = _TOY_SEARCH_LIMIT if invitation.sizes.toy else _SEARCH_LIMIT
    return multiple * invitation.expected_candidates


def max_rounds(invitation: Invitation) -> int:
    """Return the most rounds that distributed key generation may take: nine, plus two per batch of candidate moduli."""
    batches = len(range(0, max_candidates(invitation), invitation.batch))
    return _ROUNDS_OUTSIDE_SEARCH + _ROUNDS_PER_BATCH * batches


def round_limit_error() -> ProtocolError:
    """Return the error that key generation has reached its round limit without finding a modulus (DKG-8)."""
    return ProtocolError(
        "Key generation reached its round limit without finding a modulus. Start a new attempt.",
        check="DKG-8",
    )


class Transcript:
    """One machine's record of the rounds of an attempt at key generation, with signatures verified; all public.

    Attributes:
        first_round: The messages of round 1, which bring the participants' public keys.
        encryption_keys: The participants' X25519 public keys.
        signing_keys: The participants' Ed25519 public keys.
        chains: The chain hash before each round, and after the last.
        view: For each round, every participant's signed digest: the evidence for blame.
    """

    def __init__(self, invitation: Invitation) -> None:
        self.invitation = invitation
        self.first_round: list[bytes] = []
        self.encryption_keys: list[bytes] = []
        self.signing_keys: list[bytes] = []
        self.chains = [invitation.digest()]
        self.view: list[list[SignedDigest]] = []

    @property
    def next_round(self) -> int:
        """The number of the next round of distributed key generation, counted from 1."""
        return len(self.chains)

    @property
    def attempt(self) -> bytes:
        """The fingerprint of this attempt at key generation: a hash that binds the invitation and all public keys.

        It is the chain hash after round 1.

        Round 1 is only self-signed, so comparing this value aloud is what authenticates the participants.
        """
        return self.chains[1]

    def _announced_signing_key(self, message: bytes) -> bytes:
        """Return the Ed25519 key that a participant announces in round 1 of key generation; empty if malformed.

        The key is the message's last item.
        """
        items = items_of(message, max_items(self.invitation))
        return items[-1] if items else b""

    def is_from(self, sender: int, message: bytes) -> bool:
        """Tell whether a participant signed this message for the next round of key generation.

        In round 1, the signature is checked with the key that the message announces.
        """
        key = self.signing_keys[sender - 1] if self.first_round else self._announced_signing_key(message)
        if not is_public_key(key):
            return False
        return is_signed(key, self.chains[-1], self.next_round, sender, signed_digest_of(message))

    def is_opening(self, sender: int, message: bytes) -> bool:
        """Tell whether a participant signed this message to reveal their secret after this key generation aborted."""
        if not self.first_round:  # nobody's key is known yet
            return False
        key = self.signing_keys[sender - 1]
        return is_signed(key, self.attempt, OPENING_ROUND, sender, signed_digest_of(message))

    def add(self, messages: Sequence[bytes]) -> tuple[str, RoundItems]:
        """Verify one untrusted message per participant, and append them as the next round of key generation.

        Returns the round's name and the messages' items.

        Raises:
            ProtocolError: A signature is invalid, a body is malformed, or the round names differ (DKG-1).
        """
        # DKG-1. Each message is signed by its sender, for this round and after the same earlier rounds.
        for sender, message in enumerate(messages, 1):
            if not self.is_from(sender, message):
                raise ProtocolError(
                    "The message of {name} was damaged on its way, or not everybody has seen the same messages.",
                    name=self.invitation.name(sender),
                    check="DKG-1",
                )

        decoded = (decode_body(message[SIGNATURE_BYTES:], max_items(self.invitation)) for message in messages)
        bodies = [body for body in decoded if body is not None]
        if not self.first_round:
            self.first_round = list(messages)
            self.signing_keys = list(map(self._announced_signing_key, messages))
            self.encryption_keys = [items[0] for _, items in bodies]
        # Record the round before judging its content: a signed but malformed body is evidence against its sender.
        signed_digests = list(map(signed_digest_of, messages))
        self.view.append(signed_digests)
        self.chains.append(next_chain(self.chains[-1], [evidence.digest for evidence in signed_digests]))

        # DKG-1. Every body is well-formed, and all name the same round.
        names = {name for name, _ in bodies}
        if len(bodies) < len(messages) or len(names) > 1:
            raise ProtocolError("The messages of a round are not of the same kind.", check="DKG-1")
        return names.pop().decode("latin-1"), [items for _, items in bodies]
