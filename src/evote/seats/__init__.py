# SPDX-License-Identifier: GPL-3.0-or-later
"""From votes to seats, majorities, motions and the unions' audience, all exact.

Spec: SEA
"""

from evote.manifest.regime import audience_contests
from evote.seats.allocation import (
    HIGHEST_AVERAGE,
    INCOMPLETE_RULES,
    LARGEST_REMAINDER,
    METHODS,
    TIE_RULES,
    Allocation,
    Claim,
    ListTally,
    Step,
    allocate_seats,
)
from evote.seats.elected_candidates import DoubleMandate, double_mandates, elected_places, passed_over_places
from evote.seats.majority_and_motion_results import Majority, MotionResult, majority_of, motion_result
from evote.seats.preference_methods import (
    borda_order,
    condorcet_winner,
    judgment_order,
    majority_cycle,
    majority_grade,
    schulze_order,
)
from evote.seats.trade_union_vote_shares import (
    Audience,
    UnionAudience,
    union_audience,
    votes_of_unions,
)

__all__ = [
    "HIGHEST_AVERAGE", "INCOMPLETE_RULES", "LARGEST_REMAINDER", "METHODS", "TIE_RULES", "Allocation", "Audience",
    "Claim", "DoubleMandate", "ListTally", "Majority", "MotionResult", "Step", "UnionAudience", "allocate_seats",
    "audience_contests", "borda_order", "condorcet_winner", "double_mandates", "elected_places", "judgment_order",
    "majority_cycle", "majority_grade", "majority_of", "motion_result", "passed_over_places", "schulze_order",
    "union_audience", "votes_of_unions",
]  # fmt: skip
