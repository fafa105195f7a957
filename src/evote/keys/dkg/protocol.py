# SPDX-License-Identifier: GPL-3.0-or-later
"""One participant's steps of distributed key generation, from a fresh secret to the key record and their key share.

The steps are deterministic and do no I/O. `participant_steps` lists them in order.

Spec: DKG-P1 to DKG-P3, DKG-P9, DKG-P10
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from evote._core.crypto.big_integer_arithmetic import encode_number, mpz, power, product, secret_power
from evote._core.crypto.fiat_shamir_transcript import framed_digest, u32
from evote._core.crypto.hybrid_encryption import TAG_BYTES, EncryptionKey, is_encryption_key
from evote._core.crypto.paillier_public_key import PublicKey, delta, verification_base
from evote._core.crypto.replicated_sharing import ReplicatedShares, ToleratedSet, draw
from evote._core.crypto.shamir import evaluate
from evote._core.crypto.signing import KEY_BYTES
from evote._core.params import COEFFICIENT_EXTRA_BITS, MOD_ROOTS
from evote._core.proofs.modulus_certificate import root_challenges
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import CertificateRecord, KeyGroup, KeyRecord, TrusteeRecord
from evote.errors import REFUSALS, ProtocolError
from evote.keys.dkg.broadcast_rounds import (
    ItemBound,
    Steps,
    broadcast,
    encode_numbers,
    item_to_number,
    numbers_at,
)
from evote.keys.dkg.joint_modulus_generation import certify_and_invert, find_modulus
from evote.keys.dkg.messages import DIGEST_BYTES, RoundItems, encode_body, next_chain
from evote.keys.dkg.session_parameters import Invitation

# The names of the last three rounds.
DEAL = "deal"
ACCEPT = "accept"
JOINED = "joined"
SECRET_BYTES: Final = 32  # a participant's secret, from which all their randomness derives
_CONTRIBUTION_BYTES: Final = 32  # what each holder contributes to a set's key
# Sharing is over the integers, since nobody knows phi(n). Each value is hidden statistically by a longer one.
_CONSTANT_EXTRA_BITS: Final = 144  # bits beyond |n| in a polynomial's constant, which hides D
_SUBSHARE_MARGIN_BITS: Final = 8  # a subshare is this much shorter than a key share; an honest one, 22 bits
Polynomials = Mapping[ToleratedSet, Sequence[Sequence[mpz]]]
"""Set A -> for each group g of trustees, the coefficients of f_(A,g), constant first; secret."""


class _PublicKeys(NamedTuple):
    """Somebody's X25519 and Ed25519 public keys, in the order of the items of round 1."""

    encryption: bytes
    signing: bytes


@dataclass(frozen=True)
class DkgOutput:
    """What distributed key generation gives one participant: the public key record and their secret key share.

    Attributes:
        record: The public key, with its commitments and certificate; the same for all participants.
        share: This trustee's key share, below 2^(|n| + 320); secret. None for an observer.
    """

    record: KeyRecord
    share: mpz | None = field(repr=False)


