# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-16 and SEA-19 to SEA-22: mandates, motions, the unions' audience, and notes on earlier rules."""

from __future__ import annotations

from collections import Counter
from fractions import Fraction
from itertools import count
from types import SimpleNamespace

import pytest

from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.ballot_options import Partner
from evote._core.manifest.threshold import HALF, NOTHING
from evote._core.protocol.outcome_derivation import counting_order, derive_outcome
from evote._core.protocol.sum_verification import ContestCount
from evote._core.seats.elected_candidates import double_mandates, elected_places, passed_over_places
from evote._core.seats.majority_and_motion_results import majority_of, motion_result
from evote._core.seats.trade_union_vote_shares import union_audience
from evote.errors import ParameterError
from evote.manifest import MostVotesRule, Option, Threshold
from evote.office.documents.formatting import rounded_percent
from evote.verify.report_notes import outdated_rule_notes
from support.forgery import refused
from support.questions import contest, named, question
from support.simulator import draft, sealed_manifest

RULE = question([1], strike=True).result.replace(quorum=HALF)


def college(id, lists, seats=2, rule=RULE, **fields):
    """Return a contest whose lists are given as name -> candidates, each a letter; they get younger in that order."""
    ranks = count(1)
    options = [
        Option.make(
            id=name.lower(), name=name, candidates=[{"name": one, "age_rank": next(ranks)} for one in people]
        )
        for name, people in lists.items()
    ]
    asked = question([1], strike=True).replace(options=options, result=rule.replace(seats=seats))
    return contest(asked, id=id).replace(**fields)


def counting(*votes, registered=12, blank=0, version=3):
    """Return manifest and outcomes, given each contest with the votes of its options, or None if it is withheld."""
    plan = draft([one for one, _ in votes])
    people = {unit.id: Counter({1: registered}) for unit in plan.counting.units}
    manifest = sealed_manifest(plan, people).replace(version=version)
    election, counts, outcomes = SimpleNamespace(id=bytes(32), manifest=manifest), [], {}
    for one, given in votes:
        numbers = given or (0,) * len(one.questions[0].options)
        counts.append(
            ContestCount(one, (QuestionCount(blank, sum(numbers), numbers),), registered, given is None)
        )
    for one in counting_order(counts, outcomes):
        outcomes[one.contest.id] = derive_outcome(election, one, {}, outcomes)
    return manifest, outcomes


@pytest.mark.parametrize(
    ("full", "elected", "passed_over", "vacant"),
    [
        ("XY", (0, 1), (), 0),
        ("PX", (1, 2), (0,), 0),
        ("RX", (0, 1), (), 0),
        ("QP", (2,), (0, 1), 1),
        ("QR", (0,), (1, 2), 1),
    ],
)
def test_substitute_seat_won_by_elected_full_member_goes_to_next_candidate_or_is_vacant(
    full, elected, passed_over, vacant
) -> None:
    substitutes = college("subs", {"A": "PQR", "B": "ST"}, substitutes_of="full")
    manifest, outcomes = counting((substitutes, (10, 1)), (college("full", {"A": full}), (11,)))
    (asked,), (result,) = substitutes.questions, outcomes["subs"].questions
    assert [one.elected for one in result.lists] == [tuple("PQR"[place] for place in elected), ()]
    assert (elected_places(asked, result, 0), passed_over_places(asked, result, 0)) == (elected, passed_over)
    assert (result.vacant, result.lists[0].won, passed_over_places(asked, result, 1)) == (vacant, 2, ())
    assert double_mandates(manifest, outcomes) == []


def test_candidate_already_elected_full_member_cannot_win_tie_for_substitute_seat() -> None:
    substitutes = college("subs", {"A": "P", "B": "Q"}, seats=1, substitutes_of="full")
    _, outcomes = counting((college("full", {"A": "P"}), (12,)), (substitutes, (6, 6)))
    assert [one.elected for one in outcomes["subs"].questions[0].lists] == [(), ("Q",)]


def test_candidate_not_elected_as_full_member_can_win_substitute_seat() -> None:
    _, outcomes = counting(
        (college("full", {"A": "P"}), (5,)), (college("subs", {"A": "P"}, substitutes_of="full"), (6,))
    )
    assert outcomes["subs"].questions[0].lists[0].elected == ("P",)


def test_allocating_substitute_seats_without_full_member_results_raises_error() -> None:
    counted = ContestCount(
        college("subs", {"A": "P"}, substitutes_of="full"), (QuestionCount(0, 9, (9,)),), 9, False
    )
    with refused(ParameterError, "SEA-19"):
        derive_outcome(None, counted, {})


def test_contest_without_candidates_leaves_all_seats_vacant() -> None:
    (result,) = counting((college("full", {}, seats=3), ()))[1]["full"].questions
    assert (result.vacant, result.lists, result.steps, result.quorum) == (3, (), (), False)


def motion(votes, majority=(2, 3), blank=0, names=("Oui", "Non", "Abstention"), **rule):
    asked = named(*names, majority=Threshold(numerator=majority[0], denominator=majority[1]), **rule)
    (outcome,) = counting((contest(asked), votes), blank=blank)[1]["one"].questions
    return motion_result(asked, outcome, 12)


@pytest.mark.parametrize(
    ("of", "adopted", "base", "needed"),
    [("valid", True, 10, 7), ("voters", False, 11, 8), ("registered", False, 12, 8)],
)
def test_motion_outcome_depends_on_majority_base(of, adopted, base, needed) -> None:
    result = motion((7, 3, 1), of=of, abstentions=["o3"])
    assert (bool(result), result.rejected, result.base, result.needed) == (adopted, not adopted, base, needed)
    assert (result.votes_for, result.votes_against, result.abstentions) == (7, 3, 1)


