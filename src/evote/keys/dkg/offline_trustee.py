# SPDX-License-Identifier: GPL-3.0-or-later
"""Key shares for trustees who are absent from key generation: they publish keys before, and decrypt their share after.

Spec: DKG
"""

from __future__ import annotations

import secrets
from typing import ClassVar, Literal

from evote._core.crypto.big_integer_arithmetic import encode_number, mpz, power, product, secret_power
from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote._core.crypto.paillier_public_key import verification_base
from evote._core.crypto.password_encryption import PasswordCost, encrypt_with_password
from evote._core.crypto.signing import KEY_BYTES, SIGNATURE_BYTES, SigningKey
from evote._core.encoding.canonical_document_base import Document
from evote._core.params import MOD_ROOTS
from evote._core.record.key_share import KeyShareSecret, SealedSecret
from evote._core.record.keys import CircleRecord, KeyRecord
from evote.errors import FaultyTrustee, StateError, VerificationError
from evote.keys.activation_codes import decrypt_with_code
from evote.keys.dkg.broadcast_rounds import item_to_number
from evote.keys.dkg.joint_modulus_generation import MU_EXTRA_BITS
from evote.keys.dkg.messages import (
    RoundItems,
    Transcript,
    decode_body,
    is_signed,
    max_items,
    signed_digest_of,
)
from evote.keys.dkg.participant import DealMessages
from evote.keys.dkg.protocol import DEAL, decrypt_subshares
from evote.keys.dkg.session_parameters import AbsentTrusteeKeys


class AbsentTrusteeFile(Document):
    """The `.expected` file, which holds the key pairs with which a trustee absent from key generation gets a share.

    Attributes:
        public: Their public keys, which go into the invitation.
        sealed: Their X25519 secret and Ed25519 seed, 32 bytes each, encrypted under their activation code.
    """

    max_bytes: ClassVar[int] = 64 << 10

    type: Literal["evote/circle-expected-secret"] = "evote/circle-expected-secret"
    version: Literal[2] = 2
    public: AbsentTrusteeKeys
    sealed: SealedSecret


def generate_absent_keys(trustee: str, code: str, cost: PasswordCost) -> AbsentTrusteeFile:
    """Generate the two key pairs of a trustee who will miss key generation, protected by their activation code.

    The private keys are encrypted under that secret code.
    """
    secret = secrets.token_bytes(2 * KEY_BYTES)
    encryption_key, signing_seed = _split_secret(secret)
    public = AbsentTrusteeKeys.of(trustee, encryption_key, SigningKey.from_seed(signing_seed))
    sealed = SealedSecret.of(encrypt_with_password(secret, code, public.to_bytes(), cost=cost))
    return AbsentTrusteeFile.make(public=public, sealed=sealed)


def _split_secret(secret: bytes) -> tuple[EncryptionKey, bytes]:
    """Return the X25519 key and the Ed25519 seed in the plaintext of `AbsentTrusteeFile.sealed`."""
    return EncryptionKey(secret[:KEY_BYTES]), secret[KEY_BYTES:]


def fetch_share(
    keys: KeyRecord, dkg_record: CircleRecord, sent: DealMessages, file: AbsentTrusteeFile, code: str
) -> KeyShareSecret:
    """Recover the secret key share and signing seed of a trustee who was absent from key generation.

    The trustee's activation code decrypts the private keys that this needs.

    Raises `StateError` for a wrong code (KEY-9), and the errors of `combine_subshares`.
    """
    secret = decrypt_with_code(file.sealed.box, code, file.public.to_bytes())
    encryption_key, signing_seed = _split_secret(secret)
    share = combine_subshares(keys, dkg_record, sent, file.public, encryption_key)
    return KeyShareSecret.make(key_share=share, signing_seed=signing_seed)


