# SPDX-License-Identifier: GPL-3.0-or-later
"""A49: misdated, late or withdrawn acts are handled correctly, and a wrong clock never blocks the tally."""

from __future__ import annotations

from collections import Counter

import pytest

from evote._core.manifest.sealed_manifest import Software
from evote._core.record import paths
from evote._core.record.amendments import Amendment, HoursChange, SoftwareChange, SuspendChange
from evote._core.record.keys import Drill
from evote._core.record.minutes import Minutes
from evote._core.record.operations_audit_log import withdrawal
from evote._core.record.signatures import SignedAct
from evote._core.record.signed_acts import Closing, MinutesAct
from evote.errors import StateError, VerificationError
from evote.office.trustee.proposal import verify_pending_act
from evote.storage.election.acts_awaiting_signatures import ActsFolder, amendment_name
from records.honest import sealed
from support.forgery import refused
from support.simulator import CLOSES, LAWFUL, OPENS, World, contest, signed_by, small_world

NOW, YEAR = OPENS + 7200, 365 * 86_400
LATER = HoursChange.make(closes=CLOSES + 3600, grace_ends=CLOSES + 4800)
OTHER = SoftwareChange.make(software=Software.make(name="evote", release="other", digest=b"t" * 32))
SUSPEND = SuspendChange.make(contests=())


@pytest.fixture(scope="module")
def base(tmp_path_factory) -> World:
    return small_world(tmp_path_factory.mktemp("late") / "w", votes={"one-all": ["a", "b"]}, signers=LAWFUL)


@pytest.fixture
def world(base, tmp_path) -> World:
    return base.copy(tmp_path / "w")


def checks(world: World, until: str = "end") -> list[tuple[str, str]]:
    return [(one.check, one.subject) for one in world.audit(until=until).failures]


def propose(world: World, act: Amendment) -> ActsFolder:
    """Let an amendment wait, as a server could that keeps no rule."""
    folder = ActsFolder(world.folder)
    folder.propose(amendment_name(act.number), act.replace(signatures=()))
    return folder


# Clocks


@pytest.mark.parametrize("time", [OPENS, CLOSES + YEAR])
def test_misdated_amendment_appears_in_minutes_and_does_not_block_tally(world, time) -> None:
    """A clock that was a year ahead for a moment neither hides an amendment nor keeps the box shut."""
    world.amend(world.act(OTHER, time=time))
    world.amend(world.act(LATER, time=NOW))
    world.close(time=CLOSES + 3600, hours=world.election.timetable)
    world.tally()
    assert checks(world) == []
    minutes = world.record.read(paths.minutes_path("one"), Minutes)
    assert [(one.number, one.time) for one in minutes.incidents] == [(1, time), (2, NOW)]
    told = [str(one) for one in world.audit().notes if "a clock was wrong" in str(one)]
    assert len(told) == (time > NOW)


def test_minutes_do_not_list_amendment_logged_after_closing(world) -> None:
    world.close()
    world.amend(world.act(OTHER, time=OPENS))  # dated back
    world.tally()
    assert checks(world) == []
    assert world.record.read(paths.minutes_path("one"), Minutes).incidents == ()


def test_trustee_refuses_to_sign_future_dated_amendment(world) -> None:
    folder = propose(world, world.act(OTHER, time=NOW))
    verify_pending_act(folder, "amend-1", NOW - 300)
    with refused(StateError, "ACT-12", "amend-1"):
        verify_pending_act(folder, "amend-1", NOW - 301)


# Too late


def test_trustee_refuses_to_sign_extension_after_closing_time(world) -> None:
    folder = propose(world, world.act(LATER, time=CLOSES - 60))
    verify_pending_act(folder, "amend-1", CLOSES - 1)
    with refused(StateError, "AMD-1"):
        verify_pending_act(folder, "amend-1", CLOSES)


@pytest.mark.parametrize("change", [LATER, SUSPEND], ids=lambda one: one.what)
def test_trustee_refuses_to_sign_extension_or_suspension_of_closed_election(world, change) -> None:
    folder = propose(world, world.act(change, time=NOW))
    verify_pending_act(folder, "amend-1", NOW)
    world.close()
    with refused(VerificationError, "AMD-4"):
        verify_pending_act(folder, "amend-1", NOW)


def test_trustee_refuses_to_sign_amendment_after_result_is_published(world) -> None:
    world.close()
    folder = propose(world, world.act(OTHER, time=NOW))
    verify_pending_act(folder, "amend-1", NOW)
    world.tally()
    with refused(VerificationError, "AMD-4"):
        verify_pending_act(folder, "amend-1", NOW)


@pytest.mark.parametrize("opened", [False, True])
def test_trustee_refuses_to_reseal_opened_election(tmp_path, opened) -> None:
    world = sealed(tmp_path / "w", {"one-all": Counter({1: 5})}, (contest("one"),))
    if opened:
        world.open()
    seal = world.election.seal.replace(supersedes=(world.election.id,), reason="why", signatures=())
    documents = (world.election.manifest, world.election.keys, world.record.read(paths.DRILL, Drill))
    folder = ActsFolder(world.folder)
    folder.propose("seal", seal, dict(zip(paths.SET_UP_FILES, documents, strict=True)))
    if opened:
        with refused(StateError, "ACT-1"):
            verify_pending_act(folder, "seal", NOW)
    else:
        assert verify_pending_act(folder, "seal", NOW)[0] == seal


# Taken back


def take_back(world: World, name: str, act: SignedAct) -> None:
    world.note("act-withdrawn", detail=withdrawal(name, act))


def test_withdrawn_amendment_is_rejected_by_trustee_and_audit(world) -> None:
    act = world.act(SUSPEND)
    honest = world.copy(world.folder.parent / "honest")
    take_back(honest, "amend-1", act)
    honest.amend(honest.act(SUSPEND, time=act.time + 1))  # proposed and signed again
    assert checks(honest, "open") == []
    take_back(world, "amend-1", act)
    folder = propose(world, act)
    with refused(StateError, "ACT-11", "amend-1"):  # no trustee signs it again
        verify_pending_act(folder, "amend-1", NOW)
    world.amend(act)
    assert checks(world, "open") == [("ACT-11", paths.amendment_path(1))]


def test_withdrawing_amendment_already_in_force_has_no_effect(world) -> None:
    act = world.act(SUSPEND)
    world.amend(act)
    take_back(world, "amend-1", act)
    assert checks(world, "open") == []


def test_audit_rejects_closing_whose_proposal_was_withdrawn(world) -> None:
    honest = world.copy(world.folder.parent / "honest")
    honest.close()
    assert checks(honest, "closed") == []
    take_back(world, "close", honest.record.read(paths.CLOSE, Closing))
    world.close()
    assert checks(world, "closed") == [("ACT-11", paths.CLOSE)]


def test_audit_rejects_signed_minutes_whose_proposal_was_withdrawn(world) -> None:
    """Else the server could keep the signatures, and leave out the remarks that the bureau wanted to add."""
    world.close()
    world.start_tally()
    world.decrypt()
    world.finish_tally(signed=True)
    act = ActsFolder(world.folder).read("minutes", MinutesAct)
    signed = signed_by(act, world.election.keys, world.shares, LAWFUL)
    honest = world.copy(world.folder.parent / "honest")
    take_back(world, "minutes", act)
    for one in (honest, world):
        one.record.write(paths.MINUTES, signed)  # past the tool that would refuse
        one.finish_tally()
    assert checks(honest) == []
    assert checks(world) == [("ACT-11", paths.MINUTES)]