def participant_steps(
    invitation: Invitation, index: int, secret: bytes, signing_key: bytes
) -> Steps[DkgOutput]:
    """Run one participant's side of key generation, from the first round until all have accepted the key.

    Args:
        invitation: The session parameters, already verified.
        index: This participant's index, from 1.
        secret: 32 uniform bytes, secret and never reused. All randomness derives from them, so revealing them after
            an abort lets anybody recompute this participant's messages.
        signing_key: This participant's Ed25519 public key, 32 bytes.

    Raises:
        ProtocolError: One of DKG-1 to DKG-8 failed. The attempt must be abandoned.
    """
    # DKG-P1. Announce fresh public keys.
    own_key = EncryptionKey(framed_digest("evote/v1/circle-x25519", [secret]))
    received = yield from broadcast("keys", [own_key.public, signing_key], lambda _: [KEY_BYTES, KEY_BYTES])
    _verify_announced_keys(invitation, [_PublicKeys(*items) for items in received])
    digests = [hashlib.sha256(encode_body("keys", items)).digest() for items in received]
    attempt = next_chain(invitation.digest(), digests)
    session = _Session(invitation, index, own_key, attempt, dict(enumerate(received, 1)))

    # DKG-P2, DKG-P3. One key for each tolerated set, from which all later shares derive without messages.
    shares = yield from session.agree_on_set_keys(secret)

    # DKG-P4, DKG-P5. Find the modulus.
    modulus = yield from find_modulus(invitation, shares)

    # DKG-P6 to DKG-P8. Split the private exponent as D = offset + w. The constants of random polynomials add up to w,
    # so these polynomials are already a threshold sharing of D, apart from the public offset.
    polynomials = _derive_polynomials(invitation, shares)
    w = {subset: sum((f[0] for f in by_group), mpz(0)) for subset, by_group in polynomials.items()}
    square_roots, offset = yield from certify_and_invert(shares, modulus, attempt, delta_of(invitation), w)

    # DKG-P9. Commit to the polynomials, and send the trustees their subshares.
    output = yield from session.deal(shares, modulus.key, polynomials, square_roots, offset)

    # DKG-P10. Some checks can be made by one participant alone, so the key counts only if every one of them accepts.
    accepted = [output.record.to_bytes(), *encode_numbers([offset], modulus.mu)]
    received = yield ACCEPT, accepted
    # DKG-7. Everybody has posted the same key and offset.
    if any(items != accepted for items in received):
        raise ProtocolError("The participants have not arrived at the same key.", check="DKG-7")
    return output


def _verify_announced_keys(invitation: Invitation, announced: Sequence[_PublicKeys]) -> None:
    """Raise `ProtocolError` unless the participants' untrusted keys of round 1 can be used (DKG-1)."""
    # No key occurs twice. A repeated X25519 key would give two people the same secrets.
    keys = [key for pair in announced for key in pair] + invitation.absent_keys()
    if len(set(keys)) < len(keys):
        raise _unusable_key_error()

    # Each X25519 key is canonical, and not of small order. `Transcript` has checked the Ed25519 keys.
    if not all(is_encryption_key(pair.encryption) for pair in announced):
        raise _unusable_key_error()


def _unusable_key_error() -> ProtocolError:
    return ProtocolError("A participant's key cannot be used.", check="DKG-1")


def _wrong_share_error() -> ProtocolError:
    return ProtocolError("This machine's share is not the one that was committed to.", check="DKG-6")


def delta_of(invitation: Invitation) -> int:
    """Return Delta, the factorial of the largest trustee group's size, which makes Lagrange coefficients integers."""
    return delta(max(group.size for group in invitation.policy.groups))


def _derive_polynomials(invitation: Invitation, shares: ReplicatedShares) -> Polynomials:
    """Derive a secret Shamir polynomial per trustee group from each symmetric key of the replicated sharing.

    A polynomial's degree is its group's threshold minus 1.
    """
    bits = invitation.sizes.modulus_bits
    factor = delta_of(invitation)

    def coefficients(key: bytes, group: int, threshold: int) -> list[mpz]:
        higher = (draw(key, b"f", group, k, bits + COEFFICIENT_EXTRA_BITS) for k in range(1, threshold))
        # An integer share f(i) reveals the constant modulo i. A multiple of Delta is 0 modulo every i.
        return [factor * draw(key, b"f", group, 0, bits + _CONSTANT_EXTRA_BITS), *higher]

    groups = list(enumerate(invitation.policy.groups, 1))
    return {
        subset: [coefficients(key, g, group.threshold) for g, group in groups]
        for subset, key in shares.set_keys.items()
    }


def subshare_context(attempt: bytes, trustee: str, sender: int) -> tuple[bytes, ...]:
    """Return the bytes that bind an encrypted piece of a key share to its key generation, recipient and sender."""
    return attempt, b"share", trustee.encode(), u32(sender)


