# SPDX-License-Identifier: GPL-3.0-or-later
"""The library's participants post the bytes of the circle's simulator, and give its verdicts; weakened ones do not."""

from __future__ import annotations

from fractions import Fraction
from math import ceil, factorial, log2, prod
from random import Random

import pytest

from evote import Choice
from evote._core.crypto import replicated_sharing
from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote._core.crypto.replicated_sharing import AccessStructure, PrimeCandidates, ReplicatedShares
from evote._core.crypto.signing import SigningKey
from evote._core.params import COEFFICIENT_EXTRA_BITS
from evote._core.record.key_share import KeyShare
from evote.keys.dkg import protocol
from evote.keys.dkg.session_parameters import AbsentTrusteeKeys, Invitation
from evote.manifest import Contest, toy_draft
from proofs.circle_cheaters import Cheater
from proofs.secrecy import reduction
from proofs.secrecy.adversary import ScriptedAdversary, Target
from proofs.secrecy.circle_check import ACCEPTS, SMALL_PRIMES, CircleRun, Unexplained, check_circle
from proofs.secrecy.game import Coalition, NotCovered, TrusteeGroup
from proofs.secrecy.key import SimulatedKey
from proofs.secrecy.polynomials import Sharing, evaluate
from proofs.secrecy.verification import verified_result

pytestmark = pytest.mark.proofs
CONTEST = Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1)
TWO_OF_THREE, TWO_GROUPS = [(2, 3)], [(1, 2), (2, 4)]


def groups_of(shapes) -> Coalition:
    return Coalition([TrusteeGroup(*shape) for shape in shapes])


def run(shapes, cheaters, kind="", *, later=(), observers=0, absent=()) -> CircleRun:
    """Trustee i of group g is `tg-i`, and `shapes` has each group's threshold and size."""
    coins = Random(f"{shapes}{cheaters}{kind}{later}")
    away = [
        AbsentTrusteeKeys.of(
            one, EncryptionKey(coins.randbytes(32)), SigningKey.from_seed(coins.randbytes(32))
        )
        for one in absent
    ]
    draft = toy_draft(CONTEST).replace(policy=groups_of(shapes).policy)
    invitation = Invitation.of(draft, absent=away, observers=[f"Observer {i}" for i in range(observers)])
    return check_circle(
        invitation.replace(nonce=coins.randbytes(32)),
        cheaters,
        coins,
        later=later,
        deviation=Cheater(kind) if kind else None,
        rank=1 + (kind == "spoiled modulus"),
    )


CIRCLES = {
    "no cheater": (TWO_OF_THREE, [], {}),
    "2 of 3, the first": (TWO_OF_THREE, [1], {}),
    "2 of 3, the second": (TWO_OF_THREE, [2], {}),
    "2 of 3, the third": (TWO_OF_THREE, [3], {}),
    "3 of 3, and a share later": ([(3, 3)], [2], {"later": ["t1-3"]}),
    "an honest observer": ([(2, 2)], [1], {"observers": 1}),
    "a cheating observer": ([(2, 2)], [3], {"observers": 1, "later": ["t1-2"]}),
    "3 of 4, the chair": ([(3, 4)], [1], {"later": ["t1-3"]}),
    "3 of 4, two others": ([(3, 4)], [2, 4], {}),
    "3 of 5": ([(3, 5)], [1, 2], {}),
    "4 of 5": ([(4, 5)], [2, 5], {"later": ["t1-1"]}),
    "2 of 5": ([(2, 5)], [4], {}),
    "all delegates": (TWO_GROUPS, [3, 4, 5], {"later": ["t2-4"]}),
    "both officers": (TWO_GROUPS, [1, 2], {"later": ["t2-3"]}),
    "two groups of three": ([(2, 3), (2, 3)], [1, 3], {"later": ["t2-2"]}),
    "absent trustees": (TWO_GROUPS, [2], {"absent": ["t1-2", "t2-3", "t2-4"], "later": ["t2-3", "t2-4"]}),
    "20 of 20": (
        [(20, 20)],
        [1],
        {"absent": [f"t1-{i}" for i in range(4, 21)], "later": [f"t1-{i}" for i in range(3, 21)]},
    ),
    "4 of 7": ([(4, 7)], [1, 4, 7], {}),
    "5 of 8": ([(5, 8)], [2, 3, 5, 8], {}),
    "5 of 9": ([(5, 9)], [6, 7, 8, 9], {}),
}


