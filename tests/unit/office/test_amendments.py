# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting service applies amendments: extended hours, changed software and suspended contests."""

from __future__ import annotations

import pytest

from evote._core.manifest.sealed_manifest import Software
from evote._core.record import paths
from evote._core.record.amendments import Change, HoursChange, ResumeChange, SoftwareChange, SuspendChange
from evote._core.record.signed_acts import Closing
from evote.box import BallotBox, Phase
from evote.errors import AlreadyVoted, FaultyBoard, InvalidProposal, NotOpen, StateError, StorageError
from evote.office.act_withdrawal import withdraw_act
from evote.office.amendments import apply_amendment, propose_change, propose_reference_key
from evote.office.box import election_integrity_check
from evote.office.box.integrity_problem_types import AlertKind
from evote.storage import copy_files
from evote.storage.election.operations_journal import Journal
from evote.storage.election.record_folder import RecordFolder
from evote.storage.files import exists, remove_tree
from evote.verify import audit_record
from support import honest_server as office
from support.forgery import refused
from support.small_election import CLOSES, FIRST, GRACE_ENDS, OPENS, SECOND, World, encrypt

LATER, LATER_GRACE = CLOSES + 3600, CLOSES + 3600 + 1200
DELAY = 600


def hours(closes: int = LATER, grace_ends: int = LATER_GRACE) -> HoursChange:
    return HoursChange.make(closes=closes, grace_ends=grace_ends)


def suspend(*contests: str) -> SuspendChange:
    return SuspendChange.make(contests=contests)


def resume(*contests: str) -> ResumeChange:
    return ResumeChange.make(contests=contests)


def amend(world: World, change: Change, reason: str = "the reason") -> None:
    """Propose a change and put it into force, in mode TEST."""
    office.amend(world.directory, change, world.clock.now, reason)


def promised(box: BallotBox, voter: str, contest: str) -> int:
    """Cast a ballot and return the slot that its receipt promises."""
    ballot = encrypt(box, voter, contest)
    receipt = box.cast(voter, ballot.to_bytes())
    ballot.check_receipt(receipt)
    return receipt.reference.publish_by - DELAY


def failures(world: World, until: str = "open") -> list[str]:
    return [one.check for one in audit_record(world.record, until=until).failures]


# Hours


def test_running_service_applies_extended_closing_time(world) -> None:
    box = world.enter()
    world.clock.now = CLOSES - 1
    amend(world, hours())
    world.clock.now = GRACE_ENDS + 60
    assert box.phase == Phase.OPEN
    assert promised(box, "cyd", "council") == LATER_GRACE
    world.clock.now = LATER
    assert box.phase == Phase.GRACE
    with refused(NotOpen, "BOX-8"):
        promised(box, "dan", "council")
    world.clock.now = LATER_GRACE + 1
    with refused(NotOpen, "BOX-8"):
        promised(box, "dan", "council")


def test_vote_extension_keeps_publication_deadlines_of_earlier_receipts(world) -> None:
    box = world.enter()
    assert promised(box, "cyd", "council") == FIRST
    world.clock.now = SECOND + 60
    assert promised(box, "ada-lovelace", "council") == GRACE_ENDS
    amend(world, hours())
    # Who comes after the change is not in the slot of those before.
    assert promised(box, "ada-lovelace", "board") == LATER_GRACE
    assert promised(box, "bea", "board") == LATER_GRACE
    box.publish()
    world.clock.now = GRACE_ENDS + DELAY + 1
    late = [one.kind for one in box.check_integrity().alerts]
    assert late == [AlertKind.LATE_PUBLICATION]
    assert box.publish() == 1
    assert box.check_integrity().sound
    assert failures(world) == []
    world.clock.now = LATER
    act = box.close_vote()
    assert (act.early, sum(one.voters for one in act.marks)) == (False, 4)
    assert failures(world, "closed") == []


def test_ballots_cast_after_vote_extension_keep_original_next_publication_time(world) -> None:
    box = world.enter()
    amend(world, hours())
    assert promised(box, "cyd", "council") == FIRST
    assert promised(world.enter(), "dan", "council") == FIRST


def test_receipt_after_vote_extension_verifies_only_with_reloaded_amendments(world) -> None:
    box = world.enter()
    world.clock.now = SECOND + 60
    ballot, other = encrypt(box, "cyd", "council"), encrypt(box, "dan", "council")
    kept = box.cast("cyd", ballot.to_bytes())
    amend(world, hours())
    receipt = box.cast("dan", other.to_bytes())
    with refused(FaultyBoard, "REF-6"):
        other.check_receipt(receipt)
    type(other)(box.public, other.ballot).check_receipt(receipt)
    type(ballot)(box.public, ballot.ballot).check_receipt(kept)  # an old promise is kept


def test_closing_before_extended_closing_time_is_flagged_early(world) -> None:
    box = world.enter()
    amend(world, hours())
    world.clock.now = LATER - 1
    assert box.close_vote().early
    assert failures(world, "closed") == []
    record = RecordFolder(world.record)
    assert record.read(paths.CLOSE, Closing).time == LATER - 1