def decrypt_subshares(
    invitation: Invitation,
    attempt: bytes,
    trustee: str,
    own_key: EncryptionKey,
    sender_keys: Sequence[bytes],
    received: RoundItems,
) -> Iterator[mpz | None]:
    """Decrypt and yield the piece of a trustee's key share that each participant sent.

    It yields None for one that does not decrypt, or is too long (DKG-6). Without that bound, a cheater could send so
    much that the whole share is in range only for some secrets, and learn from the trustee's verdict.

    Args:
        invitation: The session parameters.
        attempt: The attempt's fingerprint.
        trustee: The recipient's id in the key policy.
        own_key: The recipient's X25519 key; secret.
        sender_keys: The participants' X25519 public keys.
        received: The items of the round `deal`, which end with one ciphertext per trustee.
    """
    trustees = [member.id for _, member in invitation.policy.members]
    position = trustees.index(trustee) - len(trustees)  # counted from the end
    bits = invitation.sizes.share_bits("distributed") - _SUBSHARE_MARGIN_BITS
    for sender, (key, items) in enumerate(zip(sender_keys, received, strict=True), 1):
        plaintext = own_key.decrypt(key, items[position], *subshare_context(attempt, trustee, sender))
        if plaintext is None:
            yield None
            continue
        subshare = item_to_number(plaintext)
        yield subshare if subshare.bit_length() <= bits else None