@pytest.mark.sample("2 of 3, the first", "a cheating observer", "all delegates")
@pytest.mark.parametrize("circle", CIRCLES)
def test_honest_participants_post_the_simulated_bytes_and_accept(circle: str) -> None:
    shapes, cheaters, options = CIRCLES[circle]
    result = run(shapes, cheaters, **options)
    assert result.verdicts == {j: ACCEPTS for j in result.machines if j not in cheaters}
    assert result.record.public_key.n == result.planted.n


VERDICTS = {
    "spoiled modulus": {ACCEPTS},
    "negated roots": {ACCEPTS},
    "moved offset": {ACCEPTS},
    "false products": set(),  # the simulator gives up, and the others search on
    "wrong root": {"DKG-3"},
    "false m": {"DKG-4"},
    "false rho": {"DKG-4"},
    "false zeta": {"DKG-4"},
    "false theta": {"DKG-5"},
    "false offset": {"DKG-5"},
    "wrong subshare": {"DKG-6"},
    "other key": {"DKG-7"},
}


@pytest.mark.sample("spoiled modulus", "false m", "false rho", "false theta", "wrong subshare")
@pytest.mark.parametrize("kind", VERDICTS)
def test_simulator_gives_the_verdicts_on_a_deviation(kind: str) -> None:
    assert set(run(TWO_OF_THREE, [1], kind).verdicts.values()) == VERDICTS[kind]


@pytest.mark.exhaustive
@pytest.mark.parametrize("kind", VERDICTS)
def test_simulator_gives_the_verdicts_on_a_deviation_among_two_groups(kind: str) -> None:
    assert set(run(TWO_GROUPS, [3, 4, 5], kind).verdicts.values()) == VERDICTS[kind]


def test_key_that_is_accepted_with_a_false_theta_is_simulated_too() -> None:
    result = run([(3, 3)], [1], "repaired theta")
    assert (result.planted.tau, result.verdicts) == (2, {2: ACCEPTS, 3: ACCEPTS})


def test_quorum_cannot_be_simulated() -> None:
    with pytest.raises(NotCovered):
        run(TWO_OF_THREE, [1], later=["t1-2"])


SUMMAND, SHARES = ReplicatedShares.product_summand, ReplicatedShares.random_shares


def summand_with_one_mask(self, x, y, modulus, label, *rest):
    return SUMMAND(self, x, y, modulus, b"aq" if label == b"D" else label, *rest)


def shares_with_r_equal_to_a(self, label, *rest):
    return SHARES(self, b"a" if label == b"r" else label, *rest)


WEAKENED = {
    "short masks": (replicated_sharing, "_MASK_SLACK_BITS", -16, "out of its range"),
    "masks without slack": (replicated_sharing, "_MASK_SLACK_BITS", 0, "out of its range"),
    "short constants": (protocol, "_CONSTANT_EXTRA_BITS", -8, "out of its range"),
    "short coefficients": (protocol, "COEFFICIENT_EXTRA_BITS", -8, "out of its range"),
    "one mask twice": (ReplicatedShares, "product_summand", summand_with_one_mask, "other bytes"),
    "r equal to a": (ReplicatedShares, "random_shares", shares_with_r_equal_to_a, "other bytes"),
}


