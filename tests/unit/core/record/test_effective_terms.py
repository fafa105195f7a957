# SPDX-License-Identifier: GPL-3.0-or-later
"""Effective terms after amendments, validation of amendments, and the resulting incidents."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

import pytest

from evote._core.manifest.sealed_manifest import Software
from evote._core.record.amendments import (
    Amendment,
    CancelChange,
    HoursChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
)
from evote._core.record.reseal_and_amendment_incidents import incidents, incidents_of, suspensions
from evote._core.record.sealed_election_data import PublicElection, verify_not_cancelled
from evote.errors import EncodingError, NotOpen, VerificationError
from support.forgery import refused
from support.simulator import CLOSES, OPENS, World, contest, draft, sealed_manifest, small_world

HALF_HOUR = 1800
GRACE_ENDS = CLOSES + 1200
OTHER = Software.make(name="evote", release="next", digest=b"t" * 32)


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    return small_world(tmp_path_factory.mktemp("in-force") / "w", votes={})


def hours(closes: int, grace_ends: int = 0) -> HoursChange:
    return HoursChange.make(closes=closes, grace_ends=grace_ends or closes + 1200)


def suspend(*contests: str) -> SuspendChange:
    return SuspendChange.make(contests=contests)


def resume(*contests: str) -> ResumeChange:
    return ResumeChange.make(contests=contests)


def amended(world: World, *changes, time: int = OPENS, version: int = 1) -> PublicElection:
    """Return the election with these changes, in mode TEST, unsigned."""
    acts = tuple(
        Amendment.make(
            version=version,
            election=world.election.id,
            number=number,
            time=time + number,
            reason=f"why {number}",
            change=change,
            signatures=(),
        )
        for number, change in enumerate(changes, 1)
    )
    return replace(world.election, amendments=acts)


def test_unamended_election_uses_manifest_terms(world) -> None:
    election, manifest = world.election, world.election.manifest
    assert (election.timetable, election.software) == (manifest.timetable, manifest.software)
    assert election.publication_times == (*manifest.publication.times, GRACE_ENDS)
    assert not any(election.is_suspended(one.id) for one in manifest.contests)
    assert incidents(election) == suspensions(election) == ()


def test_amendment_extends_closing_time_and_adds_publication_times(world) -> None:
    election = amended(world, hours(CLOSES + 600), hours(CLOSES + 3600))
    assert (election.timetable.opens, election.timetable.closes) == (OPENS, CLOSES + 3600)
    # What was promised for an earlier end of grace is published then.
    assert election.publication_times == (OPENS + 3600, GRACE_ENDS, CLOSES + 1800, CLOSES + 4800)


def test_amendment_may_extend_closing_time_without_moving_end_of_grace_period(world) -> None:
    election = amended(world, hours(CLOSES + 600, GRACE_ENDS))
    assert election.publication_times == (OPENS + 3600, GRACE_ENDS)


@pytest.mark.parametrize(
    ("closes", "grace_ends"),
    [
        (CLOSES, GRACE_ENDS + 60),
        (CLOSES - 60, GRACE_ENDS),
        (CLOSES + 60, GRACE_ENDS - 1),
        (GRACE_ENDS + 60, GRACE_ENDS + 59),
        (CLOSES + 60, CLOSES + 60 + HALF_HOUR + 1),
    ],
)
def test_timetable_amendment_out_of_bounds_is_rejected(world, closes, grace_ends) -> None:
    assert amended(world, hours(CLOSES + 60, CLOSES + 60 + HALF_HOUR)).timetable.closes == CLOSES + 60
    with refused(VerificationError, "AMD-1"):
        _ = amended(world, hours(closes, grace_ends)).timetable


@pytest.mark.parametrize(("time", "right"), [(CLOSES - 2, True), (CLOSES - 1, False)])
def test_timetable_amendment_too_late_for_closing_time_is_rejected(world, time, right) -> None:
    election = amended(world, hours(CLOSES + 600), time=time)
    if right:
        assert election.timetable.closes == CLOSES + 600
    else:
        with refused(VerificationError, "AMD-1"):
            _ = election.timetable


def test_amendment_shortening_earlier_extension_is_rejected(world) -> None:
    with refused(VerificationError, "AMD-1"):
        _ = amended(world, hours(CLOSES + 600), hours(CLOSES + 300)).timetable


@pytest.mark.parametrize("closes", [OPENS, CLOSES])
def test_early_closing_must_fall_strictly_within_the_vote(tmp_path, closes) -> None:
    manifest = sealed_manifest(
        draft((contest("one"),)).replace(early_closing=True), {"one-all": Counter([1, 1])}
    )
    election = amended(World(tmp_path / "w", manifest), hours(closes), time=OPENS - 60, version=4)
    with pytest.raises(VerificationError, match="between the opening and the present closing"):
        _ = election.timetable


def test_cancelled_vote_is_not_open(world) -> None:
    verify_not_cancelled(amended(world, suspend()))
    with refused(NotOpen, "CAN-4"):
        verify_not_cancelled(amended(world, CancelChange.make(), version=4))


def test_software_amendment_applies_unless_software_is_unchanged(world) -> None:
    assert amended(world, SoftwareChange.make(software=OTHER)).software == OTHER
    for known in (OTHER, world.election.manifest.software):
        changes = [SoftwareChange.make(software=one) for one in (OTHER, known)]
        if known == OTHER:
            with refused(VerificationError, "AMD-2"):
                _ = amended(world, *changes).software
        else:
            assert amended(world, *changes).software == known


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ([suspend("one")], {"one"}),
        ([suspend()], {"one", "two"}),
        ([suspend("one", "two"), resume("two")], {"one"}),
        ([suspend("one"), suspend()], {"one", "two"}),
        ([suspend("one"), resume()], set()),
        ([suspend("one"), resume("one"), suspend("one")], {"one"}),
    ],
)
def test_amendments_suspend_and_resume_contests(world, changes, expected) -> None:
    election = amended(world, *changes)
    assert election.in_force.suspended == expected
    assert {one for one in ("one", "two") if election.is_suspended(one)} == expected


@pytest.mark.parametrize(
    "changes",
    [
        [suspend("one"), suspend("one")],
        [suspend(), suspend()],
        [resume()],
        [suspend("one"), resume("two")],
        [suspend("three")],
        [suspend("two", "one")],
        [suspend("one", "one")],
    ],
)
def test_redundant_or_malformed_suspension_amendment_is_rejected(world, changes) -> None:
    with refused(VerificationError, "AMD-3"):
        _ = amended(world, *changes).in_force


def test_amendment_with_fields_of_other_change_type_is_rejected(world) -> None:
    act = amended(world, hours(CLOSES + 600)).amendments[0].to_bytes()
    assert Amendment.from_bytes(act).change == hours(CLOSES + 600)
    for altered in (act.replace(b'"hours"', b'"suspend"'), act.replace(b'"hours"', b'"opens"')):
        with refused(EncodingError, "ENC-5"):
            Amendment.from_bytes(altered)


def test_each_amendment_is_listed_as_incident(world) -> None:
    """AMD-5"""
    changes = (
        suspend("one"),
        hours(CLOSES + 600),
        suspend(),
        resume("one"),
        SoftwareChange.make(software=OTHER),
    )
    election = amended(world, *changes)
    found = incidents(election)
    assert [(one.number, one.what) for one in found] == list(
        enumerate(["suspend", "hours", "suspend", "resume", "software"], 1)
    )
    assert [one.contests for one in found] == [("one",), ("one", "two"), ("two",), ("one",), ("one", "two")]
    assert found[1].hours_before == world.election.timetable
    assert found[1].hours_after == election.timetable
    assert found[4].before.split()[0] == "test"
    assert found[4].after == f"next {OTHER.digest.hex()}"
    assert (found[0].time, found[0].reason) == (OPENS + 1, "why 1")
    assert [one.number for one in incidents_of(election, "two")] == [2, 3, 5]


def test_suspension_periods_end_on_resume_or_stay_open(world) -> None:
    election = amended(world, suspend("one"), resume(), suspend(), resume("two"))
    assert [(one.contest, one.since - OPENS, one.until - OPENS) for one in suspensions(election)] == [
        ("one", 1, 2),
        ("one", 3, -1 - OPENS),
        ("two", 3, 4),
    ]
    assert [one.reason for one in suspensions(election, "two")] == ["why 3"]


def test_resealed_election_lists_resealing_incident(world) -> None:
    seal = world.election.seal.replace(supersedes=(b"o" * 32,), reason="the roll was wrong")
    again = replace(world.election, seal=seal)
    (found,) = incidents(again)
    assert (found.what, found.number, found.time, found.reason) == ("resealed", 0, -1, "the roll was wrong")
    assert (found.before, found.after) == ((b"o" * 32).hex(), again.id.hex())
