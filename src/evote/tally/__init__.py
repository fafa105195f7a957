# SPDX-License-Identifier: GPL-3.0-or-later
"""The homomorphic tally: adding up ballots, each trustee's decryption, and combining a quorum's. No I/O.

Spec: SUM, SHR, RES
"""

from __future__ import annotations

from evote.protocol.tally import TallyResult, VerifiedSums, add_ballots
from evote.tally.combine import open_sums
from evote.tally.decrypt import MemoryUsageLog, ShareUsageLog, decrypt_sums

__all__ = [
    "MemoryUsageLog",
    "ShareUsageLog",
    "TallyResult",
    "VerifiedSums",
    "add_ballots",
    "decrypt_sums",
    "open_sums",
]
