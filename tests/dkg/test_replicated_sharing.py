# SPDX-License-Identifier: GPL-3.0-or-later
"""Replicated secret sharing, prime candidates and the validation of DKG invitations."""

from __future__ import annotations

import random
from itertools import combinations
from math import prod

import pytest

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.replicated_sharing import (
    PUBLIC,
    AccessStructure,
    PrimeCandidates,
    ReplicatedShares,
    draw,
    without_small_factors,
)
from evote._core.crypto.safe_prime_generation import small_primes
from evote._core.manifest.templates import sample_key_policy
from evote.errors import ParameterError
from evote.keys.dkg.session_parameters import Invitation
from evote.manifest import Group, KeyPolicy, Member
from support.dkg import Attempt, absentee, bureau_of, invited

SIZES = range(3, 10)


def all_shares(size: int) -> list[ReplicatedShares]:
    circle = AccessStructure(size)
    keys = {one: bytes([at]) * 32 for at, one in enumerate(circle.tolerated_sets)}
    return [
        ReplicatedShares(circle, j, {one: key for one, key in keys.items() if j not in one})
        for j in circle.participants
    ]


def whole(pieces) -> mpz:
    return sum({one: piece for each in pieces for one, piece in each.items()}.values())


def test_dkg_seeded_random_number_and_prime_candidate_match_known_vectors() -> None:
    assert f"{draw(bytes(32), b'n', 1, 2, 132):x}" == "85f02c860fd8c8e8ab86a16a8981e81ee"
    p = whole(PrimeCandidates(one, 512).candidate(5)[0] for one in all_shares(3))
    assert f"{p:x}" == "c6000cf45dbf23e1f865ab4059a881d765ea7d7c9bb6a36105865a52ba0323c3"


@pytest.mark.parametrize(("size", "sets"), list(enumerate((3, 4, 10, 15, 35, 56, 126), 3)))
def test_replicated_sharing_hides_secret_from_exactly_the_tolerated_coalitions(size: int, sets: int) -> None:
    circle = AccessStructure(size)
    assert len(circle.tolerated_sets) == sets
    assert circle.non_leaders
    for some in (one for number in circle.participants for one in combinations(circle.participants, number)):
        assert circle.is_tolerated(some) == any(set(some) <= set(one) for one in circle.tolerated_sets)


@pytest.mark.parametrize("size", SIZES)
def test_replicated_multiplication_summands_add_up_to_product(size: int) -> None:
    everybody, modulus = all_shares(size), mpz(2**255 - 19)
    x, y, w = ([one.random_shares(what, 7, 300) for one in everybody] for what in (b"x", b"y", b"w"))
    x, y = [one | {PUBLIC: mpz(11)} for one in x], [one | {PUBLIC: mpz(-13)} for one in y]
    summands = [
        one.product_summand(x[at], y[at], modulus, b"t", 7, w[at]) for at, one in enumerate(everybody)
    ]
    assert sum(summands) % modulus == (whole(x) * whole(y) + whole(w)) % modulus
    assert everybody[0].product_summand(x[0], y[0], modulus, b"t", 8, w[0]) != summands[0]


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("bits", [512, 3072])
def test_dkg_prime_candidates_have_required_length_and_residues(size: int, bits: int) -> None:
    factors = [PrimeCandidates(one, bits) for one in all_shares(size)]
    for number in range(5):
        p, q = map(whole, zip(*(one.candidate(number) for one in factors), strict=True))
        assert (p % 8, q % 8, p >> bits // 2 - 2, q >> bits // 2 - 2) == (3, 7, 3, 3)
        assert all(one % r > 1 for one in (p, q) for r in small_primes()[:24])


def test_trial_division_drops_exactly_the_numbers_with_small_factor() -> None:
    chance, primes = (
        random.Random(1),
        (3, 2039, 2053, 65_521, 65_537, 1_048_573, 1_048_583, 2**61 - 1, 2**127 - 1),
    )
    factors = [chance.choices(primes, k=chance.randint(1, 3)) for _ in range(5000)]
    left = without_small_factors({at: mpz(prod(one)) for at, one in enumerate(factors)}, 1 << 20)
    assert list(left) == [at for at, one in enumerate(factors) if min(one) > 1 << 20]


def test_dkg_invitation_lists_coalitions_able_to_recover_key() -> None:
    invitation = Invitation.of(bureau_of(6).replace(policy=sample_key_policy()))
    sets = invitation.unsafe_coalitions()
    assert sets == [(1, 2, 3), (1, 2, 4), (1, 2, 5), (1, 2, 6), (3, 4, 5, 6)]


def test_dkg_for_real_election_requires_consent_to_unreviewed_protocol() -> None:
    real = bureau_of(4, "evote-3072").replace(mode="REAL")
    with pytest.raises(ParameterError) as refusal:
        Invitation.of(real)
    assert refusal.value.check == "DKG-9"
    assert Invitation.of(real, accepts_unreviewed=True).accepts_unreviewed


@pytest.mark.parametrize(
    "options",
    [{"absent": [absentee("h1"), absentee("h2")]}, {"observers": ["holder 1"]}, {"first": "nobody"}],
)
def test_dkg_invitation_rejects_too_few_duplicate_or_unknown_participants(options: dict) -> None:
    with pytest.raises(ParameterError) as refusal:
        Invitation.of(bureau_of(4), **options)
    assert refusal.value.check == "DKG-1"


def test_dkg_with_threshold_20_keeps_key_share_size_and_gives_backup_trustee_a_copy() -> None:
    people = [Member.make(index=at, id=f"h{at}", name=f"Holder {at}", role="trustee") for at in range(1, 21)]
    people.append(Member.make(index=20, id="spare", name="Spare", role="substitute"))
    policy = KeyPolicy.make(
        groups=[Group.make(id="all", name="All", threshold=20, members=people)], shape_rules=()
    )
    absent = [absentee(one.id) for one in people[:18]]
    invitation = Invitation.of(bureau_of(3).replace(policy=policy), absent=absent).replace(nonce=bytes(32))
    made = Attempt(invitation).run()
    assert not made.refused
    assert made.shares[2].key_share == made.shares[3].key_share
    assert made.shares[2].signing_seed != made.shares[3].signing_seed
    assert invited(3).sizes.share_bits("distributed") == 8 * len(made.shares[2].key_share)