def test_blank_votes_count_in_majority_of_voters() -> None:
    assert motion((7, 3), blank=2, names=("For", "Against"), of="voters").needed == 8


@pytest.mark.parametrize(
    ("votes", "adopted", "needed"), [((4, 3), True, 4), ((4, 4), False, 5), ((3, 0), False, 4)]
)
def test_motion_with_majority_below_half_needs_more_for_than_against(votes, adopted, needed) -> None:
    result = motion(votes, (1, 3), names=("Yes", "No"), of="registered")
    assert (result.adopted, result.needed) == (adopted, needed)


def test_motion_is_undecided_without_quorum_and_abstentions_count_towards_it() -> None:
    short, enough = (motion((5, 0, one), quorum=HALF, abstentions=["o3"]) for one in (0, 1))
    assert (short.adopted, short.rejected, enough.adopted) == (False, False, True)


def test_version_2_motion_fails_when_abstentions_outnumber_other_votes() -> None:
    result = motion((2, 1, 9))
    assert (result.rejected, result.abstentions, result.needed) == (True, 9, 8)


@pytest.mark.parametrize(
    "names", [("Monday", "Tuesday"), ("Oui", "Non", "Report"), ("Oui", "Pour"), ("Non", "Sans opinion")]
)
def test_question_without_yes_no_answers_is_not_treated_as_motion(names) -> None:
    assert motion((3,) + (1,) * (len(names) - 1), names=names) is None


def test_votes_needed_to_win_is_zero_when_no_majority_is_required() -> None:
    one = college("full", {"A": "P"})
    assert majority_of(one.questions[0], counting((one, (9,)))[1]["full"].questions[0], 12) == (9, 0)


def test_union_representativeness_sums_full_member_votes_regardless_of_quorum() -> None:
    second = college("second", {"A": "P", "J": "Q", "D": "R"})
    (a, joint, d), split = (
        second.questions[0].options,
        [Partner(name="B", parts=7), Partner(name="C", parts=3)],
    )
    second = second.with_question(second.questions[0].replace(options=[a, joint.replace(unions=split), d]))
    votes = [
        (college("first", {"A": "P", "B": "Q"}), (40, 20)),
        (college("subs", {"A": "S", "B": "T"}, substitutes_of="first"), (1, 59)),
        (college("suppleants", {"A": "S"}, college="Other"), (60,)),
        (college("empty", {}), None),
        (second, (7, 23, 10)),
    ]
    audience = union_audience(*counting(*votes, registered=100))
    assert (audience.contests, audience.valid) == (("first", "empty", "second"), 100)
    assert [
        (one.union, one.votes, one.reaches_10, one.exceeds_30, one.exceeds_50) for one in audience.unions
    ] == [
        ("A", 47, True, True, True),
        ("B", Fraction(361, 10), True, True, False),
        ("D", 10, True, False, False),
        ("C", Fraction(69, 10), False, False, False),
    ]
    assert (audience.unions[0].share, audience.unions[0].weight) == (Fraction(47, 100), Fraction(470, 931))


def test_union_vote_share_of_exactly_30_or_50_percent_does_not_exceed_threshold() -> None:
    unions = union_audience(*counting((college("one", {"A": "P", "B": "Q", "C": "R"}), (5, 3, 2)))).unions
    assert [(one.exceeds_30, one.exceeds_50) for one in unions] == [
        (True, False),
        (False, False),
        (False, False),
    ]


def test_union_representativeness_is_not_computed_for_second_round_or_withheld_result() -> None:
    assert (
        union_audience(*counting((college("one", {"A": "P"}, rule=RULE.replace(quorum=NOTHING)), (9,))))
        is None
    )
    audience = union_audience(
        *counting((college("one", {"A": "P"}), (9,)), (college("two", {"A": "Q"}), None))
    )
    assert (audience.withheld, audience.unions) == (("two",), ())


@pytest.mark.parametrize(
    ("share", "shown"),
    [
        (Fraction(9999, 100_000), "9.999"),
        (Fraction(1, 10), "10.00"),
        (Fraction(500_001, 1_000_000), "50.0001"),
        (Fraction(299_996, 1_000_000), "29.9996"),
        (Fraction(1, 1_000_000), "0.0001"),
        (Fraction(99_999, 100_000), "99.999"),
        (Fraction(2, 3), "66.67"),
        (Fraction(66_665, 100_000), "66.665"),
        (Fraction(1, 8), "12.50"),
    ],
)
def test_percentage_is_never_rounded_onto_or_across_threshold(share, shown) -> None:
    assert f"{rounded_percent(share, [Fraction(2, 3)]):f}" == shown


def test_version_2_record_keeps_old_counting_rules_with_outdated_rule_notes() -> None:
    full = college("full", {"A": "P", "B": "Q"})
    alike = [one.replace(affiliation="Union") for one in full.questions[0].options]
    manifest, outcomes = counting(
        (full.with_question(full.questions[0].replace(options=alike)), (6, 6)),
        (college("subs", {"A": "P"}), (12,)),
        (college("elsewhere", {"A": "Q"}, college="Another"), (12,)),
        (contest(named("Oui", "Non", "Abstention"), id="motion"), (1, 1, 9)),
        (
            contest(question([1], least=0, result=MostVotesRule.make(seats=1, majority=HALF)), id="board"),
            (3,),
        ),
        version=2,
    )
    assert [(one.union, one.numerator) for one in outcomes["full"].questions[0].unions] == [("Union", 12)]
    assert outcomes["motion"].questions[0].winners == ("o3",)
    assert double_mandates(manifest, outcomes) == [("P", ("full", "subs"))]
    notes = [str(one).split()[0] for one in outdated_rule_notes(manifest, outcomes)]
    assert notes == ["P", "full.q:", "motion.q:", "board.q:"]
