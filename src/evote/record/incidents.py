# SPDX-License-Identifier: GPL-3.0-or-later
"""Departures from the plan (re-sealing and amendments), as data for minutes and reports.

Spec: AMD-5
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Literal

from evote.manifest import Timetable
from evote.record.changes import (
    HoursChange,
    ReferenceKeyChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
    What,
)
from evote.record.election import PublicElection


@dataclass(frozen=True, slots=True)
class Incident:
    """One departure from the planned course.

    Attributes:
        what: What it was: "resealed", or what an amendment changed.
        number: Of the amendment; 0 for a re-sealing.
        time: POSIX seconds of the act; -1 for a re-sealing, whose minute stands in the log of operations.
        reason: The bureau's, in its own words; untrusted text.
        contests: Ids of the contests concerned, in the manifest's order.
        before: What held before, in one word or text: the superseded election id (hexadecimal), the withdrawn key,
            release and digest of the software; "" for hours and suspensions.
        after: What holds since, likewise.
        cause: Why a reference key was withdrawn: "lost" or "stolen"; else "".
        hours_before: The hours until then, where they changed.
        hours_after: The hours since.
    """

    what: What | Literal["resealed"]
    number: int
    time: int
    reason: str
    contests: tuple[str, ...]
    before: str = ""
    after: str = ""
    cause: str = ""
    hours_before: Timetable | None = None
    hours_after: Timetable | None = None


@dataclass(frozen=True, slots=True)
class Suspension:
    """A time in which a contest was suspended.

    Attributes:
        contest: Contest id.
        since: POSIX seconds of the act.
        until: Of the act that resumed it; -1 if none did before the vote closed.
        reason: Of the suspension; untrusted text.
    """

    contest: str
    since: int
    until: int
    reason: str


def incidents(election: PublicElection) -> tuple[Incident, ...]:
    """List what departed from the planned course, in order: a re-sealing first, then amendments.

    Raises:
        VerificationError: An amendment is invalid (ACT-7, AMD-1 to AMD-3).

    Spec: AMD-5
    """
    return tuple(_incidents(election))


def incidents_of(election: PublicElection, contest: str) -> tuple[Incident, ...]:
    """List what concerns one contest; raises as `incidents`.

    Spec: AMD-5
    """
    return tuple(one for one in _incidents(election) if contest in one.contests)


def _incidents(election: PublicElection) -> Iterator[Incident]:
    every = tuple(one.id for one in election.manifest.contests)
    seal, state = election.seal, election.sealed
    for superseded in seal.supersedes:
        yield Incident("resealed", 0, -1, seal.reason, every, superseded.hex(), election.id.hex())
    for act, after in zip(election.amendments, election.course(), strict=True):
        change, common = act.change, (act.number, act.time, act.reason)
        match change:
            case ReferenceKeyChange():
                keys = (state.reference_keys[-1].key.to_text(), change.key)
                yield Incident(change.what, *common, every, *keys, cause=change.cause)
            case HoursChange():
                hours = (state.timetable, after.timetable)
                yield Incident(change.what, *common, every, hours_before=hours[0], hours_after=hours[1])
            case SoftwareChange():
                old, new = (f"{one.release} {one.digest.hex()}" for one in (state.software, after.software))
                yield Incident(change.what, *common, every, old, new)
            case SuspendChange() | ResumeChange():
                changed = state.suspended ^ after.suspended
                yield Incident(change.what, *common, tuple(one for one in every if one in changed))
        state = after


def suspensions(election: PublicElection, contest: str = "") -> tuple[Suspension, ...]:
    """List when each contest, or one alone, was suspended, in the order in which that began; raises as `incidents`.

    Spec: AMD-5
    """
    found: list[Suspension] = []
    for one in _incidents(election):
        if one.what == "suspend":
            found += [Suspension(contest, one.time, -1, one.reason) for contest in one.contests]
        elif one.what == "resume":
            found = [
                replace(known, until=one.time) if known.until < 0 and known.contest in one.contests else known
                for known in found
            ]
    return tuple(one for one in found if contest in ("", one.contest))
