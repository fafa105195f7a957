# SPDX-License-Identifier: GPL-3.0-or-later
"""WGT: no unit, weight or minimum singles anybody out unless the bureau accepts it openly."""

from __future__ import annotations

from collections import Counter

import pytest

from evote.errors import EncodingError, ParameterError
from evote.manifest import CountingPlan, Manifest, Unit, WeightCount, verify_manifest
from evote.manifest.company import name_few
from evote.manifest.plan import join_small_rolls, keeps_plan
from support.simulator import contest, draft, drawn, sealed_manifest


def sealed(people, *, minimum=3, accept_small=False, sections=("x", "y"), **plan) -> Manifest:
    one = drawn(contest("one", sections=sections, accept_small=accept_small))
    return sealed_manifest(draft((one,), minimum=minimum, **plan), people)


def refused(manifest: Manifest) -> str:
    with pytest.raises(ParameterError) as caught:
        verify_manifest(manifest)
    return caught.value.check


LONE = {"one-x": Counter({1: 9}), "one-y": Counter({1: 2})}
RARE = {"one-x": Counter({1: 9, 4: 2}), "one-y": Counter({1: 9})}
GOOD = {"one-x": Counter({1: 9, 4: 3}), "one-y": Counter()}


@pytest.mark.parametrize(("people", "check"), [(LONE, "WGT-7"), (RARE, "WGT-1")])
def test_few_people_are_refused_unless_the_bureau_accepts_them(people, check) -> None:
    assert refused(sealed(people)) == check
    verify_manifest(sealed(people, accept_small=True))
    verify_manifest(sealed(GOOD))


def test_a_real_election_needs_a_minimum_that_hides_somebody() -> None:
    people = {"one-x": Counter({1: 9}), "one-y": Counter({1: 9})}
    real = {"mode": "REAL", "parameters": "evote-3072"}
    assert refused(sealed(people, minimum=4, **real)) == "WGT-8"
    verify_manifest(sealed(people, minimum=5, **real))
    verify_manifest(sealed(people, minimum=1, accept_small=True, **real))
    verify_manifest(sealed(people, minimum=1))


def test_what_was_sealed_before_weights_were_is_read_as_ever() -> None:
    old = sealed({"one-x": (9, 20), "one-y": (2, 2)}, minimum=3)
    verify_manifest(old)
    assert b"weights" not in old.to_bytes()
    assert Manifest.from_bytes(old.to_bytes()) == old


@pytest.mark.parametrize(
    "weights",
    [
        ((1, 9),),
        ((1, 9), (4, 3), (5, 1)),
        ((4, 3), (1, 9)),
        ((1, 8), (1, 1), (4, 3)),
        ((1, 10), (4, 2)),
    ],
)
def test_weights_are_in_order_and_add_up(weights) -> None:
    manifest = sealed(GOOD)
    first, second = manifest.roll
    wrong = first.replace(weights=tuple(WeightCount.make(weight=a, voters=b) for a, b in weights))
    assert refused(manifest.replace(roll=(wrong, second))) == "MAN-12"


@pytest.mark.parametrize("version", [1, 2])
def test_a_version_has_its_own_fields_and_no_other(version) -> None:
    other = sealed(GOOD if version == 1 else {"one-x": (9, 20), "one-y": (2, 2)})
    data, own, its = other.to_bytes(), b'"version":%d,' % version, b'"version":%d,' % (3 - version)
    before, _, after = data.rpartition(its)
    with pytest.raises(EncodingError) as caught:
        Manifest.from_bytes(before + own + after)
    assert caught.value.check == "ENC-5"


# Joining small units before the sealing


def plan_of(*units: tuple[str, str], minimum: int = 3, accept_small: bool = False):
    sections = tuple(name for name, _ in units)
    made = tuple(Unit.make(id=a, contest="one", sections=(a,), merge_into=b) for a, b in units)
    base = draft((contest("one", sections=sections, accept_small=accept_small),))
    return base.replace(counting=CountingPlan.make(minimum=minimum, units=made))


def joined(plan, **voters: int) -> list[tuple[tuple[str, ...], str]]:
    found = join_small_rolls(plan, voters)
    assert keeps_plan(plan.replace(counting=found), plan)
    return [(unit.sections, unit.merge_into) for unit in found.units]


def test_a_small_unit_is_counted_with_its_target() -> None:
    plan = plan_of(("a", "b"), ("b", "c"), ("c", ""))
    assert joined(plan, a=9, b=9, c=9) == [(("a",), "b"), (("b",), "c"), (("c",), "")]
    assert joined(plan, a=2, b=9, c=9) == [(("a", "b"), "c"), (("c",), "")]
    assert joined(plan, a=9, b=2, c=9) == [(("a",), "b"), (("b", "c"), "a")]
    assert joined(plan, a=1, b=1, c=9) == [(("a", "b", "c"), "")]


def test_an_empty_unit_tells_of_nobody_and_stays() -> None:
    assert len(joined(plan_of(("a", "b"), ("b", "")), a=0, b=9)) == 2


def test_the_bureau_can_keep_small_units_openly() -> None:
    assert len(joined(plan_of(("a", "b"), ("b", ""), accept_small=True), a=1, b=9)) == 2


def test_joined_units_can_be_sealed() -> None:
    """Two units that name each other leave no target beside the one that never had any."""
    plan = plan_of(("a", "b"), ("b", "a"), ("c", ""))
    assert joined(plan, a=2, b=9, c=9) == [(("a", "b"), "c"), (("c",), "")]
    people = {"a": Counter({1: 11}), "c": Counter({1: 9})}
    found = join_small_rolls(plan, {"a": 2, "b": 9, "c": 9})
    verify_manifest(sealed_manifest(plan.replace(counting=found), people))


def test_another_plan_is_not_taken_for_a_joined_one() -> None:
    plan = plan_of(("a", "b"), ("b", "c"), ("c", ""))
    for other in (
        plan_of(("a", "b"), ("b", "c"), ("c", ""), minimum=4),
        plan_of(("a", "c"), ("b", "c"), ("c", "")),
        plan_of(("b", "c"), ("a", "b"), ("c", "")),
    ):
        assert not keeps_plan(plan, other)


# Saying it


def test_few_people_are_named_and_many_of_them_counted() -> None:
    plan = plan_of(*((f"u{number}", "") for number in range(14)))
    roll = sealed_manifest(plan, {f"u{number}": Counter({1: 2}) for number in range(14)}).roll
    told = str(name_few(plan.counting.units, roll))
    assert told.startswith("u0 (2 voters), u1 (2 voters)")
    assert told.endswith("u9 (2 voters), and 4 more")


def test_a_weight_of_few_is_named_where_others_have_another_one() -> None:
    manifest = sealed({"one-x": Counter({1: 9, 4: 3}), "one-y": Counter({2: 5})})
    units = manifest.counting.units
    assert str(name_few(units, manifest.roll)) == "one-x, weight 4 (3 voters)"
    assert not name_few(units, manifest.roll, 3)
