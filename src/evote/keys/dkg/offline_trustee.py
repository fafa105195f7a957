# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee who is not in the circle: they make two keys beforehand, and fetch their share afterwards.

Spec: DKG
"""

from __future__ import annotations

import secrets
from typing import ClassVar, Literal

from evote.crypto.ciphertext_group import verification_base
from evote.crypto.hybrid_encryption import BoxKey
from evote.crypto.integers import encode_number, mpz, power, product, secret_power
from evote.crypto.password_encryption import SealingCost, seal, unseal
from evote.crypto.signing import SIGNATURE_BYTES, SigningKey
from evote.encoding import Document
from evote.errors import FaultyTrustee, StateError, VerificationError
from evote.keys.dkg.invitation import Expected
from evote.keys.dkg.messages import Posts, Transcript, is_signed, most_items, read_body, seen_of
from evote.keys.dkg.participant import Sent
from evote.keys.dkg.protocol import DEAL, opened_boxes
from evote.keys.dkg.rounds import number
from evote.params import MOD_ROOTS
from evote.record.keys import CircleRecord, KeyRecord, KeyShareSecret, SealedSecret


class ExpectedFile(Document):
    """An absent trustee's secret keys, sealed under their activation code."""

    max_bytes: ClassVar[int] = 64 << 10

    type: Literal["evote/circle-expected-secret"] = "evote/circle-expected-secret"
    version: Literal[2] = 2
    public: Expected
    sealed: SealedSecret


def expect_share(trustee: str, code: str, cost: SealingCost) -> ExpectedFile:
    """Make an absent trustee's keys; its `public` part goes to the office."""
    secret = secrets.token_bytes(64)
    public = Expected.of(trustee, BoxKey(secret[:32]), SigningKey.from_seed(secret[32:]))
    return ExpectedFile.make(
        public=public, sealed=SealedSecret.of(seal(secret, code, public.to_bytes(), cost=cost))
    )


def fetch_share(
    keys: KeyRecord, circle: CircleRecord, sent: Sent, file: ExpectedFile, code: str
) -> KeyShareSecret:
    """Open an absent trustee's file (KEY-9), and return what goes into their share file; see `fetched`."""
    secret = unseal(file.sealed.box, code, file.public.to_bytes())
    share = fetched(keys, circle, sent, file.public, BoxKey(secret[:32]))
    return KeyShareSecret.make(key_share=share, signing_seed=secret[32:])


def fetched(keys: KeyRecord, circle: CircleRecord, sent: Sent, public: Expected, own: BoxKey) -> bytes:
    """Add up what the participants have sent, checking each part against its sender's commitments; secret.

    Args:
        keys: Verified, like `circle`.
        sent: Untrusted.

    Raises:
        StateError: The circle used other keys for this trustee (DKG-6).
        FaultyTrustee: A participant has signed a wrong part; `subject` is their name (DKG-6).
    """
    invitation, trustee, n = sent.invitation, public.trustee, keys.public_key.n
    transcript, posts = _read_deal(circle, sent)
    if public not in invitation.absent or keys.trustee(trustee)[1].key != public.signing_key:
        raise StateError(
            "The circle did not send this share to these keys. If they are yours, somebody else may have the share: "
            "tell the bureau, which must make a new key.",
            check="DKG-6",
        )
    position, v = keys.trustee(trustee)[0], verification_base(keys.public_key, keys.clearing)
    start = sum(group.threshold for group in keys.groups[: position.group - 1])
    share = number(sent.rest) * (position.group == 1)
    parts = opened_boxes(invitation, circle.attempt, trustee, own, transcript.box_keys, posts)
    for sender, (part, items) in enumerate(zip(parts, posts, strict=True), 1):
        commitments = map(number, items[start : start + keys.groups[position.group - 1].threshold])
        wanted = product((power(one, mpz(position.member) ** k, n) for k, one in enumerate(commitments)), n)
        if part is None or secret_power(v, part, n) != wanted:
            name = invitation.name(sender)
            raise FaultyTrustee(
                "{name} has sent a wrong part of this share; a new key is needed.",
                name=name,
                check="DKG-6",
                subject=name,
            )
        share += part
    if share >> keys.share_bits or secret_power(v, share, n) != position.verification_key:
        raise _not_sent()
    return encode_number(share, keys.share_bits // 8)


def _read_deal(circle: CircleRecord, sent: Sent) -> tuple[Transcript, Posts]:
    invitation, transcript = sent.invitation, Transcript(sent.invitation)
    if not len(sent.first) == len(sent.deal) == len(invitation.participants):
        raise _not_sent()
    transcript.add(sent.first)
    size = sum(group.threshold + len(group.members) for group in invitation.policy.groups) + MOD_ROOTS
    posts = []
    for sender, (key, message) in enumerate(zip(transcript.signing_keys, sent.deal, strict=True), 1):
        name, items = read_body(message[SIGNATURE_BYTES:], most_items(invitation)) or (b"", [])
        if (name, len(items)) != (DEAL.encode(), size) or not is_signed(
            key, sent.chain, sent.number, sender, seen_of(message)
        ):
            raise _not_sent()
        posts.append(items)
    people = zip(invitation.participants, transcript.signing_keys, strict=True)
    invited = [(one.name, one.trustee, key) for one, key in people]
    vouching = [(one.name, one.trustee, one.key) for one in circle.participants]
    if (transcript.attempt, invited) != (circle.attempt, vouching):
        raise _not_sent()
    return transcript, posts


def _not_sent() -> VerificationError:
    return VerificationError("ceremony/sent.json is not what this key's circle has sent.", check="DKG-6")