@dataclass(frozen=True)
class _Session:
    """A participant's state after round 1 of key generation, with the protocol steps that need encrypted channels.

    Attributes:
        invitation: The session parameters.
        index: This participant's index, from 1.
        own_key: This participant's X25519 key; secret.
        attempt: The attempt's fingerprint.
        public_keys: Participant -> their X25519 and their Ed25519 public key.
    """

    invitation: Invitation
    index: int
    own_key: EncryptionKey
    attempt: bytes
    public_keys: Mapping[int, Sequence[bytes]]

    def agree_on_set_keys(self, secret: bytes) -> Steps[ReplicatedShares]:
        """Agree on a secret symmetric key for each replicated share with its other holders, and confirm it.

        This takes two rounds, and gives the key K_A of each tolerated set A that this participant holds.

        Spec: DKG-P2, DKG-P3, DKG-2
        """
        structure = self.invitation.access_structure
        sets = structure.tolerated_sets
        contributions = yield from self._exchange_contributions(secret)
        # Every holder contributes, so a key with only honest holders is uniform. The last holder to post can bias any
        # other key, which the proof allows for: see "A choice of shares" in proofs/circle-secrecy.md.
        set_keys = {
            subset: framed_digest(
                "evote/v1/circle-key",
                (self.attempt, u32(sets.index(subset)), *(by_holder[j] for j in sorted(by_holder))),
            )
            for subset, by_holder in contributions.items()
        }
        # DKG-P3. A cheater may have sent different contributions to different holders. Comparing hashes detects that.
        items = [
            framed_digest("evote/v1/circle-confirm", [set_keys[subset]]) if subset in set_keys else b""
            for subset in sets
        ]
        received = yield from broadcast(
            "confirm", items, lambda sender: [0 if sender in subset else DIGEST_BYTES for subset in sets]
        )
        # DKG-2. All holders of a set confirm the same key.
        for position, subset in enumerate(sets):
            confirmations = {received[j - 1][position] for j in structure.holders[subset]}
            if len(confirmations) > 1:
                raise ProtocolError(
                    "The participants who hold a piece have different keys for it.", check="DKG-2"
                )
        return ReplicatedShares(structure, self.index, set_keys)

    def _exchange_contributions(self, secret: bytes) -> Steps[dict[ToleratedSet, dict[int, bytes]]]:
        """Exchange encrypted random contributions to the symmetric keys from which replicated shares are derived.

        Returns tolerated set -> holder -> 32 secret bytes.

        Spec: DKG-P2
        """
        structure = self.invitation.access_structure
        me = self.index
        participants = structure.participants
        contributions: dict[ToleratedSet, dict[int, bytes]] = {}
        for position, subset in enumerate(structure.tolerated_sets):
            if me not in subset:
                drawn = draw(secret, b"part", position, 0, 8 * _CONTRIBUTION_BYTES)
                contributions[subset] = {me: encode_number(drawn, _CONTRIBUTION_BYTES)}

        def held_by_both(first: int, second: int) -> list[ToleratedSet]:
            return [
                subset for subset in structure.tolerated_sets if first not in subset and second not in subset
            ]

        def context(sender: int, recipient: int) -> tuple[bytes, ...]:
            return self.attempt, b"parts", u32(sender), u32(recipient)

        def item_for(recipient: int) -> bytes:
            if recipient == me:
                return b""
            plaintext = b"".join(contributions[subset][me] for subset in held_by_both(me, recipient))
            return self.own_key.encrypt(
                self._keys_of(recipient).encryption, plaintext, *context(me, recipient)
            )

        def item_length(sender: int, recipient: int) -> int:
            if recipient == sender:
                return 0
            return _CONTRIBUTION_BYTES * len(held_by_both(sender, recipient)) + TAG_BYTES

        items = [item_for(j) for j in participants]
        received = yield from broadcast(
            "parts", items, lambda sender: [item_length(sender, j) for j in participants]
        )
        for sender in participants:
            if sender == me:
                continue
            ciphertext = received[sender - 1][me - 1]
            plaintext = self.own_key.decrypt(
                self._keys_of(sender).encryption, ciphertext, *context(sender, me)
            )
            # DKG-6. The ciphertext decrypts.
            if plaintext is None:
                raise ProtocolError("A box does not open.", check="DKG-6")
            for position, subset in enumerate(held_by_both(me, sender)):
                start = position * _CONTRIBUTION_BYTES
                contributions[subset][sender] = plaintext[start : start + _CONTRIBUTION_BYTES]
        return contributions

    def deal(
        self,
        shares: ReplicatedShares,
        key: PublicKey,
        polynomials: Polynomials,
        square_roots: Sequence[mpz],
        offset: mpz,
    ) -> Steps[DkgOutput]:
        """Convert the replicated sharing of the private exponent D into the trustees' verifiable threshold shares.

        This takes one round.

        No message carries a proof. The results are verified instead: the key record as any auditor does (DKG-5), and
        this trustee's share against the record's commitments (DKG-6).

        Spec: DKG-P9, DKG-5, DKG-6
        """
        n = key.n
        share_bytes = self.invitation.sizes.share_bits("distributed") // 8
        powers = self._commit(shares, key, polynomials)
        ciphertexts = self._encrypt_subshares(shares, polynomials, share_bytes)
        bounds: list[ItemBound] = [n] * len(powers)
        bounds += [share_bytes + TAG_BYTES] * len(ciphertexts)
        received = yield from broadcast(DEAL, encode_numbers(powers, n) + ciphertexts, lambda _: bounds)

        products = [product(numbers_at(received, position), n) for position in range(len(powers))]
        record = self._build_record(key, products, square_roots, offset)
        return DkgOutput(record, self._own_share(record, polynomials, received, offset))

    def _commit(self, shares: ReplicatedShares, key: PublicKey, polynomials: Polynomials) -> list[mpz]:
        """Return this participant's factors of the key record's commitments, and then of its n-th roots."""
        n = key.n
        groups = self.invitation.policy.groups
        v = verification_base(key, delta_of(self.invitation))
        # Feldman commitments to the sum of the polynomials that this participant leads. Each set has one leader, so
        # the product over all participants commits to the sum of all polynomials.
        led = [
            [
                shares.sum_led({subset: by_group[g][k] for subset, by_group in polynomials.items()})
                for k in range(group.threshold)
            ]
            for g, group in enumerate(groups)
        ]
        powers = [secret_power(v, coefficient, n) for f in led for coefficient in f]
        # Likewise the factors of gamma^D, the n-th roots that the modulus certificate needs (MOD-7).
        powers += [secret_power(gamma, sum(f[0] for f in led), n) for gamma in root_challenges(key)]
        return powers

    def _encrypt_subshares(
        self, shares: ReplicatedShares, polynomials: Polynomials, share_bytes: int
    ) -> list[bytes]:
        """Return this participant's subshare for each trustee, encrypted to that trustee."""
        indices = self._indices_of_present_trustees()
        ciphertexts = []
        for g, member in self.invitation.policy.members:
            # A participant computes the terms of the sets that they hold; an absent trustee holds none.
            is_absent = member.id not in indices
            missing = dict.fromkeys(polynomials, mpz(0))
            for subset, by_group in polynomials.items():
                if is_absent or indices[member.id] in subset:
                    missing[subset] = evaluate(by_group[g - 1], member.index)
            subshare = encode_number(shares.sum_led(missing), share_bytes)
            context = subshare_context(self.attempt, member.id, self.index)
            ciphertexts.append(
                self.own_key.encrypt(self._trustee_keys(member.id).encryption, subshare, *context)
            )
        return ciphertexts

    def _own_share(
        self, record: KeyRecord, polynomials: Polynomials, received: RoundItems, offset: mpz
    ) -> mpz | None:
        """Add up the subshares that this trustee received into their key share, and verify it; None for an observer.

        The share is secret, and is checked against the key's commitments.
        """
        invitation = self.invitation
        key = record.public_key
        trustee = invitation.participants[self.index - 1].trustee
        if not trustee:
            return None
        g, member = invitation.policy.find(trustee)
        # The groups' secrets add up to D, so only one group, the first, adds the offset.
        share = offset if g == 1 else mpz(0)
        share += sum(evaluate(by_group[g - 1], member.index) for by_group in polynomials.values())

        # DKG-6. Every subshare decrypts, and is within its bound.
        sender_keys = [self._keys_of(sender).encryption for sender in self.public_keys]
        for subshare in decrypt_subshares(
            invitation, self.attempt, trustee, self.own_key, sender_keys, received
        ):
            if subshare is None:
                raise _wrong_share_error()
            share += subshare

        # KEY-5. The share is in range: the mask of a decryption proof would not hide a longer one.
        if share >> record.share_bits:
            raise _wrong_share_error()

        # KEY-5. It is the share that the record commits to.
        v = verification_base(key, delta_of(invitation))
        position, _ = record.trustee(trustee)
        if secret_power(v, share, key.n) != position.verification_key:
            raise _wrong_share_error()
        return share

    def _keys_of(self, participant: int) -> _PublicKeys:
        return _PublicKeys(*self.public_keys[participant])

    def _indices_of_present_trustees(self) -> dict[str, int]:
        """Return trustee id -> index among the participants, for the trustees who take part."""
        participants = enumerate(self.invitation.participants, 1)
        return {participant.trustee: index for index, participant in participants if participant.trustee}

    def _trustee_keys(self, trustee: str) -> _PublicKeys:
        """Return a trustee's public keys: from the invitation if they are absent, and otherwise from round 1."""
        for absent in self.invitation.absent:
            if absent.trustee == trustee:
                return _PublicKeys(absent.box_key, absent.signing_key)
        return self._keys_of(self._indices_of_present_trustees()[trustee])

    def _build_record(
        self, key: PublicKey, products: list[mpz], square_roots: Sequence[mpz], offset: mpz
    ) -> KeyRecord:
        """Assemble and verify the public key record from the participants' combined commitments (DKG-5)."""
        invitation = self.invitation
        n = key.n
        # The exponents so far add up to w. Adding the public offset makes them add up to D.
        products[0] = products[0] * power(verification_base(key, delta_of(invitation)), offset, n) % n
        roots = [
            partial_root * power(gamma, offset, n) % n
            for partial_root, gamma in zip(products[-MOD_ROOTS:], root_challenges(key), strict=True)
        ]
        commitments = iter(encode_numbers(products, n))
        record = KeyRecord.make(
            mode=invitation.mode,
            parameters=invitation.parameters,
            ceremony="distributed",
            modulus=key.n_bytes,
            share_bits=invitation.sizes.share_bits("distributed"),
            groups=[
                KeyGroup.make(
                    id=group.id,
                    threshold=group.threshold,
                    size=group.size,
                    commitments=[next(commitments) for _ in range(group.threshold)],
                    trustees=[
                        TrusteeRecord.make(**dict(member), key=self._trustee_keys(member.id).signing)
                        for member in group.members
                    ],
                )
                for group in invitation.policy.groups
            ],
            certificate=CertificateRecord.make(
                roots=encode_numbers(roots, n), square_roots=encode_numbers(square_roots, n)
            ),
        )
        # DKG-5. The record passes the checks of any auditor.
        try:
            verify_key_record(record, invitation)
        except REFUSALS as error:
            raise ProtocolError("The key fails its check {rule}.", rule=error.check, check="DKG-5") from None
        return record
