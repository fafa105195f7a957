# SPDX-License-Identifier: GPL-3.0-or-later
"""OPN-4, SHR-1, RES-1, LOT-1: the count of a contest of questions, over several sums and units."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from evote._core.manifest.lot_drawing_model import Drawing, verify_drawing
from evote._core.protocol.sum_verification import share_item, verify_counters, verify_result
from evote._core.record import paths
from evote._core.record.tally import DecryptionShare, QuestionsRecord, Result
from evote.errors import EncodingError, InvalidProof, TallyMismatch, VerificationError
from evote.verify import audit_record, tally_checks
from evote.verify.report import Report
from records.honest import questions
from support.forgery import refused
from support.simulator import in_memory


@pytest.fixture(scope="module")
def counted():
    world = questions(in_memory())
    world.finish()
    sums = world.verify_closing().sums
    return world, sums, {name: world.record.read(paths.result_path(name), Result) for name in sums}


def test_question_tallies_over_several_sums_and_units_match_cast_votes(counted) -> None:
    world, sums, _ = counted
    assert list(sums) == ["council-all", "council-all.2", "names-x", "names-y", "meeting-all"]
    council, names, meeting = (
        world.record.read(paths.seats_path(one.id), QuestionsRecord).questions
        for one in world.election.manifest.contests
    )
    assert (council[0].votes, council[0].struck[:2]) == (
        (2, 1, 0),
        ((0, 1, 0, 0, 0, 0, 0), (1, 0, 0, 0, 0, 0, 1)),
    )
    assert (names[0].blank, names[0].votes, names[0].tied) == (1, (2, 1, 1), ("o2", "o3"))
    assert [(one.blank, one.votes_cast, one.votes) for one in meeting] == [
        (1, 2, (2, 0)),
        (1, 2, (1, 0, 1)),
        (0, 3, (1, 1)),
    ]


@pytest.mark.parametrize(
    ("name", "counter", "value"),
    [
        ("council-all", 1, 3),  # a ballot too many
        ("council-all", 0, 0),  # one too few
        ("council-all.2", 2, 2),  # the last name of a list with one ballot is struck twice
        ("names-x", 3, 1),  # three marks beside a blank vote
        ("names-x", 0, 2),  # marks on blank votes
        ("meeting-all", 7, 6),  # more approvals than voters could give
    ],
)
def test_tally_counters_impossible_for_valid_ballots_are_rejected(
    counted, name: str, counter: int, value: int
) -> None:
    world, sums, results = counted
    group, counts = sums[name.partition(".")[0]], list(results[name].counts)
    verify_counters(world.election, group, results)
    counts[counter] = value
    with refused(InvalidProof, "OPN-4"):
        verify_counters(world.election, group, results | {name: results[name].replace(counts=counts)})


def test_total_weight_overflowing_tally_counter_is_rejected(counted) -> None:
    world, sums, results = counted
    many = results["names-x"].replace(counts=(0, 512, 512, 0))
    verify_counters(world.election, sums["names-x"].replace(weight=1023), {"names-x": many})
    with refused(InvalidProof, "OPN-4"):
        verify_counters(world.election, sums["names-x"].replace(weight=1024), {"names-x": many})


def test_tally_documents_of_question_contests_require_version_2(counted) -> None:
    world, sums, results = counted
    with refused(TallyMismatch, "RES-1"):
        verify_result(world.election, sums["names-x"], results["names-x"].replace(version=1))
    share = world.record.read(paths.share_path("names-x", "roux"), DecryptionShare)
    with refused(VerificationError, "SHR-1"):
        share_item(world.election, sums["names-x"], share.replace(version=1))
    for document in (sums["council-all.2"], results["council-all.2"], results["names-x"].replace(counts=[1])):
        with refused(EncodingError, "ENC-5"):
            document.replace(version=1)
    drawing = world.record.read(paths.lots_path("names.q"), Drawing)
    of_lists = drawing.subject.replace(contest="names")
    by_hand = drawing.replace(subject=of_lists, method="by-hand", attempts=(), witnesses=["Ada"])
    verify_drawing(by_hand.replace(version=1), of_lists)
    with refused(VerificationError, "LOT-1"):
        verify_drawing(by_hand, of_lists)


def test_audit_rejects_impossible_counters_even_if_their_proofs_passed(counted, monkeypatch) -> None:
    honest, sums, results = counted
    world, name = honest.copy(in_memory()), paths.result_path("names-x")
    world.write(name, results["names-x"].replace(counts=(2, *results["names-x"].counts[1:])).to_bytes())
    monkeypatch.setattr(tally_checks, "verify_result", lambda *_: None)
    with Report("end").step("Results", "RES") as step:
        tally_checks.audit_results(world.record, world.election, sums, step)
    assert [one.check for one in step.failures] == ["OPN-4"]


def test_audit_does_not_judge_minutes_whose_seats_cannot_be_derived(counted, monkeypatch) -> None:
    monkeypatch.setattr(
        tally_checks, "read_ties", Mock(side_effect=VerificationError("False.", check="LOT-1"))
    )
    assert {one.check for one in audit_record(counted[0].record.path).failures} == {"LOT-1"}
