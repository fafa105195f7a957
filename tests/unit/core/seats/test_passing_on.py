# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-29, MAN-18, MAN-27, SEA-22: a substitute's seat that full members leave goes to a competing list."""

from __future__ import annotations

from collections import Counter
from types import SimpleNamespace

import pytest

from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.explicit_rule_defaults import complete_draft
from evote._core.manifest.threshold import HALF
from evote._core.manifest.validation import verify_manifest
from evote._core.protocol.outcome_derivation import derive_outcome
from evote._core.protocol.sum_verification import ContestCount
from evote._core.seats.elected_candidates import elected_names
from evote.errors import ParameterError
from evote.manifest import Candidate
from evote.office.documents.works_council_results_text import describe_mandates
from evote.office.setup.second_round import second_draft
from evote.verify.report_notes import outdated_rule_notes
from support.forgery import refused
from support.passing_on import EXAMPLES, Example
from support.questions import contest, question
from support.simulator import draft, sealed_manifest


def college(name, lists, seats=2, **rule):
    asked = question([1] * len(lists), strike=True)
    options = [
        option.replace(name=names, candidates=[Candidate.make(name=one, age_rank=ord(one)) for one in names])
        for option, names in zip(asked.options, lists, strict=True)
    ]
    rule = {"seats": seats, "quorum": HALF, "incomplete": "second", "tie_rule": ["oldest-candidate"]} | rule
    return contest(asked.replace(options=options, result=asked.result.replace(**rule)), id=name)


def council(full="PQ", substitutes=("PR", "ST"), **rule):
    return draft(
        [college("full", [full]), college("sub", substitutes, **rule).replace(substitutes_of="full")]
    )


def sealed(plan, voters=12):
    return sealed_manifest(plan, {unit.id: Counter({1: voters}) for unit in plan.counting.units})


def counted(example: Example, passes_on, **rule):
    valid, members = sum(example.votes.values()), example.full_members
    full = college("full", [members], len(members))
    sub = college("sub", example.votes, example.seats, **rule).replace(
        substitutes_of="full", passes_on=passes_on
    )
    election = SimpleNamespace(id=bytes(32), manifest=sealed(draft([full, sub]), valid))
    struck = [[example.struck * (one == "U") for one in names] for names in example.votes]
    outcomes = {}
    for one, count in (
        (full, QuestionCount(0, valid, (valid,))),
        (sub, QuestionCount(0, valid, tuple(example.votes.values()), struck)),
    ):
        outcomes[one.id] = derive_outcome(election, ContestCount(one, (count,), valid, False), {}, outcomes)
    return election.manifest, outcomes


def notes(manifest, outcomes):
    return " ".join(map(str, outdated_rule_notes(manifest, outcomes)))


@pytest.mark.parametrize("example", EXAMPLES.values(), ids=EXAMPLES)
def test_examples_under_both_rules(example: Example) -> None:
    manifest, outcomes = counted(example, True)
    assert ("".join(elected_names(outcomes["sub"])), notes(manifest, outcomes)) == (example.elected, "")
    assert (second_draft(manifest, outcomes) is None) == (len(example.elected) == example.seats)

    manifest, outcomes = counted(example, None)
    assert "".join(elected_names(outcomes["sub"])) == example.elected_before
    note = notes(manifest, outcomes)
    gaining = [one for one in example.elected if one not in example.elected_before]
    assert [one for one in "PQRTUVXY" if f" {one} (" in note] == gaining
    assert bool(note) == bool(gaining)
    assert note in " ".join(map(str, describe_mandates(manifest, outcomes, "sub")))


def test_note_names_nobody_if_lots_would_decide() -> None:
    note = notes(*counted(EXAMPLES["the other lists tie"], None, tie_rule=["lot"]))
    assert "that would need a drawing of lots" in note


def test_result_says_why_the_seat_went_to_another_list() -> None:
    manifest, outcomes = counted(EXAMPLES["the only name is a full member"], True)
    assert " ".join(map(str, describe_mandates(manifest, outcomes, "sub"))) == (
        "P (P) is elected as a full member, and so takes no substitute's seat. That list has nobody else, so any "
        "further seat passes to the other lists."
    )


@pytest.mark.parametrize(
    ("seats", "votes", "ending"),
    [
        (1, {"T": 99, "P": 1}, ""),
        (2, {"QP": 50, "TU": 49}, ""),
        (2, {"PQ": 50, "TU": 49}, "The seat goes to the next on that list."),
        (2, {"PQ": 70, "T": 0}, "nobody else for 1 seat, which stays vacant."),
    ],
)
def test_result_speaks_of_passing_on_only_if_a_seat_did(seats: int, votes: dict, ending: str) -> None:
    manifest, outcomes = counted(Example(seats, votes, "P", "", ""), True)
    text = " ".join(map(str, describe_mandates(manifest, outcomes, "sub")))
    assert text.endswith(ending) if ending else not text


@pytest.mark.parametrize(
    ("plan", "version"),
    [
        (council(), 7),
        (council(full="AB"), 3),
        (council(substitutes=["PR"]), 3),
        (council(incomplete="vacant"), 3),
    ],
    ids=["a name on both ballots", "none", "one list", "short lists keep their seats"],
)
def test_sealing_writes_the_field_only_where_it_can_matter(plan, version: int) -> None:
    stating_it = plan.replace(contests=[one.replace(passes_on=True) for one in plan.contests])
    for given in (plan, stating_it):
        manifest = sealed(complete_draft(given))
        verify_manifest(manifest)
        assert manifest.version == version


def test_election_sealed_by_the_earlier_rule_keeps_it() -> None:
    assert not complete_draft(council(), sealed=sealed(council())).needs_version_7
    assert complete_draft(council(), sealed=sealed(council(full="AB"))).needs_version_7
    assert complete_draft(council(), sealed=sealed(complete_draft(council()))).needs_version_7


def test_manifest_with_a_meaningless_field_is_refused() -> None:
    plan = draft([college("one", ["PQ", "RS"]).replace(passes_on=True)])
    with refused(ParameterError, "MAN-27"):
        verify_manifest(sealed(plan))
