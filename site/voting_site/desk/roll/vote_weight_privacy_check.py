# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects voter weights that are rare enough for the result to reveal how those voters voted."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable

from evote._core.record.roll import RegisteredVoter
from voting_site.desk.election_folders import DeskElection


def weights_of(voters: Iterable[RegisteredVoter]) -> dict[str, Counter[int]]:
    """Return how many electors have each voting weight, by contest id."""
    found: dict[str, Counter[int]] = defaultdict(Counter)
    for voter in voters:
        for slot in voter.slots:
            found[slot.contest][slot.weight] += 1
    return dict(found)


def withdraw_consent(
    desk_election: DeskElection, before: dict[str, Counter[int]], after: dict[str, Counter[int]]
) -> None:
    """If a voter import changed unequal voting weights, cancel the consent to publish results of very few ballots.

    Such results are then withheld, and the review must be confirmed again.
    """
    changed = {name for name, step in after.items() if len(step) > 1 and step != before.get(name)}
    if changed:
        draft = desk_election.office.draft
        desk_election.mark_step("review", done=False)
        desk_election.office.revise(draft.with_small_counts(accepted=False))
