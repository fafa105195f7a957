# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognising works council and civil service elections by their shape, since a manifest names no legal basis."""

from __future__ import annotations

from evote.manifest.contests import AnyContest
from evote.manifest.substitute_contest_pairing import is_proportional
from evote.manifest.trustee_threshold_policy import KeyPolicy


def is_works_council(contest: AnyContest) -> bool:
    """Tell whether a contest is a vote for lists on which names can be struck out."""
    return is_proportional(contest) and contest.questions[0].strike


def is_civil_service(policy: KeyPolicy) -> bool:
    """Tell whether a key policy has the civil service's rule that two thirds of the trustees are delegates."""
    return "delegates-two-thirds" in policy.shape_rules
