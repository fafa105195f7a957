# SPDX-License-Identifier: GPL-3.0-or-later
"""A cheating DKG participant is detected, and identified by the blame procedure."""

from __future__ import annotations

import random
from collections.abc import Iterator
from functools import cache
from math import prod

import gmpy2
import pytest

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.fiat_shamir_transcript import framed_digest, u32
from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote._core.crypto.paillier_public_key import PublicKey, verification_base
from evote._core.crypto.safe_prime_generation import small_primes
from evote._core.crypto.signing import SigningKey
from evote._core.proofs.modulus_certificate import root_challenges, square_challenges
from evote._core.record.key_verification import verify_circle
from evote._core.record.keys import Absence, CircleRecord
from evote.errors import EvoteError, FaultyTrustee, StateError
from evote.keys.dkg import joint_modulus_generation
from evote.keys.dkg.broadcast_rounds import item_to_number
from evote.keys.dkg.cheater_identification import BlameVerdict, assign_blame
from evote.keys.dkg.messages import RoundItems, Transcript, decode_body, encode_body, sign_message
from evote.keys.dkg.offline_trustee import combine_subshares
from evote.keys.dkg.protocol import delta_of, subshare_context
from support.dkg import EARLY, Attempt, absentee, flipped, invited, seeded

SEARCH = ("products", "tests")
SUBSHARE_BOUND = 1 << (512 + 320 - 8)


def sizes(*sample: int) -> pytest.MarkDecorator:
    """Run a test for circles of these sizes in the default tier, and for the others in `exhaustive`."""
    return pytest.mark.parametrize(
        "size",
        [one if one in sample else pytest.param(one, marks=pytest.mark.exhaustive) for one in range(3, 8)],
    )


@cache
def honest(size: int) -> Attempt:
    return Attempt(invited(size), EARLY[size]).run()


def items_of(message: bytes) -> list[bytes]:
    return decode_body(message[64:], 1 << 20)[1]


def lying(size: int, liar: int, when: str, place: int, bit: int = 0) -> Attempt:
    """Return an attempt in which one bit of one item is changed, once, and signed."""
    left = [when]

    def lie(name: str, posts: RoundItems) -> None:
        if name in left:
            left.clear()
            posts[liar - 1][place] = flipped(posts[liar - 1][place], bit)

    return Attempt(invited(size), EARLY[size], liar, lie)


def box_key(attempt: Attempt, participant: int) -> EncryptionKey:
    return EncryptionKey(framed_digest("evote/v1/circle-x25519", [attempt.secrets[participant]]))


def resealed(attempt: Attempt, reader: bytes, box: bytes, label: tuple[bytes, ...], shift: int) -> bytes:
    own = box_key(attempt, attempt.liar)
    content = own.decrypt(reader, box, *label)
    return own.encrypt(reader, int(item_to_number(content) + shift).to_bytes(len(content)), *label)


@sizes(3)
@pytest.mark.parametrize(
    ("when", "place", "check"),
    [
        ("confirm", -1, "DKG-2"),
        ("roots", 0, "DKG-3"),
        ("roots", -1, "DKG-4"),  # a summand of aq + r
        ("first pieces", 0, "DKG-4"),
        ("first pieces", -1, "DKG-5"),  # of theta
        ("second pieces", 0, "DKG-4"),
        ("second pieces", -1, "DKG-5"),  # of e
        ("deal", 0, "DKG-5"),  # a commitment
        ("deal", "root", "DKG-5"),
        ("deal", -1, "DKG-6"),
        ("accept", 0, "DKG-7"),
    ],
)
def test_each_wrong_dkg_message_fails_its_check_and_sender_is_blamed(
    size: int, when: str, place: int | str, check: str
) -> None:
    attempt = lying(size, 1, when, -size - 1 if place == "root" else place).run()
    assert attempt.checks == {check}
    assert attempt.verdict() == BlameVerdict("lie", (1,), when)


