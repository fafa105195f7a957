# SPDX-License-Identifier: GPL-3.0-or-later
"""One participant's steps, from a fresh secret to the key record and their own share. They touch no disk or network.

Spec: DKG-P1 to DKG-P3, DKG-P9, DKG-P10
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from evote.crypto.ciphertext_group import PublicKey, delta, verification_base
from evote.crypto.hybrid_encryption import TAG_BYTES, BoxKey, is_box_key
from evote.crypto.integers import encode_number, mpz, power, product, secret_power
from evote.crypto.replicated_sharing import Hand, Tolerated, draw
from evote.crypto.transcript import framed_digest, u32
from evote.errors import REFUSALS, ProtocolError
from evote.keys.dkg.invitation import Invitation
from evote.keys.dkg.messages import Posts, body_of, next_chain
from evote.keys.dkg.modulus import certify_and_invert, search
from evote.keys.dkg.rounds import Bound, Steps, column, number, post, written
from evote.params import MOD_ROOTS
from evote.proofs.modulus import root_challenges
from evote.protocol.keys import verify_key_record
from evote.record.keys import CertificateRecord, KeyGroup, KeyRecord, TrusteeRecord

DEAL, ACCEPT, JOINED = "deal", "accept", "joined"
_CONSTANT: Final = 144  # bits beyond n in the constant of a polynomial, which hides D
_SLOPE: Final = 208  # and in its other coefficients, which hide the constant
Polynomials = Mapping[Tolerated, Sequence[Sequence[mpz]]]
"""For each set that somebody holds, the coefficients of each group's polynomial; secret."""


@dataclass(frozen=True)
class Made:
    """What a participant has at the end: the record, and a share unless they only observe."""

    record: KeyRecord
    share: mpz | None = field(repr=False)


def steps(invitation: Invitation, me: int, secret: bytes, signing_key: bytes) -> Steps[Made]:
    """Take part in an attempt. Everything follows from the 32 secret bytes, so an attempt can be opened."""
    own, people = BoxKey(framed_digest("evote/v1/circle-x25519", [secret])), invitation.circle.people
    posts = yield from post("keys", [own.public, signing_key], lambda _: [32, 32])
    keys = [
        *(key for items in posts for key in items),
        *(key for one in invitation.absent for key in (one.box_key, one.signing_key)),
    ]
    if len(set(keys)) < len(keys) or not all(is_box_key(items[0]) for items in posts):
        raise ProtocolError("A participant's key cannot be used.", check="DKG-1")
    attempt = next_chain(
        invitation.digest(), [hashlib.sha256(body_of("keys", items)).digest() for items in posts]
    )
    table = _Table(invitation, me, own, attempt, dict(zip(people, posts, strict=True)))
    hand = yield from table.agree_on_keys(secret)
    found = yield from search(invitation, hand)
    polynomials = _polynomials(invitation, hand)
    hidden = {one: sum((each[0] for each in groups), mpz(0)) for one, groups in polynomials.items()}
    roots, rest = yield from certify_and_invert(hand, found, attempt, clearing_of(invitation), hidden)
    made = yield from table.deal(hand, found.key, polynomials, roots, rest)
    accepted = [made.record.to_bytes(), *written([rest], found.ring)]
    posts = yield ACCEPT, accepted
    if any(items != accepted for items in posts):
        raise ProtocolError("The participants have not arrived at the same key.", check="DKG-7")
    return made


def clearing_of(invitation: Invitation) -> int:
    """Return Delta."""
    return delta(max(group.size for group in invitation.policy.groups))


def _polynomials(invitation: Invitation, hand: Hand) -> Polynomials:
    bits, clearing = invitation.sizes.modulus_bits, clearing_of(invitation)

    def coefficients(key: bytes, group: int, threshold: int) -> list[mpz]:
        slopes = (draw(key, b"f", group, k, bits + _SLOPE) for k in range(1, threshold))
        return [clearing * draw(key, b"f", group, 0, bits + _CONSTANT), *slopes]

    groups = list(enumerate(invitation.policy.groups, 1))
    return {
        one: [coefficients(key, g, group.threshold) for g, group in groups] for one, key in hand.keys.items()
    }


def _value(polynomial: Sequence[mpz], at: int) -> mpz:
    return sum((coefficient * at**k for k, coefficient in enumerate(polynomial)), mpz(0))


def share_label(attempt: bytes, trustee: str, sender: int) -> tuple[bytes, ...]:
    """Return the label of the box in which a trustee gets part of their share."""
    return attempt, b"share", trustee.encode(), u32(sender)


def opened_boxes(
    invitation: Invitation, attempt: bytes, trustee: str, own: BoxKey, senders: Sequence[bytes], posts: Posts
) -> Iterator[mpz | None]:
    """Yield what each participant has sent to a trustee; None for a box that does not open."""
    members = [one.id for _, one in invitation.policy.members]
    place = members.index(trustee) - len(members)
    for sender, (key, items) in enumerate(zip(senders, posts, strict=True), 1):
        content = own.open(key, items[place], *share_label(attempt, trustee, sender))
        yield None if content is None else number(content)


