# SPDX-License-Identifier: GPL-3.0-or-later
"""The state machines of key generation: a participant, and a verifier who follows the public messages.

Spec: DKG-P11, DKG-7, DKG-9
"""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated, ClassVar, Final, Literal, NamedTuple

from evote._core.crypto.big_integer_arithmetic import encode_number
from evote._core.crypto.signing import SIGNATURE_BYTES, SigningKey
from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Bytes, Count, Digest, Field
from evote._core.record.key_share import KeyShareSecret
from evote._core.record.key_verification import verify_circle, verify_key_record
from evote._core.record.keys import CircleRecord, KeyRecord
from evote.errors import InvalidSignature, ProtocolError, StateError
from evote.keys.dkg.messages import OPENING_ROUND, RoundItems, Transcript, encode_body, sign_message
from evote.keys.dkg.protocol import ACCEPT, DEAL, JOINED, SECRET_BYTES, DkgOutput, participant_steps
from evote.keys.dkg.session_parameters import MAX_PARTICIPANTS, MIN_PARTICIPANTS, Invitation

Messages = Annotated[tuple[Bytes, ...], Field(min_length=MIN_PARTICIPANTS, max_length=MAX_PARTICIPANTS)]
"""The signed messages of one round, one per participant."""
_BLANK_SIGNATURE: Final = bytes(SIGNATURE_BYTES)


class DealMessages(Document):
    """`ceremony/sent.json`: the public key generation messages from which absent trustees recover their key shares.

    Attributes:
        invitation: The session parameters.
        first: The messages of round 1, with the participants' public keys.
        chain: The chain hash under which `deal` is signed.
        number: The round number of `deal`.
        deal: The messages with the commitments and the encrypted subshares.
        rest: The public offset e, which the first group adds to its shares.
    """

    max_bytes: ClassVar[int] = 16 << 20

    type: Literal["evote/circle-sent"] = "evote/circle-sent"
    version: Literal[2] = 2
    invitation: Invitation
    first: Messages
    chain: Digest
    number: Annotated[Count, Field(lt=1 << 32)]
    deal: Messages
    rest: Bytes


@dataclass(frozen=True)
class DkgResult:
    """The verified public result of distributed key generation.

    Attributes:
        keys: `keys.json`: the public key, the commitments to its shares and the modulus certificate.
        circle: `circle.json`: every participant's signature on that key.
        sent: `ceremony/sent.json`, which only absent trustees need.
    """

    keys: KeyRecord
    circle: CircleRecord
    sent: DealMessages


class _SavedRound(NamedTuple):
    """A round that is needed again once everybody has signed for the key."""

    number: int
    messages: Sequence[bytes]
    received: RoundItems


class TranscriptVerifier:
    """Follows key generation without any secret: verifies every round's signatures, and the resulting key.

    Args:
        invitation: The session parameters.

    Attributes:
        transcript: The rounds so far.
        result: None until every participant has signed for the key.

    Raises:
        ParameterError: The invitation is invalid (DKG-1, DKG-9).
    """

    def __init__(self, invitation: Invitation) -> None:
        invitation.verify()
        self.invitation = invitation
        self.transcript = Transcript(invitation)
        self.result: DkgResult | None = None
        self._saved_rounds: dict[str, _SavedRound] = {}

    def receive(self, messages: Sequence[bytes]) -> None:
        """Verify and process the messages of the next round of distributed key generation.

        Args:
            messages: One message from each participant, in the invitation's order; untrusted.

        Raises:
            ProtocolError: A check failed (DKG-1 to DKG-9). The attempt must be abandoned, never retried.
        """
        round_number = self.transcript.next_round
        name, received = self.transcript.add(messages)
        if name in (DEAL, ACCEPT):
            self._saved_rounds[name] = _SavedRound(round_number, messages, received)
        if name == JOINED and DEAL in self._saved_rounds and ACCEPT in self._saved_rounds:
            self.result = self._verify_result(received)
        else:
            self._process_round(received)

    def _process_round(self, received: RoundItems) -> None:
        """Process the messages of a key generation round. Does nothing unless a participant overrides it."""

    def _dkg_record(self, keys: KeyRecord, signatures: Sequence[bytes]) -> CircleRecord:
        """Build `circle.json`, the attestation that a key was generated jointly, from unverified signatures."""
        invitation = self.invitation
        signers = zip(invitation.participants, self.transcript.signing_keys, signatures, strict=True)
        return CircleRecord.make(
            attempt=self.transcript.attempt,
            keys=keys.digest(),
            accepts_unreviewed=invitation.accepts_unreviewed,
            participants=[
                dict(signer) | {"key": key, "signature": signature} for signer, key, signature in signers
            ],
            absent=[
                {"trustee": absent.trustee, "signature": absent.signature} for absent in invitation.absent
            ],
        )

    def _verify_result(self, received: RoundItems) -> DkgResult:
        """Check that all key generation participants accepted one valid key (DKG-7) and signed for it (DKG-9)."""
        # DKG-7. Everybody has posted the same two items: the key record and the offset.
        accepted, *others = self._saved_rounds[ACCEPT].received
        if len(accepted) != 2 or any(items != accepted for items in others):
            raise ProtocolError("The participants have not arrived at the same key.", check="DKG-7")
        key_record, offset = accepted

        # KEY, MOD. The key is valid, and is the one that the invitation asks for.
        keys = KeyRecord.from_bytes(key_record)
        verify_key_record(keys, self.invitation)

        # DKG-9. Everybody has signed for it.
        dkg_record = self._dkg_record(keys, [_posted_signature(items) for items in received])
        try:
            verify_circle(keys, dkg_record)
        except InvalidSignature as error:
            raise ProtocolError(
                "{name} has not signed for this key.",
                name=error.subject,
                check="DKG-9",
                subject=error.subject,
            ) from None

        deal = self._saved_rounds[DEAL]
        sent = DealMessages.make(
            invitation=self.invitation,
            first=self.transcript.first_round,
            chain=self.transcript.chains[deal.number - 1],
            number=deal.number,
            deal=deal.messages,
            rest=offset,
        )
        return DkgResult(keys, dkg_record, sent)


