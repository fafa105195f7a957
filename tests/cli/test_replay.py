# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote demo --replay` reproduces the June 2024 election at several sizes."""

from __future__ import annotations

import csv
import io
import itertools
import random
from collections import Counter
from dataclasses import replace
from pathlib import Path

import pytest

from evote import Office
from evote._core.manifest.hospital_election_drafts import cspm_2024, replay_2024
from evote._core.manifest.sample_election_figures import (
    COLLEGES,
    FEWEST_VOTERS,
    VOTERS,
    apportion,
    turnout_2024,
)
from evote._core.manifest.validation import verify_election
from evote._core.record import paths
from evote._core.record.signed_acts import Closing
from evote._core.record.tally import Result, SeatsRecord
from evote.cli.demo import _close_vote
from evote.errors import NotEligible, ParameterError, StateError
from evote.seats import ListTally, allocate_seats
from evote.storage.election.record_folder import RecordFolder
from evote.testing.demo import synthetic_voters
from evote.testing.demo.synthetic_voters import VotingPlan, plan_2024
from evote.verify import audit_record
from evote.verify.local_workers import local_engine

from .conftest import run, succeed

OPENS = 1_800_000_000
LISTS = ("aph-amuf-cfdt", "cmh-inph-snam", "jeunes-medecins", "snmh-fo", "ufmict-cgt")
PROCLAIMED = (3, 2, 0, 0, 0)


def plan_for(voters: int | None, seed: int = 1) -> VotingPlan:
    return plan_2024(replay_2024(OPENS, "toy-512"), voters, random.Random(seed).shuffle)


def seats_of(votes: tuple[int, ...]) -> tuple[int, ...]:
    ranks = itertools.count(1)
    lists = [
        ListTally(name, count, 6, tuple(itertools.islice(ranks, 6)))
        for name, count in zip(LISTS, votes, strict=True)
    ]
    return allocate_seats(5, lists, ("most-votes", "most-candidates", "oldest-candidate")).seats


def verify_replay(folder: Path, plan: VotingPlan) -> None:
    """Check a finished record against what the voters chose."""
    draft = replay_2024(OPENS, "toy-512")
    record = RecordFolder(folder / "record")
    closing = record.read(paths.CLOSE, Closing)
    assert sum(one.voters for one in closing.marks) == plan.ballots
    assert sum(entry.voters for entry in record.election().manifest.roll) == sum(
        map(len, itertools.chain(plan.choices.values(), plan.absent.values()))
    )
    for contest in draft.contests:
        assert record.read(paths.result_path(contest.id), Result).counts == plan.counts(contest)
    for contest_id in ("cspm-1", "cspm-2"):
        seats = record.read(paths.seats_path(contest_id), SeatsRecord)
        assert tuple(one.seats for one in seats.lists) == PROCLAIMED
    assert closing.signatures
    assert audit_record(folder / "record").verified


def test_published_2024_vote_counts_give_official_seat_allocation() -> None:
    first, second, _ = COLLEGES
    assert sum(college.electors for college in COLLEGES) == 94_379
    assert sum(second.votes) == 7_289
    assert second.votes[:3] == (3_608, 2_290, 800)
    assert sum(second.votes[3:]) == 591
    assert [round(100 * votes / sum(first.votes), 2) for votes in first.votes[:2]] == [60.51, 33.58]
    assert first.proclaimed == second.proclaimed == PROCLAIMED
    assert seats_of(first.votes) == seats_of(second.votes) == PROCLAIMED


@pytest.mark.e2e
def test_full_size_simulation_of_2024_election_plans_the_published_vote_counts() -> None:
    draft, plan = replay_2024(OPENS, "evote-3072"), plan_for(None)
    assert plan.electors == 94_379
    assert len(plan.choices) == VOTERS == round(94_379 / 10)
    assert 25_000 <= plan.ballots <= 25_500
    assert plan.counts(draft.contest("cspm-2"))[1:] == (3_608, 2_290, 800, 330, 261)
    assert plan.counts(draft.contest("cspm-1"))[1:3] == (573, 318)
    for contest in draft.contests:
        assert plan.counts(contest) == turnout_2024().counts[contest.id]


