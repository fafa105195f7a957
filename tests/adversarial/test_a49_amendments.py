# SPDX-License-Identifier: GPL-3.0-or-later
"""A49, amendments: the server alone extends the vote, suspends a contest or changes the software; the verifier refuses it.

What no lawful quorum has signed changes nothing: the rest of the record is judged by what holds without it.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from evote._core.manifest.sealed_manifest import Software
from evote._core.record import paths
from evote._core.record.amendments import Change, HoursChange, ResumeChange, SoftwareChange, SuspendChange
from evote.errors import InvalidSignature, VerificationError
from evote.office.trustee.proposal import verify_proposed_amendment
from support.forgery import refused
from support.simulator import CLOSES, LAWFUL, OPENS, World, contest, draft, sealed_manifest, small_world

LATER = HoursChange.make(closes=CLOSES + 3600, grace_ends=CLOSES + 4800)
EARLIER = HoursChange.make(closes=OPENS + 7200, grace_ends=OPENS + 7200)
OTHER = SoftwareChange.make(software=Software.make(name="evote", release="other", digest=b"t" * 32))
SUSPEND, RESUME = SuspendChange.make(contests=("one",)), ResumeChange.make(contests=("one",))
CHANGES = [LATER, OTHER, SUSPEND]
FEW = ("garnier", "moreau")
UNSIGNED = "ACT-8"


@pytest.fixture(scope="module")
def base(tmp_path_factory) -> World:
    return small_world(tmp_path_factory.mktemp("a49") / "w", votes={"one-all": ["a", "b"], "two-x": ["c"]})


@pytest.fixture
def world(base, tmp_path) -> World:
    return base.copy(tmp_path / "w")


@pytest.fixture
def real(tmp_path, toy_key_in_real_mode) -> World:
    """A real election; with toy keys its manifest is refused before, so its acts are looked at alone."""
    return World(tmp_path / "r", sealed_manifest(draft((contest("one"),), mode="REAL"), {"one-all": (3, 3)}))


def checks(world: World, until: str = "open") -> list[str]:
    return [finding.check for finding in world.audit(until=until).failures]


def notes(world: World, until: str = "open") -> str:
    return "\n".join(str(one) for one in world.audit(until=until).notes)


def what_holds(world: World) -> tuple[int, str, bool]:
    election = world.record.election()
    return election.timetable.closes, election.software.release, election.is_suspended("one")


@pytest.mark.parametrize("change", CHANGES, ids=lambda one: one.what)
def test_real_election_amendment_takes_effect_only_with_quorum_signatures(real, change: Change) -> None:
    before = what_holds(real)
    real.amend(real.act(change, LAWFUL))
    assert what_holds(real) != before
    real.election = replace(real.election, amendments=())
    for trustees in ((), FEW):
        real.record.write(paths.amendment_path(1), real.act(change, trustees))
        with refused(VerificationError, UNSIGNED):
            what_holds(real)


@pytest.mark.parametrize("change", CHANGES, ids=lambda one: one.what)
def test_audit_rejects_amendment_signed_by_less_than_quorum(world, change: Change) -> None:
    world.amend(world.act(change, FEW))
    assert checks(world) == [UNSIGNED]


@pytest.mark.parametrize("change", CHANGES, ids=lambda one: one.what)
def test_audit_accepts_amendment_signed_by_quorum(world, change: Change) -> None:
    world.amend(world.act(change, LAWFUL))
    assert checks(world) == []
    assert "Amendment 1:" in notes(world)


def test_audit_rejects_vote_extension_without_quorum_and_notes_late_closing(world) -> None:
    world.amend(world.act(LATER, FEW))
    world.close(time=CLOSES + 3600)
    assert checks(world, "closed") == [UNSIGNED]
    assert "after the grace period" in notes(world, "closed")
    with refused(VerificationError, UNSIGNED):  # no trustee's tool opens it
        world.verify_closing()


def test_closing_within_hours_extended_by_quorum_is_not_late(world) -> None:
    world.amend(world.act(LATER, LAWFUL))
    world.close(time=CLOSES + 3600, hours=world.election.timetable)
    assert checks(world, "closed") == []
    assert "after the grace period" not in notes(world, "closed")


def test_amendment_altered_after_signing_is_rejected(world) -> None:
    world.amend(world.act(SUSPEND, LAWFUL))
    signed = world.act(RESUME, LAWFUL)
    assert checks(world) == []
    for forged in (
        signed.replace(change=LATER),
        signed.replace(reason="another"),
        signed.replace(time=signed.time + 1),
    ):
        other = world.copy(world.folder.parent / f"w{forged.time}-{forged.reason}-{forged.change.what}")
        other.amend(forged)
        with refused(InvalidSignature, UNSIGNED):
            _ = other.election.in_force
        assert checks(other) == [UNSIGNED]


def test_amendment_replayed_in_same_or_other_election_is_rejected(world) -> None:
    act = world.act(SUSPEND, LAWFUL)
    world.amend(act)
    world.amend(world.act(RESUME, LAWFUL))
    again = act.replace(number=3)
    world.amend(again)
    assert checks(world) == [UNSIGNED]
    other = small_world(world.folder.parent / "other", votes={"one-all": ["a"]})
    other.amend(act)
    assert checks(other) == ["ACT-7"]


@pytest.mark.parametrize(
    ("change", "check"),
    [
        (EARLIER, "AMD-1"),
        (HoursChange.make(closes=CLOSES + 60, grace_ends=CLOSES + 4000), "AMD-1"),
        (
            SoftwareChange.make(software=Software.make(name="evote", release="test", digest=b"s" * 32)),
            "AMD-2",
        ),
        (RESUME, "AMD-3"),
        (SuspendChange.make(contests=("three",)), "AMD-3"),
    ],
)
def test_forbidden_amendment_is_rejected_at_proposal_and_audit(world, change: Change, check: str) -> None:
    right = world.act(LATER, LAWFUL)
    forged = right.replace(change=change, signatures=())
    with refused(VerificationError, check):  # no tool of a trustee signs it
        verify_proposed_amendment(world.election, forged)
    world.amend(forged)
    assert checks(world) == [check]


@pytest.mark.parametrize("change", [LATER, SUSPEND], ids=lambda one: one.what)
def test_extension_or_suspension_after_closing_is_rejected(world, change: Change) -> None:
    act = world.act(change, LAWFUL)
    early = world.copy(world.folder.parent / "early")
    early.amend(act)
    early.close(time=CLOSES + 3600, hours=early.election.timetable)
    assert checks(early, "closed") == []
    world.close(time=CLOSES + 3600)
    world.amend(act)
    assert checks(world, "closed") == ["AMD-4"]


def test_amendment_after_published_result_is_rejected(world) -> None:
    """Else software would be changed behind the back of who signs minutes."""
    act = world.act(OTHER, LAWFUL)
    early = world.copy(world.folder.parent / "early")
    early.close()
    early.amend(act)
    early.tally()
    assert checks(early, "end") == []
    world.close()
    world.start_tally()
    world.decrypt()
    world.finish_tally(signed=True)  # the minutes wait for signatures
    world.amend(act)
    assert checks(world, "closed") == ["AMD-4"]


def test_software_amendment_after_closing_is_accepted(world) -> None:
    world.close()
    world.amend(world.act(OTHER, LAWFUL))
    assert checks(world, "closed") == []


def test_audit_detects_amendment_file_removed_from_record(world) -> None:
    world.amend(world.act(SUSPEND, LAWFUL))
    (world.record.path / paths.amendment_path(1)).unlink()
    assert "ACT-7" in checks(world)


def test_amendments_following_invalid_amendment_have_no_effect(world) -> None:
    world.amend(world.act(SUSPEND, LAWFUL))
    right = world.election
    wrong = world.act(LATER, LAWFUL).replace(signatures=world.act(OTHER, LAWFUL).signatures)
    third = world.act(RESUME, LAWFUL)
    world.amend(wrong)
    world.amend(third.replace(number=3))
    assert checks(world) == [UNSIGNED]
    found = notes(world)
    assert "Amendment 1: suspended one" in found
    assert "Amendment 2" not in found
    assert "Amendment 3" not in found
    verify_proposed_amendment(right, third)
    with refused(InvalidSignature, UNSIGNED):
        verify_proposed_amendment(world.record.election(), third.replace(number=4))
