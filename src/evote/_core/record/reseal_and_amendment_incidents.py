# SPDX-License-Identifier: GPL-3.0-or-later
"""Departures from the plan (re-sealing and amendments), as data for minutes and reports.

Spec: AMD-5
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Literal

from evote._core.manifest.timetable import Timetable
from evote._core.record.amendments import (
    CancelChange,
    HoursChange,
    ReferenceKeyChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
    What,
    reports_restore,
)
from evote._core.record.sealed_election_data import PublicElection


@dataclass(frozen=True, slots=True)
class Incident:
    """A change to an election after it was first sealed, as the minutes report it: a re-sealing or an amendment.

    Attributes:
        what: "resealed", or what an amendment changed.
        number: The amendment's number; 0 for a re-sealing.
        time: POSIX seconds of the act; -1 for a re-sealing, whose time is in the log of operations.
        reason: The bureau's own words; untrusted.
        contests: Ids of the contests concerned, in the manifest's order.
        before: The previous election id (hexadecimal), key, or software release and digest; "" for other changes.
        after: The new value.
        cause: Why a reference key was withdrawn: "lost" or "stolen"; else "".
        hours_before: The previous timetable, if it changed.
        hours_after: The new timetable.
    """

    what: What | Literal["resealed", "cancel"]
    number: int
    time: int
    reason: str
    contests: tuple[str, ...]
    before: str = ""
    after: str = ""
    cause: str = ""
    hours_before: Timetable | None = None
    hours_after: Timetable | None = None

    @property
    def is_restore(self) -> bool:
        """Whether it continues the vote after a restore from a backup."""
        return self.cause == "lost" and reports_restore(self.what, self.reason)


@dataclass(frozen=True, slots=True)
class Suspension:
    """A period during which voting in a contest was suspended; `reason` is untrusted text.

    Times are the POSIX seconds of the acts; `until` is -1 if the contest was never resumed.
    """

    contest: str
    since: int
    until: int
    reason: str


def incidents(election: PublicElection) -> tuple[Incident, ...]:
    """List the changes made to an election after it was first sealed: any re-sealing, then the amendments in order.

    Raises:
        VerificationError: An amendment is invalid (ACT-7, AMD-1 to AMD-3).

    Spec: AMD-5
    """
    every = tuple(contest.id for contest in election.manifest.contests)
    seal = election.seal
    state = election.sealed
    resealing = Incident("resealed", 0, -1, seal.reason, every, after=election.id.hex())
    found = [replace(resealing, before=superseded.hex()) for superseded in seal.supersedes]
    for act, after in zip(election.amendments, election.course(), strict=True):
        change = act.change
        common = (act.number, act.time, act.reason)
        match change:
            case ReferenceKeyChange():
                keys = (state.reference_keys[-1].key.to_text(), change.key)
                found.append(Incident(change.what, *common, every, *keys, cause=change.cause))
            case HoursChange():
                incident = Incident(change.what, *common, every, hours_before=state.timetable)
                found.append(replace(incident, hours_after=after.timetable))
            case SoftwareChange():
                old, new = (
                    f"{software.release} {software.digest.hex()}"
                    for software in (state.software, after.software)
                )
                found.append(Incident(change.what, *common, every, old, new))
            case SuspendChange() | ResumeChange():
                changed = state.suspended ^ after.suspended
                found.append(Incident(change.what, *common, tuple(filter(changed.__contains__, every))))
            case CancelChange():
                found.append(Incident(change.what, *common, every))
        state = after
    return tuple(found)


def incidents_of(election: PublicElection, contest: str) -> tuple[Incident, ...]:
    """List the election's re-sealing, if any, and the amendments that concern one contest.

    Raises `VerificationError` if an amendment is invalid.

    Spec: AMD-5
    """
    return tuple(incident for incident in incidents(election) if contest in incident.contests)


def suspensions(election: PublicElection, contest: str = "") -> tuple[Suspension, ...]:
    """List the periods during which voting was suspended, in one contest or in all, in the order they began.

    Raises `VerificationError` if an amendment is invalid.

    Spec: AMD-5
    """
    found: list[Suspension] = []
    for incident in incidents(election):
        if incident.what == "suspend":
            found += [Suspension(name, incident.time, -1, incident.reason) for name in incident.contests]
        elif incident.what == "resume":
            for index, period in enumerate(found):
                if period.until < 0 and period.contest in incident.contests:
                    found[index] = replace(period, until=incident.time)
    return tuple(period for period in found if contest in ("", period.contest))
