# SPDX-License-Identifier: GPL-3.0-or-later
"""WGT: units, weights and minimums that could identify a voter need the bureau's explicit consent."""

from __future__ import annotations

from collections import Counter

import pytest

from evote._core.manifest.counting_plan import CountingPlan
from evote._core.manifest.roll_commitment import WeightCount
from evote._core.manifest.small_unit_merging import join_small_rolls, keeps_plan
from evote._core.manifest.validation import verify_manifest
from evote._core.manifest.voter_anonymity_check import describe_small_groups, verify_result_possible
from evote.errors import EncodingError, ParameterError
from evote.manifest import Manifest, MostVotesRule, QuestionContest, Unit
from support.questions import question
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
def test_small_counting_unit_or_rare_vote_weight_is_rejected_unless_explicitly_allowed(people, check) -> None:
    assert refused(sealed(people)) == check
    verify_manifest(sealed(people, accept_small=True))
    verify_manifest(sealed(GOOD))


def real(one, voters: int) -> Manifest:
    plan = draft((one,), minimum=5, mode="REAL", parameters="evote-3072")
    return sealed_manifest(plan, {"one-all": Counter([1] * voters)})


@pytest.mark.parametrize("voters", [1, 4])
def test_real_contest_with_fewer_electors_than_the_minimum_needs_consent(voters) -> None:
    """SUM-2"""
    with pytest.raises(ParameterError, match="could never have a result") as caught:
        verify_result_possible(real(contest("one", accept_small=False), voters))
    assert caught.value.check == "SUM-2"
    verify_result_possible(real(contest("one", accept_small=True), voters))


@pytest.mark.parametrize("voters", [0, 5])
def test_real_contest_with_no_electors_or_just_enough_needs_no_consent(voters) -> None:
    verify_result_possible(real(contest("one", accept_small=False), voters))


def test_small_real_contest_without_candidates_needs_no_consent() -> None:
    vacant = question([1], options=(), result=MostVotesRule.make(seats=1, tie_rule=["oldest-candidate"]))
    one = QuestionContest.of_questions("One", [vacant]).replace(id="one", accept_small=False)
    verify_result_possible(real(one, 4))


def test_real_election_rejects_anonymity_minimum_below_five() -> None:
    people = {"one-x": Counter({1: 9}), "one-y": Counter({1: 9})}
    real = {"mode": "REAL", "parameters": "evote-3072"}
    assert refused(sealed(people, minimum=4, **real)) == "WGT-8"
    verify_manifest(sealed(people, minimum=5, **real))
    verify_manifest(sealed(people, minimum=1, accept_small=True, **real))
    verify_manifest(sealed(people, minimum=1))


def test_legacy_manifest_without_weight_counts_still_verifies() -> None:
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
def test_unsorted_or_inconsistent_roll_weight_counts_are_rejected(weights) -> None:
    manifest = sealed(GOOD)
    first, second = manifest.roll
    wrong = first.replace(weights=tuple(WeightCount.make(weight=a, voters=b) for a, b in weights))
    assert refused(manifest.replace(roll=(wrong, second))) == "MAN-12"


@pytest.mark.parametrize("version", [1, 2])
def test_manifest_with_fields_of_other_version_is_rejected(version) -> None:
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


def test_counting_unit_with_too_few_voters_is_merged_into_designated_unit() -> None:
    plan = plan_of(("a", "b"), ("b", "c"), ("c", ""))
    assert joined(plan, a=9, b=9, c=9) == [(("a",), "b"), (("b",), "c"), (("c",), "")]
    assert joined(plan, a=2, b=9, c=9) == [(("a", "b"), "c"), (("c",), "")]
    assert joined(plan, a=9, b=2, c=9) == [(("a",), "b"), (("b", "c"), "a")]
    assert joined(plan, a=1, b=1, c=9) == [(("a", "b", "c"), "")]


def test_counting_unit_without_voters_is_not_merged() -> None:
    assert len(joined(plan_of(("a", "b"), ("b", "")), a=0, b=9)) == 2


def test_small_counting_units_stay_unmerged_if_manifest_allows_small_counts() -> None:
    assert len(joined(plan_of(("a", "b"), ("b", ""), accept_small=True), a=1, b=9)) == 2


def test_manifest_with_merged_small_units_verifies() -> None:
    """Two units that name each other leave no target beside the one that never had any."""
    plan = plan_of(("a", "b"), ("b", "a"), ("c", ""))
    assert joined(plan, a=2, b=9, c=9) == [(("a", "b"), "c"), (("c",), "")]
    people = {"a": Counter({1: 11}), "c": Counter({1: 9})}
    found = join_small_rolls(plan, {"a": 2, "b": 9, "c": 9})
    verify_manifest(sealed_manifest(plan.replace(counting=found), people))


def test_altered_counting_plan_is_not_accepted_as_merge_of_original() -> None:
    plan = plan_of(("a", "b"), ("b", "c"), ("c", ""))
    for other in (
        plan_of(("a", "b"), ("b", "c"), ("c", ""), minimum=4),
        plan_of(("a", "c"), ("b", "c"), ("c", "")),
        plan_of(("b", "c"), ("a", "b"), ("c", "")),
    ):
        assert not keeps_plan(plan, other)


# Saying it


def test_small_counting_unit_warning_lists_ten_units_and_number_of_others() -> None:
    plan = plan_of(*((f"u{number}", "") for number in range(14)))
    roll = sealed_manifest(plan, {f"u{number}": Counter({1: 2}) for number in range(14)}).roll
    told = str(describe_small_groups(plan.counting.units, roll))
    assert told.startswith("u0 (2 voters), u1 (2 voters)")
    assert told.endswith("u9 (2 voters), and 4 more")


def test_rare_vote_weight_warning_names_only_counting_units_with_mixed_weights() -> None:
    manifest = sealed({"one-x": Counter({1: 9, 4: 3}), "one-y": Counter({2: 5})})
    units = manifest.counting.units
    assert str(describe_small_groups(units, manifest.roll)) == "one-x, weight 4 (3 voters)"
    assert not describe_small_groups(units, manifest.roll, 3)
