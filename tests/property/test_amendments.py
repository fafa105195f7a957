# SPDX-License-Identifier: GPL-3.0-or-later
"""Under any sequence of amendments, publication times promised to voters are kept."""

from __future__ import annotations

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.manifest.sealed_manifest import Software
from evote._core.manifest.timetable import MAX_GRACE
from evote._core.protocol.record_building.log import last_slot, publication_slot
from evote._core.record.amendments import (
    Amendment,
    Change,
    HoursChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
)
from evote._core.record.reseal_and_amendment_incidents import incidents, suspensions
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import VerificationError
from support.simulator import CLOSES, OPENS, World, small_world

MINUTES = st.integers(-60, 24 * 60).map(lambda number: number * 60)
CONTESTS = st.lists(st.sampled_from(("one", "two", "three")), max_size=3).map(tuple)
HOURS = st.builds(
    lambda closes, grace: HoursChange.make(closes=CLOSES + closes, grace_ends=CLOSES + closes + grace),
    MINUTES,
    st.integers(-60, MAX_GRACE + 60),
)
CHANGES = st.one_of(
    HOURS,
    st.builds(lambda contests: SuspendChange.make(contests=contests), CONTESTS),
    st.builds(lambda contests: ResumeChange.make(contests=contests), CONTESTS),
    st.builds(
        lambda release: SoftwareChange.make(
            software=Software.make(name="evote", release=release, digest=b"s" * 32)
        ),
        st.sampled_from(("test", "next")),
    ),
)
STEPS = st.lists(st.tuples(st.integers(0, 8 * 3600), st.none() | CHANGES), max_size=25)


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    return small_world(tmp_path_factory.mktemp("amendments") / "w", votes={})


def amended(election: PublicElection, change: Change, time: int) -> PublicElection:
    """Return the election with one more amendment, or as it was if that is refused."""
    act = Amendment.make(
        election=election.id,
        number=len(election.amendments) + 1,
        time=time,
        reason="why",
        change=change,
        signatures=(),
    )
    try:
        after = election.verify_proposed(act)
    except VerificationError as refusal:
        if refusal.check not in ("AMD-1", "AMD-2", "AMD-3"):
            raise
        return election
    found = replace(election, amendments=(*election.amendments, act))
    assert found.in_force == after
    return found


@given(STEPS)
def test_promised_ballot_publication_times_stay_scheduled_after_any_amendments(world: World, steps) -> None:
    election, now, closed_until = world.election, OPENS, -1
    promised: set[int] = set()
    for seconds, change in steps:
        now += seconds
        if change is not None:
            election = amended(election, change, now)
        hours = election.timetable
        if now > hours.grace_ends:
            break
        slot = publication_slot(election, now, closed_until)
        assert slot >= now
        assert slot > closed_until or slot == hours.grace_ends
        promised.add(slot)
        closed_until = max(closed_until, last_slot(election, now))
        assert promised <= set(election.publication_times)
    times = election.publication_times
    assert list(times) == sorted(set(times))
    assert times[-1] == election.timetable.grace_ends
    assert last_slot(election, times[-1]) == max(times)


@given(STEPS)
def test_amendments_never_shorten_voting_hours_and_match_reported_incidents(world: World, steps) -> None:
    election, now = world.election, OPENS
    for seconds, change in steps:
        now += seconds
        before = election.timetable
        election = amended(election, change, now) if change is not None else election
        after = election.timetable
        assert after.opens == before.opens
        assert before.closes <= after.closes <= after.grace_ends <= after.closes + MAX_GRACE
        assert before.grace_ends <= after.grace_ends
        if after != before:
            assert now < before.closes
    told = incidents(election)
    assert [one.number for one in told] == list(range(1, len(election.amendments) + 1))
    assert {one.contest for one in suspensions(election) if one.until < 0} == election.in_force.suspended
    assert all(one.since <= one.until for one in suspensions(election) if one.until >= 0)
    assert [one.hours_after for one in told if one.what == "hours"][-1:] in ([], [election.timetable])