def _posted_signature(items: Sequence[bytes]) -> bytes:
    """Return the signature that a participant has posted in DKG-P11.

    A malformed message becomes an invalid signature, so that the error of DKG-9 names its sender.
    """
    if len(items) != 1 or len(items[0]) != SIGNATURE_BYTES:
        return _BLANK_SIGNATURE
    return items[0]


class DkgParticipant(TranscriptVerifier):
    """One participant in distributed key generation.

    Broadcast `message` and pass all participants' messages to `receive`, until `message` is None. Store `output()`,
    call `sign_result`, and hold one more round, which sets `result`. After round 1, the participants must compare
    `transcript.attempt` over a channel that they trust.

    The secrets exist only in this object. It must not be copied or restored: answering two different rounds from one
    state can reveal the factors of n.

    Args:
        invitation: The session parameters.
        index: This participant's position in `invitation.participants`, from 1.
        secret: 32 bytes that replace fresh randomness; only for test vectors.
        key: A signing key that replaces a fresh one; only for test vectors.

    Attributes:
        message: The public message for the next round; None once all have accepted the key, until `sign_result`.
    """

    def __init__(
        self, invitation: Invitation, index: int, secret: bytes = b"", key: SigningKey | None = None
    ) -> None:
        super().__init__(invitation)
        self.index = index
        self._secret = secret or secrets.token_bytes(SECRET_BYTES)
        # The signing key does not derive from the secret, so revealing the secret lets nobody forge evidence.
        self._key = key or SigningKey.generate()
        self._steps = participant_steps(invitation, index, self._secret, self._key.public)
        self._output: DkgOutput | None = None
        self.message: bytes | None = self._sign_message(*next(self._steps))

    def _sign_message(self, name: str, items: Sequence[bytes]) -> bytes:
        """Encode and sign this participant's message for the next round of key generation."""
        chain = self.transcript.chains[-1]
        round_number = self.transcript.next_round
        return sign_message(self._key, chain, round_number, self.index, encode_body(name, items))

    def receive(self, messages: Sequence[bytes]) -> None:
        """Verify and process the next round of key generation, and compute this participant's next `message`.

        Raises:
            ProtocolError: This participant's own message is not among `messages`, or another check failed.
        """
        if messages[self.index - 1] != self.message:
            raise ProtocolError("This machine's message was replaced on its way.", check="DKG-1")
        super().receive(messages)

    def _process_round(self, received: RoundItems) -> None:
        # All messages bear one round name, and one of them is ours, so this is the round that the steps expect.
        try:
            self.message = self._sign_message(*self._steps.send(received))
        except StopIteration as end:
            self.message = None
            self._output = end.value

    def output(self) -> tuple[KeyRecord, KeyShareSecret | None]:
        """Return the public key record, and this trustee's secret key share and signing seed (None for an observer).

        Raises:
            StateError: Not all have accepted the key yet, or `sign_result` has discarded the output (DKG-7).
        """
        if self._output is None:
            raise StateError("The key is not made yet.", check="DKG-7")
        record = self._output.record
        share = self._output.share
        if share is None:
            return record, None
        return record, KeyShareSecret.make(
            key_share=encode_number(share, record.share_bits // 8), signing_seed=self._key.seed_bytes()
        )

    def sign_result(self) -> None:
        """Finish key generation: discard this participant's secrets, and set `message` to their signature on the key.

        The output is discarded too. Store `output()` first.

        Spec: DKG-P11
        """
        keys, _ = self.output()
        blanks = [_BLANK_SIGNATURE] * len(self.invitation.participants)
        statement = self._dkg_record(keys, blanks).statement()
        # A participant either signs or reveals their secret, never both. So a key with all signatures was not revealed.
        self._secret = b""
        self._output = None
        self.message = self._sign_message(JOINED, [self._key.sign(statement)])

    def opening(self) -> bytes:
        """Abandon key generation, and return a signed message that reveals this participant's secret to find the cheat.

        The message also holds the signed digests of all rounds seen. After `sign_result`, its secret is empty.
        """
        self._steps.close()
        self._output = None
        self.message = None
        view = [b"".join(part for signed in digests for part in signed) for digests in self.transcript.view]
        body = encode_body("opening", [self._secret, *view])
        return sign_message(self._key, self.transcript.attempt, OPENING_ROUND, self.index, body)
