# SPDX-License-Identifier: GPL-3.0-or-later
"""Random elections, from ballots to verified record: the counts are those of a plaintext count.

The sums are decrypted by `phe` too, given the factors of the key, which this test catches from the dealer.
"""

from __future__ import annotations

from collections import Counter

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.paillier_phe_wrapper import decrypt_integer
from evote._core.crypto.safe_prime_generation import safe_prime_pair
from evote._core.manifest.roll_commitment import total_weight
from evote._core.manifest.small_unit_merging import merge_small_units
from evote._core.record.tally import Sum
from support import simulator
from support.simulator import World, contest, draft, sealed_manifest


@pytest.fixture(scope="module")
def factors():
    """Deal the key of these tests anew and catch its factors."""
    caught: list[tuple[mpz, mpz]] = []

    def catch(bits, progress=None):
        caught.append(safe_prime_pair(bits, progress))
        return caught[-1]

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("evote.keys.dealer.safe_prime_pair", catch)
        made = simulator._dealt.__wrapped__("toy-512", simulator.sample_key_policy(), "TEST")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(simulator, "_dealt", lambda *_: made)
        yield caught[-1]


@st.composite
def elections(strategy):
    """Return contests (id -> lists, sections, seats), a minimum, votes (unit, choice, weight), if weights are sealed."""
    contests, votes = {}, []
    for number in range(strategy(st.integers(1, 3))):
        name = f"c{number}"
        lists = strategy(st.integers(1, 6))
        sections = [f"s{place}" for place in range(strategy(st.integers(1, 3)))]
        contests[name] = (lists, sections, strategy(st.integers(1, 7)))
        choices = st.sampled_from(["blank", *(chr(ord("a") + place) for place in range(lists))])
        vote = st.tuples(
            st.sampled_from([f"{name}-{one}" for one in sections]), choices, st.sampled_from([1, 1, 1, 2, 7])
        )
        votes += strategy(st.lists(vote, max_size=4))
    return contests, strategy(st.integers(1, 3)), votes, strategy(st.booleans())


def weights_of(votes, unit: str) -> Counter[int]:
    """Return how many of these votes a unit has of each weight."""
    return Counter(weight for where, _, weight in votes if where == unit)


def build(folder, contests, minimum, votes, sealed) -> World:
    plan = draft(
        tuple(
            contest(name, lists, seats=seats, sections=tuple(sections))
            for name, (lists, sections, seats) in contests.items()
        ),
        minimum=minimum,
    )
    people = {unit.id: Counter({1: 1}) + weights_of(votes, unit.id) for unit in plan.counting.units}
    rolls = people if sealed else {unit: (one.total(), total_weight(one)) for unit, one in people.items()}
    world = World(folder, sealed_manifest(plan, rolls))
    world.open()
    world.publish([world.encrypt(*vote) for vote in votes])
    world.close()
    return world


def plaintext_counts(world: World, votes) -> dict[str, tuple[int, ...]]:
    """Count in the clear: group of units -> counts by option."""
    manifest = world.election.manifest
    cast = {unit.id: weights_of(votes, unit.id) for unit in manifest.counting.units}
    if not manifest.seals_weights:
        cast = {unit: weights.total() for unit, weights in cast.items()}
    counts = {}
    for one in manifest.contests:
        options = ["blank", *(entry.id for entry in one.lists)]
        for group in merge_small_units(manifest, one.id, cast):
            inside = {unit.id for unit in group}
            weights = Counter()
            for unit, choice, weight in votes:
                weights[choice] += weight if unit in inside else 0
            counts[group[0].id] = tuple(weights[option] for option in options)
    return counts


def phe_counts(world: World, unit: str, factors) -> tuple[int, ...]:
    """Decrypt a published sum with the factors and take its counters apart."""
    total = world.record.read(f"sums/{unit}.json", Sum)
    key = world.election.key
    message = int(decrypt_integer(key, *factors, key.read_ciphertext(total.ciphertext)))
    bits = world.election.manifest.digit_bits(total.contest)
    options = world.election.manifest.contest(total.contest).options
    assert message >> (bits * options) == 0
    return tuple(message >> (bits * place) & ((1 << bits) - 1) for place in range(options))


def check_an_election(tmp_path_factory, factors, drawn) -> None:
    contests, minimum, votes, sealed = drawn
    world = build(tmp_path_factory.mktemp("e") / "w", contests, minimum, votes, sealed)
    outcome = world.tally()
    expected = plaintext_counts(world, votes)
    assert {unit: result.counts for unit, result in outcome.results.items()} == expected
    assert {unit: phe_counts(world, unit, factors) for unit in expected} == expected
    for name, seats in outcome.seats.items():
        columns = [counts for unit, counts in expected.items() if unit.startswith(f"{name}-")]
        blank, *lists = (sum(column) for column in zip(*columns, strict=True))
        assert (seats.blank, [one.votes for one in seats.lists]) == (blank, lists)
    report = world.audit()
    assert report.failures == []
    assert report.verified


def elections_of(many: int):
    """Return a decorator that runs a test over so many random elections."""
    checks = [HealthCheck.function_scoped_fixture, HealthCheck.too_slow, HealthCheck.data_too_large]
    drawing = settings(max_examples=many, deadline=None, suppress_health_check=checks)
    return lambda test: drawing(given(drawn=elections())(test))


@elections_of(4)
def test_tally_matches_plaintext_count_in_a_few_random_elections(tmp_path_factory, factors, drawn) -> None:
    check_an_election(tmp_path_factory, factors, drawn)


@pytest.mark.e2e
@elections_of(12)
def test_tally_matches_plaintext_count_in_random_elections(tmp_path_factory, factors, drawn) -> None:
    check_an_election(tmp_path_factory, factors, drawn)


@pytest.mark.exhaustive
@elections_of(500)
def test_tally_matches_plaintext_count_in_many_random_elections(tmp_path_factory, factors, drawn) -> None:
    check_an_election(tmp_path_factory, factors, drawn)
