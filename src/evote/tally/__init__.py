# SPDX-License-Identifier: GPL-3.0-or-later
"""The homomorphic tally: adding up ballots, each trustee's decryption, and combining a quorum's. No I/O.

>>> from evote import Choice, encrypt_ballot, keys, tally
>>> from evote.manifest import Contest, toy_draft
>>> draft = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1))
>>> votes, deal = {"v1": "blue", "v2": "green", "v3": "blue"}, keys.deal_keys(draft)
>>> sealed = keys.seal_draft(draft, deal, voters=list(votes))
>>> cast = [encrypt_ballot(sealed.election, sealed.slot(v, "council"), Choice.list(votes[v])) for v in votes]
>>> sums = tally.add_ballots(sealed.election, [ballot.to_bytes() for ballot in cast])
>>> shares = [tally.decrypt_sums(sums, deal.shares[name], tally.MemoryUsageLog()) for name in ("chair", "clerk")]
>>> tally.open_sums(sums, shares).votes
{'council': {'blue': 2, 'green': 1}}

Spec: SUM, SHR, RES
"""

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