@sizes(3, 4)
@pytest.mark.parametrize(("when", "check"), [("parts", "DKG-2"), ("deal", "DKG-6")])
def test_wrong_encrypted_dkg_subshare_is_rejected_and_sender_blamed(size: int, when: str, check: str) -> None:
    def lie(name: str, posts: RoundItems) -> None:
        if name == when:
            seen = attempt.participants[0].transcript
            parts = seen.attempt, b"parts", u32(2), u32(size)
            label = parts if when == "parts" else subshare_context(seen.attempt, f"h{size}", 2)
            posts[1][-1] = resealed(attempt, seen.encryption_keys[-1], posts[1][-1], label, 1)

    (attempt := Attempt(invited(size), EARLY[size], 2, lie)).run()
    assert attempt.checks == {check}
    assert attempt.verdict() == BlameVerdict("lie", (2,), when)


@sizes(3)
@pytest.mark.parametrize("when", SEARCH)
def test_participant_sabotaging_dkg_modulus_search_is_blamed(size: int, when: str, monkeypatch) -> None:
    if size == 3:  # the larger circles search to the real limit, sixteen times as long
        for module in ("messages", "joint_modulus_generation"):
            monkeypatch.setattr(
                f"evote.keys.dkg.{module}.max_candidates", lambda one: one.expected_candidates
            )

    def lie(name: str, posts: RoundItems) -> None:
        if name == when:
            posts[1][:] = map(flipped, posts[1])

    attempt = Attempt(invited(size, batch=460), 0, 2, lie).run()
    assert attempt.checks == {"DKG-8"}
    assert attempt.verdict() == BlameVerdict("lie", (2,), when)


@pytest.mark.e2e
def test_search_for_a_toy_key_outlasts_the_bad_luck_of_one_run_in_400() -> None:
    unlucky = iter(range(1, 7))

    def spoil_six_means(name: str, posts: RoundItems) -> None:
        if name == "products" and next(unlucky, 0):
            posts[1][:] = map(flipped, posts[1])

    assert not Attempt(invited(3, batch=460), 0, 2, spoil_six_means).run().refused
    assert next(unlucky, 0) == 0


def fields(size: int, every: int) -> Iterator[tuple[str, int, int, int]]:
    """Yield round, sender, place and a bit of items that are not empty: all, or every round's last and a few more."""
    chance = random.Random(size)
    for name, messages in honest(size).rounds:
        for sender, message in enumerate(messages, 1):
            for place, item in enumerate(items := items_of(message)):
                if item and ((sender, place) == (size, len(items) - 1) or chance.randrange(every) == 0):
                    yield name, sender, place, chance.randrange(8 * len(item))


@pytest.mark.parametrize(
    ("size", "every"),
    [
        (3, 150),
        *(pytest.param(*one, marks=pytest.mark.exhaustive) for one in ((3, 40), (4, 80))),
        *(pytest.param(size, 1, marks=pytest.mark.exhaustive) for size in range(3, 8)),
    ],
)
def test_signed_bit_flip_in_any_dkg_field_is_blamed_on_sender(size: int, every: int) -> None:
    """In the search, a wrong item only spoils a candidate; it is named if the attempt is opened."""
    for name, liar, place, bit in fields(size, every):
        attempt = lying(size, liar, name, place, bit).run("first pieces" if name in SEARCH else "")
        if name == "joined":  # after which nobody opens
            assert {(one.check, one.subject) for one in attempt.refused.values()} == {
                ("DKG-9", f"Holder {liar}")
            }
        elif (name, place) == ("keys", 1):  # it then fails its own signature
            assert [f"Holder {liar} " in str(one) for one in attempt.refused.values()] == [True] * size
        else:
            assert attempt.refused or name in SEARCH, (name, liar, place, bit)
            assert attempt.verdict() == BlameVerdict("lie", (liar,), name), (place, bit)


@sizes(3)
def test_dkg_message_corrupted_in_transit_is_rejected_without_blame(size: int) -> None:
    chance = random.Random(size)
    for name, _ in honest(size).rounds:
        attempt, sender = Attempt(invited(size), EARLY[size]).run(name), chance.randrange(size)

        def carry(_: int, messages: list[bytes], sender: int = sender) -> list[bytes]:
            messages[sender] = flipped(messages[sender], chance.randrange(1 << 30))
            return messages

        attempt.round(carry)
        assert [one.check for one in attempt.refused.values()] == ["DKG-1"] * size
        assert f"Holder {sender + 1} " in str(attempt.refused[(sender + 1) % size + 1])
        assert name == "keys" or attempt.verdict() == BlameVerdict("nobody")


