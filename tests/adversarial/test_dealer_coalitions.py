# SPDX-License-Identifier: GPL-3.0-or-later
"""Trustees who are no quorum pool their shares, and try to factor a dealer's key (KEY-P2, KEY-P3, KEY-15).

The first test checks the form of the deal, on which step 3 of the proof of secrecy rests. The others run the two known
attacks, which must fail on today's keys and succeed on the stored keys of release 0.3.0.
"""

from __future__ import annotations

import json
from fractions import Fraction
from itertools import combinations
from math import gcd, isqrt, prod

import pytest

from evote._core.record.key_share import KeyShareFile
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import Drill, KeyRecord
from evote.errors import VerificationError
from evote.keys import run_drill
from evote.keys.dealer import deal_from_primes
from evote.keys.share_encryption import open_key_share, verify_key_share
from support.exposed_keys import draft_with_groups, unpack_exposed_keys
from support.toy_keys import factored_key

POLICIES = [
    [(1, 2), (2, 4)],
    [(2, 3), (2, 3)],
    [(3, 5), (1, 1)],
    [(2, 2), (4, 6), (2, 5)],
    [(1, 3), (1, 2)],
]


def dealt(shapes):
    return deal_from_primes(draft_with_groups(*shapes), *factored_key()[1:])


def shares_of(deal, group):
    """Return a group's shares by index."""
    own = (share for share in deal.shares.values() if share.position.group == group)
    return {share.position.member: int(share.secret) for share in own}


def interpolate(points):
    """Return the coefficients of the polynomial through these points, over the rationals and constant first."""
    total = [Fraction(0)] * len(points)
    for i, value in points.items():
        term = [Fraction(value)]
        for j in points.keys() - {i}:
            term = [(low - j * high) / (i - j) for low, high in zip([0, *term], [*term, 0], strict=True)]
        total = [a + b for a, b in zip(total, term, strict=True)]
    return total


def factor_from_spare_share(n, shares, threshold):
    """If shares are reduced, t + 1 of them miss a polynomial of degree t - 1 by a small multiple of m', about n/4."""
    for indices in combinations(shares, threshold + 1):
        leading = interpolate({i: shares[i] for i in indices})[-1]
        miss = abs(int(leading * prod(j - i for i, j in combinations(indices, 2))))
        if multiple := round(Fraction(4 * miss, n)):
            total = n + 1 - 4 * miss // multiple  # p + q
            factor = (total + isqrt(abs(total**2 - 4 * n))) // 2
            if n % factor == 0:
                return factor
    return None


def factor_from_drill(keys, drill, shares):
    """Under (2 of 3) and (2 of 3), three trustees predict the drill shares of position 2.1 up to a square root of 1."""
    key = keys.public_key
    exponent = 6 + key.n * (6 * shares["t2-2"] - 9 * shares["t1-1"] + 3 * shares["t1-3"])
    (posted,) = (one for one in drill.shares if (one.group, one.member) == (2, 1))
    for root, share in zip(map(key.read_number, drill.roots), posted.values, strict=True):
        factor = gcd(pow(root, exponent, key.n) - share.numbers(keys)[0], key.n)
        if 1 < factor < key.n:
            return factor
    return None


def largest_coalitions(deal):
    """Yield the shares, by group and index, of everybody but enough members of one group to prevent a quorum."""
    everything = {g: shares_of(deal, g) for g in range(1, len(deal.record.groups) + 1)}
    for g, group in enumerate(deal.record.groups, 1):
        for indices in combinations(everything[g], group.threshold - 1):
            yield everything | {g: {i: everything[g][i] for i in indices}}


@pytest.mark.parametrize("shapes", [*POLICIES, [(20, 20), (19, 20)]], ids=str)
def test_shares_of_several_groups_lie_on_integer_polynomials_that_hide_their_constants(shapes):
    deal, (key, p, q) = dealt(shapes), factored_key()
    order, summands = int(p // 2 * (q // 2)), []
    for g, (threshold, _) in enumerate(shapes, 1):
        coefficients = interpolate(shares_of(deal, g))
        assert not any(coefficients[threshold:])
        assert all(coefficient.denominator == 1 for coefficient in coefficients)
        assert all(2 ** (512 + 160) < one < 2 ** (512 + 208) for one in coefficients[1:threshold])
        assert len(set(coefficients[:threshold])) == threshold
        assert coefficients[0] % deal.record.clearing == 0
        summands.append(coefficients[0] // deal.record.clearing)
    assert all(order >> 48 < summand < order for summand in summands)
    assert len(set(summands)) == len(shapes)
    assert deal.record.clearing * sum(summands) * key.n % order == 1
    assert deal.record.share_bits == 512 + 320
    for share in deal.shares.values():
        assert share.secret < 2 ** (512 + 291)
        verify_key_share(deal.record, share)


@pytest.mark.parametrize("shapes", POLICIES[:-1], ids=str)
def test_no_largest_coalition_finds_a_factor_in_its_spare_shares(shapes):
    for deal in (dealt(shapes) for _ in range(8)):
        n = int(deal.record.public_key.n)
        for coalition in largest_coalitions(deal):
            assert deal.record.still_needed(f"t{g}-{i}" for g, held in coalition.items() for i in held)
            for g, (threshold, _) in enumerate(shapes, 1):
                assert factor_from_spare_share(n, coalition[g], threshold) is None


def test_coalition_finds_no_factor_in_the_drill():
    for deal in (dealt([(2, 3), (2, 3)]) for _ in range(6)):
        shares = {name: share.secret for name, share in deal.shares.items()}
        assert factor_from_drill(deal.record, run_drill(deal), shares) is None


def test_three_delegates_factor_a_stored_key_of_release_44e14316(tmp_path):
    codes = json.loads((unpack_exposed_keys(tmp_path) / "codes.json").read_text())
    keys, shares = KeyRecord.from_bytes((tmp_path / "open/record/keys.json").read_bytes()), {}
    for name in ("moreau", "petit", "roux"):
        file = KeyShareFile.from_bytes((tmp_path / f"open-shares/{name}.share").read_bytes())
        share = open_key_share(keys, file, codes[name])
        shares[share.position.member] = int(share.secret)
    assert factor_from_spare_share(int(keys.public_key.n), shares, 2).bit_length() == 256


def test_three_trustees_factor_a_stored_key_of_release_44e14316_from_its_drill(tmp_path):
    folder = unpack_exposed_keys(tmp_path) / "two-of-three-twice"
    keys = KeyRecord.from_bytes((folder / "keys.json").read_bytes())
    drill = Drill.from_bytes((folder / "drill.json").read_bytes())
    assert (
        factor_from_drill(keys, drill, json.loads((folder / "shares.json").read_text())).bit_length() == 256
    )


def test_key_for_one_group_keeps_the_short_shares_that_earlier_clients_accept():
    deal, (_, p, q) = dealt([(3, 5)]), factored_key()
    assert deal.record.share_bits == 512
    assert max(shares_of(deal, 1).values()) < p // 2 * (q // 2)
    with pytest.raises(VerificationError) as refusal:
        verify_key_record(deal.record.replace(share_bits=512 + 320), draft_with_groups((3, 5)))
    assert refusal.value.check == "KEY-7"