@pytest.mark.sample("short masks", "short constants", "short coefficients")
@pytest.mark.parametrize("weakness", WEAKENED)
def test_check_fails_on_a_weakened_library(weakness: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """The unweakened run is the case "2 of 3, the first" above."""
    *change, failure = WEAKENED[weakness]
    monkeypatch.setattr(*change)
    with pytest.raises(Unexplained, match=failure):
        run(TWO_OF_THREE, [1])


def simulated_trustees(result: CircleRun, coalition: set[str]) -> SimulatedKey:
    """Step F. With D in place of d, the circle's polynomials have the form K + d U of the dealer's step 3."""
    planted, record = result.planted, result.record
    key = SimulatedKey.__new__(SimulatedKey)
    key._key, key._units, key._delta, key.record = record.public_key, planted.units, planted.delta, record
    seats = zip(planted.invitation.participants, result.machines.values(), strict=True)
    key.signing_keys = {one.trustee: machine.signing_key for one, machine in seats if one.trustee}
    key._sharings = []
    for g, unknown in enumerate(planted.unknown):
        known = [
            int(sum(f[g][k] for f in planted.polynomials.values())) - int(planted.stand_in) * u
            for k, u in enumerate(unknown)
        ]
        known[0] += int(planted.offset) * (g == 0)
        key._sharings.append(Sharing(known, unknown))
    key.shares = {
        member.id: KeyShare(
            *record.trustee(member.id),
            mpz(int(evaluate(key._sharings[g - 1].known, member.index))),
            key.signing_keys[member.id],
        )
        for g, member in planted.invitation.policy.members
        if member.id in coalition
    }
    return key


@pytest.mark.sample("3 of 3, and a share later")
@pytest.mark.parametrize(
    "circle", ["3 of 3, and a share later", "an honest observer", "3 of 5", "both officers"]
)
def test_verifier_accepts_an_election_under_the_simulated_key(
    circle: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    shapes, cheaters, options = CIRCLES[circle]
    result = run(shapes, cheaters, **options)
    participants = result.planted.invitation.participants
    coalition = {*options.get("later", ()), *(participants[j - 1].trustee for j in cheaters)}
    monkeypatch.setattr(reduction, "SimulatedKey", lambda *_: simulated_trustees(result, coalition))
    target = Target(CONTEST, (Choice.list("blue"), Choice.list("green")))
    adversary = ScriptedAdversary(groups_of(shapes), lambda _: [target])
    simulation = reduction.reduction(result.planted.n, result.residue, 1, adversary)
    assert simulation.view.record.ceremony == "distributed"
    verified_result(simulation)


def test_cheaters_know_as_many_bits_of_a_prime_as_the_proof_says() -> None:
    def known_bits(size: int) -> int:
        structure = AccessStructure(size)
        free_bits, sets = (
            PrimeCandidates(ReplicatedShares(structure, 1, {}), 2048)._free_bits,
            structure.tolerated_sets,
        )
        residues = min(prod(prime - 2 for prime in SMALL_PRIMES[i :: len(sets)]) for i in range(len(sets)))
        return ceil(1024 - free_bits - log2(residues))

    assert [known_bits(size) for size in range(3, 10)] == [94, 105, 122, 127, 133, 133, 134]


def test_lengths_of_the_deal_give_the_bounds_of_step_e() -> None:
    """All numbers are in units of 2^|n|, for the largest circle and the largest group."""
    sets, delta, constant = (
        len(AccessStructure(9).tolerated_sets),
        factorial(20),
        protocol._CONSTANT_EXTRA_BITS,
    )
    distance = Fraction(sets, 2**constant) + Fraction(19 * delta * sets, 2**COEFFICIENT_EXTRA_BITS)
    assert distance < Fraction(1, 2**135)
    honest = sets * (delta * 2**constant + sum(2**COEFFICIENT_EXTRA_BITS * 20**k for k in range(1, 20)))
    assert honest < 2 ** (320 - 22)
    assert honest + 9 * 2 ** (320 - protocol._SUBSHARE_MARGIN_BITS) + 2**256 < 2**320