@sizes(3, 4, 5)
def test_two_dkg_messages_for_one_round_are_blamed_on_signer(size: int) -> None:
    attempt = Attempt(invited(size), EARLY[size]).run("products")
    name, posts = attempt.said()
    other = attempt.sign(2, name, [flipped(posts[1][0]), *posts[1][1:]])
    attempt.round(lambda me, messages: [messages[0], other, *messages[2:]] if me == 1 else messages)
    attempt.round()
    assert attempt.checks == {"DKG-1"}
    assert attempt.verdict() == BlameVerdict("two messages", (2,))


def test_dkg_blame_names_participant_withholding_or_faking_secret() -> None:
    opened = lying(4, 3, "roots", -1).run().opened()
    silent = [*opened.openings[:2], b"", opened.openings[3]]
    assert assign_blame(opened.replace(openings=silent)) == BlameVerdict("unopened", (3,))
    attempt = lying(4, 3, "roots", -1).run()
    attempt.participants[2]._secret = bytes(32)
    assert attempt.verdict() == BlameVerdict("lie", (3,), "keys")


def test_dkg_participant_never_reveals_secret_after_signing_the_generated_key() -> None:
    attempt = Attempt(invited(3), EARLY[3]).run("joined")
    assert not [one for one in attempt.secrets.values() if one in b"".join(attempt.opened().openings)]


def with_longer_polynomial(added: int) -> Attempt:
    """Run an attempt in which participant 2 adds `added`·Y to the delegates' polynomial; shares still pass KEY-5."""
    away = absentee("h4")
    invitation = invited(3, absent=[away])
    key = Attempt(invitation, 21).run().participants[0].result.keys.public_key
    factor = pow(verification_base(key, delta_of(invitation)), added, key.n)

    def lie(name: str, posts: RoundItems) -> None:
        if name == "deal":
            seen, own = attempt.participants[0].transcript, posts[1]
            own[2] = key.number_bytes(item_to_number(own[2]) * factor % key.n)
            for index, reader in enumerate([seen.encryption_keys[2], away.box_key], 1):
                label = subshare_context(seen.attempt, f"h{index + 2}", 2)
                own[index - 3] = resealed(attempt, reader, own[index - 3], label, added * index)

    attempt = Attempt(invitation, 21, 2, lie)
    return attempt.run()


def test_present_trustee_refuses_long_subshare_that_matches_its_commitments() -> None:
    attempt = with_longer_polynomial(SUBSHARE_BOUND)
    assert attempt.checks == {"DKG-6"}
    assert attempt.verdict() == BlameVerdict("lie", (2,), "deal")