@dataclass(frozen=True)
class _Table:
    """A participant who knows everybody's keys: `keys` has the X25519 and the Ed25519 key of each."""

    invitation: Invitation
    me: int
    own: BoxKey
    attempt: bytes
    keys: Mapping[int, Sequence[bytes]]

    def agree_on_keys(self, secret: bytes) -> Steps[Hand]:
        """Give each set a key to which all its holders contribute, and see that they have the same.

        Spec: DKG-P2, DKG-P3, DKG-2
        """
        circle, me = self.invitation.circle, self.me
        places = {one: place for place, one in enumerate(circle.sets)}
        parts = {
            one: {me: encode_number(draw(secret, b"part", places[one], 0, 256), 32)}
            for one in places
            if me not in one
        }

        def common(first: int, second: int) -> list[Tolerated]:
            return [one for one in circle.sets if first not in one and second not in one]

        def box(reader: int) -> bytes:
            content = b"".join(parts[one][me] for one in common(me, reader))
            return self.own.seal(self.keys[reader][0], content, self.attempt, b"parts", u32(me), u32(reader))

        def bounds(sender: int) -> list[Bound]:
            return [0 if j == sender else 32 * len(common(sender, j)) + TAG_BYTES for j in circle.people]

        posts = yield from post("parts", [b"" if j == me else box(j) for j in circle.people], bounds)
        for sender in (j for j in circle.people if j != me):
            content = self.own.open(
                self.keys[sender][0], posts[sender - 1][me - 1], self.attempt, b"parts", u32(sender), u32(me)
            )
            if content is None:
                raise ProtocolError("A box does not open.", check="DKG-6")
            for place, one in enumerate(common(me, sender)):
                parts[one][sender] = content[32 * place : 32 * place + 32]
        keys = {
            one: framed_digest(
                "evote/v1/circle-key", (self.attempt, u32(places[one]), *(given[j] for j in sorted(given)))
            )
            for one, given in parts.items()
        }
        own = [
            framed_digest("evote/v1/circle-confirm", [keys[one]]) if one in keys else b""
            for one in circle.sets
        ]
        posts = yield from post(
            "confirm", own, lambda sender: [32 * (sender not in one) for one in circle.sets]
        )
        if any(len({posts[j - 1][places[one]] for j in circle.holders[one]}) > 1 for one in circle.sets):
            raise ProtocolError(
                "The participants who hold a piece have different keys for it.", check="DKG-2"
            )
        return Hand(circle, me, keys)

    def deal(
        self, hand: Hand, key: PublicKey, polynomials: Polynomials, roots: Sequence[mpz], rest: mpz
    ) -> Steps[Made]:
        """Commit to the polynomials that one leads, and send each trustee what they cannot compute.

        Spec: DKG-P9, DKG-5, DKG-6
        """
        invitation, n = self.invitation, key.n
        groups, members = invitation.policy.groups, invitation.policy.members
        v, size = (
            verification_base(key, clearing_of(invitation)),
            invitation.sizes.share_bits("distributed") // 8,
        )
        led = [
            [hand.led({one: each[g][k] for one, each in polynomials.items()}) for k in range(group.threshold)]
            for g, group in enumerate(groups)
        ]
        public = [secret_power(v, coefficient, n) for each in led for coefficient in each]
        public += [secret_power(gamma, sum(each[0] for each in led), n) for gamma in root_challenges(key)]
        boxes = []
        for g, member in members:
            seat, box_key, _ = self._holder(member.id)
            lacked = {
                one: _value(each[g - 1], member.index) * (not seat or seat in one)
                for one, each in polynomials.items()
            }
            label = share_label(self.attempt, member.id, self.me)
            boxes.append(self.own.seal(box_key, encode_number(hand.led(lacked), size), *label))
        bounds: list[Bound] = [*[n] * len(public), *[size + TAG_BYTES] * len(members)]
        posts = yield from post(DEAL, written(public, n) + boxes, lambda _: bounds)
        record = self._record(
            key, [product(column(posts, place), n) for place in range(len(public))], roots, rest
        )
        if not (trustee := invitation.participants[self.me - 1].trustee):
            return Made(record, None)
        g, member = invitation.policy.find(trustee)
        senders = [keys[0] for keys in self.keys.values()]
        parts = list(opened_boxes(invitation, self.attempt, trustee, self.own, senders, posts))
        known = (_value(each[g - 1], member.index) for each in polynomials.values())
        share = sum((*(one or 0 for one in parts), *known), rest * (g == 1))
        if (
            None in parts
            or share >> record.share_bits
            or secret_power(v, share, n) != record.trustee(trustee)[0].verification_key
        ):
            raise ProtocolError("This machine's share is not the one that was committed to.", check="DKG-6")
        return Made(record, share)

    def _holder(self, trustee: str) -> tuple[int, bytes, bytes]:
        """Return a trustee's number in the circle, or 0, and their two keys."""
        for one in self.invitation.absent:
            if one.trustee == trustee:
                return 0, one.box_key, one.signing_key
        seat = 1 + [one.trustee for one in self.invitation.participants].index(trustee)
        return seat, self.keys[seat][0], self.keys[seat][1]

    def _record(
        self, key: PublicKey, columns: list[mpz], square_roots: Sequence[mpz], rest: mpz
    ) -> KeyRecord:
        invitation, n = self.invitation, key.n
        columns[0] = columns[0] * power(verification_base(key, clearing_of(invitation)), rest, n) % n
        roots = [
            one * power(gamma, rest, n) % n
            for one, gamma in zip(columns[-MOD_ROOTS:], root_challenges(key), strict=True)
        ]
        commitments = iter(written(columns, n))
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
                        TrusteeRecord.make(**dict(one), key=self._holder(one.id)[2]) for one in group.members
                    ],
                )
                for group in invitation.policy.groups
            ],
            certificate=CertificateRecord.make(
                roots=written(roots, n), square_roots=written(square_roots, n)
            ),
        )
        try:
            verify_key_record(record, invitation)
        except REFUSALS as error:
            raise ProtocolError("The key fails its check {rule}.", rule=error.check, check="DKG-5") from None
        return record
