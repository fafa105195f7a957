# SPDX-License-Identifier: GPL-3.0-or-later
"""The reduction of the secrecy proof makes a whole election from n and y, and the library's verifier accepts it."""

from __future__ import annotations

import sys
from contextlib import suppress
from dataclasses import replace
from functools import cache
from itertools import combinations, count, islice, product
from random import Random
from types import ModuleType

import pytest

from evote import Choice
from evote._core.crypto import fiat_shamir_transcript
from evote._core.crypto.big_integer_arithmetic import is_prime, jacobi, mpz
from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.crypto.fixed_base_exponentiation import base_table
from evote._core.crypto.paillier_public_key import PublicKey, verification_base
from evote._core.params import parameter_set
from evote._core.proofs.modulus_certificate import prove_modulus
from evote._core.protocol.drill_verification import verify_drill
from evote._core.record.key_verification import verify_key_record
from evote.errors import InvalidBallot, InvalidProof, ProtocolError
from evote.keys.dealer import deal_from_primes
from evote.manifest import Contest, toy_draft
from proofs.secrecy.__main__ import main
from proofs.secrecy.adversary import FOREIGN_BALLOTS, ScriptedAdversary, Target
from proofs.secrecy.ballots import plaintexts
from proofs.secrecy.game import Coalition, NotCovered, SimulationError, TrusteeGroup
from proofs.secrecy.oracle import Oracle, Query
from proofs.secrecy.polynomials import simulate_sharings
from proofs.secrecy.reduction import Simulation, reduction
from proofs.secrecy.residuosity import Challenger
from proofs.secrecy.verification import verified_result
from support.questions import contest, judgment, question, ranking

pytestmark = pytest.mark.proofs
SMALL_ORDER = 101


def coalition(*groups: tuple, old_deal: bool = False) -> Coalition:
    return Coalition([TrusteeGroup(*group) for group in groups], old_deal)


TARGETS = {
    "lists": Target(
        Contest.of_lists("Vote", {"X": ["Ann"], "Y": ["Bob"]}, seats=1), (Choice.list("x"), Choice.blank())
    ),
    "one mark": Target(contest(question([0, 0])), (Choice.list("o1"), Choice.list("o2"))),
    "pages": Target(contest(question([0] * 70)), (Choice.list("o2"), Choice.list("o70"))),
    "marks": Target(
        contest(question([0] * 3, most=2)), (Choice.answers({"q": ["o1", "o2"]}), Choice.blank())
    ),
    "strike-outs": Target(
        contest(question([2, 2], strike=True)), (Choice.list("o1", struck=[1]), Choice.list("o2"))
    ),
    "ranking": Target(contest(ranking(3)), (Choice.ranking(["o3", "o1", "o2"]), Choice.ranking(["o2"]))),
    "judgment": Target(contest(judgment(2)), (Choice.grades({"o1": "Good"}), Choice.blank())),
    "two questions": Target(
        contest(question([0, 0], "a"), question([0, 0], "b")),
        (Choice.answers({"a": ["o1"], "b": ["o2"]}), Choice.answers({"a": ["o2"], "b": "blank"})),
    ),
}
ADVERSARY = ScriptedAdversary(coalition((2, 3, (2,))), lambda _: [TARGETS["lists"]])
DELEGATES = coalition((1, 2), (2, 4, (1, 2, 3, 4)))
TWO_AND_ONE = coalition((2, 3, (1, 3)), (2, 3, (2,)))
COVERED = {
    "all delegates": ("a", DELEGATES),
    "1.1, 1.3 and 2.2": ("a", TWO_AND_ONE),
    "three groups, far from a quorum": ("a", coalition((1, 1, (1,)), (3, 4, (4,)), (2, 2))),
    "one group": ("b", coalition((3, 5, (2, 4)))),
    "one group, far from a quorum": ("b", coalition((4, 5, (3,)))),
    "no trustee": ("b", coalition((2, 3))),
    "old deal, both officers": ("b", coalition((1, 2, (1, 2)), (2, 4, (3,)), old_deal=True)),
    "old deal, all of 3 of 3": ("b", coalition((3, 3, (1, 2, 3)), (2, 3, (2,)), old_deal=True)),
    "old deal, two short groups": ("b", coalition((2, 3, (3,)), (3, 4, (2,)), old_deal=True)),
    "old deal, two delegates": ("c", coalition((1, 2), (2, 4, (1, 4)), old_deal=True)),
    "old deal, three groups": ("c", coalition((2, 3), (2, 3, (1, 3)), (1, 1), old_deal=True)),
}


