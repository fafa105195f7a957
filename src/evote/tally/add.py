# SPDX-License-Identifier: GPL-3.0-or-later
"""Adding up encrypted ballots.

Spec: SUM-1, SUM-2
"""

from __future__ import annotations

from collections.abc import Iterable

from evote.protocol.tally import VerifiedSums
from evote.record.election import PublicElection


def add_ballots(election: PublicElection, ballots: Iterable[bytes]) -> VerifiedSums:
    """Verify ballots in batches, and multiply their ciphertexts into the sums that the sealed plan opens.

    Counting units with fewer ballots than the plan's minimum are merged; a contest with too few gets no sum.

    Args:
        ballots: The untrusted bytes of all ballots, of all contests, in any order. They are read once.

    Raises:
        InvalidBallot: A ballot is invalid (BAL, SEL) or a copy (BAL-4); `subject` is its index, from 0.
        TallyMismatch: There are more ballots than voters on the roll (ACT-4).
    """
    return VerifiedSums(election, ballots)