def test_absent_trustee_refuses_long_subshare_that_matches_its_commitments() -> None:
    made = with_longer_polynomial(SUBSHARE_BOUND // 2).participants[0].result  # too long only at index 2
    with pytest.raises(FaultyTrustee) as refusal:
        combine_subshares(
            made.keys, made.circle, made.sent, absentee("h4"), EncryptionKey(seeded("box", "h4"))
        )
    assert (refusal.value.check, refusal.value.subject) == ("DKG-6", "Holder 2")


def test_absent_trustee_refuses_an_offset_of_another_width() -> None:
    away, own_key = absentee("h4"), EncryptionKey(seeded("box", "h4"))
    made = Attempt(invited(3, absent=[away]), 21).run().participants[0].result
    assert combine_subshares(made.keys, made.circle, made.sent, away, own_key)
    with pytest.raises(EvoteError) as refusal:
        combine_subshares(
            made.keys, made.circle, made.sent.replace(rest=bytes(8) + made.sent.rest), away, own_key
        )
    assert refusal.value.check == "DKG-6"


@pytest.mark.parametrize("box_key", [bytes(32), bytes(31)], ids=["small order", "wrong length"])
def test_absent_trustee_refuses_a_forged_deal_from_an_unusable_key(box_key: bytes) -> None:
    away = absentee("h4")
    attempt = Attempt(invited(3, absent=[away]), 21).run()
    forger, made = attempt.participants[0], attempt.participants[0].result
    body = encode_body("keys", [box_key, forger._key.public])
    first = (sign_message(forger._key, made.sent.invitation.digest(), 1, 1, body), *made.sent.first[1:])
    (transcript := Transcript(made.sent.invitation)).add(first)
    circle, sent = made.circle.replace(attempt=transcript.attempt), made.sent.replace(first=first)
    with pytest.raises(FaultyTrustee) as refusal:
        combine_subshares(made.keys, circle, sent, away, EncryptionKey(seeded("box", "h4")))
    assert (refusal.value.check, refusal.value.subject) == ("DKG-6", "Holder 1")


def test_absent_trustee_identifies_sender_of_wrong_dkg_subshare() -> None:
    away = absentee("h4")

    def lie(name: str, posts: RoundItems) -> None:
        if name == "deal":
            label = subshare_context(attempt.participants[0].transcript.attempt, "h4", 2)
            posts[1][-1] = resealed(attempt, away.box_key, posts[1][-1], label, 1)

    attempt = Attempt(invited(3, absent=[away]), 21, 2, lie)
    made = attempt.run().participants[0].result
    with pytest.raises(FaultyTrustee) as refusal:
        combine_subshares(made.keys, made.circle, made.sent, away, EncryptionKey(seeded("box", "h4")))
    assert (refusal.value.check, refusal.value.subject) == ("DKG-6", "Holder 2")
    with pytest.raises(StateError, match="somebody else may have the share"):
        combine_subshares(
            made.keys,
            made.circle,
            made.sent,
            away.replace(box_key=EncryptionKey(bytes(32)).public),
            EncryptionKey(bytes(32)),
        )


def test_dkg_record_with_missing_or_altered_participant_is_rejected() -> None:
    made = honest(4).participants[0].result
    first, *others = made.circle.participants
    for change in (
        {"participants": others},
        {"participants": [*others, first]},
        {"participants": [first.replace(name="Another"), *others]},
        {"participants": [first.replace(trustee=""), *others]},
        {"participants": [first.replace(signature=flipped(first.signature)), *others]},
        {"attempt": bytes(32)},
        {"keys": bytes(32)},
        {"accepts_unreviewed": True},
    ):
        with pytest.raises(EvoteError) as refusal:
            verify_circle(made.keys, made.circle.replace(**change))
        assert refusal.value.check == "DKG-9"


def test_dkg_record_signed_by_one_trustee_and_invented_observers_is_rejected() -> None:
    attempt = honest(4)
    made, invented = attempt.participants[0].result, [SigningKey.generate() for _ in range(3)]
    first, *others = made.circle.participants
    people = [
        first,
        *(one.replace(trustee="", key=key.public) for one, key in zip(others, invented, strict=True)),
    ]
    claimed = [{"trustee": one.trustee, "signature": one.signature} for one in others]
    for absent in ([], claimed):
        forged = made.circle.replace(participants=people, absent=absent)
        signatures = [key.sign(forged.statement()) for key in (attempt.keys[1], *invented)]
        signed = [one.replace(signature=signature) for one, signature in zip(people, signatures, strict=True)]
        with pytest.raises(EvoteError) as refusal:
            verify_circle(made.keys, forged.replace(participants=signed))
        assert refusal.value.check == "DKG-9"


def test_dkg_record_is_rejected_when_observer_uses_absent_trustees_signing_key() -> None:
    attempt = honest(4)
    made, own = attempt.participants[0].result, attempt.keys[4]
    *present, last = made.circle.participants
    absent = [{"trustee": last.trustee, "signature": own.sign(Absence.statement(last.trustee))}]

    def observed_by(key: SigningKey) -> CircleRecord:
        people = [*present, last.replace(name="Observer", trustee="", key=key.public)]
        circle = made.circle.replace(participants=people, absent=absent)
        signers = (attempt.keys[1], attempt.keys[2], attempt.keys[3], key)
        return circle.replace(
            participants=[
                one.replace(signature=by.sign(circle.statement()))
                for one, by in zip(people, signers, strict=True)
            ]
        )

    verify_circle(made.keys, observed_by(SigningKey.generate()))
    with pytest.raises(EvoteError) as refusal:
        verify_circle(made.keys, observed_by(own))
    assert refusal.value.check == "DKG-9"


class OwnModulus:
    """Participant 1 posts last in every round, and puts in a modulus in which they can take logarithms.

    They use only their own secret and what is posted.
    """

    def __init__(self, size: int) -> None:
        chance, primes = random.Random(0), [one for one in small_primes() if 1024 < one < 4096]
        chance.shuffle(primes)
        self.factors = [self._smooth(chance, primes[at::2], rest) for at, rest in enumerate((3, 7))]
        self.attempt = Attempt(invited(size), 0, 1, self)
        self.n = prod(2 * prod(one) + 1 for one in self.factors)
        self.key = PublicKey(self.attempt.invitation.sizes, mpz(self.n))
        self.order, self.rest = prod(map(prod, self.factors)), 0

    @staticmethod
    def _smooth(chance: random.Random, primes: list[int], rest: int) -> list[int]:
        while True:
            p = 2 * prod(some := chance.sample(primes, 23)) + 1
            if p >> 254 == 3 and p % 8 == rest and gmpy2.is_prime(p):
                return some

    def _logarithm(self, base: int, value: int) -> int:
        found = 0
        for r in (r for one in self.factors for r in one):
            cofactor = self.order // r
            g, h = pow(base, cofactor, self.n), pow(value, cofactor, self.n)
            x, reached = 0, 1
            while reached != h:
                x, reached = x + 1, reached * g % self.n
            found += x * cofactor * pow(cofactor, -1, r)
        return found % self.order

    def _theirs(self, posts: RoundItems, place: int, who: list[int]) -> int:
        return prod(int.from_bytes(posts[j - 1][place]) for j in who if posts[j - 1][place]) % self.n

    def __call__(self, name: str, posts: RoundItems) -> None:
        n, own, invitation = self.n, posts[0], self.attempt.invitation
        others, people = (
            invitation.access_structure.non_leaders,
            list(invitation.access_structure.participants),
        )
        if name == "products":
            own[0] = ((n - sum(int.from_bytes(one[0]) for one in posts[1:])) % 2**512).to_bytes(64)
        elif name in ("tests", "roots"):
            for place, y in enumerate(square_challenges(self.key, 1 if name == "tests" else 128)):
                below = self._theirs(posts, place, [j for j in people[1:] if j not in others])
                root = pow(int(y), (self.order + 1) // 2, n)
                own[place] = (self._theirs(posts, place, others) * pow(below * root, -1, n) % n).to_bytes(64)
        elif name == "second pieces":
            self.rest = (sum(int.from_bytes(one[-1]) for one in posts) + pow(n, -1, 2**768)) % 2**768
        elif name == "deal":
            self._adjust_deal(posts, people)

    def _adjust_deal(self, posts: RoundItems, people: list[int]) -> None:
        n, own, invitation, seen = (
            self.n,
            posts[0],
            self.attempt.invitation,
            self.attempt.participants[0].transcript,
        )
        v, d = int(verification_base(self.key, delta_of(invitation))), pow(n, -1, 4 * self.order)
        committed = self._theirs(posts, 0, people) * self._theirs(posts, 1, people) * pow(v, self.rest, n)
        shift = (d - self._logarithm(v, committed)) % self.order
        own[0] = (int.from_bytes(own[0]) * pow(v, shift, n) % n).to_bytes(64)
        boxes = len(own) - len(people)
        for place, gamma in enumerate(map(int, root_challenges(self.key)), boxes - 8):
            mended = pow(gamma, d - self.rest, n) * pow(self._theirs(posts, place, people[1:]), -1, n)
            own[place] = (mended % n).to_bytes(64)
        for at in (0, 1):  # the first group
            label = subshare_context(seen.attempt, f"h{at + 1}", 1)
            own[boxes + at] = resealed(self.attempt, seen.encryption_keys[at], own[boxes + at], label, shift)


@sizes(3, 4)
def test_dkg_rejects_modulus_chosen_by_one_participant(size: int) -> None:
    attempt = OwnModulus(size).attempt.run()
    assert (attempt.checks, attempt.rounds[-1][0]) == ({"DKG-4"}, "second pieces")
    assert attempt.verdict() == BlameVerdict("lie", (1,), "products")


@pytest.mark.exhaustive
@pytest.mark.parametrize("size", [3, 6])
def test_attacker_chosen_modulus_is_accepted_when_product_check_dkg_4_is_disabled(
    size: int, monkeypatch
) -> None:
    monkeypatch.setattr(joint_modulus_generation, "verify_product", lambda _: None)
    liar = OwnModulus(size)
    assert liar.attempt.run().refused == {}
    assert liar.attempt.participants[1].result.keys.public_key.n == liar.n
    with pytest.raises(AssertionError):
        test_dkg_rejects_modulus_chosen_by_one_participant(size)
