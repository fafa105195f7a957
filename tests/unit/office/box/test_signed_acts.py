# SPDX-License-Identifier: GPL-3.0-or-later
"""ACT-8: seal, opening and closing take effect only once a quorum of the bureau has signed."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from evote._core.manifest.sealed_manifest import Software
from evote._core.record import paths
from evote._core.record.amendments import HoursChange, SoftwareChange, SuspendChange
from evote._core.record.signed_acts import Closing, Opening, Seal
from evote.box import Phase
from evote.errors import NotOpen, ParameterError, StateError, StorageError
from evote.office.act_withdrawal import withdraw_act
from evote.office.amendments import apply_amendment, propose_change
from evote.office.setup.sealing import seal_election
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.storage.election.record_folder import RecordFolder
from evote.verify import audit_record, verify_closing
from support.forgery import refused
from support.simulator import LAWFUL
from support.small_election import CLOSES, GRACE_ENDS, OPENS, World, encrypt

pytestmark = pytest.mark.on_disk

OTHER = ("lefevre", "petit", "fontaine")


def _edit(world: World, old: str, new: str) -> None:
    manifest = world.directory / "manifest.json"
    assert old in manifest.read_text()
    manifest.write_text(manifest.read_text().replace(old, new))


def _seal(world: World, **options: object) -> bytes:
    return seal_election(world.directory, **options).id


def _waits(world: World, **options: object) -> StateError:
    with refused(StateError, "ACT-8", "seal"):
        _seal(world, **options)
    return ActsFolder(world.directory).read("seal", Seal)


def _verified(world: World, until: str) -> bool:
    report = audit_record(world.record, until=until)
    assert report.failures == []
    return report.verified


# Sealing


def test_seal_takes_effect_only_after_quorum_signs(world_of: Callable[[Path], World], drafted: Path) -> None:
    world = world_of(drafted)
    proposed = _waits(world, signed=True)
    assert not world.record.exists()
    world.sign("seal", LAWFUL[:2])
    _waits(world)  # a proposal that waits asks for signatures, whatever the command says
    world.sign("seal", LAWFUL[2:])
    election = seal_election(world.directory)
    assert election.seal.signers == LAWFUL
    assert election.seal.replace(signatures=()) == proposed
    assert _verified(world, "sealed")
    assert not list((world.directory / "acts").rglob("*.json"))
    assert _seal(world) == election.id  # done again


def test_editing_draft_invalidates_signatures_on_proposed_seal(
    world_of: Callable[[Path], World], drafted: Path
) -> None:
    world = world_of(drafted)
    before = _waits(world, signed=True)
    world.sign("seal")
    kept = ActsFolder(world.directory).collect("seal", _proposed_keys(world)).act
    assert kept.signers == LAWFUL
    _edit(world, "Démonstration", "Une autre")
    with pytest.raises(StateError) as caught:
        _seal(world)
    assert (caught.value.check, caught.value.subject) == ("ACT-8", "seal")
    assert str(caught.value).count("is for another act") == 3  # each is told to sign again
    after = ActsFolder(world.directory).read("seal", Seal)
    assert after.manifest != before.manifest
    assert after.signers == ()
    world.sign("seal")
    assert seal_election(world.directory).manifest.title == "Une autre"


def _proposed_keys(world: World):
    return ActsFolder(world.directory).proposed_election()[0].keys


def test_seal_is_replaced_only_after_new_seal_is_signed(
    world_of: Callable[[Path], World], drafted: Path
) -> None:
    world = world_of(drafted)
    _waits(world, signed=True)
    world.sign("seal")
    first = _seal(world)
    before = world.files()
    _edit(world, "Démonstration", "Une autre")
    with refused(StateError, "ACT-1"):
        _seal(world)
    second = _waits(world, signed=True, reason="the title was wrong")
    assert (second.supersedes, second.reason) == ((first,), "the title was wrong")
    assert world.files() == before  # the first one stays in force meanwhile
    assert second.log_key != RecordFolder(world.record).election().seal.log_key
    assert _waits(world) == second  # the reason is that of the proposal
    world.sign("seal", OTHER)
    assert _seal(world) != first
    assert RecordFolder(world.record).election().seal.signers == tuple(sorted(OTHER))
    assert _verified(world, "sealed")
    assert not (world.directory / "private" / "proposed").exists()
    with world.enter() as box:
        box.open_vote()
        box.cast("bea", encrypt(box, "bea", "board").to_bytes())
    assert _verified(world, "open")


def test_withdrawing_reseal_proposal_changes_record_by_one_event_only(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    before = world.files()
    draft = (world.directory / "manifest.json").read_text()
    _edit(world, "Démonstration", "Une autre")
    _waits(world, signed=True, reason="r")
    withdraw_act(world.directory, "seal", now=world.clock.now)
    (world.directory / "manifest.json").write_text(draft)
    _seal(world)
    after = world.files()
    assert {name for name in after if after[name] != before.get(name)} == {
        "checkpoint", "ballots/000.p/4", "events/3.json", "tile/0/000.p/4", "tile/entries/000.p/4",
    }  # fmt: skip  # the log holds that it was taken back
    assert not (world.directory / "private" / "proposed").exists()
    world.enter().open_vote()


# Opening


def test_vote_opening_waits_for_bureau_signatures_and_keeps_time_of_proposal(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    box = world.enter()
    with refused(StateError, "ACT-8", "open"):
        box.open_vote(signed=True)
    assert box.phase == Phase.SEALED
    world.sign("open")
    world.clock.now += 300
    act = box.open_vote()
    assert (act.signers, act.time) == (LAWFUL, OPENS + 60)
    assert _verified(world, "open")


def test_tampered_opening_proposal_is_replaced_by_new_proposal(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    box = world.enter()
    first = box.propose_opening()
    assert box.propose_opening() == first
    path = ActsFolder(world.directory).path("open")
    path.write_bytes(first.replace(time=first.time + 1).to_bytes())  # not what the register's key signed
    world.clock.now += 5
    assert box.propose_opening().time == first.time + 5
    assert Opening.from_bytes(path.read_bytes()).time == first.time + 5


@pytest.mark.parametrize("fault", ["somebody connected", "the draft was edited"])
def test_signed_opening_is_rejected_if_voter_connected_or_draft_changed(
    world_of: Callable[[Path], World], sealed: Path, fault: str
) -> None:
    world = world_of(sealed)
    box = world.enter()
    box.propose_opening()
    world.sign("open")
    if fault == "somebody connected":
        world.context().register.connect("bea", "board", 60)
    else:
        _edit(world, "Démonstration", "Une autre")
    with refused(StateError, "ACT-2"):
        box.open_vote()
    assert not (world.record / paths.OPEN).exists()


# Closing


def _vote(world: World, voter: str = "bea") -> None:
    with world.enter() as box:
        box.cast(voter, encrypt(box, voter, "board").to_bytes())


def test_cast_is_rejected_once_closing_is_proposed(world: World) -> None:
    _vote(world)
    box = world.enter()
    late = encrypt(box, "ada-lovelace", "board").to_bytes()
    proposed = box.propose_closing()
    assert box.phase == Phase.CLOSING
    with refused(NotOpen, "BOX-8"):
        box.cast("ada-lovelace", late)
    box.slot("cyd", "council")
    assert box.status("cyd")["council"] == "not voted"  # nobody connects any more
    assert [one.voters for one in proposed.marks] == [0, 0, 1]
    assert len(list(world.record.rglob("ballots/*"))) > 0  # everything is published
    with refused(StateError, "ATT-11"):
        box.export_attendance(actor="a", reason="r")
    world.clock.now += 300
    with refused(StateError, "ACT-8", "close"):
        box.close_vote()
    world.sign("close")
    act = box.close_vote()
    assert act.replace(signatures=()) == proposed
    assert (box.phase, act.signers) == (Phase.CLOSED, LAWFUL)
    assert _verified(world, "closed")
    assert box.close_vote() == act
    with refused(StateError, "ACT-3"):
        box.propose_closing()


def test_voting_resumes_after_closing_proposal_is_withdrawn(world: World) -> None:
    _vote(world)
    box = world.enter()
    box.propose_closing()
    world.sign("close", LAWFUL[:1])
    withdraw_act(world.directory, "close", now=world.clock.now)
    assert box.phase == Phase.OPEN
    _vote(world, "ada-lovelace")
    world.clock.now = CLOSES
    with refused(StateError, "ACT-8", "close"):
        box.close_vote(signed=True)
    world.sign("close", OTHER)
    assert sum(one.voters for one in box.close_vote().marks) == 2
    assert _verified(world, "closed")


def test_closing_signed_by_quorum_cannot_be_withdrawn(world: World) -> None:
    world.enter().propose_closing()
    world.sign("close")
    with refused(StateError, "ACT-8", "close"):
        withdraw_act(world.directory, "close", now=world.clock.now)
    world.enter().close_vote()
    with refused(StateError, "ACT-8"):
        withdraw_act(world.directory, "close", now=world.clock.now)
    with refused(ParameterError, "ACT-8"):
        withdraw_act(world.directory, "../record/close", now=world.clock.now)


def test_signed_closing_that_contradicts_register_is_rejected(world: World) -> None:
    _vote(world)
    box = world.enter()
    act = box.propose_closing()
    path = ActsFolder(world.directory).path("close")
    moved = (act.marks[0].replace(voters=1, weight=1), *act.marks[1:])
    path.write_bytes(act.replace(marks=moved).to_bytes())
    world.sign("close")
    with refused(StateError, "ACT-3"):
        box.close_vote()
    assert not (world.record / paths.CLOSE).exists()
    withdraw_act(world.directory, "close", now=world.clock.now)  # though a quorum has signed it
    assert box.propose_closing().marks == act.marks


def test_closing_time_cannot_be_amended_while_closing_is_pending(world: World) -> None:
    box = world.enter()
    box.propose_closing()
    later = HoursChange.make(closes=CLOSES + 60, grace_ends=GRACE_ENDS + 60)
    with refused(StateError, "AMD-4"):
        propose_change(world.directory, later, reason="r", now=OPENS + 60)
    withdraw_act(world.directory, "close", now=world.clock.now)
    propose_change(world.directory, later, reason="r", now=OPENS + 60)


def test_closing_still_verifies_if_software_is_amended_while_signatures_are_pending(world: World) -> None:
    """The closing states an earlier time than an amendment before it in the log: no clock was wrong."""
    box = world.enter()
    waiting = box.propose_closing()
    other = SoftwareChange.make(software=Software.make(name="evote", release="next", digest=b"t" * 32))
    propose_change(world.directory, other, reason="r", now=world.clock.now + 60)
    apply_amendment(world.directory, actor="bea", now=world.clock.now + 60)
    world.sign("close")
    assert box.close_vote().time == waiting.time
    assert _verified(world, "closed")
    found = verify_closing(world.record)
    assert found.election.amendments[0].time > found.closing.time
    assert found.point.amendments == 1


# Taken back


def _interrupted_withdrawal(world: World, name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """Take an act back, and crash when that is noted and the act still lies there."""

    def crash(*_: object) -> None:
        raise StorageError("crash")

    with monkeypatch.context() as patch:
        patch.setattr(ActsFolder, "clear", crash)
        with pytest.raises(StorageError, match="crash"):
            withdraw_act(world.directory, name, now=world.clock.now)


def test_bureau_act_proposed_again_after_withdrawal_has_different_signed_bytes(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    """Within the same second, too: signatures of the first proposal never count for the second."""
    world = world_of(sealed)
    box = world.enter()
    change = SuspendChange.make(contests=())
    for name, propose in (
        ("open", box.propose_opening),
        ("amend-1", lambda: propose_change(world.directory, change, reason="r", now=world.clock.now)),
        ("close", box.propose_closing),
    ):
        first = propose()
        withdraw_act(world.directory, name, now=world.clock.now)
        second = propose()
        assert (second.time, second.signed_bytes() != first.signed_bytes()) == (first.time + 1, True)
        withdraw_act(world.directory, name, now=world.clock.now)
        if name == "open":
            box.open_vote()
    box.close_vote()
    assert _verified(world, "closed")


@pytest.mark.parametrize("name", ["close", "amend-1"])
def test_bureau_act_cannot_take_effect_after_interrupted_withdrawal(
    world: World, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    box = world.enter()

    def propose() -> None:
        if name == "close":
            box.propose_closing()
        else:
            propose_change(world.directory, SuspendChange.make(contests=()), reason="r", now=world.clock.now)

    def put_into_force() -> None:
        if name == "close":
            box.close_vote()
        else:
            apply_amendment(world.directory, actor="bea", now=world.clock.now)

    propose()
    _interrupted_withdrawal(world, name, monkeypatch)
    world.sign(name)  # a quorum, all the same
    with refused(StateError, "ACT-11", name):
        put_into_force()
    withdraw_act(world.directory, name, now=world.clock.now)
    propose()
    world.sign(name)
    put_into_force()
    assert _verified(world, "closed" if name == "close" else "open")


# Signatures


def test_invalid_trustee_signatures_are_reported_and_do_not_block_quorum(world: World) -> None:
    world.enter().propose_closing()
    world.sign("close", ("garnier", "moreau"))
    folder = ActsFolder(world.directory)
    moreau, roux, petit = (folder.signature_path("close", one) for one in ("moreau", "roux", "petit"))
    right = moreau.read_bytes()
    roux.parent.mkdir(parents=True)
    roux.write_bytes(right)  # filed under another name
    petit.parent.mkdir(parents=True)
    petit.write_bytes(b"{}")
    with pytest.raises(StateError) as caught:
        world.enter().close_vote()
    sentence = str(caught.value)
    assert "Samir Roux: The signature is filed under another name." in sentence
    assert "Claire Petit: " in sentence
    posted = json.loads(right)
    posted["trustee"] = "roux"  # moreau's signature under roux's name
    roux.write_bytes(json.dumps(posted, sort_keys=True, separators=(",", ":")).encode())
    with pytest.raises(StateError) as caught:
        world.enter().close_vote()
    assert "does not verify" in str(caught.value)
    world.sign("close", ("petit",))
    assert world.enter().close_vote().signers == ("garnier", "moreau", "petit")


def test_bureau_act_signed_by_quorum_ignores_further_signatures(world: World) -> None:
    world.enter().propose_closing()
    world.sign("close")
    folder = ActsFolder(world.directory)
    keys = RecordFolder(world.record).election().keys
    assert folder.collect("close", keys).act.signers == LAWFUL
    world.sign("close", OTHER)
    assert folder.collect("close", keys).act.signers == LAWFUL
    assert Closing.from_bytes(folder.path("close").read_bytes()).signers == LAWFUL


def test_forged_signatures_embedded_in_bureau_act_are_rejected(world: World) -> None:
    world.enter().propose_closing()
    world.sign("close")
    folder = ActsFolder(world.directory)
    keys = RecordFolder(world.record).election().keys
    act = folder.collect("close", keys).act
    forged = tuple(one.replace(signature=b"s" * 64) for one in act.signatures)
    for path in (world.directory / "inbox").rglob("*.json"):
        path.unlink()
    folder.path("close").write_bytes(act.replace(signatures=forged).to_bytes())
    with refused(StateError, "ACT-8", "close"):
        world.enter().close_vote()
    assert not (world.record / paths.CLOSE).exists()
