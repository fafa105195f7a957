# SPDX-License-Identifier: GPL-3.0-or-later
"""One quorum for all the questions of a contest, such as a general meeting: what it requires of the roll.

Spec: SEA-26
"""

from __future__ import annotations

from typing import NamedTuple

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.result_rules import AnswerRule
from evote._core.manifest.sealed_manifest import Manifest


class QuorumCount(NamedTuple):
    """A contest's turnout against its quorum, all in people or all in weighted votes."""

    present: int
    roll: int
    needed: int

    @property
    def is_reached(self) -> bool:
        """Whether enough have voted."""
        return self.present >= self.needed


def count_quorum(
    contest: AnyContest, *, voters: int, electors: int, weight: int, registered: int
) -> QuorumCount | None:
    """Return a contest's turnout against its quorum; None if it has no quorum, or no candidates.

    `weight` is that of the `voters`, and `registered` that of all the `electors`.

    Spec: SEA-26
    """
    if not (contest.quorum and contest.has_candidates):
        return None
    present, roll = (voters, electors) if contest.quorum_of == "people" else (weight, registered)
    return QuorumCount(present, roll, contest.quorum.quorum_needed(roll))


def voters_for_quorum(manifest: Manifest, contest_id: str) -> int | None:
    """Return how many people must vote, online or on paper, to reach a contest's quorum.

    A contest without a quorum of its own is answered for too, if all its motions have the same one. The answer is None
    if there is no such quorum, or if the number of voters does not settle it: where it counts weighted votes, or valid
    votes.

    Raises:
        ParameterError: Unknown contest (MAN-1).

    Spec: SEA-15, SEA-26
    """
    contest = manifest.contest(contest_id)
    electors = manifest.voters_of(contest_id)
    if contest.quorum:
        quorums = {(contest.quorum, contest.quorum_of)}
    else:
        rules = (question.result for question in contest.questions)
        quorums = {(rule.quorum, rule.quorum_of) for rule in rules if isinstance(rule, AnswerRule)}
    is_weighted = manifest.weight_of(contest_id) > electors
    if not contest.has_candidates or (is_weighted and any(base is None for _, base in quorums)):
        return None
    needed = {quorum.quorum_needed(electors) for quorum, _ in quorums}
    if len(needed) != 1:
        return None
    return needed.pop() or None