def test_real_vote_cannot_close_before_extended_closing_time(world_of, sealed_for_real) -> None:
    world = world_of(sealed_for_real)
    world.enter().propose_opening()
    world.sign("open")
    world.enter().open_vote()
    propose_change(world.directory, hours(), reason="r", now=OPENS + 60)
    for trustees in ((), ("moreau",)):
        world.sign("amend-1", trustees)
        with refused(StateError, "ACT-8"):
            apply_amendment(world.directory, actor="bea", now=OPENS + 60)
    world.sign("amend-1")
    apply_amendment(world.directory, actor="bea", now=OPENS + 60)
    world.clock.now = LATER - 1
    with refused(NotOpen, "ACT-3"):
        world.enter().close_vote()
    world.clock.now = LATER
    world.enter().propose_closing()
    world.sign("close")
    assert not world.enter().close_vote().early


def test_vote_extension_is_rejected_from_closing_time_on(world) -> None:
    world.clock.now = CLOSES - 1
    propose_change(world.directory, hours(), reason="r", now=world.clock.now)
    for step in (
        lambda: propose_change(world.directory, hours(), reason="r", now=CLOSES),
        lambda: apply_amendment(world.directory, actor="bea", now=CLOSES),
    ):
        with refused(StateError, "AMD-1"):
            step()
    assert not exists(world.record / paths.AMENDMENTS)
    apply_amendment(world.directory, actor="bea", now=CLOSES - 1)
    assert world.enter().public.timetable.closes == LATER


def test_expired_vote_extension_can_be_withdrawn_for_another_amendment(world) -> None:
    propose_change(world.directory, hours(), reason="r", now=CLOSES - 1)
    world.sign("amend-1")
    with refused(StateError, "ACT-8", "amend-1"):  # in time it is put into force and not taken back
        withdraw_act(world.directory, "amend-1", now=CLOSES - 1)
    with refused(StateError, "AMD-1"):
        apply_amendment(world.directory, actor="bea", now=CLOSES)
    with refused(StateError, "ACT-7"):
        propose_reference_key(world.directory, cause="lost", reason="r", now=CLOSES)
    withdraw_act(world.directory, "amend-1", now=CLOSES)
    propose_reference_key(world.directory, cause="lost", reason="r", now=CLOSES)
    world.sign("amend-1")
    assert apply_amendment(world.directory, actor="bea", now=CLOSES).change.what == "reference-key"
    assert failures(world) == []


def test_interrupted_vote_extension_is_completed_after_original_closing_time(world, monkeypatch) -> None:
    propose_change(world.directory, hours(), reason="r", now=CLOSES - 1)

    def crash(*_: object, **__: object) -> None:
        raise StorageError("crash")

    with monkeypatch.context() as patch:
        patch.setattr("evote.office.amendments._journal_amendment", crash)
        with pytest.raises(StorageError, match="crash"):
            apply_amendment(world.directory, actor="bea", now=CLOSES - 1)
    world.clock.now = CLOSES + 60
    box = world.enter()
    assert box.phase == Phase.OPEN
    with refused(StateError, "ACT-7"):  # another one cannot come first
        propose_change(world.directory, suspend(), reason="r", now=CLOSES + 60)
    remove_tree(world.directory / "acts")
    apply_amendment(world.directory, actor="bea", now=CLOSES + 60)
    assert failures(world) == []
    assert promised(box, "cyd", "council") == LATER_GRACE


# Suspension


def test_suspension_blocks_only_named_contest_until_resumed(world) -> None:
    box, other = world.enter(), world.enter()
    ballot = encrypt(box, "ada-lovelace", "board")
    amend(world, suspend("board"), "a name is wrong")
    for one in (box, other, world.enter()):  # whoever runs, and whoever starts
        with pytest.raises(NotOpen, match="a name is wrong") as refusal:
            one.cast("ada-lovelace", ballot.to_bytes())
        assert (refusal.value.check, refusal.value.subject) == ("BOX-16", "board")
        with refused(NotOpen, "BOX-16"):
            one.slot("bea", "board")
        assert (one.phase, one.status("bea")["board"]) == (Phase.OPEN, "not voted")
    assert promised(box, "ada-lovelace", "council") == FIRST
    amend(world, resume())
    other.cast("ada-lovelace", ballot.to_bytes())
    assert box.status("ada-lovelace") == {"board": "voted", "council": "voted"}
    assert failures(world) == []


def test_cast_retry_during_suspension_returns_receipt(world) -> None:
    box = world.enter()
    ballot = encrypt(box, "bea", "board")
    receipt = box.cast("bea", ballot.to_bytes())
    again = encrypt(box, "bea", "board")
    amend(world, suspend())
    assert box.cast("bea", ballot.to_bytes()) == box.receipt(ballot.to_bytes()) == receipt
    with refused(AlreadyVoted, "BOX-7"):
        box.cast("bea", again.to_bytes())


