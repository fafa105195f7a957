# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-14 and MAN-15: drawn order of candidate lists, and vote splits of joint lists."""

from __future__ import annotations

import pytest

from evote._core.manifest.ballot_options import MAX_UNION_PARTS, Partner
from evote._core.manifest.validation import undrawn, verify_drawn, verify_election, verify_manifest
from evote.errors import EncodingError, ParameterError, VerificationError
from evote.manifest import Contest, Manifest, drawn_by_hand
from support.forgery import refused
from support.simulator import ORIGIN, contest, draft, sealed_manifest

ONE = contest("one")


def drawn(order: str = "cab", one: Contest = ONE, **changes: object) -> Contest:
    """Return a contest with a drawing of an order; its lists stand as before."""
    subject = one.list_drawing(ORIGIN).replace(**changes)
    return one.replace(drawing=(drawn_by_hand(subject, tuple(order), ("Ada",), ""),))


def ordered(one: Contest, order: str) -> Contest:
    lists = {entry.id: entry for entry in one.lists}
    return one.replace(lists=tuple(lists[name] for name in order))


def check(one: Contest) -> None:
    verify_election(draft((one,)))


def test_candidate_lists_out_of_drawn_order_are_rejected() -> None:
    check(ordered(drawn("cab"), "cab"))
    for order in ("abc", "bac", "cba"):
        with refused(ParameterError, "MAN-14", "one"):
            check(ordered(drawn("cab"), order))


def test_candidate_list_added_or_removed_after_drawing_is_rejected() -> None:
    one = ordered(drawn("cab"), "cab")
    with refused(ParameterError, "MAN-14", "one"):
        check(one.replace(lists=one.lists[:2]))
    with refused(ParameterError, "MAN-14", "one"):
        check(one.replace(lists=one.lists[:1]))
    with refused(ParameterError, "MAN-14", "one"):
        check(one.replace(lists=(*one.lists, contest("one", lists=4).lists[3])))


@pytest.mark.parametrize(
    "changes", [{"contest": "two"}, {"origin": "other"}, {"purpose": "tie", "election": b"e" * 32}]
)
def test_list_order_using_drawing_of_lots_made_for_another_purpose_is_rejected(
    changes: dict[str, object],
) -> None:
    with refused(VerificationError, "LOT-1", "one"):
        check(ordered(drawn("cab", **changes), "cab"))


def real(*contests: Contest) -> Manifest:
    plan = draft(contests)
    return sealed_manifest(plan, {unit.id: (3, 3) for unit in plan.counting.units}).replace(mode="REAL")


def test_real_election_requires_drawn_list_order() -> None:
    alone = contest("two", lists=1)
    verify_drawn(real(ordered(drawn("cab"), "cab"), alone))
    assert list(undrawn(real(ONE, alone))) == ["one"]
    with refused(ParameterError, "MAN-14", "one"):
        verify_drawn(real(ONE, alone))
    verify_drawn(real(ONE).replace(mode="TEST"))
    verify_manifest(real(ONE).replace(mode="TEST"))


# Common lists


def common(*unions: tuple[str, int], one: Contest = ONE) -> Contest:
    partners = tuple(Partner.make(name=name, parts=parts) for name, parts in unions)
    return one.replace(lists=(one.lists[0].replace(unions=partners), *one.lists[1:]))


def test_joint_list_requires_two_distinct_unions() -> None:
    check(common(("X", 3), ("Y", 2), ("Z", 1)))
    check(common())
    with refused(ParameterError, "MAN-15", "one"):
        check(common(("X", 3)))
    with refused(ParameterError, "MAN-15", "one"):
        check(common(("X", 3), ("X", 2)))


@pytest.mark.parametrize("parts", [0, -1, MAX_UNION_PARTS + 1])
def test_joint_list_with_out_of_range_union_vote_share_is_rejected(parts: int) -> None:
    with pytest.raises(EncodingError) as caught:
        common(("X", parts), ("Y", 1))
    assert caught.value.check == "ENC-5"


def test_joint_list_splits_that_overflow_exact_fractions_are_rejected() -> None:
    """The least common multiple of all keys, times the votes, must be a number that the record can hold."""
    one = contest("one", lists=4)
    primes = (999_959, 999_961, 999_979)
    lists = tuple(
        entry.replace(unions=(Partner.make(name="X", parts=prime - 1), Partner.make(name="Y", parts=1)))
        for entry, prime in zip(one.lists, primes, strict=False)
    )
    check(one.replace(lists=(*lists[:2], *one.lists[2:])))
    with refused(ParameterError, "MAN-15", "one"):
        check(one.replace(lists=(*lists, *one.lists[3:])))
    two = one.replace(lists=(*lists[:2], *one.lists[2:]))
    with refused(ParameterError, "MAN-15", "one"):  # two keys are too many for a roll of this weight
        verify_manifest(sealed_manifest(draft((two,)), {"one-all": (10_000, 10_000)}))


def test_real_manifest_with_undrawn_list_order_is_rejected() -> None:
    def sealed(one: Contest) -> Manifest:
        return sealed_manifest(draft((one,), mode="REAL", parameters="evote-2048"), {"one-all": (5, 5)})

    verify_manifest(sealed(ordered(drawn(), "cab")))
    with pytest.raises(ParameterError) as caught:
        verify_manifest(sealed(ONE))
    assert caught.value.check == "MAN-14"
