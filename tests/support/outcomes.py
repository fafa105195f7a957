# SPDX-License-Identifier: GPL-3.0-or-later
"""The seats of a count that has no record."""

from evote._core.protocol.outcome_derivation import counting_order, derive_outcome


def derive_outcomes(election, counts, drawings=None):
    """Return the outcome of every contest, by its id."""
    outcomes = {}
    for counted in counting_order(counts, outcomes):
        outcomes[counted.contest.id] = derive_outcome(election, counted, drawings or {}, outcomes)
    return outcomes