def combine_subshares(
    keys: KeyRecord,
    dkg_record: CircleRecord,
    sent: DealMessages,
    public: AbsentTrusteeKeys,
    own_key: EncryptionKey,
) -> bytes:
    """Decrypt, verify and add up the subshares sent to a trustee absent from key generation, giving their key share.

    The key share is secret, and is returned in B/8 bytes.

    Args:
        keys: The key record, already verified.
        dkg_record: The participants' signatures on it, already verified.
        sent: Untrusted.
        public: The trustee's public keys.
        own_key: The trustee's X25519 key; secret.

    Raises:
        StateError: The share was encrypted to other keys than these (DKG-6).
        FaultyTrustee: A participant signed a wrong subshare; `subject` is their name (DKG-6).
        VerificationError: `sent` does not belong to this key (DKG-6).
    """
    invitation = sent.invitation
    trustee = public.trustee
    n = keys.public_key.n

    # DKG-6. The messages are signed by the makers of this key.
    transcript, received = _verify_deal_messages(dkg_record, sent)

    # DKG-6. They were sent to this trustee's keys.
    if public not in invitation.absent or keys.trustee(trustee)[1].key != public.signing_key:
        raise StateError(
            "The participants did not send this share to these keys. If they are yours, somebody else may have the "
            "share: tell the committee, which must make a new key.",
            check="DKG-6",
        )
    position, _ = keys.trustee(trustee)
    v = verification_base(keys.public_key, keys.clearing)

    # DKG-6. The offset has the width of mu. It is unsigned, and a wider one would defeat the bound on subshares.
    if len(sent.rest) != len(keys.modulus) + MU_EXTRA_BITS // 8:
        raise _wrong_deal_error()
    # The groups' secrets add up to D, so only one group, the first, adds the offset.
    share = item_to_number(sent.rest) if position.group == 1 else mpz(0)

    # DKG-6. Each subshare decrypts, is within its bound, and is the value of all that its sender committed to. So
    # Feldman's check names a cheater. A message lists the commitments group by group.
    start = sum(group.threshold for group in keys.groups[: position.group - 1])
    end = start + keys.groups[position.group - 1].threshold
    subshares = decrypt_subshares(
        invitation, dkg_record.attempt, trustee, own_key, transcript.encryption_keys, received
    )
    for sender, (subshare, items) in enumerate(zip(subshares, received, strict=True), 1):
        commitments = map(item_to_number, items[start:end])
        terms = (power(commitment, mpz(position.member) ** k, n) for k, commitment in enumerate(commitments))
        if subshare is None or secret_power(v, subshare, n) != product(terms, n):
            name = invitation.name(sender)
            raise FaultyTrustee(
                "{name} has sent a wrong part of this share; a new key is needed.",
                name=name,
                check="DKG-6",
                subject=name,
            )
        share += subshare

    # KEY-5. This also authenticates the offset, which `sent` carries without a signature.
    if share >> keys.share_bits or secret_power(v, share, n) != position.verification_key:
        raise _wrong_deal_error()
    return encode_number(share, keys.share_bits // 8)


def _verify_deal_messages(dkg_record: CircleRecord, sent: DealMessages) -> tuple[Transcript, RoundItems]:
    """Check the signatures on the key generation messages that carry the trustees' encrypted subshares.

    The signers must be the participants in `dkg_record`. Returns the transcript of round 1 and the items of the round
    `deal`.
    """
    invitation = sent.invitation
    transcript = Transcript(invitation)

    # Both rounds have one message from each participant, and round 1 is validly signed.
    if not len(sent.first) == len(sent.deal) == len(invitation.participants):
        raise _wrong_deal_error()
    transcript.add(sent.first)

    item_count = sum(group.threshold + len(group.members) for group in invitation.policy.groups) + MOD_ROOTS
    received = []
    for sender, (key, message) in enumerate(zip(transcript.signing_keys, sent.deal, strict=True), 1):
        # The message has the form of DKG-P9.
        body = decode_body(message[SIGNATURE_BYTES:], max_items(invitation))
        if body is None:
            raise _wrong_deal_error()
        name, items = body
        if name != DEAL.encode() or len(items) != item_count:
            raise _wrong_deal_error()

        # It is signed with its sender's key of round 1.
        if not is_signed(key, sent.chain, sent.number, sender, signed_digest_of(message)):
            raise _wrong_deal_error()
        received.append(items)

    # The attempt, the participants and their keys are those of `circle.json`.
    senders = zip(invitation.participants, transcript.signing_keys, strict=True)
    invited = [(participant.name, participant.trustee, key) for participant, key in senders]
    signers = [(signer.name, signer.trustee, signer.key) for signer in dkg_record.participants]
    if transcript.attempt != dkg_record.attempt or invited != signers:
        raise _wrong_deal_error()
    return transcript, received


def _wrong_deal_error() -> VerificationError:
    return VerificationError(
        "ceremony/sent.json is not what the makers of this key have sent.", check="DKG-6"
    )
