# SPDX-License-Identifier: GPL-3.0-or-later
"""What the verifier says of a cancelled (CAN-2) or abandoned (CAN-5) record, one condition at a time."""

from __future__ import annotations

import pytest

from evote._core.record import paths
from evote._core.record.amendments import CancelChange
from evote._core.record.log_entry import Kind
from evote.errors import TooEarly, VerificationError
from evote.storage.election.operations_journal import election_detail
from evote.verify import verify_record
from evote.verify.signed_acts import verify_amendment_in_time
from records.honest import Election, only_sealed
from support.forgery import refused
from support.simulator import CLOSES, in_memory


@pytest.fixture(scope="module")
def base() -> Election:
    made = only_sealed(in_memory())
    made.open()
    made.vote({"one-all": "aab"})
    return made


@pytest.fixture
def world(base) -> Election:
    return base.copy(in_memory())


def checks(world: Election) -> list[str]:
    return [finding.check for finding in world.audit(until="open").failures]


def test_cancelled_open_vote_is_valid_but_has_neither_closing_nor_result(world) -> None:
    world.cancel()
    verify_record(world.record.path, until="open")
    for stage in ("closed", "end"):
        with pytest.raises(TooEarly, match="Cancelled by the committee"):
            verify_record(world.record.path, until=stage)
    (finding,) = world.audit(until="closed").failures
    assert "Cancelled by the committee" in finding.detail


def test_ballot_directly_after_a_cancellation_is_rejected(world) -> None:
    world.cancel()
    world.vote({"one-all": "a"})
    assert checks(world) == ["CAN-2"]


def test_opening_after_a_cancellation_is_rejected() -> None:
    world = only_sealed(in_memory())
    world.cancel()
    world.open()
    assert checks(world) == ["CAN-2"]


def test_cancellation_neither_hides_nor_adds_to_the_finding_of_a_copied_ballot(world) -> None:
    world.publish(world.ballots[:1])
    before = checks(world)
    assert before
    world.cancel()
    assert checks(world) == before


def test_sum_of_other_ballots_is_rejected_in_a_cancelled_record(world) -> None:
    other = world.copy(in_memory())
    other.vote({"one-all": "b"})
    other.close()
    world.close()
    for unit, total in other.verify_closing().sums.items():
        world.append(Kind.SUM, world.record.write(paths.sum_path(unit), total))
    world.cancel()
    assert checks(world) == ["SUM-3"]


@pytest.mark.parametrize("kind", [Kind.SHARE, Kind.PAPER])
def test_start_of_the_count_forbids_a_cancellation_but_not_a_new_reference_key(world, kind) -> None:
    logged, cancellation = {Kind.CLOSE, kind}, world.act(CancelChange.make(), (), version=4)
    verify_amendment_in_time(world.amendment("lost", ()), logged)
    with refused(VerificationError, "CAN-2"):
        verify_amendment_in_time(cancellation, logged)


def test_report_does_not_say_that_an_abandoned_vote_is_under_way(world) -> None:
    world.abandon()
    (finding,) = world.audit().failures
    assert "declared this vote abandoned" in finding.detail
    with pytest.raises(TooEarly, match="declared this vote abandoned"):
        verify_record(world.record.path)


def test_abandonment_without_a_reason_is_rejected(world) -> None:
    world.note("abandoned", CLOSES, detail=election_detail(world.election.id))
    assert checks(world) == ["CAN-5"]


def test_abandonment_after_a_share_is_rejected(world) -> None:
    world.close()
    for kind in (Kind.SUM, Kind.SHARE):
        world.append(kind, kind.encode())
    assert "CAN-5" not in checks(world)
    world.abandon()
    assert "CAN-5" in checks(world)