@pytest.mark.e2e
def test_simulated_2024_voters_vote_only_in_contests_of_own_college_and_discipline() -> None:
    plan = plan_for(None)
    kinds = Counter(tuple(chosen) for chosen in plan.choices.values())
    assert len(kinds) == 7 + 7 + 1
    for contests in {*kinds, *plan.absent.values()}:
        college, *others = contests
        disciplines = {contest.rpartition("-")[2] for contest in others}
        if college == "cspm-2":
            assert [one.rpartition("-")[0] for one in others] == ["csn-ph", "cd"]
            assert len(disciplines) == 1
        else:
            assert [one.rpartition("-")[0] for one in others] == (["csn-hu"] if college == "cspm-1" else [])


@pytest.mark.e2e
def test_replay_roll_lists_every_elector_once() -> None:
    plan = plan_for(None)
    header, *lines = csv.reader(io.StringIO(plan.roll().decode()))
    assert header == ["voter_id", "name", "contests"]
    assert len({line[0] for line in lines}) == len(lines) == 94_379
    assert {line[0]: line[2].split(";") for line in lines} == {
        voter: list(contests) for voter, contests in {**plan.choices, **plan.absent}.items()
    }


def test_election_simulation_seed_changes_individual_choices_but_not_counts() -> None:
    one, other = plan_for(300, 1), plan_for(300, 2)
    assert one == plan_for(300, 1)
    assert one.choices != other.choices
    for contest in replay_2024(OPENS, "toy-512").contests:
        assert one.counts(contest) == other.counts(contest)


@pytest.mark.exhaustive
@pytest.mark.parametrize("start", range(60, 80))
def test_scaled_down_2024_simulation_has_requested_voter_count_and_official_seats(start: int) -> None:
    for voters in (*range(start, 1_200, 20), *range(1_200 + start, VOTERS, 997)):
        turnout = turnout_2024(voters)
        assert sum(group.voters for group in turnout.groups) == voters
        assert sum(group.electors for group in turnout.groups) == 94_379 * voters // VOTERS
        assert all(group.electors >= group.voters for group in turnout.groups)
        assert seats_of(turnout.counts["cspm-1"][1:]) == PROCLAIMED
        assert seats_of(turnout.counts["cspm-2"][1:]) == PROCLAIMED
        for group in turnout.groups:
            assert all(sum(turnout.counts[contest]) == group.voters for contest in group.contests[1:])


@pytest.mark.parametrize("voters", [0, FEWEST_VOTERS - 1, VOTERS + 1])
def test_simulation_of_2024_election_rejects_voter_count_out_of_range(voters: int) -> None:
    with pytest.raises(ParameterError, match="60 to 9438 voters"):
        turnout_2024(voters)


def test_apportion_distributes_by_largest_remainder() -> None:
    assert apportion(10, (1, 1, 1)) == (4, 3, 3)
    assert apportion(5, (57, 31, 12)) == (3, 1, 1)
    assert apportion(0, (3, 4)) == (0, 0)
    assert apportion(7, (3, 4)) == (3, 4)


def test_simulation_of_2024_election_keeps_its_contests_with_new_timetable() -> None:
    real, replayed = cspm_2024(OPENS), replay_2024(OPENS, "evote-3072")
    verify_election(replayed)
    assert replayed.mode == "TEST"
    assert replayed.publication.times == ()
    contests = tuple(one.replace(accept_small=None) for one in real.contests)
    assert replayed == real.replace(
        contests=contests, timetable=replayed.timetable, publication=replayed.publication
    )


@pytest.mark.exhaustive
def test_scaled_down_simulation_of_2024_election_gives_official_seats(tmp_path: Path) -> None:
    said = succeed(
        "demo", "--replay", "cspm-2024", tmp_path / "election",
        "--voters", 120, "--parameters", "toy-512", "--seed", 1, "--workers", 1,
    )  # fmt: skip
    plan = plan_for(120)
    verify_replay(tmp_path / "election", plan)
    assert said.startswith("Published: 94,379 electors")
    assert "Made up, in proportion" in said
    assert f"{plan.electors:,} electors, 120 voters, {plan.ballots} ballots." in said
    assert "All 24 counts match what the synthetic voters chose." in said
    for contest in ("cspm-1", "cspm-2"):
        assert f"{contest}: as proclaimed in 2024 (aph-amuf-cfdt 3, cmh-inph-snam 2)." in said
    assert "csn-ph-medecine: valid votes" in said
    assert "\nVERIFIED\n" in said