@cache
def challenger(safe: bool = True) -> Challenger:
    """Unsafe primes are 3 modulo 4, and both have elements of a small odd order."""
    coins, step = Random(1), 4 * SMALL_ORDER
    if safe:
        return Challenger.generate(coins)
    candidates = (mpz(coins.randrange(3 << 254, 1 << 256) // step * step + step // 2 + 1) for _ in count())
    return Challenger(*islice(filter(is_prime, candidates), 2))


def twist(safe: bool) -> int:
    """An element of small order with the Jacobi symbol -1, so no power of H. It takes the factors to find one."""
    factors, n = challenger(safe), challenger(safe).n
    odd_order = n * (factors.p // 2) * (factors.q // 2)
    unit = next(x for x in count(2) if jacobi(x, n) == -1)
    element = pow(unit, odd_order if safe else odd_order // SMALL_ORDER**2, n * n)
    assert (pow(element, 2, n * n) == 1) == safe
    return element


def simulate(adversary=ADVERSARY, *, safe=True, residue=True, beta=0, **options) -> Simulation:
    factors = challenger(safe)
    return reduction(factors.n, factors.challenge(Random(2), residue=residue), beta, adversary, **options)


@pytest.mark.sample(
    "ranking-unsafe-uniform",
    "pages-safe-residue",
    "marks-safe-uniform",
    "strike-outs-safe-residue",
    "judgment-unsafe-uniform",
    "lists-safe-residue",
)
@pytest.mark.parametrize(
    ("kind", "primes", "y"),
    [
        *product(TARGETS, ["safe"], ["residue"]),
        *product(TARGETS, ["unsafe"], ["uniform"]),
        ("marks", "safe", "uniform"),
        ("marks", "unsafe", "residue"),
    ],
)
def test_verifier_accepts_every_kind_of_plan(kind: str, primes: str, y: str) -> None:
    safe, residue = primes == "safe", y == "residue"
    target, beta = TARGETS[kind], (list(TARGETS).index(kind) + safe) % 2
    adversary = replace(ADVERSARY, targets=lambda _: [target], twist=twist(safe))
    simulation = simulate(adversary, safe=safe, residue=residue, beta=beta)

    assert len(verified_result(simulation).openings) == (2 if kind == "pages" else 1)
    assert simulation.foreign_ballots == FOREIGN_BALLOTS
    election, ballots = simulation.box.election, simulation.box.ballots
    answers = [plaintexts(election.plan(target.contest.id), answer) for answer in target.answers]
    for ballot, number in ((ballots[0], beta), (ballots[-1], 1 - beta)):
        held = [challenger(safe).decrypt(c) for c in ballot.ciphertext_numbers(election.key)]
        assert [held == answer for answer in answers] == [residue and number == i for i in (0, 1)]


@pytest.mark.parametrize("name", COVERED)
def test_verifier_accepts_the_view_of_a_covered_coalition(name: str) -> None:
    case, covered = COVERED[name]
    assert covered.coverage()[0] == case
    simulation = simulate(replace(ADVERSARY, coalition=covered), residue=False)
    assert verified_result(simulation).openings
    assert len(simulation.view.shares) == sum(len(group.held) for group in covered.groups)


def test_verifier_accepts_weights_two_drills_and_contests_chosen_after_the_key() -> None:
    def targets(record):
        second = TARGETS[Random(record.digest()).choice(["marks", "judgment"])]
        return [
            TARGETS["lists"],
            second._replace(contest=second.contest.replace(title=record.digest().hex())),
        ]

    simulation = simulate(replace(ADVERSARY, targets=targets, weight=3, drills=2), residue=False)
    assert len(verified_result(simulation).openings) == len(simulation.view.drills) == 2
    assert {ballot.weight for ballot in simulation.box.ballots} == {1, 3}


def test_view_for_a_uniform_y_is_independent_of_beta() -> None:
    """Step 5: dividing y by g^(1/2) permutes the units, and turns the game for 1 into the game for 0."""
    n, y = challenger().n, challenger().challenge(Random(3), residue=False)

    def seen(y, beta):
        made = reduction(n, y, beta, ADVERSARY)
        documents = made.view.record, *made.view.drills, *made.box.ballots, *made.decryption_shares
        return [one.digest() for one in documents], [share.secret for share in made.view.shares.values()]

    assert seen(y, 0) == seen(y * (1 + n // 2 * n) % n**2, 1) != seen(y, 1)


@pytest.mark.parametrize("covered", [ADVERSARY.coalition, DELEGATES], ids=["one group", "two groups"])
def test_simulated_key_has_the_dealers_certificate_and_sizes(covered: Coalition) -> None:
    """The verifier would also accept other square roots and shorter shares, which an adversary could tell apart."""
    simulation, factors = simulate(replace(ADVERSARY, coalition=covered)), challenger()
    record = simulation.view.record
    with simulation.oracle.installed():
        assert record.modulus_certificate == prove_modulus(record.public_key, factors.p, factors.q)
    deal = deal_from_primes(
        toy_draft(TARGETS["lists"].contest).replace(policy=covered.policy), factors.p, factors.q
    )
    assert record.share_bits == deal.record.share_bits
    for trustee, share in simulation.view.shares.items():
        assert abs(share.secret.bit_length() - deal.shares[trustee].secret.bit_length()) < 80


def test_step_3_finds_polynomials_for_every_covered_coalition_of_two_small_groups() -> None:
    groups = [
        TrusteeGroup(t, k, held)
        for k in range(1, 4)
        for t, size in product(range(1, k + 1), range(k + 1))
        for held in combinations(range(1, k + 1), size)
    ]
    coins, cases = Random(4), set()
    for *pair, old_deal in product(groups, groups, (False, True)):
        tried = Coalition(pair, old_deal)
        is_quorum = all(len(held) >= t for t, _, held in pair)
        try:
            case, short = tried.coverage()
        except NotCovered:
            assert is_quorum or (old_deal and any(1 < t < k for t, k, _ in pair))
            continue
        assert not is_quorum
        sharings = simulate_sharings(int(challenger().n), tried, case, short, coins)
        assert sum(sharing.known[0] for sharing in sharings) == 0
        assert sum(sharing.unknown[0] for sharing in sharings) == 1
        cases.add(case)
    assert cases == {"a", "b", "c"}


@pytest.mark.parametrize(
    ("leaking", "short", "reasons"),
    [
        (DELEGATES, 0, {"b": "reducing", "c": "reducing"}),
        (TWO_AND_ONE, 1, {"b": "reducing", "c": "denominators"}),
    ],
    ids=["all delegates", "1.1, 1.3 and 2.2"],
)
def test_leaking_coalition_cannot_be_simulated_under_the_old_deal(
    leaking: Coalition, short: int, reasons: dict
) -> None:
    """The refusal is no mere caution: both ways to draw reduced shares often fail, and the new deal's never does."""
    old, n = replace(leaking, old_deal=True), int(challenger().n)
    with pytest.raises(NotCovered):
        simulate(replace(ADVERSARY, coalition=old))
    for case, reason in reasons.items():
        failures = 0
        for seed in range(100):
            simulate_sharings(n, leaking, "a", short, Random(seed))
            try:
                simulate_sharings(n, old, case, short, Random(seed))
            except SimulationError as error:
                failures += reason in str(error)
        assert failures > 25


@pytest.mark.parametrize("residue", [True, False], ids=["residue", "uniform"])
def test_unbalanced_box_does_not_open(residue: bool) -> None:
    simulation = simulate(replace(ADVERSARY, balanced=False), residue=residue)
    with pytest.raises(ProtocolError) as refusal:
        verified_result(simulation)
    assert refusal.value.check == "OPN-2"


def copying_in(runs: set[int]) -> ScriptedAdversary:
    """An adversary whose box holds a copy of an honest ballot in these runs; the first is 0."""
    numbers = count()

    class Copying(ScriptedAdversary):
        def fill_box(self, view, vote):
            box = super().fill_box(view, vote)
            return replace(box, ballots=[*box.ballots, box.ballots[0]]) if next(numbers) in runs else box

    return Copying(ADVERSARY.coalition, ADVERSARY.targets)


def test_box_with_a_copied_ballot_is_not_counted() -> None:
    with pytest.raises(InvalidBallot) as refusal:
        simulate(copying_in({0}))
    assert refusal.value.check == "BAL-4"


def test_lemma_1_passes_over_invalid_boxes_and_stops_at_its_limit() -> None:
    simulation = simulate(copying_in({1, 2, 3}))
    assert verified_result(simulation).openings
    assert simulation.further_runs >= 3 + FOREIGN_BALLOTS
    with pytest.raises(SimulationError, match="used up"):
        simulate(copying_in({1, 2, 3}), max_runs=simulation.further_runs - 1)


def test_simulated_key_and_drill_are_refused_under_sha_256() -> None:
    simulation = simulate()
    verified_result(simulation)  # the library must not remember this verdict
    with pytest.raises(InvalidProof) as refusal:
        verify_key_record(simulation.view.record, simulation.box.election.manifest)
    assert refusal.value.check == "MOD-7"
    with pytest.raises(InvalidProof):
        verify_drill(simulation.view.record, simulation.view.drills[0], trusting=True)


def toy_key() -> PublicKey:
    return PublicKey(parameter_set("toy-512"), challenger().n)


def test_oracle_leaves_no_trace_after_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    def bases():
        return {verification_base(toy_key(), 6), base_table(toy_key())(mpz(1))}

    before, loaded_late = bases(), ModuleType("evote.loaded_late")
    monkeypatch.setitem(sys.modules, loaded_late.__name__, loaded_late)
    with suppress(SimulationError), Oracle(toy_key(), lambda *_: mpz(2), "seed").installed():
        loaded_late.framed_digest = fiat_shamir_transcript.framed_digest
        assert bases().isdisjoint(before)
        raise SimulationError
    assert fiat_shamir_transcript.framed_digest is loaded_late.framed_digest is framed_digest
    assert bases() == before


def test_oracle_never_changes_an_answer() -> None:
    oracle, query = Oracle(toy_key(), lambda *_: None, "seed"), Query("evote/v1/selection", (b"input",))
    answer = oracle(*query)
    with pytest.raises(SimulationError):
        oracle.program(query, mpz(1))
    assert oracle(*query) == answer


def test_program_reports_acceptance_and_its_controls(capsys: pytest.CaptureFixture[str]) -> None:
    assert main([]) == 0
    output = capsys.readouterr().out
    assert output.count("accepted:") == 3
    assert "refused by OPN-2" in output
