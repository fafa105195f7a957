# SPDX-License-Identifier: GPL-3.0-or-later
"""A40: the drill detects a key that passes every equation but fails to decrypt for some or all quorums.

The dealer takes p = 2 l p1 + 1 and searches until v has no part of order l. Shares of d + p1 q1 instead of d fit
every commitment, because v cannot see the difference; uniform units can.
"""

from __future__ import annotations

import pytest

from evote._core.crypto.big_integer_arithmetic import inverse, mpz, power
from evote._core.crypto.paillier_public_key import PublicKey, delta, verification_base
from evote._core.protocol import drill_verification as drill_module
from evote._core.protocol.drill_verification import verify_drill, verify_drill_shares
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import Drill
from evote.errors import InvalidProof, ProtocolError
from evote.keys.share_encryption import verify_key_share
from evote.keys.trial_decryption_drill import contribute_to_drill, finish_drill, make_drill_shares
from support.forgery import deal_by_hand, refused
from support.simulator import PLAN
from support.toy_keys import TOY

L = 5
_BLIND = {  # p from `prime_of_order(256, L)`, and a safe prime q; the search takes seconds
    True: (
        0xC00089D17FA56F4A8978DE01787E24CFF50350E60BEB9B99459C33002FA06D2B,
        0xDD5A82E8F2B437F15302F1075C1AB4282FC65B715DC56CFA987CE80644C02F27,
    ),
    False: (
        0xC0004DA87E729958612D40C3080984F67C8F30BA7580CEB91D892BF321153E1B,
        0xE8FAFA34566203FE121F8C30427C672B569389AABC93AA1A9B39FA456810BA2B,
    ),
}


def blind_primes(*, seen: bool = True) -> tuple[mpz, mpz]:
    """Return p, q such that v has no part of order L modulo p.

    Args:
        seen: The combined shares enter a root as W^y with y 4 Delta^2 = 1 modulo n; whether L divides y or not
            decides if the root can be wrong at all.
    """
    p, q = map(mpz, _BLIND[seen])
    assert (inverse(mpz(4 * delta(4) ** 2), p * q) % L != 0) == seen
    assert power(verification_base(PublicKey(TOY, p * q), delta(4)), (p - 1) // L, p) == 1
    return p, q


def hidden() -> mpz:
    """Return p1 q1, the order of the units that v generates: what v cannot see."""
    p, q = blind_primes()
    return (p >> 1) // L * (q >> 1)


def bureau(secret: mpz | None = None, **shifts: mpz):
    """Deal, and let everybody check what they can check."""
    p, q = blind_primes()
    keys, shares = deal_by_hand(p, q, secret=secret, shifts=shifts)
    verify_key_record(keys, PLAN)
    for share in shares.values():
        verify_key_share(keys, share)
    return keys, shares


def drill(keys, shares) -> Drill:
    contributions = [contribute_to_drill(keys, share) for share in shares.values()]
    posted = [make_drill_shares(keys, share, contributions) for share in shares.values()]
    contexts = drill_module.drill_contexts(keys, drill_module.drill_seed(keys, contributions))
    verify_drill_shares(keys, posted[0].seed, contexts, posted)  # every share is proved
    return finish_drill(keys, contributions, posted)


def test_key_drill_passes_for_modulus_with_hidden_subgroup_if_exponent_is_correct() -> None:
    keys, shares = bureau()
    verify_drill(keys, drill(keys, shares))


def wrong_exponent() -> mpz:
    p, q = blind_primes()
    order = (p >> 1) * (q >> 1)
    return (inverse(p * q, order) + hidden()) % order


def test_key_with_wrong_secret_exponent_fails_test_decryption() -> None:
    keys, shares = bureau(wrong_exponent())
    with refused(ProtocolError, "DRL-4"):
        drill(keys, shares)


def test_key_drill_detects_wrong_secret_exponent_even_if_nth_roots_are_correct() -> None:
    """L divides y: every root is right, the combined shares are not; DRL-4 alone would let it pass."""
    p, q = blind_primes(seen=False)
    order = (p >> 1) * (q >> 1)
    secret = (inverse(p * q, order) + order // L) % order
    keys, shares = deal_by_hand(p, q, secret=secret)
    verify_key_record(keys, PLAN)
    with pytest.raises(ProtocolError) as caught:
        drill(keys, shares)
    assert (caught.value.check, caught.value.subject) == ("DRL-5", "1.1 2.1 2.2")


@pytest.mark.parametrize("trustee", ["garnier", "roux", "fontaine"])
def test_key_drill_with_one_unusable_key_share_fails_naming_its_trustee_index(trustee: str) -> None:
    """The lowest indices open; whoever counts on this trustee would not."""
    keys, shares = bureau(**{trustee: hidden()})
    with pytest.raises(ProtocolError) as caught:
        drill(keys, shares)
    assert caught.value.check == "DRL-5"
    position = shares[trustee].position
    assert f"{position.group}.{position.member}" in caught.value.subject.split()


@pytest.mark.parametrize("trustee", ["lefevre", "moreau", "petit"])
def test_key_drill_fails_if_first_trustee_quorum_cannot_decrypt(trustee: str) -> None:
    keys, shares = bureau(**{trustee: hidden()})
    with refused(ProtocolError, "DRL-4"):
        drill(keys, shares)


def test_verifier_rejects_published_test_decryption_of_unusable_key(monkeypatch) -> None:
    """The whole bureau and the dealer together cannot publish a drill of a dead key."""
    for secret, shifts in ((wrong_exponent(), {}), (None, {"fontaine": hidden()})):
        keys, shares = bureau(secret, **shifts)
        with monkeypatch.context() as patch:
            patch.setattr("evote.keys.trial_decryption_drill.verify_drill_roots", lambda *_: None)
            published = drill(keys, shares)
        with pytest.raises(InvalidProof) as caught:
            verify_drill(keys, published)
        assert caught.value.check == ("DRL-4" if secret else "DRL-5")


def test_key_drill_uses_48_test_values_and_some_expose_hidden_subgroup() -> None:
    """Why 48 values: a uniform unit has no part of order l in one of l cases."""
    p, _ = blind_primes()
    keys, _ = bureau()
    contexts = drill_module.drill_contexts(keys, keys.digest())
    blind = sum(power(context.value, (p - 1) // L, p) == 1 for context in contexts)
    assert len(contexts) - blind > 0
    assert len(contexts) == 48
