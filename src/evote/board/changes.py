# SPDX-License-Identifier: GPL-3.0-or-later
"""The changes that an amendment proposes, and how long an early closing has to be signed.

Spec: AMD-1, AMD-3, RMT-21
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.timetable import Timetable
from evote._core.record.amendments import Change, HoursChange
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import StateError

_SIGNING_SECONDS: Final = 300  # for trustees who are at hand
_SERVER_SIGNING_SECONDS: Final = 10


def moved_hours(hours: Timetable, closes: int) -> HoursChange:
    """Return the change to another closing time, after which the grace period keeps its length."""
    return HoursChange.make(closes=closes, grace_ends=closes + hours.grace_ends - hours.closes)


def version_of(change: Change, *, closes_early: bool = False) -> int:
    """Return the version of the amendment that has a change."""
    is_newer = change.what == "cancel" or (change.what == "hours" and (closes_early or change.paper))
    return 4 if is_newer else 1


def soonest_closing(election: PublicElection, now: float) -> int:
    """Return the earliest closing time that leaves time to sign, since the amendment lapses then."""
    if election.manifest.policy.is_server_held:
        return int(now) + _SERVER_SIGNING_SECONDS
    return -(-(int(now) + _SIGNING_SECONDS) // 60) * 60


def can_close_early(election: PublicElection, now: float) -> bool:
    """Tell whether the rules and the time allow an early closing of an open vote."""
    hours = election.timetable
    return (
        bool(election.manifest.early_closing) and hours.opens < soonest_closing(election, now) < hours.closes
    )


def time_for_another_attempt(election: PublicElection, proposed: int, now: float) -> int:
    """Return how many seconds a server-held key allows itself after an early closing has lapsed; 0 if it gives up.

    After a long delay, such as an outage, the organiser must decide again.
    """
    elapsed = max(0, int(now) - proposed)
    if not election.manifest.policy.is_server_held or elapsed >= _SIGNING_SECONDS:
        return 0
    seconds = min(_SERVER_SIGNING_SECONDS + 2 * elapsed, _SIGNING_SECONDS)
    return seconds if now + seconds < election.timetable.closes else 0


def closing_passed_error() -> StateError:
    """Return the refusal of an early closing whose time has come."""
    return StateError(
        "That closing time has passed; an early closing must take effect before it.", check="AMD-1"
    )


def vote_closed_error() -> StateError:
    """Return the refusal of a change that only an unclosed vote can have."""
    return StateError("The vote is closed; neither times nor suspensions can change now.", check="AMD-4")


def result_published_error() -> StateError:
    """Return the refusal of any change after the count."""
    return StateError("The result is published; nothing more can be amended.", check="AMD-4")


def in_manifest_order(manifest: Manifest, contests: Iterable[str]) -> tuple[str, ...]:
    """Return these contest ids once each, in the manifest's order; raise `ParameterError` for an unknown one."""
    named = {manifest.contest(contest_id).id for contest_id in contests}
    return tuple(contest.id for contest in manifest.contests if contest.id in named)