def test_publication_and_closing_work_during_suspension(world) -> None:
    box = world.enter()
    promised(box, "bea", "board")
    amend(world, suspend())
    world.clock.now = FIRST
    assert box.publish() == 1
    world.clock.now = GRACE_ENDS
    box.close_vote()
    assert failures(world, "closed") == []


def test_voter_connected_before_suspension_can_cast_in_grace_after_resumption(world) -> None:
    box = world.enter()
    ballot = encrypt(box, "bea", "board")
    amend(world, suspend())
    world.clock.now = CLOSES + 60
    with refused(NotOpen, "BOX-16"):
        box.cast("bea", ballot.to_bytes())
    amend(world, resume())
    box.cast("bea", ballot.to_bytes())


def test_ballot_is_rejected_if_contest_is_suspended_during_proof_verification(world, monkeypatch) -> None:
    """Suspended while the proof is verified, the ballot is not taken."""
    from evote.office.box import casting

    box = world.enter()
    ballot, verify = encrypt(box, "bea", "board"), casting.verify_proof

    def slow(*arguments):
        amend(world, suspend("board"))
        return verify(*arguments)

    monkeypatch.setattr(casting, "verify_proof", slow)
    with refused(NotOpen, "BOX-16"):
        box.cast("bea", ballot.to_bytes())
    assert (box.turnout()["board"], box.status("bea")["board"]) == (0, "in progress")


def test_suspension_before_opening_applies_once_vote_opens(world_of, sealed) -> None:
    world = world_of(sealed)
    amend(world, suspend("board"))
    box = world.enter()
    box.open_vote()
    with refused(NotOpen, "BOX-16"):
        box.slot("bea", "board")
    assert failures(world) == []


@pytest.mark.parametrize("change", [hours(), suspend(), resume()], ids=lambda one: one.what)
def test_extension_suspension_and_resumption_are_rejected_after_closing(world, change) -> None:
    if change.what == "resume":
        amend(world, suspend())
    propose_change(world.directory, change, reason="r", now=OPENS + 120)
    world.clock.now = OPENS + 180
    world.enter().close_vote()
    for step in (
        lambda: propose_change(world.directory, change, reason="r", now=OPENS + 240),
        lambda: apply_amendment(world.directory, actor="bea", now=OPENS + 240),
    ):
        with refused(StateError, "AMD-4"):
            step()


def test_invalid_amendment_raises_invalid_proposal(world) -> None:
    for change in (resume(), suspend("nothing"), SuspendChange.make(contests=("board", "board"))):
        with refused(InvalidProposal, "AMD-3"):
            propose_change(world.directory, change, reason="r", now=OPENS + 120)
    with refused(InvalidProposal, "AMD-1"):
        propose_change(world.directory, hours(CLOSES, GRACE_ENDS), reason="r", now=OPENS + 120)
    assert not exists(world.directory / "acts")


# Software


def test_software_amendment_clears_software_changed_alert(world, monkeypatch) -> None:
    box = world.enter()
    other = Software.make(name="evote", release="next", digest=b"t" * 32)
    monkeypatch.setattr(election_integrity_check, "software", lambda: other)
    assert [one.kind for one in box.check_integrity().alerts] == [AlertKind.SOFTWARE_CHANGED]
    amend(world, SoftwareChange.make(software=other))
    assert box.check_integrity().sound


def test_vote_opens_with_changed_software_only_after_amendment(world_of, sealed, monkeypatch) -> None:
    world = world_of(sealed)
    other = Software.make(name="evote", release="next", digest=b"t" * 32)
    monkeypatch.setattr("evote.office.box.store_consistency.software", lambda: other)
    with refused(StateError, "ACT-2"):
        world.enter().open_vote()
    amend(world, SoftwareChange.make(software=other))
    world.enter().open_vote()
    assert failures(world) == []


def test_software_amendment_is_accepted_after_closing(world) -> None:
    world.enter().close_vote()
    other = Software.make(name="evote", release="next", digest=b"t" * 32)
    amend(world, SoftwareChange.make(software=other))
    assert world.enter().public.software == other
    assert failures(world, "closed") == []


# The log of operations


def test_every_amendment_is_journalled_with_actor_and_reason(world) -> None:
    other = Software.make(name="evote", release="next", digest=b"t" * 32)
    for change in (hours(), suspend("board"), suspend(), resume(), SoftwareChange.make(software=other)):
        amend(world, change)
    noted = [one for one in Journal(world.directory / "private").events() if one.operation == "amended"]
    assert [one.detail.partition(". Act")[0] for one in noted] == [
        "Amendment 1: closes 2027-01-15T17:00:00Z, grace ends 2027-01-15T17:20:00Z",
        "Amendment 2: suspend board",
        "Amendment 3: suspend all",
        "Amendment 4: resume all",
        f"Amendment 5: software next {other.digest.hex()[:16]}",
    ]
    assert {(one.actor, one.reason) for one in noted} == {("bea", "the reason")}
    copied = world.directory.parent / "copy"
    copy_files(world.record, copied)
    assert audit_record(copied, until="open").verified
