# SPDX-License-Identifier: GPL-3.0-or-later
"""Titles by which an organiser can tell an election's contests apart."""

from __future__ import annotations

from collections import Counter

from evote._core.manifest.model import Election


def titles_of(election: Election) -> dict[str, str]:
    """Map each contest's id to its title, adding its electoral college where two contests have the same title."""
    times = Counter(contest.title for contest in election.contests)
    return {
        contest.id: contest.title + f" ({contest.college})" * (times[contest.title] > 1)
        for contest in election.contests
    }
