# SPDX-License-Identifier: GPL-3.0-or-later
"""Which contests of an election are suspended and why, for the voters' pages and the desk."""

from __future__ import annotations

from evote._core.record.amendments import ResumeChange, SuspendChange
from evote._core.record.sealed_election_data import PublicElection


def suspension_reasons(public: PublicElection) -> dict[str, str]:
    """Return the published reason for each contest that is suspended now, by its id."""
    contests = [contest.id for contest in public.manifest.contests if contest.has_candidates]
    reasons: dict[str, str] = {}
    for amendment in public.amendments:
        change = amendment.change
        if isinstance(change, SuspendChange):  # one that is suspended already keeps its reason
            reasons = dict.fromkeys(change.contests or contests, amendment.reason) | reasons
        elif isinstance(change, ResumeChange):
            reasons = {key: text for key, text in reasons.items() if key not in (change.contests or contests)}
    return {contest: reasons[contest] for contest in contests if contest in reasons}


def resumed_at(public: PublicElection) -> int:
    """Return the time of the last resumption; 0 if there is none, or if a suspension has followed it."""
    for amendment in reversed(public.amendments):
        if isinstance(amendment.change, SuspendChange | ResumeChange):
            return amendment.time if isinstance(amendment.change, ResumeChange) else 0
    return 0


def is_wholly_suspended(public: PublicElection) -> bool:
    """Tell whether a suspension leaves no contest in which anybody can vote."""
    suspended = public.in_force.suspended
    return bool(suspended) and all(
        contest.id in suspended for contest in public.manifest.contests if contest.has_candidates
    )
