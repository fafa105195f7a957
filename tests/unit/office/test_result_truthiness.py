# SPDX-License-Identifier: GPL-3.0-or-later
"""ANS-2: result objects are truthy only on success."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest

from evote import Office, audit_record
from evote.errors import StateError
from evote.office.count.pipeline import Outcome
from evote.office.trustee_usb_file_exchange import Collected
from evote.storage.election.reference_verdict import ReferenceVerdict
from evote.storage.election.witness.client import CosignResult
from evote.storage.election.witness.quorum import Cosigned
from evote.storage.files import remove_tree, write_durably
from evote.verify.claims.missing_ballot_dispute import Settlement
from evote.verify.claims.remaining_key_shares_check import share_availability
from support.small_election import World, encrypt


def test_audit_report_is_truthy_only_if_record_verifies(world: World) -> None:
    assert audit_record(world.record, until="open")
    assert not audit_record(world.record)  # it has not ended
    assert not audit_record(world.record, until="open", election=bytes(32))
    write_durably(world.record / "stray.json", b"{}")
    report = audit_record(world.record, until="open")
    assert not report
    assert [step.checks for step in report.steps if not step] == ["REC"]


def test_integrity_report_is_truthy_only_without_alerts(world: World) -> None:
    box = world.enter()
    assert box.check_integrity()
    write_durably(world.record / "stray.json", b"{}")
    assert not box.check_integrity()


def test_reference_verdict_is_truthy_for_found_or_pending_ballot_only(world: World) -> None:
    box = world.enter()
    reference = str(box.cast("bea", encrypt(box, "bea", "board").to_bytes()).reference)
    assert box.check_reference(reference)
    assert not box.check_reference(reference[:-10])
    box.publish(forced=True)
    assert box.check_reference(reference)


@pytest.mark.parametrize(
    "failure",
    [
        ReferenceVerdict(signature=True, presence="missing"),
        ReferenceVerdict(signature=True, presence="unknown", withdrawn=True),
        ReferenceVerdict(signature=True, presence="pending", overdue=True),
        Settlement("altered", (), ReferenceVerdict(signature=True, presence="missing")),
        Cosigned("checkpoint", ("one",), ("two", "three"), 2),
        CosignResult(Cosigned("checkpoint", ("one",), ("two", "three"), 2)),
        Outcome(Path(), ended=False, unsigned=StateError("Signatures are missing.")),
        Collected(refused=[("sign-open.json", StateError("It is for another act."))]),
    ],
    ids=lambda failure: type(failure).__name__,
)
def test_failed_result_objects_are_falsy(failure: object) -> None:
    assert not failure


def test_successful_cosign_tally_and_collect_results_are_truthy() -> None:
    assert CosignResult(Cosigned("checkpoint", ("one", "two"), ("three",), 2))
    assert Outcome(Path(), ended=True)
    assert Collected()


def test_checklist_is_truthy_only_if_every_item_passes(
    drafted: Path, world_of: Callable[[Path], World]
) -> None:
    office = Office(world_of(drafted).directory)
    assert office.check_list()
    remove_tree(office.folder / "ceremony")
    items = office.check_list()
    assert not items
    assert [str(item.name) for item in items if not item] == ["Key", "Drill"]


def test_key_share_availability_is_truthy_only_while_quorum_is_possible(world: World) -> None:
    keys = world.enter().public.keys
    assert share_availability(keys, {}, ())
    assert not share_availability(keys, {}, [one.id for one in keys.trustees])


def test_attendance_proof_is_truthy_only_if_voter_voted(world: World) -> None:
    box = world.enter()
    box.cast("bea", encrypt(box, "bea", "board").to_bytes())
    box.close_vote()
    assert box.prove_attendance("bea", "board")
    assert not box.prove_attendance("ada-lovelace", "board")
