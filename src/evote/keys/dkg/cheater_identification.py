# SPDX-License-Identifier: GPL-3.0-or-later
"""Identifying the cheater after key generation aborts.

Each participant publishes an *opening*: their secret, and the signed digests of the messages they saw. The steps are
deterministic, so anybody can recompute every message and compare. The aborted key never encrypted a ballot.

Spec: DKG
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import count
from typing import Annotated, ClassVar, Final, Literal

from evote._core.crypto.signing import SIGNATURE_BYTES
from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Bytes, Field
from evote.errors import ProtocolError, StateError
from evote.keys.dkg.messages import (
    DIGEST_BYTES,
    SignedDigest,
    Transcript,
    encode_body,
    is_signed,
    items_of,
    max_rounds,
    next_chain,
)
from evote.keys.dkg.participant import Messages
from evote.keys.dkg.protocol import SECRET_BYTES, participant_steps
from evote.keys.dkg.session_parameters import MAX_PARTICIPANTS, MIN_PARTICIPANTS, Invitation

_SIGNED_DIGEST_BYTES: Final = DIGEST_BYTES + SIGNATURE_BYTES
_EMPTY_TESTS_DIGEST: Final = hashlib.sha256(encode_body("tests", [])).digest()


class OpenedAttempt(Document):
    """`ceremony/opened.json`: the evidence of an aborted attempt at key generation.

    Attributes:
        invitation: The session parameters.
        first: The messages of round 1, with the participants' public keys.
        openings: Each participant's message that reveals their secret; empty where it is missing.
    """

    max_bytes: ClassVar[int] = 64 << 20

    type: Literal["evote/circle-opened"] = "evote/circle-opened"
    version: Literal[2] = 2
    invitation: Invitation
    first: Messages
    openings: Annotated[tuple[Bytes, ...], Field(min_length=MIN_PARTICIPANTS, max_length=MAX_PARTICIPANTS)]

    def transcript(self) -> Transcript:
        """Verify an aborted key generation's invitation and first-round signatures; return that round's transcript.

        Anybody can fabricate a round 1. It is tied to people only if its fingerprint is the one that they compared.
        """
        self.invitation.verify()
        transcript = Transcript(self.invitation)
        if not len(self.first) == len(self.openings) == len(self.invitation.participants):
            raise ProtocolError(
                "A message has the wrong number of items, or one that is out of range.", check="DKG-1"
            )
        try:
            transcript.add(self.first)
        except ProtocolError:
            if not transcript.first_round:  # otherwise the signatures hold, and a wrong content is evidence
                raise
        return transcript

    def merged_with(self, other: OpenedAttempt) -> OpenedAttempt:
        """Complete this evidence of an aborted key generation from another machine's copy of it.

        Missing or damaged messages that reveal a participant's secret are filled in, since the transport is not
        trusted.

        Raises:
            StateError: The other copy is of another attempt (DKG-1).
        """
        transcript = self.transcript()
        if other.transcript().attempt != transcript.attempt:
            raise StateError("These openings belong to another attempt.", check="DKG-1")
        pairs = enumerate(zip(self.openings, other.openings, strict=True), 1)
        return self.replace(
            openings=[mine if transcript.is_opening(j, mine) else theirs for j, (mine, theirs) in pairs]
        )


@dataclass(frozen=True)
class BlameVerdict:
    """Who is to blame for an aborted key generation, and why.

    Attributes:
        kind: `two messages`: signed two bodies for one round. `lie`: signed a body that the protocol does not give.
            `unopened`: revealed no secret, which proves nothing. `nobody`: no signed message is wrong.
        named: The indices of the participants concerned.
        round: For a `lie`, the name of the round.
    """

    kind: Literal["two messages", "lie", "unopened", "nobody"]
    named: tuple[int, ...] = ()
    round: str = ""


@dataclass(frozen=True)
class Opening:
    """What one participant reveals after distributed key generation aborts, so that the cheater can be identified.

    Attributes:
        secret: The 32 bytes behind all their randomness; empty if they had already signed for the key.
        view: For each round that they saw, every participant's signed digest; not yet verified.
    """

    secret: bytes
    view: list[list[SignedDigest]]


def read_opening(transcript: Transcript, sender: int, message: bytes) -> Opening | None:
    """Parse the message in which a participant reveals their secret after key generation has aborted.

    Returns None unless the participant signed it for this attempt.
    """
    if not transcript.is_opening(sender, message):
        return None
    items = items_of(message, max_rounds(transcript.invitation) + 1)
    if not items:
        return Opening(b"", [])
    secret, *rounds = items
    # The sender may be the cheater. What has the wrong length counts as not revealed.
    if len(secret) != SECRET_BYTES:
        secret = b""
    round_bytes = _SIGNED_DIGEST_BYTES * len(transcript.first_round)
    return Opening(secret, [_split_signed_digests(item) for item in rounds if len(item) == round_bytes])


def _split_signed_digests(item: bytes) -> list[SignedDigest]:
    """Split one round of an opening into each participant's digest and signature."""
    entries = (
        item[start : start + _SIGNED_DIGEST_BYTES] for start in range(0, len(item), _SIGNED_DIGEST_BYTES)
    )
    return [SignedDigest(entry[:DIGEST_BYTES], entry[DIGEST_BYTES:]) for entry in entries]