@pytest.mark.exhaustive
def test_simulation_of_2024_election_fails_when_seats_differ_from_official_result(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, *rest = COLLEGES
    monkeypatch.setattr("evote.cli.demo.COLLEGES", (replace(first, proclaimed=(2, 3, 0, 0, 0)), *rest))
    result = run(
        "demo", "--replay", "cspm-2024", tmp_path / "election",
        "--voters", 60, "--parameters", "toy-512", "--seed", 1, "--workers", 1,
    )  # fmt: skip
    assert result.exit_code == 1
    assert "cspm-1: NOT as proclaimed in 2024 (aph-amuf-cfdt 2, cmh-inph-snam 3)." in result.stdout
    assert "cspm-2: as proclaimed" in result.stdout
    verify_replay(tmp_path / "election", plan_for(60))


@pytest.mark.exhaustive
def test_election_simulation_with_worker_processes_gives_planned_counts(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(synthetic_voters, "_MIN_WORK_FOR_WORKERS", 1)
    succeed(
        "demo", "--replay", "cspm-2024", tmp_path / "election",
        "--voters", 60, "--parameters", "toy-512", "--seed", 1, "--workers", 2,
    )  # fmt: skip
    verify_replay(tmp_path / "election", plan_for(60))


@pytest.mark.exhaustive
def test_demo_cast_error_in_worker_process_reaches_caller(at, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(synthetic_voters, "_MIN_WORK_FOR_WORKERS", 1)
    plan = VotingPlan({f"nobody-{number}": {"one": "a"} for number in range(100)})
    with local_engine(2) as engine, pytest.raises(NotEligible, match="not on the roll"):
        synthetic_voters.cast_all(at("opened"), plan, engine, lambda *_: None)


@pytest.mark.e2e
def test_demo_ends_verified_and_refuses_existing_election_folder(tmp_path: Path) -> None:
    said = succeed("demo", tmp_path / "election", "--voters", 7, "--lists", 3, "--parameters", "toy-512")
    assert "7 electors, 7 voters" in said
    assert "\nVERIFIED\n" in said
    again = run("demo", tmp_path / "election", "--parameters", "toy-512")
    assert again.exit_code == 1
    assert "already holds an election" in again.stderr


@pytest.mark.exhaustive
def test_demo_with_one_voter_ends_verified(tmp_path: Path) -> None:
    assert "\nVERIFIED\n" in succeed("demo", tmp_path / "one", "--voters", 1, "--parameters", "toy-512")


@pytest.mark.parametrize(
    ("arguments", "status", "sentence"),
    [
        (("--voters", 59), 1, "60 to 9438 voters"),
        (("--voters", 9_439), 1, "60 to 9438 voters"),
        (("--lists", 5), 2, "omit --lists"),
    ],
)
def test_simulation_of_2024_election_rejects_invalid_options_without_creating_folder(
    tmp_path: Path, arguments, status: int, sentence: str
) -> None:
    result = run("demo", "--replay", "cspm-2024", tmp_path / "election", *arguments)
    assert result.exit_code == status
    assert sentence in result.stderr
    assert not (tmp_path / "election").exists()


@pytest.mark.exhaustive
def test_full_size_simulation_of_2024_election_gives_planned_counts(tmp_path: Path) -> None:
    said = succeed("demo", "--replay", "cspm-2024", tmp_path / "election", "--seed", 1)
    assert "94,379 electors, 9,438 voters, 25,418 ballots." in said
    verify_replay(tmp_path / "election", plan_for(None))


def test_demo_raises_state_error_at_closing_when_a_ballot_is_missing(at) -> None:
    folder = at("voted")
    with pytest.raises(StateError) as caught:
        _close_vote(Office.open(folder), ["made up"])
    assert caught.value.check == "REF-4"
