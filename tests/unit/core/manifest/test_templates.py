# SPDX-License-Identifier: GPL-3.0-or-later
"""The templates are drafts that can be sealed as they are."""

from __future__ import annotations

import pytest

from evote._core.manifest.explicit_rule_defaults import complete_draft
from evote._core.manifest.hospital_election_drafts import cspm_2024, demonstration_draft, replay_2024
from evote._core.manifest.templates import (
    QUESTION_TEMPLATES,
    sample_key_policy,
    small_list_election,
    toy_draft,
)
from evote._core.manifest.validation import verify_election
from evote._core.params import DEFAULT_PARAMETERS
from evote.errors import EncodingError
from evote.manifest import Draft, Manifest
from evote.office.setup.election_folder_creation import create_election_folder
from support.simulator import sealed_manifest

OPENS = 1_717_484_400  # 4 June 2024, 9:00 in Paris


def test_cspm_2024_template_is_valid_with_expected_contests() -> None:
    election = cspm_2024(OPENS)
    verify_election(election)
    assert Draft.from_bytes(election.to_bytes()) == election
    ids = [contest.id for contest in election.contests]
    assert len(ids) == 3 + 2 * 7 + 7
    assert [contest.seats for contest in election.contests[:3]] == [5, 5, 5]
    assert {contest.options for contest in election.contests} == {6}
    assert election.timetable.closes == OPENS + 7 * 86400 + 8 * 3600
    assert election.publication.times == ()
    assert election.parameters == DEFAULT_PARAMETERS


@pytest.mark.parametrize("lists", [3, 5, 10])
def test_demo_template_is_valid_with_requested_list_count(lists: int) -> None:
    election = demonstration_draft(OPENS, "toy-512", lists)
    verify_election(election)
    assert [contest.options for contest in election.contests] == [lists + 1] * 3 + [4, 6]
    assert {"csn": 6, "cd": 6}.items() <= {contest.id: contest.seats for contest in election.contests}.items()


def test_template_candidate_names_are_unique_within_list() -> None:
    for contest in cspm_2024(OPENS).contests:
        for one in contest.lists:
            assert len({candidate.name for candidate in one.candidates}) == len(one.candidates)


def test_default_key_policy_needs_one_officer_and_two_of_four_delegates() -> None:
    policy = sample_key_policy()
    assert [(group.threshold, group.size) for group in policy.groups] == [(1, 2), (2, 4)]
    assert {member.role for _, member in policy.members} == {"president", "secretary", "delegate"}


def test_small_template_is_short_enough_to_edit_by_hand(tmp_path) -> None:
    create_election_folder(tmp_path / "election", small_list_election(OPENS))
    assert len((tmp_path / "election" / "manifest.json").read_text().splitlines()) < 200
    (contest,) = small_list_election(OPENS).contests
    assert len(contest.lists) == 2
    assert [member.role for _, member in small_list_election(OPENS).policy.members].count("substitute") == 1


@pytest.mark.parametrize("name", [*QUESTION_TEMPLATES, "small", "toy", "replay", "demonstration"])
def test_template_is_sealed_with_accept_small_only_while_it_is_a_test(name) -> None:
    """SUM-2"""
    others = {
        "small": small_list_election,
        "toy": lambda opens: toy_draft(*small_list_election(opens).contests),
        "replay": lambda opens: replay_2024(opens, "toy-512"),
        "demonstration": lambda opens: demonstration_draft(opens, "toy-512", 3),
    }
    test = (QUESTION_TEMPLATES | others)[name](OPENS)
    assert not any(one.accept_small for one in test.contests)
    assert {one.accept_small for one in complete_draft(test).contests} == {True}
    edited = Draft.from_edited_text(test.to_bytes().replace(b'"TEST"', b'"REAL"'))
    for real in (edited, test.replace(mode="REAL")):
        assert {one.accept_small for one in complete_draft(real).contests} == {False}


@pytest.mark.parametrize(
    ("mode", "accepted", "as_it_is", "as_real"),
    [("TEST", True, True, False), ("TEST", False, False, False), ("REAL", True, True, True)],
)
def test_answer_on_small_counts_given_for_a_test_ends_with_it(mode, accepted, as_it_is, as_real) -> None:
    """SUM-2"""
    answered = small_list_election(OPENS).replace(mode=mode).with_small_counts(accepted=accepted)
    assert complete_draft(answered).contests[0].accept_small is as_it_is
    assert complete_draft(answered.replace(mode="REAL")).contests[0].accept_small is as_real


def test_manifest_without_accept_small_is_refused() -> None:
    """ENC-5"""
    data = sealed_manifest(small_list_election(OPENS), {"comite": (3, 3)}).to_bytes()
    with pytest.raises(EncodingError):
        Manifest.from_bytes(data.replace(b'"accept_small":true,', b""))


def test_demonstration_has_distinct_candidates_and_one_college_for_the_csn() -> None:
    contests = demonstration_draft(OPENS, "toy-512", 10).contests
    names = [candidate.name for contest in contests for one in contest.lists for candidate in one.candidates]
    assert (len(set(names)), contests[3].college) == (len(names), "Collège unique")