def assign_blame(opened: OpenedAttempt) -> BlameVerdict:
    """Identify who broke the protocol in an aborted attempt at distributed key generation.

    Only signed messages count as evidence of cheating.

    This can take as long as the work of all participants together.

    Args:
        opened: Untrusted. The verdict holds only if its fingerprint is the one that the participants compared.

    Raises:
        ParameterError: The invitation is invalid (DKG-1, DKG-9).
        ProtocolError: Round 1 is incomplete or not validly signed (DKG-1).
    """
    transcript = opened.transcript()
    participants = opened.invitation.access_structure.participants
    openings: dict[int, Opening] = {}
    for j in participants:
        if opening := read_opening(transcript, j, opened.openings[j - 1]):
            openings[j] = opening

    # The steps are those of "Blame" in spec/circle.md. The first that applies decides.
    # 1. Whoever signed two bodies for one round is named. That needs no secret to be proved.
    views = [transcript.view, *(opening.view for opening in openings.values())]
    rounds, equivocators = _merge_views(transcript, views)
    if equivocators:
        return BlameVerdict("two messages", equivocators)

    # 2. Whoever has not opened is named, unless all have accepted the key: honest participants then discard their
    # secrets, so none is expected.
    unopened = tuple(j for j in participants if j not in openings or not openings[j].secret)
    if unopened:
        if any(_is_acceptance(digests) for digests in rounds):
            return BlameVerdict("nobody")
        return BlameVerdict("unopened", unopened)

    # 3. Recompute every message.
    return _replay(transcript, openings, rounds)


def _is_acceptance(digests: Sequence[bytes]) -> bool:
    """Tell whether these are the body digests of a round in which all have accepted the key.

    Acceptance is the only round in which all bodies are equal, apart from a round `tests` with no candidate left.
    """
    return len(set(digests)) == 1 and digests[0] != _EMPTY_TESTS_DIGEST


def _merge_views(
    transcript: Transcript, views: Sequence[Sequence[Sequence[SignedDigest]]]
) -> tuple[list[list[bytes]], tuple[int, ...]]:
    """Compare the participants' reports of an aborted key generation, to find who signed conflicting messages.

    Returns the body digests of the initial rounds in which every sender signed exactly one body, and the senders who
    signed several in the round after them.
    """
    rounds: list[list[bytes]] = []
    chain = transcript.chains[0]
    for number in count(1):
        reports = [view[number - 1] for view in views if len(view) >= number]
        by_sender = []
        for j, key in enumerate(transcript.signing_keys, 1):
            reported = {report[j - 1] for report in reports}
            # A view can be invented, so an entry counts only if its sender's signature holds.
            by_sender.append(
                {signed.digest for signed in reported if is_signed(key, chain, number, j, signed)}
            )
        if any(len(digests) != 1 for digests in by_sender):
            break
        rounds.append([digests.pop() for digests in by_sender])
        chain = next_chain(chain, rounds[-1])
    return rounds, tuple(j for j, digests in enumerate(by_sender, 1) if len(digests) > 1)


def _replay(
    transcript: Transcript, openings: Mapping[int, Opening], rounds: Sequence[Sequence[bytes]]
) -> BlameVerdict:
    """Rerun an aborted key generation from the revealed secrets, and blame whoever first sent a different message.

    Later rounds prove nothing: honest answers to a false message differ from the rerun too.
    """
    invitation = transcript.invitation
    keys = transcript.signing_keys
    reruns = [
        participant_steps(invitation, j, opening.secret, keys[j - 1]) for j, opening in openings.items()
    ]
    bodies = [next(rerun) for rerun in reruns]
    with suppress(ProtocolError, StopIteration):  # an honest search can fail too
        for number, digests in enumerate(rounds, 1):
            expected = [hashlib.sha256(encode_body(*body)).digest() for body in bodies]
            cheaters = tuple(j for j in openings if expected[j - 1] != digests[j - 1])
            if cheaters:
                round_name, _ = bodies[0]
                return BlameVerdict("lie", cheaters, round_name)
            if number < len(rounds):
                received = [items for _, items in bodies]
                bodies = [rerun.send(received) for rerun in reruns]
    return BlameVerdict("nobody")
